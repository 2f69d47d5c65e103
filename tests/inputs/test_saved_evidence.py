"""A diagnosis and the archive that it has saved give the same report. Runs real Ansible."""

from __future__ import annotations

import json

from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive

CHECKS = [{"name": "raid", "severity": "critical", "advice": "call us", "command": "true"}]


def test_the_archive_of_a_diagnosis_gives_its_report(tmp_path):
    settings = {"kuberevive_report_dir": str(tmp_path), "kuberevive_save_evidence": True, "kuberevive_checks": CHECKS}
    inventory = replayed(tmp_path, "echo @done")
    done = ansible_playbook("-i", str(inventory), "playbooks/diagnose.yml", "-e", json.dumps(settings))
    assert list(tmp_path.glob("evidence-*")), done.stdout
    (archive,) = tmp_path.glob("evidence-*")
    report_of_archive(archive).save(tmp_path / "again")
    live, again = (json.loads((place / "report.json").read_text("utf-8")) for place in (tmp_path, tmp_path / "again"))
    assert "site.raid" in {outcome["code"] for outcome in live["could_not_tell"]}
    assert "from an archive" in again.pop("verdict")
    for each in (*live["summary"]["to_do"], *again["summary"]["to_do"]):
        del each["command"], each["argv"], each["placeholders"]  # an archive does not know the inventory
    assert again == {name: value for name, value in live.items() if name != "verdict"}


def test_collecting_evidence_reads_what_a_diagnosis_reads(tmp_path):
    inventory = replayed(tmp_path, "echo @done")
    done = ansible_playbook("-i", str(inventory), "playbooks/evidence.yml", "-e", f"kuberevive_report_dir={tmp_path}")
    assert done.returncode == 0, done.stdout
    report = report_of_archive(*tmp_path.glob("evidence-*"))
    assert report.cluster.node("m3").history is not None
    assert [outcome.code for outcome in report.diagnosis.unknown if outcome.code.startswith("read.")] == []
