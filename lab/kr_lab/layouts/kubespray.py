"""Kubespray: kubeadm with other paths, etcd as a unit with a PKI of its own, and a load balancer on each worker."""

from __future__ import annotations

from typing import Any

from kr_lab.build import Profile
from kr_lab.layouts import stored
from kr_lab.layouts.authority import Authority, Pair
from kr_lab.layouts.disk import Disk, local_balancer, with_flags
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab

__all__ = ["LAYOUT", "etcd_as_units", "etcd_setting"]

_SSL, _ETCD = "/etc/kubernetes/ssl", "/etc/ssl/etcd/ssl"
_MANIFESTS = "/etc/kubernetes/manifests"
_CLIENT = (f"{_ETCD}/ca.pem", f"{_ETCD}/node-m1.pem", f"{_ETCD}/node-m1-key.pem")  # of all API servers
_SERVER = r"server: https://\S+"


def _reshape(profile: Profile, lab: Lab) -> None:
    for node in lab.nodes:
        disk = Disk(lab, node)
        _kubelet(disk)
        if node.role == "master":
            _control_plane(disk)
        else:
            local_balancer(disk, "nginx-proxy", "127.0.0.1")
            disk.substitute("/etc/kubernetes/kubelet.conf", _SERVER, "server: https://localhost:6443")
    etcd_as_units(profile, lab)


def etcd_as_units(profile: Profile, lab: Lab) -> None:
    """Turn the masters' etcd into units with /etc/etcd.env and a separate PKI. KubeKey does the same."""
    ca = Authority.read(Disk(lab, lab.nodes[0]), "/etc/kubernetes/pki/etcd/ca").lasting(100)
    hosts = ["localhost", "127.0.0.1", *(word for node in lab.control_plane_nodes for word in (node.name, node.ip))]
    names = [f"{use}-{node.name}" for use in ("member", "admin", "node") for node in lab.control_plane_nodes]
    pairs = {"ca": ca, **{name: ca.issue(f"CN=etcd-{name}", 100, hosts) for name in names}}
    for disk in (Disk(lab, node) for node in lab.control_plane_nodes):
        _etcd(profile, disk, pairs)
        _etcd_client(disk)


def etcd_setting(lab: Lab) -> dict[str, Any]:
    """Return ClusterConfiguration.etcd for the etcd units."""
    return stored.external_etcd(lab.control_plane_nodes, *_CLIENT)


def _kubelet(disk: Disk) -> None:
    """Set up the kubelet as Kubespray does. kubeadm's config.yaml and kubeadm-flags.env stay, unused."""
    disk.sh("""
        useradd -r -M kube
        cd /usr/bin && mv kubeadm kubelet kubectl /usr/local/bin
        cd /etc/kubernetes && mv pki ssl && ln -s /etc/kubernetes/ssl pki && mkdir -p manifests \
&& chown kube . manifests
        systemctl -q disable kubelet
        rm -r /usr/lib/systemd/system/kubelet.service*
    """)
    disk.substitute("/var/lib/kubelet/config.yaml", "/etc/kubernetes/pki", _SSL)
    config = disk.document("/var/lib/kubelet/config.yaml") | {"address": disk.node.ip}
    config["containerRuntimeEndpoint"] = "unix:///var/run/containerd/containerd.sock"
    disk.write("/etc/kubernetes/kubelet-config.yaml", config, 0o600)
    files = ("bootstrap-kubeconfig=%s/bootstrap-kubelet.conf", "config=%s/kubelet-config.yaml")
    flags = " \\\n".join(f"--{each % '/etc/kubernetes'}" for each in (*files, "kubeconfig=%s/kubelet.conf"))
    own = f'KUBELET_ADDRESS="--node-ip={disk.node.ip}"\nKUBELET_HOSTNAME="--hostname-override={disk.node.name}"\n'
    disk.write("/etc/kubernetes/kubelet.env", f'{own}KUBELET_ARGS="{flags}"\n', 0o600)
    start = "ExecStart=/usr/local/bin/kubelet \\\n  $KUBELET_ADDRESS \\\n  $KUBELET_HOSTNAME \\\n  $KUBELET_ARGS"
    disk.unit("kubelet", "EnvironmentFile=-/etc/kubernetes/kubelet.env", start)


def _etcd(profile: Profile, disk: Disk, pairs: dict[str, Pair]) -> None:
    """Set up one etcd unit. Every member gets the certificates and keys of all members, and the CA key."""
    name, ip = disk.node.name, disk.node.ip
    for stem, pair in pairs.items():
        pair.write(disk, f"{_ETCD}/{stem}.pem", f"{_ETCD}/{stem}-key.pem")
    disk.sh(f"useradd -r -M etcd; chown -R etcd:root {_ETCD}; chmod 700 {_ETCD}; chmod 640 {_ETCD}/*")
    disk.sh(f"rm -r {_MANIFESTS}/etcd.yaml /etc/kubernetes/pki/*etcd* /var/log/pods/*_etcd-*")
    disk.programs("/usr/local/bin", [profile.control_plane["etcd"], profile.bins["etcdctl"], profile.bins["etcdutl"]])
    tls = {"TRUSTED_CA_FILE": "ca", "CERT_FILE": f"member-{name}", "KEY_FILE": f"member-{name}-key"}
    client = {"CACERT": "ca", "KEY": f"admin-{name}-key", "CERT": f"admin-{name}"}
    members = (f"etcd{node.name[1:]}=https://{node.ip}:2380" for node in disk.lab.control_plane_nodes)
    lines = [
        *(f"ETCD_NAME=etcd{name[1:]}", "ETCD_DATA_DIR=/var/lib/etcd", "ETCD_INITIAL_CLUSTER_STATE=existing"),
        *("ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd", f"ETCD_INITIAL_CLUSTER={','.join(members)}"),
        *(f"ETCD_{urls}_URLS=https://{ip}:2380" for urls in ("LISTEN_PEER", "INITIAL_ADVERTISE_PEER")),
        f"ETCD_ADVERTISE_CLIENT_URLS=https://{ip}:2379",
        f"ETCD_LISTEN_CLIENT_URLS=https://{ip}:2379,https://127.0.0.1:2379",
        *("ETCD_ELECTION_TIMEOUT=5000", "ETCD_HEARTBEAT_INTERVAL=250", "ETCD_AUTO_COMPACTION_RETENTION=8"),
        *(f"ETCD_{side}CLIENT_CERT_AUTH=true" for side in ("", "PEER_")),
        *(f"ETCD_{side}{key}={_ETCD}/{stem}.pem" for side in ("", "PEER_") for key, stem in tls.items()),
        *(f"ETCDCTL_{key}={_ETCD}/{stem}.pem" for key, stem in client.items()),
    ]
    disk.write("/etc/etcd.env", "".join(f"{line}\n" for line in lines), 0o640)
    disk.unit("etcd", "Type=notify", "User=root", "EnvironmentFile=-/etc/etcd.env", "ExecStart=/usr/local/bin/etcd")
    own = f"{_ETCD}/member-{name}"
    disk.tell_tests(ETCD_CA=_CLIENT[0], ETCD_CERT=f"{own}.pem", ETCD_KEY=f"{own}-key.pem")


def _etcd_client(disk: Disk) -> None:
    pod = disk.document(f"{_MANIFESTS}/kube-apiserver.yaml")
    container = pod["spec"]["containers"][0]
    changes = dict(zip(("etcd-cafile", "etcd-certfile", "etcd-keyfile"), _CLIENT, strict=True))
    changes["etcd-servers"] = ",".join(f"https://{node.ip}:2379" for node in disk.lab.control_plane_nodes)
    container["command"][1:] = with_flags(container["command"][1:], changes | {"bind-address": "::"})
    container["volumeMounts"].append({"mountPath": _ETCD, "name": "etcd-certs-0", "readOnly": True})
    pod["spec"]["volumes"].append({"hostPath": {"path": _ETCD, "type": "DirectoryOrCreate"}, "name": "etcd-certs-0"})
    disk.write(f"{_MANIFESTS}/kube-apiserver.yaml", pod, 0o600)


def _control_plane(disk: Disk) -> None:
    for name in ("apiserver", "controller-manager", "scheduler"):
        disk.substitute(f"{_MANIFESTS}/kube-{name}.yaml", "/etc/kubernetes/pki", _SSL)
    for name in ("admin", "kubelet", "controller-manager", "scheduler"):
        disk.substitute(f"/etc/kubernetes/{name}.conf", _SERVER, "server: https://127.0.0.1:6443")
    disk.write("/root/.kube/config", disk.read("/etc/kubernetes/admin.conf"), 0o600)


def _store(lab: Lab) -> None:
    first = f"{lab.nodes[0].ip}:6443"
    etcd = etcd_setting(lab)
    stored.configure(lab, certificatesDir=_SSL, controlPlaneEndpoint=first, dns={"disabled": True}, etcd=etcd)
    stored.substitute(lab, "kube-system", "kubelet-config", "/etc/kubernetes/pki", _SSL)
    stored.substitute(lab, "kube-system", "kube-proxy", _SERVER, "server: https://127.0.0.1:6443")
    stored.substitute(lab, "kube-public", "cluster-info", _SERVER, f"server: https://{first}")


LAYOUT = Layout(
    _reshape,
    _store,
    {"kube_control_plane": ("master",), "etcd": ("master",), "kube_node": ("master", "worker")},
    (
        *((f"{_SSL}/{name}.crt", f"{_SSL}/{name}.key") for name in ("ca", "front-proxy-ca")),
        (f"{_ETCD}/ca.pem", f"{_ETCD}/ca-key.pem"),
    ),
    (*Layout.certificates, f"{_ETCD}/*-m?.pem"),
)
