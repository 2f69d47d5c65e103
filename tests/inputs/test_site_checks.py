"""A site's checks in whole playbooks. The nodes are replayed, but the checks really run."""

import json
import re
from datetime import date

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook
from builders.captured import FIXTURES
from builders.replayed import replayed

from kuberevive_run import metrics, reports
from kuberevive_run.outcome import Result

SSH = """echo "$host" >>"$0.all"
case $sent in
  *kr_site_run*) echo "$host" >>"$0.site"; sed '/^  kr_discover$/d; /^  kr_distribution$/d' <<<"$sent" | sh ;;
"""
# Ansible loads this plugin beside the playbook. The captured leases and certificates are only valid at their own time.
CLOCK = """
from datetime import datetime
from ansible.plugins.callback import CallbackBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import inspection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import diagnosis

class Clock:
    now = staticmethod(lambda zone: datetime.fromtimestamp(CAPTURED, zone))

class CallbackModule(CallbackBase):
    CALLBACK_VERSION, CALLBACK_TYPE, CALLBACK_NEEDS_ENABLED = 2.0, "aggregate", True

inspection.datetime = diagnosis.datetime = Clock
"""


def check(name, command, **more):
    return {"name": name, "command": command, "advice": "call the storage team", "severity": "critical", **more}


@pytest.fixture
def play(tmp_path):
    captured = re.search(r"node_time\t(.*)", (FIXTURES / "current/healthy/m1.txt").read_text())[1]
    inventory = replayed(tmp_path, "echo @done", "healthy", today=False, clock=f"@{captured}")
    ssh = tmp_path / "ssh"
    ssh.write_text(ssh.read_text().replace("case $sent in\n", SSH))
    (tmp_path / "callback_plugins").mkdir()
    (tmp_path / "callback_plugins/clock.py").write_text(CLOCK.replace("CAPTURED", captured))

    def run(playbook, files):
        for name, variables in files.items():
            (tmp_path / name).parent.mkdir(exist_ok=True)
            (tmp_path / name).write_text(yaml.safe_dump(variables))
        wrapper = tmp_path / "play.yml"
        wrapper.write_text(f"- import_playbook: kuberevive.cluster.{playbook}")
        return ansible_playbook("-i", str(inventory), str(wrapper), "-e", f"kuberevive_report_dir={tmp_path}")

    return run


def test_a_finding_reaches_report_page_exit_code_and_metrics_but_no_repair(play, tmp_path):
    (tmp_path / "output").write_text("<script>x</script> {{ 6 * 7 }} \033[2J\npassword=hunter2\n")
    disk = check("disk", "cat {{ file }}; false")
    files = {
        "group_vars/all": {"kuberevive_checks": [check("old", "false", roles=["workers"], severity="warning")]},
        "group_vars/workers": {"kuberevive_checks_a": [disk]},
        "host_vars/w1": {"file": str(tmp_path / "output")},
        "host_vars/m2": {"kuberevive_checks": [check("fine", "true")]},
    }
    done = play("recover_power_loss", files)
    assert done.returncode == 2, done.stdout + done.stderr
    report = json.loads((tmp_path / "report.json").read_text())
    assert [(each["code"], each["host"]) for each in report["findings"]] == [("site.disk", "w1"), ("site.old", "w1")]
    assert (report["state"], report["steps"], report["refused"], report["done"]) == ("broken", [], [], [])
    assert sorted((tmp_path / "ssh.site").read_text().split()) == ["m2", "w1"]
    page = (tmp_path / "report.html").read_text()
    for text in (done.stdout, page, json.dumps(report)):
        assert "by hand: call the storage team" in " ".join(text.split())
        assert "{{ 6 * 7 }}" in text
        assert "hunter2" not in text
        assert "\033" not in text
    assert "&lt;script&gt;x" in page
    assert ">site</th>" in page
    assert "Solve problem 1 by hand: call the storage team" in done.stdout
    assert "Did you mean" not in done.stderr
    exported = metrics.of_cluster(Result("job", "lab", "broken", "", 0, 1, report=reports.read(tmp_path, 1))).decode()
    (line,) = (line for line in exported.splitlines() if 'code="site.disk"' in line)
    assert line.endswith('severity="critical"} 1.0')


def test_an_accepted_finding_is_in_every_report_but_in_no_metric(play, tmp_path):
    accepted = {"code": "site.old", "hosts": ["w1"], "reason": "<b>ticket 7</b>", "until": date(2999, 1, 1)}
    checks = [check("old", "false", roles=["workers"], severity="warning")]
    done = play("diagnose", {"group_vars/all": {"kuberevive_checks": checks, "kuberevive_accept": [accepted]}})
    report = json.loads((tmp_path / "report.json").read_text())
    assert (done.returncode, report["findings"]) == (0, []), done.stdout + done.stderr
    assert [(row["code"], row["accepted"]) for row in report["accepted"]] == [
        ("site.old", "<b>ticket 7</b>, until 2999-01-01")
    ]
    assert "ticket 7" in done.stdout
    assert "ticket 7" in (tmp_path / "report.md").read_text()
    assert "&lt;b&gt;ticket 7" in (tmp_path / "report.html").read_text()
    exported = metrics.of_cluster(Result("job", "lab", "healthy", "", 0, 1, report=reports.read(tmp_path, 1))).decode()
    assert "site.old" not in exported


def test_a_critical_check_without_a_result_is_not_healthy(play, tmp_path):
    checks = [check("raid", "not-installed"), check("fans", "not-installed", severity="warning")]
    done = play("diagnose", {"host_vars/w1": {"kuberevive_checks": checks}})
    report = json.loads((tmp_path / "report.json").read_text())
    assert (done.returncode, report["state"]) == (2, "not_proven"), done.stdout
    vital = {each["code"]: bool(each["vital"]) for each in report["could_not_tell"]}
    assert (vital["site.raid"], vital["site.fans"]) == (True, False)


def test_bad_definitions_stop_the_run_before_any_connection(play, tmp_path):
    files = {
        "group_vars/masters": {"kuberevive_checks": [check("disk", "true", timeout=0)]},
        "host_vars/m1": {"kuberevive_checks_a": [check("docker", "docker info -f {{.Driver}}")]},
        "host_vars/w1": {"kuberevive_checks": "true", "kuberevive_checks_b": [check("file", "cat {{ nowhere }}")]},
    }
    done = play("diagnose", files)
    assert done.returncode == 2
    assert "m3: kuberevive_checks, entry 1 ('disk'): timeout must be" in done.stdout
    assert "of m1: kuberevive_checks_a has a template" in done.stdout
    assert "of w1: kuberevive_checks_b has a template" in done.stdout
    assert "of w1: kuberevive_checks must be a list" in done.stdout
    assert not (tmp_path / "ssh.all").exists()
