"""Tell which component manages a rule, a route or an interface. No repair removes what another component manages."""

from __future__ import annotations

import re

from ..._inspect.packets.netfilter import Chain
from .trip import Packet

__all__ = ["FIREWALLS", "PLUGIN", "POLICY", "PROXY", "advice", "is_deliberate", "owner_of", "restart"]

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
    "CrowdSec": r"CROWDSEC|crowdsec|CrowdSec",
    "SSHGuard": r"sshguard",
    "Docker": r"DOCKER(?!-USER)",
    "Tailscale": r"ts-",
    "libvirt": r"LIBVIRT_|libvirt",
}
# Calico's drops that no policy asks for: of interfaces and tunnel peers that it does not know, and of forged sources.
_OF_CALICO_ITSELF = re.compile(r'Unknown interface"|packets from non-|-m rpfilter|fib saddr')
# How a comment or the name of a chain says that somebody wants a rule: in words, or with the number of a ticket.
_DELIBERATE = re.compile(
    r"(?i:(do.?n.{0,2}t|never|must.not)[ _-](be.)?(remov|delet|touch|chang|edit|modif|open|disabl)|quarantin|isolat"
    r"|deliberat|intention|on.purpose|\bkeep\b|incident|compromis|forensic|complian|\bpci\b|approved|security.team)"
    r"|\b(?!KUBEREVIVE)[A-Z]{2,}-\d{2,}\b|\b(INC|CHG)\d+"
)


def is_deliberate(chain: Chain, *rules: str) -> bool:
    """Tell whether the chain's name, or a comment in one of these rules, marks a rule as wanted."""
    comments = (each for text in rules for each in re.findall(r'comment ("(?:\\.|[^"\\])*"|(?!--)\S+)', text))
    return any(_DELIBERATE.search(each) for each in (chain.table, chain.name, *comments))


def owner_of(chain: Chain, text: str = "") -> str:
    """Return the component that manages the chain, or its rule with this text, or ""."""
    names = (chain.table, chain.name, *re.findall(r'comment "?(.*)', text))
    found = next((owner for owner, pattern in _OWNERS.items() if any(re.match(pattern, name) for name in names)), "")
    return PLUGIN if found == POLICY and _OF_CALICO_ITSELF.search(text) else found


def restart(owner: str) -> str:
    """Say how kube-proxy or the network plugin is made to write its rules and routes again."""
    if owner == PROXY:
        return "kubectl -n kube-system rollout restart daemonset kube-proxy"
    return "delete this node's pod of the network plugin: kubectl get pods -A -o wide"


def advice(owner: str, packet: Packet, chain: Chain) -> str:
    """Say how the owner of a rule in the chain is made to let the packet pass."""
    if owner in (PROXY, PLUGIN):
        return restart(owner)
    if owner in FIREWALLS and re.search(r"ufw6?-user-|_(deny|pre|direct)$", chain.name):
        listing = "ufw status numbered" if owner == "ufw" else "firewall-cmd --list-all-zones"
        return f"change that rule so that it spares {packet}: {listing}"
    known = {
        **dict.fromkeys(FIREWALLS, f"allow such packets in the configuration of {owner}"),
        POLICY: "kubectl get networkpolicies -A",
        "fail2ban": f"fail2ban-client unban {packet.saddr}",
        "CrowdSec": f"cscli decisions list --ip {packet.saddr}",
    }
    return known.get(owner, f"allow {packet} in the configuration of {owner}")
