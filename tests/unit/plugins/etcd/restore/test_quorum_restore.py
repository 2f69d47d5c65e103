"""Restoring over a running cluster stops nothing before the snapshot is proven, and a failure restarts all members."""

from __future__ import annotations

import json
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import Reply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.etcd_client import (
    EtcdClient,
    ScriptFailed,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore import (
    etcd_quorum_restore_apply as etcd_quorum_restore,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore.etcd_quorum_restore_apply import (
    apply,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import with_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Step

OTHER = "https://10.77.0.12:2380"
REFUSED = Reply(0, {}, "curl: (7) Connection refused")
HELD = ("hold m2", "hold m3", "hold m4", "keep m2", "keep m3", "keep m4")


class Nodes:
    """What is done where, until something fails."""

    host = "m1"
    outcome = StepBase.outcome

    store = SimpleNamespace(run_id="run7")

    def __init__(self, fails: str, kept: bool) -> None:
        self.fails = fails
        self.kept = kept
        self.done: list[str] = []

    def pipe(self, script: str, args: dict[str, Any], limit: int = 0, at: str = "") -> Answer:
        if "etcd_scan.sh" in with_needs(script):
            return Answer(0, "@done", "")
        if at and args["do"] == "hold":
            assert args["why"] == (
                "empty" if at == "m4" else "restoring run7 etcd is to be restored from the data on m1"
            )
        what = args["do"] if at else {"whole": "try", "tools": "prepare"}.get(args.get("rehearsal", ""), "restore")
        self.done.append(f"{what} {at}".strip())
        if self.done[-1] != self.fails:
            return Answer(0, "@done", "")
        return Answer(4, "@failed it is torn\n@value kept yes" if self.kept else "@late did not finish", "")


@pytest.mark.parametrize(
    ("has_quorum", "kept", "fails", "done"),
    [
        (True, True, "try", ["try"]),
        (True, True, "hold m3", ["try", "hold m2", "hold m3", "release m2", "release m3"]),
        (True, True, "restore", ["try", *HELD, "restore", "release m2", "release m3"]),  # not m4, which has no data
        (True, False, "restore", ["try", *HELD, "restore"]),  # the new data may be there: two clusters
        (False, True, "restore", ["prepare", *HELD, "restore"]),  # without a quorum they stay held
        (False, True, "prepare", ["prepare"]),  # no tool or no room
    ],
)
def test_members_that_had_their_data_run_again_after_a_failure(
    monkeypatch: pytest.MonkeyPatch, has_quorum: bool, kept: bool, fails: str, done: list[str]
) -> None:
    monkeypatch.setattr(EtcdClient, "ask", lambda self, urls, *rest, **more: [REFUSED for _ in urls])
    work: Any = Nodes(fails, kept)
    for part in apply(work, restore(has_quorum)):  # as StepBase does
        if part.failed:
            break
    assert part.failed
    assert work.done == done


@pytest.mark.parametrize(
    ("code", "fails", "done"),
    [
        ("etcd.restore_asked", "stop w1", ["stop w1", "release m2", "release m3", "start w1"]),
        ("etcd.restore_asked", "restore", ["stop w1", "restore", "release m2", "release m3", "start w1"]),
        ("etcd.cluster_empty", "restore", ["stop w1", "restore", "release m2", "release m3"]),  # it would end its pods
    ],
)
def test_a_pod_that_has_moved_is_stopped_before_the_data_is_replaced(monkeypatch, code, fails, done) -> None:
    class WithKubelets(Nodes):
        def pipe(self, *args, **more):
            answer = super().pipe(*args, **more)
            answer.values["was_on"] = "yes"
            return answer

    monkeypatch.setattr(EtcdClient, "ask", lambda self, urls, *rest, **more: [REFUSED for _ in urls])
    work: Any = WithKubelets(fails, kept=True)
    step = restore(has_quorum=True)
    assert any(
        part.failed
        for part in apply(
            work,
            replace(
                step, codes=(code,), args={**step.args, "rivals": {"w1": {"uids": ["a"], "first": [], "grace": 30}}}
            ),
        )
    )
    assert work.done == ["try", *HELD, *done]


def restore(has_quorum: bool) -> Step:
    files = dict.fromkeys(("ca", "cert", "key", "data_dir"), "/x")
    others = {name: {"do": "hold", "why": "empty" if name == "m4" else "", **files} for name in ("m2", "m3", "m4")}
    args: dict[str, Any] = {
        "source": "snapshot",
        "database": "/x.db",
        "peer": "m1",
        "foreign": False,
        "source_revision": 0,
        "peer_endpoint": "https://127.0.0.1:2379",
    }
    args |= {"peer_urls": [], "other_urls": [OTHER], "restart": [], "has_quorum": has_quorum, "others": others}
    return Step("etcd_quorum_restore", "etcd", "m1", "restore", (), args)


@pytest.mark.parametrize(
    ("seen", "alive"),
    [
        ({"m3": Reply(200, {})}, True),  # a firewall hides it from m1 and m2
        ({"m2": Reply(0, {}, "curl: (35) SSL connect error")}, True),
        ({"m2": Reply(0, {}, "curl: (77) no CA file")}, False),  # it cannot ask, and m3 can
        ({"m2": Reply(0, {}, "curl: (77) no CA file"), "m3": Reply(200, {})}, True),
    ],
)
def test_that_all_others_are_silent_is_asked_from_every_node(
    monkeypatch: pytest.MonkeyPatch, seen: dict[str, Reply], alive: bool
) -> None:
    monkeypatch.setattr(
        EtcdClient, "ask", lambda self, urls, *rest, **more: [seen.get(self.peer, REFUSED) for _ in urls]
    )
    work: Any = Nodes("restore", kept=True)
    if alive:
        with pytest.raises(StepRefused, match=OTHER):
            list(apply(work, restore(has_quorum=False)))
    else:
        next(part for part in apply(work, restore(has_quorum=False)) if part.failed)
    assert ("restore" in work.done) is not alive


@pytest.mark.parametrize("problem", ["", "etcdserver: mvcc: database space exceeded"])
def test_the_new_member_is_proven_by_a_write(monkeypatch: pytest.MonkeyPatch, problem: str) -> None:
    """It answers a read in any case."""
    stored: list[str] = []

    def ask(self: EtcdClient, urls: list[str], path: str, body: str = "", limit: int = 6) -> list[Reply]:
        if urls == [OTHER]:
            return [REFUSED]
        if path == "/v3/kv/put" and problem:
            return [Reply(500, {}, problem)]
        if path == "/v3/kv/put":
            stored.append(json.loads(body)["value"])
        return [Reply(200, {"kvs": [{"value": value} for value in stored]})]

    monkeypatch.setattr(EtcdClient, "ask", ask)
    monkeypatch.setattr(etcd_quorum_restore, "wait", lambda seconds, attempt, *_: attempt())
    work: Any = Nodes("", kept=True)
    if problem:
        with pytest.raises(ScriptFailed, match=problem):
            list(apply(work, restore(has_quorum=False)))
    else:
        lines = [line for part in apply(work, restore(has_quorum=False)) for line in part.lines]
        assert any("a value was written" in line for line in lines)


@pytest.mark.parametrize("bumped", [True, False])
def test_who_may_wait_for_lost_changes_is_named_where_the_revision_was_not_raised(
    monkeypatch: pytest.MonkeyPatch, bumped: bool
) -> None:
    monkeypatch.setattr(EtcdClient, "answering", lambda self, urls: [])
    monkeypatch.setattr(EtcdClient, "reads", lambda self, urls: [Reply(200, {})])
    monkeypatch.setattr(EtcdClient, "writes", lambda self: "")
    work: Any = Nodes("", kept=True)
    answer = Answer(0, "@value bumped yes\n@done" if bumped else "@done", "")
    monkeypatch.setattr(work, "pipe", lambda *args, **more: answer)
    lines = [line for part in apply(work, restore(has_quorum=False)) for line in part.lines]
    assert any("rollout restart daemonset/kube-proxy" in line for line in lines) is not bumped


def test_the_source_is_visited_first_even_if_its_own_member_is_lost() -> None:
    """The others are only added again when their turn comes after the restore."""
    registry.load()
    findings = (
        Finding("etcd.member_data_lost", "m1", "critical", "", repair="etcd_member_replace"),
        Finding("etcd.quorum_lost", "m1", "critical", "", repair="etcd_quorum_restore"),
        Finding("etcd.member_unreachable", "m2", "critical", ""),
    )
    assert order(Diagnosis(findings, (restore(has_quorum=False),), (), ()))["etcd"][:2] == ["m1", "m2"]
