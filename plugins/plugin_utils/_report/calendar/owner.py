"""Who renews a certificate before it expires. Pure."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime

from ..._diagnose.pki.certificate_template import template
from ..._diagnose.pki.certificates import (
    admin_copies,
    authority_of,
    authority_problem,
    broken,
    expires_with_its_ca,
    is_not_yet_valid,
    needs_renewal,
    renew_within,
)
from ..._diagnose.pki.signers import with_remote_keys
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.pki.certificates import Cert
from ..._inspect.pki.pki import PkiFacts, Served
from ...model import Cluster, Node, facts_of

__all__ = [
    "KUBELET",
    "OPERATOR",
    "RENEW",
    "REPAIR",
    "Owner",
    "of_ca",
    "of_client",
    "of_copy",
    "of_managed",
    "of_other",
    "of_serving",
    "of_shown",
    "unusable",
]

RENEW = "renew-certificates.yml"
REPAIR = "repair-kubelet.yml"
KUBELET = "kubelet"
OPERATOR = "operator"

_UNSEEN = {
    "withheld": "has an unsupported format",
    "in_image": "is inside the container image, because no hostPath in the manifest contains it",
}


@dataclass(frozen=True)
class Owner:
    """Who renews a certificate, and why."""

    # RENEW | REPAIR | KUBELET | OPERATOR.
    who: str
    why: str = ""


def unusable(cert: Cert) -> str:
    """Return why the certificate cannot be used or checked, or "". A CA without its key is still usable."""
    if cert.state in _UNSEEN:
        return f"{cert.path} {_UNSEEN[cert.state]}"
    if cert.kind == "ca" and cert.key_state != "mismatch":
        cert = replace(cert, key_state="unknown")
    return broken(cert)


def of_ca(first: bool) -> Owner:
    """Return who renews a CA certificate. `first` is false for an additional CA in the same file."""
    if not first:
        return Owner(OPERATOR, "it is an additional CA in its file")
    return Owner(OPERATOR, "a CA is never replaced automatically")


def of_managed(cert: Cert, node: Node, cluster: Cluster) -> Owner:
    """Return who renews one of kubeadm's standard certificates or kubeconfigs."""
    if not node.is_master and not cluster.is_etcd_host(node):
        return Owner(OPERATOR, "it is a control plane certificate, but this node is in the group workers")
    if cert.state == "withheld":
        return Owner(OPERATOR, f"it {_UNSEEN[cert.state]}")
    facts = with_remote_keys(node, cluster)
    problem = authority_problem(facts, cert, cluster.now) or _as_long_as_its_ca(cert, facts, cluster.now)
    if problem:
        return Owner(OPERATOR, problem)
    if cert.state != "ok" and template(cert, node, cluster) is None:
        return Owner(
            OPERATOR,
            "its subject and names cannot be determined from another control plane node: restore it from a backup",
        )
    is_kubeadms = facts.timer and not authority_of(cert).startswith("etcd")
    return Owner(RENEW, f"{facts.timer} renews it, too: schedule only one of the two" if is_kubeadms else "")


def _as_long_as_its_ca(cert: Cert, facts: PkiFacts, now: datetime) -> str:
    """Return why a renewal is useless if the certificate's CA expires no later, else ""."""
    ca = None if cert.expired(now) else expires_with_its_ca(cert, facts)
    return f"its CA {ca.path} does not expire later" if ca else ""


def of_copy(cert: Cert, node: Node, cluster: Cluster) -> Owner:
    """Return who renews a kubeconfig in a home directory."""
    if cert.state == "withheld":
        return Owner(OPERATOR, f"it {_UNSEEN[cert.state]}")
    if not node.is_master:
        return Owner(OPERATOR, "copies of admin.conf are only renewed on control plane nodes")
    emptied = cert.path == "/root/.kube/config" and cert.state in ("empty", "nul")
    if not emptied and cert not in admin_copies(node, cluster):
        return Owner(OPERATOR, "it is not a copy of this cluster's admin.conf")
    facts = facts_of(node, PkiFacts)
    admin = facts.cert("admin.conf")
    if admin is None:
        return Owner(OPERATOR, f"this node has no {node.layout.kubeadm_admin_conf} to renew it from")
    problem = authority_problem(facts, admin, cluster.now)
    if problem and needs_renewal(admin, facts, cluster.now, renew_within(cluster)):
        return Owner(OPERATOR, problem)
    return Owner(RENEW)


def of_other(cert: Cert) -> Owner:
    """Return who renews a non-standard certificate that a flag names. Its name is "<component> <flag>"."""
    component, __, flag = cert.name.partition(" ")
    return Owner(OPERATOR, f"it is used by {flag} of {component}, but is not one of kubeadm's certificates")


def of_shown(served: Served) -> Owner:
    """Return who replaces a certificate that a process still serves although its file has changed."""
    still = f"{served.component} still serves it, although its file is newer"
    if served.component == "kube-apiserver":
        return Owner(RENEW, f"{still}: restart needed")
    return Owner(OPERATOR, f"{still}; etcd reloads it automatically")


def of_client(cert: Cert, kubelet: KubeletFacts, cluster: Cluster) -> Owner:
    """Return who renews the kubelet's client certificate."""
    keyless = _no_signer(cluster)
    if unusable(cert) or cert.expired(cluster.now) or is_not_yet_valid(cert, cluster.now):
        return Owner(OPERATOR, keyless) if keyless else Owner(REPAIR)
    if not kubelet.rotates:
        return Owner(OPERATOR, keyless) if keyless else Owner(RENEW, "rotateCertificates is off")
    if cert.path != kubelet.current_pem:
        return Owner(OPERATOR, f"rotation writes to {kubelet.current_pem}, not to this file")
    return Owner(OPERATOR, keyless) if keyless else Owner(KUBELET, "rotation is on")


def of_serving(kubelet: KubeletFacts, cluster: Cluster) -> Owner:
    """Return who renews the certificate that the kubelet serves to API servers and metrics-server."""
    if kubelet.serving_by == "rotation":
        keyless = _no_signer(cluster)
        if keyless:
            return Owner(OPERATOR, keyless)
        return Owner(KUBELET, f"rotation is on, and {RENEW} approves its requests")
    if kubelet.serving_by == "configuration":
        return Owner(OPERATOR, "the kubelet is configured to use this file")
    if kubelet.serving_by == "placed":
        return Owner(
            OPERATOR, "it was not signed by a kubelet, but copied to the location of the kubelet's own certificate"
        )
    return Owner(RENEW, "self-signed; the kubelet creates a new one only if it starts without this file and its key")


def _no_signer(cluster: Cluster) -> str:
    """Return why no kubelet's signing request can be signed, or "" if one can or that is unknown."""
    cas = [m.pki.cert("ca") if m.pki else None for m in cluster.masters]
    if not cas or any(ca is None or ca.key_state in ("ok", "unknown") for ca in cas):
        return ""
    return "no control plane node has the CA's key (an external CA?): sign it where the key is stored"
