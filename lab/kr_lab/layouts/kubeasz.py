"""kubeasz: systemd units instead of kubeadm and static pods, a single CA, and a load balancer on each node."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

import yaml

from kr_lab.build import CONTROL_PLANE, Profile
from kr_lab.cluster import kubectl
from kr_lab.layouts.authority import Authority
from kr_lab.layouts.disk import Disk, balancer_config, with_flags
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab
from kr_lab.units import flags_on_the_node

__all__ = ["LAYOUT"]

_BIN, _CONF, _SSL = "/opt/kube/bin", "/etc/kubernetes", "/etc/kubernetes/ssl"
_CA, _CA_KEY = f"{_SSL}/ca.pem", f"{_SSL}/ca-key.pem"
_LOCAL = "https://127.0.0.1:6443"
_ADMIN = "/root/.kube/config"
_YEARS = 50
_SERVICE = ("10.96.0.1", "kubernetes", "kubernetes.default", "kubernetes.default.svc")


def _reshape(profile: Profile, lab: Lab) -> None:
    ca = Authority.read(Disk(lab, lab.nodes[0]), "/etc/kubernetes/pki/ca").lasting(100)
    admin = ca.issue("CN=admin,O=system:masters", _YEARS)
    text = yaml.safe_dump(ca.kubeconfig(admin, f"https://{lab.balancer_ip}:6443"))
    (lab.home / "kubeconfig").write_text(text, encoding="utf-8")
    for node in lab.nodes:
        disk = Disk(lab, node)
        names = CONTROL_PLANE if node.role == "master" else ()
        flags = {name: flags_on_the_node(disk.read(f"{_CONF}/manifests/{name}.yaml")) for name in names}
        disk.sh(f"rm -rf {_CONF} /var/lib/kubelet/pki /var/lib/kubelet/kubeadm-flags.env /var/log/pods/*")
        disk.write(_CA, ca.cert)
        disk.write(_ADMIN, ca.kubeconfig(admin, _LOCAL), 0o400)
        _node(profile, disk, ca)
        if flags:
            disk.write(_CA_KEY, ca.key, 0o600)
            programs = (*profile.control_plane.values(), profile.bins["etcdctl"], profile.bins["etcdutl"])
            disk.programs(_BIN, programs)
            _etcd(disk, ca)
            _apiserver(disk, ca, flags["kube-apiserver"])
            _controllers(disk, ca, flags)
        disk.tell_tests(
            PATH=f"$PATH:{_BIN}",
            ADMIN=_ADMIN,
            API_CERT=f"{_SSL}/kubernetes.pem",
            ETCD_CA=_CA,
            ETCD_CERT=f"{_SSL}/etcd.pem",
            ETCD_KEY=f"{_SSL}/etcd-key.pem",
            KUBELET_LOGIN=f"{_CONF}/kubelet.kubeconfig",
        )


def _unit(disk: Disk, name: str, flags: Iterable[str], *more: str) -> None:
    disk.unit(name, *more, " \\\n  ".join((f"ExecStart={_BIN}/{name}", *flags)))


def _pair(disk: Disk, ca: Authority, stem: str, subject: str, hosts: Iterable[str] = ()) -> tuple[str, str]:
    paths = f"{_SSL}/{stem}.pem", f"{_SSL}/{stem}-key.pem"
    ca.issue(subject, _YEARS, hosts).write(disk, *paths)
    return paths


def _login(disk: Disk, ca: Authority, name: str, subject: str) -> str:
    disk.write(f"{_CONF}/{name}.kubeconfig", ca.kubeconfig(ca.issue(subject, _YEARS), _LOCAL), 0o600)
    return f"{_CONF}/{name}.kubeconfig"


def _node(profile: Profile, disk: Disk, ca: Authority) -> None:
    name, runtime = disk.node.name, f"{_BIN}/containerd-bin"
    disk.sh(f"""
        mkdir -p {runtime} && cd /usr/bin && mv containerd* ctr {runtime} && mv kubelet kubectl {_BIN} && rm kubeadm
        systemctl -q disable kubelet containerd
        cd /usr/lib/systemd/system && rm -r kubelet.service* && mv containerd.service /etc/systemd/system
        sed -i 's#^ExecStart=.*#Environment="PATH={runtime}:/usr/sbin:/usr/bin"\\nExecStart={runtime}/containerd#' \\
            /etc/systemd/system/containerd.service
        systemctl -q enable containerd
    """)
    disk.write("/etc/kube-lb/conf/kube-lb.conf", balancer_config(disk.lab))
    disk.unit("kube-lb", f"ExecStart={disk.balancer()} -db -f /etc/kube-lb/conf/kube-lb.conf")
    subject = f"CN=system:node:{name},O=system:nodes"
    cert, key = _pair(disk, ca, "kubelet", subject, ("127.0.0.1", disk.node.ip, name))
    disk.substitute("/var/lib/kubelet/config.yaml", "/etc/kubernetes/pki/ca.crt", _CA)
    config = disk.document("/var/lib/kubelet/config.yaml") | {"tlsCertFile": cert, "tlsPrivateKeyFile": key}
    del config["staticPodPath"], config["rotateCertificates"]
    disk.write("/var/lib/kubelet/config.yaml", config)
    flags = (
        "--config=/var/lib/kubelet/config.yaml",
        "--container-runtime-endpoint=unix:///run/containerd/containerd.sock",
    )
    _unit(
        disk, "kubelet", (*flags, f"--hostname-override={name}", f"--kubeconfig={_login(disk, ca, 'kubelet', subject)}")
    )
    disk.programs(_BIN, [profile.bins["kubelet"].with_name("kube-proxy")])
    login = _login(disk, ca, "kube-proxy", "CN=system:kube-proxy")
    _unit(disk, "kube-proxy", (f"--kubeconfig={login}", f"--hostname-override={name}", "--conntrack-max-per-core=0"))


def _etcd(disk: Disk, ca: Authority) -> None:
    members, ip = [node.ip for node in disk.lab.control_plane_nodes], disk.node.ip
    cert, key = _pair(disk, ca, "etcd", "CN=etcd", (*members, "127.0.0.1"))
    tls = {"cert-file": cert, "key-file": key, "trusted-ca-file": _CA}
    flags = {
        "name": f"etcd-{ip}",
        **{f"{side}{name}": path for side in ("", "peer-") for name, path in tls.items()},
        **dict.fromkeys(("initial-advertise-peer-urls", "listen-peer-urls"), f"https://{ip}:2380"),
        "listen-client-urls": f"https://{ip}:2379,http://127.0.0.1:2379",
        "advertise-client-urls": f"https://{ip}:2379",
        "initial-cluster-token": "etcd-cluster-0",
        "initial-cluster": ",".join(f"etcd-{each}=https://{each}:2380" for each in members),
        "initial-cluster-state": "new",
        "data-dir": "/var/lib/etcd",
        "wal-dir": "",
    }
    _unit(disk, "etcd", with_flags((), flags), "Type=notify")


def _apiserver(disk: Disk, ca: Authority, flags: list[str]) -> None:
    addresses = [node.ip for node in disk.lab.control_plane_nodes]
    hosts = ("127.0.0.1", disk.lab.balancer_ip, *addresses, *_SERVICE)
    cert, key = _pair(disk, ca, "kubernetes", "CN=kubernetes,O=k8s", hosts)
    proxy_cert, proxy_key = _pair(disk, ca, "aggregator-proxy", "CN=aggregator,O=k8s")
    changes = {
        **dict.fromkeys(("tls-cert-file", "etcd-certfile", "kubelet-client-certificate"), cert),
        **dict.fromkeys(("tls-private-key-file", "etcd-keyfile", "kubelet-client-key"), key),
        **dict.fromkeys(("client-ca-file", "etcd-cafile", "requestheader-client-ca-file"), _CA),
        "service-account-key-file": _CA,
        "service-account-signing-key-file": _CA_KEY,
        "proxy-client-cert-file": proxy_cert,
        "proxy-client-key-file": proxy_key,
        "requestheader-allowed-names": "aggregator",
        "etcd-servers": ",".join(f"https://{each}:2379" for each in addresses),
        "bind-address": disk.node.ip,
        "anonymous-auth": "false",
    }
    unused = dict.fromkeys(("advertise-address", "enable-bootstrap-token-auth"))
    _unit(disk, "kube-apiserver", with_flags(flags, {**changes, **unused}))


def _controllers(disk: Disk, ca: Authority, flags: Mapping[str, list[str]]) -> None:
    signing: dict[str, str | None] = {
        **dict.fromkeys(("cluster-signing-cert-file", "root-ca-file"), _CA),
        **dict.fromkeys(("cluster-signing-key-file", "service-account-private-key-file"), _CA_KEY),
        **dict.fromkeys(("client-ca-file", "requestheader-client-ca-file", "controllers")),
    }
    for name, own in (("kube-controller-manager", signing), ("kube-scheduler", {})):
        login = _login(disk, ca, name, f"CN=system:{name},O=system:{name}")
        logins = dict.fromkeys(("kubeconfig", "authentication-kubeconfig", "authorization-kubeconfig"), login)
        _unit(disk, name, with_flags(flags[name], {**own, **logins}))


def _store(lab: Lab) -> None:
    """Delete kubeadm's objects from the cluster, and give the API server's user access to the kubelets."""
    kinds = "clusterroles,clusterrolebindings,roles,rolebindings,configmaps,daemonsets,serviceaccounts,secrets"
    own = (
        "kubeadm:",
        "kubeadm-config",
        "kubelet-config",
        "cluster-info",
        "kube-proxy",
        "bootstrap-token-",
        "kubeadm-certs",
    )
    for space in ("kube-public", "kube-system"):
        names = kubectl(lab, "-n", space, "get", kinds, "-o", "name").split()
        kubectl(
            lab,
            "-n",
            space,
            "delete",
            "--ignore-not-found",
            *(name for name in names if name.partition("/")[2].startswith(own)),
        )
    role = "--clusterrole=system:kubelet-api-admin"
    kubectl(lab, "create", "clusterrolebinding", "kubernetes-crb", role, "--user=kubernetes")


LAYOUT = Layout(
    _reshape,
    _store,
    {"etcd": ("master",), "kube_master": ("master",), "kube_node": ("worker",)},
    ((_CA, _CA_KEY),),
    (
        *(f"{_SSL}/{name}.pem" for name in ("kubernetes", "etcd", "aggregator-proxy")),
        f"{_CONF}/kube-[cs]*.kubeconfig",
    ),
    f"{_CONF}/kubelet.kubeconfig",
)
