"""Predict which running pods a starting kubelet rejects, and whether it starts at all. Pure.

A kubelet remembers nothing of an earlier admission. It tests each pod against the node as that is now, and kills a pod
that does not pass, although nothing would have touched that pod while the kubelet kept running.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from fnmatch import fnmatchcase
from typing import NamedTuple

from .._inspect.boot.boot import BootFacts
from .._inspect.kubelet.admission import Admission, BoundPod, Objects, Requirement, Toleration
from .._inspect.rbac.rbac_defaults import minor_of
from .._inspect.scheduling.scheduling import Taint
from ..model import Cluster, Node
from .boot.kubelet_settings import KubeletSettings
from .boot.machine import Machine
from .boot.next_kubelet import kubelet_doubts
from .boot.unevaluated import unevaluated

__all__ = ["Doubts", "Rejected", "configuration_doubts", "rejected_pods", "with_next_files"]

_TAINTS_SINCE = 23  # older kubelets leave taints to the controller manager
_QUANTITY = re.compile(r"(\d+(?:\.\d+)?(?:[eE][-+]?\d+)?)([numkMGTPE]|[KMGTPE]i)?")
_FACTORS = {
    **{unit: Decimal(1000) ** power for power, unit in enumerate(("n", "u", "m", "", *"kMGTPE"), -3)},
    **{f"{unit}i": Decimal(1024) ** power for power, unit in enumerate("KMGTPE", 1)},
}
# The sysctls that a kubelet allows without allowedUnsafeSysctls.
_SAFE_SYSCTLS = re.compile(
    r"kernel\.shm_rmid_forced|net\.ipv4\.(ip_local_(port_range|reserved_ports)|ip_unprivileged_port_start"
    r"|ping_group_range|tcp_(syncookies|fin_timeout|keepalive_(time|intvl|probes)|[rw]mem))"
)


class Rejected(NamedTuple):
    """A running pod that the next kubelet kills."""

    pod: BoundPod
    why: str


class Doubts(NamedTuple):
    """Why a running kubelet may not start again with its files as they are now."""

    reasons: tuple[str, ...] = ()
    # The kubelet is known to reject a setting. Otherwise a change could only not be evaluated.
    is_rejected: bool = False


def rejected_pods(node: Node, cluster: Cluster, admission: Admission, objects: Objects) -> list[Rejected]:
    """Return the running pods that do not pass the admission. Like the kubelet, admit the oldest pod first."""
    running = {pod.uid for pod in admission.running}
    settings = _settings(node, cluster, admission.boot) if admission.boot and node.host else None
    room = _allocatable(objects, settings)
    found = []
    for pod in sorted(objects.pods, key=lambda pod: pod.created):
        if pod.phase in ("Succeeded", "Failed"):
            continue
        requests = _requests(pod)
        reasons = (*_unmatched(pod, objects), *_untolerated(pod, objects, node), *_forbidden(pod, settings))
        why = next(iter((*reasons, *_lacking(requests, room))), "")
        is_static = pod.owner == "Node"  # the API only has its mirror, whose UID no process has
        if not why:
            room = {resource: left - requests.get(resource, 0) for resource, left in room.items()}
        elif not pod.is_deleted and (pod.uid in running or (is_static and running)):
            found.append(Rejected(pod, why))
    return found


def configuration_doubts(node: Node, cluster: Cluster, admission: Admission, *, restores_files: bool) -> Doubts:
    """Test the kubelet's files as check-reboot does. restores_files: the caller brings back what is missing."""
    if admission.boot_unread:
        return Doubts((f"its configuration could not be read: {admission.boot_unread}",))
    boot = admission.boot
    if boot is None:
        return Doubts()
    if restores_files:
        boot = replace(boot, needs=tuple(need for need in boot.needs if boot.paths.get(need.path) != "missing"))
    reasons = tuple(kubelet_doubts(node, cluster, boot))
    if not reasons or node.host is None or node.kubelet is None:
        return Doubts(reasons)
    settings = _settings(node, cluster, boot)
    untested = {found.summary for found in unevaluated(settings.machine, settings, ())}
    return Doubts(reasons, is_rejected=not untested.issuperset(reasons))


def with_next_files(node: Node, cluster: Cluster, admission: Admission, texts: Mapping[str, str]) -> Admission:
    """Return the admission for a kubelet whose files get these texts first. More reserves leave its pods less room."""
    boot, objects = admission.boot, admission.objects
    if boot is None or node.host is None:
        return admission
    files = {path: replace(boot.files[path], content=text) for path, text in texts.items() if path in boot.files}
    stamps = {path: (max(boot.read_at, int(cluster.now.timestamp())), len(texts[path])) for path in files}
    changed = replace(boot, files=boot.files | files, stamps=boot.stamps | stamps)
    # A kubelet that is older than its file still reports the room that it had with the earlier one.
    if objects is not None and not any(boot.is_newer(path, "kubelet") for path in files):
        before, after = _settings(node, cluster, boot), _settings(node, cluster, changed)
        room = dict(objects.allocatable)
        for resource in room.keys() & {"cpu", "memory", "ephemeral-storage"}:
            more = _reserved(after, resource) - _reserved(before, resource)
            room[resource] = f"{max(_amount(room[resource]) - more, Decimal(0)):f}"
        objects = replace(objects, allocatable=room)
    return replace(admission, boot=changed, objects=objects)


def _reserved(settings: KubeletSettings, resource: str) -> Decimal:
    keys = (f"kubeReserved.{resource}", f"systemReserved.{resource}", f"evictionHard.{resource}.available")
    return sum((_amount(settings.value(key)) for key in keys), Decimal(0))


def _settings(node: Node, cluster: Cluster, boot: BootFacts) -> KubeletSettings:
    return KubeletSettings(Machine(replace(node, boot=boot), cluster))


def _unmatched(pod: BoundPod, objects: Objects) -> Iterator[str]:
    """Yield why the pod does not select this node any more."""
    for key, value in pod.selector.items():
        if objects.labels.get(key) != value:
            yield f"its nodeSelector needs the label {key}={value}, which the node has lost"
    if pod.affinity and not any(term and all(_meets(need, objects) for need in term) for term in pod.affinity):
        keys = dict.fromkeys(need.key for term in pod.affinity for need in term if not _meets(need, objects))
        yield f"the node does not meet its required node affinity for {', '.join(keys)}"
    if pod.system not in ("", "linux"):
        yield f"it has the label kubernetes.io/os={pod.system}"


def _meets(need: Requirement, objects: Objects) -> bool:
    value = objects.name if need.is_field else objects.labels.get(need.key)
    if need.operator in ("Gt", "Lt"):
        try:
            excess = int(value or "") - int(need.values[0])
        except ValueError:
            return False
        return excess > 0 if need.operator == "Gt" else excess < 0
    results = {
        "In": value in need.values,
        "NotIn": value not in need.values,
        "Exists": value is not None,
        "DoesNotExist": value is None,
    }
    return results.get(need.operator, False)


def _untolerated(pod: BoundPod, objects: Objects, node: Node) -> Iterator[str]:
    """Yield the NoExecute taints that the pod does not tolerate. The kubelet ignores tolerationSeconds."""
    minor = minor_of(node.kubelet.version) if node.kubelet else None
    if pod.owner == "Node" or (minor and minor < _TAINTS_SINCE):
        return
    for taint in objects.taints:
        if taint.effect == "NoExecute" and not any(_tolerates(own, taint) for own in pod.tolerations):
            yield f"it does not tolerate the taint {taint}"


def _tolerates(toleration: Toleration, taint: Taint) -> bool:
    if toleration.effect not in ("", taint.effect) or toleration.key not in ("", taint.key):
        return False
    return toleration.operator == "Exists" or (toleration.operator in ("", "Equal") and toleration.value == taint.value)


def _forbidden(pod: BoundPod, settings: KubeletSettings | None) -> Iterator[str]:
    """Yield the pod's sysctls that a changed configuration does not allow any more."""
    if settings is None or not settings.is_new("allowedUnsafeSysctls"):
        return
    allowed = settings.value("allowedUnsafeSysctls").split(",")
    for name in (name.replace("/", ".") for name in pod.sysctls):
        if not _SAFE_SYSCTLS.fullmatch(name) and not any(fnmatchcase(name, pattern) for pattern in allowed):
            yield f"its sysctl {name} is not in the kubelet's allowedUnsafeSysctls"


def _amount(quantity: str) -> Decimal:
    found = _QUANTITY.fullmatch(quantity)
    return Decimal(found[1]) * _FACTORS[found[2] or ""] if found else Decimal(0)


def _allocatable(objects: Objects, settings: KubeletSettings | None) -> dict[str, Decimal]:
    """Return the node's room for pods. Devices are left out: a running pod keeps those that it has."""
    room = {name: _amount(quantity) for name, quantity in objects.allocatable.items() if "/" not in name}
    if settings is not None and "pods" in room and (most := _amount(settings.value("maxPods"))):
        room["pods"] = min(room["pods"], most)
    return room


def _requests(pod: BoundPod) -> dict[str, Decimal]:
    """Return what the pod takes of each resource: all that runs at once, or what an init container needs."""
    lasting: dict[str, Decimal] = defaultdict(Decimal, pods=Decimal(1))
    at_start: dict[str, Decimal] = defaultdict(Decimal)
    for container in pod.containers:
        for resource, quantity in container.requests.items():
            if container.role == "init":
                at_start[resource] = max(at_start[resource], _amount(quantity))
            else:
                lasting[resource] += _amount(quantity)
    return {resource: max(lasting[resource], at_start[resource]) for resource in {*lasting, *at_start}}


def _lacking(requests: dict[str, Decimal], room: dict[str, Decimal]) -> Iterator[str]:
    for resource, left in room.items():
        if requests.get(resource, 0) > left:
            yield f"older pods leave too little of the node's allocatable {resource}"
