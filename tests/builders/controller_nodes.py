"""Clusters of two masters and a worker by their API servers, controllers and leases, for the tests of their judging."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta, timezone
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    Controller,
    ControllersFacts,
    Lease,
    NodeObject,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Disk
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, Outcome
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver, parsed_controllers, parsed_host, parsed_kubelet, parsed_runtime

NOW = datetime(2026, 11, 21, 12, 0, 0, tzinfo=timezone.utc)
EPOCH = int(NOW.timestamp())
BOTH = ("kube-controller-manager", "kube-scheduler")
MANIFEST = FileFact("/etc/kubernetes/manifests/kube-apiserver.yaml", "ok", 4000)
API = parsed_apiserver(
    manifest=MANIFEST,
    address="10.77.0.11",
    listening=True,
    readyz=200,
    now=EPOCH,
    started=EPOCH - 900,
    kubelet_started=EPOCH - 1000,
    log_path="/var/log/pods/x/kube-apiserver/12.log",
    log_written=EPOCH - 1,
    restarts=12,
)
DISK = Disk("/", "/dev/sda1", "ext4", 40 * 2**30, 30 * 2**30, 10**6, 9 * 10**5, read_only=False, holds=("/",))
LAYERS = ("apiserver", "controllers")


def controller(name: str, **changes: Any) -> Controller:
    plain = Controller(
        name,
        manifest=FileFact(f"/etc/kubernetes/manifests/{name}.yaml", "ok"),
        kubeconfig=f"/etc/kubernetes/{name.removeprefix('kube-')}.conf",
        started=EPOCH - 900,
        kubeconfig_state="ok",
        kubeconfig_mtime=EPOCH - 5000,
    )
    return replace(plain, **changes)


def leases(ages: dict[str, float], holder: str = "m1") -> tuple[Lease, ...]:
    def lease(name: str, age: float) -> Lease:
        space = "kube-system" if name in BOTH else "kube-node-lease"
        who = f"{holder}_0a1b" if name in BOTH else name
        return Lease(space, name, who, NOW - timedelta(seconds=age))

    return tuple(lease(name, age) for name, age in ages.items())


def controllers(**changes: Any) -> ControllersFacts:
    everything = leases(dict.fromkeys((*BOTH, "m1", "m2", "w1"), 5.0))
    objects = tuple(NodeObject(n, "True") for n in ("m1", "m2", "w1"))
    plain = parsed_controllers(
        controllers=tuple(controller(n) for n in BOTH),
        api_answers=True,
        leases=everything,
        nodes=objects,
        workloads=(),
        now=EPOCH,
        kubelet_started=EPOCH - 1000,
    )
    return replace(plain, **changes)


def node(name: str, **facts: Any) -> Node:
    master = name.startswith("m")
    given: dict[str, Any] = {
        "host": parsed_host(EPOCH, disks=(DISK,)),
        "kubelet": parsed_kubelet(node_name=name, running=True),
        "runtime": parsed_runtime(),
        "controllers": controllers() if master else parsed_controllers(),
        "apiserver": API if master else parsed_apiserver(present=False),
        **facts,
    }
    return Node(name, ("masters" if master else "workers",), NOW, clock_skew=0.0, **given)


def cluster(**nodes: dict[str, Any]) -> Cluster:
    return Cluster(tuple(node(n, **nodes.get(n, {})) for n in ("m1", "m2", "w1")), NOW)


def found(given: Cluster) -> dict[str, Finding]:
    return {f.id: f for f in diagnose(given, LAYERS)[0]}


def unknown(given: Cluster) -> list[Outcome]:
    return [o for o in diagnose(given, LAYERS)[1] if o.state == "could_not_tell"]
