"""What the two ways out of a stopped upgrade share: to finish it, and to go back. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..._diagnose.upgrade.going_back import why_too_late
from ..._diagnose.upgrade.progress import (
    FINISH,
    GO_BACK,
    Upgrade,
    facts_about,
)
from ..._diagnose.views.static_pods import tag_of
from ...model import Choice, Cluster, Node
from ..prompts.alternatives import of_consent
from ..registry import Refuse

__all__ = ["UNFINISHED", "is_chosen_back", "refuse_for_installer", "way_back"]

UNFINISHED = "kubelet.upgrade_unfinished"  # the finding that both answer


def refuse_for_installer(node: Node) -> None:
    """Refuse if an installer, such as Kubespray, runs kubeadm on the node."""
    if installer := facts_about(node).installer:
        raise Refuse(f"{installer} runs kubeadm with settings of its own: run the upgrade of {installer} again")


def way_back(node: Node, cluster: Cluster, upgrade: Upgrade) -> Iterator[Choice]:
    """Yield the choice to go back: as it is while that is safe, or else with a snapshot from before the upgrade."""
    choice = replace(of_consent(GO_BACK), does=f"go back to {tag_of(upgrade.old)}")
    if why := why_too_late(node, cluster, upgrade):
        choice = replace(
            choice,
            does=f"{choice.does} with a snapshot of etcd from before the upgrade, because {why}",
            loses=("every change in the cluster since that snapshot", *choice.loses),
            playbook="restore-etcd",
            variables={"kuberevive_etcd_snapshot": "PATH"},
        )
    yield choice


def is_chosen_back(cluster: Cluster) -> bool:
    """Tell whether the operator has allowed to go back, and not to finish."""
    return GO_BACK in cluster.allow and FINISH not in cluster.allow
