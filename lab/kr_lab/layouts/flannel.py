"""kubeadm with flannel as a DaemonSet, in place of the lab's own routes. Its backend is host-gw or VXLAN."""

from __future__ import annotations

import json
from typing import Any

import yaml

from kr_lab.build import Profile, ensure_program
from kr_lab.cluster import kubectl
from kr_lab.layouts import addons, storage, stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab

__all__ = ["HOST_GW", "VXLAN"]

_PODS = "10.244.0.0/16"
_IMAGE = "registry.k8s.io/kuberevive/flannel:0.28.4"
_PLUGINS = [
    {"type": "flannel", "delegate": {"hairpinMode": True, "isDefaultGateway": True}},
    {"type": "portmap", "capabilities": {"portMappings": True}},
]


def _reshape(profile: Profile, lab: Lab) -> None:
    for node in lab.nodes:
        disk = Disk(lab, node)
        disk.replace_network(ensure_program("flannel-cni-0.9.1", "flannel"))
        disk.write(
            "/etc/cni/net.d/10-flannel.conflist",
            json.dumps({"name": "cbr0", "cniVersion": "0.3.1", "plugins": _PLUGINS}),
        )
        if node.role == "master":
            disk.set_flags("kube-controller-manager", {"allocate-node-cidrs": "true", "cluster-cidr": _PODS})


def _store(lab: Lab, backend: str = "host-gw") -> None:
    stored.import_image(lab, "flanneld", _IMAGE, ("flannel-0.28.4", "xtables-1.8.9"))
    kubectl(lab, "apply", "-f", "-", stdin=yaml.safe_dump_all(_objects(backend)))
    kubectl(lab, "-n", "kube-flannel", "rollout", "status", "daemonset/kube-flannel-ds", "--timeout=180s", timeout=200)
    stored.wait_for_pods(lab)


def _reshape_with_addons(profile: Profile, lab: Lab) -> None:
    _reshape(profile, lab)
    storage.reshape(profile, lab)


def _store_with_addons(lab: Lab) -> None:
    _store(lab, "vxlan")
    addons.store(lab)


def _objects(backend: str) -> list[dict[str, Any]]:
    named, rbac = {"name": "flannel", "namespace": "kube-flannel"}, "rbac.authorization.k8s.io"
    rights = {"pods": ["get"], "nodes": ["get", "list", "watch"], "nodes/status": ["patch"]}
    rules = [{"apiGroups": [""], "resources": [name], "verbs": verbs} for name, verbs in rights.items()]
    binding = {
        "roleRef": {"apiGroup": rbac, "kind": "ClusterRole", "name": "flannel"},
        "subjects": [{"kind": "ServiceAccount", **named}],
    }
    network = json.dumps({"Network": _PODS, "Backend": {"Type": backend}})
    labels = {"app": "flannel"}
    pods = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": _pod()}}
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "kube-flannel"}},
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": named},
        {"apiVersion": f"{rbac}/v1", "kind": "ClusterRole", "metadata": {"name": "flannel"}, "rules": rules},
        {"apiVersion": f"{rbac}/v1", "kind": "ClusterRoleBinding", "metadata": {"name": "flannel"}, **binding},
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": named, "data": {"net-conf.json": network}},
        {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {**named, "name": "kube-flannel-ds"}, "spec": pods},
    ]


def _pod() -> dict[str, Any]:
    fields = {"POD_NAME": "metadata.name", "POD_NAMESPACE": "metadata.namespace"}
    container = {
        "name": "kube-flannel",
        "image": _IMAGE,
        "args": ["--ip-masq", "--kube-subnet-mgr"],
        "securityContext": {"capabilities": {"add": ["NET_ADMIN", "NET_RAW"]}},
        "env": [{"name": name, "valueFrom": {"fieldRef": {"fieldPath": path}}} for name, path in fields.items()],
        "volumeMounts": [
            {"name": "run", "mountPath": "/run/flannel"},
            {"name": "cni", "mountPath": "/etc/cni/net.d"},  # as in the real pod, whose init container writes there
            {"name": "config", "mountPath": "/etc/kube-flannel"},
        ],
    }
    return {
        "hostNetwork": True,
        "priorityClassName": "system-node-critical",
        "serviceAccountName": "flannel",
        "tolerations": [{"operator": "Exists", "effect": "NoSchedule"}],
        "containers": [container],
        "volumes": [
            {"name": "run", "hostPath": {"path": "/run/flannel", "type": "DirectoryOrCreate"}},
            {"name": "cni", "hostPath": {"path": "/etc/cni/net.d"}},
            {"name": "config", "configMap": {"name": "flannel"}},
        ],
    }


HOST_GW = Layout(_reshape, _store)
VXLAN = Layout(_reshape_with_addons, _store_with_addons, profile="modern")
