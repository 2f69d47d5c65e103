"""Decides which certificates need renewal and can get it, for the checks and repairs of layer pki. Pure."""

from __future__ import annotations

from datetime import datetime, timedelta

from ..._inspect.pki.certificates import Cert
from ..._inspect.pki.pki import PkiFacts
from ...model import Cluster, Node, facts_of
from ..common.file_problems import FILE_PROBLEMS
from ..common.sizes import age
from ..views.etcd_servers import uses_others

__all__ = [
    "MANAGED",
    "ONLY_THESE",
    "RENEW_WITHIN",
    "admin_copies",
    "authority_of",
    "authority_problem",
    "broken",
    "expires_with_its_ca",
    "is_key_of_signer",
    "is_named",
    "is_not_yet_valid",
    "lost_admin_conf",
    "managed",
    "names_of_certificate",
    "near_expiry",
    "needs_renewal",
    "refreshable",
    "renew_within",
    "renew_within_on",
    "renewable",
    "renewal_threshold",
    "rotation_is_late",
    "signers",
    "stale_copies",
    "stray_directory",
    "unknown_names",
    "unproven_copies",
    "unusable_cas",
]


_ROTATED = 0.92  # of its lifetime: kubelet renews between 70 and 90 %

MANAGED = ("pair", "kubeconfig")
_OF_ETCD = ("etcd-server", "etcd-peer", "etcd-healthcheck-client", "etcd-admin")
ONLY_THESE = "kuberevive_renew_certificates"
RENEW_WITHIN = 60  # days; the default of kuberevive_renew_within
_FUTURE = timedelta(seconds=120)  # two clocks that are right may differ by less
_ALWAYS = timedelta(days=20000)  # in seconds it fits 32 bits, which is all that an old openssl takes


def managed(node: Node) -> tuple[Cert, ...]:
    """Return the components' certificates, without kubeconfigs that use a token or plugin or were not read."""
    left = _OF_ETCD if uses_others(node) else ()  # unused files left by a former etcd member
    known = (
        c for c in facts_of(node, PkiFacts).certs if c.kind in MANAGED and c.state != "withheld" and c.name not in left
    )
    stray = stray_directory(node)
    return tuple(c for c in known if c is not stray and (c.state != "ok" or c.sha256 or c.not_after))


def stray_directory(node: Node) -> Cert | None:
    """Return super-admin.conf if it is a directory. Joined nodes never had that file, so no credential is lost."""
    found = facts_of(node, PkiFacts).cert("super-admin.conf")
    return found if found is not None and found.state == "not_a_file" else None


def renew_within(cluster: Cluster) -> timedelta:
    """Return the remaining lifetime at which certificates are renewed."""
    return timedelta(days=float(cluster.settings.get("kuberevive_renew_within") or RENEW_WITHIN))


def renew_within_on(node: Node, cluster: Cluster) -> timedelta:
    """Return the node's renewal threshold, which covers every certificate if the operator asked to renew all."""
    return _ALWAYS if node.name in cluster.renew_all else renew_within(cluster)


def names_of_certificate(cert: Cert) -> set[str]:
    """Return what an operator may call the certificate, in small letters: kubeadm's name, or that of its file."""
    name = cert.name.lower()
    stems = {name.removesuffix(".conf"), name.replace("etcd-", "etcd/", 1) if name.startswith("etcd-") else name}
    return {name, cert.path.lower(), *stems, *(f"{stem}.crt" for stem in stems)}


def is_named(cert: Cert, cluster: Cluster) -> bool:
    """Tell whether the operator has named the certificate for a renewal, or has named none."""
    words = cluster.settings.get(ONLY_THESE)
    return not words or any(word.strip().lower() in names_of_certificate(cert) for word in words)


def renewable(cluster: Cluster) -> list[Cert]:
    """Return the certificates of the inspected control plane that a renewal can name."""
    nodes = (node for node in cluster.control_plane if node.pki is not None)
    return [cert for node in nodes for cert in (*managed(node), lost_admin_conf(node)) if cert is not None]


def unknown_names(cluster: Cluster) -> list[str]:
    """Return the operator's names for a renewal that mean no certificate."""
    words = cluster.settings.get(ONLY_THESE) or ()
    known = {name for cert in renewable(cluster) for name in names_of_certificate(cert)} if words else set()
    return [word for word in words if word.strip().lower() not in known]


def authority_of(cert: Cert) -> str:
    """Return the name of the CA that signed the certificate, else of the CA that kubeadm would use."""
    if cert.signed_by:
        return cert.signed_by
    if cert.name.startswith("etcd-") or cert.name == "apiserver-etcd-client":
        return "etcd-ca"
    return "front-proxy-ca" if cert.name == "front-proxy-client" else "ca"


def authority_problem(facts: PkiFacts, cert: Cert, now: datetime) -> str:
    """Return why this node's CA cannot sign a successor of the certificate, or ""."""
    if cert.state == "ok" and cert.sha256 and not cert.signed_by:
        return f"{cert.name} was not signed by any CA of this node, so only its issuer can renew it"
    name = authority_of(cert)
    ca = facts.cert(name)
    if ca is None:
        return f"no component on this node uses the CA {name}"
    if ca.state != "ok":
        return f"the CA certificate {ca.path} is {ca.state}: restore it from a backup"
    if ca.expired(now):
        return f"the CA {ca.path} expired {age(ca.not_after, now)}, and must be renewed first"
    return _signing_problem(ca, now)


def _signing_problem(ca: Cert, now: datetime) -> str:
    if is_not_yet_valid(ca, now):
        return f"the CA {ca.path} is not valid before {ca.not_before:%Y-%m-%d %H:%M} UTC"
    if ca.key_state == "mismatch":
        return f"the key {ca.key_path} does not match the CA {ca.path}"
    if ca.key_state not in ("ok", "unknown"):
        return (
            f"the CA's key {ca.key_path} is {ca.key_state} (an external CA?): "
            "sign the certificate where the key is stored"
        )
    return ""


def broken(cert: Cert) -> str:
    """Return why the certificate's file or private key is unusable, or ""."""
    if cert.state != "ok":
        return f"{cert.path} {FILE_PROBLEMS.get(cert.state, cert.state)}"
    if cert.key_state in ("ok", "unknown"):
        return ""
    if cert.key_state == "mismatch":
        return f"the private key {cert.key_path} does not match the certificate {cert.path}"
    return f"the private key {cert.key_path} {FILE_PROBLEMS.get(cert.key_state, cert.key_state)}".replace(
        "certificate", "key"
    )


def is_not_yet_valid(cert: Cert, now: datetime) -> bool:
    """Return whether the certificate is not valid yet."""
    return cert.not_before is not None and cert.not_before > now + _FUTURE


def renewal_threshold(cert: Cert, within: timedelta) -> timedelta:
    """Return the certificate's renewal threshold: `within`, capped at half its lifetime unless all are renewed."""
    if cert.not_after is None or cert.not_before is None or within == _ALWAYS:
        return within
    return min(within, (cert.not_after - cert.not_before) / 2)


def expires_with_its_ca(cert: Cert, facts: PkiFacts) -> Cert | None:
    """Return the certificate's CA if that expires at most a day later, so that renewal gains nothing; else None."""
    ca = facts.cert(authority_of(cert))
    if ca is None or ca.not_after is None or cert.not_after is None:
        return None
    return ca if ca.not_after - cert.not_after <= timedelta(days=1) else None


def near_expiry(cert: Cert, facts: PkiFacts, now: datetime, within: timedelta) -> bool:
    """Return whether the certificate expires soon and a new one would last longer."""
    if cert.not_after is None or cert.expired(now) or cert.not_after - now > renewal_threshold(cert, within):
        return False
    return expires_with_its_ca(cert, facts) is None


def needs_renewal(cert: Cert, facts: PkiFacts, now: datetime, within: timedelta) -> bool:
    """Return whether the certificate is expired, not valid yet, near expiry or damaged."""
    return bool(
        cert.expired(now) or is_not_yet_valid(cert, now) or near_expiry(cert, facts, now, within) or broken(cert)
    )


def admin_copies(node: Node, cluster: Cluster) -> tuple[Cert, ...]:
    """Return the users' kubeconfigs that are copies of admin.conf: same subject, signed by this cluster's CA."""
    return tuple(c for c in _like_admin(node, cluster) if c.from_authority)


def unproven_copies(node: Node, cluster: Cluster) -> tuple[Cert, ...]:
    """Return the users' kubeconfigs with the subject of admin.conf that the node has no CA to verify."""
    return tuple(c for c in _like_admin(node, cluster) if c.from_authority is None)


def _like_admin(node: Node, cluster: Cluster) -> list[Cert]:
    """Return the certificates in users' kubeconfigs that have the subject of admin.conf."""
    admins = [c for n in (node, *cluster.masters) if n.pki for c in (n.pki.cert("admin.conf"),) if c and c.subject]
    users = [c for c in facts_of(node, PkiFacts).certs if c.kind == "user_kubeconfig"]
    return [c for c in users if admins and c.subject == admins[0].subject]


def stale_copies(node: Node, cluster: Cluster) -> tuple[Cert, ...]:
    """Return the copies of admin.conf that need renewal, and root's kubeconfig if a power cut left it empty."""
    facts, within = facts_of(node, PkiFacts), renew_within(cluster)
    old = [c for c in admin_copies(node, cluster) if needs_renewal(c, facts, cluster.now, within)]
    return (*old, *(c for c in facts.certs if _lost(c)))


def _lost(cert: Cert) -> bool:
    """Return whether this is root's own kubeconfig, and it is empty or full of NUL bytes."""
    return cert.path == "/root/.kube/config" and cert.state in ("empty", "nul") and cert.keeper == "root"


def refreshable(cert: Cert) -> bool:
    """Return whether a step can recognize a copy of admin.conf: by its only writer and, unless empty, its hash."""
    return bool(cert.keeper and (_lost(cert) or cert.content_sha256))


def rotation_is_late(cert: Cert, now: datetime) -> bool:
    """Return whether the certificate is well past the kubelet's latest rotation point (90 % of its lifetime)."""
    if cert.not_after is None or cert.not_before is None:
        return False
    return (now - cert.not_before) / (cert.not_after - cert.not_before) >= _ROTATED


def unusable_cas(node: Node) -> list[Cert]:
    """Return the CAs whose certificate cannot be read or does not match its key."""
    cas = (c for c in facts_of(node, PkiFacts).certs if c.kind == "ca")
    return [c for c in cas if c.state != "ok" or (c.key_state == "mismatch" and not is_key_of_signer(c, node))]


def signers(node: Node) -> list[Cert]:
    """Return each separate CA that a flag of kube-controller-manager names for signing kubelets' certificates.

    The general signer comes first, and the one for kubelets, which overrides it, last.
    """
    flags = ("--cluster-signing-cert-file", "--cluster-signing-kubelet-client-cert-file")
    return [c for flag in flags for c in facts_of(node, PkiFacts).others if c.name.endswith(flag)]


def is_key_of_signer(ca: Cert, node: Node) -> bool:
    """Return whether the CA's key_path, which is --cluster-signing-key-file, belongs to a separate signing CA."""
    return ca.name == "ca" and any(c.public_sha256 != ca.public_sha256 for c in signers(node)[:1])


def lost_admin_conf(node: Node) -> Cert | None:
    """Return a Cert in state "missing" if kubeadm set up the node and admin.conf is gone, else None."""
    facts = facts_of(node, PkiFacts)
    path, scheduler = node.layout.kubeadm_admin_conf, facts.cert("scheduler.conf")
    is_kubeadm = facts.kubeadm and scheduler is not None and scheduler.path == f"{facts.conf_dir}/scheduler.conf"
    return (
        Cert("admin.conf", path, "kubeconfig", "missing", path) if is_kubeadm and not facts.cert("admin.conf") else None
    )
