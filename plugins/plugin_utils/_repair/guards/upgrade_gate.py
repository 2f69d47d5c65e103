"""Keeps all repairs from getting in the way of a running upgrade. Pure."""

from __future__ import annotations

from ..._diagnose.upgrade.signs import at_work, signs_of
from ...model import Cluster, Node
from ..registry import Refuse

__all__ = ["check_upgrade"]


def check_upgrade(node: Node, cluster: Cluster) -> None:
    """Raise Refuse if kubeadm, or its installer, is upgrading this node or any control plane node."""
    for other in at_work(cluster):
        if other.is_master or other.name == node.name:
            signs = signs_of(other)
            hint = f", or end process {signs.pid} if it hangs (it began {signs.runs_for // 60} min ago)"
            reason = f"no node is changed while an upgrade is running on {other.name}: wait until it has ended"
            raise Refuse(reason + (hint if signs.pid else ""))
