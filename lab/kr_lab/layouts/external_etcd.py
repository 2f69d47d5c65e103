"""etcd on three machines of its own, e1 to e3. Only the first has the key of its CA."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from kr_lab.base import ensure_base
from kr_lab.build import Profile
from kr_lab.host import run
from kr_lab.layouts import stored
from kr_lab.layouts.authority import Authority
from kr_lab.layouts.disk import Disk, with_flags
from kr_lab.layouts.layout import Layout
from kr_lab.node import identify
from kr_lab.state import Lab
from kr_lab.store import clone

__all__ = ["PODS", "UNITS"]

_PKI, _OF_UNIT = "/etc/kubernetes/pki/etcd", "/etc/etcd/pki"
_MANIFESTS = "/etc/kubernetes/manifests"
_GROUPS = {"masters": ("master",), "workers": ("worker",), "etcd": ("etcd",)}
_Form = Callable[[Profile, Disk, dict[str, str], Disk], None]


def _reshape(form: _Form, pki: str, profile: Profile, lab: Lab) -> None:
    """Move etcd to its own machines. The members start from the database of the first control plane node."""
    first = Disk(lab, lab.nodes[0])
    ca = Authority.read(first, f"{_PKI}/ca")
    for node in lab.etcd_machines:
        clone(ensure_base(profile), lab.disk(node))
        disk = Disk(lab, node)
        identify(lab, node)
        disk.write(f"{pki}/ca.crt", ca.cert)
        for name in ("server", "peer", "healthcheck-client"):
            hosts = () if "client" in name else (node.name, node.ip, "localhost", "127.0.0.1")
            ca.issue(f"CN={node.name if hosts else name}", 1, hosts).write(
                disk, f"{pki}/{name}.crt", f"{pki}/{name}.key"
            )
        disk.tell_tests(ETCD_CA=f"{pki}/ca.crt", ETCD_CERT=f"{pki}/server.crt", ETCD_KEY=f"{pki}/server.key")
        form(profile, disk, _restored(profile, disk, first), first)
    Disk(lab, lab.etcd_machines[0]).write(f"{pki}/ca.key", ca.key, 0o600)
    servers = ",".join(f"https://{node.ip}:2379" for node in lab.etcd_machines)
    for disk in (Disk(lab, node) for node in lab.control_plane_nodes):
        disk.substitute(f"{_MANIFESTS}/kube-apiserver.yaml", r"(--etcd-servers=)\S+", rf"\g<1>{servers}")
        disk.sh(f"rm -r {_MANIFESTS}/etcd.yaml /var/lib/etcd /var/log/pods/*_etcd-* {_PKI}/[!c]* {_PKI}/ca.key")


def _restored(profile: Profile, disk: Disk, first: Disk) -> dict[str, str]:
    """Restore the first master's database on this disk, and return the member's own settings."""
    ip = disk.node.ip
    own = {
        "name": disk.node.name,
        "initial-cluster": ",".join(f"{node.name}=https://{node.ip}:2380" for node in disk.lab.etcd_machines),
        "initial-advertise-peer-urls": f"https://{ip}:2380",
    }
    where = (first.path("/var/lib/etcd/member/snap/db"), "--data-dir", disk.path("/var/lib/etcd"))
    run([profile.bins["etcdutl"], "snapshot", "restore", "--skip-hash-check", *where, *with_flags((), own)])
    return own | {
        "initial-cluster-state": "new",
        "listen-peer-urls": f"https://{ip}:2380",
        "listen-client-urls": f"https://127.0.0.1:2379,https://{ip}:2379",
        "advertise-client-urls": f"https://{ip}:2379",
    }


def _as_unit(profile: Profile, disk: Disk, own: dict[str, str], first: Disk) -> None:
    """Set up etcd as a unit with a config file, without kubelet or runtime, as guides for binary installs do."""
    disk.sh("""
        systemctl -q disable kubelet containerd
        rm -rf /etc/containerd /opt/cni /var/lib/containerd /var/lib/kubelet /usr/lib/systemd/system/kubelet.service*
        rm -f /usr/lib/systemd/system/containerd.service /usr/bin/kube* /usr/bin/containerd* /usr/bin/ctr
    """)
    disk.programs("/usr/local/bin", [profile.control_plane["etcd"], profile.bins["etcdctl"], profile.bins["etcdutl"]])
    config: dict[str, Any] = {**own, "data-dir": "/var/lib/etcd"}
    for side, name in (("client", "server"), ("peer", "peer")):
        files = {"cert-file": f"{name}.crt", "key-file": f"{name}.key", "trusted-ca-file": "ca.crt"}
        paths = {key: f"{_OF_UNIT}/{file}" for key, file in files.items()}
        config[f"{side}-transport-security"] = {**paths, "client-cert-auth": True}
    disk.write("/etc/etcd/etcd.config.yml", config)
    disk.unit("etcd", "Type=notify", "ExecStart=/usr/local/bin/etcd --config-file=/etc/etcd/etcd.config.yml")


def _as_pod(profile: Profile, disk: Disk, own: dict[str, str], first: Disk) -> None:
    """Set up etcd as kubeadm does: as a static pod of a standalone kubelet."""
    pod = first.document(f"{_MANIFESTS}/etcd.yaml")
    container = pod["spec"]["containers"][0]
    container["command"][1:] = with_flags(container["command"][1:], own)
    pod["metadata"]["annotations"] = {"kubeadm.kubernetes.io/etcd.advertise-client-urls": own["advertise-client-urls"]}
    disk.write(f"{_MANIFESTS}/etcd.yaml", pod, 0o600)
    kept = ("apiVersion", "kind", "cgroupDriver", "failCgroupV1", "staticPodPath")
    config = {key: value for key, value in first.document("/var/lib/kubelet/config.yaml").items() if key in kept}
    config["authentication"] = {"anonymous": {"enabled": False}, "webhook": {"enabled": False}}
    folder = "/etc/systemd/system/kubelet.service.d"
    disk.write(f"{folder}/kubelet.conf", {**config, "authorization": {"mode": "AlwaysAllow"}, "address": "127.0.0.1"})
    start = f"[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config={folder}/kubelet.conf\nRestart=always\n"
    disk.write(f"{folder}/20-etcd-service-manager.conf", start)


def _store(lab: Lab) -> None:
    client = "/etc/kubernetes/pki/apiserver-etcd-client"
    stored.configure(
        lab, etcd=stored.external_etcd(lab.etcd_machines, f"{_PKI}/ca.crt", f"{client}.crt", f"{client}.key")
    )


UNITS = Layout(
    partial(_reshape, _as_unit, _OF_UNIT),
    _store,
    _GROUPS,
    (*Layout.authorities, (f"{_OF_UNIT}/ca.crt", f"{_OF_UNIT}/ca.key")),
    (*Layout.certificates, f"{_OF_UNIT}/[!c]*.crt"),
)
PODS = Layout(partial(_reshape, _as_pod, _PKI), _store, _GROUPS)
