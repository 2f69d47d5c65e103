"""Why a kubelet exits right after its start, according to its log. Pure."""

from __future__ import annotations

import re

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import KubeletFacts

__all__ = ["rejected_driver", "rejected_flag", "rejected_setting", "rejects_cgroup"]

_CGROUP = "configured to not run on a host using cgroup v1"
_UNKNOWN = re.compile(r"unknown flag: --([a-z0-9-]+)")
_SETTING = re.compile(r"unrecognized feature gate: \w+")

_DIFFERS = re.compile(r'kubelet cgroup driver: \\?"(\w+)\\?" is different from docker cgroup driver: \\?"(\w+)\\?"')


def rejected_driver(kubelet: KubeletFacts) -> tuple[str, str]:
    """The kubelet's cgroup driver and Docker's, if it last exited because they differ; else two empty strings."""
    found = _DIFFERS.search(kubelet.log_tail[-1]) if kubelet.log_tail and not kubelet.healthy else None
    return (found[1], found[2]) if found else ("", "")


def rejected_flag(kubelet: KubeletFacts) -> str:
    """The flag that caused its last exit, without its dashes; empty: something else did, or it runs."""
    match = _UNKNOWN.search(kubelet.log_tail[-1]) if kubelet.log_tail and not kubelet.healthy else None
    return match[1] if match else ""


def rejected_setting(kubelet: KubeletFacts) -> str:
    """The configuration error that keeps crashing it, as logged; empty: something else does, or it was stopped."""
    restarts = kubelet.active == "activating" and bool(kubelet.log_tail)
    found = _SETTING.search(kubelet.log_tail[-1]) if restarts else None
    return found[0] if found else ""


def rejects_cgroup(kubelet: KubeletFacts) -> bool:
    """Whether it last exited because the machine uses cgroup v1."""
    return not kubelet.healthy and bool(kubelet.log_tail) and _CGROUP in kubelet.log_tail[-1]
