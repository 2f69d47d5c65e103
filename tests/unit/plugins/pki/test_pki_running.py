"""Certificates near their end on a cluster that lives."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import facts as etcd_facts
from builders.parsed import parsed_apiserver, parsed_controllers
from builders.pki_master import CAS, CONF, NOW, PAIRS, PKI, Authority, Master, after, decide

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.controllers.controllers import outdated
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Controller
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepState
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import cluster_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Step


@pytest.fixture
def master() -> Master:
    return Master({name: Authority(name) for name in CAS})


def _days(step: Step) -> set[str]:
    """From how many days before its end each certificate is renewed."""
    return {row.split("|")[-2] for row in step.args["rows"]}


def test_a_short_lived_certificate_decides_for_no_other(master: Master) -> None:
    """All were renewed "within 3 days", that is none of them, because one lives for a week."""
    names = ["scheduler.conf", *(name for name in PAIRS if name != "apiserver")]  # so many that all are renewed
    master.age, master.days = {"apiserver": 2}, {**dict.fromkeys(names, 6), "apiserver": 5}
    _, (step,), _ = decide(master.node())
    days = {row.partition("|")[0]: row.split("|")[-2] for row in step.args["rows"]}
    assert days["apiserver"] == "3"
    assert [name for name in names if int(days[name]) <= 6] == []


def test_half_of_a_short_life_is_soon_enough(master: Master) -> None:
    """Where a cluster gives its certificates 30 days, they are not renewed forever."""
    master.age, master.days = {"etcd-server": 10}, {"etcd-server": 20}
    assert decide(master.node())[0] == {}
    master.age, master.days = {"etcd-server": 16}, {"etcd-server": 14}
    found, steps, _ = decide(master.node())
    assert (found, _days(steps[0])) == ({"pki.cert_near_expiry": "warning"}, {"15"})


def test_where_nothing_is_broken_yet_others_are_asked(master: Master) -> None:
    master.days = {"apiserver": 20}
    api = parsed_apiserver(address="10.0.0.1", listening=True, readyz=200)
    etcd = etcd_facts(1, client_urls=("https://10.0.0.1:2379",), ca_file="/ca", cert_file="/crt", key_file="/key")
    node = replace(master.node(), apiserver=api, etcd=etcd)
    other = replace(Master(master.cas, host="m2").node(), apiserver=replace(api, address="fd00::2"), etcd=etcd)
    args = decide(node, other)[1][0].args
    assert (args["working"], args["address"], args["peers"]) == ("yes", "10.0.0.1", ["https://[fd00::2]:6443"])
    assert (args["voters"], args["voter_ca"]) == (["https://10.0.0.1:2379", "https://10.0.0.1:2379"], "/ca")
    assert (args["peer"], args["peer_endpoint"], args["peer_key"]) == ("m1", "https://127.0.0.1:2379", "/key")
    assert args["shown"] == [f"10.0.0.1:6443|{PKI}/apiserver.crt"]
    master.days = {"apiserver": 20, "etcd-server": -1}
    broken = replace(master.node(), apiserver=api, etcd=etcd)
    assert decide(broken, other)[1][0].args["working"] == ""
    master.days = {"apiserver": 20}
    for code, living in ((500, ""), (0, ""), (401, "yes"), (403, "yes")):  # refusing strangers, it serves all the same
        hardened = replace(master.node(), apiserver=replace(api, readyz=code, listening=bool(code)), etcd=etcd)
        assert decide(hardened)[1][0].args["working"] == living, code


@pytest.mark.parametrize(
    ("member", "working"),
    [
        ({"linearizable": False}, [""]),
        ({"linearizable": False, "status": None, "ask_error": "curl: (28) Operation timed out"}, [""]),
        ({"linearizable": None, "status": None, "listening": False}, [""]),
        ({"linearizable": False, "status": None, "ask_error": "curl: (58) could not load PEM certificate"}, []),
    ],
)
def test_a_hardened_api_server_without_etcd_is_not_expected_to_stay_healthy(master, member, working) -> None:
    master.days = {"apiserver": 20}
    api = parsed_apiserver(address="10.0.0.1", listening=True, readyz=401)
    node = replace(master.node(), apiserver=api, etcd=replace(etcd_facts(1), asked_with="curl", **member))
    assert [step.args["working"] for step in decide(node)[1]] == working, "no step: etcd may work, and cannot be asked"


def test_without_a_quorum_no_running_master_is_touched(master: Master) -> None:
    """No snapshot could be taken before."""
    master.days = {"apiserver": 20}
    api = parsed_apiserver(address="10.0.0.1", listening=True, readyz=200)
    _, steps, refused = decide(replace(master.node(), apiserver=api, etcd=etcd_facts(1, linearizable=False)))
    assert steps == ()
    assert "snapshot cannot be taken" in refused[0].reason
    silent = etcd_facts(1, status=None, gateway_off=True)
    _, steps, refused = decide(replace(master.node(), apiserver=api, etcd=silent))
    assert steps == ()
    assert "--enable-grpc-gateway=false" in refused[0].reason
    locked = etcd_facts(1, status=None, linearizable=None, needs_login=True)
    assert "authentication enabled" in decide(replace(master.node(), apiserver=api, etcd=locked))[2][0].reason


def test_while_another_masters_clock_is_wrong_no_running_master_is_touched(master: Master) -> None:
    """A new certificate would not be valid on that master yet. A broken master does not wait for that clock."""
    master.days = {"apiserver": 20}
    api = parsed_apiserver(address="10.0.0.1", listening=True, readyz=200)
    others = [replace(Master(master.cas, host=f"m{n}").node(), apiserver=api) for n in (2, 3)]
    others[0] = replace(others[0], clock_skew=-7200.0)
    _, steps, refused = decide(replace(master.node(), apiserver=api), *others)
    assert steps == ()
    assert (
        "the clock of m2 is 2.0 h behind the control machine's: new certificates would not be valid there"
        in refused[0].reason
    )
    master.days = {"apiserver": -1}
    assert [step.kind for step in decide(replace(master.node(), apiserver=api), *others)[1]][:1] == ["certs_renew"]


def test_all_are_renewed_where_the_operator_wants_it(master: Master) -> None:
    node = master.node()
    wanted = Cluster((node,), NOW, renew_all=frozenset(("m1",)))
    findings, _ = diagnose(wanted, ["pki"])
    assert {f.code: f.severity for f in findings} == {"pki.renewal_asked": "info"}
    (step,), refused = plan(wanted, findings)
    assert refused == ()
    assert (step.args["names"], _days(step)) == (["all"], {"20000"})
    assert decide(after(node, (step,))) == ({}, (), ())


def test_all_are_renewed_once_in_a_run(tmp_path: Path) -> None:
    store = RunStore(tmp_path)
    groups = {"masters": ["m1", "m2", "m3"]}

    def asked(value: object) -> frozenset[str]:
        return cluster_of(store, groups, {"kuberevive_renew_all": value}, False).renew_all

    states: dict[str, tuple[StepState, ...]] = {"m1": ("done", "done"), "m2": ("done", "failed"), "m3": ("refused",)}
    for host, those in states.items():
        for state in those:
            store.add_step(StepReport("certs_renew", host, "renew", (), state))
    assert asked("true") == {"m2", "m3"}
    assert asked("false") == asked(None) == frozenset()


def test_check_predicts_the_restart_of_controllers(master: Master) -> None:
    """A renewed kubeconfig is read by no controller that runs."""
    master.days = {"apiserver": 20, "controller-manager.conf": 20}
    manager = Controller(
        "kube-controller-manager", kubeconfig=f"{CONF}/controller-manager.conf", kubeconfig_state="ok", started=500
    )
    node = replace(master.node(), controllers=parsed_controllers(controllers=(manager,), now=1000))
    _, steps, _ = decide(node)
    then = after(node, steps).controllers
    assert then is not None
    assert outdated(then.controllers[0], None)
    assert not outdated(manager, None)


@pytest.mark.parametrize(
    ("known", "why"),
    [
        (
            {"asked": False, "ask_error": "there is no curl on the node to query it with"},
            "there is no curl on the node",
        ),
        (
            {"asked": True, "ask_error": "", "tls_error": "unable to get local issuer certificate"},
            "could not be verified on this node",
        ),
        ({"asked": True, "ask_error": "Operation timed out after 3000 milliseconds"}, "Operation timed out"),
    ],
)
def test_an_apiserver_that_nobody_could_ask_counts_as_living(master: Master, known: dict[str, Any], why: str) -> None:
    master.days = {"apiserver": 20}
    api = replace(parsed_apiserver(address="10.0.0.1", listening=True), **known)
    _, steps, refused = decide(replace(master.node(), apiserver=api))
    assert steps == ()
    assert why in refused[0].reason
    node = master.node()
    hung = replace(node, apiserver=None, sections={**node.sections, "apiserver": "timeout"})
    assert "kube-apiserver could not be inspected (timeout)" in decide(hung)[2][0].reason
    master.days = {"apiserver": -1}
    assert decide(replace(master.node(), apiserver=api))[1][0].args["working"] == "", "what is broken is repaired"
    master.days = {"apiserver": 20}
    gone = parsed_apiserver(address="10.0.0.1")
    assert decide(replace(master.node(), apiserver=gone))[1][0].args["working"] == "", "nothing listens there"


@pytest.mark.parametrize(
    ("started", "has_quorum", "is_renewed"),
    [(990, False, True), (990, True, False), (100, False, False), (0, False, False)],
)
def test_an_apiserver_that_waits_for_a_dead_etcd_does_not_block_the_renewal(master, started, has_quorum, is_renewed):
    master.days = {"apiserver": 20}
    api = parsed_apiserver(listening=True, asked=True, ask_error="SSL connection timeout", now=1000, started=started)
    _, steps, _ = decide(replace(master.node(), apiserver=api, etcd=etcd_facts(1, linearizable=has_quorum)))
    assert [step.args["working"] for step in steps] == [""] * is_renewed


def test_masters_that_advertise_one_virtual_address_are_asked_where_each_of_them_listens(master: Master) -> None:
    master.days = {"apiserver": 20}
    api = parsed_apiserver(address="10.0.0.100", at="127.0.0.1", listening=True, readyz=200)
    first, second = (
        etcd_facts(n, client_urls=(f"https://10.0.0.{n}:2379",), ca_file="/ca", cert_file="/crt", key_file="/key")
        for n in (1, 2)
    )
    node = replace(master.node(), apiserver=api, etcd=first)
    other = replace(Master(master.cas, host="m2").node(), apiserver=api, etcd=second)
    args = decide(node, other)[1][0].args
    assert (args["address"], args["at"], args["peers"]) == (
        "10.0.0.100",
        "127.0.0.1",
        ["https://10.0.0.100:6443|10.0.0.2"],
    )
    outside = replace(other, etcd=replace(second, client_urls=()))
    assert "several control plane nodes advertise the same address as m2" in decide(node, outside)[2][0].reason
    holder = replace(other, etcd=replace(second, client_urls=("https://10.0.0.100:2379",)))
    assert decide(node, holder)[1][0].args["peers"] == ["https://10.0.0.100:6443|10.0.0.100"], "it is its own address"
