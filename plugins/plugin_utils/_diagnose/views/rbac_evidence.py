"""Which default objects this cluster has had or needs: only these can be missing. Pure.

Defaults change in patch releases, and an upgraded cluster need not have what a new one has. So the recording of a
similar version is no evidence.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace

from ..._inspect.pki.certificates import Cert
from ..._inspect.rbac.rbac import RbacFacts
from ..._inspect.rbac.rbac_defaults import (
    OF_COREDNS,
    Defaults,
    Meaning,
    atoms,
    certain_of,
    defaults_of,
    is_too_new,
    of_kubeadm,
    pairs_of,
)
from ..._inspect.text.flags import flag_value
from ..._inspect.text.scalars import boolean
from ...model import Cluster

__all__ = ["ADMINS", "doubt", "expected", "undecided"]

ADMINS = "ClusterRoleBinding kubeadm:cluster-admins"
_KUBELET_CLIENT = "ClusterRoleBinding kubeadm:apiserver-kubelet-client"
_NODE_PROXIER = "ClusterRoleBinding kubeadm:node-proxier"
_PROXY = "kube-system/kube-proxy"
_KUBELET_CONFIG = "kubelet-config"
# Up to this minor version, the name of that ConfigMap changes with each upgrade, or with a feature gate of kubeadm.
_RENAMED_UNTIL = 24


def _is_administrator(cert: Cert) -> bool:
    """Return whether the certificate depends on the group kubeadm:cluster-admins for its rights."""
    return "kubeadm:cluster-admins" in cert.organizations and "system:masters" not in cert.organizations


def _is_bare_client(cert: Cert) -> bool:
    """Return whether this is the API server's kubelet client without a group, which needs its own binding.

    Earlier kubeadm releases gave that certificate its rights by a group, and a renewal keeps the group.
    """
    return cert.common_name == "kube-apiserver-kubelet-client" and not cert.organizations


# Bindings that came with a new certificate subject: the certificate's name, and a test whether it needs the binding.
_FOR_CERTIFICATES: dict[str, tuple[str, Callable[[Cert], bool]]] = {
    ADMINS: ("admin.conf", _is_administrator),
    _KUBELET_CLIENT: ("apiserver-kubelet-client", _is_bare_client),
}


def doubt(minor: int, facts: RbacFacts, cluster: Cluster) -> str:
    """Return why the version does not determine kube-apiserver's default objects, or ""."""
    if not facts.version:  # the package of the kubelet or of kubeadm may be ahead of it
        return "kube-apiserver has not told its version"
    if is_too_new(minor):
        return "the defaults of this exact version are unknown"
    flags = [m.apiserver.flags for m in cluster.masters if m.apiserver is not None]
    gates = (gate for each in flags for gate in flag_value(each, "feature-gates").split(","))
    is_one_off = any(boolean(gate.partition("=")[2].strip()) is False for gate in gates)
    return "feature gates are set" if is_one_off or any(flag_value(each, "emulated-version") for each in flags) else ""


def expected(minor: int, facts: RbacFacts, cluster: Cluster) -> Defaults:
    """Return the default objects and rights that this cluster is proven to have had or to need."""
    in_doubt = doubt(minor, facts, cluster)
    certain = certain_of(minor, "" if in_doubt else facts.version)
    # A role proves that its binding existed, and the other way round, but not which rights they had.
    pairs = () if in_doubt else pairs_of(minor)
    halves: dict[str, Meaning] = {
        key: {} for pair in pairs if not facts.objects.keys().isdisjoint(pair) for key in pair
    }
    needed = {
        key: of_kubeadm(key)
        for key in (*_FOR_CERTIFICATES, _NODE_PROXIER)
        if key in facts.objects or _is_needed(key, facts, cluster)
    }
    needed |= OF_COREDNS if _needs_coredns_rights(facts) else {}
    renamed = _renamed(minor, facts)
    return replace(
        certain,
        bootstrap={**certain.bootstrap, **{key: m for key, m in halves.items() if key not in certain.bootstrap}},
        kubeadm={key: m for key, m in sorted({**certain.kubeadm, **needed}.items()) if key not in renamed},
        config_maps=tuple(name for name in certain.config_maps if f"ConfigMap {name}" not in renamed),
    )


def undecided(minor: int, facts: RbacFacts, cluster: Cluster) -> dict[str, str]:
    """Return the absent kubeadm objects that the cluster may or may not need, each with the reason."""
    found = dict.fromkeys(_renamed(minor, facts), "the configuration of the kubelets is there under another name")
    for key, (name, __) in _FOR_CERTIFICATES.items():
        is_absent = key in defaults_of(minor).kubeadm and key not in facts.objects
        if is_absent and not _certificates(cluster, name) and not _is_needed(key, facts, cluster):
            found[key] = f"the certificate {name} could not be read"
    return found


def _certificates(cluster: Cluster, *names: str) -> list[Cert]:
    certs = (m.pki.cert(name) for m in cluster.masters if m.pki is not None for name in names)
    return [cert for cert in certs if cert is not None and cert.state == "ok"]


def _is_needed(key: str, facts: RbacFacts, cluster: Cluster) -> bool:
    """Return whether a certificate or kube-proxy gets its rights from that binding alone."""
    if key == _NODE_PROXIER:
        is_used = _PROXY in facts.config_maps
    else:
        certs = _certificates(cluster, *(name for name, __ in _FOR_CERTIFICATES.values()))
        is_used = any(map(_FOR_CERTIFICATES[key][1], certs))
    return is_used and not _has_substitute(key, facts)


def _needs_coredns_rights(facts: RbacFacts) -> bool:
    """Return whether CoreDNS runs with kubeadm's service account, and no binding gives that account another role."""
    own = OF_COREDNS["ClusterRoleBinding system:coredns"]
    account = atoms({"subjects": own["subjects"]})
    bindings = (o.meaning for name, o in facts.objects.items() if name.startswith("ClusterRoleBinding ") and o.meaning)
    given = [each for each in map(atoms, map(json.loads, bindings)) if account <= each]
    return (
        facts.dns_account == "coredns"
        and all(atoms(own) <= each for each in given)
        and ("ClusterRole system:coredns" not in facts.objects or not given)
    )


def _has_substitute(key: str, facts: RbacFacts) -> bool:
    """Return whether some ClusterRoleBinding has all the subjects of that kubeadm binding."""
    subjects = atoms({"subjects": of_kubeadm(key)["subjects"]})
    others = (o.meaning for name, o in facts.objects.items() if name.startswith("ClusterRoleBinding ") and o.meaning)
    return any(subjects <= atoms(json.loads(meaning)) for meaning in others)


def _renamed(minor: int, facts: RbacFacts) -> tuple[str, ...]:
    """Return the kubelet ConfigMap, role and binding if all are absent and the ConfigMap exists under another name."""
    if facts.version and minor > _RENAMED_UNTIL:
        return ()
    defaults = defaults_of(minor)
    own = tuple(
        k for k in (*defaults.kubeadm, *(f"ConfigMap {n}" for n in defaults.config_maps)) if _KUBELET_CONFIG in k
    )
    there = {*facts.objects, *(f"ConfigMap {name}" for name in facts.config_maps)}
    has_other = any(name.startswith(f"kube-system/{_KUBELET_CONFIG}") for name in facts.config_maps)
    return own if has_other and there.isdisjoint(own) else ()
