"""Adapts a configuration file of a peer or of the cluster to this node's names and addresses. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence

from ..._inspect.edits.history import ConfigFile
from ...model import Node
from ..common.setting_lines import Line, parse_lines

__all__ = ["address_swaps", "as_own", "is_own_value", "swapped", "swaps_of", "without_own_values"]

# Flags, variables and settings whose values cannot be derived from those of a peer.
_OWN = (
    *(
        "initial-cluster",
        "initial-cluster-state",
        "node-labels",
        "provider-id",
        "register-with-taints",
        "reserved-cpus",
    ),
    *("ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE", "podCIDR", "providerID", "reservedSystemCPUs"),
)
# One node may need these and another not.
_OPTIONAL = (*_OWN, "hostname-override", "node-ip")
_SERVER = re.compile(r"^ +server: (\S+)", re.MULTILINE)
_NAMES = ("cluster", "current-context", "name", "namespace", "user")  # those in a kubeconfig are arbitrary


def is_own_value(file: ConfigFile, line: Line) -> bool:
    """Return whether the line is expected to differ from node to node."""
    if file.form == "kubeconfig":
        return line.path[-1] in _NAMES and bool(line.value)
    return line.flag.removeprefix("--") in _OWN or any(key in _OWN for key in line.path)


def as_own(text: str, file: ConfigFile, peer: Node, node: Node) -> str:
    """Adapt the peer's text to this node. Keep a line that both files have: it may name the peer for good reason."""
    if file.form == "kubeconfig" and not (node.is_master and peer.is_master):
        return _with_server(text, file, peer, node)
    swaps, shared = swaps_of(peer, node), {line.text for line in parse_lines(file.text, file.form)}
    lines = (x if x in shared else _with_own_flags(swapped(x, swaps), file.text) for x in text.split("\n"))
    return "\n".join(lines)


def swapped(text: str, swaps: Mapping[str, str]) -> str:
    """Replace names and addresses as `swaps` says. Keep a line that already has a new one: it lists all members."""
    words = "|".join(map(re.escape, sorted({*swaps, *swaps.values()}, key=len, reverse=True))) or "(?!)"
    # Only where a value or the host of a URL begins: a node may be called "master" or "etcd".
    pattern = re.compile(rf"(?:(?<=[=,\[])|(?<=//)|(?<=: )|(?<=[= ][\"']))({words})(?![\w.-])")

    def adapted(line: str) -> str:
        names_both = any(word in swaps.values() for word in pattern.findall(line))
        return line if names_both else pattern.sub(lambda found: swaps.get(found[1], found[1]), line)

    return "\n".join(map(adapted, text.split("\n")))


def without_own_values(text: str) -> str:
    """Remove node-specific flags and settings, such as the provider ID, from a kubelet's file."""
    flags = "|".join(name for name in _OWN if name.islower() and not name.startswith("initial"))
    text = re.sub(rf"--({flags})[= ][^\s\"']*", "", text)
    return re.sub(r"(?m)^(podCIDR|providerID|reservedSystemCPUs):.*\n", "", text)


def _with_server(text: str, file: ConfigFile, peer: Node, node: Node) -> str:
    """Adapt the server in a peer's kubeconfig: a master may use its own API server, a worker that of admin.conf."""
    own, theirs = _SERVER.search(file.text), _SERVER.search(text)
    if theirs is None or peer.is_master == node.is_master:
        return text
    if node.is_master:
        is_local = own and node.pki and own[1] == f"https://{node.pki.apiserver}"
        server = own[1] if own and is_local else theirs[1]
    else:
        is_local = peer.pki and theirs[1] == f"https://{peer.pki.apiserver}"
        admin = next((c.server for c in (peer.pki.certs if peer.pki else ()) if c.name == "admin.conf"), "")
        server = admin if admin and is_local else theirs[1]
    return text.replace(theirs[1], server)


def swaps_of(peer: Node, node: Node) -> dict[str, str]:
    """Map the peer's names and addresses to their counterparts on this node."""
    if peer.kubelet is None or node.kubelet is None:
        return {}
    theirs, ours = ([each for each in k.addresses if each[1] not in k.floating] for k in (peer.kubelet, node.kubelet))
    swaps = {peer.kubelet.hostname: node.kubelet.hostname, peer.kubelet.node_name: node.kubelet.node_name}
    return {old: new for old, new in (swaps | address_swaps(theirs, ours, peer)).items() if old and new and old != new}


def address_swaps(theirs: Collection[Sequence[str]], ours: Collection[Sequence[str]], peer: Node) -> dict[str, str]:
    """Map the peer's addresses to the most similar of ours, never two to one. Both are pairs of interface and address.

    An address that both machines have stays, and so does the cluster's endpoint unless it is the peer's own address.
    """
    bound, endpoints = _bound_addresses(peer), _endpoints(peer)
    shared = {address for __, address in theirs} & {address for __, address in ours}
    advertised = _host(peer.pki.apiserver) if peer.pki is not None else ""
    virtual = endpoints - bound - {advertised}
    claims = []
    for interface, address in theirs:
        alike = [
            (_in_common(own, address), on == interface, own not in endpoints, own)
            for on, own in ours
            if (":" in own) == (":" in address) and own not in shared
        ]
        if alike and address not in shared | virtual:
            common, is_same_interface, __, own = max(alike)
            rank = (address in bound, common, is_same_interface, address == peer.login, address not in endpoints)
            claims.append((rank, address, own))
    swaps: dict[str, str] = {}
    # Of two equal claims the first wins: a virtual IP is added after the address of the machine.
    for _rank, address, own in sorted(claims, key=lambda claim: claim[0], reverse=True):
        if own not in swaps.values():
            swaps.setdefault(address, own)
    return swaps


def _bound_addresses(node: Node) -> set[str]:
    """Return the addresses of the node's etcd and kubelet, which are no virtual IPs."""
    used = node.kubelet.needs.listens_at if node.kubelet is not None else ()
    members = {_host(url) for url in node.etcd.peer_urls} if node.etcd is not None and node.etcd.here else set()
    return members | {each.address for each in used if each.component != "kube-apiserver"}


def _endpoints(node: Node) -> set[str]:
    """Return the hosts at which the node's kubeconfigs call the API."""
    found = {_host(cert.server) for cert in node.pki.certs} if node.pki is not None else set()
    if node.kubelet is not None:
        found |= {_host(node.kubelet.kubeconfig_server), node.kubelet.endpoint.address if node.kubelet.endpoint else ""}
    return found


def _host(server: str) -> str:
    """Return the host of a URL or of HOST:PORT. Unlike urlsplit, this accepts the text of a damaged file."""
    return re.sub(r"^\w+://|(:[0-9]+)?(/.*)?$", "", server).strip("[]")


def _in_common(one: str, other: str) -> int:
    """Count the leading parts that two addresses share. Addresses of one network share the most."""
    parts = list(zip(re.split("[.:]", one), re.split("[.:]", other), strict=False))
    return next((number for number, (a, b) in enumerate(parts) if a != b), len(parts))


def _with_own_flags(line: str, own_text: str) -> str:
    """Give node-specific flags in a peer's line this node's values, and drop those that this node does not set."""
    for name in _OPTIONAL:
        flag = rf"--{name}=[^\s\"']*"
        own = re.search(flag, own_text)
        if own is None:
            line = re.sub(rf" {flag}|{flag} ", "", line) if not line.lstrip().startswith("- ") else line
        elif name in _OWN:
            line = re.sub(flag, own[0].replace("\\", "\\\\"), line)
    return line
