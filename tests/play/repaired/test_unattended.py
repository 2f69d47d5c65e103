"""Tests the control machine of an unattended run: its output, its metrics, a run over a relay, and clean removal."""

from __future__ import annotations

import json
import os
import re
import subprocess
import time
from pathlib import Path
from typing import Any

import pytest
import yaml

from scenarios import unattended
from scenarios.client import served
from scenarios.nodes import ask, succeeds
from scenarios.runs import LIMIT, recap
from scenarios.story import ROOT, Story

pytestmark = pytest.mark.only.with_args(lambda story: story.unattended)
_BIN = ROOT / ".venv/bin"
# ansible-runner on the other side, as the user of the jobs.
_WORKER = (
    "exec runuser -u kuberevive -- env HOME=/var/lib/kuberevive-run PATH=/opt/kuberevive/venv/bin:/usr/bin:/bin"
    " ANSIBLE_COLLECTIONS_PATH=/opt/kuberevive/collections ansible-runner worker"
)


def _read(story: Story, name: str) -> Any:
    return json.loads((story.out / name).read_text(encoding="utf-8"))


def _end(story: Story, path: str) -> float:
    """Of a certificate on m1, in seconds since the epoch."""
    return float(ask(story, "m1", f'date -d "$(openssl x509 -noout -enddate -in {path} | cut -d= -f2)" +%s'))


def _traces_in(story: Story, directory: str) -> list[str]:
    """Return our files in a directory of the control machine, and our entries in its access control list."""
    listing = ask(story, unattended.CONTROL, f"ls -A {directory} && getfacl --omit-header -p {directory}")
    return [line for line in listing.splitlines() if "kuberevive" in line]


def test_without_key_and_inventory_it_refused_and_somebody_was_told(story: Story) -> None:
    assert _read(story, "refused/job.json")["rc"] == 3
    journal = (story.out / "refused/journal.txt").read_text(encoding="utf-8")
    assert any(line.startswith("kuberevive-run: clusters_dir ") for line in journal.splitlines()), journal
    assert _read(story, "alerts.json")["refused"] == ["KubereviveJobCouldNotRun"]


def test_the_installation_named_the_steps_that_were_left(story: Story) -> None:
    output = (story.out / "schedule-present/output.txt").read_text(encoding="utf-8")
    assert "Steps that are left on c1" in output
    assert "/etc/kuberevive/clusters/NAME/hosts.yml" in output


def test_before_it_an_alert_told_of_certificates_that_end(story: Story) -> None:
    assert "KubereviveCertificateExpiring" in _read(story, "alerts.json")["near"]


def test_the_timer_started_it_and_nobody_else(story: Story) -> None:
    output = ask(
        story, unattended.CONTROL, "journalctl -o json --no-pager -u kuberevive-run@renew.service _COMM=systemd"
    )
    started = [line for line in output.splitlines() if '"JOB_TYPE":"start"' in line and "Starting" in line]
    assert len(started) == 3, output  # the one that was refused, the timer's, and the second run
    trigger = ask(story, unattended.CONTROL, "systemctl show -P LastTriggerUSec kuberevive-run@renew.timer").strip()
    assert trigger not in ("", "n/a")


@pytest.mark.only.with_args(lambda story: story.is_successful)
def test_both_runs_ended_well(story: Story) -> None:
    first, second = (_read(story, f"converge-{number}/{story.name}.json") for number in (1, 2))
    assert (first["state"], first["rc"]) == ("changed", 0)
    assert (second["state"], second["rc"], second["changed"]) == ("healthy", 0, 0)


@pytest.mark.only.with_args(lambda story: not story.is_successful)
def test_exit_code_and_metrics_say_that_it_failed(story: Story) -> None:
    state = "failed" if story.fails else "broken"  # broken: something critical is left
    for number in (1, 2):
        ended = _read(story, f"converge-{number}/{story.name}.json")
        assert (ended["state"], ended["rc"]) == (state, 2)
        assert _read(story, f"converge-{number}/job.json")["rc"] == 2
    found = unattended.metrics(story)
    job = f'cluster="{story.name}",job_name="renew"'
    assert found[f'kuberevive_job_outcome{{{job},outcome="{state}"}}'] == 1
    assert found[f'kuberevive_job_outcome{{{job},outcome="healthy"}}'] == 0
    assert found[f"kuberevive_job_last_success_timestamp_seconds{{{job}}}"] == 0
    assert found['kuberevive_run_exit_code{job_name="renew"}'] == 2
    unattended.until(60, lambda: "KubereviveJobFailed" in unattended.alerts(story), "the alert of a job that failed")


@pytest.mark.only.with_args(lambda story: story.beside)
def test_one_cluster_stops_no_other(story: Story) -> None:
    off = {lab["name"] for lab in story.beside if lab.get("cut")}
    found = {name: _read(story, f"converge-1/{name}.json") for name in story.labs}
    assert {name: each["state"] for name, each in found.items()} == {
        name: "broken" if name in off else "changed" for name in story.labs
    }
    assert _read(story, "converge-1/job.json")["rc"] == 2
    # Two at once: some two runs overlap, and never three.
    spans = [(each["started"], each["ended"]) for each in found.values()]
    together = [sum(begin <= start < end for begin, end in spans) for start, _ in spans]
    assert max(together) == 2


def test_it_ran_as_a_user_without_rights(story: Story) -> None:
    owners = ask(story, unattended.CONTROL, "stat -c %U /var/lib/kuberevive-run /var/lib/kuberevive-run/results/*")
    assert set(owners.split()) == {"kuberevive"}


@pytest.mark.only.with_args(lambda story: story.is_successful)
def test_metrics_tell_how_it_ended_and_when_every_certificate_does(story: Story) -> None:
    found = unattended.until(
        60, lambda: {k: v for k, v in unattended.metrics(story).items() if story.name in k}, "metrics of the cluster"
    )
    job = f'cluster="{story.name}",job_name="renew"'
    assert found[f'kuberevive_job_outcome{{{job},outcome="healthy"}}'] == 1
    assert found[f"kuberevive_job_last_success_timestamp_seconds{{{job}}}"] > time.time() - 3600
    series = f"kuberevive_certificate_not_after_timestamp_seconds{{{job},"
    ends = {k: v for k, v in found.items() if k.startswith(series)}
    named = {re.search(r'node="(\w+)"', k).group(1) for k in ends}  # type: ignore[union-attr]  # each has one
    assert named == set(story.nodes)
    assert {k: v for k, v in ends.items() if v < time.time() + 300 * 86400} == {}


@pytest.mark.only.with_args(lambda story: not story.beside and story.is_successful)
def test_the_backup_job_stores_a_proven_backup_and_has_no_key(story: Story) -> None:
    began = time.time()
    ask(story, unattended.CONTROL, "systemctl start kuberevive-run@backup.service")
    stored = ask(story, unattended.CONTROL, "cat /var/lib/kuberevive-run/backups/*.json")
    assert json.loads(stored)["proof"]["problems"] == []
    assert not succeeds(story, unattended.CONTROL, "grep -rq AGE-SECRET-KEY-1 /etc/kuberevive /var/lib/kuberevive-run")
    metric = ask(
        story, unattended.CONTROL, "grep -h '^kuberevive_backup_last' /var/lib/prometheus/node-exporter/*backup@*"
    )
    assert began - 1 < float(metric.split()[-1]) < time.time()


@pytest.mark.only.with_args(lambda story: not story.beside and story.is_successful)
def test_the_job_about_reboots_exports_an_answer_for_each_node_and_the_cluster(story: Story) -> None:
    ask(story, unattended.CONTROL, "systemctl start kuberevive-run@check-reboot.service")
    series = ask(
        story, unattended.CONTROL, "grep -h '^kuberevive_reboot.* 1.0$' /var/lib/prometheus/node-exporter/*reboot@*"
    )
    assert series.count('answer="would_come_back"') == len(series.splitlines()) == len(story.nodes) + 1


@pytest.mark.only.with_args(lambda story: not story.beside and story.is_successful)
def test_no_alert_is_left(story: Story) -> None:
    unattended.until(60, lambda: not unattended.alerts(story), "every alert of a job to be over")


@pytest.mark.only.with_args(lambda story: not story.beside and story.is_successful)
def test_by_force_over_a_relay(story: Story, tmp_path: Path) -> None:
    """ansible-runner transmit | worker | process: nothing is near its end, all is renewed, and no request fails."""
    run = tmp_path / "run"
    for folder in ("inventory", "env", "project"):
        (run / folder).mkdir(parents=True)
    data = yaml.safe_load(ask(story, unattended.CONTROL, f"cat /etc/kuberevive/clusters/{story.name}/hosts.yml"))
    (run / "inventory/hosts.yml").write_text(yaml.safe_dump(data), encoding="utf-8")
    known = "-o StrictHostKeyChecking=yes -o UserKnownHostsFile=/etc/kuberevive/known_hosts"
    settings = {
        "ANSIBLE_HOST_KEY_CHECKING": "True",
        "ANSIBLE_PRIVATE_KEY_FILE": "/etc/kuberevive/ssh_key",
        "ANSIBLE_SSH_COMMON_ARGS": known,
    }
    (run / "env/envvars").write_text(yaml.safe_dump(settings), encoding="utf-8")
    report = "{{ lookup('ansible.builtin.env', 'AWX_ISOLATED_DATA_DIR') }}/report"
    extra = {"kuberevive_report_dir": report, "kuberevive_renew_all": True}
    (run / "env/extravars").write_text(yaml.safe_dump(extra), encoding="utf-8")
    before = _end(story, "/etc/kubernetes/pki/apiserver.crt")
    script = f"{_BIN}/ansible-runner transmit {run} --playbook kuberevive.cluster.renew_certificates --ident weekly"
    there = f"ssh -F {story.out}/ssh_config {unattended.CONTROL} '{_WORKER}'"
    pipe = f"set -o pipefail; {script} | {there} | {_BIN}/ansible-runner process {run} --ident weekly"
    env = {k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "MOLECULE_"))}
    with served(story, wanted=True) as requests:
        done = subprocess.run(
            ["bash", "-c", pipe], env=env, capture_output=True, text=True, timeout=LIMIT, check=False, cwd=tmp_path
        )
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]
    assert (run / "artifacts/weekly/rc").read_text() == "0"
    text = (run / "artifacts/weekly/stdout").read_text(encoding="utf-8")
    counts = recap(text)
    assert sum(c["changed"] for c in counts.values()) >= len(story.masters), text[-3000:]
    found = json.loads((run / "artifacts/weekly/report/report.json").read_text(encoding="utf-8"))
    assert found["findings"] == []
    assert {s["host"] for s in found["done"] if s["kind"] == "certs_renew"} == set(story.masters)
    assert _end(story, "/etc/kubernetes/pki/apiserver.crt") > before
    for count in requests:
        assert count.sent, str(count)
        assert count.failed == [], str(count)
    (story.out / "relayed.txt").write_text("".join(f"{count}\n" for count in requests), encoding="utf-8")


def test_it_goes_without_a_trace_but_what_is_the_operators(story: Story) -> None:
    """Last of all."""
    other = "/srv/textfiles"
    assert unattended.install(story, "schedule-moved", scheduled_renewal_metrics_dir=other).rc == 0
    assert _traces_in(story, unattended.METRICS) == []
    unattended.by_hand(story, "diagnose", "diagnosed-again")
    assert {"kuberevive-diagnose.prom", "user:kuberevive:rwx"} <= set(_traces_in(story, other))
    removed = unattended.remove(story, "schedule-absent")
    assert removed.rc == 0
    assert _traces_in(story, other) == []
    assert "Kept: /etc/kuberevive" in removed.text
    assert "Kept: /var/lib/kuberevive-run" in removed.text
    again = unattended.remove(story, "schedule-absent-again")
    assert (again.rc, again.changed) == (0, 0)
    for path in ("/opt/kuberevive", "/etc/systemd/system/kuberevive-run@.service", "/etc/kuberevive/jobs.yml"):
        assert not succeeds(story, unattended.CONTROL, f"test -e {path}"), path
    assert succeeds(story, unattended.CONTROL, f"test -e /etc/kuberevive/clusters/{story.name}/hosts.yml")
    assert ask(story, unattended.CONTROL, "systemctl list-timers --all --no-legend 'kuberevive*'").strip() == ""
