"""Tells our files in the report directory from those of others. That directory is often just the current one."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

__all__ = ["is_replaceable", "report_path", "with_checksum"]

# What each of our files contains.
_SIGNS = {
    "backup.json": rb'^  "trial_seconds": ',
    "certificates.csv": rb"\Anode,path,name,subject,kind,",
    "certificates.json": rb'^  "renew_within_days": ',
    "report.html": rb'^<p class="soft">Kuberevive \S+ .* run \S*</p>$',
    "report.json": rb'^  "judged_at": ',
    "report.md": rb"Kuberevive, \d[^,\n]*, run \S*$",
}
_PAGES = ("report.html", "report.md")  # people add their notes to these
_CHECKSUM = re.compile(rb"<!-- kuberevive ([0-9a-f]{16}) -->\n")
_LARGEST = 64 << 20  # bytes


def report_path(directory: Path, name: str) -> Path:
    """Return where a report of that name goes: to kuberevive-NAME if somebody else's file has the name."""
    return directory / (name if is_replaceable(directory / name) else f"kuberevive-{name}")


def with_checksum(name: str, content: bytes) -> bytes:
    """Return the content for a file of that name. A page ends with a comment by which an edit can be seen."""
    if name not in _PAGES:
        return content
    content += b"\n"
    return content + b"<!-- kuberevive %s -->\n" % _checksum(content)


def is_replaceable(path: Path) -> bool:
    """Tell whether the file is missing, has no content, or is one of our reports that nobody has edited."""
    try:
        if not path.exists():
            return True
        if path.name not in _SIGNS or not path.is_file():
            return False
        with path.open("rb") as file:
            content = file.read(_LARGEST)
    except OSError:
        return False
    if not content.strip(b"\0"):  # as a power cut leaves a file
        return True
    if path.name in _PAGES and (stated := _CHECKSUM.search(content)):
        return stated[1] == _checksum(content.replace(stated[0], b"", 1))
    return re.search(_SIGNS[path.name], content, re.MULTILINE) is not None


def _checksum(content: bytes) -> bytes:
    return hashlib.sha256(content).hexdigest()[:16].encode()
