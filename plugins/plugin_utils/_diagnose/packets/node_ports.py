"""What is special about a lost connection to a NodePort: its clients are anywhere, and a site may close it."""

from __future__ import annotations

from dataclasses import replace

from ..._inspect.packets.netfilter import Match, Rule
from .owners import PLUGIN, PROXY, restart
from .rule_changes import delete_rule
from .trip import NO_RULES, Lost, World

__all__ = ["for_all_clients", "unserved_port"]

_RANGE = range(30000, 32768)  # Kubernetes' default
_CHAINS = (("nat", "KUBE-NODEPORTS"), ("kube-proxy", "services"))  # in the modes iptables and nftables


def unserved_port(world: World, host: str, port: int) -> Lost | None:
    """Return why kube-proxy's rules have not translated a packet to the port, or None if they do not have to."""
    kernel = world.kernels[host]
    if kernel.gaps or "kube-ipvs0" in kernel.own.links or all((c.table, c.name) not in _CHAINS for c in kernel.chains):
        return None
    jumps = [rule.text for c in kernel.chains if c.name == "KUBE-SERVICES" for rule in c.rules]
    if any(text.startswith("-d ") and text.endswith("-j KUBE-NODEPORTS") for text in jumps):
        return Lost(host, "Service", f"kube-proxy on {host} only serves NodePorts at its nodePortAddresses", code="")
    says = f"the NAT rules of kube-proxy for the NodePort {port} are missing on {host}"
    return Lost(host, "Service", says, owner=PROXY, command=restart(PROXY), code=NO_RULES)


def for_all_clients(world: World, lost: Lost, port: int) -> Lost:
    """Return the loss without an exception for the nodes, which would only hide it. A firewall's rule is no finding."""
    if lost.owner not in ("", PROXY, PLUGIN) or lost.says.endswith("deliberate"):
        return replace(lost, changes=(), command="", code="")
    if not lost.stays or lost.place is None:
        return lost
    chain = next(each for each in world.kernels[lost.host].chains if each.key == lost.place[1])
    at = lost.place[2]
    if at < len(chain.rules) and _is_only_for_node_ports(chain.rules[at], port):
        return replace(lost, changes=(delete_rule(chain, at),), stays=False)
    return replace(lost, changes=(), stays=False, command=f"let the clients of port {port} pass that rule")


def _is_only_for_node_ports(rule: Rule, port: int) -> bool:
    """Tell whether a rule without a comment names only NodePorts."""
    named = (each for each in rule.steps if isinstance(each, Match) and each.fields == ("dport",))
    ends = [end for each in named if not each.is_negated for row in each.rows for end in row[0].split("-")]
    is_plain = rule.is_whole and "comment " not in rule.text and "@" not in rule.text
    return is_plain and bool(ends) and all(end.isdecimal() and (int(end) == port or int(end) in _RANGE) for end in ends)
