"""A repair module in a user's playbook, without a plan, inspects, repairs and reports. Runs real Ansible."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

# Writes down which repair was sent to which node.
REPAIR = r"""printf '%s\n' "$sent" | sed -n 's/^KR_STEP=//p' >>"$LOG"
    printf '@changed\n@did what was to be done\n@done\n'"""


def play(
    folder: Path, hosts: str, task: dict[str, Any], *arguments: str, inventory: Path | None = None
) -> tuple[subprocess.CompletedProcess[str], list[str]]:
    """The task on these hosts of the cluster after its power loss, and the repairs that were sent."""
    inventory = inventory or replayed(folder, REPAIR)
    tasks = [
        {"name": "Task", **task, "register": "done"},
        {"name": "Show", "debug": {"var": "done"}, "when": "done is not failed"},
    ]
    (folder / "play.yml").write_text(
        yaml.safe_dump([{"name": "Play", "hosts": hosts, "gather_facts": False, "tasks": tasks}]), encoding="utf-8"
    )
    done = ansible_playbook(
        "-i", str(inventory), str(folder / "play.yml"), *arguments, env={"LOG": str(folder / "log")}
    )
    log = folder / "log"
    return done, sorted(log.read_text(encoding="utf-8").splitlines()) if log.exists() else []


def test_it_does_what_it_is_for_and_nothing_else(tmp_path: Path) -> None:
    done, sent = play(tmp_path, "all", {"kuberevive.cluster.swap_off": {}}, "--diff")
    assert done.returncode == 0, done.stdout + done.stderr
    assert sent == ["swap_off@m3"]
    recap = done.stdout.partition("PLAY RECAP")[2]
    assert [line.split()[0] for line in recap.splitlines() if "changed=1" in line] == ["m3"]
    assert "--- before" not in done.stdout  # without a consent, swap is only turned off, and no file changes
    assert "nothing to do" in done.stdout


def test_every_master_renews_its_own_certificates(tmp_path: Path) -> None:
    """But m2, whose etcd member has lost its data: with valid certificates it would start before it is replaced."""
    done, sent = play(tmp_path, "masters", {"kuberevive.cluster.certs_renew": {"within": "60d"}})
    assert done.returncode == 2, done.stdout + done.stderr
    assert "the lost etcd member of m2 must be kept from starting first" in " ".join(done.stdout.split())
    assert sent == ["certs_renew@m1", "certs_renew@m3"]


def test_a_running_kubelet_is_not_left_stopped(tmp_path: Path) -> None:
    inventory = replayed(tmp_path, REPAIR, "healthy")
    answer = tmp_path / "nodes" / "w1.txt"
    answer.write_text(answer.read_text(encoding="utf-8").replace('{"policyName"', '["policyName"'), encoding="utf-8")
    done, sent = play(tmp_path, "w1", {"kuberevive.cluster.kubelet_start": {}}, inventory=inventory)
    assert ("run kubelet_checkpoint first" in " ".join(done.stdout.split()), sent) == (True, [])
    done, sent = play(tmp_path, "w1", {"kuberevive.cluster.kubelet_checkpoint": {}}, inventory=inventory)
    assert done.returncode == 0, done.stdout + done.stderr
    assert sent == [
        "kubelet_checkpoint@w1",
        "kubelet_checkpoint@w1",
        "kubelet_start@w1",
    ]  # the second is for the journal


def test_in_check_mode_it_says_what_it_would_do(tmp_path: Path) -> None:
    done, sent = play(tmp_path, "m3", {"kuberevive.cluster.swap_off": {}}, "--check")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "would disable swap" in done.stdout
    assert sent == []


@pytest.mark.parametrize(
    ("task", "why"),
    [
        (
            {"kuberevive.cluster.certs_renew": {"within": "soon"}},
            "within must be a number of days, not 'soon'",
        ),
        (
            {"kuberevive.cluster.swap_off": {"within": "60d"}},
            "swap_off has no option within; the options are allow, step",
        ),
        ({"kuberevive.cluster.swap_off": {"allow": ["all"]}}, "kuberevive_allow contains the unknown name 'all'"),
    ],
    ids=["no number", "another's option", "unknown consent"],
)
def test_what_it_does_not_understand_is_reported(tmp_path: Path, task: dict[str, Any], why: str) -> None:
    done, sent = play(tmp_path, "m3", task)
    assert done.returncode == 2
    assert why in " ".join((done.stdout + done.stderr).replace("\\", "").split())
    assert sent == []


def test_a_refused_repair_has_no_diff(tmp_path: Path) -> None:
    inventory = replayed(tmp_path, r"printf '@refused memory it does not fit\n'")
    done, _ = play(tmp_path, "m3", {"kuberevive.cluster.swap_off": {}}, "--diff", inventory=inventory)
    assert "it does not fit" in done.stdout
    assert "--- before" not in done.stdout
