"""Many nodes take a phase's steps in parallel or alone, and go on without a failed node. Runs real Ansible."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry

ROOT = Path(__file__).resolve().parents[2]
PLANNED = {
    "m1": ["swap_off", "component_restart", "kubelet_flags", "kubelet_checkpoint", "kubelet_start"],
    "m2": ["swap_off", "component_restart", "kubelet_flags"],
    "m3": ["swap_off", "component_restart", "kubelet_flags", "kubelet_checkpoint", "kubelet_start"],
    "w1": ["swap_off", "kubelet_flags", "kubelet_start"],
    "w2": ["ip_forward"],
    "w3": [],
}
ROUNDS = [["swap_off", "ip_forward"], *([kind] for kind in PLANNED["m1"][1:])]
REQUIRED = {  # by their scripts, which no node runs here
    "component_restart": "components runtime",
    "ip_forward": "modules settings",
    "kubelet_flags": "flags",
    "kubelet_checkpoint": "paths",
    "kubelet_start": "dead_etcd etcd_loose etcd_manifest etcd_wal healthz manifests",
}
FAILS = ("component_restart@m2", "kubelet_checkpoint@m3", "kubelet_start@m3", "kubelet_start@w1")


def step(kind: str, host: str) -> dict[str, Any]:
    """As judge returns it."""
    args = dict.fromkeys(REQUIRED.get(kind, "").split(), "")
    known = registry.KINDS[kind]
    planned = {"kind": kind, "phase": known.phase, "host": host, "title": f"try {kind}", "codes": [], "args": args}
    return {**planned, "alone": known.is_alone(args)}


@pytest.fixture(scope="module")
def played(tmp_path_factory: pytest.TempPathFactory) -> tuple[list[str], str]:
    """When each step began and ended, and what Ansible said."""
    registry.load()
    folder = tmp_path_factory.mktemp("played")
    diagnosis = {
        "rounds": ROUNDS,
        "steps": {host: [step(kind, host) for kind in kinds] for host, kinds in PLANNED.items() if kinds},
    }
    take = {
        "name": "Take them",
        "ansible.builtin.include_role": {"name": "kuberevive.cluster.survey", "tasks_from": "steps"},
    }
    play = {
        "name": "Steps",
        "hosts": "all",
        "gather_facts": False,
        "vars": {"survey_diagnosis": diagnosis},
        "tasks": [take],
    }
    (folder / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    hosts = {"all": {"hosts": dict.fromkeys(PLANNED), "vars": {"ansible_connection": "pretend"}}}
    (folder / "hosts.json").write_text(json.dumps(hosts), encoding="utf-8")
    env = {key: value for key, value in os.environ.items() if not key.startswith("ANSIBLE_")}
    env |= {"ANSIBLE_NOCOLOR": "1", "LC_ALL": "C.UTF-8", "ANSIBLE_CONNECTION_PLUGINS": str(ROOT / "tests" / "builders")}
    env |= {"PRETEND_LOG": str(folder / "log"), "PRETEND_FAILS": " ".join(FAILS)}
    env |= {"PRETEND_TOGETHER": "swap_off|ip_forward=5 kubelet_flags=3"}
    argv = [sys.executable, "-m", "ansible", "playbook", "-i", str(folder / "hosts.json"), str(folder / "play.yml")]
    done = subprocess.run(argv, cwd=ROOT, env=env, capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return (folder / "log").read_text(encoding="utf-8").splitlines(), done.stdout


def of_kind(log: list[str], kind: str) -> list[tuple[str, str]]:
    """("begin", "m1") and so on, in the order in which it happened."""
    parts = [line.replace("@", " ").split() for line in log]
    return [(what, host) for what, other, host in parts if other == kind]


def test_nodes_take_a_step_side_by_side(played: tuple[list[str], str]) -> None:
    began = [what for what, _ in of_kind(played[0], "swap_off")]
    assert began == ["begin"] * 4 + ["end"] * 4


def test_no_node_begins_the_next_round_before_all_have_ended_this_one(played: tuple[list[str], str]) -> None:
    number = {kind: at for at, kinds in enumerate(ROUNDS) for kind in kinds}
    rounds = [number[line.partition(" ")[2].partition("@")[0]] for line in played[0]]
    assert rounds == sorted(rounds)


def test_the_kinds_of_a_round_run_side_by_side(played: tuple[list[str], str]) -> None:
    assert "begin ip_forward@w2" in played[0][:5]
    assert [line.split()[0] for line in played[0][:5]] == ["begin"] * 5


def test_a_step_that_wants_to_be_alone_is_taken_on_one_node_at_a_time(played: tuple[list[str], str]) -> None:
    reported = of_kind(played[0], "component_restart")
    assert reported == [(what, host) for host in ("m1", "m2", "m3") for what in ("begin", "end")]


def test_who_failed_takes_no_further_step_and_the_others_do(played: tuple[list[str], str]) -> None:
    assert {host for _, host in of_kind(played[0], "kubelet_flags")} == {"m1", "m3", "w1"}
    recap = {line.split()[0]: line for line in played[1].partition("PLAY RECAP")[2].splitlines()[1:] if line}
    assert {host for host, line in recap.items() if "rescued=0" not in line} == {"m2", "m3", "w1"}
    assert [host for host, line in recap.items() if "failed=0" not in line] == []


def test_a_kubelet_is_started_also_where_a_step_after_its_stop_failed(played: tuple[list[str], str]) -> None:
    """Once on each node: where that is what failed it is not tried again."""
    assert sorted(host for what, host in of_kind(played[0], "kubelet_start") if what == "begin") == ["m1", "m3", "w1"]
