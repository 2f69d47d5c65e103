"""Find a kubelet or containerd whose version does not fit the rest of the cluster, and what follows from that. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from ..._inspect.edits.history import Package
from ..._inspect.pods.pods import StartError
from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.ahead_programs import Program
from ...model import Cluster, Finding, Node, once
from ..common.failure_rules import search
from ..edits.changes import files_of
from ..edits.failure import RUNTIME, failure_of
from ..kubelet.kubelet_exit import rejected_flag
from ..kubelet.removed_flags import REMOVED_FLAGS
from ..views.leases import heartbeats, kubelet_version
from ..views.static_pods import versions

__all__ = [
    "KUBELET_AHEAD",
    "RUNTIME_UNFIT",
    "Misfit",
    "Wanted",
    "control_plane_version",
    "dotted",
    "hosts_to_read",
    "may_have_flag",
    "misfit_behind",
    "misfit_of",
    "newer_kubelet",
    "program_of",
    "release_of",
    "waiting_kubelet",
]

KUBELET_AHEAD, RUNTIME_UNFIT = "kubelet.version_too_new", "runtime.version_unfit"
Version = tuple[int, ...]

# The interface between the kubelet and the runtime (CRI) has the versions v1alpha2 and v1.
_KUBELET_HAS_V1, _KUBELET_NEEDS_V1 = (1, 23), (1, 26)
_CONTAINERD_HAS_V1, _CONTAINERD_2 = (1, 6), (2, 0)
_LAST_FOR_KUBELET_1_25 = (1, 28)  # the newest API server that supports that kubelet
_SELECTS_SERVICES = (1, 31)  # the kubelet lists Services by a field that older API servers reject
_REJECTS_CGROUP_V1 = (1, 35)
# The errors with which a kubelet rejects what an older one has accepted.
_REJECTIONS = ("flag_unknown", "flag_invalid", "feature_gate", "setting_invalid", "dockershim_removed")
_OF_PODS = ("kubelet.pods_stuck", "node.canary_failed", "node.essential_pod_down", "node.daemon_pod_down")
_OF_RUNTIME = ("runtime.config_empty", "runtime.cri_not_loaded", "runtime.down")


class Wanted(NamedTuple):
    """The versions of a program that would fit."""

    program: str
    lowest: Version
    below: Version
    # The release to prefer, if one is known.
    best: Version = ()

    def has(self, version: str) -> bool:
        """Tell whether the version of a program or of a package fits."""
        return self.lowest <= release_of(version) < self.below


class Misfit(NamedTuple):
    """A version that does not fit."""

    summary: str
    # Each of these ends the misfit; the best comes first.
    cures: tuple[Wanted, ...]
    # The findings of the same node that the misfit explains.
    effects: tuple[str, ...] = ()
    # The errors that show it.
    errors: tuple[str, ...] = ()
    # NAMESPACE/NAME of the pods that do not start because of it.
    pods: tuple[str, ...] = ()
    # No pod of the node would come back after a boot.
    stops_node: bool = False


def release_of(version: str) -> Version:
    """Return the release in the version of a program or of a package: (1, 7, 28) for 1:1.7.28-1~ubuntu."""
    return numbers_of(re.sub(r"^\d+:", "", version))[:3]


def dotted(version: Version) -> str:
    """Format a version: 1.33.4."""
    return ".".join(map(str, version))


def program_of(node: Node, name: str) -> Program | None:
    """Return what the follow-up read has found about the program, or None."""
    return node.programs.found.get(name) if node.programs is not None else None


@once
def control_plane_version(cluster: Cluster) -> Version:
    """Return the newest version of any control plane node, or ().

    While an upgrade is under way, a kubelet may already have the version that the remaining API servers will get.
    """
    return max((version for master in cluster.masters for version in _versions_on(master)), default=())


def _versions_on(master: Node) -> Iterator[Version]:
    """Yield what the API server answers, what its program prints, and the tags in the manifests."""
    if master.rbac is not None:
        yield release_of(master.rbac.version)
    if program := program_of(master, "kube-apiserver"):
        yield release_of(program.version)
    yield from versions(master).values()


def _next_kubelet(node: Node, cluster: Cluster) -> Version:
    """Return the version of the kubelet on the disk."""
    program = program_of(node, "kubelet")
    return release_of(program.version if program and program.version else kubelet_version(node, cluster))


def _running_kubelet(node: Node) -> Version:
    program = program_of(node, "kubelet")
    return release_of(program.running) if program else ()


def _is_ahead(kubelet: Version, cluster: Cluster) -> bool:
    plane = control_plane_version(cluster)
    return bool(plane) and kubelet[:2] > plane[:2]


def waiting_kubelet(node: Node, cluster: Cluster) -> str:
    """Describe the newer kubelet that a restart would, or may, put in the place of the running one. Else return ""."""
    return "" if _running_kubelet(node) == _next_kubelet(node, cluster) else newer_kubelet(node, cluster)


def newer_kubelet(node: Node, cluster: Cluster) -> str:
    """Describe the kubelet on the disk if that is newer than the control plane. Else return ""."""
    coming = _next_kubelet(node, cluster)
    if not _is_ahead(coming, cluster):
        return ""
    return f"version {dotted(coming)}, which is newer than the control plane ({dotted(control_plane_version(cluster))})"


@once
def misfit_of(cluster: Cluster, host: str, code: str) -> Misfit | None:
    """Return the misfit that the finding with this code reports on the host, or None."""
    node = cluster.node(host)
    if code == KUBELET_AHEAD:
        return _kubelet_ahead(node, cluster)
    program = program_of(node, "containerd")
    if code != RUNTIME_UNFIT or program is None or not program.version:
        return None
    return (
        _other_cri(node, cluster, program) or _old_configuration(node, cluster, program) or _old_images(node, program)
    )


def misfit_behind(finding: Finding, cluster: Cluster, code: str) -> bool:
    """Tell whether the misfit with this code explains another finding of its node."""
    misfit = misfit_of(cluster, finding.host, code)
    return misfit is not None and finding.code in misfit.effects


def _kubelet_ahead(node: Node, cluster: Cluster) -> Misfit | None:
    coming, running, plane = _next_kubelet(node, cluster), _running_kubelet(node), control_plane_version(cluster)
    newest = max(coming, running)
    if not _is_ahead(newest, cluster):
        return None
    summary = f"the kubelet of {node.name} ({dotted(newest)}) is newer than the control plane ({dotted(plane)})"
    if running and not _is_ahead(running, cluster):
        summary += f": version {dotted(running)} still runs, until the kubelet is restarted or the node boots"
    else:
        summary += ", which is not supported"
    pods = _pods_without_services(node) if plane < _SELECTS_SERVICES <= (running or coming) else ()
    effects = (*_rejections(node, cluster), *(_OF_PODS if pods else ()))
    cure = Wanted("kubelet", plane[:2], (plane[0], plane[1] + 1), plane)
    return Misfit(summary, (cure,), effects, pods=pods)


def _pods_without_services(node: Node) -> tuple[str, ...]:
    """Return the pods whose containers the kubelet may not create before it has listed the Services."""
    waiting = node.kubelet.needs.pods.waiting if node.kubelet is not None else ()
    return tuple(pod.name for pod in waiting if pod.status.endswith("CreateContainerConfigError"))


def _rejections(node: Node, cluster: Cluster) -> tuple[str, ...]:
    """Return the codes of the findings about an exit that the kubelet of the control plane's version would not make."""
    line, plane = _last_error(node), control_plane_version(cluster)
    if node.kubelet is None or not line:
        return ()
    if search(line, "cgroup_v1"):
        return ("kubelet.cgroup_outdated",) if plane < _REJECTS_CGROUP_V1 else ()
    if search(line, "cri_version_unknown"):
        return ("kubelet.down",) if plane < _KUBELET_NEEDS_V1 and _lacks_cri_v1(node) else ()
    flag = rejected_flag(node.kubelet)
    if flag in REMOVED_FLAGS:
        return ("kubelet.flag_rejected",) if may_have_flag(plane, flag) else ()
    if not search(line, *_REJECTIONS) or _is_edited_since_update(node, cluster):
        return ()
    return ("kubelet.flag_rejected",) if flag else ("kubelet.down",)


def may_have_flag(kubelet: Version, flag: str) -> bool:
    """Tell whether a kubelet of this version may accept the flag, which a newer one rejects."""
    return flag not in REMOVED_FLAGS or REMOVED_FLAGS[flag] > kubelet[1]


def _last_error(node: Node) -> str:
    """Return the last error of a kubelet that is not healthy, or ""."""
    kubelet = node.kubelet
    return kubelet.log_tail[-1] if kubelet is not None and not kubelet.healthy and kubelet.log_tail else ""


def _is_edited_since_update(node: Node, cluster: Cluster) -> bool:
    """Tell whether the file with the rejected setting is newer than the kubelet: the setting may then be a typo."""
    failure, program = failure_of(cluster, node, "kubelet"), program_of(node, "kubelet")
    if failure is None or program is None or not program.changed:
        return False
    blamed = {place.file for place in failure.places}
    return any(file.path in blamed and file.changed > program.changed for file in files_of(node, "kubelet"))


def _refused_images(node: Node) -> list[StartError]:
    """Return the errors of the pods whose image has schema 1."""
    failing = node.kubelet.needs.pods.failing if node.kubelet is not None else ()
    return [error for error in failing if search(error.said, "image_schema_1")]


def _lacks_cri_v1(node: Node) -> bool:
    program = program_of(node, "containerd")
    return program is not None and () < release_of(program.version) < _CONTAINERD_HAS_V1


def _other_cri(node: Node, cluster: Cluster, containerd: Program) -> Misfit | None:
    """Return the misfit of a containerd that shares no version of CRI with a kubelet that the control plane allows."""
    kubelet, plane = _next_kubelet(node, cluster), control_plane_version(cluster)
    if _is_ahead(kubelet, cluster):
        kubelet = plane
    cures = [Wanted("containerd", _CONTAINERD_HAS_V1, _CONTAINERD_2)]
    if kubelet >= _KUBELET_NEEDS_V1 and _lacks_cri_v1(node):
        needed = "v1"
        if () < plane[:2] <= _LAST_FOR_KUBELET_1_25:
            cures.append(Wanted("kubelet", (1, 25), _KUBELET_NEEDS_V1))
    elif () < kubelet < _KUBELET_HAS_V1 and release_of(containerd.version) >= _CONTAINERD_2:
        needed = "v1alpha2"
        cures = [Wanted("containerd", (1, 0), _CONTAINERD_2)]
    else:
        return None
    summary = (
        f"containerd {containerd.version} on {node.name} lacks CRI {needed}, which kubelet {dotted(kubelet)} needs"
    )
    line = _last_error(node)
    if not search(line, "cri_version_unknown"):
        return Misfit(summary, tuple(cures), stops_node=True)
    return Misfit(summary, tuple(cures), ("kubelet.down",), (line,), stops_node=True)


def _rejected_since(node: Node, cluster: Cluster) -> Package | None:
    """Return the update of containerd after which it rejects a configuration that nobody has changed since."""
    runtime, failure = node.runtime, failure_of(cluster, node, RUNTIME)
    if runtime is None or runtime.kind != "containerd" or failure is None or node.history is None:
        return None
    exits_on_setting = not runtime.config_fault and failure.is_own and bool(failure.places)
    if runtime.config_fault != "cri_refused" and not exits_on_setting:
        return None
    changes = [change for change in node.history.packages if "containerd" in change.name and change.old != change.new]
    if not changes or not () < release_of(changes[-1].old)[:2] < release_of(changes[-1].new)[:2]:
        return None
    files = [file for file in files_of(node, RUNTIME) if file.form == "toml"]
    is_older = bool(files) and all(0 < file.changed < changes[-1].at for file in files)
    blames_other_file = any(place.file not in {file.path for file in files} for place in failure.places)
    return changes[-1] if is_older and not blames_other_file else None


def _old_configuration(node: Node, cluster: Cluster, containerd: Program) -> Misfit | None:
    update, failure = _rejected_since(node, cluster), failure_of(cluster, node, RUNTIME)
    if update is None or failure is None or release_of(update.new) != release_of(containerd.version):
        return None
    before = release_of(update.old)
    summary = f"containerd {containerd.version} on {node.name} rejects the configuration that {dotted(before)} had"
    cure = Wanted("containerd", before[:2], (before[0], before[1] + 1), before)
    return Misfit(summary, (cure,), _OF_RUNTIME, tuple(filter(None, (failure.line,))), stops_node=True)


def _old_images(node: Node, containerd: Program) -> Misfit | None:
    """Return the misfit of a containerd that an update has left unable to pull images of schema 1."""
    failing = _refused_images(node)
    update = containerd.package.change if containerd.package is not None else None
    before = release_of(update.old) if update is not None else ()
    if not failing or not () < before < _CONTAINERD_2 <= release_of(containerd.version):
        return None
    summary = (
        f"containerd {containerd.version} on {node.name} no longer pulls images of schema 1: build them again, or go"
        f" back to {dotted(before)}"
    )
    cure = Wanted("containerd", before[:2], _CONTAINERD_2, before)
    errors = tuple(f"{error.pod}: {error.said}" for error in failing[:3])
    return Misfit(summary, (cure,), (), errors, tuple(error.pod for error in failing))


def hosts_to_read(cluster: Cluster) -> list[str]:
    """Return the hosts whose programs and packages must be read, because their other facts hint at a misfit."""
    nodes = [node for node in cluster.nodes if node.reachable and node.kubelet is not None]
    hosts = [node.name for node in nodes if _hints_at_kubelet(node, cluster) or _hints_at_containerd(node, cluster)]
    is_rejecting = any(search(_last_error(node), *_REJECTIONS, "cgroup_v1", "cri_version_unknown") for node in nodes)
    if is_rejecting and not control_plane_version(cluster):
        hosts += [node.name for node in nodes if node.apiserver is not None and node.apiserver.unit]
    return list(dict.fromkeys(hosts))


def _hints_at_kubelet(node: Node, cluster: Cluster) -> bool:
    """Tell whether the program or the Node is ahead. They differ until a replaced kubelet is restarted."""
    beats = heartbeats(cluster)
    registered = beats.object(node) if beats is not None else None
    known = (kubelet_version(node, cluster), registered.version if registered is not None else "")
    return any(_is_ahead(release_of(version), cluster) for version in known)


def _hints_at_containerd(node: Node, cluster: Cluster) -> bool:
    runtime = node.runtime
    if runtime is None or runtime.kind != "containerd":
        return False
    if search(_last_error(node), "cri_version_unknown") and not (runtime.config_problem or runtime.cri_error):
        return True
    if node.boot is not None:  # it has only tested the programs that have changed since their start
        kubelet = release_of(kubelet_version(node, cluster))[:2]
        if "containerd" in node.boot.tests and kubelet < _KUBELET_HAS_V1:
            return True
        if "kubelet" in node.boot.tests and _KUBELET_NEEDS_V1 <= kubelet <= _LAST_FOR_KUBELET_1_25:
            return True
    return bool(_refused_images(node)) or _rejected_since(node, cluster) is not None
