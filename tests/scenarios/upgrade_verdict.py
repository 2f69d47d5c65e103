"""How a cluster ends after an interrupted upgrade. Only a refusal is read from the product; all else is asked anew."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence

from kr_lab.base import image_tags
from kr_lab.build import CONTROL_PLANE, ensure_profile
from kr_lab.cluster import kubectl
from kr_lab.host import LabError
from kr_lab.node import try_sh
from kr_lab.recipes import load_plan
from kr_lab.state import Lab
from kr_lab.workload import snapshot_secrets
from scenarios.runs import Run

__all__ = ["Part", "Release", "are_secrets_kept", "next_command", "one_version", "parts_of", "release_of", "summary"]

Part = tuple[str, str]  # a program or an object, and its version
Release = Mapping[str, str]  # the version of each part

_NONE = "none"
# The name of a process is cut to 15 characters.
_VERSIONS = 'for pid in $(pgrep -x "$(printf %.15s "$1")"); do /proc/$pid/exe --version 2>&1 | head -n 1; done'
_NUMBER = re.compile(r"\d+\.\d+\.\d+")


def release_of(profile: str) -> Release:
    """Return the versions of a cluster of that profile. The lab's CoreDNS differs only by its tag."""
    plan = load_plan(profile)
    etcd = next(recipe.version for recipe in plan.components if recipe.name == "etcd")
    coredns = next(tag for tag in image_tags(ensure_profile(profile).images) if "/coredns:" in tag)
    kubernetes = dict.fromkeys((*CONTROL_PLANE, "kube-proxy", "kubelet", "kubeadm-config"), plan.kubernetes)
    return {**kubernetes, "etcd": etcd, "coredns": _number(coredns)}


def _number(text: str) -> str:
    found = _NUMBER.search(text)
    return found[0] if found else _NONE


def parts_of(lab: Lab) -> list[Part]:
    """Ask each running program for its version, and the API for kubeadm-config and the add-ons."""
    parts: list[Part] = []
    for node in lab.nodes:
        for program in (*(CONTROL_PLANE if node.role == "master" else ()), "kube-proxy", "kubelet"):
            answers = try_sh(lab, node, _VERSIONS, program).stdout.splitlines()
            parts += [(program, _number(answer)) for answer in answers or [""]]
    objects = ("configmap/kubeadm-config", "daemonset/kube-proxy", "deployment/coredns")
    try:
        config, *addons = json.loads(kubectl(lab, "-n", "kube-system", "get", *objects, "-o", "json"))["items"]
        pods = json.loads(kubectl(lab, "-n", "kube-system", "get", "pods", "-l", "k8s-app=kube-dns", "-o", "json"))
    except LabError:
        return [*parts, ("kubeadm-config", _NONE)]
    stored = config["data"]["ClusterConfiguration"].partition("kubernetesVersion:")[2].partition("\n")[0]
    parts.append(("kubeadm-config", _number(stored)))
    for spec in (*(addon["spec"]["template"]["spec"] for addon in addons), *(pod["spec"] for pod in pods["items"])):
        parts.append((spec["containers"][0]["name"], _number(spec["containers"][0]["image"])))
    return parts


def one_version(parts: Sequence[Part], old: Release, new: Release) -> str:
    """Return the version of Kubernetes that all parts belong to, or nothing. A kubelet may be older, but not newer."""
    for release in (old, new):
        allowed = {*release.items(), ("kubelet", old["kubelet"])}
        if set(parts) <= allowed and {name for name, _ in parts} == set(release):
            return release["kube-apiserver"]
    return ""


def summary(parts: Sequence[Part]) -> str:
    """Return each part with its versions, such as "etcd=3.5.21/3.6.16"."""
    versions: dict[str, set[str]] = {}
    for name, version in parts:
        versions.setdefault(name, set()).add(version)
    return " ".join(f"{name}={'/'.join(sorted(found))}" for name, found in versions.items())


def are_secrets_kept(lab: Lab, before: Mapping[str, object]) -> bool | None:
    """Tell whether these Secrets have the same UIDs and contents. None: they cannot be listed."""
    try:
        after = snapshot_secrets(lab)
    except LabError:
        return None
    return {name: after.get(name) for name in before} == before


def next_command(run: Run) -> str:
    """Return the command of the next step, if the run has refused a repair or has left one to the operator."""
    steps = re.findall(r"^Next step: .*(?:\n +\S.*)*", run.text, re.MULTILINE)
    if not run.rc or not steps:
        return ""
    lines = steps[-1].splitlines()
    is_command = [line.startswith(" " * 5) for line in lines]
    prose = " ".join(" ".join(line for line, is_so in zip(lines, is_command, strict=True) if not is_so).split())
    has_refused = run.report["refused"] or run.steps("refused") or "by hand" in prose
    if not has_refused or "Run the planned repairs" in prose:
        return ""
    return " ".join(line.strip(" \\") for line, is_so in zip(lines, is_command, strict=True) if is_so)
