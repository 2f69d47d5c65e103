"""Network policies of each family, as the API lists them."""

from __future__ import annotations

__all__ = ["admin", "antrea", "calico", "cilium", "plain"]


def _policy(version, kind, namespace, spec, name):
    about = {"name": name} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": version, "kind": kind, "metadata": about, "spec": spec}


def plain(namespace="shop", name="p", **spec):
    """A NetworkPolicy; by default for all pods of its namespace."""
    return _policy("networking.k8s.io/v1", "NetworkPolicy", namespace, {"podSelector": {}, **spec}, name)


def calico(namespace="", name="p", version="crd.projectcalico.org/v1", **spec):
    """A policy of Calico; by default for what leaves any pod."""
    kind = "NetworkPolicy" if namespace else "GlobalNetworkPolicy"
    return _policy(version, kind, namespace, {"selector": "all()", "types": ["Egress"], **spec}, name)


def cilium(namespace="", name="p", **spec):
    """A policy of Cilium; by default for all pods."""
    kind = "CiliumNetworkPolicy" if namespace else "CiliumClusterwideNetworkPolicy"
    return _policy("cilium.io/v2", kind, namespace, {"endpointSelector": {}, **spec}, name)


def admin(kind="AdminNetworkPolicy", name="p", **spec):
    """A cluster-wide policy of Kubernetes; by default for all pods."""
    return _policy("policy.networking.k8s.io/v1alpha1", kind, "", {"subject": {"namespaces": {}}, **spec}, name)


def antrea(**spec):
    """A ClusterNetworkPolicy of Antrea."""
    return _policy("crd.antrea.io/v1beta1", "ClusterNetworkPolicy", "", spec, "p")
