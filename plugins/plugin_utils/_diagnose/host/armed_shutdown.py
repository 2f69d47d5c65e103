"""The nodes that a shutdown will still power off, and whether a recovery may end that shutdown. Pure."""

from __future__ import annotations

from ..._inspect.host.armed_shutdown import ArmedShutdown
from ...model import Cluster, once

__all__ = ["armed_hosts", "why_under_way"]


@once
def armed_hosts(cluster: Cluster) -> dict[str, ArmedShutdown]:
    """Map each host that has the steps of a shutdown to that shutdown."""
    return {node.name: node.host.armed_shutdown for node in cluster.hosts if node.host and node.host.armed_shutdown}


def why_under_way(cluster: Cluster) -> str:
    """Say why the shutdown must be left to finish. Return "" if there is none, or if it has lost its controller."""
    shutdowns = armed_hosts(cluster).values()
    if any(shutdown.has_deadline for shutdown in shutdowns):
        return "it has a deadline, as on battery"
    if any(shutdown.step == "off" for shutdown in shutdowns):
        return "the machines have begun to power off"
    holder = cluster.locked_by
    if holder is not None and any(holder.run in shutdown.runs for shutdown in shutdowns):
        return f"its controller on {holder.machine.partition('/')[0]} holds the lock for another {holder.left} s"
    return ""
