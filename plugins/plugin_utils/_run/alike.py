"""Groups identically worded messages about several nodes. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from typing import Generic, TypeVar

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

__all__ = ["Alike", "NodeMessage", "Wording"]

T = TypeVar("T")
_OWN = "<node>"  # stands for a node's own name or address in a text about several nodes
_NUMBER = re.compile(r"\d+")
_MARKS = ".,:;()'\""


@dataclass(frozen=True)
class NodeMessage(Generic[T]):
    """A message about one node, and the object it refers to."""

    host: str
    text: str
    item: T


@dataclass(frozen=True)
class Alike(Generic[T]):
    """One text for several nodes."""

    text: str
    hosts: tuple[str, ...]
    items: tuple[T, ...]  # the first one has exactly this text, if any has
    differing: tuple[tuple[str, tuple[str, ...]], ...] = ()  # the part that is different, and on which nodes


class Wording:
    """Compares texts about the nodes of one cluster, each of which has names and addresses of its own."""

    def __init__(self, cluster: Cluster) -> None:
        self._own: dict[str, tuple[str, ...]] = {}
        for node in cluster.nodes:
            addresses = [address for __, address in node.kubelet.addresses] if node.kubelet else []
            self._own[node.name] = tuple(dict.fromkeys(each for each in (node.name, node.login, *addresses) if each))

    def by_host(self, reported: Iterable[NodeMessage[T]]) -> list[Alike[T]]:
        """One entry for all hosts, with the text that most of them have; more only if a host has several texts."""
        blocks: list[tuple[dict[str, list[NodeMessage[T]]], set[str]]] = []
        for words, those in self._same(reported).items():
            hosts = {each.host for each in those}
            block = next((each for each in blocks if not each[1] & hosts), None)
            if block is None:
                blocks.append(block := ({}, set()))
            block[0][words] = those
            block[1].update(hosts)
        return [_most_common(variants) for variants, __ in blocks]

    def by_text(self, reported: Iterable[NodeMessage[T]]) -> list[Alike[T]]:
        """One entry for each text, with … in place of numbers and names of nodes that are not the same everywhere."""
        kinds: dict[str, dict[str, list[NodeMessage[T]]]] = {}
        for words, those in self._same(reported).items():
            kinds.setdefault(self.outline(those[0].host, words), {})[words] = those
        return [Alike(_in_common(variants), *_all(variants.values())) for variants in kinds.values()]

    def _same(self, reported: Iterable[NodeMessage[T]]) -> dict[str, list[NodeMessage[T]]]:
        """By text, with <node> for the host's own name if no other host has the identical text."""
        listed = list(reported)
        times = Counter(text for __, text in {(each.host, each.text) for each in listed})
        same: dict[str, list[NodeMessage[T]]] = {}
        for each in listed:
            alone = times[each.text] == 1
            words = _masked(each.text, self._own.get(each.host, (each.host,))) if alone else each.text
            same.setdefault(words, []).append(each)
        return same

    def outline(self, host: str, text: str) -> str:
        """The text without what can differ between nodes that have the same problem: numbers and names of nodes."""
        words = _masked(text, self._own.get(host, (host,))).split()
        return _NUMBER.sub("0", " ".join(_OWN if word.strip(_MARKS) in self._own else word for word in words))


def _masked(text: str, own: Collection[str]) -> str:
    """With <node> in place of these names, matched as whole words."""
    for name in own:
        text, *rest = text.split(name)
        for part in rest:
            apart = not text[-1:].isalnum() and not part[:1].isalnum()
            text += (_OWN if apart else name) + part
    return text


def _all(groups: Iterable[list[NodeMessage[T]]]) -> tuple[tuple[str, ...], tuple[T, ...]]:
    said = [each for those in groups for each in those]
    return tuple(dict.fromkeys(each.host for each in said)), tuple(each.item for each in said)


def _in_common(variants: dict[str, list[NodeMessage[T]]]) -> str:
    """The words of equally long texts, with … where they differ."""
    if len(variants) == 1:
        return _text(*variants.items())
    common: list[str] = []
    for words in zip(*(text.split() for text in variants), strict=False):
        word = words[0] if len(set(words)) == 1 else f"…{words[0][len(words[0].rstrip(_MARKS)) :]}"
        if word != "…" or common[-1:] != ["…"]:
            common.append(word)
    return " ".join(common)


def _most_common(variants: dict[str, list[NodeMessage[T]]]) -> Alike[T]:
    usual = max(variants, key=lambda words: len(variants[words]))
    first = variants.pop(usual)
    differing: dict[str, list[str]] = {}
    for words, those in variants.items():
        own = those[0].host
        if usual.replace(_OWN, own) != words.replace(_OWN, own):
            differing.setdefault(_difference(usual, words), []).extend(each.host for each in those)
    parts = tuple((part, tuple(dict.fromkeys(hosts))) for part, hosts in differing.items())
    return Alike(_text((usual, first)), *_all([first, *variants.values()]), parts)


def _text(variant: tuple[str, list[NodeMessage[T]]]) -> str:
    words, those = variant
    return words if len({each.host for each in those}) > 1 else those[0].text


def _difference(usual: str, other: str) -> str:
    """The words of the other text without the common prefix and suffix."""
    one, two = usual.split(), other.split()
    most = min(len(one), len(two))
    begin = next((n for n in range(most) if one[n] != two[n]), most)
    end = next((n for n in range(most - begin) if one[-1 - n] != two[-1 - n]), most - begin)
    if begin + end == most or two[len(two) - end - 1][-1:].isdigit():  # the next word makes it understandable
        end = max(end - 1, 0)
    return " ".join(two[begin : len(two) - end]).rstrip(",;:")
