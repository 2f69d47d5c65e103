"""Empty is not missing: only a mount that something expects at a volume's path holds a kubelet or refuses a repair."""

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.volumes import LOST_DISK, ROOT, Site, kubelet_off, today

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.comparisons.last_healthy import (
    LastHealthy,
    Traits,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.placed import (
    Placed,
    StoredClaim,
    StoredPod,
    StoredVolume,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

UNPLUGGED = "/dev/sdc1 /mnt/usb ext4 nofail 0 2"
UID = "00000001-aaaa-4bbb-8ccc-dddddddddddd"


def expired():
    """Return the power-loss incident, in which the API servers are down, with a worker whose kubelet runs."""
    cluster, worker = captured("current", "power-loss"), captured("current", "healthy").node("w1")
    return replace(cluster, nodes=(*cluster.masters, replace(worker, clock_skew=0)))


def steps(cluster):
    return {step.id for step in diagnosed(cluster).steps}


def consents(cluster):
    return {refusal.consent for refusal in diagnosed(cluster).refusals if "volume" in refusal.consent}


def codes(cluster):
    return {finding.code for finding in diagnosed(cluster).findings}


def after_a_run_that_saw(cluster, mounts):
    return replace(cluster, last_healthy=LastHealthy({"w1": Traits(cluster.now, {"mount": mounts})}))


@pytest.mark.parametrize("host", ["w1", "m2"])
@pytest.mark.parametrize("kind", ["hostPath", "hostPath that was deleted", "local"])
def test_an_empty_directory_stops_no_recovery(tmp_path, host, kind):
    inbox = tmp_path / "inbox"
    inbox.mkdir()
    site = Site(tmp_path)
    if kind == "local":
        site.logged("inbox", str(inbox)).pod(local="inbox")
    else:
        site.pod(path=str(inbox) if kind == "hostPath" else f"{inbox}/today")
    cluster = site.on(expired(), host)
    assert steps(cluster) == steps(expired())
    assert codes(cluster) == codes(expired())


def test_an_empty_directory_in_mnt_stops_no_recovery(tmp_path):
    cluster = Site(tmp_path).pod(path="/mnt/inbox").on(expired())
    volumes = replace(cluster.node("w1").host.volumes, bare=("/mnt/inbox",))
    cluster = changed(cluster, "w1", "host", volumes=volumes)
    assert steps(cluster) == steps(expired())
    assert "host.volume_unmounted" not in {outcome.code for outcome in diagnosed(cluster).unknown}


@pytest.mark.parametrize(
    ("mounts", "is_held"),
    [
        ({"/mnt/my\\040data": "ext4 rw"}, True),
        ({"/mnt": "nfs4"}, True),
        ({"/mnt/my\\040data": "fuse.rclone"}, False),  # a pod may make it, and needs the kubelet for that
        ({"/mnt/my\\040data/usb": "vfat rw"}, False),
        ({"/mnt/other": "ext4 rw", "/": "ext4 rw"}, False),
    ],
)
def test_a_mount_that_an_earlier_run_has_seen(tmp_path, mounts, is_held):
    cluster = after_a_run_that_saw(Site(tmp_path).pod(path="/mnt/my data").on(expired()), mounts)
    assert steps(cluster) == ({"kubelet_hold@w1"} if is_held else steps(expired()))


def test_a_mount_that_was_given_up_is_no_finding_once_the_node_works(tmp_path):
    cluster = Site(tmp_path).pod(path="/mnt/pgdata").on(today())
    assert diagnosed(after_a_run_that_saw(cluster, {"/mnt/pgdata": "ext4 rw"})).findings == ()


@pytest.fixture(params=[{"local": "pgdata"}, {"subpath": "data"}, {"path": "/srv/pg", "unrecorded": True}])
def pathless(request, tmp_path):
    """A node with an unplugged disk, and a volume whose path no record of the node has."""
    site = Site(tmp_path).pod(**request.param)
    site.fstab = UNPLUGGED
    return site


def stored(cluster, path, source="etcd"):
    pod = StoredPod("store/db-0", "w1", ("store/data",), ("data",), (path,))
    placed = Placed(
        pods={UID: pod}, claims={"store/data": StoredClaim("", "pgdata")}, volumes={"pgdata": StoredVolume(path)}
    )
    return replace(cluster, volume_paths={source: placed})


def test_a_volume_without_a_path_on_a_master_refuses_nothing(pathless):
    cluster = pathless.on(expired(), "m2")
    assert steps(cluster) == steps(expired())
    assert "host.volume_unmounted" not in codes(cluster)


def test_a_volume_without_a_path_beside_running_pods_refuses_nothing(pathless):
    cluster = pathless.pod("shop/web", path="/srv/web", runs=(ROOT, "/srv/web")).on(expired())
    assert steps(cluster) == steps(expired())


def test_the_files_of_etcd_tell_the_path(pathless):
    cluster = pathless.on(expired())
    assert steps(stored(cluster, "/srv/pg")) == steps(expired())
    assert steps(stored(cluster, "/mnt/usb/pg")) == {"kubelet_hold@w1"}
    assert consents(stored(pathless.on(expired(), "m2"), "/mnt/usb/pg"))


def test_an_idle_worker_waits_without_a_question_until_an_api_server_tells_the_path(pathless):
    cluster = pathless.on(expired())
    assert steps(cluster) == {"kubelet_hold@w1"}
    assert [f.severity for f in diagnosed(cluster).findings if f.code == "kubelet.start_unsafe"] == ["warning"]
    held = pathless.on(kubelet_off(expired()))
    assert "certs_renew@m1" in steps(held)
    assert "kubelet_start@w1" not in steps(held)
    assert consents(held) == set()


def test_the_hold_ends_when_an_api_server_answers(pathless):
    cluster = pathless.on(kubelet_off(today()))
    assert steps(stored(cluster, "/srv/pg", "api")) == {"kubelet_start@w1"}
    assert steps(stored(cluster, "/mnt/usb/pg", "api")) == set()


def test_a_hold_that_has_failed_does_not_stop_the_recovery_for_a_guess(pathless):
    cluster = replace(pathless.on(expired()), attempts={("kubelet_hold", "w1"): "failed"})
    assert "certs_renew@m1" in steps(cluster)


def test_a_missing_disk_is_still_held(tmp_path):
    site = Site(tmp_path).pod(path="/mnt/pgdata")
    site.fstab = LOST_DISK
    assert steps(site.on(expired())) == {"kubelet_hold@w1"}


@pytest.mark.parametrize("automount", ["/net", "/net/files"])
def test_an_automount_that_an_earlier_run_has_seen_is_not_missing(tmp_path, automount):
    site = Site(tmp_path).mount(automount, "0:50", fstype="autofs").pod(path="/net/files/shop/orders")
    cluster = after_a_run_that_saw(site.on(expired()), {"/net/files/shop": "nfs4"})
    assert steps(cluster) == steps(expired())


def test_a_list_that_was_not_read_does_not_end_the_hold(pathless):
    unread = {"api": Placed("timed out"), "etcd": Placed("no host has data of etcd")}
    held = replace(pathless.on(kubelet_off(today())), volume_paths=unread)
    assert steps(held) == set()
    assert steps(replace(held, volume_paths={**unread, "api": Placed()})) == {"kubelet_start@w1"}
    assert steps(replace(pathless.on(today()), volume_paths=unread)) == set()
