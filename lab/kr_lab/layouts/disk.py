"""The files of a machine that is switched off."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml

from kr_lab.node import disk_of, inside, install, node_sh
from kr_lab.state import Lab, Node

__all__ = ["Disk", "balancer_config", "local_balancer", "with_flags"]

_HAPROXY = "/usr/sbin/haproxy"
# A container has the boot ID and uptime of the host. Each boot gets its own before systemd and the journal start.
# The uptime begins with this process, whose start time would otherwise be negative, and read as centuries ahead.
_INIT = """#!/bin/sh
cat /proc/sys/kernel/random/uuid >/run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
monotonic=$(awk '/^now at/ { print int($3 / 1e9); exit }' /proc/timer_list)
began=$(awk '{ print int($22 / 100) }' /proc/$$/stat)
exec unshare --time --boottime "-$began" --monotonic "-$monotonic" /lib/systemd/systemd
"""


class Disk:
    """Edits a machine's disk. Methods take paths as the machine sees them."""

    def __init__(self, lab: Lab, node: Node) -> None:
        self.lab, self.node, self._root = lab, node, disk_of(lab, node)

    def path(self, path: str) -> Path:
        """Translate a path of the machine into a path on the host."""
        return inside(self._root, path)

    def read(self, path: str) -> str:
        """Return a file's text."""
        return self.path(path).read_text(encoding="utf-8")

    def document(self, path: str) -> dict[str, Any]:
        """Return a file's parsed YAML."""
        return dict(yaml.safe_load(self.read(path)))

    def write(self, path: str, content: str | Mapping[str, Any], mode: int = 0o644) -> None:
        """Write a text, or a mapping as YAML, and create missing directories."""
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        text = content if isinstance(content, str) else yaml.safe_dump(dict(content), width=1000)
        self.path(path).write_text(text, encoding="utf-8")
        self.path(path).chmod(mode)

    def substitute(self, path: str, pattern: str, replacement: str) -> None:
        """Replace all matches of a regular expression in a file."""
        self.path(path).write_text(re.sub(pattern, replacement, self.read(path)), encoding="utf-8")

    def set_flags(self, component: str, changes: Mapping[str, str | None]) -> None:
        """Change flags in a component's static pod manifest, as with_flags does."""
        path = f"/etc/kubernetes/manifests/{component}.yaml"
        pod = self.document(path)
        command = pod["spec"]["containers"][0]["command"]
        command[1:] = with_flags(command[1:], changes)
        self.write(path, pod, 0o600)

    def programs(self, directory: str, sources: Iterable[Path]) -> None:
        """Copy programs from the host into a directory of the machine."""
        self.path(directory).mkdir(parents=True, exist_ok=True)
        for source in sources:
            shutil.copy2(source, self.path(f"{directory}/{source.name}"))

    def replace_network(self, plugin: Path) -> None:
        """Remove the lab's own pod network, and install the CNI program of another one."""
        self.sh("systemctl -q disable pod-routes; : >/etc/pod-routes")
        self.sh("rm -rf /etc/cni/net.d/10-lab.conflist /var/lib/cni/networks")
        self.programs("/opt/cni/bin", [plugin])

    def own_boots(self) -> None:
        """Give each boot of the container its own boot ID and uptime."""
        self.sh("rm /usr/sbin/init")
        self.write("/usr/sbin/init", _INIT, 0o755)

    def balancer(self) -> str:
        """Install haproxy, which stands in for nginx, and return its path."""
        install(self._root, _HAPROXY)
        return _HAPROXY

    def unit(self, name: str, *service: str) -> None:
        """Write and enable a service with these [Service] lines and Restart=always."""
        lines = ("[Unit]", f"Description={name}", "After=network.target", "", "[Service]", *service)
        lines += ("Restart=always", "RestartSec=5", "", "[Install]", "WantedBy=multi-user.target", "")
        self.write(f"/etc/systemd/system/{name}.service", "\n".join(lines))
        self.sh(f"systemctl -q reenable {name}")

    def tell_tests(self, **variables: str) -> None:
        """Write /etc/lab-layout, which gives faults and tests the paths of this layout (see lab/places.sh)."""
        self.write("/etc/lab-layout", "".join(f"{name}={value}\n" for name, value in variables.items()))

    def sh(self, script: str) -> None:
        """Run a script with the machine's own programs."""
        node_sh(self.lab, self.node, f"set -eu\n{script}")


def with_flags(flags: Iterable[str], changes: Mapping[str, str | None]) -> list[str]:
    """Return the flags with changes applied. Keys are names without the leading dashes; None removes a flag."""
    values = dict(flag.removeprefix("--").split("=", 1) for flag in flags) | dict(changes)
    return [f"--{name}={value}" for name, value in values.items() if value is not None]


def balancer_config(lab: Lab) -> str:
    """Return haproxy's configuration for a loopback balancer. Like nginx, it only notices refused connections."""
    servers = (f"  server {node.name} {node.ip}:6443\n" for node in lab.control_plane_nodes)
    timeouts = "".join(f"  timeout {name}\n" for name in ("connect 1s", "client 10m", "server 10m"))
    head = "global\n  maxconn 500\nlisten api\n  bind 127.0.0.1:6443\n  mode tcp\n  retries 3\n  option redispatch 1\n"
    return head + timeouts + "".join(servers)


def local_balancer(disk: Disk, name: str, address: str) -> None:
    """Add a load balancer at the address as a static pod. The pod runs the node's haproxy: the lab has no image."""
    disk.write("/etc/nginx/nginx.conf", balancer_config(disk.lab).replace("127.0.0.1", address))
    folders = {"etc-nginx": "/etc/nginx", "usr": "/usr", "lib": "/lib", "lib64": "/lib64"}
    container: dict[str, Any] = {
        "name": name,
        "image": "registry.k8s.io/kuberevive/web:1",
        "command": [disk.balancer(), "-db", "-f", "/etc/nginx/nginx.conf"],
        "volumeMounts": [{"name": key, "mountPath": path, "readOnly": True} for key, path in folders.items()],
    }
    volumes = [{"name": key, "hostPath": {"path": path, "type": "DirectoryOrCreate"}} for key, path in folders.items()]
    spec = {"hostNetwork": True, "priorityClassName": "system-node-critical", "containers": [container]}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "kube-system"}}
    disk.write(f"/etc/kubernetes/manifests/{name}.yml", {**pod, "spec": {**spec, "volumes": volumes}}, 0o640)
