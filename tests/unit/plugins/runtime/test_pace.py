"""Slow is not dead: a program that has not answered in time only hangs if the node shows that."""

import os
import signal
import subprocess
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.sh_files import sh_text
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

TIMED_OUT = "curl: (28) Operation timed out after 5001 milliseconds"
# The program -> its finding, and the facts of m1 after it was late.
LATE = {
    "containerd": ("runtime.down", "runtime", {"hangs": True, "answers": False}),
    "dockerd": ("runtime.down", "runtime", {"hangs": True, "answers": False, "kind": "docker", "unit": "docker"}),
    "kubelet": ("kubelet.down", "kubelet", {"healthz": "", "is_healthz_late": True}),
    "etcd": ("etcd.member_unreachable", "etcd", {"status": None, "linearizable": False, "ask_error": TIMED_OUT}),
    "kube-apiserver": ("apiserver.not_ready", "apiserver", {"readyz": 0, "ask_error": TIMED_OUT}),
}


def late(program, paces):
    cluster = captured("current", "healthy")
    cluster = changed(cluster, "m1", "apiserver", now=cluster.node("m1").apiserver.now + 600)
    cluster = changed(cluster, "m1", LATE[program][1], **LATE[program][2])
    return replace(cluster, nodes=tuple(replace(n, paces=paces) if n.name == "m1" else n for n in cluster.nodes))


@pytest.mark.parametrize("program", LATE)
@pytest.mark.parametrize("pace", ["busy", "overloaded", None])
def test_a_slow_program_is_no_finding_and_is_not_restarted(program, pace):
    diagnosis = diagnosed(late(program, {program: pace} if pace else {}))
    assert LATE[program][0] not in {finding.code for finding in diagnosis.findings}
    assert diagnosis.steps == ()
    (why,) = (o.why for o in diagnosis.unknown if o.code == LATE[program][0])
    assert why.startswith(f"{program} runs, but has not answered in time")


@pytest.mark.parametrize("program", LATE)
@pytest.mark.parametrize("pace", ["stopped", "idle"])
def test_a_program_that_hangs_is_found(program, pace):
    assert f"{LATE[program][0]}@m1" in {finding.id for finding in diagnosed(late(program, {program: pace})).findings}


def test_a_frozen_runtime_is_restarted():
    assert "runtime_start@m1" in {step.id for step in diagnosed(late("containerd", {"containerd": "stopped"})).steps}


def pace_of(shell, tmp_path, pid, load="0.10", seconds=1):
    """Run kr_pace on the process. The node has this load, and takes these seconds for the samples."""
    (tmp_path / "loadavg").write_text(f"{load} 0 0 1/1 1\n")
    text = "\n".join(
        (
            sh_text("pace.sh").replace("/proc/loadavg", str(tmp_path / "loadavg")),
            f"kr_find_own() {{ KR_PIDS={pid}; }}; kr_between_polls() {{ sleep 0.02; }}",
            f"KR_TICK=0; kr_tick() {{ KR_TICK=$((KR_TICK + {seconds})); }}",
            "kr_pace daemon",
        )
    )
    return subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=True).stdout.strip()


@pytest.fixture
def sleeper():
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
        process.stdin.write(b"x")
        process.stdout.read(1)  # it has finished its start
        yield process.pid
        process.kill()


@pytest.mark.parametrize(
    ("node", "pace"), [({}, "idle"), ({"load": "9999.00"}, "overloaded"), ({"seconds": 9}, "overloaded")]
)
def test_a_sleeping_program_only_hangs_on_a_node_with_time_to_spare(shell, tmp_path, sleeper, node, pace):
    assert pace_of(shell, tmp_path, sleeper, **node) == pace


def test_a_stopped_program_hangs_also_on_an_overloaded_node(shell, tmp_path, sleeper):
    os.kill(sleeper, signal.SIGSTOP)
    os.waitpid(sleeper, os.WUNTRACED)
    assert pace_of(shell, tmp_path, sleeper, load="9999.00") == "stopped"


def test_a_program_that_wants_a_processor_is_busy(shell, tmp_path):
    with subprocess.Popen(["nice", "-n", "19", "sh", "-c", "while :; do :; done"]) as process:
        try:
            assert pace_of(shell, tmp_path, process.pid) == "busy"
        finally:
            process.kill()


def test_each_program_is_reported_under_its_name(shell, tmp_path):
    answer = Machine(tmp_path, shell).run("paces.sh", programs="no-such-one\nnor-this")
    assert answer.values == {"no-such-one": "gone", "nor-this": "gone"}
