"""The record of a wrong setting, and the lines that give a setting another value. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ..._inspect.edits.history import ConfigFile
from ..edits.config_lines import Place, places_in, unparsable
from .errors import Error

__all__ = ["Correction", "places_of", "with_added", "with_replaced"]

_VERSION = re.compile(r"^[ \t]*version[ \t]*=[ \t]*(\d+)", re.MULTILINE)


@dataclass(frozen=True)
class Correction:
    """A setting at which an error points, and the texts that correct the setting."""

    error: Error
    # What is wrong, as a clause.
    problem: str
    # What corrects it, in the imperative.
    title: str
    # The component that is restarted for the change.
    component: str
    # The new text of each file; None removes the file. Empty if the node does not show the right value.
    texts: Mapping[ConfigFile, str | None] = field(default_factory=dict)
    # What else changes with the setting, each as a clause.
    follows: tuple[str, ...] = ()


def places_of(files: Sequence[ConfigFile], keys: Collection[str]) -> list[Place]:
    """Return the places whose flag is one of the keys, or whose setting ends with one."""
    return [place for file in files for place in places_in(file) if place.key.rpartition(".")[2] in keys]


def with_replaced(files: Sequence[ConfigFile], places: Sequence[Place], old: str, new: str) -> dict[ConfigFile, str]:
    """Return the new text of each file in which one of these places has the old value."""
    whole_value = re.compile(rf"(?:(?<![\w./])|(?<=://)){re.escape(old)}/?(?![\w./-])")
    texts = {}
    for file in files:
        lines = file.text.split("\n")
        for number in {place.line for place in places if place.file == file.path and old in place.value}:
            lines[number - 1] = whole_value.sub(lambda found: new, lines[number - 1])
        texts[file] = "\n".join(lines)
    return {file: text for file, text in texts.items() if text != file.text}


def with_added(file: ConfigFile, lines: Mapping[str, tuple[str, str]], value: str) -> dict[ConfigFile, str]:
    """Return the file's text with a setting that it lacks; nothing if the result would not parse.

    `lines` has the table and the line for each version of the file's format. In YAML, version and table are empty.
    """
    version = _VERSION.search(file.text) if file.form == "toml" else None
    place = lines.get(version[1] if version else "")
    if place is None or file.text.lstrip().startswith("{"):
        return {}
    table, line = place[0], place[1].format(value)
    name = re.escape(table).replace('"', "[\"']")
    header = re.search(rf"^([ \t]*)\[{name}\].*\n", file.text, re.MULTILINE) if table else None
    if header:
        text = f"{file.text[: header.end()]}{header[1]}  {line}\n{file.text[header.end() :]}"
    elif table:
        text = f"{file.text.rstrip()}\n\n[{table}]\n  {line}\n"
    else:
        text = f"{file.text.rstrip()}\n{line}\n"
    return {} if unparsable(file.form, text) else {file: text}
