"""Checks that say why an add-on or the pod network of a node fails."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.pods.pods import WaitingPod
from ...model import Cluster, Node
from ..common.advice import COMPARE_NETWORK_FILES, READ_ERROR_AND_EVENTS, Advice
from ..common.checklist import CouldNotTell, FindingType, Found, Ok, Verdict, check
from ..common.enumerations import briefly
from ..workloads.pods import daemons_down, unregistered_drivers
from ..workloads.roles import DNS, NETWORK, PROXY, STORAGE, role_of, workload_of
from .faults import Fault, cause_of, faults, last_words, network_fault

__all__: list[str] = []

_OF_HOST = (
    *("host.bridge_unfiltered", "host.disk_full", "host.inodes_exhausted", "host.readonly_root"),
    *("runtime.cgroup_driver", "node.pods_killed"),
)


@check(
    "addon.failing",
    headline="an add-on keeps failing",
    layer="controllers",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=_OF_HOST,
    runbooks=("an-add-on-fails",),
    advice=READ_ERROR_AND_EVENTS,
    also=(
        FindingType(
            "addon.dns_broken",
            headline="the cluster's DNS is broken",
            at_boot="stays",
            explained_by=_OF_HOST,
            breaks=DNS.health_tests,
            runbooks=("coredns-crashloopbackoff", "an-add-on-fails"),
            advice=READ_ERROR_AND_EVENTS,
        ),
        FindingType(
            "addon.proxy_broken",
            headline="kube-proxy is broken",
            at_boot="stays",
            explained_by=_OF_HOST,
            breaks=PROXY.health_tests,
            runbooks=("an-add-on-fails",),
            advice=READ_ERROR_AND_EVENTS,
        ),
        FindingType(
            "addon.network_broken",
            headline="the network plugin is broken",
            at_boot="stays",
            explained_by=_OF_HOST,
            breaks=NETWORK.health_tests,
            runbooks=("an-add-on-fails",),
            advice=READ_ERROR_AND_EVENTS,
        ),
        FindingType(
            "addon.storage_broken",
            headline="a storage driver is broken",
            at_boot="stays",
            explained_by=_OF_HOST,
            breaks=STORAGE.health_tests,
            runbooks=("a-volume-is-stuck", "an-add-on-fails"),
            advice=READ_ERROR_AND_EVENTS,
        ),
    ),
)
def _faults(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """The add-on for virtual addresses or metrics has ended twice with the same error, or one of its objects breaks it.
    The finding names the line of a ConfigMap, the field of a workload or Service, or the host's state.

    Repair: `object_change`, with consent, if an earlier value or a default is known.

    `addon.dns_broken`: CoreDNS or the DNS cache keeps failing, has a wrong object or zero replicas, or does not serve
    the cluster's domain.

    Repair: `object_change`, with consent.

    `addon.proxy_broken`: kube-proxy keeps failing, has a wrong object, or selects no node.

    Repair: `object_change`, with consent.

    `addon.network_broken`: The network plugin keeps failing, or has a wrong object.

    Repair: `object_change`, with consent; `stalled_restart`, with consent, if the node gets no range for its pods.

    `addon.storage_broken`: A storage driver keeps failing, or has a wrong object.

    Repair: `object_change`, with consent.
    """
    own: list[Verdict] = [_found(each) for each in faults(cluster) if each.host == node.name]
    unread = node.addons.unread if node.addons else ""
    yield from own or [CouldNotTell(f"the add-ons could not be read: {unread}") if unread else Ok()]


def _worded(diff: tuple[str, ...]) -> list[str]:
    """Replace the signs of a diff by words, because the report begins each line of evidence with a dash."""
    return [{"- ": "wrong: ", "+ ": "right: "}.get(line[:2], line[:2]) + line[2:] for line in diff]


def _found(fault: Fault) -> Found:
    cause, crash = fault.cause, fault.crash
    name, effect = fault.workload.partition("/")[2], fault.role.effect
    evidence = (
        (*cause.evidence, *_worded(cause.edit.diff[1:] if cause.edit.fields else ())) if cause else (fault.advice,)
    )
    return Found(
        "critical" if fault.is_outage else "warning",
        f"{name} fails{f', so {effect}' if fault.is_outage or not fault.role.health_tests else ''}: {fault.text}",
        (*evidence, *((f"{crash.down.pod.name} on {crash.down.node.name}: {crash.said}",) if crash else ())),
        settling=not cause and not (crash and crash.is_lasting),
        code=fault.role.code,
        cause=f"{fault.role.code}@{fault.host}" if cause else "",
        about=fault.workload,
        reason=crash.said if crash else "",
    )


@check(
    "network.config_wrong",
    headline="the configuration of the pod network is wrong",
    layer="kubelet",
    needs=("kubelet",),
    at_boot="may_pass",
    breaks=NETWORK.health_tests,
    runbooks=("failed-to-create-pod-sandbox",),
    advice=COMPARE_NETWORK_FILES,
    also=(
        FindingType(
            "network.plugin_removed",
            headline="the node is set up for a network plugin that is gone",
            at_boot="may_pass",
            breaks=NETWORK.health_tests,
            runbooks=("failed-to-create-pod-sandbox",),
            advice=COMPARE_NETWORK_FILES,
        ),
    ),
)
def _files(node: Node, cluster: Cluster) -> Verdict:
    """The first CNI file shadows the right one, has another subnet than the node, or was changed before pods began to
    fail.

    Repair: `network_revert`, with consent: moves it away, or restores what earlier pods or another node have used.

    `network.plugin_removed`: The first CNI file belongs to a network plugin that is no longer installed.

    Repair: `network_revert`, with consent, if the file of an installed plugin is next; otherwise reported.
    """
    if not (fault := network_fault(node, cluster)):
        return Ok()
    summary = f"new pods on {node.name} get no working network: {fault.path} {fault.what}"
    return Found("critical", summary, (*_worded(fault.diff), fault.advice), code=fault.code)


@check(
    "node.daemon_pod_down",
    headline="the pod of an add-on or a DaemonSet is down",
    layer="kubelet",
    needs=("kubelet",),
    at_boot="may_pass",
    explained_by=("kubelet.pods_stuck", "node.essential_pod_down", "runtime.down", "node.not_ready", *_OF_HOST),
    advice=Advice(
        "remove the cause of the warnings about that pod", "kubectl get events -A --field-selector type=Warning"
    ),
)
def _daemons(node: Node, cluster: Cluster) -> list[Verdict]:
    """The pod of an add-on outside kube-system, or of a DaemonSet that is not essential, stays down on a node.

    Repair: reported only, with the last words of its pod.
    """
    return [
        Found(
            "warning",
            f"on {node.name}, the pod of {workload_of(pod)} stays down ({pod.status})",
            (*last_words(cluster, workload_of(pod)), "kubectl -n {} describe pod {}".format(*pod.name.split("/"))),
            cause=cause_of(cluster, workload_of(pod)),
            about=workload_of(pod),
        )
        for pod in daemons_down(node)
    ] or [Ok()]


@check(
    "node.storage_driver_missing",
    headline="pods wait for a storage driver that is missing",
    layer="kubelet",
    needs=("kubelet",),
    at_boot="may_pass",
    explained_by=("addon.storage_broken@any", "kubelet.pods_stuck", "node.essential_pod_down"),
    breaks=("volumes@here",),
    runbooks=("a-volume-is-stuck",),
    advice=(
        Advice("install the driver {about}, or start its pod on this node", "kubectl describe csinode {node}"),
        Advice("install that driver, or start its pod on this node", "kubectl describe csinode {node}"),
    ),
)
def _drivers(node: Node, cluster: Cluster) -> list[Verdict]:
    """Pods wait for a CSI driver that the kubelet does not know. A warning if only one workload needs it, has
    never mounted its volume, and no driver's pod is down.

    Repair: repair its cause. If the driver runs, `volume_release`, with consent: restarts its registrar.
    """
    is_down = any(role_of(workload_of(pod)) is STORAGE for pod in daemons_down(node))
    return [
        Found(
            "critical" if is_down or _has_worked_or_is_shared(pods) else "warning",
            f"{node.name} cannot mount or unmount volumes of {driver}: that driver is not registered with its kubelet",
            (f"waiting: {briefly([pod.name for pod in pods])}",),
            settling=True,
            about=driver,
            explains=tuple(pod.name for pod in pods),
        )
        for driver, pods in unregistered_drivers(node).items()
    ] or [Ok()]


def _has_worked_or_is_shared(pods: list[WaitingPod]) -> bool:
    """Tell whether the name of the driver cannot be one team's typo."""
    return any(pod.status == "Terminating" for pod in pods) or len({pod.owner or pod.name for pod in pods}) > 1
