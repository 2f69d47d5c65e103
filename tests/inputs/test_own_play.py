"""A site's own playbook around a repair: its tasks and variables also count for tasks that run only once."""

from __future__ import annotations

import base64
import gzip
import json
import re
import tarfile
from pathlib import Path

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

LOG = base64.b64encode(gzip.compress(b"the reason\n")).decode()
REPAIR = f'case $sent in *KR_STEP=evidence@*) echo "@value kubelet {LOG}" ;; *) echo @changed ;; esac; echo @done'
# Stands before the replayed ssh: notes each call, and keeps w1 off until the file `on` is there.
FRONT = """#!/bin/bash
echo "$*" >>"${0%/*}/calls"
if [[ " $* " == *" w1 "* && ! -e ${0%/*}/on ]]; then
  cat >/dev/null; echo "No route to host" >&2; exit 255
fi
exec "${0%/*}/ssh" "$@"
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory) -> Path:
    """Play a site's playbook, which switches w1 on and then repairs all hosts but m1."""
    folder = tmp_path_factory.mktemp("site")
    inventory = replayed(folder, REPAIR)
    (folder / "front").write_text(FRONT, encoding="utf-8")
    (folder / "front").chmod(0o755)
    hosts = json.loads(inventory.read_text(encoding="utf-8"))
    hosts["all"]["vars"] = {
        "ansible_ssh_executable": str(folder / "front"),
        "kuberevive_report_dir": str(folder),
        "kuberevive_settle_seconds": 1,
        "admin": "admin-{{ inventory_hostname }}",
    }
    hosts["all"]["children"]["workers"]["hosts"]["w1"] = {"kuberevive_evidence": "no"}
    inventory.write_text(json.dumps(hosts), encoding="utf-8")
    login = {"ansible_user": "{{ admin }}", "ansible_ssh_common_args": "-o HostKeyAlias=key-{{ inventory_hostname }}"}
    tasks = [
        {"kuberevive.cluster.node_info": {"max_age": 600}, "register": "before"},
        {"ansible.builtin.set_fact": {"power": f"{{{{ lookup('pipe', 'touch {folder}/on') }}}}"}},
        {"kuberevive.cluster.node_info": {"max_age": 600}, "register": "after"},
        {"ansible.builtin.debug": {"msg": "reachable: {{ before.reachable }}, then {{ after.reachable }}"}},
    ]
    plays = [
        {"hosts": "w1", "gather_facts": False, "tags": ["host"], "vars": dict(login), "tasks": tasks},
        {"ansible.builtin.import_playbook": "kuberevive.cluster.recover_power_loss", "vars": login},
    ]
    (folder / "site.yml").write_text(yaml.safe_dump(plays), encoding="utf-8")
    done = ansible_playbook("-i", str(inventory), str(folder / "site.yml"), "--limit", "m2,m3,w1", "--tags", "host")
    assert (done.returncode, "Verdict: " in done.stdout) == (2, True), done.stdout + done.stderr
    (folder / "output").write_text(done.stdout, encoding="utf-8")
    return folder


def test_a_host_is_tried_again_after_a_task_of_the_site(folder):
    assert "reachable: False, then True" in (folder / "output").read_text(encoding="utf-8")


def test_templates_of_the_play_are_evaluated_for_each_host(folder):
    calls = (folder / "calls").read_text(encoding="utf-8")
    logins = set(re.findall(r'User="([^"]*)".* HostKeyAlias=(\S+).* (m1|m2|m3|w1) ', calls))
    assert logins == {(f"admin-{host}", f"key-{host}", host) for host in ("m1", "m2", "m3", "w1")}


def test_no_logs_are_copied_from_a_host_that_has_turned_that_off(folder):
    with tarfile.open(min(folder.glob("evidence-*.tar.gz"), key=lambda path: len(path.name))) as packed:
        logs = [Path(name) for name in packed.getnames() if name.endswith("kubelet.log")]
    assert {log.parent.name for log in logs} == {"m2", "m3"}
