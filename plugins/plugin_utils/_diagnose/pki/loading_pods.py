"""The additional static pods of a node that run with a certificate which has expired or was renewed since. Pure."""

from __future__ import annotations

import re

from ..._inspect.kubelet.static_pods import StaticPod
from ..._inspect.pki.certificates import Cert
from ...model import Cluster, Node
from ..common.file_owners import mount_of
from ..views.connections import vacant_endpoint
from .certificates import managed

__all__ = ["idle_holders", "mounted", "outdated_pods", "renewed_under", "running_pods"]

# Whatever their pods are called, these have restarts of their own, which guard the quorum and the encryption keys.
_GUARDED = re.compile(r"(^|/)(etcd|kube-apiserver)(-\w+64)?([:@]|$)")
_ROUNDING = 2  # seconds by which the start of a process may be off
_AHEAD = 60  # seconds; no restart makes a pod newer than a file that is dated further ahead


def running_pods(node: Node) -> list[StaticPod]:
    """Return the running static pods beside the control plane, each once, even if its manifest has a copy."""
    pods = node.kubelet.pods if node.kubelet is not None else ()
    return list({pod.pod: pod for pod in reversed(pods) if pod.began and not _GUARDED.search(pod.image)}.values())


def mounted(pod: StaticPod, node: Node) -> list[Cert]:
    """Return the certificates and kubeconfigs of the control plane that the pod mounts."""
    return [cert for cert in managed(node) if mount_of(pod, cert.path)]


def renewed_under(pod: StaticPod, node: Node, cluster: Cluster) -> list[Cert]:
    """Return the mounted files that were written after the pod's start, or that --check expects to be renewed."""
    latest = cluster.now.timestamp() + (node.clock_skew or 0) + _AHEAD
    is_predicted = cluster.would("certs_renew", node.name)  # a predicted certificate has no fingerprint
    return [
        cert
        for cert in mounted(pod, node)
        if cert.state == "ok" and (pod.began + _ROUNDING < cert.mtime < latest or (is_predicted and not cert.sha256))
    ]


def idle_holders(node: Node, cluster: Cluster) -> list[StaticPod]:
    """Return the pods of kube-vip with an old credential, if no machine holds the address of the API server.

    Their restart interrupts nothing. So return none on a node that may have another virtual IP, such as a Service's.
    """
    kubelet = node.kubelet
    if kubelet is None or not kubelet.addresses or kubelet.floating:
        return []
    return [
        pod
        for pod in running_pods(node)
        if pod.pod.endswith("/kube-vip") and vacant_endpoint(cluster)
        if renewed_under(pod, node, cluster) or any(cert.expired(cluster.now) for cert in mounted(pod, node))
    ]


def outdated_pods(node: Node, cluster: Cluster) -> list[StaticPod]:
    """Return the other pods that mount a renewed file. They may be working, and may have read it again."""
    idle = idle_holders(node, cluster)
    return [pod for pod in running_pods(node) if pod not in idle and renewed_under(pod, node, cluster)]
