"""Reconstructs the content of an unreadable certificate from a peer's, or from kubeadm's defaults. Pure."""

from __future__ import annotations

from urllib.parse import urlsplit

from ..._inspect.pki.certificates import Cert
from ..._inspect.pki.pki import PkiFacts
from ..._inspect.rbac.rbac_defaults import minor_of
from ...model import Cluster, Node, facts_of
from ..common.unfinished import is_rekeyed
from ..views.rbac_evidence import ADMINS
from ..views.static_pods import versions
from .certificate_names import san_of

__all__ = ["template"]

_RBAC_ADMINS = 29  # minor version from which admin.conf is no longer of system:masters


def template(cert: Cert, node: Node, cluster: Cluster) -> list[str] | None:
    """Return the fields with which to reissue an unreadable certificate, or None if they are unknown.

    The fields are CN, organizations, SANs, usages, server and cluster name. Lists are separated by commas.
    """
    peers = [p for p in cluster.control_plane if p.name != node.name and p.pki]
    alike = [
        (p, c) for p in peers for c in (facts_of(p, PkiFacts).cert(cert.name),) if c and c.state == "ok" and c.subject
    ]
    if cert.kind == "kubeconfig":
        return _kubeconfig(cert, node, cluster, [c for __, c in alike])
    for peer, theirs in alike:
        values = _pair(theirs, node, peer)
        if values is not None:
            return values
    return _pair_of_kubeadm(cert, node, cluster) if is_rekeyed(cluster) else None


def _pair_of_kubeadm(cert: Cert, node: Node, cluster: Cluster) -> list[str] | None:
    """Return kubeadm's default fields for a certificate, with the names that the nodes are known to use.

    Other names, such as certSANs, are lost, so this is only used when the cluster moves to new keys.
    """
    name, api = _node_name(node), node.apiserver
    if api is None or not name:
        return None
    services = ("kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local")
    first = [str(each.network_address + 1) for each in api.service_networks[:1]]
    servers = [n.kubelet.kubeconfig_server for n in cluster.nodes if n.kubelet is not None]
    servers += [each.server for each in facts_of(node, PkiFacts).certs if each.kind == "kubeconfig"]
    resolved = [n.kubelet.endpoint.address for n in cluster.nodes if n.kubelet is not None and n.kubelet.endpoint]
    of_api = (name, *resolved, *services, *first, _address(node), *(urlsplit(each).hostname for each in servers))
    of_etcd = (name, "localhost", _etcd_host(node), "127.0.0.1", "::1")
    admins = "kubeadm:cluster-admins" if _has_admin_group(node, cluster) else "system:masters"
    known: dict[str, tuple[str, str, tuple[str | None, ...], str]] = {
        "apiserver": ("kube-apiserver", "", of_api, "serverAuth"),
        "apiserver-kubelet-client": ("kube-apiserver-kubelet-client", admins, (), "clientAuth"),
        "apiserver-etcd-client": ("kube-apiserver-etcd-client", "", (), "clientAuth"),
        "front-proxy-client": ("front-proxy-client", "", (), "clientAuth"),
        **dict.fromkeys(("etcd-server", "etcd-peer"), (name, "", of_etcd, "serverAuth,clientAuth")),
    }
    if cert.name not in known:
        return None
    common, organization, hosts, usages = known[cert.name]
    return [common, organization, ",".join(dict.fromkeys(san_of(host) for host in hosts if host)), usages, "", ""]


def _pair(theirs: Cert, node: Node, peer: Node) -> list[str] | None:
    """Return the fields of a peer's certificate with this node's name and addresses swapped in, or None."""
    swaps = {_address(peer): _address(node), _node_name(peer): _node_name(node)}
    # Behind NAT or a virtual IP etcd has another address than kube-apiserver advertises.
    if _etcd_host(peer) in [san.partition(":")[2] for san in theirs.sans]:
        swaps.setdefault(_etcd_host(peer), _etcd_host(node))
    if node.is_etcd_only:  # it has neither an API server nor a name in Kubernetes
        swaps = {_etcd_host(peer): _etcd_host(node), _host_name(peer): _host_name(node)}
    if theirs.sans and not all(a and b for a, b in swaps.items()):
        return None
    swaps = {a: b for a, b in swaps.items() if a and b}
    if set(swaps.values()) <= {san.partition(":")[2] for san in theirs.sans} and theirs.sans:
        swaps = {}  # the peer's certificate already names this node
    sans = [f"{kind}:{swaps.get(value, value)}" for kind, __, value in (s.partition(":") for s in theirs.sans)]
    common = swaps.get(theirs.common_name, theirs.common_name)
    return [common, ",".join(theirs.organizations), ",".join(dict.fromkeys(sans)), ",".join(theirs.usages), "", ""]


def _kubeconfig(cert: Cert, node: Node, cluster: Cluster, peers: list[Cert]) -> list[str] | None:
    """Return the fields of a kubeconfig, from the peers' equivalents or kubeadm's defaults, or None."""
    subject = (
        (peers[0].common_name, ",".join(peers[0].organizations))
        if peers
        else _made_by_kubeadm(cert.name, node, cluster)
    )
    if subject is None:
        return None
    local = cert.name in ("controller-manager.conf", "scheduler.conf")
    server = _local_server(cert, node) if local else _common_server(node, cluster, peers)
    names = [
        c.cluster_name for c in (*peers, *facts_of(node, PkiFacts).certs) if c.cluster_name and c.kind == "kubeconfig"
    ]
    if not server:
        return None
    return [subject[0], subject[1], "", "clientAuth", server, names[0] if names else "kubernetes"]


def _has_admin_group(node: Node, cluster: Cluster) -> bool:
    """Return whether the group kubeadm:cluster-admins has rights in this cluster.

    The kubeadm package may be newer than the cluster, so its version counts last.
    """
    if any(m.rbac is not None and ADMINS in m.rbac.objects for m in cluster.masters):
        return True
    image = versions(node).get("kube-apiserver")
    return (image[1] if image else minor_of(facts_of(node, PkiFacts).kubeadm) or 0) >= _RBAC_ADMINS


def _made_by_kubeadm(name: str, node: Node, cluster: Cluster) -> tuple[str, str] | None:
    """Return the CN and organization that kubeadm gives to that kubeconfig, or None."""
    modern = _has_admin_group(node, cluster)
    return {
        "controller-manager.conf": ("system:kube-controller-manager", ""),
        "scheduler.conf": ("system:kube-scheduler", ""),
        "admin.conf": ("kubernetes-admin", "kubeadm:cluster-admins" if modern else "system:masters"),
        "super-admin.conf": ("kubernetes-super-admin", "system:masters"),
    }.get(name)


def _local_server(cert: Cert, node: Node) -> str:
    """Return the server URL for controller-manager.conf or scheduler.conf, which use their node's API server."""
    sister = "scheduler.conf" if cert.name == "controller-manager.conf" else "controller-manager.conf"
    other = facts_of(node, PkiFacts).cert(sister)
    if other is not None and other.server:
        return other.server
    address = facts_of(node, PkiFacts).apiserver
    return f"https://{address}" if address and not address.startswith(":") else ""


def _common_server(node: Node, cluster: Cluster, peers: list[Cert]) -> str:
    """Return the server URL for administrators. kubelet.conf may name the local server, so it counts last."""
    own = [c.server for n in ("admin.conf", "super-admin.conf") for c in (facts_of(node, PkiFacts).cert(n),) if c]
    kubelets = [n.kubelet.kubeconfig_server for n in (*cluster.workers, node) if n.kubelet]
    return next((s for s in (*own, *(c.server for c in peers), *kubelets) if s), "")


def _address(node: Node) -> str:
    """Return the address of the node's API server, without port and brackets."""
    return facts_of(node, PkiFacts).apiserver.rpartition(":")[0].strip("[]")


def _etcd_host(node: Node) -> str:
    urls = node.etcd.peer_urls if node.etcd is not None else ()
    return urlsplit(urls[0]).hostname or "" if urls else ""


def _node_name(node: Node) -> str:
    return node.kubelet.node_name if node.kubelet else ""


def _host_name(node: Node) -> str:
    return node.host.hostname if node.host else ""
