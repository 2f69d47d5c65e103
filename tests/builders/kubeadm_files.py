"""The manifests and the kubelet's files that each kubeadm from 1.18 to 1.37 writes.

fixtures/kubeadm has what the programs of four versions wrote for one configuration (`kubeadm init phase control-plane
all`, `etcd local` and `kubelet-start`). The other versions are derived from the nearest of these, by the differences in
kubeadm's source of 1.18, 1.22, 1.24, 1.26, 1.29 and 1.35 to 1.37.
"""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

import yaml

__all__ = ["MINORS", "REAL", "edited", "written"]

MINORS = range(18, 38)
REAL = {20: "1.20.1", 31: "1.31.4", 33: "1.33.4", 34: "1.34.3"}


@cache
def written(minor: int, name: str) -> str:
    """Return a manifest by the name of its component, or config.yaml or kubeadm-flags.env."""
    nearest = 20 if minor < 22 else 31 if minor < 33 else min(minor, 34)
    __, *parts = re.split(
        r"(?m)^### (.*)\n", (Path(__file__).parents[1] / f"fixtures/kubeadm/{REAL[nearest]}.txt").read_text()
    )
    files = dict(zip(parts[::2], parts[1::2], strict=True))
    if name in files:
        return re.sub(r" --pod-infra-container-image=[^ \"]*", "", files[name]) if minor >= 35 else files[name]
    text = files[f"{name}.yaml"]
    if minor == nearest:
        return text
    pod = yaml.safe_load(text.replace(f":v{REAL[nearest]}", f":v1.{minor}.2"))
    _derive(pod, minor, name)
    return yaml.safe_dump(pod, width=1000)


def edited(text: str, *flags: str, mounts=(), **fields) -> str:
    """Return the manifest with more flags, with these directories mounted, and with these fields of its container."""
    pod = yaml.safe_load(text)
    container = pod["spec"]["containers"][0]
    container["command"] += flags
    for path in mounts:
        name = path.rpartition("/")[2]
        container["volumeMounts"].append({"mountPath": path, "name": name})
        pod["spec"]["volumes"].append({"hostPath": {"path": path, "type": "DirectoryOrCreate"}, "name": name})
    container.update(fields)
    return yaml.safe_dump(pod, width=1000)


def _derive(pod, minor, name):
    spec = pod["spec"]
    container = spec["containers"][0]
    program, *flags = container["command"]
    if minor < 20:
        container["resources"] = {} if name == "etcd" else container["resources"]
        flags = [
            flag for flag in flags if not flag.startswith(("--service-account-issuer", "--service-account-signing"))
        ]
        flags += ["--node-cidr-mask-size=24"] if name == "kube-controller-manager" else []
    if minor == 18:
        probe = container["livenessProbe"]
        del probe["periodSeconds"], container["startupProbe"]
        container.pop("readinessProbe", None)
        probe["initialDelaySeconds"], probe["httpGet"]["path"] = 15, "/health" if name == "etcd" else "/healthz"
        spec["priorityClassName"] = "system-cluster-critical"
    if minor == 22 and name in ("kube-controller-manager", "kube-scheduler"):
        flags.append("--port=0")
    if 22 <= minor < 31:
        _before_1_31(pod, minor, name)
        flags = [flag for flag in flags if minor >= 25 or "watch-progress" not in flag]
    if minor >= 36:
        container["volumeMounts"] = [mount for mount in container["volumeMounts"] if mount["name"] != "flexvolume-dir"]
        spec["volumes"] = [volume for volume in spec["volumes"] if volume["name"] != "flexvolume-dir"]
    container["command"] = [program, *sorted(flags, key=lambda flag: flag.partition("=")[0])]


def _before_1_31(pod, minor, name):
    container = pod["spec"]["containers"][0]
    if name == "etcd":
        del container["readinessProbe"]
        has_query = minor >= 25
        container["livenessProbe"]["httpGet"]["path"] = "/health" + "?exclude=NOSPACE&serializable=true" * has_query
        container["startupProbe"]["httpGet"]["path"] = "/health" + "?serializable=false" * has_query
    elif name != "kube-scheduler":
        container["volumeMounts"].append({"mountPath": "/etc/pki", "name": "etc-pki", "readOnly": True})
        pod["spec"]["volumes"].append(
            {"hostPath": {"path": "/etc/pki", "type": "DirectoryOrCreate"}, "name": "etc-pki"}
        )
    if minor < 27:
        del pod["spec"]["priority"]
