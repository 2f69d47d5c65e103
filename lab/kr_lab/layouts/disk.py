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


class Disk:
    """All paths are those that the machine sees."""

    def __init__(self, lab: Lab, node: Node) -> None:
        self.lab, self.node, self._root = lab, node, disk_of(lab, node)

    def path(self, path: str) -> Path:
        """Where it is on this machine."""
        return inside(self._root, path)

    def read(self, path: str) -> str:
        """Its text."""
        return self.path(path).read_text(encoding="utf-8")

    def document(self, path: str) -> dict[str, Any]:
        """Its YAML."""
        return dict(yaml.safe_load(self.read(path)))

    def write(self, path: str, content: str | Mapping[str, Any], mode: int = 0o644) -> None:
        """A text, or a document as YAML."""
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        text = content if isinstance(content, str) else yaml.safe_dump(dict(content), width=1000)
        self.path(path).write_text(text, encoding="utf-8")
        self.path(path).chmod(mode)

    def substitute(self, path: str, pattern: str, replacement: str) -> None:
        """In place."""
        self.path(path).write_text(re.sub(pattern, replacement, self.read(path)), encoding="utf-8")

    def set_flags(self, component: str, changes: Mapping[str, str | None]) -> None:
        """In its static pod manifest. changes: as of with_flags."""
        path = f"/etc/kubernetes/manifests/{component}.yaml"
        pod = self.document(path)
        command = pod["spec"]["containers"][0]["command"]
        command[1:] = with_flags(command[1:], changes)
        self.write(path, pod, 0o600)

    def programs(self, directory: str, sources: Iterable[Path]) -> None:
        """Of this machine."""
        self.path(directory).mkdir(parents=True, exist_ok=True)
        for source in sources:
            shutil.copy2(source, self.path(f"{directory}/{source.name}"))

    def balancer(self) -> str:
        """Installs haproxy, which stands in for nginx. Returns its path."""
        install(self._root, _HAPROXY)
        return _HAPROXY

    def unit(self, name: str, *service: str) -> None:
        """An enabled one, which is always restarted."""
        lines = ("[Unit]", f"Description={name}", "After=network.target", "", "[Service]", *service)
        lines += ("Restart=always", "RestartSec=5", "", "[Install]", "WantedBy=multi-user.target", "")
        self.write(f"/etc/systemd/system/{name}.service", "\n".join(lines))
        self.sh(f"systemctl -q reenable {name}")

    def tell_tests(self, **variables: str) -> None:
        """Where faults and tests find what kubeadm has elsewhere: see lab/places.sh."""
        self.write("/etc/lab-layout", "".join(f"{name}={value}\n" for name, value in variables.items()))

    def sh(self, script: str) -> None:
        """With the machine's own programs."""
        node_sh(self.lab, self.node, f"set -eu\n{script}")


def with_flags(flags: Iterable[str], changes: Mapping[str, str | None]) -> list[str]:
    """changes: by name without dashes; None removes a flag."""
    values = dict(flag.removeprefix("--").split("=", 1) for flag in flags) | dict(changes)
    return [f"--{name}={value}" for name, value in values.items() if value is not None]


def balancer_config(lab: Lab) -> str:
    """For one on a node's loopback address. Like nginx, it only notices a server that refuses connections."""
    servers = (f"  server {node.name} {node.ip}:6443\n" for node in lab.control_plane_nodes)
    timeouts = "".join(f"  timeout {name}\n" for name in ("connect 1s", "client 10m", "server 10m"))
    head = "global\n  maxconn 500\nlisten api\n  bind 127.0.0.1:6443\n  mode tcp\n  retries 3\n  option redispatch 1\n"
    return head + timeouts + "".join(servers)


def local_balancer(disk: Disk, name: str, address: str) -> None:
    """A static pod that listens there. The lab has no image for it: it runs a program of the node."""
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
