"""Tell which component manages a rule, a route or an interface. No repair removes what another component manages."""

from __future__ import annotations

import re

from ..._inspect.packets.netfilter import Chain
from .trip import Packet, World

__all__ = ["FIREWALLS", "PLUGIN", "POLICY", "PROXY", "advice", "owner_of", "restart"]

POLICY = "the network plugin's policy engine"
PLUGIN = "the network plugin"
PROXY = "kube-proxy"
FIREWALLS = ("firewalld", "ufw")
# Patterns for the name of a table or a chain, or for the beginning of a comment. The first that fits counts.
_OWNERS = {
    POLICY: r"cali[-:]|calico|KUBE-(NWPLCY|POD-FW|ROUTER)|WEAVE-NPC|AZURE-NPM|ANTREA|\S*network-policies",
    PLUGIN: r"CILIUM|cilium|FLANNEL|flannel|WEAVE|CNI-|cni_|KIND-|IP-MASQ|OVN-|AWS|NodeLocal",
    "the kubelet": r"KUBE-FIREWALL",
    PROXY: r"KUBE-|kube-proxy|kubernetes ",
    "firewalld": r"firewalld|(IN|FWD[IO]?)_[a-z]|\w+_(ZONES|direct)",
    "ufw": r"ufw6?-",
    "fail2ban": r"f2b-",
    "Docker": r"DOCKER(?!-USER)",
    "Tailscale": r"ts-",
    "libvirt": r"LIBVIRT_|libvirt",
}


def owner_of(chain: Chain, text: str = "") -> str:
    """Return the component that manages the chain, or its rule with this text, or ""."""
    names = (chain.table, chain.name, *re.findall(r'comment "?(.*)', text))
    return next((owner for owner, pattern in _OWNERS.items() if any(re.match(pattern, name) for name in names)), "")


def restart(owner: str) -> str:
    """Say how kube-proxy or the network plugin is made to write its rules and routes again."""
    if owner == PROXY:
        return "kubectl -n kube-system rollout restart daemonset kube-proxy"
    return "delete this node's pod of the network plugin: kubectl get pods -A -o wide"


def advice(owner: str, world: World, packet: Packet) -> str:
    """Say how the owner of a rule is made to let the packet pass."""
    sources, port, protocol = world.group(packet.saddr), packet.dport, packet.protocol
    is_to_node = bool(port) and not packet.oif
    if owner == "firewalld":
        rich = f"rule family=ipv{6 if ':' in packet.saddr else 4} source address=$s port {port=} protocol={protocol}"
        what = f'--add-rich-rule="{rich} accept"' if is_to_node else "--zone=trusted --add-source=$s"
        return f"for s in {' '.join(sources)}; do firewall-cmd --permanent {what}; done; firewall-cmd --reload"
    if owner == "ufw":
        what = f"prepend allow proto {protocol} from $s to any port {port}"
        if not is_to_node:
            what = f"{'route prepend allow' if packet.iif else 'prepend allow out'} from $s"
        return f"for s in {' '.join(sources)}; do ufw {what}; done"
    if owner in (PROXY, PLUGIN):
        return restart(owner)
    known = {POLICY: "kubectl get networkpolicies -A", "fail2ban": f"fail2ban-client unban {packet.saddr}"}
    return known.get(owner, f"allow {packet} in the configuration of {owner}")
