"""In which step of a shutdown each container stops, and when each step ends. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from itertools import accumulate
from typing import NamedTuple

from .survey import Container, Member, Survey

__all__ = ["LEAST", "STEPS", "Step", "ends", "lacking", "storage_namespaces", "turns"]

LEAST = 40  # seconds: the shortest deadline


class Step(NamedTuple):
    """One step, which all hosts take together."""

    name: str
    title: str
    # The part of a deadline that is over at its end. A step that ends earlier leaves its time to the next one.
    until: float
    # Its seconds without a deadline, beyond the longest grace period of its containers.
    spare: int


STEPS = (
    Step("controllers", "stop the kubelets, controller managers and schedulers", 0.15, 30),
    Step("applications", "stop the applications", 0.58, 10),
    Step("volumes", "unmount their volumes", 0.68, 120),
    Step("storage", "stop the storage", 0.76, 10),
    Step("workers", "stop what is left on the workers", 0.79, 10),
    Step("control_plane", "stop the control plane", 0.82, 10),
    Step("etcd", "stop etcd", 0.86, 30),
    Step("off", "power off", 1, 180),
)
_OF_STATIC = {"kube-controller-manager": "controllers", "kube-scheduler": "controllers", "etcd": "etcd"}
_STORAGE = re.compile(r"\b(rook|ceph|longhorn|openebs|mayastor|piraeus|linstor|portworx|glusterfs)\b")
_SYSTEM = re.compile(r"^kube-system$|\b(calico|tigera|cilium|flannel|ovn|antrea|weave|metallb|istio|linkerd)\b")
# SMB, NFS, iSCSI, Ceph's monitors, NVMe over TCP, GlusterFS.
_STORAGE_PORTS = {445, 2049, 3260, 3300, 6789, 4420, 24007}


def storage_namespaces(surveys: Iterable[Survey]) -> frozenset[str]:
    """Return the namespaces of storage drivers. Their servers are usually there, too."""
    found = {one.namespace for survey in surveys for one in survey.containers if one.is_driver}
    return frozenset(name for name in found if name != "default" and not _SYSTEM.search(name))


def turns(survey: Survey, of_drivers: Collection[str], named: Collection[str], is_central: bool) -> dict[str, str]:
    """Map the UID of each pod on a host to its step. `named` are the operator's namespaces with storage servers."""
    pods: dict[str, list[Container]] = {}
    for container in survey.containers:
        pods.setdefault(container.uid, []).append(container)

    def turn(containers: list[Container]) -> str:
        first, volume = containers[0], survey.volumes.get(containers[0].uid)
        last = "control_plane" if is_central else "workers"
        if first.is_static and first.namespace == "kube-system":
            return next((_OF_STATIC[one.name] for one in containers if one.name in _OF_STATIC), last)
        is_server = any(_STORAGE_PORTS.intersection(one.ports) for one in containers)
        if first.namespace in named or _STORAGE.search(first.namespace) or is_server:
            return "storage"
        if any(one.is_driver for one in containers) or (first.namespace in of_drivers and volume != "remote"):
            return "storage"
        return last if _SYSTEM.search(first.namespace) and not volume else "applications"

    return {uid: turn(containers) for uid, containers in pods.items()}


def ends(seconds: float | None, graces: Mapping[str, int], factor: int = 1) -> dict[str, float]:
    """Return after how many seconds each step ends at the latest. `graces` has the longest grace period of each."""
    if seconds is not None:
        return {step.name: step.until * seconds for step in STEPS}
    lengths = (graces.get(step.name, 0) + step.spare * factor for step in STEPS)
    return dict(zip((step.name for step in STEPS), accumulate(lengths), strict=True))


def lacking(nodes: Iterable[Member], surveys: Iterable[Survey], silent: Mapping[str, str]) -> list[str]:
    """Return the nodes that are no host of the inventory. `silent` maps each host without a survey to its address."""
    known = {word for survey in surveys for word in (*survey.addresses, _short(survey.host_name))}
    others = [node for node in nodes if not {node.address, _short(node.name)} & known]
    words = {word for host, address in silent.items() for word in (_short(host), _short(address))}
    unmatched = [node.name for node in others if not {node.address, _short(node.name)} & words]
    return unmatched if len(others) > len(silent) else []  # a silent host may have any name


def _short(name: str) -> str:
    """Return a host name without its domain, and an address as it is."""
    return name if re.fullmatch(r"[0-9.]+", name) else name.lower().partition(".")[0]
