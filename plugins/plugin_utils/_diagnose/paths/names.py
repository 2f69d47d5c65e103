"""The hops "name" and "resolver": how a node resolves a server's name, and which DNS server a pod asks. Pure."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from dataclasses import replace

from ..._inspect.edits.history import ConfigFile
from ..._inspect.network.clients import ClientFacts
from ..._inspect.network.traces import Connection
from ...model import Cluster, once
from ..common.enumerations import briefly
from ..edits.config_lines import Place, places_in
from ..network.client_side import Edit, address_in, attempt_of, facts_on, is_loopback, open_at, restart_of, with_lines
from ..network.failed import working_peer
from ..network.hops import Hop
from ..network.lost_addresses import former_addresses
from ..views.node_names import owns_address
from ..workloads.addons import system_workloads
from .dns_cache import deleted_cache

__all__ = ["CLUSTER_DNS", "HOSTS_LINE", "OLD_PODS", "name_hop", "outdated_pods", "resolver_hop"]

HOSTS_LINE = "network.hosts_line_wrong"
CLUSTER_DNS = "kubelet.cluster_dns_wrong"
OLD_PODS = "network.pod_resolver_outdated"
_OF_THE_API = "DNS:kubernetes.default.svc."


def name_hop(cluster: Cluster, connection: Connection, facts: ClientFacts) -> Hop:
    """Judge how the client's node resolves the name of the server."""
    name, host, peer = connection.name, connection.host, working_peer(cluster, connection)
    own, other = facts.names.get(name), facts_on(cluster, peer)
    theirs = other.names[name].address if other is not None and name in other.names else ""
    compared = f"on {peer}, where it works, {name} is {theirs}" if theirs else ""
    if own is None:
        return Hop("name", host, "unread", f"the node was not asked for {name}")
    if not own.address:
        how = "did not answer" if own.source == "timeout" else "does not know it"
        says = f"{name} is not in /etc/hosts, and DNS ({', '.join(facts.nameservers) or 'no server'}) {how}"
        return Hop("name", host, "fails", says, origin="/etc/resolv.conf", compared=compared)
    lines = ((f, n, line) for f in facts.files.get("hosts", ()) for n, line in enumerate(f.text.split("\n"), 1))
    entry = next((each for each in lines if name in each[2].partition("#")[0].split()[1:]), None)
    source = f"line {entry[1]} of /etc/hosts" if entry else "DNS"
    hop = Hop("name", host, "passes", f"{source} gives {name} the address {own.address}")
    if entry is None or theirs in ("", own.address) or not _is_astray(cluster, connection, peer, theirs):
        return hop
    file, number, line = entry
    rest = re.sub(rf"\s+{re.escape(name)}(?![^\s#])", "", line)
    new = [f"{theirs} {name}", *([rest] if len(rest.partition("#")[0].split()) > 1 else [])]
    title = f"give {name} the address {theirs} in /etc/hosts"
    return replace(
        hop,
        state="fails",
        says=f"{hop.says}, at which the server does not answer",
        code=HOSTS_LINE,
        origin=f"/etc/hosts:{number}: {line}",
        compared=compared,
        advice=title,
        command=open_at(file.path, number, ""),
        remedy=Edit(title, file, with_lines(file, {number: new}), "kubelet"),
    )


def _is_astray(cluster: Cluster, connection: Connection, peer: str, theirs: str) -> bool:
    """Tell whether an address that differs from the peer's is a mistake, and not the installer's design or a move."""
    if connection.to_host or attempt_of(cluster, connection).result in ("answers", "unknown"):
        return False
    if any(former_addresses(each, cluster) for each in cluster.masters):
        return False
    # Some installers give each control plane node its own address, and the workers a virtual one in another network.
    is_near = theirs.rpartition(".")[0] == connection.address.rpartition(".")[0]
    return not is_loopback(theirs) and (is_near or not owns_address(cluster.node(peer), theirs))


def resolver_hop(cluster: Cluster, connection: Connection, facts: ClientFacts) -> Hop:
    """Judge whether a pod asks the cluster's DNS, and for names of the cluster's domain."""
    host, asked, files = connection.host, connection.address, facts.files.get("pod", ())
    server, domain = (
        _setting(files, "clusterDNS", "--cluster-dns"),
        _setting(files, "clusterDomain", "--cluster-domain"),
    )
    hop = Hop("resolver", host, "passes", f"the pod asks the cluster's DNS at {asked}")
    right = _dns_addresses(cluster, connection)
    if server is None or not right:
        return replace(hop, state="unread", says="the kubelet's clusterDNS or the address of DNS was not read")
    if server.value not in right and not _is_cache(cluster, host, server.value):
        why = f"which does not answer: the cluster's DNS is at {right[0]}"
        if cache := deleted_cache(cluster, server.value):
            why = f"but the DaemonSet {cache} of that DNS cache was deleted: create it again, or use {right[0]}"
        pods = [each.pod for each in facts.pods if each.server == server.value]
        if asked == server.value:
            return _wrong(cluster, connection, files, server, right[0], why, pods)
    known = _domains(cluster)
    if (
        domain is not None
        and len(known) == 1
        and domain.value.rstrip(".") not in known
        and _denies(cluster, connection)
    ):
        pods = [each.pod for each in facts.pods if each.domain == domain.value]
        return _wrong(cluster, connection, files, domain, known[0], f"but the cluster's domain is {known[0]}", pods)
    if old := outdated_pods(cluster, connection):
        says = f"{briefly(old)} cannot resolve names: a pod keeps the resolver ({asked}) that it got at its start"
        space = old[0].partition("/")[0]
        names = [each.partition("/")[2] for each in old if each.startswith(f"{space}/")]
        command = shlex.join(("kubectl", "-n", space, "delete", "pod", *names))
        return replace(hop, state="fails", says=says, code=OLD_PODS, advice="replace these pods", command=command)
    return hop if asked in right else replace(hop, says=f"the pod asks {asked}")


def outdated_pods(cluster: Cluster, connection: Connection) -> list[str]:
    """Return the pods that have the resolver that failed, if a new pod on their node would get one that works."""
    facts = facts_on(cluster, connection.host)
    requests = cluster.asked[connection.host].questions
    new = next((q for q in requests if q.function == "dns" and q.resolver != "own" and not q.has_failed), None)
    if facts is None or new is None:
        return []
    same = (each for each in facts.pods if each.server == connection.address)
    return sorted(p.pod for p in same if p.server != new.destination or p.domain.rstrip(".") not in new.name)


def _wrong(
    cluster: Cluster,
    connection: Connection,
    files: Sequence[ConfigFile],
    place: Place,
    right: str,
    why: str,
    pods: list[str],
) -> Hop:
    """Return the hop of a wrong setting of the kubelet. pods: those that have got the wrong value."""
    file = next(each for each in files if each.path == place.file)
    before, key, after = file.text.split("\n")[place.line - 1].rpartition(place.key)
    text = with_lines(file, {place.line: [before + key + after.replace(place.value, right, 1)]})
    title = f"set {place.key} to {right} in {place.file}"
    note = f"these pods keep {place.value} until they are replaced: {', '.join(sorted(pods))}" if pods else ""
    peer = working_peer(cluster, connection)
    other = facts_on(cluster, peer)
    theirs = _setting(other.files.get("pod", ()), place.key) if other is not None else None
    return Hop(
        "resolver",
        connection.host,
        "fails",
        f"{place.key} (line {place.line} of {place.file}) gives pods {place.value}, {why}",
        CLUSTER_DNS,
        origin=f"{place.file}:{place.line}: {place.key}={place.value}",
        compared=f"{peer} has {place.key}={theirs.value}" if theirs else "",
        advice=title,
        command=open_at(place.file, place.line, restart_of(cluster.node(connection.host), "kubelet")),
        remedy=Edit(title, file, text, "kubelet", note) if text != file.text else None,
    )


def _setting(files: Sequence[ConfigFile], *keys: str) -> Place | None:
    """Return the place of the first value of a setting, in the last file that has the setting."""
    places = (place for file in reversed(files) for place in places_in(file) if place.key in keys and place.value)
    return next((replace(place, value=place.value.partition(",")[0]) for place in places), None)


def _dns_addresses(cluster: Cluster, connection: Connection) -> list[str]:
    """Return the addresses at which DNS answers new pods or has its Service, those of the pod's family first."""
    return sorted(_known_servers(cluster), key=lambda each: (":" in each) != (":" in connection.source))


@once
def _known_servers(cluster: Cluster) -> list[str]:
    requests = (q for asked in cluster.asked.values() for q in asked.questions if q.function == "dns")
    working = dict.fromkeys(q.destination for q in requests if not q.has_failed and q.resolver != "own")
    shared = [each for each in working if not any(owns_address(node, each) for node in cluster.nodes)]
    return [*shared, *cluster.services.dns]


def _is_cache(cluster: Cluster, host: str, server: str) -> bool:
    """Tell whether the address is meant for a DNS cache on the node. If that is down, the setting is still right."""
    workloads = system_workloads(cluster)
    has_cache = any(each.kind == "DaemonSet" and "dns" in each.name for each in workloads)
    address = address_in(server)
    return bool(owns_address(cluster.node(host), server)) or (has_cache and bool(address and address.is_link_local))


@once
def _domains(cluster: Cluster) -> list[str]:
    """Return the cluster domains that the certificates of the API servers name."""
    certificates = filter(None, (m.pki.cert("apiserver") for m in cluster.masters if m.pki is not None))
    return sorted(
        {n.removeprefix(_OF_THE_API) for each in certificates for n in each.sans if n.startswith(_OF_THE_API)}
    )


def _denies(cluster: Cluster, connection: Connection) -> bool:
    """Tell whether the DNS server has answered, but with an error."""
    requests = cluster.asked[connection.host].questions
    return any(q.destination == connection.address and q.outcome == "error" for q in requests)
