"""Where the successor of a certificate is signed, and for how long. Pure."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from ..._inspect.pki.certificates import Cert
from ..._inspect.pki.pki import PkiFacts
from ...model import Cluster, Node, facts_of
from ..views.etcd_servers import uses_others
from .certificates import authority_of, managed

__all__ = ["YEAR", "life_of", "signer_elsewhere", "with_remote_keys"]

YEAR = timedelta(days=365)
_SAME = timedelta(minutes=1)


def signer_elsewhere(node: Node, ca: Cert, cluster: Cluster) -> tuple[Node, Cert] | None:
    """Return another host that has this CA's key, and that host's copy of the CA; else None.

    This only applies to external etcd, where the key is not meant to be on every node. A control plane node that has
    lost the key of another CA gets the key back instead.
    """
    is_external = not node.is_master or (ca.name == "etcd-ca" and uses_others(node))
    if ca.key_state != "missing" or not ca.public_sha256 or not is_external:
        return None
    copies = ((host, cert) for host in cluster.control_plane if host.pki is not None for cert in host.pki.certs)
    fitting = (each for each in copies if each[1].kind == "ca" and each[1].public_sha256 == ca.public_sha256)
    return next((each for each in fitting if each[1].key_state == "ok" and not each[0].outside), None)


def with_remote_keys(node: Node, cluster: Cluster) -> PkiFacts:
    """Return the node's PKI facts, with a CA key counted as present if another host can sign with it."""
    facts = facts_of(node, PkiFacts)
    remote = {c.name for c in facts.certs if c.kind == "ca" and signer_elsewhere(node, c, cluster)}
    return replace(facts, certs=tuple(replace(c, key_state="ok") if c.name in remote else c for c in facts.certs))


def life_of(cert: Cert, node: Node, cluster: Cluster) -> timedelta:
    """Return the lifetime for a certificate's successor: the old lifetime, but at least a year.

    For an unreadable certificate, use its equivalent on another node, or another certificate of the same CA.
    """
    others = ((host, host.pki.cert(cert.name)) for host in cluster.control_plane if host.pki is not None)
    neighbours = ((node, each) for each in managed(node) if authority_of(each) == authority_of(cert))
    lives = (_life(each, host) for host, each in ((node, cert), *others, *neighbours) if each is not None)
    life = next((each for each in lives if each is not None), YEAR)
    return timedelta(days=round(life / timedelta(days=1))) if life > YEAR + timedelta(days=2) else YEAR


def _life(cert: Cert, node: Node) -> timedelta | None:
    """Return the certificate's lifetime, or None if it is unreadable.

    Older kubeadm versions backdate certificates to the start of their CA; then count from the file's mtime.
    """
    if cert.not_before is None or cert.not_after is None:
        return None
    ca = facts_of(node, PkiFacts).cert(authority_of(cert))
    life = cert.not_after - cert.not_before
    if ca is None or ca.not_before is None or abs(ca.not_before - cert.not_before) > _SAME or not cert.mtime:
        return life
    return min(life, timedelta(seconds=cert.not_after.timestamp() - cert.mtime))
