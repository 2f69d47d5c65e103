"""What the boot must do before a block device exists, and the changed files of that stage. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from posixpath import basename
from typing import NamedTuple

from ..._inspect.boot.boot import BootFacts
from .differences import Difference
from .machine import Machine

__all__ = ["Obstacle", "changed_loader_files", "early_files", "obstacle"]

# The kernel finds a disk on one of these buses by itself. iSCSI, NBD, RBD, DRBD and loop devices are on none.
_BUSES = re.compile(r"pci|virtio|xen|vmbus|acpi|platform|mmc|ccw|vio|nvme-subsystem")
_OVER_NETWORK = ("iscsi", "fcoe", "tcp", "rdma")
_OF_DEVICES = re.compile(r"crypttab|mdadm\.conf|lvm(local)?\.conf|multipath\.conf")
_GENERATED = re.compile(r"/boot/(.*/grub\.cfg|loader/entries/.*|extlinux/extlinux\.conf)")


class _Device(NamedTuple):
    """A line of lsblk. A device with several parents has one for each."""

    name: str
    kernel_name: str
    parent: str
    kind: str
    transport: str
    subsystems: str


class Obstacle(NamedTuple):
    """A device that only exists once a program has set it up."""

    name: str
    is_encrypted: bool

    def __str__(self) -> str:
        """Return the cause, for a finding."""
        return f"{self.name} is {'encrypted' if self.is_encrypted else 'not known to be a local disk'}"


def _stack(machine: Machine, path: str) -> list[_Device]:
    """Return the device, and all devices that it is made of."""
    rows = (line.split(" ") for line in machine.boot.all("device"))
    devices = [_Device(*row) for row in rows if len(row) == len(_Device._fields)]
    found = [device for device in devices if path in (device.name, device.kernel_name)]
    for device in found:  # the list grows
        found += [other for other in devices if other.kernel_name == device.parent and other not in found]
    return found


def obstacle(machine: Machine, path: str) -> Obstacle | None:
    """Return what a line of fstab alone does not bring about. The boot has set up all that / is made of."""
    stack = _stack(machine, path)
    if not stack:
        return Obstacle(path, is_encrypted=False)
    proven = [device for mount in machine.boot.mounts if mount.point == "/" for device in _stack(machine, mount.source)]
    for device in (device for device in stack if device not in proven):
        is_local = device.parent or (_BUSES.search(device.subsystems) and device.transport not in _OVER_NETWORK)
        if device.kind == "crypt" or not is_local:
            return Obstacle(device.name, device.kind == "crypt")
    return None


def _changed(machine: Machine) -> Iterator[str]:
    """Yield the files of the early boot that have changed since the last one, unless a package has written them."""
    boot = machine.boot
    for changed, __, path in (line.split(" ", 2) for line in boot.all("early_file")):
        if int(changed) < boot.booted or path in boot.all("packaged_file"):
            continue
        if not _is_generated(boot, path, int(changed)):
            yield path


def _is_generated(boot: BootFacts, path: str, changed: int) -> bool:
    """Tell whether the file is one that packages generate, and has last changed while such a package was at work."""
    runs = (line.split() for line in boot.all("package_run"))
    return bool(_GENERATED.fullmatch(path)) and any(int(began) <= changed <= int(ended) for began, ended in runs)


def changed_loader_files(machine: Machine) -> list[str]:
    """Return the changed files of the boot loader."""
    return [path for path in _changed(machine) if not _OF_DEVICES.fullmatch(basename(path))]


def early_files(machine: Machine) -> Iterator[Difference]:
    """Yield the changed files that decide about the kernel and the disks. No program can test them."""
    for path in _changed(machine):
        yield Difference("boot.setting_rejected", f"{path} has changed, and only a boot can test that file", "unknown")
