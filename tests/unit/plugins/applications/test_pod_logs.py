"""Whose logs a run reads, and what it says about a line that the node has filtered."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.applications import DAY, HOUR, Site, booted, crash_loop, crashing, quiet_cluster
from builders.probe_functions import probe_section
from builders.reading import read_once

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import pod_logs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.workloads import applications_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.last_error import last_error
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.applications import NodeRuns
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

LEDGER, TOY = "pods-bank-ledger-0", "pods-team-toy-0"


def site_with(*, is_ledger_down):
    """One of a team's pods has crashed for a week. The ledger has crashed since the boot of its node, or runs."""
    site = Site()
    site.boots["w1"] = [booted(HOUR, 60)]
    site.workload("Deployment", "team/toy", crashing([*crash_loop(7 * DAY, HOUR + 120), *crash_loop(HOUR - 30)]), {})
    ledger = crashing([7 * DAY, *crash_loop(HOUR - 30)]) if is_ledger_down else {}
    site.workload("StatefulSet", "bank/ledger", ledger)
    site.words.clear()
    return site


@pytest.fixture
def asked(monkeypatch):
    """Return the list of the pods whose logs a node is asked for."""
    uids = []

    def answer(work, cluster, host, names, given):
        uids.extend(given["UIDS"].split())
        script = "\n".join(f"kr_text {uid}/app 'FATAL: lock file is empty'" for uid in given["UIDS"].split())
        return {"pod_logs": probe_section(["dash"], script)}

    monkeypatch.setattr(pod_logs, "ask_sections", answer)
    return uids


def read(monkeypatch, store, site, cluster, findings=()):
    facts = site.read().applications
    monkeypatch.setattr(applications_read, "list_workloads", lambda *__: replace(facts, nodes={}))
    monkeypatch.setattr(applications_read, "_runs", lambda *__: facts.nodes)
    read_once("applications", None, store, cluster, findings)
    return replace(cluster, applications=store.facts()["applications"])


def test_no_log_is_read_on_a_healthy_cluster(monkeypatch, tmp_path, asked):
    cluster = read(monkeypatch, RunStore(tmp_path), site_with(is_ledger_down=False), quiet_cluster())
    assert [workload.name for workload in cluster.applications.workloads] == ["team/toy"]
    assert asked == []


def test_only_the_log_of_the_workload_with_a_finding_is_read_and_its_command_is_named(monkeypatch, tmp_path, asked):
    cluster = read(monkeypatch, RunStore(tmp_path), site_with(is_ledger_down=True), quiet_cluster())
    assert asked == [LEDGER]
    (finding,) = (finding for finding in diagnosed(cluster).findings if finding.object == "statefulset/bank/ledger")
    assert finding.summary.endswith("FATAL: lock file is empty")
    assert "kubectl -n bank logs ledger-0 -c app" in " ".join(finding.evidence)


def test_a_later_finding_about_a_pod_has_its_log_read_once(monkeypatch, tmp_path, asked):
    store, site = RunStore(tmp_path), site_with(is_ledger_down=False)
    cluster = read(monkeypatch, store, site, quiet_cluster())
    store.put_note(applications_read.READ_AT, max(node.seen_at for node in cluster.nodes))
    damage = Finding("runtime.image_damaged", "w1", "critical", "runtime", "damaged", explains=("team/toy-0",))
    for __ in range(2):
        cluster = read(monkeypatch, store, site, cluster, [damage])
    assert asked == [TOY]


def test_without_a_log_the_termination_message_is_the_error():
    (pod,) = site_with(is_ledger_down=False).read().applications.workloads[0].pods
    error = last_error(pod, NodeRuns(words={f"{TOY}/app/termination": (Line(None, "no such file /data/x"),)}), None)
    assert error.text == "no such file /data/x"
    assert error.ending.endswith("kubectl -n team describe pod toy-0")
