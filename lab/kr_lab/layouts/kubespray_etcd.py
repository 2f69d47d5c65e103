"""etcd as Kubespray and KubeKey run it: a unit with /etc/etcd.env and a PKI of its own."""

from __future__ import annotations

from typing import Any

from kr_lab.build import Profile
from kr_lab.layouts import stored
from kr_lab.layouts.authority import Authority, Pair
from kr_lab.layouts.disk import Disk, with_flags
from kr_lab.state import Lab

__all__ = ["AUTHORITY", "CERTIFICATES", "etcd_as_units", "etcd_setting"]

_ETCD, _MANIFESTS = "/etc/ssl/etcd/ssl", "/etc/kubernetes/manifests"
AUTHORITY, CERTIFICATES = (f"{_ETCD}/ca.pem", f"{_ETCD}/ca-key.pem"), f"{_ETCD}/*-m?.pem"
_CLIENT = (f"{_ETCD}/ca.pem", f"{_ETCD}/node-m1.pem", f"{_ETCD}/node-m1-key.pem")  # of all API servers
_SERVICE_NAMES = ("etcd", "etcd.kube-system", "etcd.kube-system.svc", "etcd.kube-system.svc.cluster.local")
# Booleans come in both spellings. etcd only warns of a variable that its version no longer knows, such as ETCD_PROXY.
_DEFAULTS = """
    DATA_DIR=/var/lib/etcd INITIAL_CLUSTER_STATE=existing INITIAL_CLUSTER_TOKEN=k8s_etcd PROXY=off
    ELECTION_TIMEOUT=5000 HEARTBEAT_INTERVAL=250 METRICS=basic LOG_LEVEL=info
    AUTO_COMPACTION_RETENTION=8 SNAPSHOT_COUNT=100000 MAX_SNAPSHOTS=5 MAX_WALS=5
    QUOTA_BACKEND_BYTES=2147483648 MAX_REQUEST_BYTES=1572864 CLIENT_CERT_AUTH=true PEER_CLIENT_CERT_AUTH=True
    EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s
"""


def etcd_as_units(profile: Profile, lab: Lab) -> None:
    """Turn the masters' etcd into units with /etc/etcd.env and a separate PKI."""
    ca = Authority.read(Disk(lab, lab.nodes[0]), "/etc/kubernetes/pki/etcd/ca").lasting(100)
    hosts = ["localhost", "127.0.0.1", "0::1", *_SERVICE_NAMES]
    hosts += (word for node in lab.control_plane_nodes for word in (node.name, node.ip))
    names = [f"{use}-{node.name}" for use in ("member", "admin", "node") for node in lab.control_plane_nodes]
    pairs = {"ca": ca, **{name: ca.issue(f"CN=etcd-{name}", 100, hosts) for name in names}}
    for disk in (Disk(lab, node) for node in lab.control_plane_nodes):
        _etcd(profile, disk, pairs)
        _etcd_client(disk)


def etcd_setting(lab: Lab) -> dict[str, Any]:
    """Return ClusterConfiguration.etcd for the etcd units."""
    return stored.external_etcd(lab.control_plane_nodes, *_CLIENT)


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
        "# The member",
        f"ETCD_NAME=etcd{name[1:]}",
        f"ETCD_INITIAL_CLUSTER={','.join(members)}",
        *(f"ETCD_{urls}_URLS=https://{ip}:2380" for urls in ("LISTEN_PEER", "INITIAL_ADVERTISE_PEER")),
        f"ETCD_ADVERTISE_CLIENT_URLS=https://{ip}:2379",
        f"ETCD_LISTEN_CLIENT_URLS=https://{ip}:2379,https://127.0.0.1:2379",
        *(f"ETCD_{setting}" for setting in _DEFAULTS.split()),
        *(f"ETCD_{side}{key}={_ETCD}/{stem}.pem" for side in ("", "PEER_") for key, stem in tls.items()),
        *("", "# For etcdctl", "ETCDCTL_ENDPOINTS=https://127.0.0.1:2379"),
        *(f"ETCDCTL_{key}={_ETCD}/{stem}.pem" for key, stem in client.items()),
    ]
    disk.write("/etc/etcd.env", "".join(f"{line}\n" for line in lines), 0o640)
    start = ("EnvironmentFile=/etc/etcd.env", "ExecStart=/usr/local/bin/etcd")
    disk.unit("etcd", "Type=notify", "User=root", *start, "NotifyAccess=all", "LimitNOFILE=40000")
    disk.substitute("/etc/systemd/system/etcd.service", "RestartSec=.*", "RestartSec=10s")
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
