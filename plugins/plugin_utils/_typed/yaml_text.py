"""Find what YAML drops or changes without a word: a repeated key, a leading !, and numbers such as 010 or 1:30."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

import yaml

__all__ = ["MERGE", "Document", "Mistake", "entries", "line_of", "repeated_keys"]

# A line number, and what is wrong there. No mistake quotes text, which may be a secret.
Mistake = tuple[int, str]
MERGE = "<<"
_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


@dataclass(frozen=True)
class Document:
    """A YAML file as it was written."""

    root: yaml.Node | None
    # The line and column of each value with the bare tag "!".
    negated: frozenset[tuple[int, int]]

    @classmethod
    def of(cls, text: str | bytes) -> Document:
        """Parse the text, or raise yaml.YAMLError."""
        marks = (event.start_mark for event in yaml.parse(text, _LOADER) if getattr(event, "tag", None) == "!")
        return cls(yaml.compose(text, _LOADER), frozenset((mark.line, mark.column) for mark in marks if mark))

    def nodes(self, top: yaml.Node | None) -> Iterator[yaml.Node]:
        """Yield a node and all values below it, each once."""
        waiting, seen = [top] if top else [], set[int]()
        while waiting:
            node = waiting.pop()
            if id(node) not in seen:
                seen.add(id(node))
                yield node
                waiting += node.value if isinstance(node, yaml.SequenceNode) else [value for __, value in entries(node)]

    def lost_text(self, top: yaml.Node | None) -> Iterator[Mistake]:
        """Yield each repeated key and each dropped "!" in and below a node."""
        for node in self.nodes(top):
            yield from repeated_keys(node)
            if (node.start_mark.line, node.start_mark.column) in self.negated:
                yield line_of(node), "YAML drops a ! at the start of a value: put the whole value in quotes"

    def misread_variables(self, prefixes: tuple[str, ...]) -> list[Mistake]:
        """Return the mistakes in the variables whose names have one of these prefixes, wherever the file sets them."""
        found: set[Mistake] = set()
        for node in self.nodes(self.root):
            found.update(repeated_keys(node, prefixes))
            for key, value in entries(node):
                if key.value.startswith(prefixes):
                    found.update(self.lost_text(value), *map(_other_base, self.nodes(value)))
        return sorted(found)


def line_of(node: yaml.Node) -> int:
    """Return the number of the line on which the node begins."""
    return int(node.start_mark.line) + 1


def entries(node: yaml.Node | None) -> list[tuple[yaml.Node, yaml.Node]]:
    """Return the keys and values of a mapping, or nothing for another node. Keys that are no scalars are left out."""
    pairs = node.value if isinstance(node, yaml.MappingNode) else ()
    return [(key, value) for key, value in pairs if isinstance(key, yaml.ScalarNode)]


def repeated_keys(node: yaml.Node, prefixes: tuple[str, ...] = ("",)) -> Iterator[Mistake]:
    """Yield each key of a mapping that replaces another value of the same key."""
    first: dict[str, tuple[yaml.Node, yaml.Node]] = {}
    for key, value in entries(node):
        earlier, its_value = first.setdefault(key.value, (key, value))
        if earlier is not key and key.value != MERGE and key.value.startswith(prefixes) and _differ(its_value, value):
            problem = f"{key.value} is already in line {line_of(earlier)}, and YAML would drop that value"
            yield line_of(key), f"{problem}: join the two, or add the - or the name that is missing"


def _differ(one: yaml.Node, other: yaml.Node) -> bool:
    return bool(yaml.serialize(one, canonical=True) != yaml.serialize(other, canonical=True))


def _other_base(node: yaml.Node) -> Iterator[Mistake]:
    """Yield a mistake if YAML reads the node as an octal or sexagesimal number."""
    if not isinstance(node, yaml.ScalarNode) or not node.tag.endswith((":int", ":float")):
        return
    if ":" in node.value:
        yield line_of(node), f"YAML reads {node.value} in base 60: write a number with a unit, such as 90s or 90m"
    elif re.fullmatch("0[0-7]+", node.value) and int(node.value) > 7:
        yield line_of(node), f"YAML reads {node.value} as the octal number {int(node.value, 8)}: remove the leading 0"
