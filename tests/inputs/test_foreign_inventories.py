"""The inventories of other installers, played by Ansible itself: which hosts does a run connect to?"""

from __future__ import annotations

import re

import pytest
from builders.ansible_playbook import ansible_playbook

KUBESPRAY = """\
[all]
node1 ansible_host=192.0.2.1
node2 ansible_host=192.0.2.2
node3 ansible_host=192.0.2.3
[bastion]
bastion ansible_host=192.0.2.9
[kube_control_plane]
node1
[etcd]
node3
[kube_node]
node1
node2
"""
KUBEASZ = (
    "[etcd]\n192.0.2.3\n[kube_master]\n192.0.2.1 k8s_nodename='master-01'\n[kube_node]\n192.0.2.2\n[ex_lb]\n192.0.2.9\n"
)
OWN = "[blue]\n192.0.2.1\n[red]\n192.0.2.2\n[green]\n192.0.2.3\n[master]\n192.0.2.9\n"
NAMED = "kuberevive_control_plane_groups: blue\nkuberevive_worker_groups: [red]\nkuberevive_etcd_groups: green\n"


@pytest.mark.parametrize(
    ("hosts", "variables", "playbook"),
    [(KUBESPRAY, "", "diagnose"), (KUBEASZ, "", "diagnose"), (OWN, NAMED, "diagnose"), (OWN, NAMED, "runs")],
    ids=["kubespray", "kubeasz", "named", "named-runs"],
)
def test_the_hosts_of_the_cluster_are_asked_and_no_other(tmp_path, hosts, variables, playbook):
    ssh, folder = tmp_path / "ssh", tmp_path / "inventory"
    ssh.write_text('#!/bin/sh\ncat >/dev/null; echo "$*" >>"$0.log"; exit 255\n')
    ssh.chmod(0o755)
    (folder / "group_vars").mkdir(parents=True)
    (folder / "hosts").write_text(hosts)
    (folder / "group_vars" / "all.yml").write_text(f"ansible_ssh_executable: {ssh}\n{variables}")
    done = ansible_playbook("-i", str(folder), f"playbooks/{playbook}.yml", "-e", f"kuberevive_report_dir={tmp_path}")
    assert set(re.findall(r"192\.0\.2\.(\d)", ssh.with_suffix(".log").read_text())) == {"1", "2", "3"}, done.stdout
    assert ("ProxyJump" in done.stdout) == (hosts == KUBESPRAY)
