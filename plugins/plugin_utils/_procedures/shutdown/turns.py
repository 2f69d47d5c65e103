"""In which round of a shutdown each pod stops, and in which order its containers stop. Pure.

The applications are round 0. A pod that provides a volume stops in a later round than each pod that has mounted the
volume, and a database's replica in a later round than its primary. The storage that stands on nothing else in the
cluster stops after all rounds, and the system pods after that.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache

from ..._diagnose.common.grouping import grouped
from ..._inspect.pods.roles import family_of
from .roll import PodFacts
from .survey import Container, Mount, Survey

__all__ = ["Turn", "sidecar_places", "turns", "virtual_machines"]

# The number of a round, or the name of a step that is no round.
Turn = int | str

_OF_STATIC = {"kube-controller-manager": "controllers", "kube-scheduler": "controllers", "etcd": "etcd"}
_STORAGE = re.compile(r"\b(rook|ceph|longhorn|openebs|mayastor|piraeus|linstor|portworx|glusterfs)\b")
_SYSTEM = re.compile(r"^kube-system$|\b(calico|tigera|cilium|flannel|ovn|antrea|weave|metallb|istio|linkerd)\b")
_NFS, _SMB, _GLUSTER, _ISCSI, _NVME = {2049}, {445}, {24007}, {3260}, {4420}
_CEPH = {3300, 6789, 6800}
# The beginning of a mount's source -> the ports of the servers that can provide the mount. The first match counts.
_PORTS = {
    ("nfs",): _NFS,
    ("cifs", "smb3"): _SMB,
    ("fuse.glusterfs",): _GLUSTER,
    ("ceph", "fuse.ceph", "/dev/rbd", "/dev/nbd"): _CEPH,
    ("/dev/nvme",): _NVME,
    ("/dev/mapper/", "/dev/dm-"): _ISCSI | _NVME | _CEPH,
    ("/dev/",): _ISCSI | _NVME,
}
# Proxies that other containers need, also where they are no native sidecars, or no API server can tell.
_PROXIES = ("istio-proxy", "linkerd-proxy", "kuma-sidecar", "consul-dataplane", "cloud-sql-proxy", "daprd")
_VM_HANDLER = "virt-handler"  # asks KubeVirt's guests to shut down, once their pods have got the stop signal
_VM_POD = re.compile(r"virt-launcher-(.+)-[a-z0-9]{5}")


@dataclass(frozen=True)
class _Pod:
    """A running pod, with its persistent volumes."""

    host: str
    containers: Sequence[Container]
    mounts: Sequence[Mount]

    @property
    def namespace(self) -> str:
        return self.containers[0].namespace

    @property
    def family(self) -> str:
        return family_of(f"{self.namespace}/{self.containers[0].pod}")

    @property
    def remote(self) -> list[Mount]:
        return [mount for mount in self.mounts if mount.kind == "remote"]

    @property
    def ports(self) -> set[int]:
        return {port for container in self.containers for port in container.ports}

    @property
    def is_driver(self) -> bool:
        return any(container.is_driver for container in self.containers)


def turns(
    surveys: Collection[Survey],
    facts: PodFacts,
    named: Collection[str],
    central: Collection[str],
    last_round: int | None = None,
) -> dict[str, Turn]:
    """Map the UID of each pod to its turn. `named` are the operator's namespaces with storage servers.

    `last_round` is given once the steps are fixed, for a host that joins late.
    """
    pods = _pods(surveys)
    mounts = [mount for survey in surveys for mount in survey.mounts if mount.kind != "local" and _is_served(mount)]
    users = _users(mounts, pods, facts)
    of_drivers = {pod.namespace for pod in pods.values() if pod.is_driver}
    of_drivers = {name for name in of_drivers if name != "default" and not _SYSTEM.search(name)}
    found: dict[str, Turn] = {}
    for uid, pod in pods.items():
        last = "control_plane" if pod.host in central else "workers"
        found[uid] = _earliest(pod, uid in users, named, of_drivers, last)
    earliest = {uid: turn for uid, turn in found.items() if isinstance(turn, int)}
    for replica, primary in _replicas(pods, facts):
        # The order of the storage counts for more. Once the steps are fixed, the storage cannot move to a later round.
        is_storage_fixed = last_round is not None and bool(pods[replica].remote)
        if not is_storage_fixed and replica not in _dependents([primary], users):
            users.setdefault(replica, set()).add(primary)
    # A FUSE mount does not tell who stores its data. So any pod may do that, unless it depends on such a mount itself.
    on_fuse = {uid for uid in earliest if any(map(_hides_server, pods[uid].remote))}
    rounds = _rounds(earliest, users)
    if on_fuse:
        dependent = on_fuse | _dependents(on_fuse, users)
        after = 1 + max(rounds[uid] for uid in on_fuse)
        if last_round is not None:  # this guess must not let applications stop together with their storage
            after = min(after, last_round)
        rounds = _rounds({uid: turn if uid in dependent else max(turn, after) for uid, turn in rounds.items()}, users)
    return {**found, **rounds}


def _pods(surveys: Iterable[Survey]) -> dict[str, _Pod]:
    pods = {}
    for survey in surveys:
        mounts = grouped((mount.uid, mount) for mount in survey.mounts if mount.kind != "other")
        for uid, containers in grouped((one.uid, one) for one in survey.containers).items():
            pods[uid] = _Pod(survey.host, containers, mounts.get(uid, ()))
    return pods


def _is_served(mount: Mount) -> bool:
    """Tell whether a server may provide the mount. A pod's subpath is only a part of another mount."""
    return mount.kind == "remote" or (mount.uid == "-" and not mount.source.startswith("/dev/"))


def _ports(mount: Mount) -> set[int]:
    return next((ports for sources, ports in _PORTS.items() if mount.source.startswith(sources)), set())


def _hides_server(mount: Mount) -> bool:
    return mount.source.startswith("fuse") and not _ports(mount)


def _users(mounts: Iterable[Mount], pods: Mapping[str, _Pod], facts: PodFacts) -> dict[str, set[str]]:
    """Map each pod that provides a mount to the pods that use it. If no address tells, each fitting server counts."""
    listening = grouped((port, uid) for uid, pod in pods.items() for port in pod.ports)
    users: dict[str, set[str]] = {}
    for mount in mounts:
        providers = [uid for uid in facts.behind.get(mount.server, ()) if uid in pods]
        if not providers:
            providers = [uid for port in _ports(mount) for uid in listening.get(port, ())]
        for provider in set(providers) - {mount.uid}:
            users.setdefault(provider, set()).add(mount.uid)
    return users


def _replicas(pods: Mapping[str, _Pod], facts: PodFacts) -> Iterator[tuple[str, str]]:
    """Yield each replica of a database with its primary.

    A primary that outlives its replicas cannot finish a synchronous commit, and keeps its last writes to itself.
    """
    families = grouped((pod.family, uid) for uid, pod in pods.items() if pod.family)
    for primary in facts.primaries & pods.keys():
        for uid in families.get(pods[primary].family, ()):
            if uid not in facts.primaries:
                yield uid, primary


def _earliest(pod: _Pod, has_users: bool, named: Collection[str], of_drivers: Collection[str], last: str) -> Turn:
    """Return the turn of a pod. If that is a round, the users of the pod's volumes may still push it back."""
    names = [container.name for container in pod.containers]
    if pod.containers[0].is_static and pod.namespace == "kube-system":
        return next((_OF_STATIC[name] for name in names if name in _OF_STATIC), last)
    is_of_storage = pod.namespace in named or bool(_STORAGE.search(pod.namespace))
    shares_files = bool(pod.ports & (_NFS | _SMB))
    if pod.remote:
        return 1 if is_of_storage or shares_files or has_users or pod.is_driver else 0
    if is_of_storage or pod.namespace in of_drivers:
        # A share manager mounts its volume inside its container, where the node does not see it.
        return 1 if shares_files and not pod.is_driver else "storage"
    if shares_files or has_users or pod.is_driver or _VM_HANDLER in names:
        return "storage"
    return last if _SYSTEM.search(pod.namespace) and not pod.mounts else 0


def _dependents(uids: Iterable[str], users: Mapping[str, set[str]]) -> set[str]:
    """Return the pods that use the volumes of these pods, directly or through other pods."""
    found: set[str] = set()
    left = list(uids)
    while left:
        new = users.get(left.pop(), set()) - found
        found |= new
        left += new
    return found


def _rounds(earliest: Mapping[str, int], users: Mapping[str, set[str]]) -> dict[str, int]:
    """Put each pod into a later round than its dependents. Pods that seem to depend on each other stop together."""
    dependents = {uid: _dependents([uid], users) for uid in users}

    @cache
    def round_of(uid: str) -> int:
        before = [one for one in dependents.get(uid, ()) if one in earliest and uid not in dependents.get(one, ())]
        return max([earliest[uid], *(1 + round_of(one) for one in before)])

    return {uid: round_of(uid) for uid in earliest}


def sidecar_places(survey: Survey, facts: PodFacts) -> dict[str, int]:
    """Map UID/NAME of each sidecar to its place in the stop of its pod. Native sidecars stop last, in reverse order."""
    places = {}
    for container in survey.containers:
        native = facts.sidecars.get(container.uid, ())
        if container.name in native:
            places[f"{container.uid}/{container.name}"] = 1 + len(native) - native.index(container.name)
        elif container.name in _PROXIES:
            places[f"{container.uid}/{container.name}"] = 1
    return places


def virtual_machines(containers: Iterable[Container], facts: PodFacts) -> list[str]:
    """Return NAMESPACE/NAME of each of KubeVirt's virtual machines. Without an API server, the pod's name tells."""
    found = set()
    for container in containers:
        if container.uid in facts.controllers:
            kind, __, name = facts.controllers[container.uid].partition("/")
            if kind == "VirtualMachineInstance":
                found.add(f"{container.namespace}/{name}")
        elif named := _VM_POD.fullmatch(container.pod):
            found.add(f"{container.namespace}/{named[1]}")
    return sorted(found)
