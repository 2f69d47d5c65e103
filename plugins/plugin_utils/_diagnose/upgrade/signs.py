"""Whether the facts of the inspection hint at an upgrade, and where kubeadm is at work. Pure."""

from __future__ import annotations

from dataclasses import replace

from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.upgrade import KUBELET_BACKUP, UpgradeSigns
from ...model import Cluster, Finding, Node, Outcome, once
from ..views.leases import kubelet_version
from ..views.static_pods import versions

__all__ = ["at_work", "at_work_on_masters", "has_signs", "is_hanging", "needs_versions", "signs_of", "without_restarts"]

_HANGING = 1800  # seconds; kubeadm gives each of the four components five minutes
_NOT_OF_UPGRADES = ("host.", "runtime.", "boot.")


def signs_of(node: Node) -> UpgradeSigns:
    """Return the node's signs of an upgrade; none if its kubelet was not inspected."""
    return node.kubelet.upgrade if node.kubelet is not None else UpgradeSigns()


@once
def at_work(cluster: Cluster) -> tuple[Node, ...]:
    """Return the nodes that kubeadm, or the installer that calls it, is upgrading right now."""
    return tuple(node for node in cluster.nodes if signs_of(node).pid or _is_installer_upgrading(node, cluster))


def at_work_on_masters(cluster: Cluster) -> tuple[Node, ...]:
    """Return the control plane nodes among these. On a worker, kubeadm only writes the files of the kubelet."""
    return tuple(node for node in at_work(cluster) if node.is_master)


def is_hanging(node: Node) -> bool:
    """Tell whether kubeadm has run on the node for longer than an upgrade can take."""
    return signs_of(node).runs_for >= _HANGING


def _is_installer_upgrading(node: Node, cluster: Cluster) -> bool:
    """Tell whether Ansible runs on the node, and has a newer kubeadm to work with. It has other uses, too."""
    if node.upgrade is None or not node.upgrade.installer_runs:
        return False
    kubeadm = numbers_of(node.upgrade.kubeadm)
    return any(version < kubeadm for master in cluster.masters for version in versions(master).values())


@once
def has_signs(cluster: Cluster) -> bool:
    """Tell whether an upgrade may be under way, or may have stopped. The directories of a finished one are no sign."""
    newest = [name for master in cluster.masters if (name := signs_of(master).newest)]
    if any(signs_of(node).pid for node in cluster.nodes):
        return True
    if not newest:
        return False
    if not all(name.startswith(KUBELET_BACKUP) for name in newest):
        return True
    found = {version for master in cluster.masters for version in versions(master).values()}
    found |= {numbers_of(kubelet_version(node, cluster)) for node in cluster.nodes}
    for master in cluster.masters:
        workloads = master.controllers.workloads if master.controllers is not None else None
        found |= {numbers_of(workload.tag) for workload in workloads or ()}
    is_lost = any(master.kubelet is not None and len(versions(master)) < 3 for master in cluster.masters)
    return is_lost or len(found - {()}) > 1


def needs_versions(cluster: Cluster) -> bool:
    """Tell whether to read the versions. However old the upgrade is, copies from before it have an older etcd."""
    members = (master.etcd for master in cluster.masters if signs_of(master).newest and master.etcd is not None)
    return has_signs(cluster) or any((etcd.here or etcd.data_there) and not etcd.listening for etcd in members)


def without_restarts(
    findings: list[Finding], outcomes: list[Outcome], cluster: Cluster
) -> tuple[list[Finding], list[Outcome]]:
    """Turn what a running upgrade may cause into "could not tell": it restarts each component, and renews its files.

    The findings about machines and container runtimes stay, and so do all if kubeadm seems to hang.
    """
    working = [node.name for node in at_work_on_masters(cluster) if not is_hanging(node)]
    if not working:
        return findings, outcomes
    kept = [finding for finding in findings if finding.code.startswith(_NOT_OF_UPGRADES)]
    severities = {(finding.code, finding.host): finding.severity for finding in findings if finding not in kept}
    why = f"an upgrade is running on {working[0]}, and restarts its control plane"

    def doubted(outcome: Outcome) -> Outcome:
        severity = severities.get((outcome.code, outcome.host))
        if severity is None or outcome.state != "found":
            return outcome
        vital = "only a run after the upgrade shows whether this lasts" if severity == "critical" else ""
        return replace(outcome, state="could_not_tell", why=why, vital=vital, has_run=False)

    return kept, list(map(doubted, outcomes))
