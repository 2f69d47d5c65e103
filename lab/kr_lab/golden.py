"""Golden clusters: made once by kubeadm, stopped, kept; every lab starts as a copy of one."""

from __future__ import annotations

import hashlib
import shutil
import time
from dataclasses import replace
from pathlib import Path

from kr_lab import podman, units
from kr_lab.base import base_key, ensure_base, tree_hash
from kr_lab.build import Profile
from kr_lab.cluster import create_cluster, init_documents
from kr_lab.health import wait_healthy
from kr_lab.host import LAB_DIR, each, step
from kr_lab.network import make_network, start_balancer
from kr_lab.node import boot, halt, personalise, wait_booted
from kr_lab.state import Lab, all_labs
from kr_lab.store import STORE, attach, clone, detach
from kr_lab.virtual_disk import make_virtual
from kr_lab.workload import apply_workload

__all__ = ["all_indexes", "copy_golden", "golden_indexes", "has_golden", "make_golden", "vacant_indexes"]

_DAYS = 7
# Raise this number when the code builds a different cluster from the same configuration.
_RECIPE = 1


def _kind(lab: Lab) -> str:
    parts = (lab.profile, lab.encryption, lab.control_plane.replace("pods", ""), f"{lab.masters}m{lab.workers}w")
    return "-".join(word for word in parts if word)


def _family(profile: Profile, lab: Lab) -> str:
    """Return the cache key of the lab's golden clusters: their kind, and a hash of their inputs."""
    pattern = replace(lab, name="golden", kubectl="", index=0)
    reported = repr([init_documents(pattern, pattern.nodes[0], "", ""), _RECIPE])
    if lab.control_plane == "units":
        reported += units.RECIPE
    digest = hashlib.sha256(f"{base_key(profile)}|{reported}|{tree_hash(LAB_DIR / 'workload.yaml')}".encode())
    return f"{_kind(lab)}-{digest.hexdigest()[:12]}"


def _folder(profile: Profile, lab: Lab) -> Path:
    # The addresses are in the certificates, so each subnet has a golden cluster of its own.
    return STORE / "golden" / f"{_family(profile, lab)}-net{lab.index}"


def _fresh(folder: Path) -> bool:
    created = folder / "born"
    return created.exists() and time.time() - created.stat().st_mtime < _DAYS * 86400


def _indexes(family: str) -> list[int]:
    return sorted(int(path.name[-1]) for path in (STORE / "golden").glob(f"{family}-net?") if _fresh(path))


def all_indexes() -> list[int]:
    """Return the subnet number of each golden cluster that has not expired."""
    return _indexes("*")


def golden_indexes(profile: Profile, lab: Lab) -> list[int]:
    """Return the subnets that have a current golden cluster of the lab's kind."""
    return _indexes(_family(profile, lab))


def vacant_indexes(lab: Lab) -> list[int]:
    """Return the unused subnets with a golden cluster of the lab's kind. Only a hint: the cluster may be outdated."""
    return sorted(set(_indexes(f"{_kind(lab)}-*")) - {other.index for other in all_labs()})


def has_golden(profile: Profile, lab: Lab) -> bool:
    """Return whether the lab's subnet has a current golden cluster to copy."""
    return _fresh(_folder(profile, lab))


def make_golden(profile: Profile, lab: Lab) -> None:
    """Create the cluster in the lab's own place, stop it in good order and keep its disks."""
    base = ensure_base(profile)
    make_network(lab)
    start_balancer(lab)
    with step(f"{len(lab.nodes)} nodes booted"):
        for node in lab.nodes:
            clone(base, lab.disk(node))
            attach(lab.disk(node), lab.root(node))
            personalise(lab, node)
        each(lambda node: boot(lab, node), lab.nodes)
        each(lambda node: wait_booted(lab, node), lab.nodes)
    since = time.time()
    create_cluster(lab)
    if lab.control_plane == "units":
        units.convert(profile, lab)
    with step("workload running"):
        apply_workload(lab)
        wait_healthy(lab, since)
    with step("golden cluster stopped and kept"):
        # Stop the workers first, while the apiservers can still take their last updates.
        each(lambda node: halt(lab, node), [node for node in lab.nodes if node.role == "worker"])
        each(lambda node: halt(lab, node), [node for node in lab.nodes if node.role == "master"])
        podman.remove(lab.balancer)
        _keep(profile, lab)


def _keep(profile: Profile, lab: Lab) -> None:
    folder = _folder(profile, lab)
    family = _family(profile, lab)
    for old in (STORE / "golden").glob(f"{_kind(lab)}-*"):
        # Remove this subnet's old cluster, and outdated clusters of any subnet.
        if not old.name.startswith(family) or old.name.startswith(folder.name):
            shutil.rmtree(old)
    fresh = folder.with_name(folder.name + ".new")
    fresh.mkdir(parents=True)
    for node in lab.nodes:
        attach(lab.disk(node), lab.root(node))
        # Logs of the installation would confuse the reader of a fault's logs.
        shutil.rmtree(lab.root(node) / "var/log/journal")
        (lab.root(node) / "var/log/journal").mkdir()
        detach(lab.root(node))
        clone(lab.disk(node), fresh / f"{node.name}.ext4")
    shutil.copy2(lab.home / "kubeconfig", fresh / "kubeconfig")
    (fresh / "born").touch()
    fresh.rename(folder)


def copy_golden(profile: Profile, lab: Lab) -> None:
    """Give the lab disks that are copies of the golden ones."""
    folder = _folder(profile, lab)
    for node in lab.nodes:
        lab.disk(node).unlink(missing_ok=True)
        clone(folder / f"{node.name}.ext4", lab.disk(node))
    each(lambda node: make_virtual(lab, node, folder), lab.virtual_nodes)
    shutil.copy2(folder / "kubeconfig", lab.home / "kubeconfig")
