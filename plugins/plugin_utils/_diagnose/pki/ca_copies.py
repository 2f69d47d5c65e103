"""Copies of a CA's certificate, in files and in kubeconfigs, that are not the current one. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from ..._inspect.pki.certificates import Cert, embedded_cas, is_signed_by
from ...model import Cluster, Node, once
from ..common.unfinished import is_rekeyed
from .certificate_names import ca_keys
from .identity import CAS, ca_of, dispute

__all__ = ["Copy", "cluster_ca", "ends_soon", "foreign_copies", "newest", "outdated_copies"]

_EARLY = timedelta(days=365)  # all nodes and clients need the new certificate before the old one expires


@dataclass(frozen=True)
class Copy:
    """A place where a node has the certificate of a CA."""

    path: str
    # the CA's name
    name: str
    held: Cert
    # the certificate-authority-data, if the file is a kubeconfig
    embedded: str = ""


def ends_soon(ca: Cert, now: datetime) -> bool:
    """Return whether the CA expires within a year, or within a tenth of its lifetime if that is shorter."""
    if ca.not_after is None or ca.not_before is None:
        return False
    return ca.not_after - now < min(_EARLY, (ca.not_after - ca.not_before) / 10)


@once
def newest(cluster: Cluster, key: str) -> Cert | None:
    """Return the masters' CA certificate for that public key that expires last, or None."""
    same = (ca for m in cluster.masters for name in CAS if (ca := ca_of(m, name)) and ca.public_sha256 == key)
    return max(same, key=lambda ca: ca.not_after or cluster.now, default=None)


def _copies(node: Node) -> Iterator[Copy]:
    """Yield the node's copies of CAs in files and kubeconfigs. Bundles are left to whoever made them."""
    kubelet, pki = node.kubelet, node.pki
    files = {
        ca.path: Copy(ca.path, name, ca) for name in CAS if (ca := ca_of(node, name)) and len(ca_keys(node, name)) == 1
    }
    if kubelet is not None and kubelet.ca is not None and len(kubelet.ca_public) == 1:
        files.setdefault(kubelet.ca.path, Copy(kubelet.ca.path, "ca", kubelet.ca))
    yield from files.values()
    confs = {c.path: c.authority for c in (pki.certs if pki else ()) if c.kind == "kubeconfig" or c.keeper == "root"}
    if kubelet is not None and kubelet.kubeconfig is not None and kubelet.kubeconfig_authority:
        confs[kubelet.kubeconfig.path] = kubelet.kubeconfig_authority
    yield from (Copy(path, "ca", cas[0], data) for path, data in confs.items() if len(cas := embedded_cas(data)) == 1)


def outdated_copies(node: Node, cluster: Cluster) -> tuple[Copy, ...]:
    """Return the node's CA copies that expire soon although a master has a renewal with the same key and name."""
    ending = (copy for copy in _copies(node) if ends_soon(copy.held, cluster.now))
    return tuple(
        copy
        for copy in ending
        if (new := newest(cluster, copy.held.public_sha256))
        if new.subject == copy.held.subject and not ends_soon(new, cluster.now)
    )


@once
def cluster_ca(cluster: Cluster) -> Node | None:
    """Return a master that has the cluster's CA, or None unless all masters have the same single CA."""
    masters = [m for m in cluster.masters if ca_of(m, "ca")]
    is_agreed = dispute(cluster, "ca") is None and all(len(ca_keys(m, "ca")) == 1 for m in masters)
    return masters[0] if masters and is_agreed else None


def foreign_copies(node: Node, cluster: Cluster) -> tuple[Copy, ...]:
    """Return the components' CA copies that have the name of the cluster's CA, but another key.

    The name is compared because a load balancer may have its own CA, under another name.
    """
    master = cluster_ca(cluster)
    ca = ca_of(master, "ca") if master is not None else None
    if ca is None:
        return ()
    users = {c.path for c in (node.pki.certs if node.pki else ()) if c.kind == "user_kubeconfig"}
    alike = (c for c in _copies(node) if c.name == "ca" and c.path not in users and c.held.subject == ca.subject)
    found = tuple(copy for copy in alike if copy.held.public_sha256 != ca.public_sha256)
    client = node.kubelet.client if node.kubelet is not None else None
    # A worker without a certificate from the cluster may belong to another one.
    is_ours = node.is_master or is_rekeyed(cluster)
    return found if found and (is_ours or (client is not None and is_signed_by(client, ca))) else ()
