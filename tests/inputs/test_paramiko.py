"""A login by password over ansible_connection: paramiko, with a real SSH server and nodes as they once were."""

from __future__ import annotations

import json
from importlib.util import find_spec
from pathlib import Path

import pytest
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed
from builders.ssh_server import PASSWORD, ssh_server

# The user's name is the node's. sudo asks for its password before anything is read, and again after a wrong one.
NODE = """#!/bin/bash
found() {{ printf %s "$1" | grep -o "$2" | head -n 1; }}
ask() {{ printf '[%s] password:' "$(found "$1" 'sudo via ansible, key=[a-z]*')" >&2; IFS= read -r word; }}
case $2 in
  *sudo*)
    ask "$2"
    [ "$word" = "of sudo" ] || {{ ask "$2"; exit 1; }}
    found "$2" 'BECOME-SUCCESS-[a-z]*' ;;
esac
exec {ssh} "$1" "$2"
"""


@pytest.mark.release
@pytest.mark.skipif(
    not find_spec("ansible.plugins.connection.paramiko_ssh"), reason="ansible-core 2.21 has removed this connection"
)
@pytest.mark.parametrize("sudo", ["", "of sudo", "wrong"])
def test_a_password_is_enough_without_openssh(tmp_path: Path, sudo: str) -> None:
    inventory = replayed(tmp_path, "echo @done", "healthy")
    node = tmp_path / "node"
    node.write_text(NODE.format(ssh=tmp_path / "ssh"), encoding="utf-8")
    node.chmod(0o755)
    with ssh_server(node) as port:
        login = {
            "ansible_connection": "paramiko",
            "ansible_host": "127.0.0.1",
            "ansible_port": port,
            "ansible_user": "{{ inventory_hostname }}",
            "ansible_password": PASSWORD,
            "ansible_host_key_checking": False,
            "kuberevive_report_dir": str(tmp_path),
        }
        if sudo:
            login |= {"ansible_become": True, "ansible_become_password": sudo}
        done = ansible_playbook("-i", str(inventory), "-e", json.dumps(login), "playbooks/diagnose.yml")
    nodes = json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))["nodes"]
    assert len(nodes) == 4
    assert [n["name"] for n in nodes if n["reachable"] is (sudo == "wrong")] == [], done.stdout[-3000:] + done.stderr
    if sudo == "wrong":
        assert "Incorrect sudo password" in nodes[0]["why"]
