"""The database of the layout site: its switchover, and how its servers have ended. For a test and for a bench."""

from __future__ import annotations

import json
import time
from contextlib import suppress
from typing import Any

from kr_lab.cluster import kubectl
from kr_lab.host import LabError
from kr_lab.node import node_sh
from kr_lab.orders import Verdict, judge
from kr_lab.state import Lab
from scenarios.switching import is_shut_down

__all__ = [
    "CLUSTER",
    "await_whole",
    "begin_switchover",
    "is_whole",
    "last_logged",
    "patch_spec",
    "status_of",
    "unclean_servers",
]

CLUSTER = ("-n", "orders", "clusters.postgresql.cnpg.io/db")


def status_of(lab: Lab) -> dict[str, Any]:
    """Return the status of CloudNativePG's Cluster."""
    status: dict[str, Any] = json.loads(kubectl(lab, "get", *CLUSTER, "-o", "json"))["status"]
    return status


def is_whole(lab: Lab) -> bool:
    """Tell whether the operator calls both servers ready, and plans no other primary."""
    status = status_of(lab)
    is_settled = status["currentPrimary"] == status["targetPrimary"] and "healthy" in status["phase"]
    return is_settled and status.get("readyInstances") == 2


def await_whole(lab: Lab, seconds: float = 600) -> Verdict:
    """Wait until the site takes orders and has its replica again."""
    deadline = time.monotonic() + seconds
    while True:
        verdict = judge(lab)
        with suppress(LabError):  # the API server may still be starting
            if not verdict.down and verdict.replicas and is_whole(lab):
                return verdict
        assert time.monotonic() < deadline, f"the site is not whole after {seconds} s:\n{verdict.text()}"
        time.sleep(3)


def patch_spec(lab: Lab, spec: dict[str, Any]) -> None:
    """Merge these fields into the Cluster's spec."""
    kubectl(lab, "patch", *CLUSTER, "--type=merge", "-p", json.dumps({"spec": spec}))


def begin_switchover(lab: Lab) -> None:
    """Ask for the replica's promotion, with the fields that `kubectl cnpg promote` sets."""
    status = status_of(lab)
    (replica,) = set(status["instanceNames"]) - {status["currentPrimary"]}
    asked = {
        "targetPrimary": replica,
        "targetPrimaryTimestamp": time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime()),
        "phase": "Switchover in progress",
        "phaseReason": f"Switching over to {replica}",
    }
    kubectl(lab, "patch", *CLUSTER, "--subresource=status", "--type=merge", "-p", json.dumps({"status": asked}))


def last_logged(lab: Lab, pod: str, words: str) -> str:
    """Return the time of the last line with these words in the logs of a server's containers, or an empty string."""
    script = 'grep -hsF -e "$2" /var/log/pods/orders_"$1"_*/postgres/*.log | cut -d " " -f 1'
    said = (node_sh(lab, node, script, pod, words) for node in lab.nodes[lab.masters :])
    return max("".join(said).split(), default="")


def unclean_servers(lab: Lab) -> list[str]:
    """Return the nodes, which are off, whose PostgreSQL will need a crash recovery."""
    unclean = []
    for node in lab.nodes[lab.masters :]:
        data = node_sh(lab, node, "ls -d /opt/local-path-provisioner/*/pgdata").strip()
        if not is_shut_down(lab.root(node) / data.lstrip("/")):
            unclean.append(node.name)
    return unclean
