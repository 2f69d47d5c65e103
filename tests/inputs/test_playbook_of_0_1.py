"""A playbook that was written against 0.1.0, played by Ansible itself on a captured cluster."""

from __future__ import annotations

from pathlib import Path

import public_names
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

REPAIR = r"""printf '%s\n' "$sent" | sed -n 's/^KR_STEP=//p' >>"$LOG"
    printf '@changed\n@did what was to be done\n@done\n'"""
PLAY = """
- hosts: m3
  gather_facts: false
  tasks:
    - kuberevive.cluster.node_info: {host: "{{ item }}"}
      delegate_to: "{{ item }}"
      loop: "{{ groups['all'] }}"
    - kuberevive.cluster.encryption_proof: {host: "{{ item.1 }}", do: "{{ item.0 }}"}
      delegate_to: "{{ item.1 }}"
      loop: "{{ ['keys', 'records'] | product(['m1']) }}"
    - kuberevive.cluster.judge: {show: findings}
      register: judged
    - assert:
        that: [judged.blind | length > 0, judged.blind == judged.unknown, judged.hopeless is sameas true]
    - assert:
        that: ["RESULTS | difference(judged.keys()) == []"]
    - include_role: {name: kuberevive.cluster.host, tasks_from: "{{ item }}"}
      loop: [swap_off, step]
      vars:
        host_kind: swap_off
        host_step: "{{ judged.steps.m3 | selectattr('kind', 'equalto', 'swap_off') | first }}"
    - block:
        - kuberevive.cluster.kubelet_credential: {step: {kind: kubelet_credential}, part: request}
      rescue:
        - kuberevive.cluster.step_failed: {step: {kind: kubelet_credential}, result: "{{ ansible_failed_result }}"}
          register: recorded
    - assert:
        that: ["'no longer has the option part' in recorded.msg"]
"""


def test_its_modules_options_results_and_task_files_work(tmp_path: Path) -> None:
    documented = [name.split()[-1] for name in public_names.today() if name.startswith("result judge ")]
    (tmp_path / "play.yml").write_text(PLAY.replace("RESULTS", str(documented)), encoding="utf-8")
    log = tmp_path / "log"
    done = ansible_playbook("-i", str(replayed(tmp_path, REPAIR)), str(tmp_path / "play.yml"), env={"LOG": str(log)})
    assert done.returncode == 0, done.stdout + done.stderr
    assert log.read_text(encoding="utf-8").split() == ["swap_off@m3", "swap_off@m3"]


def test_a_module_that_is_gone_names_its_successors(tmp_path: Path) -> None:
    (tmp_path / "play.yml").write_text("- hosts: m1\n  tasks:\n    - kuberevive.cluster.etcd_peer: {do: gate}\n")
    done = ansible_playbook("-i", str(replayed(tmp_path, REPAIR)), str(tmp_path / "play.yml"))
    assert done.returncode != 0
    assert "kuberevive.cluster.etcd_member_replace" in "".join(done.stderr.split())
