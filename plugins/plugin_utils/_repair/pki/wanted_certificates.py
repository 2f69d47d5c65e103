"""The certificates to which the operator has limited a renewal. Pure."""

from __future__ import annotations

from datetime import timedelta

from ..._diagnose.pki.certificates import (
    ONLY_THESE,
    broken,
    is_named,
    managed,
    names_of_certificate,
    renewable,
    unknown_names,
)
from ..._inspect.pki.certificates import Cert
from ..._typed.values import nearest
from ...model import Cluster, Node
from ..registry import Refuse
from .certificate_rows import days_of

__all__ = ["named_certificates", "refuse_if_skipped"]

_WHERE = f"certificates ({ONLY_THESE})"
_NEW = 2  # days of its life that a certificate may lack just after its renewal


def named_certificates(due: list[Cert], cluster: Cluster) -> list[Cert]:
    """Return those of the due certificates that the operator has named, or all.

    Refuse a name that no node has. Refuse to leave a damaged one out, because later steps restart components in the
    belief that the node's renewal has repaired it.
    """
    if unknown := unknown_names(cluster):
        raise Refuse(_why_unknown(unknown[0], cluster))
    named = [cert for cert in due if is_named(cert, cluster)]
    if named and (damaged := next((cert for cert in due if broken(cert) and cert not in named), None)):
        raise Refuse(f"{_WHERE} leaves out {damaged.name}, although {broken(damaged)}: name it, too")
    return named


def refuse_if_skipped(node: Node, cluster: Cluster) -> None:
    """Refuse if `all` is set, but an earlier renewal of this run has used it up without the named certificates."""
    if not cluster.settings.get("kuberevive_renew_all") or node.name in cluster.renew_all:
        return
    for cert in (each for each in managed(node) if is_named(each, cluster)):
        if cert.not_after and cert.not_after < cluster.now + timedelta(days_of(cert, node, cluster) - _NEW):
            raise Refuse(
                f"{cert.name} is not renewed, because `all` counts once per node and run: "
                "name all certificates in one task"
            )


def _why_unknown(word: str, cluster: Cluster) -> str:
    certs = (cert for node in cluster.control_plane if node.pki is not None for cert in node.pki.certs)
    if any(cert.kind == "ca" and word.strip().lower() in names_of_certificate(cert) for cert in certs):
        return f"{_WHERE} names {word!r}, which is a CA: leave it out, and use ca_renew for it"
    names = sorted({cert.name for cert in renewable(cluster)})
    meant = nearest(word, names)
    advice = f"did you mean {meant}?" if meant else f"write any of {', '.join(names)}"
    return f"{_WHERE} names {word!r}, which no inspected control plane node has: {advice}"
