"""Add-ons for other layouts: metrics-server, a CSI driver, and an application with a volume on the last node."""

from __future__ import annotations

from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR
from kr_lab.layouts import stored
from kr_lab.state import Lab

__all__ = ["store"]

_VERSIONS = {"csi": "1", "metrics-server": "0.8.1"}
_SECONDS = 420


def store(lab: Lab) -> None:
    """Install the objects of lab/addons, and wait until they are available. The pod network must work."""
    for image, version in _VERSIONS.items():
        stored.import_image(lab, image, f"registry.k8s.io/kuberevive/{image}:{version}", (f"{image}-{version}",))
    _apply(lab, "metrics-server")
    _apply(lab, "csi")
    # The driver comes first, because the kubelet backs off for up to two minutes after failed mounts.
    _wait(lab, "-n", "kube-system", "rollout", "status", "daemonset/csi-lab-node")
    _apply(lab, "ledger")
    _wait(lab, "-n", "bank", "rollout", "status", "deployment/ledger")
    _wait(lab, "wait", "apiservice/v1beta1.metrics.k8s.io", "--for=condition=Available")


def _apply(lab: Lab, name: str) -> None:
    objects = (LAB_DIR / "addons" / f"{name}.yaml").read_text(encoding="utf-8")
    kubectl(lab, "apply", "-f", "-", stdin=objects.replace("LAST_NODE", lab.nodes[-1].name), timeout=_SECONDS)


def _wait(lab: Lab, *arguments: str) -> None:
    kubectl(lab, *arguments, f"--timeout={_SECONDS}s", timeout=_SECONDS + 30)
