"""The answers of check-reboot, its exit code, and how the reports show them."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import captured, changed
from builders.cold import daemonset, limited, with_objects

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.engine import diagnose
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.outlook import with_outlook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot.boot import BootFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import reboot_text, report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import unreachable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Outcome

HEALTHY = replace(captured("current", "healthy"), asks_next_boot=True)


def fails(host, code="kubelet.down", severity="critical", **more):
    return Finding(code, host, severity, f"{code} is found", **more)


def diagnosed(cluster, *findings, unknown=()):
    return with_outlook(Diagnosis(findings, (), (), unknown), cluster)


def told(cluster, *findings, unknown=()):
    """Return the lines of the answers, and the exit code."""
    diagnosis = diagnosed(cluster, *findings, unknown=unknown)
    lines = [line.text for line in reboot_text.as_lines(diagnosis.outlook)]
    return lines, 2 if report.end(diagnosis, 0)[1] else 0


def without(*hosts, cluster=HEALTHY):
    nodes = (unreachable(n.name, n.groups, "no route", cluster.now) if n.name in hosts else n for n in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes))


def stopped(host, cluster=HEALTHY):
    return changed(cluster, host, "etcd", status=None, linearizable=False, listening=False)


def one_master():
    alone = changed(HEALTHY, "m1", "etcd", members=HEALTHY.node("m1").etcd.members[:1])
    return replace(alone, nodes=(alone.node("m1"), alone.node("w1")))


def test_a_healthy_cluster_would_come_back_without_a_backup():
    lines, code = told(HEALTHY)
    assert (lines[:5], code) == ([f"{name}: would come back" for name in ("m1", "m2", "m3", "w1", "cluster")], 0)
    assert lines[5:] == ["   note: no proven backup is known, and a power cut can damage the data of etcd"]


def test_one_master_is_a_note_and_its_reboot_a_pause():
    lines, code = told(one_master())
    assert "   note: etcd has no quorum if it loses its only member, on m1" in lines
    assert (lines[2].startswith("cluster: at risk: the inventory lacks m2, m3"), code) == (True, 2)
    lines, code = told(limited(one_master(), "m1"))
    assert (lines[-1].startswith("etcd quorum: pauses"), code) == (True, 0)


def test_certificates_that_expire_soon_are_a_note():
    lines, code = told(replace(HEALTHY, now=HEALTHY.now + timedelta(days=340)))
    assert (any(line.startswith("   note: on m1,") and "expire" in line for line in lines), code) == (True, 0)


def test_a_failure_is_named_by_its_root_cause_once():
    root = fails("m1", "host.swap_on")
    lines, code = told(HEALTHY, root, fails("m1", cause=root.id), fails("w1", "node.not_ready", cause=root.id))
    assert lines[0] == "m1: would not come back: host.swap_on is found"
    assert (lines[3], code) == ("w1: would not come back: on m1, host.swap_on is found", 2)
    assert lines[4:6] == [
        "cluster: would not come back: no worker would come back",
        "   note: etcd has no quorum if it loses any one of the members on m2, m3",
    ]


@pytest.mark.parametrize(
    ("cluster", "findings", "answer", "code"),
    [
        (HEALTHY, [fails("m1"), fails("m3")], "would not come back: etcd would have no quorum: 1 of 3", 2),
        (HEALTHY, [fails("m1", "controllers.down"), fails("m3", about="kube-scheduler")], "would come back", 2),
        (HEALTHY, [fails("m1", "kubelet.network_config_missing"), fails("m3", about="cni")], "would come back", 2),
        (HEALTHY, [fails(m, about="workloads") for m in ("m1", "m2", "m3")], "would come back", 2),
        (HEALTHY, [fails(m, "apiserver.down") for m in ("m1", "m2", "m3")], "would not come back: no control plane", 2),
        (HEALTHY, [fails("m1", "apiserver.webhook_unavailable")], "would not come back: apiserver.webhook_unav", 2),
        (
            HEALTHY,
            [fails(m, severity="warning") for m in ("m1", "m2")],
            "at risk: the etcd quorum depends on m1, m2",
            2,
        ),
        (HEALTHY, [fails("m1", "cold.node_waits"), fails("m2", "node.essential_pod_down")], "would come back", 2),
        (without("m2"), [fails("m1")], "could not tell: the etcd quorum depends on m2", 2),
        (without("m2"), [], "would come back", 2),
        (replace(HEALTHY, nodes=HEALTHY.nodes[:1]), [], "could not tell: the etcd quorum depends on members that", 2),
    ],
)
def test_the_answer_for_the_cluster(cluster, findings, answer, code):
    lines, actual = told(cluster, *findings)
    assert next(line for line in lines if line.startswith("cluster: ")).startswith(f"cluster: {answer}")
    assert actual == code


def test_what_is_unread_never_comes_back():
    unknown = (Outcome("kubelet.down", "m2", "could_not_tell", "it was cut off", "nobody knows"),)
    lines, code = told(without("w1"), fails("w1", "host.unreachable"), unknown=unknown)
    assert lines[1] == "m2: could not tell: it was cut off"
    assert (lines[3], code) == ("w1: could not tell: it is unreachable: no route", 2)


@pytest.mark.parametrize(
    ("cluster", "hosts", "answer", "code"),
    [
        (HEALTHY, ["m1"], "survives: 2 of 3 members would be up, and it needs 2", 0),
        (HEALTHY, ["w1"], "survives: no etcd member runs on w1", 0),
        (HEALTHY, ["m1", "m2"], "would be lost: 1 of 3 members would be up, and it needs 2", 2),
        (stopped("m3"), ["m1"], "would be lost: 1 of 3 members would be up, and it needs 2; not working now: m3", 2),
        (stopped("m3"), ["m3"], "survives: 2 of 3 members would be up, and it needs 2", 0),
        (without("m3"), ["m1"], "could not tell: it depends on members that could not be asked: m3", 2),
        (without("m3"), ["w1"], "survives: no etcd member runs on w1", 0),
    ],
)
def test_the_quorum_during_a_planned_reboot(cluster, hosts, answer, code):
    lines, actual = told(limited(cluster, *hosts))
    assert (lines, actual) == ([*(f"{name}: would come back" for name in hosts), f"etcd quorum: {answer}"], code)


def test_the_last_api_server_is_a_risk():
    lines, code = told(limited(without("m2", "m3"), "m1"))
    assert (lines[0].startswith("m1: at risk: no API server of another node works"), code) == (True, 2)


def test_a_limit_without_an_inspected_host_proves_nothing():
    assert told(limited(HEALTHY, "w9")) == (["--limit: could not tell: none of its hosts was inspected"], 2)


def test_a_lost_quorum_has_a_next_step_without_any_finding():
    cluster = limited(HEALTHY, "m1", "m2")
    assert "\nNext step: Reboot one etcd member at a time" in as_text(diagnosed(cluster), cluster, show="diagnosis")


def test_the_next_boot_of_another_node_does_not_stop_a_planned_reboot():
    assert told(limited(HEALTHY, "m1"), fails("m2"))[1] == 0


def test_every_report_has_the_answers_and_keeps_text_as_text(tmp_path):
    diagnosis = diagnosed(HEALTHY, replace(fails("w1"), summary="<b>`x`\x1b[2J"))
    report.save(tmp_path, diagnosis, HEALTHY, would=0, done=(), run_id="r")
    data, page = json.loads((tmp_path / "report.json").read_text()), page_of(diagnosis, HEALTHY, run_id="r")
    assert (data["schema"], data["state"], data["reboot"]["state"]) == (1, "broken", "would_not_come_back")
    assert [each["state"] for each in data["reboot"]["nodes"]] == [*["would_come_back"] * 3, "would_not_come_back"]
    assert "\nw1: would not come back: <b>`x`?[2J\n" in as_text(diagnosis, HEALTHY, show="diagnosis")
    assert "would not come back</span></td><td><div>&lt;b&gt;`x`?[2J</div>" in as_html(page)
    assert "- `m1, m2, m3`: would come back\n- `w1`: would not come back\n  - `<b>'x'?[2J`" in as_markdown(page)


def test_a_cluster_that_comes_back_names_the_nodes_that_do_not():
    diagnosis = diagnosed(HEALTHY, fails("m2"))
    assert "cluster: would come back, except for m2" in told(HEALTHY, fails("m2"))[0]
    assert report.verdict(diagnosis, HEALTHY).count("the cluster would come back, except for m2") == 1


@pytest.mark.parametrize(
    ("cluster", "hosts"), [(HEALTHY, ["w1"]), (replace(HEALTHY, nodes=HEALTHY.nodes[:3]), ["m1", "m2", "m3"])]
)
def test_the_cluster_does_not_come_back_if_no_node_for_its_applications_has_their_data(cluster, hosts):
    findings = [fails(host, "boot.volume_lost", about="workloads") for host in hosts]
    text = as_text(diagnosed(cluster, *findings), cluster, show="diagnosis")
    assert text.startswith(f"\nDo not reboot {', '.join(hosts)} yet")
    assert ("\ncluster: would not come back: no " in text, "cluster would come back" in text) == (True, False)


def test_a_bad_answer_without_a_finding_does_not_begin_with_no_problems():
    cluster = limited(HEALTHY, "m1", "m2")
    assert "No problems" not in as_text(diagnosed(cluster), cluster, show="diagnosis")


@pytest.mark.parametrize("code", ["host.filesystem_corrupted", "host.disk_failing", "boot.firewall_closes"])
def test_a_risk_that_no_boot_has_survived_is_not_proven(tmp_path, code):
    cluster = limited(HEALTHY, "w1")
    report.save(tmp_path, diagnosed(cluster, fails("w1", code, "warning")), cluster, would=0, done=(), run_id="r")
    data = json.loads((tmp_path / "report.json").read_text())
    assert (data["state"], data["reboot"]["state"], bool(data["ending"])) == ("not_proven", "at_risk", True)


@pytest.mark.parametrize(
    ("about", "code"),
    [
        ({"creationTimestamp": "2020-01-01T00:00:00Z"}, 0),
        ({"creationTimestamp": "2022-01-01T00:00:00Z"}, 2),
        ({"creationTimestamp": "2020-01-01T00:00:00Z", "generation": 2}, 2),
        ({"creationTimestamp": "2020-01-01T00:00:00Z", "managedFields": [{"time": "2022-01-01T00:00:00Z"}]}, 2),
        ({}, 2),
    ],
)
def test_a_pull_at_every_start_is_only_survived_if_it_is_older_than_the_boot(about, code):
    proxy = daemonset("kube-system/kube-proxy", pull="Always")
    proxy["metadata"] |= about
    booted = tuple(replace(node, boot=BootFacts(booted=1609459200)) for node in HEALTHY.nodes)  # in 2021
    cluster = with_objects(replace(HEALTHY, nodes=booted), proxy)
    lines, actual = told(cluster, *(f for f in diagnose(cluster, ("controllers",))[0] if f.code.startswith("cold.")))
    assert (lines[3].startswith("w1: at risk"), lines[3].endswith("last boot)"), actual) == (True, not code, code)
