"""Tells which test files may run a script that a developer has changed. make unit runs only their shell cases."""

from __future__ import annotations

import subprocess
from collections.abc import Collection
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import with_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import SHARED
from builders.sh_files import OF_STEPS

__all__ = ["may_run_changed_sh", "uncommitted"]

_ROOT = Path(__file__).resolve().parents[2]


def uncommitted() -> list[Path]:
    """Return the files that differ from the last commit, or are new."""
    argv = ["git", "status", "--porcelain", "-z", "--untracked-files=all", "--no-renames"]
    entries = subprocess.check_output(argv, cwd=_ROOT, text=True).split("\0")
    return [_ROOT / entry[3:] for entry in entries if entry]


def may_run_changed_sh(test_file: Path, changed: Collection[Path]) -> bool:
    """Tell whether the test file has changed, or names a changed script or one that needs it.

    Any test may run the probe and the shared libraries.
    """
    scripts = {path.name for path in changed if path.suffix == ".sh" and "plugin_utils" in path.parts}
    of_single_repairs = {path.name for path in OF_STEPS if "_sh" not in path.parts} - set(SHARED)
    if test_file in changed or scripts - of_single_repairs:
        return True
    users = [path.stem for path in OF_STEPS if scripts and scripts & set(with_needs(path.name))]
    return any(name in test_file.read_text(encoding="utf-8") for name in users)
