"""Set a flag of the kubelet that has no setting in its configuration file. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from ..._inspect.edits.history import ConfigFile
from .correction import places_of

__all__ = ["with_kubelet_flag"]

# kubeadm's own variable comes first: it is where kubeadm writes the kubeletExtraArgs of a node.
_VARIABLES = ("KUBELET_KUBEADM_ARGS", "KUBELET_EXTRA_ARGS", "KUBELET_ARGS")
_COMMAND = re.compile(r"^ExecStart=\S*kubelet(?=\s|$)", re.MULTILINE)


def with_kubelet_flag(
    files: Sequence[ConfigFile], flag: str, wrong: Collection[str], right: str
) -> dict[ConfigFile, str]:
    """Return the new texts: replace the wrong items of the flag's list, or add the flag if no file has it."""
    places = places_of(files, [flag])
    if not places:
        return _added(files, f"{flag}={right}")

    def corrected(found: re.Match[str]) -> str:
        return found[1] + ",".join(right if item in wrong else item for item in found[2].split(","))

    given = re.compile(rf"""({re.escape(flag)}[= \t]+["']?)([^\s"'\\]+)""")
    texts = {}
    for file in files:
        lines = file.text.split("\n")
        for number in {place.line for place in places if place.file == file.path}:
            lines[number - 1] = given.sub(corrected, lines[number - 1])
        texts[file] = "\n".join(lines)
    return {file: text for file, text in texts.items() if text != file.text}


def _added(files: Sequence[ConfigFile], word: str) -> dict[ConfigFile, str]:
    """Add the word to a variable that the unit's command uses, or else to that command. The last file counts."""
    unit = next((file for file in reversed(files) if file.form == "unit" and _COMMAND.search(file.text)), None)
    if unit is None:
        return {}
    end = [*_COMMAND.finditer(unit.text)][-1].end()
    used = re.findall(r"\$(\w+)", unit.text[end:])  # systemd does not split ${NAME} into words
    for name in (name for name in _VARIABLES if name in used):
        for file in (file for file in reversed(files) if file.form == "env"):
            if assignments := [*re.finditer(rf"^{name}=(.*)", file.text, re.MULTILINE)]:
                start, stop = assignments[-1].span(1)
                return {file: file.text[:start] + _with_first_word(file.text[start:stop], word) + file.text[stop:]}
    return {unit: f"{unit.text[:end]} {word}{unit.text[end:]}"}


def _with_first_word(value: str, word: str) -> str:
    """Put the word at the start of a variable's value, within its quotes."""
    quote = value[:1] if value.startswith(("'", '"')) else ""
    rest = value.removeprefix(quote)
    gap = "" if rest.strip() in ("", quote) else " "
    return f"{quote}{word}{gap}{rest}"
