"""The probe: one POSIX sh text for one SSH round trip, made of a section for each layer."""

from __future__ import annotations

import secrets
import shlex
from collections.abc import Iterable, Mapping
from itertools import chain

from .._sh.files import read_script, script_path
from .etcd.etcd_content import SH_LIMITS

__all__ = ["DISCOVERY", "FILES", "LIMITS", "SECOND", "assemble"]

_FIRST = (
    "base",
    *("probe_lib", "redact", "process", "kubeconfig", "unit_log", "api", "reclaimable", "list", "rows", "encryption"),
    *("own_api", "configs", "connections", "units", "discover", "settings", "platform", "secrets", "pods", "pod_needs"),
    *("ending", "container_starts", "mounts"),
)

# Seconds that a section may take before all of it is "could not tell". `host` scans every file of a full disk.
LIMITS: dict[str, int] = {
    "host": 25,
    "runtime": 15,
    "pki": 15,
    "kubelet": 12,
    "etcd": 15,
    "apiserver": 12,
    "rbac": 15,
    "controllers": 18,
}
# Time limits for the follow-up read, which only a node with a problem and its peers get (_actions/reads).
SECOND: dict[str, int] = {
    "changes": 25,
    "stored": 30,
    "addon_node": 20,
    "addon_objects": 30,
    "pod_runs": 30,
    "pod_logs": 40,
    "boot_clock": 10,
    "cold_names": 30,
    "clients": 25,
    "packets": 40,
    "messages": 40,
    "proxy_age": 10,
    "held": 20,
    "ahead_programs": 75,
    "next_kubelet": 45,
}
# Time limit for what the next boot will use, which only check-reboot reads.
_NEXT_BOOT = {"boot": 90}
# Time limit for finding the node's paths, which comes first. If that times out, the probe reports no section.
DISCOVERY = 15

# The filter for the text of applications, and what tells it the values that a pod was given.
_PLAIN = ("known_words", "plain_text")
_OF_PODS = (*_PLAIN, "fields", "pod_values")
# The extra sh files of sections that span several files.
_MORE = {
    "host": ("kernel", "volumes", "etcd_unseen"),
    "stored": ("etcd_files",),
    "clients": ("changes", "balancers"),
    "pod_runs": ("changes",),
    "ahead_programs": ("changes",),
    "pod_logs": _OF_PODS,
    "messages": _OF_PODS,
    "addon_node": _OF_PODS,
    "addon_objects": _PLAIN,
    "pki": ("identity",),
    "proxy_age": ("packets",),
    "held": ("hidden_store",),
    "kubelet": ("churn", "upgrade_signs", "dropped_files"),
    "etcd": ("etcd_files", "etcd_content", "etcd_unseen"),
    "controllers": ("fields",),
    "next_kubelet": ("boot", "boot_units", "boot_packages", "boot_starts"),
    "boot": (
        "packets",
        "boot_units",
        "boot_machine",
        "boot_packages",
        "boot_interfaces",
        "boot_network",
        "boot_starts",
    ),
}
# All sh files that a probe can consist of. Any other sh file below _inspect is a read-only script that is sent alone,
# with the libraries and the arguments of a step.
FILES = frozenset(f"{name}.sh" for name in chain(_FIRST, LIMITS, SECOND, _NEXT_BOOT, *_MORE.values(), ("site", "main")))


def assemble(
    sections: Iterable[str],
    overrides: Mapping[str, str] | None = None,
    factor: int = 1,
    site: Mapping[str, tuple[str, int]] | None = None,
) -> str:
    """Return the probe's sh script for these sections.

    overrides: discovery names (PKI, MANIFESTS, …) that the operator set by hand, and these:
    VERSION: the kubelet's version, if this run knows it;
    FSYNCS, HASH, HASHES: what this run knows of etcd (etcd_earlier.py);
    COMPARE: set to compare etcd's members whatever their size;
    PEERS: set if there are other control plane nodes;
    CLUSTER: set where another node reads what concerns the whole cluster: roles, nodes, their leases, signing requests.
    NODE: the name of the node whose mirror pods are wanted.
    MINOR: that node's minor version, if it is so old that it is part of the name of the kubelet's ConfigMap.
    CONNECTIONS: the failed connections to follow (network/traces.py).
    factor: scales all time limits.
    site: further sections by name, each with its call of a function of site.sh and its time limit.
    """
    limits = LIMITS | SECOND | _NEXT_BOOT
    names = [s for s in limits if s in set(sections)]
    layers = [file for name in names for file in (*_MORE.get(name, ()), name)] + (["site"] if site else [])
    head = [f"KR_SET_{key}={shlex.quote(value)}" for key, value in sorted((overrides or {}).items()) if value]
    head.append(f"KR_DISCOVERY={DISCOVERY * factor} KR_FACTOR={factor} {SH_LIMITS}")
    head.append(f"KR_EDGE={secrets.token_hex(8)}")  # begins every mark of the answer: see records.py
    for name, (call, seconds) in (site or {}).items():
        head.append(f"kr_section_{name}() {{ {call}; }}")
        names.append(name)
        limits[name] = seconds
    head.append("KR_SECTIONS=" + shlex.quote(" ".join(f"{name}:{limits[name] * factor}" for name in names)))
    return "\n".join(
        [*head, *(read_script(script_path(f"{name}.sh")) for name in dict.fromkeys((*_FIRST, *layers, "main")))]
    )
