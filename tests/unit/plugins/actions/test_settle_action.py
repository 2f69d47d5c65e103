"""Whom the proof of encryption asks: every other master by itself, also behind a virtual IP."""

from __future__ import annotations

from datetime import datetime, timezone
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.playbook.task import Task
from builders.parsed import parsed_apiserver, parsed_etcd, parsed_kubelet

from ansible_collections.kuberevive.cluster.plugins.action import settle
from ansible_collections.kuberevive.cluster.plugins.action.settle import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption.encryption import EncryptionFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import wait_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

VIP = "10.0.0.100"


def master(number: int, advertised: str, urls: tuple[str, ...], *addresses: str) -> Node:
    seen = tuple(("eth0", a) for a in (f"10.0.0.{number}", *addresses))
    return Node(
        f"m{number}",
        ("masters",),
        login=VIP,
        apiserver=parsed_apiserver(address=advertised, listening=True, encryption=EncryptionFacts("/x")),
        etcd=parsed_etcd(client_urls=urls),
        kubelet=parsed_kubelet(node_name=f"m{number}", addresses=seen),
    )


def urls(*numbers: int) -> tuple[str, ...]:
    return tuple(f"https://10.0.0.{n}:2379" for n in numbers)


@pytest.mark.parametrize(
    ("m1", "m2", "asked"),
    [
        (master(1, "10.0.0.1", urls(1)), master(2, "10.0.0.2", urls(2)), {"peers": ["https://10.0.0.2:6443"]}),
        (master(1, VIP, urls(1), VIP), master(2, VIP, urls(2)), {"peers": [f"https://{VIP}:6443|10.0.0.2"]}),
        # m2 is told to advertise the virtual IP, which m1 holds at this moment.
        (master(1, "10.0.0.1", urls(1), VIP), master(2, VIP, urls(2)), {"peers": [f"https://{VIP}:6443|10.0.0.2"]}),
        (master(1, VIP, urls(1)), master(2, VIP, ()), {"peers": [], "unasked": ["m2"]}),
        (master(1, VIP, urls(1)), master(2, VIP, ("https://etcd-2.example:2379",)), {"peers": [], "unasked": ["m2"]}),
    ],
)
def test_a_peer_is_asked_at_the_address_by_which_etcd_names_it(m1: Node, m2: Node, asked: dict[str, Any]) -> None:
    args = wait_args(m1, [m1, m2], datetime.now(timezone.utc))
    assert {"peers": args["peers"], "unasked": args["unasked"]} == {"unasked": [], **asked}


@pytest.mark.parametrize(("host", "needed"), [("w1", {"w1"}), ("m1", {"m1", "w1", "w2"})])
def test_only_a_master_reads_what_is_known_of_all_nodes(
    host: str, needed: set[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    store = RunStore(tmp_path)
    read: set[str] = set()
    groups = {"masters": ["m1"], "workers": ["w1", "w2"]}
    known = {name: Node(name, (group,)) for group, names in groups.items() for name in names}

    def node(self: RunStore, name: str) -> Node:
        read.add(name)
        return known[name]

    monkeypatch.setattr(RunStore, "of_this_run", classmethod(lambda cls: store))
    monkeypatch.setattr(RunStore, "node", node)
    monkeypatch.setattr(ActionModule, "pipe", lambda *args: Answer(0, "@done", ""))
    task = Task()
    task.args, task.check_mode = {}, False
    action = ActionModule(task, SimpleNamespace(), SimpleNamespace(), None, None, None)
    assert action.run(task_vars={"inventory_hostname": host, "groups": groups})["settled"]
    assert read == needed


def test_what_it_waits_for_is_said_with_the_time_left(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    store = RunStore(tmp_path)
    store.put_node(Node("m1", ("masters",)))
    store.add_step(StepReport("swap_off", "m1", "disable swap", (), "done"))
    waits = "@value took 20\n@value waits these nodes to be Ready: w1\n@done"
    answers = iter([waits, waits, "@value took 5\n@value canary_state ok\n@value canary ok\n@done"])
    asked: list[tuple[int, str]] = []

    def pipe(self: ActionModule, script: str, args: dict[str, Any], limit: int) -> Answer:
        asked.append((args["seconds"], args["more"]))
        return Answer(0, next(answers), "")

    monkeypatch.setattr(RunStore, "of_this_run", classmethod(lambda cls: store))
    monkeypatch.setattr(ActionModule, "pipe", pipe)
    task = Task()
    task.args, task.check_mode = {"seconds": 52}, False
    action = ActionModule(task, SimpleNamespace(), SimpleNamespace(), None, None, None)
    result = action.run(task_vars={"inventory_hostname": "m1", "groups": {"masters": ["m1"]}})
    assert (result["settled"], result["took"], result["canary"]) == (True, 45, "ok")
    assert store.proofs() == store.proof_messages() == {"m1": "ok"}
    assert asked == [(20, "yes"), (20, "yes"), (10, "")]
    assert capsys.readouterr().out.splitlines() == [
        "wait         m1: waiting up to 52 s until the cluster is healthy",
        "wait         m1: waiting for these nodes to be Ready: w1, 30 s left",
        "wait         m1: waiting for these nodes to be Ready: w1, 10 s left",
    ]
    assert [wait.text for wait in store.waits()] == [result["msg"]]


def test_a_run_without_repairs_stops_waiting_once_nothing_advances_and_still_tests_a_write(tmp_path, monkeypatch):
    store, stalls, asked = RunStore(tmp_path), iter([False, True]), []
    store.put_node(Node("m1", ("masters",)))

    def pipe(self, script, args, limit):
        asked.append((args["seconds"], args["more"]))
        return Answer(0, f"@value took {args['seconds']}\n@value waits its kube-apiserver\n@done", "")

    monkeypatch.setattr(RunStore, "of_this_run", classmethod(lambda cls: store))
    monkeypatch.setattr(ActionModule, "pipe", pipe)
    monkeypatch.setattr(settle, "has_stalled", lambda *args: next(stalls))
    task = Task()
    task.args, task.check_mode = {"seconds": 240}, False
    action = ActionModule(task, SimpleNamespace(), SimpleNamespace(), None, None, None)
    result = action.run(task_vars={"inventory_hostname": "m1", "groups": {"masters": ["m1"]}})
    assert asked == [(12, "yes"), (12, "yes"), (0, "")]
    assert not result["settled"]
    assert result["msg"].endswith("nothing advances")
