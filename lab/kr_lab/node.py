"""Prepares a node's disk, switches the node on and off, and runs commands on it."""

from __future__ import annotations

import re
import shutil
import socket
import subprocess
import tempfile
import time
import uuid
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from kr_lab import guest_agent, podman, qemu
from kr_lab.host import LabError, run
from kr_lab.network import bridge_of
from kr_lab.state import Lab, Node
from kr_lab.store import attach, detach

__all__ = [
    "boot",
    "disk_of",
    "files_of",
    "halt",
    "identify",
    "inside",
    "install",
    "install_on",
    "is_on",
    "node_sh",
    "personalise",
    "try_sh",
    "wait_booted",
]

_EMULATED = 400  # seconds for the boot or the shutdown of a virtual machine on a busy host


def identify(lab: Lab, node: Node) -> None:
    """Write the machine's identity to its mounted disk: name, hosts file, machine ID, resolver and SSH host key."""
    root = lab.root(node)
    hosts = ["127.0.0.1 localhost", f"{lab.balancer_ip} {lab.endpoint}"]
    hosts += [f"{other.ip} {other.name}" for other in lab.nodes]
    (root / "etc/hosts").write_text("\n".join(hosts) + "\n", encoding="utf-8")
    (root / "etc/hostname").write_text(node.name + "\n", encoding="utf-8")
    (root / "etc/machine-id").write_text(uuid.uuid4().hex + "\n", encoding="utf-8")
    # Nothing listens there: names outside the cluster are refused at once, and CoreDNS has its forwarder.
    (root / "etc/resolv.conf").write_text(f"nameserver {lab.gateway}\n", encoding="utf-8")
    key = root / "etc/ssh/ssh_host_ed25519_key"
    run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", node.name, "-f", key])


def personalise(lab: Lab, node: Node) -> None:
    """Write the node's identity and its part of the pod network to its mounted disk."""
    identify(lab, node)
    root = lab.root(node)
    nets = {other.name: f"10.244.{number}.0/24" for number, other in enumerate(lab.nodes)}
    routes = [f"{nets[other.name]} {other.ip}" for other in lab.nodes if other != node]
    (root / "etc/pod-routes").write_text("".join(line + "\n" for line in routes), encoding="utf-8")
    folder = root / "etc/cni/net.d"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "10-lab.conflist").write_text(_conflist(nets[node.name]), encoding="utf-8")


def _conflist(subnet: str) -> str:
    return f"""\
{{
  "cniVersion": "0.3.1",
  "name": "lab",
  "plugins": [
    {{
      "type": "bridge",
      "bridge": "cni0",
      "isGateway": true,
      "ipMasq": false,
      "hairpinMode": true,
      "ipam": {{"type": "host-local", "ranges": [[{{"subnet": "{subnet}"}}]], "routes": [{{"dst": "0.0.0.0/0"}}]}}
    }},
    {{"type": "portmap", "capabilities": {{"portMappings": true}}}}
  ]
}}
"""


def boot(lab: Lab, node: Node) -> None:
    """Switch the node on (again)."""
    if is_on(lab, node):
        return
    if node in lab.virtual_nodes:
        detach(lab.root(node))
        qemu.run_machine(lab, node, bridge_of(lab))
        return
    name = lab.container(node)
    podman.remove(name)
    attach(lab.disk(node), lab.root(node))
    network = ["--network", lab.network, "--ip", node.ip, "--mac-address", lab.mac(node), "--dns", "none"]
    storage = ["--volume", f"{lab.san}:/run/san"] if lab.san.exists() else []
    podman.run_machine(name, lab.root(node), hostname=node.name, lab=lab.name, extra=[*network, *storage])


def is_on(lab: Lab, node: Node) -> bool:
    """Return whether the node's container or virtual machine is running."""
    return qemu.running(lab, node) if node in lab.virtual_nodes else podman.running(lab.container(node))


def wait_booted(lab: Lab, node: Node) -> None:
    """Wait until the node's sshd answers."""
    seconds = _EMULATED if node in lab.virtual_nodes else 60
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if _greeted(node.ip):
            return
        time.sleep(0.25)
    raise LabError(
        f"{node.name} of lab '{lab.name}' did not boot within {seconds} s: 'lab exec {node.name} journalctl' says why"
    )


def _greeted(address: str) -> bool:
    try:
        with socket.create_connection((address, 22), timeout=1) as connection:
            # Each connection starts an sshd. On an emulated processor that takes seconds, so hasty attempts pile up.
            connection.settimeout(30)
            return connection.recv(4) == b"SSH-"
    except OSError:
        return False


def halt(lab: Lab, node: Node) -> None:
    """Shut the node down cleanly, and unmount its disk."""
    if node not in lab.virtual_nodes:
        podman.stop(lab.container(node))
    elif is_on(lab, node):
        guest_agent.power_off(lab, node)
        qemu.wait_ended(lab, node, _EMULATED)
    detach(lab.root(node))


def disk_of(lab: Lab, node: Node) -> Path:
    """Mount the node's disk if needed, and return the mount point. A container may be on or off."""
    if node in lab.virtual_nodes and is_on(lab, node):  # two kernels would ruin the file system
        raise LabError(f"the disk of the virtual machine {node.name} is only mounted while it is off")
    attach(lab.disk(node), lab.root(node))
    return lab.root(node)


def inside(root: Path, path: str) -> Path:
    """Translate a node's path into a host path. Absolute links are resolved within the node's disk."""
    here = root
    for name in filter(None, path.split("/")):
        here /= name
        if here.is_symlink() and here.readlink().is_absolute():
            here = inside(root, str(here.readlink()))
    return here


@contextmanager
def files_of(lab: Lab, node: Node, folders: Iterable[str]) -> Iterator[Path]:
    """Yield a root below which the files in these folders of the node can be read, and changed in place.

    The disk of a running virtual machine cannot be mounted, so its files are copied, and written back if they differ.
    """
    if node not in lab.virtual_nodes or not is_on(lab, node):
        yield disk_of(lab, node)
        return
    packing = ["tar", "-ch", "--hard-dereference", "--ignore-failed-read", *sorted(set(folders))]
    with tempfile.TemporaryDirectory() as root:
        subprocess.run(["tar", "-x", "-C", root], input=guest_agent.execute(lab, node, packing).stdout, check=True)
        before = {path: path.read_bytes() for path in Path(root).rglob("*") if path.is_file()}
        yield Path(root)
        for path in (path for path, data in before.items() if path.read_bytes() != data):
            node_sh(lab, node, 'cat >"/$1"', str(path.relative_to(root)), stdin=path.read_text(encoding="utf-8"))


def install(root: Path, program: str) -> None:
    """Copy a program and its missing libraries to a node's disk from the host, which has the same Debian."""
    for path in _with_libraries(program):
        if not inside(root, path).exists():
            shutil.copy(path, inside(root, path))


def install_on(lab: Lab, node: Node, program: str) -> None:
    """Install a program of the host on a node of either kind, which may be on or off."""
    if node not in lab.virtual_nodes or not is_on(lab, node):
        install(disk_of(lab, node), program)
        return
    for path in _with_libraries(program):
        if try_sh(lab, node, '[ -e "$1" ]', path).returncode:
            guest_agent.execute(lab, node, ["install", "/dev/stdin", path], Path(path).read_bytes()).check_returncode()


def _with_libraries(program: str) -> list[str]:
    return [program, *re.findall(r"=> (/\S+)", run(["ldd", program]).stdout)]


def try_sh(
    lab: Lab, node: Node, script: str, *arguments: str, stdin: str | None = None, timeout: float = 300
) -> subprocess.CompletedProcess[str]:
    """Run sh on the node; on a node that is switched off, on its disk."""
    argv = ["/bin/sh", "-c", script, "sh", *arguments]
    if node in lab.virtual_nodes and is_on(lab, node):
        done = guest_agent.execute(lab, node, argv, (stdin or "").encode(), timeout)
        out, err = (each.decode(errors="replace") for each in (done.stdout, done.stderr))
        return subprocess.CompletedProcess(argv, done.returncode, out, err)
    if is_on(lab, node):
        flags = ["-i"] if stdin is not None else []
        return podman.podman("exec", *flags, lab.container(node), *argv, stdin=stdin, timeout=timeout, check=False)
    root = disk_of(lab, node)
    # A process list of its own, so that a script finds no process of this machine by name.
    alone = ["unshare", "--mount", "--pid", "--fork", f"--mount-proc={root / 'proc'}"]
    return run([*alone, "env", "SYSTEMD_OFFLINE=1", "chroot", root, *argv], stdin=stdin, timeout=timeout, check=False)


def node_sh(lab: Lab, node: Node, script: str, *arguments: str, stdin: str | None = None, timeout: float = 300) -> str:
    """Run sh like :func:`try_sh` and return its output. Raise LabError if it fails."""
    done = try_sh(lab, node, script, *arguments, stdin=stdin, timeout=timeout)
    if done.returncode != 0:
        raise LabError(f"on {node.name} (rc {done.returncode}): {done.stderr.strip()[-800:]}\n{script.strip()[:200]}")
    return done.stdout
