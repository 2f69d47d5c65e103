"""Repair upgrade_finish: when kubeadm may go on with an upgrade that has stopped."""

from __future__ import annotations

from ..._diagnose.upgrade.going_back import not_started
from ..._diagnose.upgrade.progress import (
    FINISH,
    Upgrade,
    facts_about,
    has_kubeadm_for,
    next_command,
    upgrade_of,
)
from ..._diagnose.views.static_pods import own_manifests, tag_of
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Finding, Node, facts_of
from ..clients.api_access import own_url
from ..file_change import FileChange
from ..guards.last_keys import refuse_if_last_keys
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing
from .ways_out import UNFINISHED, is_chosen_back, refuse_for_installer, way_back

__all__ = ["FinishArgs"]

_LOCAL_API_SERVER = (1, 33)  # from here on, kubeadm points the kubelet at its own API server, and restarts it
_INSTANCE_CONFIG = "/var/lib/kubelet/instance-config.yaml"
_WRITES_INSTANCE_CONFIG = (1, 34)  # the first such kubeadm


class FinishArgs(Conditions):
    """The arguments of upgrade_finish."""

    # The target, such as v1.34.3.
    version: str
    # What kubeadm may restart, and the files that it writes.
    components: list[str]
    paths: list[str]


def _plan_finish(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[FinishArgs]:
    upgrade = upgrade_of(cluster)
    if upgrade is None:
        raise Refuse("the version that the upgrade was to install is not known: run kubeadm upgrade yourself")
    refuse_for_installer(node)
    version, command = tag_of(upgrade.target), next_command(node, cluster, upgrade)
    back = tuple(way_back(node, cluster, upgrade)) if node.name in upgrade.stopped else ()
    if why := _lack(node, cluster, upgrade):
        raise Refuse(f"{why}, then run again, or run {command} there", choices=back)
    if FINISH not in cluster.allow:
        raise Refuse(f"this would finish the upgrade to {version} with {command}", FINISH, choices=back)
    _refuse_out_of_turn(node, cluster, upgrade)
    refuse_if_last_keys(node, cluster)
    kubelet, own = facts_of(node, KubeletFacts), own_manifests(node)
    is_local = node.apiserver is not None and kubelet.kubeconfig_server == own_url(node.apiserver)
    args = FinishArgs(
        version=version,
        components=[*own, *([] if is_local or upgrade.target < _LOCAL_API_SERVER else ["kubelet"])],
        paths=[*(pod.path for pod in own.values()), *([kubelet.config.path] if kubelet.config else [])],
    )
    if upgrade.target >= _WRITES_INSTANCE_CONFIG:
        args["paths"].append(_INSTANCE_CONFIG)
    return Planned(f"finish the upgrade to {version} with {command}", args, FINISH)


def _lack(node: Node, cluster: Cluster, upgrade: Upgrade) -> str:
    """Return what the operator has to do before kubeadm can go on at this node, or ""."""
    version, facts = tag_of(upgrade.target), facts_about(node)
    if facts.unread:
        return f"the versions on {node.name} could not be read ({facts.unread}): resolve that"
    if not has_kubeadm_for(node, upgrade.target):
        has, number = f"kubeadm v{facts.kubeadm}" if facts.kubeadm else "no kubeadm", version.removeprefix("v")
        commands = f"apt-get install --allow-change-held-packages kubeadm='{number}-*', or dnf install kubeadm-{number}"
        return f"{node.name} has {has}: install {version} ({commands})"
    if upgrade.configured > upgrade.target:
        return f"kubeadm-config has {tag_of(upgrade.configured)}, and no manifest has: correct its kubernetesVersion"
    if not_started(node, cluster):
        return f"{node.name} lacks the new images: run kubeadm config images pull --kubernetes-version {version}"
    return ""


def _refuse_out_of_turn(node: Node, cluster: Cluster, upgrade: Upgrade) -> None:
    """Refuse unless all masters are known, and this one is the next. One that only lacks its kubeadm is passed over."""
    unknown = [other.name for other in cluster.masters if other.kubelet is None]
    unknown += [other.name for other in cluster.unseen if other.is_master]
    if unknown:
        raise Refuse(f"{unknown[0]} could not be inspected, and kubeadm needs all control plane nodes")
    for host in upgrade.due:
        if host == node.name:
            return
        is_passed = host in upgrade.waiting and not has_kubeadm_for(cluster.node(host), upgrade.target)
        if not is_passed and not cluster.would("upgrade_finish", host):
            raise Refuse(f"the upgrade of {host} must be finished first", later=True)


StepKind[FinishArgs](
    "upgrade_finish",
    "upgrade",
    0,
    _plan_finish,
    answers=tuple(
        Case(code, when=lambda finding, node, cluster: _is_to_finish(node, cluster))
        for code in (UNFINISHED, "kubelet.manifests_outdated")
    ),
    apply="upgrade_finish_apply.py",
    limit=1200,
    alone=True,
    restarts=Restarts(lambda args: args["components"]),
    files=lambda args: (FileChange(path, "is written anew by kubeadm") for path in args["paths"]),
    undo=Undoing("never", "the newer programs have written to etcd"),
    doc="""Finish an upgrade that has stopped, with the node's own kubeadm.

Waits until all members of etcd and the control plane work, saves a verified snapshot of etcd, and checks that the disk
has room for kubeadm's copy of the data. It then runs C(kubeadm upgrade apply), or C(kubeadm upgrade node) if another
node has applied the upgrade. kubeadm runs as a unit of systemd, so it goes on if the connection is lost. Its output is
in the run directory.

What the node's manifests have beyond C(kubeadm-config), such as C(--encryption-provider-config), is given to kubeadm as
patches. Refused if a node that is upgraded already shows that the new version rejects one of these flags. The options
of the earlier call are not known, and are not repeated.

Control plane nodes are upgraded one at a time, first those on which kubeadm has stopped. No package is installed, no
node is drained, and no kubelet is upgraded. Refused if the node's kubeadm is not of the new version, or if an installer
such as Kubespray runs it.

Needs the consent C(upgrade.finish).
""",
).register()


def _is_to_finish(node: Node, cluster: Cluster) -> bool:
    """Tell whether kubeadm has begun the upgrade. Versions may also differ because an image was set by hand."""
    upgrade = upgrade_of(cluster)
    return upgrade is not None and upgrade.idle is not None and not is_chosen_back(cluster)
