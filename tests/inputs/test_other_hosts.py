"""A repair that works at two hosts, played by Ansible itself: each part goes to its own, by that host's variables."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook

ROOT = Path(__file__).resolve().parents[2]
# Stands for ssh: writes down whom it was to reach, and answers as the part that is piped would.
SSH = r"""#!/bin/bash
sent=$(cat)
case $sent in
  *"KR_ARG_CSR="*) part=sign said='@value cert QQ==' ;;
  *kr_make_key*) part=request said='@value csr QQ==\n@value now 7' ;;
  *'kr_journal changed'*) part=journal said='' ;;
  *) part=install said='@changed\n@did installed it' ;;
esac
printf '%s %s\n' "$part" "$*" >>"$LOG"
printf "$said\n@done\n"
"""


def test_each_part_goes_to_its_own_host(tmp_path: Path) -> None:
    (tmp_path / "ssh").write_text(SSH, encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    hosts = {
        "m1": {"ansible_host": "192.0.2.1", "ansible_port": 2201, "ansible_user": "ops"},
        "w1": {"ansible_host": "192.0.2.9", "ansible_port": 2209},
    }
    shared = {"ansible_ssh_executable": str(tmp_path / "ssh")}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}), encoding="utf-8")
    args = {"relink": "", "signer": "m1"}
    step = {
        "kind": "kubelet_credential",
        "phase": "kubelet",
        "host": "w1",
        "title": "try it",
        "codes": [],
        "args": args,
    }
    play = {
        "name": "Play",
        "hosts": "w1",
        "gather_facts": False,
        "tasks": [{"name": "Sign", "kuberevive.cluster.kubelet_credential": {"step": step}}],
    }
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    files = ("-i", str(tmp_path / "hosts.json"), str(tmp_path / "play.yml"))
    done = ansible_playbook(*files, env={"LOG": str(tmp_path / "log")})
    assert done.returncode == 0, done.stdout + done.stderr
    assert "changed=1" in done.stdout
    calls = [line.split() for line in (tmp_path / "log").read_text(encoding="utf-8").splitlines()]
    reached = [
        (parts[0], next(w for w in parts if w.startswith("192.")), next(w[5:] for w in parts if w.startswith("Port=")))
        for parts in calls
    ]
    assert reached == [
        ("request", "192.0.2.9", "2209"),
        ("sign", "192.0.2.1", "2201"),
        ("install", "192.0.2.9", "2209"),
        ("journal", "192.0.2.9", "2209"),
    ]
    assert ['User="ops"' in parts for parts in calls] == [False, True, False, False]


@pytest.mark.parametrize(("options", "gone", "attempts"), [((), "m22", 3), (("--check",), "m22", 2), ((), "m2", 2)])
def test_a_host_that_is_off_is_only_waited_for_again_if_it_may_come_back(
    tmp_path: Path, options: tuple[str, ...], gone: str, attempts: int
) -> None:
    (tmp_path / "ssh").write_text('#!/bin/sh\ncat >/dev/null; echo >>"$0.log"; exit 255\n', encoding="utf-8")
    (tmp_path / "ssh").chmod(0o755)
    settings = {"ansible_ssh_executable": str(tmp_path / "ssh"), "kuberevive_allow": [f"host.gone={gone}"]}
    tasks = [{"kuberevive.cluster.node_info": {"max_age": age}} for age in (0, 10, 0)]
    play = {"hosts": "m2", "gather_facts": False, "vars": settings, "tasks": tasks}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    done = ansible_playbook("-i", "m2,", str(tmp_path / "play.yml"), *options)
    assert done.returncode == 0, done.stdout + done.stderr
    assert (
        len((tmp_path / "ssh.log").read_text(encoding="utf-8")) == attempts + 1
    )  # the first failure is asked for its reason
