"""Finds the names that serving certificates lack, and whether the CA that would sign is the cluster's. Pure."""

from __future__ import annotations

from urllib.parse import urlsplit

from ..._inspect.pki.certificates import Cert
from ...model import Cluster, Node, once
from ..common.enumerations import briefly
from ..common.unfinished import is_rekeyed
from ..logs.errors import Refused
from ..logs.logged_errors import logged_errors
from ..views.etcd_servers import hosts_of
from ..views.node_names import canonical_address, owns_address
from .certificates import authority_of, managed

__all__ = ["ca_keys", "ca_unproven", "copied_from", "is_foreign", "missing_names", "san_of"]


def missing_names(node: Node, cluster: Cluster) -> dict[str, tuple[str, ...]]:
    """Map each serving certificate to the names that clients use and that it lacks, as DNS:name or IP:address."""
    if node.pki is None:
        return {}
    wanted = {
        "apiserver": _sans_of_all_peers(node, cluster)
        | _cluster_wide_sans(node, cluster)
        | _dialled_sans(node, cluster),
        "etcd-server": _advertised(node, cluster, "etcd-server"),
        "etcd-peer": _advertised(node, cluster, "etcd-peer"),
    }
    certs = {cert.name: cert for cert in managed(node) if cert.state == "ok" and cert.sans}
    lacking = {
        name: tuple(sorted(n for n in names if not _covers(certs[name], n)))
        for name, names in wanted.items()
        if name in certs
    }
    return {name: names for name, names in lacking.items() if names}


def copied_from(node: Node, cluster: Cluster) -> tuple[str, tuple[str, ...]]:
    """Return the master whose certificates this node has instead of its own, and their names; else ("", ()).

    Copied certificates lack this node's SANs, and have exactly the SANs of a master that lacks none.
    """
    lacking = missing_names(node, cluster)
    for other in cluster.masters if lacking else ():
        own = missing_names(other, cluster)
        same = tuple(name for name in lacking if name not in own and _names(node, name) == _names(other, name))
        if same and not any(owns_address(node, address) for address in _addresses(node, same)):
            return other.name, same
    return "", ()


def _addresses(node: Node, certificates: tuple[str, ...]) -> set[str]:
    """Return the IP addresses in the node's named certificates, except loopback and virtual IPs."""
    moving = {"127.0.0.1", "::1", *(node.kubelet.floating if node.kubelet is not None else ())}
    return {san[3:] for name in certificates for san in _names(node, name) if san.startswith("IP:")} - moving


def _names(node: Node, name: str) -> frozenset[str]:
    """Return the alternative names of the node's certificate `name`, if it is readable."""
    cert = node.pki.cert(name) if node.pki is not None else None
    return frozenset(cert.sans) if cert is not None and cert.state == "ok" else frozenset()


def _sans_of_all_peers(node: Node, cluster: Cluster) -> frozenset[str]:
    """Return the API server SANs that all peers have and that some kubeconfig uses.

    This needs two peers: a single peer's name may be its own. An unused name may be being removed node by node.
    """
    used = {san_of(host).lower() for host, *__ in _endpoints(cluster)}
    others = [names for other in cluster.masters if other is not node and (names := _names(other, "apiserver"))]
    return (
        frozenset(n for n in frozenset.intersection(*others) if n.lower() in used) if len(others) > 1 else frozenset()
    )


def _cluster_wide_sans(node: Node, cluster: Cluster) -> frozenset[str]:
    """Return the SANs that lead to any API server: those of the kubernetes Service and of load balancers.

    One counts if a peer has it, or if a client keeps refusing the certificate for lack of it. For a load balancer, that
    client must be the kubelet of a master: a worker does not choose the names of the API.
    """
    primary = node.apiserver.service_networks[:1] if node.apiserver is not None else ()
    shared = {
        "DNS:kubernetes.default.svc",
        *_balancers(cluster),
        *(f"IP:{each.network_address + 1}" for each in primary),
    }
    missed = {
        san_of(error.name)
        for logged_error in logged_errors(cluster)
        if isinstance(error := logged_error.error, Refused) and error.name and not error.is_relayed
        if san_of(error.name) not in _balancers(cluster)
        or (logged_error.component == "kubelet" and cluster.node(logged_error.host).is_master)
    }
    of_peers = {name for m in cluster.masters if m is not node for name in _names(m, "apiserver")}
    return frozenset((of_peers | missed) & shared)


@once
def _balancers(cluster: Cluster) -> frozenset[str]:
    """Return the SANs for the kubelets' endpoints that resolve to no master's address."""
    endpoints = {n.kubelet.endpoint for n in cluster.nodes if n.kubelet is not None}
    resolved = (each for each in endpoints if each is not None and each.address)
    return frozenset(san_of(e.name) for e in resolved if not any(owns_address(m, e.address) for m in cluster.masters))


def _dialled_sans(node: Node, cluster: Cluster) -> frozenset[str]:
    """Return the SANs for kubeconfig servers that reach this API server, by a node address or a virtual IP.

    The port must match: a server on another port may terminate TLS itself.
    """
    api = node.apiserver
    if api is None:
        return frozenset()
    moving = _virtual_ips(cluster)
    # The advertised address may belong to another machine.
    own = {canonical_address(api.address)} - {
        canonical_address(a) for m in cluster.masters if m is not node and m.kubelet for __, a in m.kubelet.addresses
    }
    here = own | moving
    near = [(host, address) for host, port, address in _endpoints(cluster) if port == api.port]
    return frozenset(
        san_of(host) for host, address in near if canonical_address(address) in here or owns_address(node, address)
    )


@once
def _virtual_ips(cluster: Cluster) -> frozenset[str]:
    return frozenset(canonical_address(a) for m in cluster.masters if m.kubelet is not None for a in m.kubelet.floating)


@once
def _endpoints(cluster: Cluster) -> frozenset[tuple[str, int, str]]:
    """Return (host, port, address) of each API server in the kubeconfigs of kubelets and the control plane."""
    found = set()
    for node in cluster.nodes:
        endpoint = node.kubelet.endpoint if node.kubelet is not None else None
        known = {endpoint.name.lower(): endpoint.address} if endpoint is not None else {}
        servers = {node.kubelet.kubeconfig_server} if node.kubelet is not None else set()
        servers |= {c.server for c in node.pki.certs if c.kind == "kubeconfig"} if node.pki is not None else set()
        for server in servers:
            try:
                url = urlsplit(server)
                host, port = url.hostname or "", url.port or 443
            except ValueError:
                continue
            if host and url.scheme == "https":
                found.add((host, port, known.get(host, host)))
    return frozenset(found)


def _advertised(node: Node, cluster: Cluster, name: str) -> frozenset[str]:
    """Return the SANs for the hosts that this etcd member advertises, if some peer's certificate covers that peer's."""
    if not any(_own_hosts(m, name) <= _names(m, name) != frozenset() for m in cluster.masters if m is not node):
        return frozenset()
    return _own_hosts(node, name)


def _own_hosts(node: Node, name: str) -> frozenset[str]:
    """Return the SANs for the etcd member's client URLs (name "etcd-server"), or else for its peer URLs."""
    if node.etcd is None:
        return frozenset()
    urls = node.etcd.client_urls if name == "etcd-server" else node.etcd.peer_urls
    return frozenset(san_of(host) for host in hosts_of(u for u in urls if u.startswith("https:")) if host)


def san_of(host: str) -> str:
    """Return the subject alternative name for a host: DNS:name or IP:address."""
    return f"IP:{canonical_address(host)}" if ":" in host or host.replace(".", "").isdigit() else f"DNS:{host}"


def _covers(cert: Cert, name: str) -> bool:
    """Return whether the certificate has that SAN, or a wildcard for it."""
    held = {san.lower() for san in cert.sans}
    return name.lower() in held or f"dns:*.{name.partition('.')[2]}".lower() in held


def is_foreign(cert: Cert, node: Node) -> bool:
    """Return whether the certificate's issuer has the name of this node's CA, but another key.

    A custom CA would have another name.
    """
    authority = node.pki.cert(authority_of(cert)) if node.pki is not None else None
    if cert.state != "ok" or cert.signed_by or authority is None or authority.state != "ok":
        return False
    return bool(cert.issuer) and cert.issuer == authority.subject


def ca_keys(node: Node, name: str) -> frozenset[str]:
    """Return the public key hashes in the file of that CA: several during a rotation, none if it is unreadable."""
    ca = node.pki.cert(name) if node.pki is not None else None
    if ca is None or ca.state != "ok" or not ca.public_sha256 or node.pki is None:
        return frozenset()
    rest = (c.public_sha256 for c in node.pki.bundled if c.path == ca.path)
    return frozenset((ca.public_sha256, *filter(None, rest)))


def ca_unproven(node: Node, cluster: Cluster, name: str) -> str:
    """Return why the node's CA of that name may not be the one that the cluster trusts, or ""."""
    ca = node.pki.cert(name) if node.pki is not None else None
    if node.pki is None or ca is None or not ca.public_sha256:
        return f"the CA {name} of {node.name} could not be read"
    others = {m.name: keys for m in cluster.masters if m is not node and (keys := ca_keys(m, name))}
    if unlike := [other for other, keys in others.items() if ca.public_sha256 not in keys]:
        return (
            f"{briefly(unlike)} trust a different CA than {ca.path} of {node.name}: restore the CA, "
            "or finish its rotation, first"
        )
    if is_rekeyed(cluster):
        return ""
    if name == "ca" and (unlike := [host for host, keys in _trusting(cluster).items() if ca.public_sha256 not in keys]):
        return (
            f"the kubelets of {briefly(unlike)} trust a different CA than {ca.path}: restore the CA, "
            "or finish its rotation, first"
        )
    is_trusted = name == "ca" and any(w.name in _trusting(cluster) for w in cluster.workers)
    if not others and not is_trusted and not any(c.signed_by == name and c.kind != "ca" for c in node.pki.certs):
        return (
            f"no certificate on {node.name} was signed by {ca.path}, so it may be the wrong one: restore the CA first"
        )
    return ""


@once
def _trusting(cluster: Cluster) -> dict[str, tuple[str, ...]]:
    """Map each host to the public keys of the CAs that its kubelet trusts."""
    return {n.name: n.kubelet.ca_public for n in cluster.nodes if n.kubelet is not None and n.kubelet.ca_public}
