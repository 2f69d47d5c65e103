"""An etcd restore is undone on all control plane nodes or none, and never without saying what would be lost."""

from __future__ import annotations

import base64
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import pytest
from builders.etcd_nodes import ETCD_HELD, cluster, facts, status

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import etcd_undo, run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

RUN = "20261220T031500Z-0a1b2c3d"
JOURNAL = f"t\tetcd_quorum_restore@m1\tleft {RUN} data \nt\tetcd_quorum_restore@m1\trestored etcd at revision 5000\n"
AT = "/var/lib/kuberevive/x/files/var/lib/etcd/member"


class Nodes:
    """What is done where. m3 had lost its data before the restore."""

    outcome = StepBase.outcome

    def __init__(self, subject: Cluster, host: str = "m1", fails: str = "") -> None:
        self.host, self.fails = host, fails
        self.store = SimpleNamespace(run_id="run8", node=subject.node)
        self.done: list[str] = []

    def pipe(self, script: str, args: dict[str, Any], limit: int = 0, at: str = "") -> Answer:
        if args["do"] == "tell":
            return Answer(0, f"@value journal {base64.b64encode(JOURNAL.encode()).decode()}\n@done", "")
        self.done.append(f"{args['do']} {at}")
        if self.done[-1] == self.fails:
            return Answer(3, "@refused missing it is gone", "")
        judged = {"m1": "", "m2": f"restoring {RUN} x", "m3": "empty no data"}[at]
        return Answer(0, f"@value judged {judged}\n@value at {AT}\n@done", "")


def restored(revision: int = 6000, *more: Node) -> Cluster:
    first = facts(1, restored=f"{RUN} 9 9 /x.db", status=status(1, revision))
    return cluster(first, facts(2), *(more or (facts(3),)))


def test_the_restored_data_goes_last_and_a_lost_member_stays_held() -> None:
    subject = restored()
    work: Any = Nodes(subject)
    parts = list(etcd_undo.apply(work, RUN, subject))
    assert not any(part.failed for part in parts)
    every = ("m2", "m3", "m1")
    assert work.done == [*(f"{do} {m}" for do in ("find", "hold", "return") for m in every), "release m2", "release m1"]
    assert "etcd on m3 is kept from starting" in parts[-1].lines[0]


@pytest.mark.parametrize(
    ("fails", "released"),
    [
        ("hold m3", ["release m2", "release m3"]),
        ("hold m1", ["release m2", "release m3", "release m1"]),
        ("return m3", []),
    ],
)
def test_etcd_only_stays_stopped_once_data_has_moved(fails: str, released: list[str]) -> None:
    """Then two histories would meet."""
    subject = restored()
    work: Any = Nodes(subject, fails=fails)
    with pytest.raises(StepRefused, match="it is gone"):
        list(etcd_undo.apply(work, RUN, subject))
    assert work.done[work.done.index(fails) + 1 :] == released


def test_a_hold_of_an_earlier_attempt_is_not_ended() -> None:
    """The earlier data of m2 may have returned already."""
    subject = restored()
    held = replace(subject.node("m2"), etcd=facts(2, **ETCD_HELD))
    subject = replace(subject, nodes=tuple(held if n.name == "m2" else n for n in subject.nodes))
    work: Any = Nodes(subject, fails="hold m3")
    with pytest.raises(StepRefused, match="it is gone"):
        list(etcd_undo.apply(work, RUN, subject))
    assert work.done[-1] == "release m3"
    assert "release m2" not in work.done


def test_it_is_refused_before_anything_is_stopped() -> None:
    subject = restored()
    work: Any = Nodes(subject, fails="find m3")
    with pytest.raises(StepRefused, match="it is gone"):
        list(etcd_undo.apply(work, RUN, subject))
    away = restored(6000, Node("m3", ("masters",), reachable=False, why="no route to host"))
    with pytest.raises(StepRefused, match="m3"):
        list(etcd_undo.apply(work, RUN, away))
    assert work.done == ["find m2", "find m3"]


@pytest.mark.parametrize(
    ("revision", "named", "undone"),
    [
        (5002, [], True),  # the proof of the new member was all
        (6000, [], False),
        (6000, ["all"], False),
        (6000, ["etcd_quorum_restore"], True),
    ],
)
def test_what_was_written_since_is_only_given_up_by_name(revision: int, named: list[str], undone: bool) -> None:
    subject = restored(revision)
    undo = run_undo.read(Nodes(subject), RUN, named, subject)  # type: ignore[arg-type]  # a test double
    assert undo.etcd == (("m1", "m2", "m3") if undone else ())
    assert ("put the earlier etcd data of m1, m2, m3 back" in run_undo.describe_changes(undo)) is undone
    kept = " ".join(run_undo.kept(undo))
    assert ("etcd was at revision 5000 then, and is at 6000 now" in kept) is not undone
    other = run_undo.read(Nodes(subject, "m2"), RUN, named, subject)  # type: ignore[arg-type]  # a test double
    assert (other.etcd, other.kept) == ((), ())


def test_data_that_was_replaced_since_is_no_longer_that_of_the_run() -> None:
    subject = cluster(facts(1), facts(2), facts(3))
    undo = run_undo.read(Nodes(subject), RUN, ["etcd_quorum_restore"], subject)  # type: ignore[arg-type]  # a fake
    assert undo.etcd == ()
    assert "restore-etcd.yml can restore it" in " ".join(run_undo.kept(undo))


class GoneBack(Nodes):
    """The run has also taken the API server of one node back. now: the fingerprint that its manifest has."""

    def __init__(self, subject: Cluster, back: str, now: str) -> None:
        super().__init__(subject)
        self.back, self.now = back, now

    def pipe(self, script: str, args: dict[str, Any], limit: int = 0, at: str = "") -> Answer:
        if args["do"] != "tell" or (at or self.host) != self.back:
            return super().pipe(script, args, limit, at)
        path = "/etc/kubernetes/manifests/kube-apiserver.yaml"
        journal = "".join(f"t\tupgrade_undo@{self.back}\t{word} {path}\n" for word in ("backup", "put")) + JOURNAL
        texts = {"journal": journal, "files": f"{self.now}\tnew\told\t\t{path}\n"}
        lines = (f"@value {name} {base64.b64encode(text.encode()).decode()}\n" for name, text in texts.items())
        return Answer(0, "".join(lines) + "@done", "")


@pytest.mark.parametrize(
    ("back", "now", "more", "undone"),
    [
        ("m1", "old", [], False),
        ("m2", "old", [], False),
        ("m2", "edited", [], False),
        ("m2", "old", ["upgrade_undo"], False),
        ("m2", "new", [], True),
        ("m1", "old", ["upgrade_undo"], True),
    ],
)
def test_newer_data_does_not_return_under_an_api_server_that_has_gone_back(
    back: str, now: str, more: list[str], undone: bool
) -> None:
    subject = restored()
    work: Any = GoneBack(subject, back, now)
    undo = run_undo.read(work, RUN, ["etcd_quorum_restore", *more], subject, spares_etcd=True)
    assert bool(undo.etcd) is undone
    assert (f"the API server of {back} has gone back" in " ".join(run_undo.kept(undo))) is not undone
