"""What is read again after a step, played by Ansible itself on replayed nodes."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS

ALL = " ".join(LAYERS)
EVERYWHERE = dict.fromkeys(("m1", "m2", "m3", "w1"), ALL)
LOOK = {"kuberevive.cluster.node_info": {"max_age": 3000}}
ARGS = {"key_mode": {"rows": "644|600|/etc/kubernetes/pki/ca.key"}, "ip_forward": {"settings": "net.ipv4.ip_forward 1"}}


@pytest.mark.release
@pytest.mark.parametrize(
    ("kind", "host", "answer", "read"),
    [
        ("ip_forward", "m2", "@done", {"m2": "host"}),
        ("key_mode", "m2", "@done", {"m2": "pki"}),
        ("swap_off", "w1", "@done", {"w1": ALL}),
        ("swap_off", "m2", "@done", EVERYWHERE),  # its etcd may start
        ("service_start", "w1", "@done", EVERYWHERE),
        ("ip_forward", "m2", "@failed who knows what happened", EVERYWHERE),
    ],
)
def test_only_what_a_step_can_change_is_read_again_and_only_once(
    tmp_path: Path, kind: str, host: str, answer: str, read: dict[str, str]
) -> None:
    log = tmp_path / "ssh.log"
    inventory = replayed(tmp_path, f"echo {answer}", "healthy", log=log)
    step = {"kind": kind, "phase": "host", "host": host, "title": "try it", "codes": [], "args": ARGS.get(kind, {})}
    repair = {
        "kuberevive.cluster.step": {"step": step},
        "when": f"inventory_hostname == '{host}'",
        "failed_when": False,  # a host whose step fails is to be inspected, too
    }
    play = {"hosts": "all", "gather_facts": False, "tasks": [LOOK, repair, LOOK, LOOK]}
    (tmp_path / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    done = ansible_playbook("-i", str(inventory), str(tmp_path / "play.yml"))
    assert done.returncode == 0, done.stdout + done.stderr
    looks = log.read_text(encoding="utf-8").splitlines()
    assert sorted(looks[:4]) == [f"{name} {ALL}" for name in EVERYWHERE]
    assert sorted(looks[4:]) == [f"{name} {layers}" for name, layers in read.items()]
