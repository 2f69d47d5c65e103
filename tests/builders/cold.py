"""API objects for check-reboot, and a stand-in for the node that reads them."""

from __future__ import annotations

import json
from dataclasses import replace
from urllib.parse import unquote

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.cold_read import read_cold_facts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section

__all__ = ["daemonset", "limited", "pod", "service", "webhook", "with_objects"]


def _object(kind, name, labels=None, **more):
    space, _, name = name.rpartition("/")
    return {"kind": kind, "metadata": {"namespace": space, "name": name, "labels": labels or {}}, **more}


def service(name, address="10.96.0.50", port=443, outside="", **spec):
    """A Service whose pods have the label app: NAME."""
    ports = [{"port": port, "nodePort": spec.pop("node_port", None)}]
    spec = {"clusterIP": address, "ports": ports, "selector": {"app": name.partition("/")[2]}, **spec}
    return _object("services", name, spec=spec, status={"loadBalancer": {"ingress": [{"ip": outside}]}})


def _spec(image="registry.k8s.io/any:1", pull="IfNotPresent", env=None, **spec):
    variables = [{"name": name, "value": value} for name, value in (env or {}).items()]
    return {"containers": [{"image": image, "imagePullPolicy": pull, "env": variables}], **spec}


def pod(name, node="w1", owner="ReplicaSet", **spec):
    """A running pod with a token, behind the Service of the same name."""
    token = [{"projected": {"sources": [{"serviceAccountToken": {}}]}}]
    spec = _spec(**{"nodeName": node, "volumes": token, **spec})
    made = _object("pods", name, {"app": name.partition("/")[2]}, spec=spec, status={"phase": "Running"})
    made["metadata"]["ownerReferences"] = [{"kind": owner}]
    return made


def daemonset(name, **spec):
    template = {"spec": _spec(hostNetwork=True, **spec)}
    return _object("daemonsets", name, spec={"template": template}, status={"desiredNumberScheduled": 4})


def webhook(operation="CREATE", resource="pods", group="", **hook):
    """A configuration with one webhook, served by policy/engine."""
    rules = [{"operations": [operation], "apiGroups": [group], "resources": [resource]}]
    client = {"service": {"namespace": "policy", "name": "engine"}}
    hooks = [{"name": "engine.example.org", "clientConfig": client, "rules": rules, "failurePolicy": "Fail", **hook}]
    return _object("validatingwebhookconfigurations", "engine", webhooks=hooks)


def _listed(path, objects):
    path, _, query = unquote(path).partition("?")
    *_, parent, last = path.split("/")
    if parent == "namespaces":
        return [_object("namespaces", last, {"kubernetes.io/metadata.name": last})]
    found = [o for o in objects if o["kind"] == last and (last != "pods" or o["metadata"]["namespace"] == parent)]
    if "labelSelector" in query:
        return [o for o in found if f"labelSelector=app={o['metadata']['name']}&" in query]
    return [o for o in found if "nodeName" not in query or f"nodeName={o['spec']['nodeName']}&" in query]


def with_objects(cluster, *objects, names=None, rounds=None, code=200):
    """The cluster after the look of check-reboot. `names` resolves host names, and `rounds` collects each request."""

    def ask(sections, given):
        (rounds if rounds is not None else []).append(given)
        rows = ([json.dumps({"object": o}) for o in _listed(path, objects)] for path in given["PATHS"].split())
        text = "".join("\n".join([*lines, f"@code={code}\n"]) for lines in rows)
        addresses = [f"{name} {(names or {}).get(name, '')}" for name in given["NAMES"].split()]
        answer = Section("any", "ok", lists={"address": addresses}, outputs={"objects": Output(0, text)})
        return dict.fromkeys(sections, answer)

    first = replace(cluster.nodes[0], cold=read_cold_facts(ask, cluster))
    return replace(cluster, nodes=(first, *cluster.nodes[1:]), asks_next_boot=True)


def limited(cluster, *hosts):
    """The cluster as --limit leaves it: other masters are inspected, other workers are not."""
    nodes = [replace(n, outside=n.name not in hosts) for n in cluster.nodes if n.is_master or n.name in hosts]
    unseen = [type(n)(n.name, n.groups) for n in cluster.workers if n.name not in hosts]
    return replace(cluster, nodes=tuple(nodes), unseen=tuple(unseen))
