"""What a power cut leaves of applications: which finding and step follow, and which sites are left alone."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest
from builders.applications import DAY, NOW, Site, booted, crash_loop, crashing, quiet_cluster, silenced, waiting
from builders.captured import changed
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.pki.stored_tokens import secrets_to_test
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.runtime.layers import suspects
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import applications as facts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Unfinished
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.kernel import SilentMount
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.stored_tokens import StoredTokens
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.layers import (
    DamagedFiles,
    ImageDamage,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.volumes.volume_state import VolumeState
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

CONSENTS = frozenset(("runtime.layer_damaged", "workload.pod_failed", "node.volume_stuck", "pki.stored_token_rejected"))


def roots(cluster):
    return [(f.id, f.severity) for f in diagnose(cluster)[0] if not f.cause]


def decided(cluster):
    """The steps and the refusals with all consents. Without them, there is no step."""
    assert plan(cluster, diagnose(cluster)[0])[0] == ()
    allowed = cluster.allowing(CONSENTS)
    return plan(allowed, diagnose(allowed)[0])


def after_a_boot():
    site = Site()
    site.boots["w1"] = [booted(90 * DAY), booted(600)]
    return site


# Images


def crashing_web(damage):
    pod = {**crashing([DAY, *crash_loop(590)]), "log": ["exec /web: exec format error"]}
    cluster = after_a_boot().workload("Deployment", "shop/web", pod).read()
    return replace(cluster, image_damage={("w1", "web:1"): damage})


def test_a_damaged_layer_is_the_root_cause_and_is_restored():
    cluster = crashing_web(ImageDamage((DamagedFiles("/8/fs", ("web",), source="/blob"),)))
    assert roots(cluster) == [("runtime.layer_damaged@w1", "critical")]
    ((step,), __) = decided(cluster)
    assert (step.kind, step.args["damaged"], step.args["lost"]) == ("layer_restore", ["web:1"], [])


@pytest.mark.parametrize("compared", [ImageDamage(), ImageDamage(unread="no copy")])
def test_the_error_alone_blames_no_layer(compared):
    assert decided(crashing_web(compared)) == ((), ())


def test_without_a_whole_copy_nobody_is_asked():
    cluster = crashing_web(ImageDamage((DamagedFiles("/blobs", ("ab",), are_blobs=True),)))
    steps, (refusal,) = plan(cluster, diagnose(cluster)[0])
    assert (steps, refusal.consent, "no whole copy" in refusal.reason) == ((), "", True)


def test_the_images_of_a_rollout_are_not_read():
    pods = (waiting("ContainerCreating", 20), {"unready": 20, "starts": [20]})
    assert suspects(Site().workload("Deployment", "shop/web", *pods, changed=20).read()) == {}


# Pods without a controller


def ended(reason, message="", *, ago=590, site=None, phase="Failed", **more):
    state = {"reason": reason, "message": message}
    pod = {
        "status": reason or "Error",
        "phase": phase,
        "unready": ago,
        "state": state,
        "container": {},
        "starts": [9 * DAY],
    }
    return (site or after_a_boot()).pod("billing/ledger", **pod | more).read()


@pytest.mark.parametrize(
    "cluster",
    [
        lambda: ended("NodeAffinity", "Pod was rejected: Predicate NodeAffinity failed"),
        lambda: ended("NodeAffinity", ago=90 * DAY),  # as on a real node: only the time of its creation is left
        lambda: ended("OutOfnvidia.com/gpu", policy="OnFailure"),
        lambda: ended("Terminated", "Pod was terminated in response to imminent node shutdown.", phase="Succeeded"),
        lambda: ended("Evicted", "The node was low on resource: memory.", site=Site()),
    ],
)
def test_a_pod_that_its_node_has_ended_is_made_again(cluster):
    assert roots(cluster()) == [("workload.pod_failed@m1", "critical")]
    ((step,), __) = decided(cluster())
    assert step.args["uids"] == {"billing/ledger": "pods-billing-ledger"}


@pytest.mark.parametrize(
    "cluster",
    [
        lambda: ended("", policy="Never"),
        lambda: ended("", policy="OnFailure", phase="Succeeded"),
        lambda: ended("DeadlineExceeded", "Pod was active on the node longer than the specified deadline"),
        lambda: ended("Evicted", 'Usage of EmptyDir volume "cache" exceeds the limit "1Gi".'),
        lambda: ended("NodeAffinity", owner="Job", policy="OnFailure"),
        lambda: ended("Evicted", "The node was low on resource: memory.", ago=5 * DAY),
        lambda: ended("OutOfcpu", site=Site(), created=595, starts=[]),
    ],
    ids=["failed", "completed", "deadline", "its own limit", "of a Job", "old", "asks for too much"],
)
def test_other_pods_that_have_ended_are_left_alone(cluster):
    assert "workload.pod_failed@m1" not in dict(roots(cluster()))
    assert decided(cluster()) == ((), ())


def test_a_task_that_may_not_run_twice_is_only_named():
    cluster = ended("NodeAffinity", policy="Never")
    steps, (refusal,) = decided(cluster)
    assert (roots(cluster)[0][0], steps, "restartPolicy" in refusal.reason) == ("workload.pod_failed@m1", (), True)


def test_a_pod_that_a_run_has_only_deleted_is_not_forgotten():
    mark = Unfinished("/var/lib/kuberevive/r/unfinished-pod-billing.ledger.a", "r", "pod-billing.ledger.a")
    cluster = changed(Site().read(), "m2", "host", unfinished=(mark,))
    ((step,), __) = decided(cluster)
    assert (step.host, step.args["marks"]) == ("m2", {"billing/ledger.a": mark.path})


# Volumes

DEVICE = f"/var/lib/kubelet/plugins/kubernetes.io/csi/san/{hashlib.sha256(b'h1').hexdigest()}"
MOUNT = "/var/lib/kubelet/pods/pods-shop-db-0/volumes/kubernetes.io~csi/pv1/mount"
NO_DEVICE = "MountVolume.MountDevice failed: Failed to find device path /dev/xvdba"


def database(on="w1", error="", since=500, cluster=None, pod=None, attachment=None, said=10, **state):
    """db-0 waits on w1, and its volume is attached to `on`, which shows that state."""
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
    events = [("FailedMount", error, said)] * bool(error)
    pod = {**(pod or waiting("ContainerCreating", since)), "created": since, "volumes": volumes, "events": events}
    cluster = after_a_boot().workload("StatefulSet", "shop/db", pod).read(cluster)
    attached = replace(facts.Attachment("csi-1", "pv1", on, True, created=NOW - DAY), **attachment or {})
    known = replace(
        cluster.applications,
        claims={"shop/data": facts.Claim("Bound", "pv1")},
        volumes={"pv1": facts.Volume("san", "h1")},
        attachments=(attached,),
    )
    nodes = [replace(n, volume_state=VolumeState(("pv1",), **state)) if n.name == on else n for n in cluster.nodes]
    return replace(cluster, applications=known, nodes=tuple(nodes))


@pytest.mark.parametrize(("on", "error"), [("w1", NO_DEVICE), ("m2", "")])
def test_an_attachment_that_its_node_does_not_use_is_deleted(on, error):
    cluster = database(on, error, free=("pv1",))
    assert roots(cluster) == [(f"node.attachment_stale@{on}", "critical")]
    assert [(step.kind, step.host) for step in decided(cluster)[0]] == [("volume_attach", on)]


@pytest.mark.parametrize(
    "cluster",
    [
        lambda: database("m2"),
        lambda: database("m2", unread="no answer"),
        lambda: database("m2", free=("pv1",), since=20),
        lambda: database("m2", free=("pv1",), cluster=silenced(quiet_cluster(), "m2", 300)),
        lambda: database("w1", NO_DEVICE, free=("pv1",), attachment={"created": NOW - 70}, said=100),
        lambda: database("w1", 'secret "key" not found', free=("pv1",)),
        lambda: database("w1", torn=("/var/lib/kubelet/pods/old/volumes/kubernetes.io~csi/pv2/vol_data.json",)),
    ],
    ids=[
        "in use",
        "unread",
        "on its way",
        "a silent node",
        "attached anew",
        "another error",
        "the record of another volume",
    ],
)
def test_other_volumes_are_not_touched(cluster):
    allowed = cluster().allowing(CONSENTS)
    assert [step.kind for step in plan(allowed, diagnose(allowed)[0])[0] if step.kind.startswith("volume")] == []


def test_a_restart_of_the_kubelet_by_another_repair_does_not_hide_the_attachment():
    cluster = changed(database("w1", NO_DEVICE, free=("pv1",)), "w1", "kubelet", active_for=5)
    assert "node.attachment_stale@w1" in dict(roots(cluster))


def test_a_deleted_pod_that_has_ended_still_waits_for_the_release_of_its_volume():
    cluster = database(torn=(f"{DEVICE}/vol_data.json",))
    (workload,) = cluster.applications.workloads
    pods = tuple(replace(pod, phase="Succeeded", deleted=NOW - 100) for pod in workload.pods)
    known = replace(cluster.applications, workloads=(replace(workload, pods=pods),))
    assert roots(replace(cluster, applications=known)) == [("kubelet.volume_stuck@w1", "critical")]


def test_a_damaged_record_is_moved_and_the_attachment_is_left_to_kubernetes():
    cluster = database("m2", free=("pv1",), torn=(f"{DEVICE}/vol_data.json",))
    assert roots(cluster) == [("kubelet.volume_stuck@m2", "critical")]
    assert [step.args["records"] for step in decided(cluster)[0]] == [[f"{DEVICE}/vol_data.json"]]


@pytest.mark.parametrize(
    ("fstype", "error", "is_dead"),
    [
        ("fuse.s3fs", "Transport endpoint is not connected", True),
        ("nfs4", "Stale file handle", True),
        ("nfs4", "", False),
        ("xfs", "Input/output error", False),
    ],
)
def test_only_a_dead_mount_is_unmounted(fstype, error, is_dead):
    mounts = (SilentMount(MOUNT, fstype, "", error), SilentMount("/mnt/site", fstype, "", error))
    cluster = changed(database(pod={"unready": 300, "starts": [500]}), "w1", "host", silent_mounts=mounts)
    steps = [(step.args["mounts"], step.args["replaces"]["names"]) for step in decided(cluster)[0]]
    assert steps == ([([MOUNT], ["shop/db-0"])] if is_dead else [])


@pytest.mark.parametrize(
    ("cluster", "words"),
    [
        (lambda: database(error="'fsck' found errors on device /dev/sdb but could not", free=("pv1",)), "on /dev/sdb"),
        (
            lambda: database(error="/dev/sdb already mounted or mount point busy.", held={"sdb": "mpatha"}),
            "sdb (mpatha)",
        ),
        (lambda: database("w9"), "still attached to w9, whose Node object was deleted"),
        (lambda: database("m2", attachment={"deleted": NOW - 400, "detach_error": "no quorum"}), "no quorum"),
    ],
)
def test_what_only_a_person_may_repair_is_named(cluster, words):
    (finding,) = (f for f in diagnose(cluster())[0] if not f.cause)
    assert (finding.code, finding.severity, finding.repair) == ("node.volume_unusable", "critical", "")
    assert words in " ".join((finding.summary, *finding.evidence))


# Tokens


def agent(secret, log):
    pod = {**crashing(crash_loop(590)), "log": [log], "volumes": [{"name": "t", "secret": {"secretName": secret}}]}
    cluster = Site().workload("DaemonSet", "shop/agent", pod).read()
    assert secrets_to_test(cluster) == (f"shop/{secret}",)
    return replace(cluster, stored_tokens=StoredTokens((f"shop/{secret}",), (f"shop/{secret}",)))


@pytest.mark.parametrize(("secret", "log"), [("agent-token", "cannot start"), ("default-token-x7k2p", "Unauthorized")])
def test_a_rejected_token_is_renewed_and_its_pod_replaced(secret, log):
    assert roots(agent(secret, log)) == [("pki.stored_token_rejected@m1", "critical")]
    ((step,), __) = decided(agent(secret, log))
    assert (step.args["secrets"], step.args["replaces"]["names"]) == ([f"shop/{secret}"], ["shop/agent-0"])


def test_a_pod_that_does_not_use_the_token_which_all_pods_get_is_not_replaced():
    cluster = agent("default-token-x7k2p", "no such table")
    assert sorted(roots(cluster)) == [("pki.stored_token_rejected@m1", "warning"), ("workload.down@m1", "critical")]
    assert "replaces" not in decided(cluster)[0][0].args


@pytest.mark.parametrize(("name", "cause"), [("agent", "pki.stored_token_rejected@m1"), ("other", "")])
def test_the_token_only_explains_the_daemon_that_has_it(name, cause):
    cluster = agent("agent-token", "Unauthorized")
    needs = cluster.node("w1").kubelet.needs
    down = WaitingPod(f"shop/{name}-0", "CrashLoopBackOff", 600, f"DaemonSet/{name}")
    cluster = changed(cluster, "w1", "kubelet", needs=replace(needs, pods=replace(needs.pods, waiting=(down,))))
    assert [f.cause for f in diagnose(cluster)[0] if f.code == "node.daemon_pod_down"] == [cause]
