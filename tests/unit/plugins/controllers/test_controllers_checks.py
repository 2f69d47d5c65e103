"""Checks and repairs of controllers and node leases, from facts alone."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest
from builders.controller_nodes import (
    API,
    BOTH,
    EPOCH,
    LAYERS,
    NOW,
    cluster,
    controller,
    controllers,
    found,
    leases,
    unknown,
)
from builders.diagnosed import diagnose
from builders.parsed import parsed_kubelet, parsed_pki
from builders.plans import tried

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    NodeObject,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Planned, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node


def test_a_healthy_cluster_is_silent() -> None:
    given = cluster()
    assert found(given) == {}
    assert unknown(given) == []


def test_a_stale_lease_is_reported_once_and_on_its_holder() -> None:
    old = controllers(leases=leases({BOTH[0]: 95.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0, "w1": 1.0}, holder="m2"))
    findings = found(cluster(m1={"controllers": old}, m2={"controllers": old}))
    assert list(findings) == ["controllers.lease_stale@m2"]
    assert "not been renewed for 95 s" in findings["controllers.lease_stale@m2"].summary


@pytest.mark.parametrize(("started", "quoted"), [(EPOCH - 90, "forbidden"), (0, "forbidden"), (EPOCH - 5, "starting")])
def test_a_stale_lease_quotes_no_error_of_a_process_that_was_replaced(started, quoted):
    logged = {"refusal_line": "forbidden", "refusal_at": NOW - timedelta(seconds=60), "log_tail": ("starting",)}
    old = controllers(
        leases=leases({BOTH[0]: 95.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0, "w1": 1.0}, holder="m2"),
        controllers=(controller(BOTH[0], started=started, **logged), controller(BOTH[1])),
    )
    findings = found(cluster(m1={"controllers": old}, m2={"controllers": old}))
    assert findings["controllers.lease_stale@m2"].evidence[-1].endswith(f"; {quoted}")


@pytest.mark.parametrize("ages", [{BOTH[0]: 90000.0, BOTH[1]: 3.0}, {BOTH[1]: 3.0}], ids=["an old lease", "none"])
@pytest.mark.parametrize("runs", [True, False])
def test_without_leader_election_nobody_renews_a_lease(ages: dict[str, float], runs: bool) -> None:
    alone = controller(BOTH[0], elects=False, started=EPOCH - 900 if runs else 0)
    facts = controllers(
        controllers=(alone, controller(BOTH[1])), leases=leases({**ages, "m1": 1.0, "m2": 1.0, "w1": 1.0})
    )
    given = cluster(m1={"controllers": facts}, m2={"controllers": facts})
    reported = {o.state for o in diagnose(given, LAYERS)[1] if o.code == "controllers.lease_stale" and o.host == "m1"}
    assert bool(reported & {"found", "could_not_tell"}) is not runs


def test_the_freshest_source_is_believed() -> None:
    old = controllers(leases=leases(dict.fromkeys((*BOTH, "m1", "m2", "w1"), 300.0)))
    assert found(cluster(m1={"controllers": old})) == {}


def test_a_holder_whose_clock_is_behind_is_not_called_stale() -> None:
    old = controllers(leases=leases({BOTH[0]: 3.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0, "w1": 120.0}))
    given = cluster(m1={"controllers": old}, m2={"controllers": old})
    late = replace(given, nodes=(*given.nodes[:2], replace(given.nodes[2], clock_skew=-118.0)))
    assert list(found(given)) == ["node.not_ready@w1"]
    assert found(late) == {}


def test_a_dead_node_is_found_although_its_object_says_ready() -> None:
    old = controllers(leases=leases({BOTH[0]: 3.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0, "w1": 240.0}))
    finding = found(cluster(m1={"controllers": old}, m2={"controllers": old}))["node.not_ready@w1"]
    assert finding.settling
    assert "240 s" in finding.summary


@pytest.mark.parametrize(
    ("host", "age", "reported"),
    [
        ("w1", 240.0, "found"),
        ("w1.example.com", 240.0, "found"),
        ("w1", 5.0, "ok"),
        ("worker-a", 240.0, "could_not_tell"),  # the inventory calls it otherwise than the cluster does
        ("worker-a", 5.0, "ok"),
    ],
)
def test_a_silent_node_counts_also_where_it_is_outside_the_limit(host: str, age: float, reported: str) -> None:
    """With --limit masters a cluster whose workers were all dead was called healthy."""
    old = controllers(leases=leases({BOTH[0]: 3.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0, "w1": age}))
    given = cluster(m1={"controllers": old}, m2={"controllers": old})
    limited = replace(given, nodes=given.nodes[:2], unseen=(Node(host, ("workers",)),))
    findings, outcomes = diagnose(limited, LAYERS)
    assert [f.id for f in findings] == [f"node.not_ready@{host}"] * (reported == "found")
    assert [(o.code, o.state, bool(o.vital)) for o in outcomes if o.host == host] == [
        ("node.not_ready", reported, reported == "could_not_tell")
    ]
    assert plan(limited, findings) == ((), ())


def test_a_node_without_lease_and_one_that_says_not_ready() -> None:
    """One that is not Ready, though its kubelet lives, is as critical as one that is dead; a run ended with rc 0."""
    output = NodeObject(
        "m1", "False", reason="KubeletNotReady", message="cni plugin not initialized", since="2026-11-21T11:00:00Z"
    )
    few = controllers(
        leases=leases({BOTH[0]: 3.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0}),
        nodes=(output, NodeObject("m2", "True"), NodeObject("w1", "True")),
        nodes_listed=True,
    )
    findings = found(cluster(m1={"controllers": few}, m2={"controllers": few}))
    assert {i: f.severity for i, f in findings.items()} == {
        "node.not_ready@w1": "critical",
        "node.not_ready@m1": "critical",
    }
    finding = findings["node.not_ready@m1"]
    assert finding.summary == "node m1 is not Ready, although its kubelet reports: cni plugin not initialized"
    assert "Ready: False since 2026-11-21T11:00:00Z, reason KubeletNotReady" in finding.evidence[0]


@pytest.mark.parametrize(
    ("kubelet", "settling"),
    [
        ({"active_for": 86400, "healthz": "ok"}, False),  # it will not come back by itself
        ({"healthz": "ok"}, False),
        ({"active_for": 3, "healthz": "ok"}, True),  # it is about to register
        ({"running": False}, True),  # it registers when it starts
    ],
)
def test_a_node_object_that_was_deleted_is_named_at_once(kubelet: dict[str, Any], settling: bool) -> None:
    lost = controllers(
        leases=leases({BOTH[0]: 3.0, BOTH[1]: 3.0, "m1": 1.0, "m2": 1.0}),
        nodes=(NodeObject("m1", "True"), NodeObject("m2", "True")),
        nodes_listed=True,
    )
    w1 = {"kubelet": parsed_kubelet(node_name="w1", **{"running": True, **kubelet})}
    finding = found(cluster(m1={"controllers": lost}, m2={"controllers": lost}, w1=w1))["node.object_missing@w1"]
    assert (finding.severity, finding.settling, finding.repair) == ("critical", settling, "node_register")


def test_where_nodes_could_not_be_listed_no_object_is_missing() -> None:
    unknown_of_nodes = controllers(nodes=())
    given = cluster(m1={"controllers": unknown_of_nodes}, m2={"controllers": unknown_of_nodes})
    assert found(given) == {}


def test_an_api_server_that_nobody_could_ask_is_not_called_silent() -> None:
    unasked = controllers(api_answers=None, api_error="no admin.conf", leases=(), nodes=(), workloads=None)
    (why,) = (o.why for o in unknown(cluster(m2={"controllers": unasked})) if o.code == "controllers.unauthorized")
    assert why.endswith("on this node: no admin.conf")


def test_with_no_api_it_is_unknown() -> None:
    dumb = controllers(api_answers=False, leases=(), nodes=(), workloads=None)
    given = cluster(m1={"controllers": dumb}, m2={"controllers": dumb})
    assert found(given) == {}
    reported = [(o.code, o.host) for o in unknown(given)]
    masters = [
        *(("controllers.unauthorized", n) for n in ("m1", "m2")),
        ("controllers.lease_stale", "m1"),
        ("controllers.leader_unstable", "m1"),
    ]
    assert reported == [
        *masters,
        *((code, n) for code in ("node.missing", "node.not_ready") for n in ("m1", "m2", "w1")),
    ]


def test_controllers_held_back_are_let_go_when_the_apiserver_they_need_is_there() -> None:
    gone = tuple(controller(n, started=0, log_written=EPOCH - 90, restarts=7) for n in BOTH)
    given = cluster(m1={"controllers": controllers(controllers=gone)})
    findings = diagnose(given, LAYERS)[0]
    assert {f.id: f.cause for f in findings} == {
        "controllers.crash_loop_backoff@m1": "",
        "controllers.down@m1": "controllers.crash_loop_backoff@m1",
    }
    steps, _ = plan(given, findings)
    assert [(s.kind, s.phase) for s in steps] == [("controller_backoff_reset", "controllers")]
    down = cluster(m1={"controllers": controllers(controllers=gone), "apiserver": replace(API, listening=False)})
    steps, refusals = plan(down, diagnose(down, LAYERS)[0])
    assert steps == ()
    assert "its cause must be repaired first: apiserver.down@m1" in refusals[0].reason


def is_rejected(**changes: Any) -> ControllersFacts:
    at = NOW - timedelta(seconds=4)
    line = '"Error retrieving lease lock" err="Unauthorized"'
    return controllers(
        controllers=tuple(controller(n, unauthorized_at=at, unauthorized_line=line) for n in BOTH), **changes
    )


def test_running_and_shut_out_is_found_and_restarted_manager_last() -> None:
    given = cluster(m1={"controllers": is_rejected()})
    findings = diagnose(given, LAYERS)[0]
    assert [(f.id, f.severity) for f in findings] == [("controllers.unauthorized@m1", "critical")]
    steps, refusals = plan(given, findings)
    assert refusals == ()
    assert [(s.kind, s.phase, s.args["components"]) for s in steps] == [
        ("controller_restart", "controllers", ["kube-scheduler", "kube-controller-manager"])
    ]
    assert steps[0].args["working"] == "", "both are shut out, and have nothing to lose"
    after = KINDS["controller_restart"].after(given.node("m1"), steps[0].args)
    assert found(replace(given, nodes=(after, *given.nodes[1:]))) == {}


@pytest.mark.parametrize("started", [20, 29.2, 30], ids=["long", "within the second", "in the same second"])
def test_an_old_line_from_before_the_restart_is_no_finding(started: float) -> None:
    again = tuple(
        controller(n, unauthorized_at=NOW - timedelta(seconds=29.1), started=EPOCH - int(started)) for n in BOTH
    )
    assert found(cluster(m1={"controllers": controllers(controllers=again)})) == {}


def test_older_than_its_renewed_kubeconfig_is_a_warning_with_the_same_repair() -> None:
    renewed = (controller(BOTH[0], kubeconfig_mtime=EPOCH - 10, renewed=True), controller(BOTH[1]))
    given = cluster(m1={"controllers": controllers(controllers=renewed)})
    steps, _ = plan(given, diagnose(given, LAYERS)[0])
    assert found(given)["controllers.unauthorized@m1"].severity == "warning"
    assert [s.args["components"] for s in steps] == [["kube-controller-manager"]]
    assert steps[0].args["working"] == "yes", "it works, so it is left alone where another one's restart failed"


@pytest.mark.parametrize(("alive", "planned"), [(("m1", "m2", "w1"), True), (("m1", "m2"), False), ((), False)])
def test_a_manager_begins_to_lead_only_when_enough_nodes_heartbeat(alive: tuple[str, ...], planned: bool) -> None:
    ages = {BOTH[0]: 400.0, BOTH[1]: 3.0} | {n: 5.0 if n in alive else 400.0 for n in ("m1", "m2", "w1")}
    facts = is_rejected(leases=leases(ages))
    given = cluster(m1={"controllers": facts}, m2={"controllers": facts})
    decided = tried(KINDS["controller_restart"].plan, given.node("m1"), given)
    assert isinstance(decided, Planned) == planned
    if isinstance(decided, Refuse):
        assert f"only {len(alive)} of 3 reachable nodes send heartbeats" in decided.reason


@pytest.mark.parametrize(
    ("ready", "off", "planned"), [("True", 0, False), ("Unknown", 0, True), ("True", 2, True)], ids=str
)
def test_nodes_that_nobody_looked_at_are_counted_until_they_are_marked_as_gone(
    ready: str, off: int, planned: bool
) -> None:
    """Workers are outside --limit or the inventory. off has switched-off hosts that the inventory names differently."""
    ages = {BOTH[0]: 400.0, BOTH[1]: 3.0, "m1": 5.0, "m2": 5.0, "w1": 5.0, "n8": 400.0, "n9": 400.0}
    objects = tuple(NodeObject(n, ready if n in ("n8", "n9") else "True") for n in ("m1", "m2", "w1", "n8", "n9"))
    facts = is_rejected(leases=leases(ages), nodes=objects)
    given = cluster(m1={"controllers": facts}, m2={"controllers": facts})
    gone = tuple(Node(f"worker-{i}", ("workers",), NOW, reachable=False) for i in range(off))
    given = replace(given, nodes=(*given.masters, *gone))
    assert isinstance(tried(KINDS["controller_restart"].plan, given.node("m1"), given), Planned) is planned


@pytest.mark.parametrize(
    "facts",
    [is_rejected(leases=leases({BOTH[0]: 400.0})), is_rejected(api_answers=False, leases=(), nodes=(), workloads=None)],
)
def test_check_names_the_condition_where_steps_before_it_were_only_recorded(facts: ControllersFacts) -> None:
    given = replace(
        cluster(m1={"controllers": facts}, m2={"controllers": facts}), predicted=frozenset({("certs_renew", "m1")})
    )
    decided = tried(KINDS["controller_restart"].plan, given.node("m1"), given)
    assert isinstance(decided, Planned)
    assert decided.title.endswith("with the current certificates, once 80% of the nodes send heartbeats")


def test_while_another_one_leads_heartbeats_are_not_counted() -> None:
    ages = {BOTH[0]: 2.0, BOTH[1]: 3.0} | dict.fromkeys(("m1", "m2", "w1"), 400.0)
    given = cluster(m1={"controllers": is_rejected(leases=leases(ages))})
    assert isinstance(tried(KINDS["controller_restart"].plan, given.node("m1"), given), Planned)


def test_no_restart_while_the_kubeconfig_itself_has_run_out_or_kubelet_is_down() -> None:
    path = "/etc/kubernetes/scheduler.conf"
    old = parsed_pki(certs=(Cert("scheduler.conf", path, "kubeconfig", "ok", not_after=NOW - timedelta(days=1)),))
    for facts, phrase in (({"pki": old}, path), ({"kubelet": parsed_kubelet(running=False)}, "kubelet is not running")):
        given = cluster(m1={"controllers": is_rejected(), **facts})
        decided = tried(KINDS["controller_restart"].plan, given.node("m1"), given)
        assert isinstance(decided, Refuse)
        assert phrase in decided.reason


def test_a_component_that_does_not_run_says_its_last_word() -> None:
    gone = (controller(BOTH[0], started=0, kubeconfig_state="empty"), controller(BOTH[1]))
    finding = found(cluster(m2={"controllers": controllers(controllers=gone)}))["controllers.down@m2"]
    assert finding.severity == "warning"
    assert finding.evidence == (
        "kube-controller-manager: no process; /etc/kubernetes/controller-manager.conf is empty",
    )
