"""Checks a cluster's health: its apiservers are ready, its leases are renewed, its pods run, and DNS answers."""

from __future__ import annotations

import json
import ssl
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from datetime import datetime
from typing import Any

from kr_lab.cluster import kubectl
from kr_lab.host import LabError
from kr_lab.node import try_sh
from kr_lab.state import Lab

__all__ = ["missing_for_health", "readyz", "stale_leases", "starting_pods", "wait_healthy", "wait_working"]

_CONTROLLERS = ("kube-controller-manager", "kube-scheduler")
# A pod that has started before kube-proxy would wait 30 s for its first connection to a Service.
_FORGET_UNANSWERED = "conntrack -D -p tcp --state SYN_SENT"
# Asks the name server $1 for the Service kubernetes. dd makes one datagram of the question; that of uutils does not.
_RESOLVES = r"""
exec 3<>"/dev/udp/$1/53"
printf 'kr\1\0\0\1\0\0\0\0\0\0\12kubernetes\7default\3svc\7cluster\5local\0\0\1\0\1' |
  busybox dd iflag=fullblock status=none >&3
timeout 2 dd bs=4 count=1 status=none <&3 | od -An -tx1 | grep -q '6b 72 8. .0'
"""


def readyz(address: str) -> str:
    """Return 'ok' if the apiserver's /readyz succeeds, or else the reason."""
    # The certificate may be the fault that is looked at; no credential is sent.
    context = ssl._create_unverified_context()
    try:
        with urllib.request.urlopen(f"https://{address}:6443/readyz", timeout=3, context=context) as answer:
            return str(answer.read().decode())
    except urllib.error.HTTPError as error:
        if error.code == 401:  # anonymous requests are disabled: the leases show whether the server works
            return "ok"
        failed = [line for line in error.read().decode().splitlines() if line.startswith("[-]")]
        return f"HTTP {error.code} {', '.join(failed)}".strip()
    except OSError as error:
        return str(getattr(error, "reason", error))


def stale_leases(leases: str, nodes: list[str], since: float) -> list[str]:
    """Return the nodes and controllers that have not renewed their lease since then. leases is kubectl's JSON."""
    renewed = {}
    for item in json.loads(leases)["items"]:
        renewed[(item["metadata"]["namespace"], item["metadata"]["name"])] = _moment(item["spec"].get("renewTime"))
    wanted = [("kube-node-lease", node) for node in nodes] + [("kube-system", name) for name in _CONTROLLERS]
    return [name for space, name in wanted if renewed.get((space, name), 0.0) < since]


def starting_pods(pods: list[dict[str, Any]], since: float) -> list[str]:
    """Return the pods that have not become ready since then. After a boot, the API still shows their old status."""
    starting = []
    for pod in pods:
        metadata, status = pod["metadata"], pod["status"]
        is_static = "kubernetes.io/config.mirror" in metadata.get("annotations", {})
        if is_static or status.get("phase") in ("Succeeded", "Failed"):
            continue
        starts = [each["state"].get("running", {}).get("startedAt") for each in status.get("containerStatuses", ())]
        is_ready = any((each["type"], each["status"]) == ("Ready", "True") for each in status.get("conditions", ()))
        if not is_ready or min(map(_moment, starts), default=0) < int(since):
            starting.append(metadata["name"])
    return starting


def _moment(text: str | None) -> float:
    return datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp() if text else 0.0


def missing_for_health(lab: Lab, since: float) -> list[str]:
    """Return the reasons why the cluster is not healthy yet, or an empty list."""
    lacks = []
    for node in lab.nodes:
        if node.role == "master" and (output := readyz(node.ip)) != "ok":
            lacks.append(f"apiserver of {node.name}: {output}")
    if lacks:
        return lacks
    try:
        leases = kubectl(lab, "get", "leases", "-A", "-o", "json", timeout=15)
    except LabError as error:
        return [str(error).splitlines()[-1]]
    return [f"lease of {name}" for name in stale_leases(leases, [node.name for node in lab.nodes], since)]


def _missing_for_work(lab: Lab, since: float) -> list[str]:
    try:
        items = json.loads(kubectl(lab, "get", "pods,services", "-A", "-o", "json", timeout=30))["items"]
    except LabError as error:
        return [str(error).splitlines()[-1]]
    if starting := starting_pods([each for each in items if each["kind"] == "Pod"], since):
        for node in lab.nodes:
            try_sh(lab, node, _FORGET_UNANSWERED)
        return [f"pod {name}" for name in starting]
    return [
        f"DNS on {node.name}"
        for each in items
        if each["kind"] == "Service" and each["metadata"]["name"] in ("kube-dns", "coredns")
        for node in lab.nodes
        if try_sh(lab, node, 'bash -ec "$1" bash "$2"', _RESOLVES, each["spec"]["clusterIP"]).returncode
    ]


def wait_working(lab: Lab, since: float, seconds: float = 600) -> None:
    """Wait until every pod was started after `since` and is ready, and DNS answers on every node."""
    _wait(lab, lambda: _missing_for_work(lab, since), seconds)


def wait_healthy(lab: Lab, since: float, seconds: float = 600) -> None:
    """Wait until every apiserver is ready and every lease was renewed after `since`."""
    _wait(lab, lambda: missing_for_health(lab, since), seconds)


def _wait(lab: Lab, missing: Callable[[], list[str]], seconds: float) -> None:
    deadline = time.monotonic() + seconds
    lacks = ["nothing was asked yet"]
    while time.monotonic() < deadline:
        lacks = missing()
        if not lacks:
            return
        time.sleep(1)
    raise LabError(f"lab '{lab.name}' is not healthy after {seconds:.0f} s: {'; '.join(lacks)[:600]}")
