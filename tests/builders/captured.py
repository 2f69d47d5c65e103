"""Clusters of what real nodes said (tests/capture.py)."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Node
from builders.wire import observe

__all__ = ["FIXTURES", "answers", "captured", "changed"]

FIXTURES = Path(__file__).parents[1] / "fixtures" / "probe"


def answers(profile: str, situation: str) -> Iterator[tuple[str, tuple[str, ...], datetime, str]]:
    """Name, groups, moment and answer of each node of one situation."""
    for path in sorted((FIXTURES / profile / situation).glob("*.txt")):
        head, _, answer = path.read_text(encoding="utf-8").partition("\n")
        found = re.search(r"groups=(\S+); at=(\S+)", head)
        assert found, f"{path}: no head"
        yield path.stem, tuple(found[1].split(",")), datetime.fromisoformat(found[2]), _with_hashes(answer)


def _with_hashes(answer: str) -> str:
    """Made up, for captures from before the probe compared the etcd members: all that are listed have the same data."""
    listed = re.search(r"^etcd\|out\tmembers\t(\S+)\n", answer, re.MULTILINE)  # only these have such a record
    ids = re.findall(r'"ID":"(\d+)"', base64.b64decode(listed[1]).decode()) if listed else []
    if not listed or not ids:
        return answer
    said = "".join(
        f'{{"header":{{"member_id":"{each}"}},"hash":1,"compact_revision":"-1"}}\n@http=200\n' for each in ids
    )
    coded = base64.b64encode(f"{said}@rc=0".encode()).decode()
    return answer.replace(listed[0], f"{listed[0]}etcd|out\thashes\t{coded}\n")


def captured(profile: str, situation: str) -> Cluster:
    """The four nodes of one situation, judged at the moment they were asked."""
    return Cluster(*_parsed(profile, situation))


@cache
def _parsed(profile: str, situation: str) -> tuple[tuple[Node, ...], datetime]:
    nodes: list[Node] = []
    now = datetime.min
    for name, groups, moment, answer in answers(profile, situation):
        now = moment
        nodes.append(observe(name, groups, answer, LAYERS, now, now))
    assert len(nodes) == 4, f"{profile}/{situation}: four nodes were captured"
    return tuple(nodes), now


def changed(subject: Cluster, host: str, layer: str, **facts: Any) -> Cluster:
    """The same cluster, with these facts of that layer of that host."""
    nodes = [replace(n, **{layer: replace(getattr(n, layer), **facts)}) if n.name == host else n for n in subject.nodes]
    return replace(subject, nodes=tuple(nodes))
