"""Who leads and which node is alive, by the freshest lease that any master's own apiserver reports.

The Ready column is ignored: without a leading controller-manager, which writes it, dead nodes stay Ready.
"""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.controllers.controllers import Lease, NodeObject
from ...model import Cluster, Node, once
from .witnesses import disregarded, witnesses

__all__ = [
    "STALE",
    "Heartbeats",
    "Pulse",
    "heartbeats",
    "kubelet_version",
    "leaders",
    "lease_reporter",
    "names_of",
    "unelected",
    "unread",
]

STALE = 60.0  # seconds; a kubelet renews every 10, a leader every 2, a node counts as gone after 40 to 50


@dataclass(frozen=True)
class Pulse:
    """A lease with its age at the moment it was read."""

    lease: Lease
    # seconds; None: never renewed
    age: float | None
    # the master that reported it
    reported_by: str

    @property
    def fresh(self) -> bool:
        """Return whether the lease was renewed within the last minute."""
        return self.age is not None and self.age <= STALE


@dataclass(frozen=True)
class Heartbeats:
    """The freshest of every lease, by namespace and name, and the Node objects by name."""

    pulses: dict[tuple[str, str], Pulse]
    nodes: dict[str, NodeObject]
    # these are all Node objects that there are
    listed: bool = False

    @property
    def names(self) -> tuple[str, ...]:
        """Return the names of all nodes that have a Node object or a lease."""
        return tuple(dict.fromkeys((*self.nodes, *(name for space, name in self.pulses if space == "kube-node-lease"))))

    def component(self, name: str) -> Pulse | None:
        """Return the leader election lease of a kube-system component, or None."""
        return self.pulses.get(("kube-system", name))

    def node(self, node: Node) -> Pulse | None:
        """Return the node lease of that inventory host, or None."""
        return next((self.pulses[key] for n in names_of(node) if (key := ("kube-node-lease", n)) in self.pulses), None)

    def is_healthy(self, name: str) -> bool:
        """Return whether the named node renews its lease, and is Ready as far as that is reported."""
        pulse, there = self.pulses.get(("kube-node-lease", name)), self.nodes.get(name)
        return pulse is not None and pulse.fresh and (there is None or there.ready == "True")

    def object(self, node: Node) -> NodeObject | None:
        """Return the Node object of that inventory host, or None."""
        return next((self.nodes[n] for n in names_of(node) if n in self.nodes), None)


@once
def heartbeats(cluster: Cluster) -> Heartbeats | None:
    """Merge the leases and Nodes that the masters report. Return None unless some master read all leases."""
    pulses: dict[tuple[str, str], Pulse] = {}
    nodes: dict[str, NodeObject] = {}
    answered = listed = False
    for master in witnesses(cluster):
        facts = master.controllers
        if facts is None or not facts.api_answers:
            continue
        answered = answered or facts.scope == "all"
        listed = listed or facts.nodes_listed is True
        nodes.update({n.name: n for n in facts.nodes if facts.scope == "all" or n.name not in nodes})
        for lease in facts.leases:
            pulse = Pulse(lease, _age(lease, master, cluster), master.name)
            best = pulses.get((lease.namespace, lease.name))
            if best is None or best.age is None or (pulse.age is not None and pulse.age < best.age):
                pulses[lease.namespace, lease.name] = pulse
    return Heartbeats(pulses, nodes, listed) if answered else None


@once
def unread(cluster: Cluster) -> str:
    """Explain why no leases could be read, with the reason of each master."""
    reported = {
        m.name: m.controllers.api_error if m.controllers is not None else m.sections.get("controllers", m.why)
        for m in cluster.masters
    }
    reported |= disregarded(cluster)
    whys = "; ".join(f"{name}: {why}" for name, why in reported.items() if why)
    return f"leases and Node objects could not be read from any kube-apiserver ({whys})"


@once
def lease_reporter(cluster: Cluster) -> Node | None:
    """Return the master that reports findings about leases: the first that could read them, else the first."""
    known = [m for m in cluster.masters if m.reachable and m.controllers is not None]
    return next((m for m in known if m.controllers and m.controllers.api_answers), next(iter(known), None))


def kubelet_version(node: Node, cluster: Cluster) -> str:
    """Return the kubelet's version from the node, else from its Node object, else ""."""
    if node.kubelet is not None and node.kubelet.version:
        return node.kubelet.version
    beats = heartbeats(cluster)
    there = beats.object(node) if beats is not None else None
    return there.version if there is not None else ""


@once
def unelected(cluster: Cluster) -> frozenset[str]:
    """Return the controllers that run without leader election on some master; their leases mean nothing."""
    facts = (m.controllers for m in cluster.masters if m.controllers is not None)
    return frozenset(c.name for each in facts for c in each.controllers if c.started and not c.elects)


def leaders(cluster: Cluster) -> frozenset[str]:
    """Return the names of the masters whose kube-controller-manager or kube-scheduler is the leader."""
    beats = heartbeats(cluster)
    pulses = [beats.component(f"kube-{word}") for word in ("controller-manager", "scheduler")] if beats else []
    holders = {pulse.lease.holder.partition("_")[0] for pulse in pulses if pulse is not None and pulse.fresh}
    return frozenset(m.name for m in cluster.masters if holders & set(names_of(m)))


def names_of(node: Node) -> tuple[str, ...]:
    """Return the names that the host's Node object may have, the likeliest first."""
    found = [node.kubelet.node_name if node.kubelet else "", node.host.hostname if node.host else "", node.name]
    return tuple(dict.fromkeys(name for name in found if name))


@once
def _skews(cluster: Cluster) -> dict[str, float | None]:
    """Map every possible node name to that node's clock skew. If nodes share a name, the first wins."""
    return {name: node.clock_skew for node in reversed(cluster.nodes) for name in names_of(node)}


def _age(lease: Lease, reported_by: Node, cluster: Cluster) -> float | None:
    """Return the lease's age in seconds when it was read, corrected for its holder's clock; None if never renewed."""
    if lease.renewed is None:
        return None
    holder = lease.holder.partition("_")[0]
    skew = _skews(cluster).get(holder)
    if skew is None and reported_by.controllers is not None and reported_by.controllers.now:
        return reported_by.controllers.now - lease.renewed.timestamp()
    seen = reported_by.seen("controllers") or cluster.now
    ago = reported_by.controllers.leases_ago if reported_by.controllers is not None else 0
    return seen.timestamp() - ago - (lease.renewed.timestamp() - (skew or 0.0))
