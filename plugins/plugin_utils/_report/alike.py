"""Group similar messages about several nodes. Every text returned is one that a node really has. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Generic, TypeVar

from ..model import Cluster

__all__ = ["Alike", "NodeMessage", "Wording"]

T = TypeVar("T")
_NUMBER = re.compile(r"\d+")
_MARKS = ".,:;()'\""
_FEW = 5  # Up to this many variants of a text are all shown, so that each control plane node gets its own


@dataclass(frozen=True)
class NodeMessage(Generic[T]):
    """A message about one node, and the object it refers to."""

    host: str
    text: str
    item: T


@dataclass(frozen=True)
class Alike(Generic[T]):
    """One text, and the nodes that have it."""

    text: str
    hosts: tuple[str, ...]
    # The objects of the messages, including those of `others`.
    items: tuple[T, ...]
    # Nodes whose text differs only in names and numbers.
    others: tuple[str, ...] = ()


class Wording:
    """Compares texts about the nodes of one cluster, each of which has names and addresses of its own."""

    def __init__(self, cluster: Cluster) -> None:
        self._names = {node.name for node in cluster.hosts}

    def grouped(self, reported: Iterable[NodeMessage[T]]) -> list[Alike[T]]:
        """Group messages by text. Where many differ only in names and numbers, one node's texts stand for all."""
        outlines: dict[str, dict[str, list[NodeMessage[T]]]] = {}
        for each in reported:
            outlines.setdefault(self.outline(each.host, each.text), {}).setdefault(each.text, []).append(each)
        return [alike for variants in outlines.values() for alike in _few(list(variants.values()))]

    def outline(self, host: str, text: str) -> str:
        """Replace numbers and node names with "0", so that the same problem reads the same on every node."""
        words = re.sub(rf"(?<![^\W_]){re.escape(host)}(?![^\W_])", "0", text).split() if host in text else text.split()
        return _NUMBER.sub("0", " ".join(_unnamed(word, self._names) for word in words))


def _unnamed(word: str, names: set[str]) -> str:
    """Replace a node's name in the word with "0", so that the messages of different nodes compare equal."""
    name = word.strip(_MARKS)
    return word.replace(name, "0") if name in names else word


def _few(variants: list[list[NodeMessage[T]]]) -> list[Alike[T]]:
    """Return an entry per variant of a text or, if there are too many, only those of one example node."""
    example = max(variants, key=len)[0].host
    shown = [same for same in variants if len(variants) <= _FEW or example in _hosts(same)]
    rest = [each for same in variants if len(variants) > _FEW and example not in _hosts(same) for each in same]
    found = [Alike(same[0].text, _hosts(same), tuple(each.item for each in same)) for same in shown]
    last = found.pop()
    return [*found, Alike(last.text, last.hosts, (*last.items, *(each.item for each in rest)), _hosts(rest))]


def _hosts(said: Iterable[NodeMessage[T]]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(each.host for each in said))
