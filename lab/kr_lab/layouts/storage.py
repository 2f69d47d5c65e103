"""Storage that all nodes share, and the CSI driver that attaches its volumes."""

from __future__ import annotations

from kr_lab.build import Profile
from kr_lab.host import LAB_DIR
from kr_lab.layouts import stored
from kr_lab.layouts.disk import Disk
from kr_lab.state import Lab
from kr_lab.store import attach, new_disk

__all__ = ["reshape", "store"]

_UNIT = "etc/systemd/system/shared-mounts.service"


def reshape(profile: Profile, lab: Lab) -> None:
    """Create the storage, and let the driver's mounts reach the kubelets.

    The host mounts the disk once, and each node gets a bind mount of it. So no power cut of a node damages it.
    """
    image = lab.disks / "san.ext4"
    with new_disk(image, lab.san):
        for folder in ("volumes", "attached", "deleted"):
            (lab.san / folder).mkdir()
    attach(image, lab.san)
    for node in lab.nodes:
        disk = Disk(lab, node)
        disk.write(f"/{_UNIT}", (LAB_DIR / "node/modern" / _UNIT).read_text(encoding="utf-8"))
        disk.sh("systemctl -q enable shared-mounts")


def store(lab: Lab) -> None:
    """Install the driver, and wait for it: after failed mounts, the kubelet backs off for up to two minutes."""
    stored.import_image(lab, "csi", "registry.k8s.io/kuberevive/csi:1", ("csi-1",))
    stored.apply(lab, "csi")
    stored.wait_for_daemonset(lab, "csi-lab-node")
