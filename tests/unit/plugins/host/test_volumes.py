"""Which mount carries the data of a pod, from the records of each runtime, and what is found if it is missing."""

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.volumes import DISK, LOST_DISK, ROOT, SECRET, Site, kubelet_off, today

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.node_volumes import (
    NodeVolume,
    read_node_volumes,
)

UNMOUNTED, WRONG = "host.volume_unmounted", "host.volume_on_wrong_disk"
PGDATA = NodeVolume("pgdata", "/mnt/pgdata", "store/data", ("w1",))
FAILED_UNIT = "mnt-pgdata.mount loaded failed failed /mnt/pgdata"


@pytest.fixture
def site(tmp_path, shell):
    return Site(tmp_path, shell)


def found(cluster):
    findings = [f for f in diagnose(cluster, ["host"])[0] if f.code in (UNMOUNTED, WRONG)]
    assert all(f.severity == "critical" and f.host == "w1" for f in findings)
    return {f.code: f.summary for f in findings}


def doubt(cluster):
    outcomes = diagnose(cluster, ["host"])[1]
    return " ".join(o.why for o in outcomes if (o.code, o.host, o.state) == (UNMOUNTED, "w1", "could_not_tell"))


def with_api(cluster, *volumes):
    return changed(cluster, "m1", "controllers", volumes=volumes)


@pytest.mark.parametrize("runtime", ["containerd", "docker", "crio"])
def test_after_a_boot_the_records_of_the_runtime_have_a_host_path(tmp_path, shell, runtime):
    site = (
        Site(tmp_path, shell, runtime).pod(path="/mnt/pgdata/base").pod("store/reader", path="/mnt/pgdata", read_only=1)
    )
    site.fstab = LOST_DISK
    summary = found(site.on(kubelet_off(today())))[UNMOUNTED]
    assert summary.startswith("the volume /mnt/pgdata/base of store/db-0 is on /mnt/pgdata, which is not mounted:")
    assert SECRET not in site.said


@pytest.mark.parametrize("runtime", ["containerd", "docker", "crio"])
def test_a_disk_that_came_after_its_pod(tmp_path, shell, runtime):
    site = Site(tmp_path, shell, runtime).pod(path="/mnt/pgdata/base", runs=(ROOT, "/mnt/pgdata/base"))
    assert found(site.on(today())) == {}
    assert "/mnt/pgdata was mounted over it" in found(site.mount("/mnt/pgdata").on(today()))[WRONG]


@pytest.mark.parametrize(
    ("pod", "mounts"),
    [
        ({"local": "pgdata", "runs": (ROOT, "/mnt/pgdata")}, [("/mnt/pgdata",)]),
        ({"local": "pgdata", "runs": (ROOT, "/mnt/pgdata")}, [("/mnt",)]),
        ({"local": "pgdata", "runs": (ROOT, "/mnt/pgdata")}, [("/mnt/pgdata", ROOT, "/srv/pgdisk")]),
        ({"local": "pgdata", "runs": (DISK, "/")}, [("/mnt/pgdata",), ("/mnt", "8:32")]),
        ({"subpath": "data", "runs": (ROOT, "/mnt/pgdata/base")}, [("/mnt/pgdata",)]),
        ({"path": "/mnt/my data", "runs": (ROOT, r"/mnt/my\040data")}, [("/mnt/my data",)]),
    ],
)
def test_other_ways_to_cover_a_volume(site, pod, mounts):
    for mount in mounts:
        site.mount(*mount)
    assert "of store/db-0 is in use on the wrong disk" in found(site.pod(**pod).on(today()))[WRONG]


@pytest.mark.parametrize(
    ("runs", "words"), [((ROOT, "/mnt/pgdata"), "on the wrong disk, because"), ((DISK, "/"), "is no longer mounted")]
)
def test_a_pod_runs_while_its_mount_is_missing(site, runs, words):
    site.fstab = LOST_DISK
    said = found(site.pod(path="/mnt/pgdata", runs=runs).on(today()))
    assert list(said) == [WRONG]
    assert words in said[WRONG]


def test_the_path_of_a_local_volume_comes_from_the_log_or_the_api(site):
    site.fstab = LOST_DISK
    cluster = site.pod(local="pgdata").on(kubelet_off(today()))
    assert found(cluster) == {}
    assert "the volume pgdata of store/db-0 may be on /mnt/pgdata" in doubt(cluster)
    certain = "the volume pgdata (/mnt/pgdata) of store/db-0 is on /mnt/pgdata"
    assert certain in found(with_api(cluster, PGDATA))[UNMOUNTED]
    assert found(with_api(cluster, PGDATA._replace(path="/srv/pgdata"))) == {}
    assert certain in found(site.logged("pgdata", "/mnt/pgdata").logged("pgdata", "/old").on(cluster))[UNMOUNTED]


def test_a_drained_node_has_no_record_of_its_volume(site):
    site.fstab = LOST_DISK
    cluster = site.on(today())
    assert "of the pod that claims store/data" in found(with_api(cluster, PGDATA))[UNMOUNTED]
    assert found(with_api(cluster, PGDATA._replace(nodes=("w2",)))) == {}


@pytest.mark.parametrize(
    ("pod", "fstab", "units", "words"),
    [
        ({"path": "/mnt/pgdata"}, "", FAILED_UNIT, "is on /mnt/pgdata"),
        ({"path": "/mnt/pgdata"}, "/dev/mapper/secret /mnt/pgdata/ ext4 noauto", "", "is on /mnt/pgdata"),
        ({"path": "/mnt"}, LOST_DISK, "", "is on /mnt/pgdata"),
        ({"path": "/mnt/my data"}, r"/dev/sdb /mnt/my\040data xfs nofail", "", "is on /mnt/my data"),
        ({"path": "/mnt/pgdata", "static": True}, LOST_DISK, "", "is on /mnt/pgdata"),
        ({"path": "/mnt/pgdata", "container": "etcd"}, LOST_DISK, "", "is on /mnt/pgdata"),
    ],
)
def test_other_missing_mounts(site, pod, fstab, units, words):
    site.fstab, site.units = fstab, units
    assert words in found(site.pod(**pod).on(kubelet_off(today())))[UNMOUNTED]


def test_a_bind_mount_of_the_directory_below_a_missing_mount(site):
    site.fstab = LOST_DISK
    site.mount("/var/lib/pg", ROOT, "/mnt/pgdata/base").pod(path="/var/lib/pg")
    assert "is on /mnt/pgdata" in found(site.on(kubelet_off(today())))[UNMOUNTED]


def test_links_that_lead_into_a_missing_mount(site, tmp_path):
    (tmp_path / "srv").mkdir()
    (tmp_path / "srv/one").symlink_to("../srv/two")
    (tmp_path / "srv/two").symlink_to("/mnt/pgdata/base")
    (tmp_path / "srv/loop").symlink_to("loop")
    site.fstab = LOST_DISK
    cluster = site.pod(path=f"{tmp_path}/srv/one/db").pod("a/b", path=f"{tmp_path}/srv/loop").on(kubelet_off(today()))
    summary = found(with_api(cluster, PGDATA._replace(path="/srv/two/other")))[UNMOUNTED]
    assert "(/mnt/pgdata/base/db) of store/db-0 is on /mnt/pgdata" in summary
    assert "pgdata (/mnt/pgdata/base/other)" in summary


@pytest.mark.parametrize(
    ("pod", "fstab", "units", "mounts"),
    [
        ({"path": "/mnt/pgdata2"}, LOST_DISK, "", []),
        ({"path": "/mnt/pgdata", "deleted": True}, LOST_DISK, "", []),
        ({"path": "/"}, LOST_DISK, "", []),
        ({"path": "/var/lib"}, "/dev/sdb /var/lib/old xfs nofail", "", []),
        ({"path": "/opt/cni/bin"}, "/dev/sdb /opt xfs nofail", "", []),
        ({"path": "/run/xtables.lock"}, LOST_DISK, "", []),
        ({"name": "kube-system/etcd-w1", "path": "/mnt/pgdata", "container": "etcd"}, LOST_DISK, "", []),
        ({"path": "/mnt/pgdata"}, LOST_DISK, "", [("/mnt/pgdata",)]),
        ({"path": "/mnt"}, "/dev/sdc /mnt/usb vfat noauto", "", []),
        ({"local": "pgdata"}, "/dev/sr0 /media/cdrom udf,iso9660 noauto\n/dev/sdc /mnt/usb vfat noauto", "", []),
        ({"local": "pgdata"}, "", "tmp.mount loaded inactive dead\nvar-lib-machines.mount loaded inactive dead", []),
        ({"path": "/mnt/pgdata/x"}, "", FAILED_UNIT, [("/mnt/pgdata", "0:40", "/", "autofs")]),
        ({"local": "pgdata"}, "", FAILED_UNIT, [("/mnt/pgdata", "0:40", "/", "autofs")]),
        ({"local": "pgdata", "runs": (DISK, "/")}, "/dev/sdc /mnt/other xfs nofail", "", [("/mnt/pgdata",)]),
        ({"local": "pgdata", "runs": (ROOT, "/srv/pg")}, "", "", [("/mnt/pgdata", ROOT, "/srv/pg")]),
        ({"path": "/mnt/pgdata", "runs": (ROOT, "/mnt/pgdata")}, "", "", [("/mnt/pgdata", ROOT, "/mnt/pgdata")]),
        ({"path": "/mnt/pgdata", "runs": (ROOT, "/mnt/pgdata")}, "/dev/sdb /mnt/pgdata xfs noauto", "", []),
        ({"path": "/mnt/nfs/a", "runs": ("0:50", "/")}, "", "", [("/mnt/nfs", "0:50", "/", "nfs4")]),
        ({"path": "/mnt", "runs": (ROOT, "/mnt")}, "", "", [("/mnt/usb",)]),
        ({"subpath": "csi", "runs": ("8:48", "/db")}, LOST_DISK, "", []),
    ],
)
def test_no_false_alarm(site, pod, fstab, units, mounts):
    site.fstab, site.units = fstab, units
    for mount in mounts:
        site.mount(*mount)
    assert found(site.pod(**pod).on(kubelet_off(today()))) == {}


def test_a_missing_mount_without_data_of_a_pod_stays_a_warning(site):
    site.fstab = LOST_DISK
    findings = diagnose(site.pod(path="/srv/data").on(today()), ["host"])[0]
    assert [(f.code, f.severity) for f in findings] == [("host.mount_missing", "warning")]


def test_a_volume_without_a_path_on_a_ready_node_is_unknown(site):
    site.fstab = LOST_DISK
    outcomes = diagnose(site.pod(local="pgdata").on(today()), ["host"])[1]
    assert [o.state for o in outcomes if (o.code, o.host) == (UNMOUNTED, "w1")] == ["could_not_tell"]


def test_only_bound_directories_of_nodes_leave_the_master(shell):
    affinity = '"nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[{"values":["w1"]}]}]}}'
    rows = [
        f'{{"cells":[],"object":{{"metadata":{{"name":"{name}"}},"spec":{{{source},{affinity},'
        f'"claimRef":{{"namespace":"store","name":"data"}}}},"status":{{"phase":"{phase}"}}}}}}'
        for name, source, phase in (
            ("pgdata", '"local":{"path":"/mnt/pgdata"}', "Bound"),
            ("old", '"hostPath":{"path":"/mnt/old"}', "Released"),
            ("far", f'"csi":{{"volumeHandle":"{SECRET}"}}', "Bound"),
        )
    ]
    listing = "\n".join((*rows, "@code=200"))
    said = probe_section(shell, f"kr_list() {{ echo '{listing}'; }}; kr_out v kr_node_volumes conf").text("v")
    assert read_node_volumes(said) == (PGDATA,)
    assert "far" not in said


@pytest.mark.parametrize("pod", [{"subpath": "data"}, {"path": "/mnt/pgdata", "unrecorded": True}])
def test_a_host_path_that_the_node_has_lost_is_unknown(site, pod):
    site.fstab = LOST_DISK
    assert "of store/db-0 may be on /mnt/pgdata" in doubt(site.pod(**pod).on(kubelet_off(today())))


@pytest.mark.parametrize("has_data", [False, True])
def test_an_empty_local_volume_is_only_a_hint(site, tmp_path, has_data):
    disk = tmp_path / "disk"
    disk.mkdir()
    if has_data:
        (disk / ".orders").touch()
    cluster = site.logged("pgdata", str(disk)).pod(local="pgdata").on(kubelet_off(today()))
    assert found(cluster) == {}
    assert ("pgdata (/disk) of store/db-0 is empty" in doubt(cluster)) is not has_data
    assert doubt(site.on(today())) == ""
