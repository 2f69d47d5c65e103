"""Checks of layer pki: certificates that are valid by their dates, but that others still reject."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks.engine import (
    Found,
    Verdict,
    check,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks.pki import unless_seen
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.certificate_names import (
    is_foreign,
    missing_names,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.certificates import managed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__: list[str] = []


@check("pki.cert_untrusted", on="masters", needs=("pki",), explained_by=("pki.ca_differs", "pki.ca_missing"))
def untrusted(node: Node, cluster: Cluster) -> Verdict:
    """A certificate was signed by another CA that has the same name as the one of this cluster, for example because only a part of
    `/etc/kubernetes` was restored from a backup. Other components reject it.

    Repair: `certs_renew`, if the CA of this node is proven to be that of the cluster.
    """
    certs = managed(node)
    foreign = [cert for cert in certs if is_foreign(cert, node)]
    if not foreign:
        return unless_seen(node, certs)
    names = ", ".join(cert.name for cert in foreign)
    return Found(
        "critical",
        f"{names} of {node.name} {'was' if len(foreign) == 1 else 'were'} not signed by this cluster's CA",
        tuple(f"{cert.path}: its issuer is named {cert.issuer}, but has another key" for cert in foreign),
    )


@check("pki.names_missing", on="masters", needs=("pki",))
def names_missing(node: Node, cluster: Cluster) -> Verdict:
    """A serving certificate of kube-apiserver or etcd lacks a name or address that clients use, usually that of the load
    balancer: some connections fail.

    Repair: `certs_renew`: adds the names.
    """
    missing = missing_names(node, cluster)
    if not missing:
        return unless_seen(node, managed(node))
    lacks = (f"{name} lacks {', '.join(n.partition(':')[2] for n in names)}" for name, names in missing.items())
    certs = [cert for cert in managed(node) if cert.name in missing]
    return Found(
        "warning",
        f"certificates of {node.name} lack names that clients use: {'; '.join(lacks)}",
        tuple(f"the names in {cert.path}: {', '.join(sorted(cert.sans))}" for cert in certs),
    )
