"""Bringing a lab up and taking it down, also after a crash."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from kr_lab import faults, podman, qemu
from kr_lab.base import prepare_base
from kr_lab.build import ensure_profile
from kr_lab.cuts import copy_cut, kept_cuts, subnet_of_cuts
from kr_lab.encryption import check_provider
from kr_lab.golden import all_indexes, copy_golden, golden_indexes, has_golden, make_golden
from kr_lab.health import wait_healthy, wait_working
from kr_lab.host import (
    RUN,
    LabError,
    each,
    lock,
    raise_inotify_limit,
    remove_tree,
    restore_inotify_limit,
    run,
    say,
    step,
)
from kr_lab.inventory import inventory, write_known_hosts
from kr_lab.layouts import layout_of
from kr_lab.network import free_index, remove_network
from kr_lab.power import close_ssh, start
from kr_lab.recipes import load_plan
from kr_lab.state import Lab, all_labs, check_name, load
from kr_lab.store import STORE, attach, close_store, is_mounted, open_store
from kr_lab.units import check_control_plane
from kr_lab.virtual_disk import check_virtual

__all__ = ["down", "down_all", "down_by_name", "up", "up_from_cut"]


def up(
    name: str,
    profile_name: str,
    masters: int,
    workers: int,
    encryption: str = "",
    control_plane: str = "pods",
    layout: str = "kubeadm",
    virtual: Collection[str] = (),
    subnet: int | None = None,
) -> Lab:
    """Start a healthy lab as a copy of the golden cluster, which is built first if missing. Reuse an existing lab."""
    check_name(name)
    check_provider(encryption)
    check_control_plane(control_plane)
    if layout_of(layout).reshape and control_plane != "pods":
        raise LabError(f"the layout {layout} says itself what runs the control plane: leave out --control-plane")
    if (needed := layout_of(layout).profile) not in ("", profile_name):
        raise LabError(f"the layout {layout} does not run on the nodes of {profile_name}: use --profile {needed}")
    if masters not in (1, 2, 3, 5) or not 0 <= workers <= 9:
        raise LabError(f"{masters} masters and {workers} workers: masters must be 1, 2, 3 or 5, workers 0 to 9")
    if workers < (fewest := layout_of(layout).fewest_workers):
        raise LabError(f"the layout {layout} needs {fewest} workers or more: use --workers {fewest}")
    machines = " ".join(sorted(set(virtual)))
    runtime = load_plan(profile_name).runtime
    check_virtual(Lab(name, profile_name, "", runtime, "", 0, masters, workers, layout=layout, virtual=machines))
    open_store()
    raise_inotify_limit()
    standing = next((lab for lab in all_labs() if lab.name == name), None)
    if standing and (standing.home / "ready").exists():
        return _again(standing, (profile_name, masters, workers, encryption, control_plane, layout, machines))
    if standing:
        say(f"lab '{name}' was not finished: it is made anew")
        down(standing)
    began = time.monotonic()
    with ThreadPoolExecutor(1) as beside:  # on a new machine both take minutes
        debian = beside.submit(prepare_base, load_plan(profile_name))
        profile = ensure_profile(profile_name)
        debian.result()
    with lock("names"):
        kubectl = str(profile.bins["kubectl"])
        what = (profile.name, profile.kubernetes, profile.runtime)
        lab = Lab(name, *what, kubectl, 0, masters, workers, encryption, control_plane, layout, machines)
        index = free_index(golden_indexes(profile, lab), all_indexes()) if subnet is None else _vacant(subnet)
        lab = replace(lab, index=index)
        lab.save()
    (lab.home / "cp").mkdir(mode=0o700, exist_ok=True)
    if not has_golden(profile, lab):
        kind = f"{masters} masters, {workers} workers{', ' if encryption else ''}{encryption}, {control_plane}"
        say(f"no golden cluster of {profile.name} ({kind}) here yet: it is made once")
        with lock(f"golden-net{lab.index}"):
            make_golden(profile, replace(lab, virtual=""))
    with step(f"lab '{name}' started from the golden cluster"):
        copy_golden(profile, lab)
        if reshape := layout_of(layout).reshape:
            reshape(profile, lab)
        _switch_on(lab)
    say(f"lab '{name}' is up after {time.monotonic() - began:.0f} s")
    return lab


def up_from_cut(name: str, masters: int, number: int) -> Lab:
    """Start a lab from a kept cut of an upgrade. Only its sshd is waited for: the cluster may be broken."""
    check_name(name)
    open_store()
    raise_inotify_limit()
    cuts = kept_cuts(masters)
    cut = cuts.pick(number)
    profile = ensure_profile(cuts.profile)
    with lock("names"):
        if any(lab.name == name for lab in all_labs()):
            raise LabError(f"lab '{name}' is up: take it down first ('lab down --name {name}')")
        what = (profile.name, profile.kubernetes, profile.runtime, str(profile.bins["kubectl"]))
        lab = Lab(name, *what, _vacant(subnet_of_cuts(masters)), masters, cuts.workers)
        lab.save()
    (lab.home / "cp").mkdir(mode=0o700)
    with step(f"lab '{name}' started from cut {number} ({cuts.title(cut)})"):
        copy_cut(lab, cut)
        _boot(lab)
    (lab.home / "ready").touch()
    return lab


def _vacant(subnet: int) -> int:
    for lab in all_labs():
        if lab.index == subnet:
            raise LabError(f"lab '{lab.name}' has the subnet 10.77.{subnet}.0/24 of these cuts: wait until it is down")
    return subnet


def _boot(lab: Lab) -> None:
    for node in lab.cluster:
        attach(lab.disk(node), lab.root(node))
    write_known_hosts(lab)
    (lab.home / "inventory.yml").write_text(inventory(lab, "root"), encoding="utf-8")
    start(lab, lab.cluster)


def _switch_on(lab: Lab) -> None:
    since = time.time()
    _boot(lab)
    wait_healthy(lab, since)
    if layout_of(lab.layout).needs_services and lab.runtime == "docker":
        faults.inject(lab, faults.find("addon.installed"))
    if store := layout_of(lab.layout).store:
        store(lab)
    wait_working(lab, since)
    (lab.home / "ready").touch()


def _again(lab: Lab, wanted: tuple[str, int, int, str, str, str, str]) -> Lab:
    """Switch on an existing lab's nodes. Raise LabError if its settings differ from the wanted ones."""
    if (lab.profile, lab.masters, lab.workers, lab.encryption, lab.control_plane, lab.layout, lab.virtual) != wanted:
        raise LabError(
            f"lab '{lab.name}' is up as {lab.profile} with {lab.masters} masters and {lab.workers} workers, "
            f"its control plane as {lab.control_plane}, the layout {lab.layout}, "
            f"{'virtual machines ' + lab.virtual if lab.virtual else 'no virtual machine'}, "
            f"secrets {'encrypted by ' + lab.encryption if lab.encryption else 'not encrypted'}: "
            f"take it down first ('lab down --name {lab.name}') or choose another --name"
        )
    say(f"lab '{lab.name}' is up already; nodes that are off are switched on")
    start(lab, lab.cluster)
    return lab


def down(lab: Lab) -> None:
    """Take one lab away without a trace; its golden cluster stays."""
    close_ssh(lab)
    each(lambda node: qemu.kill(lab, node), lab.virtual_nodes)
    each(podman.remove, podman.containers(lab.name))
    _unmount_below(lab.home)
    remove_network(lab.network)
    remove_tree(lab.disks)
    shutil.rmtree(lab.home)


def down_by_name(name: str) -> None:
    """Take down the lab of that name, if it exists."""
    if any(lab.name == check_name(name) for lab in all_labs()):
        down(load(name))
        say(f"lab '{name}' is down")
    else:
        say(f"no lab '{name}' is up")


def down_all() -> None:
    """Remove all labs and their remains from this machine, except the cache files."""
    for lab in all_labs():
        down(lab)
        say(f"lab '{lab.name}' is down")
    for name in podman.containers():
        podman.remove(name)
    for name in _networks():
        remove_network(name)
    _unmount_below(RUN / "labs")
    if is_mounted(STORE):
        _unmount_below(STORE / "base")
        remove_tree(STORE / "labs")
        (STORE / "labs").mkdir()
    close_store()
    _free_loops()
    restore_inotify_limit()
    remove_tree(RUN / "labs")


def _networks() -> list[str]:
    found = json.loads(podman.podman("network", "ls", "--format", "json").stdout or "[]")
    return [entry["name"] for entry in found if entry["name"].startswith("kr-net")]


def _unmount_below(folder: Path) -> None:
    with open("/proc/self/mounts", encoding="utf-8") as mounts:
        places = [line.split()[1] for line in mounts]
    for place in reversed([place for place in places if place.startswith(f"{folder}/")]):
        for _ in range(40):
            if run(["umount", place], check=False).returncode == 0 or not Path(place).exists():
                break  # another 'lab down' may have been faster
            time.sleep(0.25)
        else:
            raise LabError(f"{place} can't be unmounted: see 'fuser -vm {place}'")


def _free_loops() -> None:
    """Detach the loop devices that a crashed command left. Others free themselves on unmount."""
    listed = run(["losetup", "-J", "-l"], check=False).stdout
    for device in json.loads(listed or '{"loopdevices": []}')["loopdevices"]:
        if str(device["back-file"]).startswith(f"{STORE}/"):
            run(["losetup", "-d", device["name"]], check=False)
