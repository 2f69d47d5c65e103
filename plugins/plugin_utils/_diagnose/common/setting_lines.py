"""The key and the value in each line of a configuration file, which need not parse. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.edits.history import Form

__all__ = ["Line", "is_yaml", "parse_lines"]

_YAML_LINE = re.compile(r"(\s*(?:- +|-$)?)(?:([\w./-]+|\"[^\"]*\") *:(?: +|$))?(.*)")
_SETTING = re.compile(r"""([\s{]*)(?:export +)?([\w."'/-]+)\s*[=:]\s*(.*)""")
_COMMENT = re.compile(r"""(?<!\s)\s+#[^"']*$""")
_TYPED = re.compile(r"[-+.\d]*|true|false|null|.*: .*")  # quotes change what these mean


@dataclass(frozen=True)
class Line:
    """A line that is neither empty nor a comment."""

    number: int
    text: str
    # the indentation, with the dash of a list item
    lead: str
    # the enclosing keys or table, then the line's own key
    path: tuple[str, ...]
    # without quotes that change nothing
    value: str

    @property
    def flag(self) -> str:
        """Return the flag's name if the line is a list item that holds a flag, else ""."""
        return self.value.partition("=")[0] if self.value.startswith("--") and "-" in self.lead else ""


def is_yaml(form: Form) -> bool:
    """Return whether files of this form are YAML, where indentation matters."""
    return form in ("manifest", "yaml", "kubeconfig")


def parse_lines(text: str, form: Form) -> list[Line]:
    """Split each line into key and value by pattern, since a parser returns nothing for a file with a mistake."""
    rows = enumerate((line.rstrip("\0\r") for line in text.split("\n")), 1)
    said = [(n, line) for n, line in rows if line.strip() and line.strip()[0] not in "#;" and line != "---"]
    return list(_of_yaml(said) if is_yaml(form) else _of_settings(said, form))


def _of_yaml(rows: list[tuple[int, str]]) -> Iterator[Line]:
    """Parse numbered YAML rows into lines, deriving each key's path from the indentation."""
    above: list[tuple[int, str]] = []  # column and key; an item of a list has none
    for number, text in rows:
        found = _YAML_LINE.match(_COMMENT.sub("", text).rstrip())
        lead, key, value = found.groups("") if found else ("", "", text)
        column = len(lead.expandtabs())
        above = [*(each for each in above if each[0] < column), (column, key.strip('"'))]
        yield Line(number, text, lead, tuple(name for __, name in above), _unquoted(value))


def _of_settings(rows: list[tuple[int, str]], form: Form) -> Iterator[Line]:
    """Parse numbered rows of key=value settings and section headers into lines."""
    table: tuple[str, ...] = ()
    for number, text in rows:
        bare = _COMMENT.sub("", text).strip()
        if form in ("toml", "unit") and re.match(r"\[+[A-Za-z]", bare):
            name = re.sub(r"""[]["']""", "", bare)
            table = (name,) if form == "toml" else ()
            yield Line(number, text, "", (name,), bare.replace("'", '"'))
        elif found := _SETTING.match(text):
            value = _COMMENT.sub("", text[found.end(2) :]).strip()
            value = value[0] + found[1].strip() + value[1:].strip().replace("'", '"' if form == "toml" else "'")
            yield Line(number, text, "", (*table, found[2].strip("\"'")), value)
        else:
            yield Line(number, text, "", table, bare)


def _unquoted(value: str) -> str:
    """Strip a YAML value's quotes, unless the value would then no longer be a string."""
    is_quoted = len(value) > 1 and value[0] == value[-1] and value[0] in "\"'"
    if not is_quoted:
        return value
    return f'"{value[1:-1]}"' if _TYPED.fullmatch(value[1:-1]) else value[1:-1]
