"""A cluster whose nodes m1 and w1 are the network namespaces a and b, and the repair firewall_allow on them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.needs import Need
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection, Traces
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.packets import Dumps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.network.firewall_commands import first_commands
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import changes_of, undo_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments, joined
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding

from .captured import captured, changed
from .confined import confined
from .namespaces import CONNECTIONS, Network
from .probe_functions import tool
from .sh_files import sh_file

__all__ = ["CLOSED", "NEEDED", "PODS", "Firewalled", "allowing", "cluster_with", "opened", "opening", "ports_first"]

PODS = "10.244.0.0/16"
_HOSTS = {"a": "m1", "b": "w1"}
NEEDED = {
    *CONNECTIONS,
    Connection("a", "kube-apiserver", "kubelet", "10.0.0.2", 10250),
    Connection("b", "kubelet", "pod", "10.244.1.2", 80),
    Connection("b", "pod", "apiserver", "10.0.0.1", 6443, source="10.244.2.2"),
}
# Ports of the nodes that pods and workers have no use for.
CLOSED = {
    *(
        Connection("b", "pod", "node", at, port, source="10.244.2.2")
        for at in ("10.0.0.1", "10.0.0.2")
        for port in (2379, 10250)
    ),
    Connection("b", "kubelet", "etcd", "10.0.0.1", 2379),
}


def cluster_with(dumps: Mapping[str, Dumps], units: tuple[str, ...] = ("nftables",)) -> Cluster:
    """Return a cluster of m1 at 10.0.0.1 and w1 at 10.0.0.2, with these kernels and active units."""
    cluster = captured("current", "healthy")
    cluster = replace(cluster, nodes=tuple(each for each in cluster.nodes if each.name in _HOSTS.values()))
    for number, host in enumerate(_HOSTS.values(), 1):
        reached = {"kubeconfig_server": "https://10.0.0.1:6443", "endpoint": None}
        cluster = changed(cluster, host, "kubelet", addresses=(("eth0", f"10.0.0.{number}"),), **reached)
        cluster = changed(
            cluster, host, "host", units=tuple(Unit(name, "loaded", "active", "enabled") for name in units)
        )
    traces = {host: Traces(packets=replace(each, pod_networks=(PODS,))) for host, each in dumps.items()}
    return replace(cluster, nodes=tuple(replace(each, traces=traces.get(each.name)) for each in cluster.nodes))


def allowing(cluster: Cluster, host: str, allow: tuple[str, ...] = ("network.open_firewall",)) -> registry.Planned:
    """Plan firewall_allow."""
    registry.load()
    cluster = replace(cluster, allow=frozenset(allow))
    return registry.KINDS["firewall_allow"].plan(cluster.node(host), cluster, ())


def opening(cluster: Cluster, host: str, allow: tuple[str, ...] = ("network.open_ports",)) -> registry.Planned:
    """Plan firewall_allow for a blocked port of the node."""
    registry.load()
    cluster = replace(cluster, allow=frozenset(allow))
    finding = Finding("network.blocked", host, "critical", "blocked", consent="network.open_ports")
    return registry.KINDS["firewall_allow"].plan(cluster.node(host), cluster, (finding,))


def opened(args: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """Map each source to the ports that a step opens before all rules, such as tcp:6443."""
    found: dict[str, list[str]] = {}
    for row in args["first"]:
        if rule := re.fullmatch(r"iptables .* -s (\S+)/32 -p (\w+) .*--dports (\S+) .*", row.replace("\x1f", " ")):
            found.setdefault(rule[1], []).extend(f"{rule[2]}:{port}" for port in rule[3].split(","))
    return found


def ports_first(*ports: str) -> dict[str, str]:
    """Return the arguments of firewall_allow.sh that open ports such as tcp:6443 for 10.0.0.1 and 10.0.0.2."""
    needs = [Need("input", 4, source, "", *port.split(":")) for source in ("10.0.0.1", "10.0.0.2") for port in ports]
    return {"commands": "", "first": "\n".join(map("\x1f".join, first_commands(needs)))}


class Firewalled:
    """The namespaces, with listeners on the ports of the nodes, and a directory for what the repair saves."""

    def __init__(self, network: Network, root: Path) -> None:
        self.network, self._root = network, root
        for host in _HOSTS:
            (root / host).mkdir()
            for port in (2379, 10250):
                network.listen(host, "", port)

    def cluster(self) -> Cluster:
        """Dump both nodes."""
        return cluster_with({name: self.network.dumps(host) for host, name in _HOSTS.items()})

    def systemctl(self, host: str, body: str) -> None:
        """Give the steps on a node this sh as their systemctl."""
        tool(self._root / host / "bin", "systemctl", body)

    def allow(self, host: str, cluster: Cluster | None = None) -> Answer:
        """Plan the repair and run its script."""
        commands = allowing(cluster or self.cluster(), _HOSTS[host]).args["commands"]
        return self.run(host, "firewall_allow.sh", commands=commands)

    def open_ports(self, host: str, cluster: Cluster) -> Answer:
        """Plan the repair with the consent network.open_ports, and run its script."""
        args = opening(cluster, _HOSTS[host]).args
        return self.run(host, "firewall_allow.sh", commands=args["commands"], first=args["first"])

    def roll_back(self, host: str) -> Answer:
        """Take back the rules that the journal names."""
        journal = "".join(each.read_text() for each in (self._root / host).rglob("journal"))
        rules = [each for each in changes_of(journal) if each.text.startswith("firewall ")]
        return self.run(host, "firewall_close.sh", rows=undo_of(rules, {}, ["firewall_allow"]).firewall)

    def run(self, host: str, scripts: str, **args: object) -> Answer:
        """Run scripts of a step on a node."""
        text = joined(scripts, ["KR_RUN=run1", "KR_STEP=firewall_allow@node", *assignments(args)])
        text = confined(text.replace(read_script(sh_file("watchdog.sh")), "kr_step </dev/null"), self._root / host)
        (script := self._root / host / "step.sh").write_text(text)
        return Answer(0, self.network.sh(host, 'PATH=$1/bin:$PATH sh "$1/step.sh" 2>&1; true', str(script.parent)), "")

    def reached(self, *more: Connection, awaited: set[Connection] = NEEDED) -> set[Connection]:
        """Return those of the needed, the closed and these connections that are made."""
        return self.network.reached({*NEEDED, *CLOSED, *more}, awaited)
