"""Printed commands have the form that the operator called, and mean what they say."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import call, rerun
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import listed

ROOT = Path(__file__).resolve().parents[4]
OPTIONS = {"inventory": ["h.ini"], "extra_vars": ["kuberevive_allow=x kuberevive_run=old password=secret"]}


@pytest.mark.parametrize(
    ("book", "rollback"),
    [
        ("playbooks/diagnose.yml", "playbooks/rollback.yml"),
        ("playbooks/restore-etcd.yml", "playbooks/rollback.yml"),
        ("recover-power-loss.yml", "playbooks/rollback.yml"),
        ("kuberevive.cluster.diagnose", "kuberevive.cluster.rollback"),
        ("kuberevive.cluster.restore_etcd", "kuberevive.cluster.rollback"),
        ("mine/site.yml", "kuberevive.cluster.rollback"),
    ],
)
def test_another_playbook(monkeypatch: pytest.MonkeyPatch, book: str, rollback: str) -> None:
    monkeypatch.chdir(ROOT)
    again = rerun.repair_command({**OPTIONS, "args": [book]})
    words = rerun.another(again, "rollback", kuberevive_run="R")
    assert " ".join(words) == f"ansible-playbook -i h.ini {rollback} -e kuberevive_run=R"


def test_the_command(monkeypatch: pytest.MonkeyPatch) -> None:
    options = {"args": ["diagnose"], "become": True, "allow": ["a.b"]}
    monkeypatch.setenv(call.VARIABLE, call.Call("kuberevive", ["ops@[2001:db8::1]:22"], options, "").encoded())
    again = rerun.repair_command({"inventory": ["/temporary/hosts.yml"]})
    nodes = "'ops@[2001:db8::1]:22' -b"
    assert " ".join(again) == f"kuberevive recover {nodes} --allow a.b"
    assert " ".join(rerun.allowing(again, {"c", "a.b"})) == f"kuberevive recover {nodes} --allow a.b,c"
    assert " ".join(rerun.another(again, "rollback", kuberevive_run="R")) == f"kuberevive rollback {nodes} --run R"
    assert rerun.mention("runs") == "kuberevive runs"


@pytest.mark.parametrize("path", ["/a.db", "/a b.db", "/a,b.db", "/it's $HOME", '/"ä"'])
def test_a_consent_arrives_as_it_was_printed(path: str) -> None:
    names = ["a.b", f"etcd.snapshot_restore=m1:{path}"]
    given = shlex.split(" ".join(rerun.allowing(rerun.DEFAULT, names)))[-1]
    assert listed(rerun.own_variables(given)["kuberevive_allow"]) == names


def test_a_path_from_a_node_is_no_template() -> None:
    node = yaml.compose(rerun.assignment("kuberevive_allow", ["x=m1:/{{ 1 + 1 }}"])).value[0][1]
    assert (node.tag, node.value[0].value) == ("!unsafe", "x=m1:/{{ 1 + 1 }}")


def test_a_header_of_jinja_from_a_node_is_no_template() -> None:
    assert yaml.compose(rerun.assignment("kuberevive_backup", "#jinja2:a")).value[0][1].tag == "!unsafe"


@pytest.mark.parametrize(
    ("given", "repeated"),
    [
        ("kuberevive_db_password=hunter2 kuberevive_run=a", ["kuberevive_run=a"]),
        ("kuberevive_fence_cmd='ipmitool -P hunter2'", []),
        ('{"kuberevive_checks": [{"name": "db", "command": "mysql -phunter2"}]}', ["@CHECKFILE"]),
        ('{"kuberevive_checks_db": [{"name": "db", "command": "mysql -phunter2"}]}', ["@CHECKFILE"]),
        ('{"kuberevive_checks": []}', ['{"kuberevive_checks": []}']),
        ("kuberevive_backup_key=AGE-SECRET-KEY-hunter2", ["kuberevive_backup_key=KEYFILE"]),
        ('{"kuberevive_backup_recipients": ["age-secret-key-hunter2"]}', []),
        ("kuberevive_backup_key=/root/backup.key", ["kuberevive_backup_key=/root/backup.key"]),
    ],
)
def test_no_secret_of_a_variable_is_repeated(given: str, repeated: list[str]) -> None:
    argv = shlex.split(" ".join(rerun.repair_command({"extra_vars": [given]})))
    assert [word for word in argv[1:] if word != "-e"] == repeated


def test_a_value_that_looks_like_an_option() -> None:
    assert "--ssh-common-args=-oProxyJump=b" in rerun.repair_command({"ssh_common_args": "-oProxyJump=b"})
