"""The thresholds of the kubelet that all writers respect, and what a full disk is at any size."""

from dataclasses import replace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.scheduling.eviction import thresholds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Freeable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.reclaimable import Candidate
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents

GIB = 1 << 30


def with_disk(size, free, files=(), **inodes):
    cluster = captured("current", "healthy")
    root = next(disk for disk in cluster.node("w1").host.disks if disk.mount == "/")
    disk = replace(root, size=size, free=free, fstype="xfs", **inodes)
    kinds = (Freeable(mount="/", rung="rotated", size=sum(file.size for file in files), files=len(files)),)
    return changed(cluster, "w1", "host", disks=(disk,), candidates=tuple(files), freeable=kinds)


def records(count, size):
    paths = (f"/var/log/payments/transactions.log.{20260100 + day}.gz" for day in range(count))
    return [Candidate(mount="/", rung="rotated", size=size, written=day, path=path) for day, path in enumerate(paths)]


def planned(cluster):
    """Return the files that go unasked, and the consent that is asked for."""
    diagnosis = diagnosed(cluster)
    files = [line for step in diagnosis.steps if step.kind == "disk_space" for line in step.args["files"]]
    return files, "".join(no.consent for no in diagnosis.refusals if no.kind == "disk_space")


@pytest.mark.parametrize(
    ("evictions", "free"),
    [
        ((), [10, 15]),
        (("evictionHard nodefs 20%",), [20]),
        (("evictionHard nodefs 0%", "evictionHard imagefs 100%"), [0, 0]),
        (("evictionSoft imagefs 30Gi",), [10, 15, 30]),
        (("evictionHard nodefs memory.available<1Gi,nodefs.available<5%,imagefs.available<7Gi",), [5, 7]),
    ],
)
def test_the_thresholds_are_those_of_the_kubelet(evictions, free):
    node = changed(with_disk(100 * GIB, 50 * GIB), "w1", "kubelet", evictions=evictions).node("w1")
    assert [threshold.free / GIB for threshold in thresholds(node)] == free


def test_records_are_asked_for_while_writes_succeed():
    cluster = with_disk(2000 * GIB, 38 * GIB, records(30, 6 * GIB))
    assert planned(cluster) == ([], "host.delete_files")


def test_records_that_cannot_help_are_not_even_asked_for():
    assert planned(with_disk(2000 * GIB, 38 * GIB, records(20, GIB))) == ([], "")


@pytest.mark.parametrize("each", [GIB, 20 * GIB, 60 * GIB])
def test_a_large_full_disk_only_gets_room_to_write(each):
    assert len(planned(with_disk(4000 * GIB, 0, records(30, each)))[0]) <= 2


def test_with_the_consent_a_large_full_disk_is_freed_at_once():
    cluster = with_consents(with_disk(4000 * GIB, 0, records(30, 20 * GIB)), ["host.delete_files"])
    assert len(planned(cluster)[0]) > 20


@pytest.mark.parametrize("size", [8, 40, 100])
def test_the_logs_that_have_filled_a_usual_disk_go_unasked(size):
    files, consent = planned(with_disk(size * GIB, 0, records(size, GIB // 2)))
    assert consent == ""
    assert len(files) * GIB // 2 > size * GIB // 10


@pytest.mark.parametrize(("free", "severity"), [(4_000_000, "warning"), (10, "critical")])
def test_inodes_are_counted_too(free, severity):
    cluster = with_disk(4000 * GIB, 900 * GIB, inodes=268_000_000, inodes_free=free)
    assert [f.severity for f in diagnosed(cluster).findings if f.code == "host.inodes_exhausted"] == [severity]
