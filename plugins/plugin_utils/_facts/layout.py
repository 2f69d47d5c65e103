"""Where the installer of a node has put what repairs need. The defaults are kubeadm's."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["Layout"]


@dataclass(frozen=True)
class Layout:
    """Certificates and their CAs are in PkiFacts."""

    conf_dir: str = "/etc/kubernetes"
    other_admin_conf: str = ""  # the administrator's kubeconfig, if there is no admin.conf

    @property
    def admin_conf(self) -> str:
        """The administrator's kubeconfig."""
        return self.other_admin_conf or f"{self.conf_dir}/admin.conf"

    @property
    def admin_confs(self) -> list[str]:
        """All that are tried, in this order."""
        return [self.admin_conf, f"{self.conf_dir}/super-admin.conf"]
