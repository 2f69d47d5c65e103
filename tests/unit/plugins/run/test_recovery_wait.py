"""How long is waited: never for what cannot pass by itself, and always for what moves."""

from __future__ import annotations

import shlex
import subprocess
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest
from builders.captured import captured, changed
from builders.confined import confined
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import (
    awaits_api,
    awaits_restore,
    expected,
    repaired,
    stuck,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Diagnosis,
    Finding,
    Node,
    Refusal,
    Severity,
)

STUCK = "kubelet.down@w1"
NEVER = "its kubelet to be healthy"


def settle(shell: list[str], place: Path, looks: str, stuck: str = "", tools: str = "curl", **more: str) -> Answer:
    """settle.sh with a clock of its own: each look takes two seconds. looks: sh that says what is still waited for."""
    stand_ins = f"""kr_tick() {{ KR_TICK=$(cat {place}/clock); }}
    sleep() {{ echo $(($(cat {place}/clock) + 2)) >{place}/clock; }}
    kr_have() {{ case " {tools} " in *" $1 "*) ;; *) return 1 ;; esac; }}
    kr_started() {{ cat {place}/began 2>/dev/null; }}
    kr_host() {{ :; }}"""
    loop = f"kr_find_pending() {{ {looks}; }}\n"
    (place / "clock").write_text("100\n")
    args = {"seconds": "60", "healthz": "", "address": "", "port": "", "canary": "", "leaders": "", "stuck": stuck}
    head = [f"KR_ARG_{k.upper()}={shlex.quote(v)}" for k, v in (args | more).items()]
    lib, script = (sh_text(name) for name in ("lib.sh", "settle.sh"))
    begin = script.rindex("kr_tick\nkr_begun")
    text = "\n".join(
        ["KR_RUN=1", "KR_STEP=s", *head, lib, stand_ins, script[:begin], loop, script[begin:], "echo @done"]
    )
    ran = subprocess.run(
        [*shell, "-s"], input=confined(text, place), capture_output=True, text=True, check=False, timeout=60
    )
    return Answer(ran.returncode, ran.stdout, ran.stderr)


@pytest.mark.parametrize(("finding", "took"), [(STUCK, "10"), ("", "60")])
def test_what_cannot_pass_by_itself_is_not_waited_for(
    shell: list[str], tmp_path: Path, finding: str, took: str
) -> None:
    answer = settle(shell, tmp_path, f"KR_WAITS='{NEVER}'", finding)
    assert answer.done, answer
    assert (answer.values["took"], answer.values["waits"]) == (took, NEVER)
    assert (f"{STUCK} needs a repair" in answer.values.get("no_progress", "")) is bool(finding)


def test_a_blocked_node_is_given_up_only_after_the_others_work(shell: list[str], tmp_path: Path) -> None:
    """The API server needs 30 s, in which nothing changes. The lease of w1 never comes."""
    looks = f"""KR_WAITS=
    case $KR_NODES in *w1*) KR_WAITS="the lease of w1" ;; esac
    [ "$(cat {tmp_path}/clock)" -ge 130 ] || KR_WAITS=kube-apiserver"""
    answer = settle(shell, tmp_path, looks, nodes="m1", blocked_nodes="w1", blocked_by=STUCK)
    assert (answer.values["took"], answer.values["waits"]) == ("40", "the lease of w1")
    assert f"{STUCK} needs a repair" in answer.values["no_progress"]


def test_the_problem_of_a_master_does_not_end_its_wait_for_other_nodes(shell: list[str], tmp_path: Path) -> None:
    answer = settle(shell, tmp_path, "KR_WAITS='the lease of w2' KR_FOR_OTHERS=yes", "host.disk_failing@m1")
    assert answer.values["took"] == "60"


def test_what_moves_is_waited_for(shell: list[str], tmp_path: Path) -> None:
    """Of five leases one after the other is renewed, 8 s apart; then an API server begins anew."""
    looks = f"""KR_WAITS=leases kr_at=$(cat {tmp_path}/clock)
    [ "$kr_at" -ge 140 ] || KR_WAITS="$((kr_at / 8)) leases"
    [ "$kr_at" -lt 146 ] || echo 7 >{tmp_path}/began"""
    answer = settle(shell, tmp_path, looks, STUCK)
    assert answer.values["took"] == "56", answer


def test_the_milliseconds_that_curl_counts_are_no_change(shell: list[str], tmp_path: Path) -> None:
    looks = f'KR_WAITS="it (curl: (28) Connection timed out after 200$(cat {tmp_path}/clock) milliseconds)"'
    assert settle(shell, tmp_path, looks, STUCK).values["took"] == "10"


def test_where_nobody_can_ask_nothing_is_waited_for(shell: list[str], tmp_path: Path) -> None:
    """On masters without curl a run waited for four minutes for a kubelet that was well."""
    answer = settle(shell, tmp_path, f"KR_WAITS='{NEVER}'", tools="")
    assert answer.values["took"] == "0"
    assert "no curl" in answer.values["no_progress"]


def finding(code: str, severity: Severity = "critical", cause: str = "", settling: bool = False) -> Finding:
    return Finding(code, "w1", severity, code, cause=f"{cause}@w1" if cause else "", settling=settling)


@pytest.mark.parametrize(
    ("findings", "root"),
    [
        ([finding("node.not_ready", settling=True)], ""),
        ([finding("kubelet.down"), finding("node.not_ready", cause="kubelet.down", settling=True)], STUCK),
        # The root is only a warning, and what follows from it is critical.
        ([finding("kubelet.down", "warning"), finding("node.not_ready", cause="kubelet.down", settling=True)], STUCK),
        ([finding("kubelet.down", settling=True), finding("node.not_ready", cause="kubelet.down")], ""),
        ([finding("host.unreachable"), finding("node.not_ready", cause="host.unreachable", settling=True)], ""),
        ([finding("pki.admin_kubeconfig_stale", "warning"), finding("apiserver.down", settling=True)], ""),
    ],
)
def test_what_waiting_is_vain_for(findings: list[Finding], root: str) -> None:
    assert stuck(tuple(findings)) == root


def test_what_was_repaired_since_it_was_seen_or_is_due_next_keeps_nobody_from_waiting() -> None:
    """A repaired worker is not inspected again before the controllers' turn. Its old finding must not end the wait."""
    registry.load()
    old, due = finding("kubelet.down"), replace(finding("controllers.unauthorized"), repair="controller_restart")
    assert stuck((old,)) == "kubelet.down@w1"
    seen = datetime(2026, 1, 2, 3, 4, tzinfo=timezone.utc)
    cluster = Cluster((Node("w1", ("workers",), seen),), seen)
    step = StepReport("kubelet_start", "w1", "start it", ("kubelet.down",), "done", ended=seen + timedelta(seconds=9))
    assert stuck((old,), repaired(cluster, [step])) == ""
    assert stuck((old,), repaired(cluster, [replace(step, state="failed")])) == "kubelet.down@w1"
    assert stuck((old,), repaired(cluster, [replace(step, ended=seen - timedelta(seconds=9))])) == "kubelet.down@w1"
    assert stuck((due,)) == "controllers.unauthorized@w1"
    assert stuck((due,), phases=["controllers"]) == ""


@pytest.mark.parametrize(
    ("code", "consent", "awaits"),
    [
        ("etcd.quorum_lost", "etcd.quorum_restore=m1", True),
        ("etcd.quorum_lost", "", False),
        ("etcd.restore_asked", "x", False),
    ],
)
def test_no_api_server_is_waited_for_while_a_lost_quorum_awaits_consent(code: str, consent: str, awaits: bool) -> None:
    refusal = Refusal("etcd_quorum_restore", "m1", (code,), "why", consent)
    assert awaits_restore(Diagnosis((), (), (refusal,), ())) is awaits


def quiet() -> Cluster:
    """Nothing has started or stopped for a day."""
    cluster = captured("current", "healthy")
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "kubelet", active_for=86400)
        if node.is_master:
            cluster = changed(cluster, node.name, "apiserver", now=node.apiserver.now + 86400)
    return cluster


NOT_READY = replace(finding("node.not_ready", settling=True), repair="node_register")


@pytest.mark.parametrize(
    ("attempts", "is_awaited"),
    [
        ({}, False),
        ({("swap_off", "m1"): "refused"}, False),
        ({("swap_off", "m1"): "done"}, True),
        ({("swap_off", "m1"): "failed"}, True),
        ({("swap_off", "m1"): "done", ("node_register", "w1"): "failed"}, False),
    ],
)
def test_in_a_quiet_cluster_only_a_repair_is_a_reason_to_wait(attempts: dict, is_awaited: bool) -> None:
    assert expected([NOT_READY], replace(quiet(), attempts=attempts))[0].settling is is_awaited


@pytest.mark.parametrize(("host", "active_for"), [("w1", 40), ("m2", 100), ("w1", None)])
def test_a_node_or_a_control_plane_that_has_just_booted_is_waited_for(host: str, active_for: int | None) -> None:
    assert expected([NOT_READY], changed(quiet(), host, "kubelet", active_for=active_for))[0].settling


def test_an_older_start_counts_only_while_something_may_be_in_back_off() -> None:
    booted = changed(quiet(), "m2", "kubelet", active_for=280)
    assert not expected([NOT_READY], booted)[0].settling
    assert expected([NOT_READY], changed(booted, "m2", "apiserver", started=0, listening=False))[0].settling


@pytest.mark.parametrize(
    ("errors", "attempts", "is_awaited"),
    [
        (["panic: nil map at 0xc01"], {}, True),
        (["panic: nil map at 0xc01", "panic: nil map at 0xc7f"], {}, False),
        (["panic: nil map at 0xc01", "panic: nil map at 0xc7f"], {("disk_space", "m1"): "done"}, True),
        (["panic: nil map at 0xc01", "panic: something else"], {}, True),
        (["Error: context deadline exceeded"] * 2, {}, True),
    ],
)
def test_the_same_fatal_error_twice_is_no_start(errors: list[str], attempts: dict, is_awaited: bool) -> None:
    now = quiet().node("m1").apiserver.now
    ending = Ending(tuple(Run((each,), now - 2, now - 1, 2) for each in errors))
    booted = changed(quiet(), "m1", "kubelet", active_for=30)
    cluster = changed(booted, "m1", "apiserver", started=0, listening=False, log_written=now - 1, ending=ending)
    down = Finding("apiserver.down", "m1", "critical", "down", settling=True)
    assert expected([down], replace(cluster, attempts=attempts))[0].settling is is_awaited


@pytest.mark.parametrize(("repaired_ago", "is_awaited"), [(5, True), (25, True), (60, False)])
def test_after_a_repair_only_errors_since_then_end_the_wait(repaired_ago: int, is_awaited: bool) -> None:
    now = quiet().node("m1").apiserver.now
    ending = Ending(tuple(Run(("panic: nil map",), now - ago, now - ago, 2) for ago in (15, 40)))
    cluster = changed(quiet(), "m1", "apiserver", started=0, listening=False, ending=ending)
    step = StepReport("swap_off", "m1", "", (), "done", ended=datetime.fromtimestamp(now - repaired_ago, timezone.utc))
    down = Finding("apiserver.down", "m1", "critical", "down", settling=True)
    assert expected([down], replace(cluster, attempts={("swap_off", "m1"): "done"}), [step])[0].settling is is_awaited


def test_a_restarted_kubelet_that_stays_cut_off_is_not_starting() -> None:
    needs = replace(quiet().node("w1").kubelet.needs, api_error="proxyconnect tcp: i/o timeout")
    assert not expected([NOT_READY], changed(quiet(), "w1", "kubelet", active_for=50, needs=needs))[0].settling


def test_a_run_waits_for_an_api_server_that_was_just_restarted_by_hand() -> None:
    now = quiet().node("m1").apiserver.now
    assert expected([NOT_READY], changed(quiet(), "m1", "apiserver", started=now - 5))[0].settling
    between = changed(quiet(), "m1", "apiserver", started=0, listening=False, log_written=now - 5)
    assert expected([NOT_READY], between)[0].settling


def test_the_boot_of_a_worker_is_no_reason_to_wait_for_the_control_plane() -> None:
    down = Finding("apiserver.down", "m1", "critical", "down", settling=True)
    assert not expected([down], changed(quiet(), "w1", "kubelet", active_for=40))[0].settling


@pytest.mark.parametrize(("state", "awaits"), [("done", True), ("failed", False), ("refused", False)])
def test_controllers_wait_for_the_api_only_after_a_repair_that_went_well(state: str, awaits: bool) -> None:
    cluster = replace(quiet(), attempts={("runtime_start", "m1"): state})
    assert awaits_api(Diagnosis((NOT_READY,), (), (), ()), cluster) is awaits
