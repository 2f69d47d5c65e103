"""No step lets a pod start whose volume is not on its mount, unless a consent names the volume."""

from collections import defaultdict
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.next_boot import answer, changes, lab, with_boot, with_files
from builders.volumes import DISK, LOST_DISK, ROOT, Site, kubelet_off, today

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.derivation import after_boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot.boot import Mount
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.guards.volume_gate import check_volumes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.forecast import before_run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

CONSENT = "volume.wrong_disk=w1:/mnt/pgdata"
# A repair that declares nothing.
FUTURE = registry.StepKind("future", "host", 0, lambda *_: registry.Planned(""), undo=registry.Undoing("needless"))


@pytest.fixture
def lost(tmp_path):
    site = Site(tmp_path).pod(path="/mnt/pgdata")
    site.fstab = LOST_DISK
    return site


def planned(cluster):
    diagnosis = diagnosed(cluster)
    return {step.id for step in diagnosis.steps}, {f"{no.kind}@{no.host}": no for no in diagnosis.refusals}


def asks(cluster, kind, host, severity="critical"):
    """Return the consent that the gate asks of a step, "later", or ""."""
    registry.load()
    kind = registry.KINDS[kind] if isinstance(kind, str) else kind
    try:
        check_volumes(kind, cluster.node(host), cluster, (Finding("x.y", host, severity, ""),), defaultdict(str))
    except registry.Refuse as no:
        return no.consent or "later"
    return ""


def disabled(cluster):
    units = cluster.node("w1").host.units
    units = tuple(replace(unit, enabled="disabled") if unit.name == "kubelet" else unit for unit in units)
    return changed(changed(cluster, "w1", "host", units=units), "w1", "kubelet", enabled="disabled")


def expired():
    """Return the power-loss incident, in which the API servers are down, with a worker whose kubelet runs."""
    cluster, worker = captured("current", "power-loss"), captured("current", "healthy").node("w1")
    return replace(cluster, nodes=(*cluster.masters, replace(worker, clock_skew=0)))


def test_a_stopped_kubelet_is_neither_started_nor_enabled(lost):
    cluster = lost.on(disabled(kubelet_off(today())))
    steps, refused = planned(cluster)
    assert steps == set()
    assert refused["kubelet_start@w1"].consent == refused["service_start@w1"].consent == CONSENT
    assert "store/db-0" in refused["kubelet_start@w1"].reason
    assert planned(with_consents(cluster, ["volume.wrong_disk=w2:/mnt/pgdata"]))[0] == set()
    assert planned(with_consents(cluster, [CONSENT]))[0] == {"kubelet_start@w1", "service_start@w1"}


def test_each_volume_needs_its_consent(lost):
    cluster = lost.pod("store/web", path="/mnt/pgdata/my files").on(kubelet_off(today()))
    second = "volume.wrong_disk=w1:/mnt/pgdata/my?files"
    assert asks(cluster, "kubelet_start", "w1") == f"{CONSENT} {second}"
    assert asks(cluster.allowing(frozenset([CONSENT])), "kubelet_start", "w1") == second


@pytest.mark.parametrize("kind", [FUTURE, "runtime_start", "kubelet_credential", "node_rebuild", "image_copy"])
def test_any_step_on_the_node_is_taken_to_start_pods(lost, kind):
    assert asks(lost.on(kubelet_off(today())), kind, "w1") == CONSENT


@pytest.mark.parametrize(("kind", "host"), [("disk_space", "w1"), (FUTURE, "m1"), ("object_change", "m1")])
def test_while_the_kubelet_is_off_other_steps_start_nothing(lost, kind, host):
    assert asks(lost.on(kubelet_off(today())), kind, host) == ""


def test_a_worker_is_held_before_the_api_server_comes_back(lost):
    cluster = lost.on(expired())
    steps, refused = planned(cluster)
    assert steps == {"kubelet_hold@w1"}
    assert refused["certs_renew@m1"].later
    usual = {step.id for step in before_run(diagnosed(expired()), expired()).steps}
    forecast = before_run(diagnosed(cluster), cluster)
    assert {step.id for step in forecast.steps} == {"kubelet_hold@w1", *usual}
    assert not any(no.consent for no in forecast.refusals)
    assert planned(with_consents(cluster, [CONSENT]))[0] == planned(expired())[0]


@pytest.mark.parametrize(("state", "consent"), [("done", ""), ("failed", CONSENT)])
def test_after_the_hold(lost, state, consent):
    assert asks(replace(lost.on(expired()), attempts={("kubelet_hold", "w1"): state}), "certs_renew", "m1") == consent


def test_a_worker_whose_other_pods_run_is_not_held(lost):
    steps, refused = planned(lost.pod("shop/web", path="/srv/web", runs=(ROOT, "/srv/web")).on(expired()))
    assert steps == set()
    assert refused["certs_renew@m1"].consent == CONSENT


def test_a_control_plane_node_is_not_held(lost):
    steps, refused = planned(lost.on(expired(), "m2"))
    assert steps == set()
    assert refused["certs_renew@m1"].consent == CONSENT.replace("w1", "m2")


def test_a_mount_without_data_of_a_pod_stops_no_recovery(tmp_path):
    site = Site(tmp_path).pod(path="/srv/data")
    site.fstab = LOST_DISK
    assert planned(site.on(expired()))[0] == planned(expired())[0]


@pytest.mark.parametrize(
    ("kind", "host", "severity", "consent"),
    [
        ("object_change", "m1", "warning", CONSENT),  # such as an uncordon
        ("etcd_quorum_restore", "m1", "warning", CONSENT),
        ("controller_restart", "m1", "critical", CONSENT),
        ("kubelet_credential", "w1", "warning", CONSENT),
        ("certs_renew", "m1", "warning", ""),
        ("etcd_member_replace", "m1", "critical", ""),
        ("ip_forward", "w1", "warning", ""),
    ],
)
def test_on_a_ready_node_the_pod_waits_for_something_else(lost, kind, host, severity, consent):
    cluster = lost.pod("kube-system/proxy", path="/run/x", runs=(ROOT, "/run/x")).on(today())
    assert asks(cluster, kind, host, severity) == consent


@pytest.mark.parametrize(
    ("kind", "host", "consent"), [("runtime_start", "w1", CONSENT), ("disk_space", "w1", ""), (FUTURE, "m1", "")]
)
def test_a_pod_on_the_wrong_disk_is_not_restarted(tmp_path, kind, host, consent):
    site = Site(tmp_path).pod(path="/mnt/pgdata", runs=(ROOT, "/mnt/pgdata")).mount("/mnt/pgdata")
    assert asks(site.on(today()), kind, host) == consent


@pytest.fixture
def by_hand(tmp_path):
    return Site(tmp_path / "site").mount("/mnt/pgdata").pod(local="pgdata", runs=(DISK, "/"))


def with_disk(cluster):
    disk = Mount("/mnt/pgdata", DISK, "/", "ext4", "/dev/sdb", "rw,noatime")
    return with_boot(cluster, mounts=(*cluster.node("w1").boot.mounts, disk))


def test_the_kubelet_is_not_enabled_for_a_boot_that_lacks_the_disk(by_hand):
    assert planned(by_hand.on(disabled(today())))[1]["service_start@w1"].consent == "volume.wrong_disk=w1:pgdata"
    assert "enable" not in changes(by_hand.on(disabled(with_disk(lab())))).partition("this may start a pod")[0]
    by_hand.fstab = "/dev/sdb /mnt/pgdata ext4 defaults"
    assert planned(by_hand.on(disabled(today())))[0] == {"service_start@w1"}


def test_a_disk_that_was_mounted_by_hand_does_not_come_back(by_hand):
    assert diagnosed(by_hand.on(today())).findings == ()
    (line,) = set(answer(by_hand.on(with_disk(lab())))) - set(answer(lab()))
    assert line.startswith("critical boot.volume_lost: the volume pgdata (/mnt/pgdata) of store/db-0 is on /mnt/pgdata")


@pytest.mark.parametrize(("source", "comes_back"), [("/srv/disk.img", True), ("UUID=6d1c0f0e", False)])
def test_a_line_in_fstab_counts_if_it_mounts(by_hand, tmp_path, source, comes_back):
    by_hand.fstab = f"{'none' if comes_back else source} /mnt/pgdata {'zfs' if comes_back else 'ext4'} nofail 0 2"
    cluster = by_hand.on(with_disk(with_files(tmp_path / "boot", {"/etc/fstab": by_hand.fstab})))
    assert any("boot.volume_lost" in line for line in answer(cluster)) is not comes_back


def test_the_line_for_the_disk_needs_no_consent_for_its_volume(by_hand):
    cluster = with_boot(
        by_hand.on(with_disk(lab())), lists={"device": ("/dev/sdb /dev/sdb  disk sata block:scsi:pci",)}
    )
    (refusal,) = (no for no in diagnosed(after_boot(cluster)).refusals if no.host == "w1")
    assert refusal.consent == "boot.edit"
    assert {"+ /dev/sdb /mnt/pgdata ext4 noatime,nofail 0 0", "+ RequiresMountsFor=/mnt/pgdata"} <= set(refusal.diff)


@pytest.mark.parametrize(
    ("value", "is_valid"), [("w1:pgdata", True), ("m1:/mnt/a:b", True), ("w2:pgdata", False), ("pgdata", False)]
)
def test_the_consent_names_a_host_and_a_volume(value, is_valid):
    errors = problems({"masters": ["m1"], "workers": ["w1"]}, [f"volume.wrong_disk={value}"], "2.18.0")
    assert any("write volume.wrong_disk=HOST:VOLUME" in error for error in errors) is not is_valid


def test_the_next_step_is_the_mount_and_not_the_consent(lost):
    cluster = lost.on(kubelet_off(today()))
    first = next_steps(diagnosed(cluster), cluster, again=("kuberevive", "recover"))[0]
    assert "by hand: attach the disk of /mnt/pgdata, and mount it" in first.text
    assert first.command == ("lsblk -f; findmnt --fstab --mountpoint /mnt/pgdata",)
