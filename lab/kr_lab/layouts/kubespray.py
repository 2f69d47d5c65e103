"""Kubespray 2.32: kubeadm with other paths and flags, etcd as a unit, and a load balancer on each worker.

The cluster's name, subnets, network plugin, kube-proxy mode, runtime and cgroup driver stay the lab's.
"""

from __future__ import annotations

import json
import secrets
from typing import Any

import yaml

from kr_lab.build import Profile
from kr_lab.cluster import init_documents, join_document, kubectl
from kr_lab.layouts import kubespray_etcd, stored
from kr_lab.layouts.disk import Disk, local_balancer
from kr_lab.layouts.kubespray_node import SSL, VOLUME_PLUGINS, reshape_node
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab

__all__ = ["LAYOUT"]

_MANIFESTS = "/etc/kubernetes/manifests"
_SERVER = r"server: https://\S+"
_RECONCILE = {"addonmanager.kubernetes.io/mode": "Reconcile"}
_SCHEDULER_CONFIG = "/etc/kubernetes/kubescheduler-config.yaml"
_SCHEDULER_MOUNT = {"name": "kubescheduler-config", "mountPath": _SCHEDULER_CONFIG, "readOnly": True}
# Component -> its section of the ClusterConfiguration.
_SECTIONS = {"apiserver": "apiServer", "controller-manager": "controllerManager", "scheduler": "scheduler"}
# A boolean that comes from an Ansible variable begins with a capital.
_FLAGS = {
    "apiserver": """
        allow-privileged=true anonymous-auth=True authorization-mode=Node,RBAC default-not-ready-toleration-seconds=300
        default-unreachable-toleration-seconds=300 enable-aggregator-routing=False endpoint-reconciler-type=lease
        etcd-compaction-interval=5m0s event-ttl=1h0m0s
        kubelet-preferred-address-types=InternalDNS,InternalIP,Hostname,ExternalDNS,ExternalIP
        request-timeout=1m0s service-account-lookup=True service-node-port-range=30000-32767 storage-backend=etcd3""",
    "controller-manager": f"""
        allocate-node-cidrs=false configure-cloud-routes=false flex-volume-plugin-dir={VOLUME_PLUGINS}
        leader-elect-lease-duration=15s leader-elect-renew-deadline=10s node-monitor-grace-period=40s
        node-monitor-period=5s terminated-pod-gc-threshold=12500""",
    "scheduler": f"config={_SCHEDULER_CONFIG}",
}


def _reshape(profile: Profile, lab: Lab) -> None:
    for node in lab.nodes:
        disk = Disk(lab, node)
        reshape_node(disk)
        _kubeadm_files(disk)
        if node.role == "master":
            _control_plane(disk)
        else:
            _nginx_proxy(disk)
    kubespray_etcd.etcd_as_units(profile, lab)


def _flags(component: str) -> dict[str, str]:
    return dict(flag.split("=", 1) for flag in ("bind-address=::", "profiling=False", *_FLAGS[component].split()))


def _settings(lab: Lab) -> dict[str, Any]:
    """Return the ClusterConfiguration: the lab's own with Kubespray's settings."""
    settings = init_documents(lab, lab.nodes[0], "", "")[1]
    for component, key in _SECTIONS.items():
        section, flags = settings.setdefault(key, {}), _flags(component)
        if settings["apiVersion"].endswith("v1beta4"):
            section.setdefault("extraArgs", []).extend({"name": name, "value": value} for name, value in flags.items())
        else:
            section.setdefault("extraArgs", {}).update(flags)
    settings["scheduler"]["extraVolumes"] = [{**_SCHEDULER_MOUNT, "hostPath": _SCHEDULER_CONFIG}]
    settings.update(certificatesDir=SSL, controlPlaneEndpoint=f"{lab.nodes[0].ip}:6443")
    settings.update(dns={"disabled": True}, etcd=kubespray_etcd.etcd_setting(lab))
    return settings


def _kubeadm_files(disk: Disk) -> None:
    """Leave kubeadm's input on the node. Its token and key open nothing, as on a cluster that is a day old."""
    lab, node = disk.lab, disk.node
    token, key = f"{secrets.token_hex(3)}.{secrets.token_hex(8)}", secrets.token_hex(32)
    if node.role == "master":
        documents = init_documents(lab, node, token, key)
        documents[1] = _settings(lab)
        disk.write("/etc/kubernetes/kubeadm-config.yaml", yaml.safe_dump_all(documents), 0o640)
    if node != lab.nodes[0]:
        join = join_document(lab, node, token, f"sha256:{secrets.token_hex(32)}", key)
        join["discovery"]["bootstrapToken"]["apiServerEndpoint"] = f"{lab.nodes[0].ip}:6443"
        name = "controlplane.yaml" if node.role == "master" else "client.conf"  # no kubeconfig, despite its name
        disk.write(f"/etc/kubernetes/kubeadm-{name}", join, 0o640)


def _nginx_proxy(disk: Disk) -> None:
    local_balancer(disk, "nginx-proxy", "127.0.0.1")
    pod = disk.document(f"{_MANIFESTS}/nginx-proxy.yml")
    pod["metadata"]["labels"] = {**_RECONCILE, "k8s-app": "kube-nginx"}
    pod["spec"].update(dnsPolicy="ClusterFirstWithHostNet", nodeSelector={"kubernetes.io/os": "linux"})
    pod["spec"]["containers"][0]["resources"] = {"requests": {"cpu": "25m", "memory": "32M"}}
    disk.write(f"{_MANIFESTS}/nginx-proxy.yml", pod, 0o640)
    disk.substitute("/etc/kubernetes/kubelet.conf", _SERVER, "server: https://localhost:6443")


def _control_plane(disk: Disk) -> None:
    for name in _SECTIONS:
        path = f"{_MANIFESTS}/kube-{name}.yaml"
        disk.substitute(path, "/etc/kubernetes/pki", SSL)
        # kubeadm gives no host to the probes of a controller that listens on all addresses.
        disk.substitute(path, r" +host: 127\.0\.0\.1\n", "")
        disk.set_flags(f"kube-{name}", _flags(name))
    _scheduler_config(disk)
    for name in ("admin", "kubelet", "controller-manager", "scheduler"):
        disk.substitute(f"/etc/kubernetes/{name}.conf", _SERVER, "server: https://127.0.0.1:6443")
    disk.write("/root/.kube/config", disk.read("/etc/kubernetes/admin.conf"), 0o600)


def _scheduler_config(disk: Disk) -> None:
    config = {
        "apiVersion": "kubescheduler.config.k8s.io/v1",
        "kind": "KubeSchedulerConfiguration",
        "clientConnection": {"kubeconfig": "/etc/kubernetes/scheduler.conf"},
        "leaderElection": {"leaseDuration": "15s", "renewDeadline": "10s"},
    }
    disk.write(_SCHEDULER_CONFIG, config)
    pod = disk.document(f"{_MANIFESTS}/kube-scheduler.yaml")
    pod["spec"]["containers"][0]["volumeMounts"].append(_SCHEDULER_MOUNT)
    volume = {"name": _SCHEDULER_MOUNT["name"], "hostPath": {"path": _SCHEDULER_CONFIG, "type": ""}}
    pod["spec"]["volumes"].append(volume)
    disk.write(f"{_MANIFESTS}/kube-scheduler.yaml", pod, 0o600)


def _store(lab: Lab) -> None:
    _rename_dns_service(lab)
    stored.configure(lab, **_settings(lab))
    stored.substitute(lab, "kube-system", "kubelet-config", "/etc/kubernetes/pki", SSL)
    stored.substitute(lab, "kube-system", "kube-proxy", _SERVER, "server: https://127.0.0.1:6443")
    stored.substitute(lab, "kube-public", "cluster-info", _SERVER, f"server: https://{lab.nodes[0].ip}:6443")


def _rename_dns_service(lab: Lab) -> None:
    """Replace the Service kube-dns with one named coredns, at the address that the pods already use."""
    service = json.loads(kubectl(lab, "-n", "kube-system", "get", "service", "kube-dns", "-o", "json"))
    labels = {**_RECONCILE, "k8s-app": "kube-dns", "kubernetes.io/name": "coredns"}
    service["metadata"] = {"name": "coredns", "labels": labels, "annotations": {"createdby": "kubespray"}}
    kubectl(lab, "-n", "kube-system", "delete", "service", "kube-dns")
    kubectl(lab, "-n", "kube-system", "create", "-f", "-", stdin=json.dumps(service))


LAYOUT = Layout(
    _reshape,
    _store,
    {"kube_control_plane": ("master",), "etcd": ("master",), "kube_node": ("master", "worker")},
    (*((f"{SSL}/{name}.crt", f"{SSL}/{name}.key") for name in ("ca", "front-proxy-ca")), kubespray_etcd.AUTHORITY),
    (*Layout.certificates, kubespray_etcd.CERTIFICATES),
)
