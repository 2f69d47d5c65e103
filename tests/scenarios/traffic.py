"""A pod on each node of a cluster, and whether their traffic arrives. It knows nothing of the product."""

from __future__ import annotations

import time
from collections.abc import Sequence
from functools import partial
from shlex import quote

from scenarios.nodes import ask, succeeds
from scenarios.story import Story

__all__ = ["NODES", "pods_and_service", "pods_talk"]

NODES = ("m1", "w1")
# Runs in a pod's network namespace. Its arguments are the pod's resolver, and the addresses that must answer. A
# request to a pod fills one packet: a longer one would cross the lab's links in one piece, whatever their MTU.
_ASK = r"""
import socket, sys
labels = b"".join(bytes([len(part)]) + part for part in b"web.shop.svc.cluster.local.".split(b"."))
for _ in range(4):
    with socket.socket(type=socket.SOCK_DGRAM) as line:
        line.settimeout(3)
        line.connect((sys.argv[1], 53))
        line.send(b"id\1\0\0\1\0\0\0\0\0\0" + labels + b"\0\1\0\1")
        assert line.recv(512)[7], "no such name"
    for address in sys.argv[2:]:
        with socket.create_connection(tuple(address.split(":")), 3) as line:
            if address.endswith(":8080"):
                line.sendall(b"GET /" + b"x" * 1420 + b" HTTP/1.0\r\n\r\n")
                assert line.recv(512), "no answer"
"""
_IN_POD = """
pid=$(grep -alzx "HOSTNAME={pod}" /proc/[0-9]*/environ 2>/dev/null | head -n 1 | cut -d / -f 3)
nsenter -t "$pid" -n python3 -Sc {program} "$(sed -n 's/^nameserver //p' /proc/$pid/root/etc/resolv.conf)" {addresses}
"""


def pods_talk(story: Story, name: str, seconds: int) -> bool:
    """Tell whether the pods reach each other, their Service, the API and DNS."""
    end = time.monotonic() + seconds
    objects = " ".join([*(f"pod/{name}-{node}" for node in story.nodes), f"service/{name}", "service/kubernetes"])
    *own, api = ask(story, "m1", f"kubectl get {objects} -o jsonpath='{{..podIP}} {{..clusterIP}}'").split()
    addresses = " ".join([*(f"{address}:8080" for address in own), f"{api}:443"])
    script = partial(_IN_POD.format, program=quote(_ASK), addresses=addresses)
    while not all(succeeds(story, node, script(pod=f"{name}-{node}")) for node in story.nodes):
        if time.monotonic() > end:
            return False
        time.sleep(3)
    return True


def pods_and_service(name: str, nodes: Sequence[str] = NODES) -> dict[str, object]:
    """Return a pod for each node, and a Service of all."""
    labels = {"app": name}
    pod = {
        "tolerations": [{"key": "node-role.kubernetes.io/control-plane", "operator": "Exists"}],
        "terminationGracePeriodSeconds": 1,
        "containers": [{"name": "web", "image": "registry.k8s.io/kuberevive/web:1"}],
    }
    specs = [("Pod", f"{name}-{node}", {**pod, "nodeSelector": {"kubernetes.io/hostname": node}}) for node in nodes]
    specs.append(("Service", name, {"selector": labels, "ports": [{"port": 8080}]}))
    items = [{"apiVersion": "v1", "kind": k, "metadata": {"name": n, "labels": labels}, "spec": s} for k, n, s in specs]
    return {"apiVersion": "v1", "kind": "List", "items": items}
