"""The files of an inventory, and the language in which each is written."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator
from typing import Any, Literal

from ansible.inventory.manager import IGNORED
from ansible.utils.path import unfrackpath

__all__ = ["files_of", "is_dynamic", "language_of", "paths_of", "text_of"]

_BEGINS_AS_YAML = re.compile(r"\ufeff?(?:\s*#.*\n)*\s*(?:---|\{|[^\s=]+:\s)")


def paths_of(sources: Iterable[str]) -> Iterator[str]:
    """Yield the path of each source that is a file or a directory, and not a list of hosts."""
    for source in filter(None, sources):
        if "," not in source:
            yield unfrackpath(source, follow=False)
        elif os.path.exists(source):
            yield source


def files_of(path: str) -> Iterator[str]:
    """Yield the files of a source that Ansible tries to parse."""
    if not os.path.isdir(path):
        yield path
        return
    for name in sorted(os.listdir(path)):
        if not IGNORED.search(os.fsencode(name)):
            yield from files_of(os.path.join(path, name))


def text_of(loader: Any, path: str) -> str:
    """Return a file's text, decrypted if it is a vault. A pipe has given its text to Ansible."""
    return str(loader._get_file_contents(path)[0].decode(errors="replace")) if os.path.isfile(path) else ""


def is_dynamic(path: str, text: str) -> bool:
    """Tell whether a file that Ansible has parsed is a program, or the configuration of a plugin."""
    return text.startswith("#!") or "\0" in text or re.search(r"""(?m)^[{\s]*["']?plugin["']?:""", text) is not None


def language_of(path: str, text: str, is_parsed: bool) -> Literal["ini", "yaml", "other"]:
    """Return the language of an inventory file. "other" is a script or TOML."""
    extension = os.path.splitext(path)[1]
    if text.startswith("#!") or extension == ".toml":
        return "other"
    is_ini_text = is_parsed or re.search(r"^\ufeff?\[", text, re.MULTILINE)
    if _BEGINS_AS_YAML.match(text) or (extension in (".yml", ".yaml") and not is_ini_text):
        return "yaml"
    return "ini"
