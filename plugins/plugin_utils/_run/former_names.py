"""Names of earlier releases and what has become of them (docs/compatibility.md).

Modules that are gone are in meta/runtime.yml, where Ansible looks for them.
"""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["CODES", "PART_OPTIONS", "FormerCode"]


@dataclass(frozen=True)
class FormerCode:
    """A finding code that no check reports any more, but that still selects findings."""

    # The severity that the finding had.
    severity: str
    successors: tuple[str, ...]


CODES = {
    "kubelet.serving_csr_strange": FormerCode("warning", ("kubelet.serving_csr_unexpected",)),
    # This code accompanied each finding whose repair stops the kubelet.
    "kubelet.restart_needed": FormerCode(
        "info",
        (
            "kubelet.checkpoint_broken",
            "kubelet.client_cert_empty",
            "kubelet.client_cert_expired",
            "kubelet.client_cert_near_expiry",
            "kubelet.client_cert_untrusted",
            "kubelet.config_missing",
            "kubelet.embedded_admin_credential",
            "kubelet.kubeconfig_missing",
        ),
    ),
}

# By module, the options that chose one part of its repair, or passed values from part to part. They cannot be ignored:
# a task that asks for a harmless part would run the whole repair.
PART_OPTIONS = {
    "encryption_config_sync": ("do",),
    "encryption_rewrite": ("do", "at"),
    "etcd_member_replace": ("do", "member_id", "initial_cluster"),
    "kubelet_credential": ("part", "csr", "cert", "now"),
    "kubelet_serving_approve": ("part", "seen", "again", "api", "did", "request"),
}
