"""Turns the disk of a golden node into that of a virtual machine."""

from __future__ import annotations

import shutil
from pathlib import Path

from kr_lab import qemu
from kr_lab.base import tree_hash
from kr_lab.host import LAB_DIR, LabError, run, step
from kr_lab.layouts import LAYOUTS
from kr_lab.node import inside
from kr_lab.state import Lab, Node
from kr_lab.store import attach, clone, detach

__all__ = ["check_virtual", "make_virtual"]

_LAYER = LAB_DIR / "node" / "virtual"
# apt finds Debian's packages as the host does. No service may start in the chroot.
_CHROOT = """
mount -t proc proc "$1/proc"; mount --rbind /dev "$1/dev"; mount -t tmpfs run "$1/run"
mount --bind /etc/resolv.conf "$1/etc/resolv.conf"; mount --bind /etc/hosts "$1/etc/hosts"
printf '#!/bin/sh\\nexit 101\\n' >"$1/usr/sbin/policy-rc.d"; chmod +x "$1/usr/sbin/policy-rc.d"
chroot "$1" /usr/local/lib/lab/virtual.sh
rm "$1/usr/sbin/policy-rc.d"
"""
_NETWORK = """\
[Match]
Name=eth0

[Network]
Address={address}/24
Gateway={gateway}
DNS={gateway}
LLMNR=no
IPv6AcceptRA=no
"""


def check_virtual(lab: Lab) -> None:
    """Raise LabError if the wanted nodes cannot be virtual machines."""
    names = [node.name for node in lab.nodes]
    if unknown := [name for name in lab.virtual.split() if name not in names]:
        raise LabError(f"--vm {' '.join(unknown)}: the nodes of this lab are {', '.join(names)}")
    if lab.virtual and (lab.runtime != "containerd" or lab.profile == "modern"):
        raise LabError("--vm needs a profile with containerd on Debian 12, such as v1.31")
    if lab.virtual and not LAYOUTS[lab.layout].virtual:
        able = [name for name, layout in LAYOUTS.items() if layout.virtual]
        raise LabError(f"--vm needs the layout {' or '.join(able)}")
    if lab.layout == "ipvs" and not lab.virtual:
        raise LabError("the layout ipvs needs a node with a kernel of its own: add --vm w1")
    if lab.virtual and not shutil.which(qemu.PROGRAM):
        raise LabError("--vm needs QEMU: run 'lab/setup-host.sh --vm'")


def make_virtual(lab: Lab, node: Node, golden: Path) -> None:
    """Replace the node's fresh copy by a disk that boots. That disk is kept in the folder of the golden cluster."""
    kept = golden / f"{node.name}.virtual-{tree_hash(_LAYER)[:12]}.ext4"
    if not kept.exists():
        with step(f"kernel and services of a virtual machine installed on {node.name}"):
            _install(lab, node)
        for old in golden.glob(f"{node.name}.virtual-*"):
            old.unlink()
        clone(lab.disk(node), kept.with_suffix(".new"))
        kept.with_suffix(".new").rename(kept)
    clone(kept, lab.disk(node))
    attach(lab.disk(node), lab.root(node))
    for name in ("vmlinuz", "initrd.img"):
        shutil.copyfile(inside(lab.root(node), name), qemu.boot_file(lab, node, name))


def _install(lab: Lab, node: Node) -> None:
    root = lab.root(node)
    attach(lab.disk(node), root)
    try:
        shutil.copytree(_LAYER, root, dirs_exist_ok=True)
        network = _NETWORK.format(address=node.ip, gateway=lab.gateway)
        (root / "etc/systemd/network/10-lab.network").write_text(network, encoding="utf-8")
        run(["unshare", "--mount", "--pid", "--fork", "sh", "-ec", _CHROOT, "sh", root], timeout=1800)
        run(["sync", "--file-system", root])  # the disk is copied next, even if something still holds its mount
    finally:
        detach(root)
