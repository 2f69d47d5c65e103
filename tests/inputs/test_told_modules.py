"""Modules that are told what is wanted, and what ansible-doc says about them. Runs real Ansible on recorded nodes."""

from __future__ import annotations

import re
from pathlib import Path

import yaml
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

ROOT = Path(__file__).resolve().parents[2]
# Module, options, and a part of its answer on a healthy cluster.
TASKS = [
    ("certs_renew", {"certificates": "apiserver,admin.conf", "all": True}, "would renew 2 certificates"),
    ("etcd_stale_remove", {"members": "8E9E05C52164694D"}, "nothing to do: no such member is in the list"),
    ("etcd_stale_remove", {"members": ["m2"], "allow": "etcd.member_stale_entry"}, "which is not known to be dead"),
    ("etcd_stale_remove", {"members": []}, "the option members is empty"),
]


def test_each_task_gets_its_own_answer(tmp_path: Path) -> None:
    tasks = []
    for module, options, __ in TASKS:
        tasks.append({f"kuberevive.cluster.{module}": options, "register": "result", "ignore_errors": True})
        tasks.append({"debug": {"msg": "ANSWER {{ result.msg }}"}})
    (tmp_path / "site.yml").write_text(
        yaml.safe_dump([{"hosts": "m1", "gather_facts": False, "tasks": tasks}]), "utf-8"
    )
    inventory = replayed(tmp_path, "exit 1", "healthy")
    done = ansible_playbook("-i", str(inventory), str(tmp_path / "site.yml"), "--check", "--diff")
    answers = " ".join(done.stdout.split()).split('"msg": "ANSWER ')[1:]
    assert len(answers) == len(TASKS), done.stdout + done.stderr
    for (__, options, expected), answer in zip(TASKS, answers, strict=True):
        assert expected in answer.partition("TASK [")[0], options
    assert re.findall(r"^m1:(\S+): gets a new", done.stdout, re.MULTILINE) == [
        "/etc/kubernetes/pki/apiserver.crt",
        "/etc/kubernetes/admin.conf",
    ]


def test_exactly_the_modules_that_the_manual_calls_internal_are_marked() -> None:
    manual = (ROOT / "docs/compatibility.md").read_text(encoding="utf-8")
    internal = re.findall(r"`(\w+)`", manual.partition("## Internal")[2].partition(", and the option")[0])
    modules = (ROOT / "plugins/modules").glob("*.py")
    marked = [path.stem for path in modules if "short_description: (internal) " in path.read_text(encoding="utf-8")]
    assert sorted(marked) == sorted(internal) != []
