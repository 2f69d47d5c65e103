"""Checks that the kernel forwards and filters the packets of pods."""

from __future__ import annotations

import re

from ..._inspect.host.host import HostFacts
from ..._inspect.text.flags import flag_values
from ...model import Cluster, Node, facts_of, once
from ..common.advice import Advice
from ..common.checklist import Found, NotApplicable, Ok, Verdict, check
from ..workloads.addons import system_workloads

__all__: list[str] = []


@check(
    "host.ip_forward_off",
    headline="IP forwarding is off",
    needs=("host",),
    at_boot="stays",
    runbooks=("pods-have-no-network",),
    advice=Advice(
        "set net.ipv4.ip_forward to 1, now and in /etc/sysctl.d", "grep -rn ip_forward /etc/sysctl.conf /etc/sysctl.d"
    ),
)
def _forwarding(node: Node, cluster: Cluster) -> Verdict:
    """IPv4 forwarding is off: pods cannot reach other nodes or Services.

    Repair: `ip_forward`: enables it persistently.
    """
    forwards = facts_of(node, HostFacts).ip_forward
    if forwards is None:
        return NotApplicable("the kernel has no IPv4")
    if forwards or not _uses_ipv4(cluster):
        return Ok()
    summary = f"IPv4 forwarding is off on {node.name}, so its pods reach neither other nodes nor services"
    return Found("critical", summary, ("net.ipv4.ip_forward = 0",))


@check(
    "host.ipv6_forward_off",
    headline="IPv6 forwarding is off",
    needs=("host",),
    at_boot="stays",
    runbooks=("pods-have-no-network",),
    advice=Advice(
        "set net.ipv6.conf.all.forwarding to 1, now and in /etc/sysctl.d; the node then ignores router advertisements",
        "grep -rn ipv6 /etc/sysctl.conf /etc/sysctl.d",
    ),
)
def _ipv6_forwarding(node: Node, cluster: Cluster) -> Verdict:
    """IPv6 forwarding is off, although Services have IPv6 addresses.

    Repair: reported only, because a node that forwards ignores router advertisements, and may lose its default route.
    """
    if not _has_ipv6_services(cluster):
        return NotApplicable("services have no IPv6 addresses")
    if facts_of(node, HostFacts).ipv6_forward is not False:
        return Ok()
    how = (
        "turn it on: sysctl -w net.ipv6.conf.all.forwarding=1; with router advertisements, "
        "first set accept_ra of the interface to 2"
    )
    return Found("critical", f"IPv6 forwarding is off on {node.name}, so its pods only reach others by IPv4", (how,))


@once
def _has_ipv6_services(cluster: Cluster) -> bool:
    flags = (flag_values(n.apiserver.flags) for n in cluster.masters if n.apiserver is not None)
    return any(":" in each.get("service-cluster-ip-range", "") for each in flags)


@check(
    "host.bridge_unfiltered",
    headline="the traffic of pods bypasses the rules for Services",
    needs=("host",),
    at_boot="stays",
    runbooks=("pods-have-no-network",),
    advice=Advice(
        "load br_netfilter and set net.bridge.bridge-nf-call-iptables to 1, now and for the next boot",
        "grep -rn -e br_netfilter -e bridge-nf /etc/modprobe.d /etc/modules-load.d /etc/sysctl.d",
    ),
)
def _bridge(node: Node, cluster: Cluster) -> Verdict:
    """The pods' bridge bypasses iptables (no br_netfilter), so Services fail within a node. Critical if the CNI file
    uses a bridge and kube-proxy runs.

    Repair: `bridge_netfilter`: loads the module and enables it persistently.
    """
    bridge = facts_of(node, HostFacts).unfiltered_bridge
    if not bridge:
        return Ok()
    summary = (
        f"iptables does not see the traffic between pods of {node.name}, "
        "so services fail if their pods are on the same node"
    )
    workloads = system_workloads(cluster)
    is_bridged = node.kubelet is not None and "bridge" in node.kubelet.needs.plugins
    is_needed = is_bridged and any(each.name == "kube-proxy" and each.ready for each in workloads)
    evidence = (f"bridge {bridge}, net.bridge.bridge-nf-call-iptables is not 1",)
    return Found("critical" if is_needed else "warning", summary, evidence)


@once
def _uses_ipv4(cluster: Cluster) -> bool:
    """Return whether pods use IPv4: a control plane node has an IPv4 address, or any node forwards IPv4."""
    addresses = [url for n in cluster.etcd_hosts if n.etcd is not None for url in n.etcd.peer_urls]
    addresses += [n.apiserver.address for n in cluster.masters if n.apiserver is not None]
    return any(re.search(r"\d\.\d+\.\d+\.\d", each) for each in addresses) or any(
        n.host is not None and n.host.ip_forward for n in cluster.nodes
    )
