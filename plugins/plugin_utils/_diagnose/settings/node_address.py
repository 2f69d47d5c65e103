"""Find a Node address at which the control plane does not reach the node's kubelet, and the right one. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from ipaddress import ip_address

from ..._inspect.edits.history import Available
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.packets.ip_text import is_within, version_of
from ..._inspect.text.flags import flag_value
from ...model import Cluster, Node
from ..common.enumerations import briefly
from ..edits.changes import files_of
from ..views.leases import heartbeats
from ..views.node_names import canonical_address, owns_address
from .correction import Correction
from .errors import Error
from .kubelet_flag import with_kubelet_flag

__all__ = ["advertised_addresses", "node_address", "reported_address"]

_FLAG = "--node-ip"
_SYMPTOMS = ("node.logs_unavailable", "network.kubelet_blocked")
_KINDS = {"nat": "a NAT interface", "vpn": "a VPN interface", "bridge": "a bridge inside the machine"}
# No connection was made, or a kubelet has answered that does not know the pod.
_NOT_REACHED = re.compile(r"dial tcp|could not find the requested resource|not found|does not exist|HTTP 404")
_FOLLOWS = (
    "pods in the host's network get the new address, and so do their endpoints; some read it only when they start",
    "NodePorts, metrics and a serving certificate from a CSR follow the node's address",
    "the network plugin may move its routes or tunnels to the new address; one that chooses its interface itself, "
    "such as Flannel, needs a setting of its own",
)


def _is_address(text: str) -> bool:
    try:
        return not ip_address(text).is_unspecified
    except ValueError:
        return False


def reported_address(cluster: Cluster, node: Node) -> str:
    """Return the first address of the node's Node object, or ""."""
    beats = heartbeats(cluster)
    there = beats.object(node) if beats is not None else None
    return next((canonical_address(text) for text in there.addresses[:1] if _is_address(text)), "") if there else ""


def advertised_addresses(cluster: Cluster) -> list[str]:
    """Return the addresses that the API servers advertise."""
    named = (master.apiserver.address for master in cluster.masters if master.apiserver is not None)
    return sorted({canonical_address(text) for text in named if _is_address(text)})


def node_address(cluster: Cluster, node: Node) -> Iterator[Correction]:
    """Yield the correction of --node-ip, if the node's logs fail because of the address that it reports."""
    said = cluster.asked[node.name].log if node.name in cluster.asked else ""
    if said in ("", "ok") or node.kubelet is None:
        return
    wrong = reported_address(cluster, node)
    # An API server reaches its own node at any address.
    servers = [master for master in cluster.masters if master.name != node.name and master.apiserver is not None]
    if not owns_address(node, wrong) or not servers or not all(map(_dials_internal_address, servers)):
        return
    interface = next(name for name, address in node.kubelet.addresses if canonical_address(address) == wrong)
    is_taken = any(owns_address(server, wrong) for server in servers)  # such a request never leaves that server
    if not is_taken and not _is_unreached(wrong, said, servers):
        return
    why = _shared(cluster, node, wrong) or _private(node, wrong, interface, servers)
    if not why:
        return
    right = _right_address(cluster, node, wrong)
    obstacle = _obstacle(node.kubelet, right)
    files = [file for file in files_of(node, "kubelet") if file.state == "ok" and file.sha256]
    texts = {} if obstacle else with_kubelet_flag(files, _FLAG, (wrong, "0.0.0.0", "::"), right)
    if texts:
        title = f"set {_FLAG} to {right} in {' and '.join(file.path for file in texts)}"
    else:
        title = obstacle or f"give the kubelet {_FLAG}={right}, and restart the kubelet"
    yield Correction(
        Error(said, _SYMPTOMS, health_test="logs"),
        f"the kubelet reports the address {wrong} of {interface}, {why}, so the control plane does not reach it there",
        title,
        "kubelet",
        texts,
        _FOLLOWS,
    )


def _dials_internal_address(master: Node) -> bool:
    """Tell whether the API server connects to a Node's InternalIP itself: neither by name, nor through Konnectivity."""
    flags = master.apiserver.flags if master.apiserver is not None else ()
    preferred = flag_value(flags, "kubelet-preferred-address-types").removeprefix("InternalDNS,")
    return preferred.startswith("InternalIP") and not flag_value(flags, "egress-selector-config-file")


def _is_unreached(address: str, said: str, servers: list[Node]) -> bool:
    """Tell whether the request has missed the kubelet. An error about a certificate or a login shows the opposite."""
    tried = (to for server in servers if server.controllers is not None for to in server.controllers.kubelets_unreached)
    return bool(_NOT_REACHED.search(said)) or any(to.how and canonical_address(to.address) == address for to in tried)


def _holders(cluster: Cluster, node: Node, address: str) -> list[str]:
    """Return the other machines that have the address, other than as a virtual IP."""
    return [other.name for other in cluster.hosts if other.name != node.name and owns_address(other, address)]


def _shared(cluster: Cluster, node: Node, address: str) -> str:
    others = _holders(cluster, node, address)
    return f"which {briefly(others)} {'has' if len(others) == 1 else 'have'} too" if others else ""


def _available(node: Node) -> Available:
    return node.history.available if node.history is not None else Available()


def _private(node: Node, address: str, interface: str, servers: list[Node]) -> str:
    """Name the kind of an interface that does not lead to the control plane; return "" for a network that may."""
    available = _available(node)
    network = next((text for text in available.interfaces if text.startswith(f"{address}/")), "")
    kind = available.interfaces.get(network, "")
    if kind not in _KINDS:
        return ""
    theirs = [pair for server in servers if server.kubelet is not None for pair in server.kubelet.addresses]
    is_joined = any(is_within(other, network) or (kind == "vpn" and name == interface) for name, other in theirs)
    if is_joined or (kind != "nat" and address in available.sources.values()):
        return ""  # the cluster uses that network, so something else is in the way
    return f"which is {_KINDS[kind]}"


def _right_address(cluster: Cluster, node: Node, wrong: str) -> str:
    """Return the one address from which the node reaches the API servers, if no other machine can have it, or ""."""
    sources = _available(node).sources
    # The source of the route to a node's own API server is that server's address.
    found = {source for source in sources.values() if source and version_of(source) == version_of(wrong)}
    of_others = {n.apiserver.address for n in cluster.masters if n.name != node.name and n.apiserver is not None}
    if len(found) != 1:
        return ""
    (right,) = found
    is_own = owns_address(node, right) and not _holders(cluster, node, right) and right not in of_others
    return right if is_own and right != wrong else ""


def _obstacle(kubelet: KubeletFacts, right: str) -> str:
    """Return what the operator has to do, if the flag alone would be a guess or would not help; else ""."""
    if kubelet.cloud_provider:
        return f"correct the node's addresses at the cloud provider, which must also know a value of {_FLAG}"
    if not right:
        return f"give the kubelet {_FLAG} with an address of this node alone that the control plane reaches"
    bound = kubelet.serving_at.rpartition(":")[0].strip("[]")
    if bound not in ("127.0.0.1", "::1", right):
        return (
            f"give the kubelet {_FLAG}={right}, and change its setting address, with which it listens only at {bound}"
        )
    return ""
