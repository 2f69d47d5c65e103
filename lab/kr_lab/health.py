"""Checks a cluster's health: every apiserver is ready at its own address, and every lease is renewed."""

from __future__ import annotations

import json
import ssl
import time
import urllib.error
import urllib.request
from datetime import datetime

from kr_lab.cluster import kubectl
from kr_lab.host import LabError
from kr_lab.state import Lab

__all__ = ["missing_for_health", "readyz", "stale_leases", "wait_healthy"]

_CONTROLLERS = ("kube-controller-manager", "kube-scheduler")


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
        text = item["spec"].get("renewTime", "1970-01-01T00:00:00Z")
        moment = datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()
        renewed[(item["metadata"]["namespace"], item["metadata"]["name"])] = moment
    wanted = [("kube-node-lease", node) for node in nodes] + [("kube-system", name) for name in _CONTROLLERS]
    return [name for space, name in wanted if renewed.get((space, name), 0.0) < since]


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


def wait_healthy(lab: Lab, since: float, seconds: float = 600) -> None:
    """Wait until every apiserver is ready and every lease was renewed after `since`."""
    deadline = time.monotonic() + seconds
    lacks = ["nothing was asked yet"]
    while time.monotonic() < deadline:
        lacks = missing_for_health(lab, since)
        if not lacks:
            return
        time.sleep(1)
    raise LabError(f"lab '{lab.name}' is not healthy after {seconds:.0f} s: {'; '.join(lacks)[:600]}")
