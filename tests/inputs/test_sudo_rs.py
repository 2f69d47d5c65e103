"""A sudo that puts words of its own around the password prompt, as sudo-rs does, or that demands a terminal."""

from __future__ import annotations

import json
from pathlib import Path

from ansible.plugins.become.sudo import BecomeModule
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

SSH = r"""#!/bin/bash
found() {{ printf %s "$1" | grep -o "$2" | head -n 1; }}
prompt="[$(found "$*" 'sudo via ansible, key=[a-z]*')] password:"
case $* in
  *sudo.ws*) printf %s "$prompt" >&2; read -r _; found "$*" 'BECOME-SUCCESS-[a-z]*' ;;
  *sudo*) printf '[sudo: %s] Password: ' "$prompt" >&2; read -r _ || exit 1; found "$*" 'BECOME-SUCCESS-[a-z]*' ;;
esac
exec {ssh} "$@"
"""


def ansible_knows_the_prompt() -> bool:
    sudo = BecomeModule()
    sudo.prompt = "[sudo via ansible, key=a] password:"
    return sudo.check_password_prompt(f"[sudo: {sudo.prompt}] Password: ".encode())


def test_the_report_names_the_sudo_that_works(tmp_path: Path) -> None:
    inventory = replayed(tmp_path, "echo @done", "healthy")
    ssh = tmp_path / "with-sudo"
    ssh.write_text(SSH.format(ssh=tmp_path / "ssh"), encoding="utf-8")
    ssh.chmod(0o755)
    login = {"ansible_become": True, "ansible_become_password": "x", "ansible_ssh_executable": str(ssh)}

    def reasons(**more: object) -> list[str]:
        values = json.dumps({**login, "kuberevive_report_dir": str(tmp_path), **more})
        ansible_playbook("-i", str(inventory), "-e", values, "playbooks/diagnose.yml")
        return [node["why"] for node in json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))["nodes"]]

    if ansible_knows_the_prompt():
        assert reasons() == [""] * 4
    else:
        assert ["ansible_become_exe: sudo.ws" in why for why in reasons(ansible_ssh_timeout=1)] == [True] * 4
    assert reasons(ansible_become_exe="sudo.ws") == [""] * 4


def test_the_report_names_the_remedy_for_requiretty(tmp_path: Path) -> None:
    inventory = replayed(tmp_path, "echo @done", "healthy")
    ssh = tmp_path / "without-tty"
    said = "a banner\n" * 3 + "sudo: sorry, you must have a tty to run sudo"
    ssh.write_text(f"#!/bin/sh\necho '{said}' >&2\nexit 1\n", encoding="utf-8")
    ssh.chmod(0o755)
    values = {"ansible_become": True, "ansible_ssh_executable": str(ssh), "kuberevive_report_dir": str(tmp_path)}
    ansible_playbook("-i", str(inventory), "-e", json.dumps(values), "playbooks/diagnose.yml")
    nodes = json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))["nodes"]
    assert ["!requiretty" in node["why"] for node in nodes] == [True] * 4, nodes
