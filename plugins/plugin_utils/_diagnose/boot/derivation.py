"""Derive the facts after the next boot from those of today. Pure."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

from ...model import Cluster, Finding, Node, once
from .differences import Difference
from .firewall import firewall
from .kernel import kernel
from .kubelet_settings import KubeletSettings, kubelet_settings
from .login import login
from .machine import Machine
from .mounts import mounts
from .names import names
from .network import network
from .programs import programs
from .removals import removals
from .runtime import runtime
from .services import services
from .unevaluated import unevaluated
from .volumes import volumes

__all__ = ["UNREAD", "after_boot", "differences_of", "machine_of", "reported_by"]

UNREAD = "boot.unit_fails"  # the check that says if nothing can be told


def machine_of(cluster: Cluster, host: str) -> Machine | None:
    """Return the host as it is today, or None unless its sections host and boot were read."""
    return _machine(cluster.before_boot or cluster, host)


def differences_of(cluster: Cluster, host: str) -> tuple[Difference, ...]:
    """Return all that the next boot changes on the host. The cluster may be today's or the derived one."""
    return _differences(cluster.before_boot or cluster, host)


def reported_by(finding: Finding, cluster: Cluster) -> list[Difference]:
    """Return the differences that a finding reports. That of a usual check stands for all with its code."""
    known = differences_of(cluster, finding.host)
    if finding.differences:
        return [known[position] for position in finding.differences]
    return [difference for difference in known if difference.code == finding.code and difference.summary]


@once
def after_boot(cluster: Cluster) -> Cluster:
    """Return the cluster with each node as it will be after its next boot."""
    if cluster.before_boot is not None:
        return cluster
    nodes, etcd_only = (
        tuple(_derived(cluster, node) for node in group) for group in (cluster.nodes, cluster.etcd_only)
    )
    return replace(cluster, nodes=nodes, etcd_only=etcd_only, before_boot=cluster, asks_next_boot=True)


def _derived(cluster: Cluster, node: Node) -> Node:
    for difference in _differences(cluster, node.name):
        node = difference.derive(node) if difference.derive else node
    return node


@once
def _machine(cluster: Cluster, host: str) -> Machine | None:
    node = cluster.node(host)
    return Machine(node, cluster) if node.boot is not None and node.host is not None else None


@once
def _differences(cluster: Cluster, host: str) -> tuple[Difference, ...]:
    machine = _machine(cluster, host)
    if machine is None:
        return ()
    settings = KubeletSettings(machine)
    found: list[Difference] = []
    parts: dict[str, Callable[[Machine], Iterator[Difference]]] = {
        "units": services,
        "settings of sshd": login,
        "programs": programs,
        "deletions": removals,
        "kubelet's settings": partial(kubelet_settings, settings=settings),
        "container runtime": partial(runtime, kubelet=settings),
        "mounts": mounts,
        "volumes of pods": volumes,
        "kernel": partial(kernel, kubelet=settings),
        "names": names,
        "network": network,
        "firewall": firewall,
        "changed settings": partial(unevaluated, kubelet=settings, known=found),
    }
    for name, part in parts.items():
        try:
            found += part(machine)
        except Exception as error:  # one part's mistake must not hide the others
            found.append(
                Difference(UNREAD, f"the {name} could not be judged: {type(error).__name__}: {error}", "unknown")
            )
    return tuple(found)
