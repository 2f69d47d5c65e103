"""Where the sh lies that is sent to nodes."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils import _look, _scripts

__all__ = ["PROBE", "SH_FOLDER", "sh_file", "sh_text"]

PROBE = Path(_look.__file__).parent
SH_FOLDER = Path(_scripts.__file__).parent


def sh_file(name: str) -> Path:
    """A repair's script, or one of those that the probe has as well."""
    return path if (path := SH_FOLDER / name).exists() else PROBE / name


def sh_text(name: str) -> str:
    """Its text; lib.sh with the files that every repair gets along with it."""
    names = (name, "waiting.sh", "unit_log.sh") if name == "lib.sh" else (name,)
    return "\n".join(sh_file(each).read_text(encoding="utf-8") for each in names)
