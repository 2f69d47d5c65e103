"""Wrong edits that a person makes to a configuration file, drawn from a seed. Pure.

They know nothing of the product's rules: most are slips of the hand, applied to a random line. The others are settings
as they are pasted from a tutorial for another version or another cluster.
"""

from __future__ import annotations

import random
import re
from collections.abc import Callable
from dataclasses import dataclass

__all__ = ["TARGETS", "Edit", "Target", "edited"]


@dataclass(frozen=True)
class Target:
    """A file, and what may be pasted into it: pairs of a pattern for the line before, and the new text."""

    component: str
    path: str
    nodes: tuple[str, ...]
    pasted: tuple[tuple[str, str], ...]


@dataclass(frozen=True)
class Edit:
    """An edited file. lines were written or follow a deleted line; keys are the settings in those lines."""

    how: str
    text: str
    lines: tuple[int, ...]
    keys: tuple[str, ...]


def _manifest(component: str, *flags: str) -> Target:
    pasted = [(rf"- {component}$", f"    - {flag}") for flag in flags]
    pasted.append((r"^    resources:", "      limits:\n        memory: 100m"))
    pasted.append((r"^    volumeMounts:", "    - mountPath: /var/log/kubernetes\n      name: logs"))
    return Target(component, f"/etc/kubernetes/manifests/{component}.yaml", ("m1",), tuple(pasted))


def _behind(pattern: str, *texts: str) -> tuple[tuple[str, str], ...]:
    return tuple((pattern, text) for text in texts)


_BOTH = ("m1", "w1")
_UNITS = "/usr/lib/systemd/system"
_API_SERVER = _manifest(
    "kube-apiserver",
    "--audit-policy-file=/etc/kubernetes/audit-policy.yaml",
    "--enable-admission-plugins=NodeRestriction,PodSecurityPolicy",
    "--feature-gates=RemoveSelfLink=false",
    "--insecure-port=8080",
    "--oidc-issuer-url=http://keycloak.example.com/realms/k8s",
    "--service-node-port-range=32767-80",
    "--tls-min-version=TLS1.2",
    "--tls-cipher-suites=ECDHE-RSA-AES128-GCM-SHA256",
    "--event-ttl=7d",
)
_KUBELET_CONFIG = Target(
    "kubelet",
    "/var/lib/kubelet/config.yaml",
    _BOTH,
    _behind(
        "^kind:",
        "maxPods: 250 pods",
        "cpuManagerPolicy: static",
        "featureGates:\n  DynamicKubeletConfig: true",
        "evictionHard:\n  memory.available: 500MB",
        "systemReserved:\n  memory: 500Gi",
        "imageGCHighThresholdPercent: 70",
        "resolvConf: /run/systemd/resolve/resolv.conf",
        "tlsCertFile: /etc/ssl/kubelet.crt\ntlsPrivateKeyFile: /etc/ssl/kubelet.key",
    ),
)
_CONTAINERD_CONFIG = Target(
    "containerd",
    "/etc/containerd/config.toml",
    _BOTH,
    (
        *_behind("^version", 'disabled_plugins = ["cri"]', 'root = "/proc/containerd"', "oom_score = high"),
        *_behind(
            "^  stats_collect_period",
            "\n[plugins.'io.containerd.cri.v1.images']\n  snapshotter = 'zfs'",
            "\n[plugins.'io.containerd.cri.v1.runtime'.containerd]\n  default_runtime_name = 'nvidia'",
            "\n[plugins.'io.containerd.cri.v1.runtime'.cni]\n  bin_dir = '/usr/libexec/cni'",
            "\n[grpc]\n  address = '/run/k8s/containerd.sock'",
        ),
    ),
)
# Those that are edited most often stand twice.
TARGETS = (
    *(_API_SERVER, _KUBELET_CONFIG, _CONTAINERD_CONFIG) * 2,
    _manifest(
        "etcd",
        "--quota-backend-bytes=8GB",
        "--auto-compaction-mode=hourly",
        "--heartbeat-interval=500",
        "--enable-v2=true",
        "--log-level=warning",
    ),
    _manifest(
        "kube-controller-manager",
        "--pod-eviction-timeout=30s",
        "--port=0",
        "--node-cidr-mask-size=8",
        "--cloud-provider=aws",
        "--cluster-signing-duration=10y",
    ),
    _manifest(
        "kube-scheduler",
        "--config=/etc/kubernetes/scheduler-config.yaml",
        "--address=0.0.0.0",
        "--leader-elect-renew-deadline=60s",
    ),
    Target(
        "kubelet",
        f"{_UNITS}/kubelet.service.d/10-kubeadm.conf",
        _BOTH,
        _behind(
            r"^\[Service\]",
            'Environment="KUBELET_EXTRA_ARGS=--network-plugin=cni"',
            'Environment="KUBELET_EXTRA_ARGS=--node-labels=node-role.kubernetes.io/worker="',
            'Environment="KUBELET_EXTRA_ARGS=--container-runtime-endpoint=unix:///var/run/cri-dockerd.sock"',
            "ExecStartPre=/usr/local/bin/swapoff.sh",
            "User=kubelet",
        ),
    ),
    Target("kubelet", "/var/lib/kubelet/kubeadm-flags.env", _BOTH, ()),
    Target(
        "containerd",
        f"{_UNITS}/containerd.service",
        _BOTH,
        _behind(
            r"^\[Service\]",
            "EnvironmentFile=/etc/sysconfig/proxy",
            "LimitNOFILE=8",
            "WorkingDirectory=/data/containerd",
            "ExecStart=/usr/local/bin/containerd --log-level debug",
        ),
    ),
)

_KEY = re.compile(r"(?<![\w/.'-])-{0,2}([A-Za-z][\w.-]{2,})(?= ?=|:(?: |$))")
_VALUE = re.compile(r"(?:= ?|: )['\"]?([^\s'\"]{3,})")
_Slip = Callable[[str, random.Random], "list[str] | None"]  # the lines in the place of one; None: it does not apply


def _within(
    line: str, pattern: re.Pattern[str], chance: random.Random, change: Callable[[str], str]
) -> list[str] | None:
    if not (found := list(pattern.finditer(line))):
        return None
    start, end = chance.choice(found).span(1)
    return [line[:start] + change(line[start:end]) + line[end:]]


def _typo(word: str, chance: random.Random) -> str:
    at = chance.randrange(1, len(word) - 1)
    head, tail = word[:at], word[at + 1 :]
    return chance.choice((head + tail, head + word[at] * 2 + tail, head + tail[0] + word[at] + tail[1:]))


def _other_digit(number: str, chance: random.Random) -> str:
    return number[:-1] + str((int(number[-1]) + chance.randint(1, 8)) % 10)


_SLIPS: dict[str, _Slip] = {
    "a misspelt name": lambda line, chance: _within(line, _KEY, chance, lambda word: _typo(word, chance)),
    "a misspelt value": lambda line, chance: _within(line, _VALUE, chance, lambda word: _typo(word, chance)),
    "a wrong number": lambda line, chance: _within(
        line, re.compile(r"(\d+(?:\.\d+)+|\d{4,5})"), chance, lambda number: _other_digit(number, chance)
    ),
    "a deleted line": lambda line, __: [] if "/" in line else None,
    "a wrong indent": lambda line, chance: (
        [chance.choice((" ", "\t")) + line] if re.match(r" *(- |\w+:)", line) else None
    ),
    "a lost quote": lambda line, __: [line[:-1]] if line.endswith(("'", '"')) else None,
    "a dash from a web page": lambda line, __: [line.replace("--", "\N{EN DASH}", 1)] if "--" in line else None,
    "a blank for =": lambda line, __: [line.replace("=", " ", 1)] if re.match(r" *- --.*=", line) else None,
}
# Lines of a manifest that people seldom touch.
_SELDOM = re.compile(
    r"Seconds:|Threshold:|priority|tier:|component:|protocol:|ca-certificates|ca-certs|/etc/ssl|status:"
)


def edited(target: Target, text: str, chance: random.Random) -> Edit:
    """One wrong edit of this text."""
    lines = text.splitlines()
    if target.pasted and chance.random() < 0.4:
        before, pasted = chance.choice(target.pasted)
        at = next(number for number, line in enumerate(lines, 1) if re.search(before, line))
        return _edit("a pasted setting", lines, at, 0, pasted.split("\n"))
    touched = [n for n, line in enumerate(lines) if re.match(r"\s*[^\s#]", line) and not _SELDOM.search(line)]
    while True:
        how, at = chance.choice(list(_SLIPS)), chance.choice(touched)
        new = _SLIPS[how](lines[at], chance)
        if new is not None and new != [lines[at]]:
            return _edit(how, lines, at, 1, new)


def _edit(how: str, lines: list[str], at: int, removed: int, new: list[str]) -> Edit:
    old = lines[at : at + removed]
    keys = [key for line in (*old, *new) for key in _KEY.findall(line)]
    if old and new:  # of several settings in one line, the last that begins before the change
        same = next((n for n, pair in enumerate(zip(old[0], new[0], strict=False)) if len(set(pair)) > 1), len(new[0]))
        keys = [
            key for line in (*old, *new) for key in [m[1] for m in _KEY.finditer(line) if m.start() <= same][-1:]
        ] or keys
    said = " -> ".join(repr(" ".join(line.strip() for line in part)) for part in (old, new) if part)
    text = "\n".join([*lines[:at], *new, *lines[at + removed :]]) + "\n"
    return Edit(f"{how}: {said}", text, tuple(range(at + 1, at + 1 + max(len(new), 1))), tuple(dict.fromkeys(keys)))
