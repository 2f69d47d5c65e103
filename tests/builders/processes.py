"""A node's processes as /proc tells of them, below a directory of the test's own."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

__all__ = ["API_UID", "POD", "STATIC_UID", "Processes", "container"]

STATIC_UID = "2c4b02a0e33cced7c10f05c41ba3dc50"  # a hash, as kubelet makes it of a manifest
API_UID = "5e663061-8280-4cc1-89c9-c9c7c1d2e3f4"
POD = "11:memory:/kubepods/burstable/pod{uid}/{id}\n0::/kubepods/burstable/pod{uid}/{id}\n"
_SYSTEMD = "0::/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod{uid}.slice/cri-containerd-{id}.scope\n"
_NO_QOS = "0::/k8s.io/{id}\n"
_DOCKER = "0::/system.slice/docker-{id}.scope\n"


def container(number: int, uid: str = STATIC_UID, how: str = "cgroupfs") -> str:
    """Return a container's cgroups. how is cgroupfs or systemd (kubelet's drivers), no qos, or docker (no kubelet)."""
    text = {"cgroupfs": POD, "systemd": _SYSTEMD, "no qos": _NO_QOS, "docker": _DOCKER}[how]
    uid = uid.replace("-", "_") if how == "systemd" else uid
    return text.format(uid=uid, id=f"{number:064x}")


@dataclass
class Processes:
    """root/proc and root/var/log of one node."""

    root: Path

    def __post_init__(self) -> None:
        self._namespace("host")
        self._namespace("pod")
        (self.root / "proc/self/ns").mkdir(parents=True)
        (self.root / "proc/self/ns/net").symlink_to(self.root / "host")
        (self.root / "proc/self/cgroup").write_text("0::/user.slice/user-0.slice/session-1.scope\n")
        (self.root / "proc/stat").write_text("btime 1700000000\n")
        (self.root / "var/log/containers").mkdir(parents=True)

    def _namespace(self, name: str) -> None:
        (self.root / name).touch()

    def add(self, pid: int, *argv: str, exe: str = "", net: str = "host", cgroup: str = "0::/init.scope\n") -> None:
        """A process. Of its name the kernel keeps 15 characters."""
        exe = exe or argv[0]
        place = self.root / "proc" / str(pid)
        (place / "ns").mkdir(parents=True)
        (place / "comm").write_text(exe.removesuffix(" (deleted)").rpartition("/")[2][:15] + "\n")
        (place / "cmdline").write_text("".join(f"{word}\0" for word in argv))
        (place / "exe").symlink_to(exe)
        (place / "ns/net").symlink_to(self.root / net)
        (place / "cgroup").write_text(cgroup)
        (place / "stat").write_text(f"{pid} (x) S" + " 0" * 18 + f" {pid * 100} 0\n")

    def link(self, number: int, name: str, namespace: str, uid: str) -> None:
        """The link to a container's log that kubelet makes."""
        target = f"/var/log/pods/{namespace}_{name}-m1_{uid}/{name}/0.log"
        path = self.root / "var/log/containers" / f"{name}-m1_{namespace}_{name}-{number:064x}.log"
        path.symlink_to(target)
