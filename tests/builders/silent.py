"""A cluster whose worker w1 is silent, with the objects that its API has, read by the real script."""

from __future__ import annotations

import json
from dataclasses import replace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import NodeObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.silent import parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node
from builders.controller_nodes import BOTH, NOW, cluster, controllers, leases

BOOT = "0b007000-0000-4000-8000-000000000001"
UUID = "4c4c4544-0042-3510-8052-b4c04f384d32"
OFF = Node("w1", ("workers",), NOW, reachable=False, why="Connection timed out")


def pod(name, owner="StatefulSet", claim="", volumes=(), tolerations=(), phase="Running", **metadata):
    owners = [{"kind": owner, "name": name.rpartition("-")[0], "controller": True}] if owner else []
    claims = [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}] if claim else []
    usual = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}
    return {
        "metadata": {"name": name, "namespace": "shop", "uid": f"uid-{name}", "ownerReferences": owners, **metadata},
        "spec": {
            "volumes": [*claims, *volumes, {"name": "token", "projected": {"sources": []}}],
            "containers": [{"env": [{"name": "PASSWORD", "value": "hunter2"}]}],
            "tolerations": [*tolerations, {**usual, "tolerationSeconds": 300}],
        },
        "status": {"phase": phase},
    }


def volume(name, claim, *places, **source):
    terms = [{"matchExpressions": [{"key": "topology", "operator": "In", "values": list(places)}]}]
    affinity = {"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}} if places else {}
    spec = {**(source or {"csi": {"driver": "san"}}), "claimRef": {"namespace": "shop", "name": claim}, **affinity}
    return {"metadata": {"name": name}, "spec": spec}


def attachment(name, node="w1"):
    return {"metadata": {"name": f"csi-{name}"}, "spec": {"nodeName": node, "source": {"persistentVolumeName": name}}}


def deployment(name, image="web:1", replicas=1, strategy="RollingUpdate"):
    template = {"spec": {"containers": [{"image": image}]}}
    spec = {"replicas": replicas, "template": template, "strategy": {"type": strategy}}
    return {"metadata": {"name": name, "namespace": "shop"}, "spec": spec}


def node_object(*taints, version="v1.31.4"):
    info = {"systemUUID": UUID, "bootID": BOOT, "kubeletVersion": version}
    metadata = {"name": "w1", "resourceVersion": "7", "labels": {"kubernetes.io/hostname": "w1"}}
    return {"metadata": metadata, "spec": {"taints": list(taints)} if taints else {}, "status": {"nodeInfo": info}}


def compact(value):
    return json.dumps(value, separators=(",", ":"))


def read(machine, node=None, denied="", **lists):
    """Return what nodes_held.sh finds of w1. By default w1 has a database on a volume of a SAN."""
    lists = {
        "pods": [pod("db-0", claim="data-db-0")],
        "persistentvolumes": [volume("pv-1", "data-db-0", "zone-a")],
        "volumeattachments": [attachment("pv-1"), attachment("pv-9", "m1")],
        **lists,
    }
    groups = {
        "/api/v1": ("pods", "persistentvolumes"),
        "/apis/storage.k8s.io/v1": ("volumeattachments",),
        "/apis/apps/v1": ("deployments", "daemonsets"),
        "/apis/apiregistration.k8s.io/v1": ("apiservices",),
        "/apis/longhorn.io/v1beta2": ("settings",) * ("settings" in lists),
    }
    table = {"GET /api/v1/nodes/w1": [(200, compact({"rows": [{"object": node or node_object()}]}))]}
    for group, kinds in groups.items():
        for kind in kinds:
            rows = compact({"rows": [{"cells": [], "object": item} for item in lists.get(kind, ())]})
            table[f"GET {group}/{kind}"] = [(403, "{}") if kind == denied else (200, rows)]
    machine.answers(table)
    answer = machine.run("nodes_held.sh", nodes="w1", precheck="yes")
    assert answer.done, answer.why
    assert "hunter2" not in "".join(answer.rest)
    return replace(parse("\n".join(answer.rest), ["w1"], frozenset(("m1", "m2", "w1")))["w1"], signs=())


def silent(facts, *allow, host=OFF, age=900, since="2026-11-21T11:58:00Z", ready="Unknown"):
    """Return the cluster in which m1 has read these facts of w1. Without `host`, the inventory lacks w1."""
    there = NodeObject("w1", ready, since=since, addresses=("10.77.0.21",), pods=("shop/db-0",), volumes=())
    beats = leases({**dict.fromkeys((*BOTH, "m1", "m2"), 5.0), "w1": age})
    objects = (NodeObject("m1", "True"), NodeObject("m2", "True"), there)
    seen = {"controllers": controllers(nodes=objects, leases=beats, nodes_listed=True)}
    first, second = cluster(m1=seen, m2=seen).masters
    nodes = (replace(first, silent={"w1": facts} if facts else None), second, *([host] if host else []))
    return with_consents(replace(cluster(), nodes=nodes), allow)
