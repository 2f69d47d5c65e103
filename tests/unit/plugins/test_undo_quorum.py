"""An undo that may stop an etcd member needs a quorum of the others."""

from __future__ import annotations

import base64
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from builders.captured import captured
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote import etcd_restart, run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Step

JOURNAL = base64.b64encode(b"2026-12-20T03:15:00Z\thost_address@m3\taddress 10.0.0.3/32 dev eth0\n").decode()


def undo(host: str, cluster: Cluster, before: list[StepReport], changed: list[str]) -> StepReport:
    def answers(_: str, args: dict[str, Any], where: str) -> str:
        changed.extend([where] if args["do"] == "undo" else [])
        return f"@value journal {JOURNAL}\n@done\n"

    work = Work(answers, host)
    work.store = SimpleNamespace(run_id="run2", node=cluster.node, steps=lambda: before)  # type: ignore[assignment]
    parts = run_undo.apply(work, Step("run_undo", "host", host, "undo", (), {"run": "run1", "named": ["all"]}), cluster)
    return StepReport("run_undo", host, "undo", (), "done", tuple(line for part in parts for line in part.lines))


def answering(monkeypatch: pytest.MonkeyPatch, *hosts: str) -> None:
    monkeypatch.setattr(etcd_restart, "_member", lambda _, peer: peer["peer"] if peer["peer"] in hosts else "")


def test_the_second_member_is_not_stopped_although_the_first_still_answers(monkeypatch: pytest.MonkeyPatch) -> None:
    answering(monkeypatch, "m1", "m2", "m3")
    cluster, changed = captured("current", "healthy"), list[str]()
    first = undo("m1", cluster, [], changed)
    with pytest.raises(StepRefused, match="not proven to have a quorum without it"):
        undo("m2", cluster, [first], changed)
    undo("w1", cluster, [first], changed)
    assert changed == ["m1", "w1"]


@pytest.mark.parametrize("why", ["m2 has stopped since", "its etcd was not inspected"])
def test_without_the_proof_nothing_is_changed(monkeypatch: pytest.MonkeyPatch, why: str) -> None:
    answering(monkeypatch, "m1", "m3", "" if why.startswith("m2") else "m2")
    cluster, changed = captured("current", "healthy"), list[str]()
    if why.startswith("its"):
        cluster = replace(cluster, nodes=tuple(replace(n, etcd=None) if n.name == "m3" else n for n in cluster.nodes))
    with pytest.raises(StepRefused, match="not proven to have a quorum without it"):
        undo("m3", cluster, [], changed)
    assert changed == []
