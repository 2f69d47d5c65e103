"""Add-ons for other layouts: metrics-server, the CSI driver, and an application with a volume on the last node."""

from __future__ import annotations

from kr_lab.layouts import storage, stored
from kr_lab.state import Lab

__all__ = ["store"]


def store(lab: Lab) -> None:
    """Install the add-ons, and wait until they are available. The pod network must work."""
    stored.import_image(
        lab, "metrics-server", "registry.k8s.io/kuberevive/metrics-server:0.8.1", ("metrics-server-0.8.1",)
    )
    stored.apply(lab, "metrics-server")
    storage.store(lab)
    stored.apply(lab, "ledger")
    stored.wait(lab, "-n", "bank", "rollout", "status", "deployment/ledger")
    stored.wait(lab, "wait", "apiservice/v1beta1.metrics.k8s.io", "--for=condition=Available")
