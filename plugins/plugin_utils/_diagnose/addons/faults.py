"""Decide why each add-on fails, from the result of the follow-up read. Pure."""

from __future__ import annotations

import json
import shlex
from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.addons.addon_facts import dig
from ...model import Cluster, Finding, Node, once
from ..common.failure_rules import first_of, search
from ..common.object_edits import Field, ObjectEdit
from ..logs.denials import lost_default
from ..workloads.addons import may_be_replaced
from ..workloads.network_files import FileFault, file_fault, removed_plugin
from ..workloads.pods import pods_of
from ..workloads.roles import DNS, NETWORK, PROXY, Role, role_of
from ..workloads.workloads import Addon, Cause, addons_in, applied
from . import corefile
from .crashes import Crash, crash_of, error_of, in_arguments, in_files
from .elsewhere import has_proven_map, has_proven_template
from .kernel_writes import lost_right, refused_setting
from .permissions import denials, missing_rules
from .revisions import reverted
from .serving import domain_of, in_corefile, in_service
from .suspects import Down, down_pods, failed_health_tests, reader

__all__ = [
    "Fault",
    "cause_of",
    "edits_for",
    "fatal_error",
    "fault_of",
    "faults",
    "lacks_pod_range",
    "last_words",
    "network_fault",
]

# The reasons in a container's status whose message is the runtime's error.
_NOT_STARTED = ("StartError", "ContainerCannotRun", "RunContainerError", "CreateContainerError", "ErrImagePull")


@dataclass(frozen=True)
class Fault:
    """Why one add-on fails."""

    # NAMESPACE/NAME
    workload: str
    role: Role
    # The node that reports: that of the pod, unless the cause is in an object.
    host: str
    # False if other pods of the add-on do its work, or if pods can do without it.
    is_outage: bool
    text: str
    # What the operator can do, and the command to begin with.
    advice: str
    command: str
    cause: Cause | None = None
    crash: Crash | None = None


@once
def faults(cluster: Cluster) -> tuple[Fault, ...]:
    """Return at most one fault for each add-on."""
    master = reader(cluster)
    if master is None or master.addons is None:
        return ()
    addons, found = {each.name: each for each in addons_in(master.addons)}, []
    for name in dict.fromkeys((*addons, *down_pods(cluster))):
        addon, role, crash = addons.get(name), role_of(name), _crash(cluster, name)
        if role is None:
            continue
        is_outage = role in (DNS, PROXY, NETWORK) and (not _may_be_spare(addon) or _has_failed(role, cluster))
        if cause := next(filter(None, _causes(addon, crash, cluster)), None) if addon else None:
            advice = cause.advice or (crash.advice if crash else "") or f"correct {cause.edit.name}"
            found.append(
                Fault(name, role, master.name, is_outage, cause.text, advice, cause.edit.command, cause, crash)
            )
        elif crash and crash.is_own:
            space, pod = crash.down.pod.name.split("/")
            host, advice = crash.down.node.name, crash.advice or f"remove the cause of this error: {crash.said}"
            command = shlex.join(("kubectl", "-n", space, "logs", pod, "-c", crash.container, "--previous"))
            text = f"its pod on {host} keeps exiting: {crash.said}"
            if addon and has_proven_template(addon, cluster):
                text += f"; the same revision is ready elsewhere ({addon.counts[0]} of {addon.counts[1]} pods)"
            found.append(Fault(name, role, host, is_outage, text, advice, command, crash=crash))
    return tuple(found)


def fault_of(finding: Finding, cluster: Cluster) -> Fault | None:
    """Return the fault that the finding reports, or None."""
    return next((f for f in faults(cluster) if (f.role.code, f.workload) == (finding.code, finding.about)), None)


def lacks_pod_range(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the finding is about a pod that exits because its Node has no podCIDR."""
    fault = fault_of(finding, cluster)
    return fault is not None and fault.crash is not None and bool(search(fault.crash.said, "addon_host_range"))


def cause_of(cluster: Cluster, workload: str) -> str:
    """Return the id of the finding that says why this workload fails, or ""."""
    return next((f"{each.role.code}@{each.host}" for each in faults(cluster) if each.workload == workload), "")


def network_fault(node: Node, cluster: Cluster) -> FileFault | None:
    """Return what is wrong with the first CNI file of the node, or None."""
    master = reader(cluster) if node.addons else None
    return removed_plugin(node, master.addons if master else None) or file_fault(node, cluster)


def edits_for(finding: Finding, cluster: Cluster) -> list[ObjectEdit]:
    """Return the edits that would remove the finding, if they are known."""
    fault = fault_of(finding, cluster)
    cause = fault.cause if fault else None
    return [*cause.before, cause.edit] if cause and (cause.edit.fields or cause.edit.creates) else []


def last_words(cluster: Cluster, workload: str) -> tuple[str, ...]:
    """Return as evidence why a pod of the add-on is not ready: its error, that of the kubelet, or its status."""
    if crash := _crash(cluster, workload):
        return (f"{crash.down.pod.name} on {crash.down.node.name}: {crash.said}",)
    pods = down_pods(cluster).get(workload, ())
    return tuple(
        f"{each.pod.name} on {each.node.name}: {said}"
        for each in pods[:1]
        for said in (_stage(each)[1], _start_error(each, cluster), error_of(each))
        if said
    )


def fatal_error(cluster: Cluster, workload: str, pod: str = "") -> str:
    """Return the error with which this pod of the add-on, or else any, keeps ending or does not start; or ""."""
    crash = _crash(cluster, workload)
    if crash and pod in ("", crash.down.pod.name):
        return crash.said
    meant = [down for down in down_pods(cluster).get(workload, ()) if pod in ("", down.pod.name)]
    for down in meant[:1]:
        of_kubelet = (error.said for error in pods_of(down.node).failing if error.pod == down.pod.name)
        return _start_error(down, cluster) or next(of_kubelet, "")
    return ""


def _start_error(down: Down, cluster: Cluster) -> str:
    """Return why the runtime could not start or pull a container of the pod, or "". Such a container has no log."""
    master = reader(cluster)
    pod = next(iter(master.addons.objects.get(down.path, ())), None) if master and master.addons else None
    statuses = (
        each for key in ("initContainerStatuses", "containerStatuses") for each in dig(pod, "status", key) or ()
    )
    states = (state for each in statuses for key in ("state", "lastState") for state in (each.get(key) or {}).values())
    return next((each["message"] for each in states if each.get("reason") in _NOT_STARTED and "message" in each), "")


def _may_be_spare(addon: Addon | None) -> bool:
    """Tell whether a Deployment has another ready pod, or may be an application that is named like an add-on."""
    if addon is None or addon.resource != "deployments":
        return False
    return addon.counts[0] > 0 or addon.space not in ("kube-system", "calico-system")


def _has_failed(role: Role, cluster: Cluster) -> bool:
    """Tell whether a health test fails that depends on this add-on itself."""
    own = {PROXY: {"service"}, NETWORK: {"pod_address", "pod_to_pod"}}.get(role, set(role.health_tests))
    return bool(failed_health_tests(cluster) & own)


def _has_stale_rules(addon: Addon, cluster: Cluster) -> bool:
    """Tell whether kube-proxy has no ready pod. Its old rules then hide a wrong Service, until it starts again."""
    idle = (each for each in addons_in(addon.facts) if each.role is PROXY and not each.counts[0])
    return any(each.counts[1] or not may_be_replaced(each.name, cluster) for each in idle)


def _crash(cluster: Cluster, workload: str) -> Crash | None:
    master = reader(cluster)
    if master is None or master.addons is None:
        return None
    return next(filter(None, (crash_of(each, master.addons) for each in down_pods(cluster).get(workload, ()))), None)


def _causes(addon: Addon, crash: Crash | None, cluster: Cluster) -> Iterator[Cause | None]:
    """Yield the possible causes, the most certain first."""
    is_read = addon.path in addon.facts.objects
    if not addon.counts[1]:
        yield _without_pods(addon, cluster) if is_read else None
        return
    down = down_pods(cluster).get(addon.name, [])
    # What is ready in another pod is not why this one fails.
    may_be_template = is_read and not (down and has_proven_template(addon, cluster))
    if is_read and down:
        yield from _missing_maps(addon, cluster, may_be_template)
    if is_read and (denied := denials(addon, cluster)):
        # No other edit removes a denial. A default role that is missing has a finding and a repair of its own.
        if not any(lost_default(each, cluster) for each in denied):
            said = f"it may not {next(iter(denied))}"
            yield reverted(addon, "permission", said, cluster.now) if may_be_template else None
            yield missing_rules(addon, cluster)
        may_be_template = False
    if is_read and crash and crash.is_own:
        yield lost_right(addon, crash, cluster) if may_be_template else None
        yield refused_setting(addon, crash, cluster)
        line = in_files(addon, crash)
        yield None if line and has_proven_map(addon, line.edit.path, cluster) else line
        is_of_host = first_of(crash.said, "addon_host") or search(crash.said, "addon_loop", "disk_unusable")
        if may_be_template and not is_of_host:
            step = "memory" if search(crash.said, "out_of_memory") else "container"
            yield reverted(addon, step, crash.said, cluster.now)
            yield in_arguments(addon, crash)
    if addon.resource == "deployments":
        yield from in_corefile(addon, cluster)
        if addon.role is not DNS or _has_failed(DNS, cluster) or _has_stale_rules(addon, cluster):
            yield from in_service(addon, cluster)
    if may_be_template and not crash:
        yield from (reverted(addon, *_stage(each), cluster.now) for each in down if _is_new_failure(addon, each))
        yield _unplaced(addon, cluster) if not addon.counts[0] and not down else None


def _stage(down: Down) -> tuple[str, str]:
    """Return the step at which the pod fails (see revisions.py), and the kubelet's error or the pod's status."""
    error = next((each for each in pods_of(down.node).failing if each.pod == down.pod.name), None)
    status = down.pod.status
    if error is not None:
        return error.step, error.said
    # A pod that is ContainerCreating without an error may only be pulling its image.
    steps = {"Image": "image", "Running": "readiness", "Error": "container"}
    step = next((step for word, step in steps.items() if word in status), "container" if "BackOff" in status else "")
    return step, "it runs, but is not ready" if status == "Running" else f"its status is {status}"


def _is_new_failure(addon: Addon, down: Down) -> bool:
    """Tell whether an edit can explain the failure: it cannot if the pod has got past that step before."""
    pod = next(iter(addon.facts.objects.get(down.path, ())), None)
    statuses = dig(pod, "status", "containerStatuses") or ()
    if _stage(down)[0] in ("image", "volume"):
        return pod is not None and not all(each.get("imageID") for each in statuses)
    if _stage(down)[0] == "readiness" and search(error_of(down), "server_unreachable"):
        return False
    reasons = {dig(each, key, "terminated", "reason") for each in statuses for key in ("state", "lastState")}
    return pod is not None and not reasons & {"Unknown", "Error"}


def _missing_maps(addon: Addon, cluster: Cluster, may_be_template: bool) -> Iterator[Cause | None]:
    """Yield the causes if a ConfigMap that the pods need does not exist."""
    for path, is_optional in addon.map_paths.items():
        if not is_optional and addon.facts.objects.get(path) == ():
            name = path.rpartition("/")[2]
            text = f"ConfigMap {addon.space}/{name}, which its pods need, does not exist"
            yield reverted(addon, "volume", text, cluster.now) if may_be_template else None
            data = {"Corefile": corefile.usual(domain_of(addon.facts))}
            usual = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": data}
            yield Cause(text, ObjectEdit(path, creates=usual if name == "coredns" else None, restarts=addon.name))


def _without_pods(addon: Addon, cluster: Cluster) -> Cause | None:
    """Return why the add-on wants no pod, unless that may be on purpose."""
    others = (each for each in addons_in(addon.facts) if each.role is addon.role and each.counts[1])
    is_replaced = any(each.resource == addon.resource or addon.role is not DNS for each in others)
    is_new = dig(addon.whole, "status", "observedGeneration") is None
    if is_replaced or is_new or (may_be_replaced(addon.name, cluster) and not _is_missed(addon, cluster)):
        return None
    if addon.resource == "deployments":
        count = applied(addon.whole, "spec", "replicas") or (2 if addon.role is DNS else 1)
        return addon.cause(f"{addon.title} has replicas: 0", Field("/spec/replicas", 0, count))
    selector = addon.pod.get("nodeSelector") or {}
    said = f"no node matches its nodeSelector {json.dumps(selector)}, affinity and tolerations"
    # With the usual selector, a DaemonSet only lacks pods because there is no Node.
    is_narrow = addon.pod.get("affinity") or set(selector.values()) - {"linux"}
    unexplained = addon.cause(f"{addon.title} has no pod: {said}") if is_narrow else None
    return reverted(addon, "placement", said, cluster.now) or unexplained


def _is_missed(addon: Addon, cluster: Cluster) -> bool:
    """Tell whether a health test of an add-on without pods fails. kube-proxy would disturb its replacement."""
    return addon.role is not PROXY and _has_failed(addon.role, cluster)


def _unplaced(addon: Addon, cluster: Cluster) -> Cause | None:
    """Return the edit because of which the pods get no node, or are not created."""
    for pod in addon.facts.objects.get(addon.unbound_path, ()):
        for condition in dig(pod, "status", "conditions") or ():
            if search(said := condition.get("message", ""), "unplaced_by_own_demand"):
                return reverted(addon, "placement", said.partition(" preemption:")[0], cluster.now)
    failures = (each for each in dig(addon.whole, "status", "conditions") or () if each["type"] == "ReplicaFailure")
    return next((reverted(addon, "creation", each.get("message", ""), cluster.now) for each in failures), None)
