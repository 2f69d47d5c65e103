"""kubeadm with the CSI driver, and a shop that has a workload of each kind."""

from __future__ import annotations

import json

from kr_lab.build import Profile
from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR, LabError
from kr_lab.layouts import storage, stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.node import node_sh
from kr_lab.shop import judge
from kr_lab.state import Lab

__all__ = ["LAYOUT"]

_TOLERATIONS = [
    {"key": f"node.kubernetes.io/{state}", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 10}
    for state in ("unreachable", "not-ready")
]


def _reshape(profile: Profile, lab: Lab) -> None:
    storage.reshape(profile, lab)
    for node in lab.nodes:
        Disk(lab, node).own_boots()


def _store(lab: Lab) -> None:
    stored.import_image(lab, "shop", "registry.k8s.io/kuberevive/shop:1", ("shop-1", "busybox-1.35"))
    patch = json.dumps({"spec": {"template": {"spec": {"tolerations": _TOLERATIONS}}}})
    kubectl(lab, "-n", "shop", "patch", "deployment", "web", "-p", patch)
    storage.store(lab)
    kubectl(lab, "label", "node", lab.nodes[lab.masters if lab.workers else 0].name, "rack=one")
    stored.apply(lab, "shop")
    version = "v1" if int(lab.kubernetes.split(".")[1]) >= 21 else "v1beta1"
    report = (LAB_DIR / "addons/shop-report.yaml").read_text(encoding="utf-8")
    kubectl(lab, "apply", "-f", "-", stdin=report.replace("batch/v1", f"batch/{version}"))
    if down := judge(lab, 420).down:
        raise LabError(f"the shop of lab '{lab.name}' does not serve: {'; '.join(down)}")
    for node in lab.nodes:  # or the first power cut would tear the new images
        node_sh(lab, node, "sync -f /")


LAYOUT = Layout(_reshape, _store, needs_services=True)
