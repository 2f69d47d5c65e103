"""Nodes that are virtual machines: QEMU in software emulation, with one tap on the lab's bridge."""

from __future__ import annotations

import os
import signal
import time
from contextlib import suppress
from pathlib import Path

from kr_lab import podman
from kr_lab.host import LabError, run
from kr_lab.state import Lab, Node

__all__ = ["PROGRAM", "arguments", "boot_file", "dead_battery", "kill", "run_machine", "running", "tap", "wait_ended"]

PROGRAM = "qemu-system-x86_64"
_KERNEL_FLAGS = "root=/dev/vda ro console=ttyS0 net.ifnames=0 mitigations=off quiet"
_CPU = "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt,+aes,+pclmulqdq"
# What a hardware clock without a battery shows after each power cut.
_FACTORY_TIME = "2019-01-01T00:00:00"


def boot_file(lab: Lab, node: Node, name: str) -> Path:
    """Return the path of the machine's vmlinuz or initrd.img, which QEMU loads in place of a boot loader."""
    return lab.disks / f"{node.name}.{name}"


def dead_battery(lab: Lab, node: Node) -> Path:
    """Return the path of the file that exists if the battery of the machine's hardware clock is dead."""
    return lab.disks / f"{node.name}.dead-battery"


def tap(lab: Lab, node: Node) -> str:
    """Return the name of the machine's link on the host."""
    return f"kr{lab.index}-{node.name}"


def _pid_file(lab: Lab, node: Node) -> Path:
    return lab.home / f"{node.name}.pid"


def arguments(lab: Lab, node: Node) -> list[str]:
    """Return the command that starts the machine. Without -nodefaults, QEMU would add a network that leaves the lab."""
    clock = _FACTORY_TIME if dead_battery(lab, node).exists() else "utc"
    options = {
        "-machine": "q35,accel=tcg",
        "-cpu": _CPU,
        "-smp": "2" if node.role == "master" else "1",
        "-m": "3G",
        "-rtc": f"base={clock}",
        "-display": "none",
        "-serial": f"file:{lab.home / f'{node.name}.console'}",
        "-kernel": str(boot_file(lab, node, "vmlinuz")),
        "-initrd": str(boot_file(lab, node, "initrd.img")),
        "-append": _KERNEL_FLAGS,
        # What the machine has written has to outlive its own power cut, but none of the host.
        "-drive": f"file={lab.disk(node)},format=raw,if=virtio,cache=unsafe",
        "-netdev": f"tap,id=lab,ifname={tap(lab, node)},script=no,downscript=no",
        "-chardev": f"socket,id=agent,path={lab.agent(node)},server=on,wait=off",
        "-pidfile": str(_pid_file(lab, node)),
    }
    devices = (
        f"virtio-net-pci,netdev=lab,mac={lab.mac(node)},romfile=",
        *("virtio-rng-pci", "virtio-serial-pci", "virtserialport,chardev=agent,name=org.qemu.guest_agent.0"),
    )
    pairs = (*options.items(), *(("-device", each) for each in devices))
    return [PROGRAM, "-nodefaults", "-no-user-config", "-daemonize", *(word for pair in pairs for word in pair)]


def run_machine(lab: Lab, node: Node, bridge: str) -> None:
    """Switch the machine on. Its tap exists as long as QEMU runs."""
    run(arguments(lab, node))
    run(["ip", "link", "set", tap(lab, node), "master", bridge, "up"])
    podman.favour(_pid(lab, node))


def _pid(lab: Lab, node: Node) -> int:
    """Return the process ID of the machine's QEMU, or 0. The ID in the file may belong to another process by now."""
    with suppress(OSError, ValueError):
        pid = int(_pid_file(lab, node).read_text(encoding="ascii"))
        if os.fsencode(_pid_file(lab, node)) in Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0"):
            return pid
    return 0


def running(lab: Lab, node: Node) -> bool:
    """Return whether the machine is switched on."""
    return bool(_pid(lab, node))


def kill(lab: Lab, node: Node) -> None:
    """Cut the machine's power: what its kernel has not written to the disk is lost."""
    if pid := _pid(lab, node):
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    wait_ended(lab, node, 30)


def wait_ended(lab: Lab, node: Node, seconds: float) -> None:
    """Wait until QEMU has ended and has let go of its tap, which is the last that it holds."""
    deadline = time.monotonic() + seconds
    while running(lab, node) or Path("/sys/class/net", tap(lab, node)).exists():
        if time.monotonic() > deadline:
            raise LabError(f"{node.name} of lab '{lab.name}' is still on after {seconds:.0f} s: 'lab cut {node.name}'")
        time.sleep(0.25)
