"""A captured cluster of v1.36.3, at some point of an upgrade to v1.37.2."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.upgrade import (
    Directory,
    UpgradeFacts,
    UpgradeSigns,
)
from builders.captured import captured, changed

__all__ = ["NEW", "OLD", "ORDER", "before", "read_as", "upgraded", "with_manifest"]

ORDER = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
OLD = {name: f"registry.k8s.io/{name}:{'3.6.8-0' if name == 'etcd' else 'v1.36.3'}" for name in ORDER}
NEW = {name: f"registry.k8s.io/{name}:{'3.7.1-0' if name == 'etcd' else 'v1.37.2'}" for name in ORDER}
_AGE = 600  # seconds since kubeadm's last move


def before(masters=3, allow=()):
    """Return the cluster with the new kubeadm on each master, and nodes that booted long ago."""
    cluster = captured("current", "healthy")
    kept = tuple(node for node in cluster.nodes if not node.is_master or int(node.name[1]) <= masters)
    cluster = replace(cluster, nodes=kept, allow=frozenset(allow))
    facts = UpgradeFacts(
        kubelet="1.36.3",
        kubeadm="1.37.2",
        kubeadm_age=3600,
        boot_age=10**8,
        kubeadm_etcd="3.7.1-0",
        etcd_data="3.6",
        configured="1.36.3",
        addons={"kube-proxy": "registry.k8s.io/kube-proxy:v1.36.3"},
    )
    cluster = replace(cluster, nodes=tuple(replace(n, upgrade=facts) if n.is_master else n for n in cluster.nodes))
    for master in cluster.masters:
        config = replace(master.kubelet.config, mtime=master.host.node_time - 10**7)
        cluster = changed(cluster, master.name, "kubelet", config=config)
    return cluster


def read_as(cluster, **facts):
    """Return the cluster with these results of the follow-up read on all masters."""
    for master in cluster.masters:
        cluster = changed(cluster, master.name, "upgrade", **facts)
    return cluster


def with_manifest(cluster, host, component, image):
    """Return the cluster with that image in a manifest. "" empties the file, and None removes it."""
    node = cluster.node(host)
    (own,) = (pod for pod in node.kubelet.pods if pod.path.endswith(f"/{component}.yaml"))
    pods = [pod for pod in node.kubelet.pods if pod is not own]
    if image is not None:
        pods.append(replace(own, image=image, problem="" if image else "empty"))
    cluster = changed(cluster, host, "kubelet", pods=tuple(sorted(pods, key=lambda pod: pod.path)))
    if image or component not in ("etcd", "kube-apiserver"):
        return cluster
    layer = component.removeprefix("kube-")
    file = None if image is None else replace(getattr(node, layer).manifest, state="empty", content="", size=0)
    more = {"readyz": 0, "expected": own.path, "probes": (), "parse_error": "empty" if file else ""}
    if layer == "etcd":
        more = {"status": None, "linearizable": None}
    return changed(cluster, host, layer, manifest=file, parses=False, listening=False, **more)


def upgraded(cluster, host, moved, *, has_ended=False, wrote_config=False, age=_AGE, new=NEW):
    """Return the cluster after kubeadm has replaced so many manifests of the host.

    has_ended: kubeadm has removed its prepared manifests. wrote_config: it has written the kubelet's configuration.
    """
    for component in ORDER[:moved]:
        cluster = with_manifest(cluster, host, component, new[component])
    directories = [Directory("kubeadm-backup-manifests-1", age, {name: OLD[name] for name in ORDER[:moved]})]
    if not has_ended and not wrote_config:
        staged = {name: new[name] for name in ORDER[max(moved, 1) :]}
        directories.append(Directory("kubeadm-upgraded-manifests1", age, staged))
    node = cluster.node(host)
    if wrote_config:
        directories.insert(0, Directory("kubeadm-kubelet-config1", age - 1))
        config = replace(node.kubelet.config, mtime=node.host.node_time - age + 1)
        cluster = changed(cluster, host, "kubelet", config=config)
    cluster = changed(cluster, host, "kubelet", upgrade=UpgradeSigns(newest=directories[0].name))
    return changed(cluster, host, "upgrade", directories=tuple(directories))
