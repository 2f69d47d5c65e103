"""The table of versions that a report has while an upgrade is not complete. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..._inspect.text.manifests import CONTROL_PLANE
from ..._inspect.text.versions import numbers_of
from ...model import Cluster, Node
from ..common.enumerations import briefly
from ..views.leases import kubelet_version
from ..views.static_pods import own_manifests, tag_of
from .progress import FINISH, Upgrade, facts_about, image_tag, next_command, upgrade_of
from .signs import at_work_on_masters, is_hanging, signs_of

__all__ = ["NodeVersions", "VersionTable", "version_table"]


@dataclass(frozen=True)
class NodeVersions:
    """The versions of one node, without "v". A program that is not listed is not known."""

    host: str
    # Program -> what its running process says.
    running: dict[str, str]
    # Component of the control plane -> the tag of the image in its manifest.
    tags: dict[str, str]
    # "kubelet" and "kubeadm" -> what the installed program says.
    installed: dict[str, str]
    # The version of the database of etcd, as MAJOR.MINOR.
    etcd_data: str
    # Where kubeadm has stopped on this node, or empty.
    stopped: str


@dataclass(frozen=True)
class VersionTable:
    """Where an upgrade stands."""

    # running: kubeadm is at work. under_way: it waits for the operator's next step.
    state: Literal["running", "under_way", "stopped"]
    summary: str
    next_step: str
    nodes: tuple[NodeVersions, ...]
    kubeadm_config: str
    # "kube-proxy" and "coredns" -> the tag of the image.
    addons: dict[str, str]


def version_table(cluster: Cluster) -> VersionTable | None:
    """Return the table, or None if the versions were not read, or no upgrade is left to complete."""
    upgrade, read = upgrade_of(cluster), [master.upgrade for master in cluster.masters if master.upgrade is not None]
    standing = _standing(cluster, upgrade) if read and not cluster.asks_next_boot else None
    if standing is None:
        return None
    stopped = upgrade.stopped if upgrade is not None else {}
    return VersionTable(
        *standing,
        nodes=tuple(_row(node, cluster, stopped.get(node.name, "")) for node in (*cluster.masters, *cluster.workers)),
        kubeadm_config=max((facts.configured for facts in read), key=numbers_of),
        addons={name: image_tag(image).removeprefix("v") for facts in read for name, image in facts.addons.items()},
    )


def _standing(
    cluster: Cluster, upgrade: Upgrade | None
) -> tuple[Literal["running", "under_way", "stopped"], str, str] | None:
    """Return the state, its sentence and the next step, or None if the upgrade is complete."""
    if working := at_work_on_masters(cluster):
        step = "wait until it ends"
        if hanging := next(filter(is_hanging, working), None):
            signs = signs_of(hanging)
            step = (
                f"end process {signs.pid} on {hanging.name}, which began {signs.runs_for // 60} min ago, and run again"
            )
        return "running", f"An upgrade is running on {briefly([node.name for node in working])}", step
    if upgrade is None:
        return None
    name = f"The upgrade {upgrade.span}"
    if hosts := upgrade.due or upgrade.waiting:
        node = cluster.node(hosts[0])
        installer = facts_about(node).installer
        step = f"run the upgrade of {installer} again" if installer else ""
        step = step or f"on {node.name}, run {next_command(node, cluster, upgrade)}"
        if node.name in upgrade.stopped:
            return "stopped", f"{name} has stopped on {node.name} {upgrade.stopped[node.name]}", step
        if upgrade.due:
            return "stopped", f"{name} has not reached {briefly(hosts)}, and {upgrade.why_left}", step
        if not installer:
            step += f", or let a recovery finish all nodes with the consent {FINISH}"
        return "under_way", f"{name} is between two control plane nodes", step
    old = [node.name for node in cluster.nodes if () < numbers_of(_running_kubelet(node, cluster)) < upgrade.target]
    if not old:
        return None
    step = f"upgrade the kubelets of {briefly(old)} to {tag_of(upgrade.target)}, one node at a time"
    return "under_way", f"{name} has finished the control plane", step


def _running_kubelet(node: Node, cluster: Cluster) -> str:
    return facts_about(node).running.get("kubelet") or kubelet_version(node, cluster)


def _row(node: Node, cluster: Cluster, stopped: str) -> NodeVersions:
    facts, own = facts_about(node), own_manifests(node)
    installed = {"kubelet": facts.kubelet or kubelet_version(node, cluster).removeprefix("v"), "kubeadm": facts.kubeadm}
    return NodeVersions(
        host=node.name,
        running=facts.running,
        tags={name: image_tag(own[name].image).removeprefix("v") for name in CONTROL_PLANE if name in own},
        installed={name: version for name, version in installed.items() if version},
        etcd_data=facts.etcd_data,
        stopped=stopped,
    )
