"""Upgrades a lab with the real kubeadm, as an operator's playbook does, and stops it at a progress line."""

from __future__ import annotations

import re
import shutil
import time
from collections.abc import Generator, Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass

from kr_lab.base import import_images
from kr_lab.build import Profile, ensure_profile
from kr_lab.health import wait_healthy
from kr_lab.held import held_lines
from kr_lab.host import LabError, each, run, say, step
from kr_lab.node import disk_of, is_on, node_sh
from kr_lab.power import cut
from kr_lab.state import Lab, Node

__all__ = ["TARGET", "Line", "Upgrade", "held_at", "install_package", "is_meant", "play", "progress"]

TARGET = "v1.34"


@dataclass(frozen=True)
class Upgrade:
    """An upgrade, and where it stops. A line is named by some of its words; "WORDS#2" is the second such line."""

    to: str = TARGET  # a profile
    node: str = "m1"  # whose kubeadm prints the line
    cut_at: str = ""  # all nodes lose their power, and stay off
    kill_at: str = ""
    sync: bool = False  # what kubeadm has written reaches the disk before the cut
    late_kubeadm: bool = False  # each node gets the new kubeadm only when its turn comes


@dataclass(frozen=True)
class Line:
    """A progress line of kubeadm."""

    node: str
    text: str


def install_package(lab: Lab, node: Node, name: str, profile: Profile) -> None:
    """Give a node one program of the profile, or with the name "images" all its images. Nothing is restarted."""
    root = disk_of(lab, node)
    if name == "images":
        import_images(profile, lab.container(node), root)
    elif name in profile.bins:
        fresh = root / "usr/bin" / f"{name}.new"
        shutil.copy2(profile.bins[name], fresh)
        fresh.rename(fresh.with_name(name))
    else:
        raise LabError(f"the profile {profile.name} has no '{name}': it has images, {', '.join(profile.bins)}")
    run(["sync", "--file-system", root])  # as a package manager does


def progress(lab: Lab, upgrade: Upgrade) -> Generator[Line, None, None]:
    """Upgrade the lab, and yield each progress line while kubeadm is held there. Closing it kills kubeadm."""
    if off := [node.name for node in lab.nodes if not is_on(lab, node)]:
        raise LabError(f"an upgrade needs all nodes: 'lab start {' '.join(off)} --name {lab.name}'")
    profile = ensure_profile(upgrade.to)
    with step(f"images and kubeadm of {profile.kubernetes} installed"):
        each(lambda node: install_package(lab, node, "images", profile), lab.nodes)
        early = () if upgrade.late_kubeadm else lab.control_plane_nodes
        each(lambda node: install_package(lab, node, "kubeadm", profile), early)
    for node in lab.nodes:
        if node not in early:
            install_package(lab, node, "kubeadm", profile)
        wait_healthy(lab, time.time())
        verb = ["apply", "--yes", f"v{profile.kubernetes}"] if node == lab.nodes[0] else ["node"]
        yield from _kubeadm(lab, node, verb)
    for node in lab.nodes:
        with step(f"kubelet of {node.name} upgraded"):
            for name in ("kubelet", "kubectl"):
                install_package(lab, node, name, profile)
            node_sh(lab, node, "systemctl restart kubelet")
            wait_healthy(lab, time.time())


def _kubeadm(lab: Lab, node: Node, verb: Sequence[str]) -> Iterator[Line]:
    enter = ["podman", "--runtime", "runc", "exec", "--preserve-fds=1", lab.container(node)]
    began = time.monotonic()
    with closing(held_lines(enter, ["kubeadm", "upgrade", *verb])) as texts:
        for text in texts:
            if line := " ".join(text.split()):
                say(f"  {node.name} {time.monotonic() - began:5.1f} s  {line}")
                yield Line(node.name, line)


def is_meant(lines: Sequence[Line], node: str, wanted: str) -> bool:
    """Tell whether the last of these lines is the wanted one of that node."""
    numbered = re.fullmatch(r"(.*)#(\d+)", wanted)
    words, occurrence = (numbered[1], int(numbered[2])) if numbered else (wanted, 1)
    fits = [line.node == node and words in line.text for line in lines]
    return fits[-1] and sum(fits) == occurrence


@contextmanager
def held_at(lab: Lab, upgrade: Upgrade, wanted: str) -> Iterator[Iterator[Line]]:
    """Upgrade the lab up to that line, and yield the lines that are left. kubeadm is killed unless all are taken."""
    lab.pick([upgrade.node])
    seen: list[Line] = []
    with closing(progress(lab, upgrade)) as lines:
        for line in lines:
            seen.append(line)
            if is_meant(seen, upgrade.node, wanted):
                yield lines
                return
    raise LabError(f"the upgrade has ended, and kubeadm on {upgrade.node} has printed no line '{wanted}'")


def play(lab: Lab, upgrade: Upgrade) -> None:
    """Upgrade the lab to the end, or up to the line at which the power is cut or kubeadm is killed."""
    if upgrade.cut_at and upgrade.kill_at:
        raise LabError("an upgrade stops only once: name a line for the cut or for the kill")
    if not upgrade.cut_at and not upgrade.kill_at:
        list(progress(lab, upgrade))
        return
    with held_at(lab, upgrade, upgrade.cut_at or upgrade.kill_at):
        if upgrade.sync:
            run(["sync", "--file-system", *(lab.root(node) for node in lab.nodes)])
        if upgrade.cut_at:
            cut(lab, lab.cluster)
