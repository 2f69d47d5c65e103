"""Containers that are whole machines: podman with runc, systemd as PID 1, a disk of their own as root."""

from __future__ import annotations

import functools
import json
import resource
import subprocess
import threading
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from kr_lab.host import run

__all__ = ["containers", "favour", "kill", "limits", "podman", "remove", "run_machine", "running", "stop"]

LABEL = "kuberevive.lab"
# CPU weights for podman's parent cgroup, in cgroup v1 and v2. A single process has 1024 and 100.
_SHARES = {
    Path("/sys/fs/cgroup/cpu/libpod_parent/cpu.shares"): "20480",
    Path("/sys/fs/cgroup/libpod_parent/cpu.weight"): "2000",
}


def podman(
    *arguments: str | Path, stdin: str | None = None, timeout: float = 120, check: bool = True
) -> subprocess.CompletedProcess[str]:
    """Run podman, always with runc, because crun refuses the hybrid cgroup layout."""
    return run(["podman", "--runtime", "runc", *arguments], stdin=stdin, timeout=timeout, check=check)


@functools.cache
def limits() -> list[str]:
    # A limit above the machine's own hard limit makes runc fail with "setrlimit … not permitted".
    arguments = []
    for name, kind, wanted in (
        ("nofile", resource.RLIMIT_NOFILE, 1048576),
        ("nproc", resource.RLIMIT_NPROC, 8192),
    ):
        hard = resource.getrlimit(kind)[1]
        value = wanted if hard == resource.RLIM_INFINITY else min(wanted, hard)
        arguments += ["--ulimit", f"{name}={value}:{value}"]
    return arguments


def run_machine(name: str, root: Path, *, hostname: str, lab: str, extra: Sequence[str]) -> None:
    """Switch a machine on: systemd boots from the given root."""
    arguments = ["run", "-d", "--name", name, "--hostname", hostname, "--label", f"{LABEL}={lab}"]
    # Podman's own systemd mode binds the machine's whole name=systemd hierarchy into each container, so that
    # nodes remove each other's cgroups. Without it runc mounts the container's own part.
    arguments += ["--privileged", "--systemd=false", "--cgroupns=private", "--no-hosts", "--log-driver", "none"]
    arguments += ["--env", "container=podman", "--stop-signal", "SIGRTMIN+3"]
    arguments += ["--tmpfs", "/run:rw,nosuid,nodev,mode=755", "--pids-limit", "-1", *limits(), *extra]
    _coalesce_timers()
    podman(*arguments, "--rootfs", root, "/sbin/init")
    _favour_nodes()


def _coalesce_timers() -> None:
    """Allow this thread's children 4 ms of timer slack. Go's 20 µs sleeps cause most context switches otherwise."""
    with suppress(OSError):  # the lab is only slower without it
        Path(f"/proc/{threading.get_native_id()}/timerslack_ns").write_text("4000000", encoding="ascii")


def _favour_nodes() -> None:
    """Raise the nodes' CPU weight. By default all count as one process, and etcd loses its leader on a busy host."""
    for path, share in _SHARES.items():
        if path.exists():
            path.write_text(share, encoding="ascii")


def favour(pid: int) -> None:
    """Give a process that is a node, but no container, the CPU weight of the nodes. Only cgroup v1 allows that."""
    with suppress(OSError):
        next(iter(_SHARES)).with_name("cgroup.procs").write_text(str(pid), encoding="ascii")


def containers(lab: str | None = None) -> list[str]:
    """Return the names of a lab's containers, running or not. The default is all labs."""
    wanted = f"label={LABEL}" if lab is None else f"label={LABEL}={lab}"
    found = json.loads(podman("ps", "-a", "--filter", wanted, "--format", "json").stdout or "[]")
    return sorted(entry["Names"][0] for entry in found)


def running(name: str) -> bool:
    """Return whether the container exists and runs."""
    done = podman("inspect", "-f", "{{.State.Running}}", name, check=False)
    return done.returncode == 0 and done.stdout.strip() == "true"


def kill(name: str) -> None:
    """Kill the container with SIGKILL, like a power cut, and remove it."""
    podman("exec", name, "sh", "-c", _THAW, check=False)
    podman("kill", "-s", "KILL", name, check=False)
    remove(name)


def stop(name: str) -> None:
    """Shut the container down cleanly, and remove it."""
    podman("stop", "-t", "60", name, check=False)
    remove(name)


# A frozen file system outlives its machine, and would keep the disk below it busy forever.
_THAW = """awk '$3 == "ext4" && $2 != "/" { print $2 }' /proc/mounts | xargs -r -n 1 fsfreeze -u"""


def remove(name: str) -> None:
    """Take the container away, whatever state it is in."""
    if running(name):
        podman("exec", name, "sh", "-c", _THAW, check=False)
    podman("rm", "-f", "-t", "0", "-i", name)
