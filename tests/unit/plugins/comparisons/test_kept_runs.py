"""Each run keeps its report, and a failing cluster is compared with its last healthy run and with working nodes."""

from __future__ import annotations

import json
import os
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.compared import compared

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.comparisons.keeping import keep
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.comparisons.kept_runs import (
    FOLDER,
    healthy_file,
    read_healthy,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.inquiry import clues_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import kernel
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.logs.messages import Message, Messages
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Node

ROUTES, MOUNTS = {"default": "via 10.77.0.1 dev eth0"}, {"/": "ext4 rw", "/srv/data": "xfs rw"}
HOOK = Webhook("validatingwebhookconfigurations/a", 0, "check.example.org", False, "a/b", ("pods",), False, True)


def with_kernel(cluster, *hosts, **facts):
    for host in hosts:
        cluster = changed(cluster, host, "host", kernel=replace(cluster.node(host).host.kernel, **facts))
    return cluster


HEALTHY = with_kernel(captured("current", "healthy"), "m1", "m2", "m3", "w1", routes=ROUTES, mounts=MOUNTS)
WELL = Diagnosis((), (), (), ())


def run(directory, cluster=HEALTHY, diagnosis=WELL, number=0):
    return keep(Report(diagnosis, cluster, "diagnosis", f"20270101T00{number:04}Z-0123abcd"), directory)


def clues(directory, cluster, error=""):
    cluster = replace(cluster, last_healthy=read_healthy(directory, cluster))
    found = clues_of(cluster, Finding("kubelet.pods_stuck", "w1", "critical", "", quoted=(error,)))
    assert not [text for text in found.untried if "itself failed" in text]
    return tuple([f"{part.name} {part.result}" for part in parts] for parts in (found.failing, found.differences))


def test_each_run_keeps_its_own_private_report_and_says_where(tmp_path):
    sentences = [run(tmp_path, diagnosis=diagnosed(HEALTHY), number=number) for number in range(2)]
    for number, sentence in enumerate(sentences):
        name = f"20270101T00{number:04}Z-0123abcd"
        assert f"{FOLDER}/{name}" in sentence
        assert json.loads((tmp_path / FOLDER / name / "report.json").read_text())["run"] == name
    assert {path.stat().st_mode & 0o777 for path in tmp_path.rglob("*")} == {0o600, 0o700}
    assert healthy_file(tmp_path, HEALTHY).is_file()


def test_the_folder_is_bounded_and_other_files_stay(tmp_path):
    for number in range(40):
        (own := tmp_path / FOLDER / f"20260101T00{number:04}Z-0123abcd").mkdir(parents=True)
        (own / "report.json").touch()
        (own.parent / f"healthy-{number:016x}.json").touch()
    (notes := tmp_path / FOLDER / "20260101T000000Z-0123abcd/notes.txt").touch()
    (tmp_path / FOLDER / "20250101T000000Z-0123abcd").symlink_to(tmp_path)
    (tmp_path / "report.json").touch()
    run(tmp_path)
    runs = {path.parent for path in (tmp_path / FOLDER).glob("*/report.json") if not path.parent.is_symlink()}
    assert notes.parent in runs
    assert len(runs - {notes.parent}) == 30
    assert len(list((tmp_path / FOLDER).glob("healthy-*"))) == 10
    assert notes.exists()
    assert (tmp_path / "report.json").exists()
    assert healthy_file(tmp_path, HEALTHY).exists()


def test_runs_that_are_newer_than_the_clock_push_out_neither_this_run_nor_the_last(tmp_path):
    for number in range(40):
        (own := tmp_path / FOLDER / f"21000101T00{number:04}Z-0123abcd").mkdir(parents=True)
        (own / "report.json").touch()
        (traits := own.parent / f"healthy-{number:016x}.json").touch()
        os.utime(traits, (4102444800, 4102444800))
    run(tmp_path, number=1)
    run(tmp_path, number=2)
    kept = sorted(path.parent.name for path in (tmp_path / FOLDER).glob("*/report.json"))
    assert kept[:2] == ["20270101T000001Z-0123abcd", "20270101T000002Z-0123abcd"]
    assert kept[-1] == "21000101T000039Z-0123abcd"
    assert len(kept) == 30
    assert healthy_file(tmp_path, HEALTHY).exists()


def test_an_old_run_whose_report_somebody_has_edited_stays_whole(tmp_path):
    run(tmp_path, number=1)
    edited = tmp_path / FOLDER / "20270101T000001Z-0123abcd"
    (edited / "report.md").write_text((edited / "report.md").read_text() + "The UPS had failed.\n")
    for number in range(2, 40):
        (tmp_path / FOLDER / f"20270101T00{number:04}Z-0123abcd").mkdir()
    run(tmp_path, number=40)
    assert sorted(os.listdir(edited)) == ["report.html", "report.json", "report.md"]


@pytest.mark.parametrize(
    ("cluster", "diagnosis"),
    [
        (HEALTHY, replace(WELL, findings=(Finding("kubelet.down", "w1", "critical", "down"),))),
        (replace(HEALTHY, asks_next_boot=True), WELL),
        (replace(HEALTHY, predicted=frozenset({("swap_off", "w1")})), WELL),
    ],
)
def test_only_a_really_healthy_cluster_is_remembered(tmp_path, cluster, diagnosis):
    run(tmp_path, cluster, diagnosis)
    assert not healthy_file(tmp_path, HEALTHY).exists()


def test_a_host_outside_the_limit_keeps_its_traits(tmp_path):
    run(tmp_path)
    run(tmp_path, replace(HEALTHY, nodes=HEALTHY.masters, unseen=(Node("w1", ("workers",)),)))
    assert "w1" in read_healthy(tmp_path, HEALTHY).traits


def test_a_folder_that_cannot_be_written_costs_only_a_warning(tmp_path):
    (tmp_path / FOLDER).touch()
    assert FOLDER not in run(tmp_path)
    assert read_healthy(tmp_path, HEALTHY).why


@pytest.mark.parametrize(
    "content",
    [b"", b"\0" * 99, b"\xff", b"[]", b"null", b"{}", b"[" * 10**5, b'{"traits":{"w1":{"at":1,"views":[]}},"why":""}'],
    ids=range(8),
)
def test_a_damaged_file_is_no_history_and_is_replaced(tmp_path, content):
    run(tmp_path)
    healthy_file(tmp_path, HEALTHY).write_bytes(content)
    assert read_healthy(tmp_path, HEALTHY).traits == {}
    run(tmp_path)
    assert "w1" in read_healthy(tmp_path, HEALTHY).traits


def test_another_cluster_with_the_same_names_has_its_own_history(tmp_path):
    run(tmp_path)
    assert read_healthy(tmp_path, captured("legacy", "healthy")).traits == {}


def test_no_value_of_a_flag_is_kept(tmp_path):
    run(tmp_path, changed(HEALTHY, "m1", "apiserver", flags=("--odd=hunter2",)))
    text = healthy_file(tmp_path, HEALTHY).read_text()
    assert "--odd" in text
    assert "hunter2" not in text


def test_what_is_unchanged_or_unread_is_no_lead(tmp_path):
    run(tmp_path)
    assert clues(tmp_path, HEALTHY) == clues(tmp_path, with_kernel(HEALTHY, "w1", routes=None, mounts=None)) == ([], [])


@pytest.mark.parametrize(
    ("cluster", "error", "start"),
    [
        (
            with_kernel(HEALTHY, "m1", "w1", routes={}),
            "dial tcp 10.96.0.1:443: connect: network is unreachable",
            "the default route on w1, m1 (via 10.77.0.1 dev eth0) is gone since the healthy run of",
        ),
        (
            with_kernel(HEALTHY, "w1", mounts={"/": "ext4 rw"}),
            "stat /srv/data/a: no such file",
            "the mount /srv/data on w1 (xfs rw) is gone",
        ),
        (
            with_kernel(HEALTHY, "w1", mounts={**MOUNTS, "/srv/data": "xfs ro"}),
            "mkdir /srv/data/a: read-only file system",
            "the mount /srv/data on w1 has changed from xfs rw to xfs ro",
        ),
        (
            changed(HEALTHY, "m1", "rbac", webhooks=(HOOK,)),
            'failed calling webhook "check.example.org"',
            "the webhook check.example.org (a/b, Ignore) is new",
        ),
    ],
)
def test_a_change_is_a_lead_until_an_error_points_at_it(tmp_path, cluster, error, start):
    run(tmp_path)
    failing, (lead,) = clues(tmp_path, cluster, "stat /srv/database: no such file")
    assert not failing
    assert lead.startswith(start)
    (cause,), leads = clues(tmp_path, cluster, error)
    assert not leads
    assert cause.startswith(start)


def test_without_a_history_a_node_is_compared_with_working_ones(tmp_path):
    odd = with_kernel(HEALTHY, "w1", routes={"10.0.0.0/8": "dev eth0"}, mounts={**MOUNTS, "/scratch": "xfs rw"})
    failing, leads = clues(tmp_path, with_kernel(odd, "m2", mounts={**MOUNTS, "/own": "xfs rw"}), "/scratch/a is bad")
    assert failing == []
    assert leads == [
        "the default route on w1 is missing, unlike on m1, m2, m3",
        "the mount /scratch on w1 exists, unlike on m1, m2, m3",
    ]
    run(tmp_path, odd)  # so it has worked like that
    assert clues(tmp_path, odd) == ([], [])


@pytest.mark.parametrize(
    ("subject", "row", "error"),
    [
        ("limits", ("fs.mount-max -", "99 used", "100"), "mount shm: no space left on device"),
        ("files", ("containerd /run/lock", "held", None), "flock /run/lock: stale file handle"),
    ],
)
def test_a_recent_line_of_any_log_points_at_a_limit_or_a_file(tmp_path, subject, row, error):
    def counted(last):
        logs = Messages(9000, (Message("containerd", error, last=last),))
        nodes = tuple(replace(node, messages=logs) for node in HEALTHY.nodes)
        return [len(parts) for parts in clues(tmp_path, compared(replace(HEALTHY, nodes=nodes), subject, "w1", row))]

    assert (counted(8990), counted(100)) == ([1, 0], [0, 1])


def test_routes_and_mounts_are_parsed():
    lists = {
        "route": [
            "eth0 00000000 00000000 01004D0A",
            "eth1 00000000 00000000 0100A8C0",
            "cni0 0001F40A 00FFFFFF 00000000",
        ],
        "mount": ["/ /dev/sda1 ext4 rw", "/run/containerd/x overlay overlay rw", "/snap/core/1 /dev/loop0 squashfs ro"],
        "remote": ["/srv/a nfs4 10.0.0.9", "/var/lib/kubelet/pods/1/volumes/a nfs4 10.0.0.9"],
    }
    facts = kernel.parse(Section("host", values={"release": "6.1"}, lists=lists), 0)
    assert facts.routes == {"default": "via 10.77.0.1 dev eth0", "10.244.1.0/24": "dev cni0"}
    assert facts.mounts == {"/": "ext4 rw", "/srv/a": "nfs4"}
