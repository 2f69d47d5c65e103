"""Where the installer of a node has put what repairs need. The defaults are kubeadm's."""

from __future__ import annotations

from dataclasses import dataclass

from .pki.certificates import Cert

__all__ = ["Layout"]

_PAIRS = {
    "apiserver": "apiserver.crt",
    "apiserver-etcd-client": "apiserver-etcd-client.crt",
    "apiserver-kubelet-client": "apiserver-kubelet-client.crt",
    "front-proxy-client": "front-proxy-client.crt",
    "etcd-server": "etcd/server.crt",
    "etcd-peer": "etcd/peer.crt",
    "etcd-healthcheck-client": "etcd/healthcheck-client.crt",
}


@dataclass(frozen=True)
class Layout:
    """The locations of one node's kubeconfigs, manifests and certificates."""

    conf_dir: str = "/etc/kubernetes"
    # The administrator's kubeconfig, if there is no admin.conf.
    other_admin_conf: str = ""
    pki_dir: str = "/etc/kubernetes/pki"
    # Each certificate has its purpose, file, key and CA. Who can sign for a CA depends on other nodes: see signers.py.
    certificates: tuple[Cert, ...] = ()

    @property
    def manifests_dir(self) -> str:
        """Return the static pod directory to assume if the kubelet names none."""
        return f"{self.conf_dir}/manifests"

    @property
    def kubelet_conf(self) -> str:
        """Return the kubeconfig path to assume if the kubelet names none."""
        return f"{self.conf_dir}/kubelet.conf"

    @property
    def kubeadm_admin_conf(self) -> str:
        """Return the path at which kubeadm writes admin.conf, whether or not the file exists."""
        return f"{self.conf_dir}/admin.conf"

    @property
    def admin_conf(self) -> str:
        """Return the path of the administrator's kubeconfig."""
        return self.other_admin_conf or self.kubeadm_admin_conf

    @property
    def admin_confs(self) -> list[str]:
        """Return the paths of the administrator's kubeconfigs, in the order in which to try them."""
        return [self.admin_conf, f"{self.conf_dir}/super-admin.conf"]

    @property
    def has_default_paths(self) -> bool:
        """Tell whether all certificates and kubeconfigs are at kubeadm's default paths."""
        usual = Layout()
        paths = {("pair", name): f"{usual.pki_dir}/{file}" for name, file in _PAIRS.items()}
        paths |= {("kubeconfig", cert.name): f"{usual.conf_dir}/{cert.name}" for cert in self.certificates}
        own = (cert for cert in self.certificates if cert.kind in ("pair", "kubeconfig"))
        is_usual = (self.conf_dir, self.pki_dir) == (usual.conf_dir, usual.pki_dir)
        return is_usual and all(cert.path == paths.get((cert.kind, cert.name)) for cert in own)
