"""change_files.sh on a machine whose containerd only runs with the word "good" in its configuration."""

from __future__ import annotations

import base64
import hashlib
import os
import shlex

import pytest
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.run_undo import undo_in

SCRIPTS = "change_files.sh"
# Time passes with each look at the clock.
PRETEND = """
kr_tick() { KR_TICK=$((${KR_TICK:-0} + 3)); }
kr_between_polls() { :; }
kr_alone() { :; }
kr_loaded() { :; }
kr_own_process() { %s; }
"""


@pytest.fixture
def machine(tmp_path, shell):
    node = Machine(tmp_path, shell)
    (tmp_path / "config").write_text("bad\n")
    (tmp_path / "config").chmod(0o640)
    node.program("ctr", 'echo "io.containerd.grpc.v1  cri  linux/amd64  ok"')
    node.program(
        "systemctl",
        f'echo "$1 $(cat {tmp_path}/config)" >>{tmp_path}/calls\n'
        f'[ "$1" != is-active ] || {{ grep -q good {tmp_path}/config && echo active || echo failed; }}',
    )
    return node


def run(machine, *ways, process="", before="", **more):
    config = machine.root / "config"
    args = {"component": "runtime", "unit": "containerd", "program": "containerd", "socket": "", "ways": len(ways)}
    args |= {"paths": config, "sums": hashlib.sha256(b"bad\n").hexdigest()}
    for number, text in enumerate(ways, 1):
        args[f"contents_{number}"] = "none" if text is None else f"={base64.b64encode(text.encode()).decode()}"
        args[f"title_{number}"] = f"way {number}"
    process = process or f"grep -qs good {shlex.quote(str(config))} && echo 7"
    return machine.run(SCRIPTS, PRETEND % process + before, **args | more)


def state(machine):
    config = machine.root / "config"
    return config.read_text(), config.stat().st_mode & 0o777


def test_the_first_way_that_works_stays(machine):
    answer = run(machine, "worse\n", "good\n", "good, too\n")
    assert (answer.done, answer.changed, answer.values["way"]) == (True, True, "2")
    assert state(machine) == ("good\n", 0o640)
    assert [each.read_text() for each in machine.root.glob("vault/run1/files/**/config")] == ["bad\n"]
    assert "try-restart containerd.service" in (machine.root / "vault/run1/journal").read_text()
    assert (machine.root / "calls").read_text().index("stop bad") < (machine.root / "calls").read_text().index("worse")


@pytest.mark.parametrize("way", ["worse\n", None])
def test_if_none_does_the_file_is_as_it_was(machine, way):
    answer = run(machine, way)
    assert (answer.changed, answer.failure) == (False, "containerd did not come up, so its files are as they were")
    assert state(machine) == ("bad\n", 0o640)


def test_a_component_that_keeps_restarting_is_not_up(machine):
    assert run(machine, "good\n", process='echo "$KR_TICK"').failure
    assert state(machine) == ("bad\n", 0o640)


LASTING = {"lasting": "it has encrypted", "least": f"={base64.b64encode(b'keys').decode()}", "port_1": "1"}


@pytest.mark.parametrize(
    ("process", "listens", "text"),
    [
        pytest.param('echo "${KR_TICK:-0}"', "true", "keys", id="it listens and exits"),
        pytest.param('echo "${KR_TICK:-0}"', '[ "$KR_TICK" -lt 12 ]', "keys", id="it has listened once"),
        pytest.param('[ "${KR_TICK:-0}" -lt 9 ] || kill -TERM $$; echo "${KR_TICK:-0}"', "true", "keys", id="ended"),
        pytest.param('echo "${KR_TICK:-0}"', "false", "bad\n", id="it never listens"),
        pytest.param("echo 7", "kr_runtime_answers() { false; }", "bad\n", id="only the old process listens"),
    ],
)
def test_the_lasting_part_stays_once_a_new_process_has_listened(machine, process, listens, text):
    assert not run(machine, "good\n", process=process, before=f"kr_listens() {{ {listens}; }}", **LASTING).done
    assert state(machine) == (text, 0o640)


def test_no_undo_takes_a_lasting_change_back(machine):
    assert run(machine, "good\n", before="kr_listens() { :; }; KR_STEP=manifest_edits@m1", **LASTING).done
    undo = undo_in(machine.run("run_undo.sh", do="tell", id="run1").values, ["all"])
    assert (undo.back, undo.kept) == ((), (("manifest_edits", "it has encrypted"),))


def test_a_step_that_is_ended_restores_the_file(machine):
    assert not run(machine, "good\n", process="kill -TERM $$").done
    assert state(machine) == ("bad\n", 0o640)


@pytest.mark.parametrize(("code", "args"), [("changed", {"sums": "0" * 64}), ("empty_etcd", {"wal_1": "/nowhere"})])
def test_refusals_change_nothing(machine, code, args):
    assert run(machine, "good\n", **args).refused[0] == code
    assert state(machine) == ("bad\n", 0o640)
    assert not (machine.root / "calls").exists()


@pytest.mark.parametrize("way", ["good\n", None])
def test_a_change_is_taken_back_with_the_mode_and_the_time_of_the_file(machine, way):
    machine.program("systemctl", "echo active")
    os.utime(machine.root / "config", (1000, 1000))
    assert run(machine, way, process="echo 7").done
    assert run(machine, "bad\n", process="echo 7", sums=hashlib.sha256(way.encode()).hexdigest() if way else "").done
    assert (*state(machine), int((machine.root / "config").stat().st_mtime)) == ("bad\n", 0o640, 1000)


def test_a_balancer_is_restarted_only_in_its_own_static_pod(machine):
    before = f"""
    kr_own_pids() {{ echo ours; echo other; }}
    grep() {{ case $* in *"podabc "*/ours/cgroup) ;; *) command grep "$@" ;; esac; }}
    kill() {{ case $* in *ours* | *other*) echo "$* $(cat {machine.root}/config)" >>{machine.root}/calls ;;
      *) command kill "$@" ;; esac; }}
    """
    assert run(machine, "good\n", before=before, component="balancer", unit="", program="nginx", pod="abc").changed
    assert (machine.root / "calls").read_text() == "ours good\n-9 ours good\n"
    assert "restart-in-pod nginx abc" in (machine.root / "vault/run1/journal").read_text()
