"""The lines in which two versions of a configuration file differ. Neither has to parse. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from difflib import SequenceMatcher

import yaml

from ..._inspect.edits.history import BLANKED, ConfigFile, Form
from ..._inspect.text.yaml_text import first_yaml
from ..common.setting_lines import Line, is_yaml, parse_lines

__all__ = ["Difference", "differences", "parsed"]

_FLAG = re.compile(r"""(?<![\w/.-])(--[\w.-]+)(?:=[^\s"']*)?""")
_CONTAINER = re.compile(r"^spec\.(containers\.)?")


@dataclass(frozen=True)
class Difference:
    """One line that differs. Comments, empty lines and values that each node has of its own never do.

    To take it back: replace the line with old, delete it (old is None), or insert old before it (new is None). Several
    that are inserted before the same line are listed in their order.
    """

    file: str
    # in the file as it is now, from 1
    line: int
    # the flag (--etcd-servers), or the path of the setting (authentication.x509.clientCAFile)
    key: str
    # the whole line of the reference, with this node's own names and addresses; None: it was added
    old: str | None
    # the whole line as it is now, without secrets; None: it was removed
    new: str | None

    @property
    def is_restorable(self) -> bool:
        """Return whether the old line is known in full, that is, has no blanked secret."""
        return BLANKED not in (self.old or "")


def parsed(text: str) -> object:
    """Return the first YAML document of the text, or None if the text does not parse."""
    try:
        return first_yaml(text)
    except (yaml.YAMLError, ValueError):
        return None


def differences(
    file: ConfigFile, old_text: str, ignored: Callable[[Line], bool] = lambda __: False
) -> list[Difference]:
    """Return the lines in which the file differs from the old text, leaving out those that `ignored` selects."""
    old, new = ([x for x in parse_lines(text, file.form) if not ignored(x)] for text in (old_text, file.text))
    # Two files that parse may be indented in different styles. In one that does not, each blank may be the mistake.
    is_exact = is_yaml(file.form) and parsed(file.text) is None

    def meaning(line: Line) -> tuple[object, ...]:
        """Return the parts of the line that count in the comparison."""
        if is_exact:
            return line.lead, line.path[-1], line.value
        return "-" in line.lead, len(line.path), line.path[-1:], line.value

    has_order = is_exact or file.form in ("manifest", "unit")  # two volumes may have swapped their paths
    if not has_order and Counter((x.path, x.value) for x in old) == Counter((x.path, x.value) for x in new):
        return []
    blocks = SequenceMatcher(None, list(map(meaning, old)), list(map(meaning, new)), autojunk=False).get_opcodes()
    pairs = [
        pair
        for tag, i, j, k, m in blocks
        if tag != "equal"
        for pair in _paired(old[i:j], new[k:m], new[k - 1].number if k else 0)
    ]
    gone, come = {_place(pair[0]) for pair in pairs}, {_place(pair[1]) for pair in pairs}
    moved = set() if is_exact else (gone & come) - {None}
    kept = [(None if _place(a) in moved else a, None if _place(b) in moved else b, at) for a, b, at in pairs]
    return [_difference(file, a, b, at, is_exact) for a, b, at in kept if a or b]


def _place(line: Line | None) -> tuple[object, ...] | None:
    """Return path and value of a line whose position does not matter (a flag, a top-level setting), else None."""
    if line is None:
        return None
    is_free = line.flag or (len(line.path) == 1 and line.value and not line.value.startswith(("[", "=", ":", "|", ">")))
    return (line.path, line.value) if is_free else None


def _paired(old: list[Line], new: list[Line], before: int) -> Iterator[tuple[Line | None, Line | None, int]]:
    """Yield (old line, new line, line number) for a changed block.

    Lines with the same key form a pair; other lines only do if as many were added as removed.
    """
    was, now = ([line.flag or line.path[-1:] for line in side] for side in (old, new))
    for __, i, j, k, m in SequenceMatcher(None, was, now, autojunk=False).get_opcodes():
        if j - i == m - k:
            yield from ((a, b, b.number) for a, b in zip(old[i:j], new[k:m], strict=True))
        else:
            yield from ((a, None, (new[k - 1].number if k else before) + 1) for a in old[i:j])
            yield from ((None, b, b.number) for b in new[k:m])


def _difference(file: ConfigFile, old: Line | None, new: Line | None, number: int, is_exact: bool) -> Difference:
    was = None if old is None else old.text.removesuffix(f" # {BLANKED}")
    if old and new and was and not is_exact and old.path == new.path and ("-" in old.lead) == ("-" in new.lead):
        was = new.lead + was[len(old.lead) :]
    return Difference(file.path, number, _key(file.form, old, new), was, None if new is None else new.text)


def _key(form: Form, old: Line | None, new: Line | None) -> str:
    """Return the name of the changed flag or setting; in a line with several flags, the first flag that differs."""
    before, now = ({found[0]: found[1] for found in _FLAG.finditer(line.text if line else "")} for line in (old, new))
    flags = [flag for one, other in ((now, before), (before, now)) for word, flag in one.items() if word not in other]
    if flag := next(iter(flags), new.flag if new else ""):
        return flag
    line = new if new and any(new.path[-1:]) else old or new
    key = ".".join(filter(None, line.path if line else ()))
    return _CONTAINER.sub("", key) if form == "manifest" else key
