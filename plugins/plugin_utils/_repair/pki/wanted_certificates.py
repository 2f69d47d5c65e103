"""The certificates to which the operator has limited a renewal. Pure."""

from __future__ import annotations

from ..._diagnose.pki.certificates import ONLY_THESE, is_named, lost_admin_conf, managed, names_of_certificate
from ..._inspect.pki.certificates import Cert
from ..._typed.values import nearest
from ...model import Cluster, Node
from ..registry import Refuse

__all__ = ["named_certificates"]


def named_certificates(certs: list[Cert], cluster: Cluster) -> list[Cert]:
    """Return those of the certificates that the operator has named, or all. Refuse a name that no node has."""
    words = cluster.settings.get(ONLY_THESE)
    if not words:
        return certs
    nodes = [node for node in cluster.control_plane if node.pki is not None]
    known = [cert for node in nodes for cert in _renewable(node)]
    authorities = [cert for node in nodes if node.pki is not None for cert in node.pki.certs if cert.kind == "ca"]
    for word in words:
        if any(word.strip().lower() in names_of_certificate(cert) for cert in known):
            continue
        problem = f"certificates ({ONLY_THESE}) names {word!r}"
        if any(word.strip().lower() in names_of_certificate(ca) for ca in authorities):
            raise Refuse(f"{problem}, which is a CA: leave it out, and use ca_renew for it")
        names = sorted({cert.name for cert in known})
        meant = nearest(word, names)
        advice = f"did you mean {meant}?" if meant else f"write any of {', '.join(names)}"
        raise Refuse(f"{problem}, which no inspected control plane node has: {advice}")
    return [cert for cert in certs if is_named(cert, cluster)]


def _renewable(node: Node) -> list[Cert]:
    lost = lost_admin_conf(node)
    return [*managed(node), *([lost] if lost is not None else [])]
