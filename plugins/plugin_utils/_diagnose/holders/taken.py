"""Say who holds what a component needs, and whether that holder is a leftover which nobody owns. Pure."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from datetime import timedelta
from typing import Literal

from ..._inspect.holders.holders import ResourceHolder
from ..._inspect.text.paths import is_below
from ...model import Cluster, Finding, Node, once
from ..common.sizes import age
from ..edits.components import COMPONENTS, COMPONENTS_OF, RUNTIME, unit_of
from ..kubelet.start_needs import lacks
from .claims import PODS, Claim, claims

__all__ = ["RESOURCE_TAKEN", "Removal", "Taken", "is_consequence", "taken_on", "title_of"]

RESOURCE_TAKEN = "host.resource_taken"

Removal = Literal["end_process", "move_path", "remove_addresses", "rename_container", "stop_unit"]

_SETTLED = 30  # seconds in which the runtime and systemd have recorded a new process
# A word in the name of an add-on or a runtime -> its program, if that has another name.
_PROGRAMS = {"docker": "dockerd", "flannel": "flanneld", "local-dns": "node-cache", "cilium": "cilium-agent"}
# Any other port was chosen by the site, so the mistake may as well be that choice.
_STANDARD_PORTS = (2379, 2380, 2381, 6443, *range(10248, 10260))
_OF_THE_SYSTEM = ("ssh", "systemd-", "dbus", "user@", "NetworkManager", "containerd", "docker", "crio", "kubelet")
_IN_MEMORY = ("/run", "/var/run")
_PATH_WORDS = {
    "empty_directory": "an empty directory",
    "directory": "a directory that is not empty",
    "empty_file": "an empty file",
    "file": "a file",
    "dangling_link": "a link that leads nowhere",
    "dead_socket": "a socket without a process",
    "mount": "a mount",
}
# What a user wants at a path -> the states that are in its way.
_IN_THE_WAY = {
    "file": ("empty_directory", "directory", "dangling_link", "dead_socket"),
    "directory": ("empty_file", "file", "dangling_link", "dead_socket"),
    "socket": ("empty_directory", "directory", "empty_file", "file", "dangling_link", "dead_socket", "mount"),
    "pid_file": ("empty_directory", "empty_file", "file", "dangling_link"),
}
_OF_PODS = ("kubelet.pods_stuck", "node.canary_failed")
_OF_ADDONS = ("node.essential_pod_down", "node.daemon_pod_down")
_CONTROLLERS = ("kube-controller-manager", "kube-scheduler")
# Further findings about a component, besides those of COMPONENTS_OF.
_SYMPTOMS = {
    "apiserver.crash_loop_backoff": ("kube-apiserver",),
    "controllers.crash_loop_backoff": _CONTROLLERS,
    "controllers.lease_stale": _CONTROLLERS,
    "controllers.restarting": _CONTROLLERS,
}


@dataclass(frozen=True)
class Taken:
    """A resource that a component needs, and that something else holds."""

    claim: Claim
    holder: ResourceHolder
    # The holder in words.
    who: str
    # Why the holder is a leftover, or why a run leaves it alone.
    why: str
    # What the operator can run to remove the holder, or to learn more.
    command: str
    # None: only a person may remove the holder.
    removal: Removal | None = None

    @property
    def what(self) -> str:
        """Return the resource in words."""
        name = self.holder.path or self.claim.name
        words = {
            "port": f"port {name}",
            "lock": f"the lock on {name}",
            "interface": f"the interface {name}",
            "container_name": "the name of a container",
        }
        return words.get(self.claim.type, name)


def title_of(node: Node, user: str) -> str:
    """Return the user's name for the operator."""
    if user == RUNTIME and node.runtime is not None:
        return node.runtime.unit
    return {"kubelet": "the kubelet", PODS: "a new pod"}.get(user, user.rpartition("/")[2])


@once
def taken_on(cluster: Cluster, host: str) -> tuple[Taken, ...]:
    """Return the claims of the host whose resource is held now, by something else than their user."""
    node = cluster.node(host)
    if not node.holders:
        return ()
    found = []
    for claim in claims(cluster, host):
        holder = node.holders.get(claim.resource)
        if holder is not None and not holder.unread and (taken := _judged(cluster, node, claim, holder)):
            found.append(taken)
    return tuple(found)


def is_consequence(finding: Finding, cluster: Cluster, host: str) -> bool:
    """Tell whether the finding reports the failure of a user whose resource is taken on that host."""
    users = {taken.claim.user for taken in taken_on(cluster, host)}
    if finding.code.startswith("addon."):
        return finding.about in users
    if finding.host != host:
        return False
    if finding.code in _OF_PODS:
        return bool(users - set(COMPONENTS))
    if finding.code in _OF_ADDONS:
        return any("/" in user for user in users)
    if finding.code == "host.service_disabled":  # systemd may have given up
        units = {unit_of(cluster.node(host), user) for user in users & set(COMPONENTS)}
        facts = cluster.node(host).host
        return facts is not None and any(unit.name in units and unit.active == "failed" for unit in facts.units)
    return bool(users & {*COMPONENTS_OF.get(finding.code, ()), *_SYMPTOMS.get(finding.code, ())})


def _judged(cluster: Cluster, node: Node, claim: Claim, holder: ResourceHolder) -> Taken | None:
    if claim.type == "interface":
        return _by_addresses(claim, holder)
    if claim.type == "container_name":
        return _by_container(claim, holder)
    since = "since " + age(cluster.now - timedelta(seconds=max(holder.age, 1)), cluster.now)
    # After a boot, any process may have the number in a pid file.
    if holder.pid and (claim.type != "pid_file" or _is_same_program(node, claim, holder)):
        return _by_process(cluster, node, claim, holder, since)
    return _by_path(node, claim, holder, since)


def _is_same_program(node: Node, claim: Claim, holder: ResourceHolder) -> bool:
    name = node.runtime.kind if claim.user == RUNTIME and node.runtime else claim.user.rpartition("/")[2]
    program = next((program for word, program in _PROGRAMS.items() if word in name), name)
    return holder.program == program[:15]


def _use(holder: ResourceHolder) -> str:
    """Return why the holder may have data that is in use, or ""."""
    if holder.data_files is None or holder.connections is None:
        return "it is unknown whether it has data that is in use"
    if holder.data_files and holder.connections:
        return "it has data files open and is connected to other programs, so its data may be in use"
    return ""


def _by_process(cluster: Cluster, node: Node, claim: Claim, holder: ResourceHolder, since: str) -> Taken | None:
    """Judge a process. Return None if it is the user itself."""
    is_same = _is_same_program(node, claim, holder)
    unit = unit_of(node, claim.user) if claim.user in COMPONENTS else ""
    own_unit = f"{unit}.service" if unit else ""
    home = holder.unit or (f"the pod {holder.pod}" if holder.pod else "")
    home = home or (f"the container {holder.container[:12]}" if holder.container else "no unit")
    who = f"{holder.program} (PID {holder.pid}, in {home}, {since})"
    kill = f"kill {holder.pid}"
    if holder.container and holder.state != "forgotten":
        if is_same and holder.state == "running":
            return None
        command = shlex.join(("kubectl", "describe", "pod", "-n", *holder.pod.split("/"))) if holder.pod else ""
        why = "a runtime may start that container again: give it another port or path, or remove it there"
        return Taken(claim, holder, who, why, command or f"cat /proc/{holder.pid}/cgroup")
    if holder.unit and holder.unit != own_unit:
        return _by_unit(node, claim, holder, who)
    if holder.unit and (holder.pid == holder.main_pid or holder.parent != 1):
        return None
    if not is_same:
        return Taken(claim, holder, who, "it is another program, which somebody may need", kill)
    if _may_have_owner(holder, own_unit):
        return Taken(claim, holder, who, "it is not proven that nobody owns it", kill)
    if harm := _harm_of_ending(cluster, node, claim, holder):
        return Taken(claim, holder, who, harm, kill)
    if holder.container:
        why = "it is a leftover: the kubelet's runtime does not run that container"
    else:
        why = "it is a leftover: neither a unit nor the kubelet runs that process"
    return Taken(claim, holder, who, why, kill, "end_process")


def _may_have_owner(holder: ResourceHolder, own_unit: str) -> bool:
    """Tell whether the process is too new to judge, lies below another unit, or may be the main one of its own."""
    if holder.age < _SETTLED or not holder.cgroup or (holder.unit and holder.main_pid is None):
        return True
    return any(name.endswith(".service") and name != own_unit for name in holder.cgroup.split("/"))


def _harm_of_ending(cluster: Cluster, node: Node, claim: Claim, holder: ResourceHolder) -> str:
    """Return what could be lost if a process without an owner were ended, or ""."""
    if holder.program == "dockerd":
        return "its containers would end with it"
    if holder.program == "etcd" and (use := _use(holder)):
        return use
    # The guard of restarts knows a kubelet that was started by hand, and which repairs come before its start.
    if claim.user in COMPONENTS and claim.user != "kubelet" and (lacking := lacks(node, cluster, claim.user)):
        return f"it may still do the work, and a new process could not start: {lacking[0].problem}"
    return ""


def _by_unit(node: Node, claim: Claim, holder: ResourceHolder, who: str) -> Taken:
    """Judge a process that belongs to another unit."""
    stop = shlex.join(("systemctl", "disable", "--now", holder.unit))
    status = shlex.join(("systemctl", "status", holder.unit))
    own_units = {f"{unit_of(node, component)}.service" for component in COMPONENTS}
    if holder.unit in own_units or holder.unit.startswith(_OF_THE_SYSTEM):
        return Taken(claim, holder, who, "the node needs that unit: give one of the two another port or path", status)
    if holder.pid != holder.main_pid and holder.program != holder.main_program:
        return Taken(claim, holder, who, f"{holder.unit} has only started that process", f"kill {holder.pid}")
    if claim.type != "port":
        why = "it uses the same files, so its data may be in use"
    elif int(claim.name) not in _STANDARD_PORTS:
        why = "that is no standard port of Kubernetes, so either of the two may have the wrong one"
    elif holder.tied_to:
        why = f"{', '.join(holder.tied_to)} would stop with it, or start it again"
    else:
        why = _use(holder)
    if why:
        return Taken(claim, holder, who, why, stop)
    use = f"open data files: {holder.data_files}, connections to other programs: {holder.connections}"
    return Taken(claim, holder, who, f"it belongs to {holder.unit} ({use})", stop, "stop_unit")


def _by_path(node: Node, claim: Claim, holder: ResourceHolder, since: str) -> Taken | None:
    """Judge what lies at a path, or above it. Return None if that is not in the way."""
    is_above = holder.path != claim.name
    wanted = "directory" if is_above else claim.type
    if holder.state not in _IN_THE_WAY.get(wanted, ()):
        return None
    is_stale_pid = wanted == "pid_file" and holder.state == "file"
    words = "a pid file without its process" if is_stale_pid else _PATH_WORDS[holder.state]
    who = f"{words} ({f'to {holder.target}, ' if holder.target else ''}{since})"
    inspect_hosts = shlex.join(("ls", "-ld", holder.path))
    move = shlex.join(("mv", holder.path, f"{holder.path}.aside"))
    if any(is_below(holder.path, place) or is_below(place, holder.path) for place in _places_of_data(node)):
        return Taken(
            claim, holder, who, "data belongs there: check that its disk is mounted, or restore it", inspect_hosts
        )
    if holder.state == "dangling_link" and not _is_volatile(holder):
        return Taken(
            claim, holder, who, "its target may be on a disk that is not mounted: bring that back", inspect_hosts
        )
    if holder.state in ("directory", "file", "mount") and not is_stale_pid:
        return Taken(
            claim, holder, who, "it may hold somebody's data", inspect_hosts if holder.state == "mount" else move
        )
    return Taken(claim, holder, who, "it is a leftover, and holds no data", move, "move_path")


def _places_of_data(node: Node) -> list[str]:
    """Return the directories in which a path that is cleared would let something start without its data."""
    places = [node.etcd.data_dir, node.etcd.wal_dir] if node.etcd is not None else []
    places.append(f"{node.kubelet.root if node.kubelet is not None else '/var/lib/kubelet'}/pods")
    return [place for place in places if place]


def _is_volatile(link: ResourceHolder) -> bool:
    """Tell whether a link stands for something that no boot keeps, or for a log."""
    if link.path.endswith((".sock", ".pid", ".lock", ".log")):
        return True
    return any(is_below(link.path, place) for place in _IN_MEMORY)


def _by_addresses(claim: Claim, holder: ResourceHolder) -> Taken | None:
    """Judge the addresses of an interface. While pods use them, the new range may be the mistake, so return None."""
    if holder.state != "unused" or not holder.addresses or claim.address in holder.addresses:
        return None
    who = f"the address {', '.join(holder.addresses)}"
    command = shlex.join(("ip", "-4", "addr", "flush", "dev", claim.name))
    return Taken(claim, holder, who, "it is a leftover: no pod has it as its gateway", command, "remove_addresses")


def _by_container(claim: Claim, holder: ResourceHolder) -> Taken | None:
    """Judge the container that has the name of a new one."""
    if not holder.container:
        return None
    short = holder.container[:12]
    if holder.state in ("created", "exited", "dead"):
        why = "it is a leftover: it does not run, and the kubelet does not use it"
        command = f"docker rename {short} aside-{short}"
        return Taken(claim, holder, f"the container {short} ({holder.state})", why, command, "rename_container")
    command = f"docker inspect {short}" if holder.state else f"crictl inspect {short} || crictl inspectp {short}"
    return Taken(claim, holder, f"the container {short}", "it may still run, or be starting", command)
