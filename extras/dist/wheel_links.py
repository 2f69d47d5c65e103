"""A build hook of Hatch: in the wheel's pages, a link to a file that the wheel lacks leads to the repository."""

from __future__ import annotations

import os
import re
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

_REPOSITORY = "https://github.com/kuberevive/kuberevive/blob/HEAD/"  # as in galaxy.yml
_COLLECTION = "ansible_collections/kuberevive/cluster"
_TOP_PAGES = ("CHANGELOG.md", "README.md")
_RELATIVE_LINK = re.compile(r"(?<=\]\()[^)#:\s]+(?=[)#])")


class Links(BuildHookInterface):
    """Puts a copy of each page into the wheel, with such links replaced."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Write the copies, and add them to the wheel."""
        self._copies = tempfile.TemporaryDirectory()
        if version == "editable":
            return
        root = Path(self.root)
        shipped = {Path(file.relative_path) for file in self.build_config.builder.recurse_selected_project_files()}
        shipped |= {Path(name) for name in (*_TOP_PAGES, "LICENSE", "galaxy.yml")}
        pages = [path for path in shipped if path.suffix == ".md"]
        shipped |= {folder for path in shipped for folder in path.parents}
        for page in sorted(pages):
            copy = Path(self._copies.name, page)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(_with_links((root / page).read_text(encoding="utf-8"), page.parent, shipped), "utf-8")
            build_data["force_include"][str(copy)] = f"{_COLLECTION}/{page}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        """Remove the copies."""
        self._copies.cleanup()


def _with_links(text: str, folder: Path, shipped: set[Path]) -> str:
    """Return the text of a page in that folder, with the repository's URL for each file that is not shipped."""

    def link(found: re.Match[str]) -> str:
        target = os.path.normpath(folder / found[0])
        return found[0] if Path(target) in shipped else _REPOSITORY + target

    return _RELATIVE_LINK.sub(link, text)
