"""An API server's workloads, pods and volumes, and what their nodes remember, for a captured healthy cluster.

Times are seconds before the capture. The stand-in answers with tables as kube-apiserver does, selectors included.
"""

from __future__ import annotations

import json
import re
import subprocess
from dataclasses import replace
from datetime import datetime, timezone
from urllib.parse import parse_qs, urlsplit

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications import query, required
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.last_shutdown import ran_before
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import applications as facts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import gathering
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.lists import Listed, read_lists
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from builders.captured import captured, changed
from builders.sh_files import sh_file

__all__ = [
    "DAY",
    "HOUR",
    "NOW",
    "Site",
    "between_crashes",
    "booted",
    "condition",
    "crash_loop",
    "crashing",
    "ended",
    "quiet_cluster",
    "silenced",
    "waiting",
]

HOUR, DAY = 3600, 86400
NOW = int(captured("current", "healthy").now.timestamp())
_LONG_AGO = 90 * DAY
_VERSIONS = {
    "Job": "batch/v1",
    "CronJob": "batch/v1",
    **dict.fromkeys(("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"), "apps/v1"),
}
_PATH = re.compile(r"/(?:api|apis/[^/]+)/v1\w*(?:/namespaces/([^/]+))?/([^/]+)(?:/(.+))?")


def _at(ago):
    return f"{datetime.fromtimestamp(NOW - ago, timezone.utc):%Y-%m-%dT%H:%M:%SZ}"


def condition(kind, is_true, since=_LONG_AGO, reason="Some"):
    """An entry of status.conditions."""
    return {"type": kind, "status": str(is_true), "lastTransitionTime": _at(since), "reason": reason}


def quiet_cluster():
    """The captured cluster, in which nothing has started for months."""
    cluster = captured("current", "healthy")
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "kubelet", active_for=_LONG_AGO)
        cluster = changed(cluster, node.name, "apiserver", started=NOW - _LONG_AGO) if node.is_master else cluster
    return cluster


def silenced(cluster, lease, ago):
    """The cluster with that lease last renewed then."""
    for master in cluster.masters:
        old = datetime.fromtimestamp(NOW - ago, timezone.utc)
        leases = tuple(replace(one, renewed=old) if one.name == lease else one for one in master.controllers.leases)
        cluster = changed(cluster, master.name, "controllers", leases=leases)
    return cluster


def booted(ago, off_for=60):
    """A boot, after the node was off for so long."""
    return facts.Boot(NOW - ago, NOW - ago - off_for)


def crash_loop(first, last=0, runs=1):
    """The starts of a container that ends after `runs` seconds each time."""
    starts, pause = [first], 0
    while (following := starts[-1] - runs - pause - 1) > last:
        starts.append(following)
        pause = min(300, max(10, 2 * pause))
    return starts


def crashing(starts, runs=1, code=1, reason="Error"):
    """The fields of a pod whose container is in back-off after these starts."""
    ended = {"reason": reason, "exitCode": code, "startedAt": _at(starts[-1]), "finishedAt": _at(starts[-1] - runs)}
    state = {"state": {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 5m0s restarting"}}}
    container = {**state, "lastState": {"terminated": ended}, "restartCount": len(starts) - 1}
    return {"status": "CrashLoopBackOff", "container": container, "unready": starts[-1] - runs, "starts": starts}


def ended(ago, reason="Unknown", code=255, began=7 * DAY, policy="Never"):
    """The fields of a pod that has ended for good. By default, a power cut has ended it."""
    state = {"reason": reason, "exitCode": code, "startedAt": _at(began), "finishedAt": _at(ago)}
    pod = {"status": reason, "phase": "Failed" if code else "Succeeded", "policy": policy, "created": began + 1}
    return pod | {"container": {"state": {"terminated": state}}, "unready": ago, "starts": [began]}


def between_crashes(starts, runs):
    """The fields of a pod that is ready, because its container has just been started once more."""
    crashed = crashing(starts[:-1], runs)["container"]
    return {"container": crashed | {"state": {"running": {"startedAt": _at(starts[-1])}}}, "starts": starts}


def waiting(reason, since, message="", starts=()):
    """The fields of a pod whose container has waited since then, perhaps after runs that a boot has ended."""
    container = {"state": {"waiting": {"reason": reason, "message": message}}}
    if starts:
        lost = {"reason": "Unknown", "exitCode": 255, "startedAt": _at(starts[-1]), "finishedAt": _at(since)}
        container["lastState"] = {"terminated": lost}
    phase = "Running" if starts else "Pending"
    return {"status": reason, "container": container, "unready": since, "starts": starts, "phase": phase}


class Site:
    """The objects, and the records of the nodes."""

    def __init__(self):
        self.objects = {}  # resource -> (cells, object)
        self.boots, self.starts, self.words = {}, {}, {}
        self.clocks = {}  # node -> what its clock showed at the boot
        self.asked, self.failing, self.failure = [], "", 403
        self.sent = ""  # the states that have left the node

    def add(self, resource, name, cells=(), **fields):
        """Any object, by NAMESPACE/NAME or NAME."""
        space, __, own = name.rpartition("/")
        about = {"name": own, **({"namespace": space} if space else {}), "uid": f"{resource}-{space}-{own}"}
        whole = {**fields, "metadata": about | fields.get("metadata", {})}
        self.objects.setdefault(resource, []).append(([own, *cells], whole))
        return whole

    def workload(self, kind, name, *pods, wanted=None, ready=None, changed=_LONG_AGO, unavailable=None, **more):
        """A workload with these pods, each as the arguments of pod().

        changed: when its template was written. applied: when its manifest was, if later. restarted: when a rollout
        restart made its last revision. overdue: since when its rollout is that. created, refused, spec: as they say.
        real_names: the names of a Deployment's pods have the hash of their template, as those of a real one do.
        """
        own, wanted = name.partition("/")[2], len(pods) if wanted is None else wanted
        ready = sum("unready" not in pod for pod in pods) if ready is None else ready
        cells = {
            "Deployment": [f"{ready}/{wanted}", wanted, ready, "9d", "app", f"{own}:1", f"app={own}"],
            "StatefulSet": [f"{ready}/{wanted}", "9d", "app", f"{own}:1"],
            "DaemonSet": [wanted, wanted, ready, wanted, ready, "<none>", "9d", "app", f"{own}:1", f"app={own}"],
        }[kind]
        writes = [_write(more.get("applied", changed), {"f:template": {"f:spec": {"f:containers": {}}}})]
        if "restarted" in more:
            writes.append(_write(more["restarted"], {"f:template": {"f:metadata": {"f:annotations": {}}}}))
        revision = {"creationTimestamp": _at(more.get("restarted", changed)), "labels": {"app": own}}
        revision["ownerReferences"] = _owned_by(f"{kind}/{own}")
        revision["labels"]["pod-template-hash" if kind == "Deployment" else "controller-revision-hash"] = "5d4"
        self.add("replicasets" if kind == "Deployment" else "controllerrevisions", f"{name}-5d4", metadata=revision)
        conditions = []
        if "overdue" in more:
            conditions.append({"type": "Progressing", "status": "False", "lastTransitionTime": _at(more["overdue"])})
        if unavailable is not None:
            conditions.append({"type": "Available", "status": "False", "lastTransitionTime": _at(unavailable)})
        if refused := more.get("refused"):
            conditions.append({"type": "ReplicaFailure", "status": "True", "message": refused})
        about = {"creationTimestamp": _at(more.get("created", max(changed, _LONG_AGO))), "managedFields": writes}
        about |= {"ownerReferences": _owned_by(more["owner"])} if "owner" in more else {}
        self.add(
            f"{kind.lower()}s",
            name,
            cells,
            metadata=about,
            spec=more.get("spec", {}),
            status={"conditions": conditions},
        )
        for number, pod in enumerate(pods):
            labels = {"app": own, "pod-template-hash" if kind == "Deployment" else "controller-revision-hash": "5d4"}
            labels |= {"statefulset.kubernetes.io/pod-name": f"{own}-{number}"} if kind == "StatefulSet" else {}
            prefix = f"{own}-5d4-" if kind == "Deployment" else f"{own}-"
            about = {"labels": labels, "generateName": prefix, **pod.get("about", {})}
            owner = f"ReplicaSet/{prefix[:-1]}" if kind == "Deployment" else f"{kind}/{own}"
            pod_name = f"{name}-5d4-{number}" if more.get("real_names") and kind == "Deployment" else f"{name}-{number}"
            self.pod(pod_name, owner=owner, image=f"{own}:1", **{"created": changed, **pod, "about": about})
        return self

    def controller(self, resource, name, created=_LONG_AGO, owner=None, cells=(), **fields):
        """An object that owns pods, or that a controller keeps."""
        about = {"creationTimestamp": _at(created), **({"ownerReferences": _owned_by(owner)} if owner else {})}
        self.add(resource, name, cells, metadata=about, **fields)
        return self

    def custom(self, kind, name, spec, keeps="persistentvolumeclaims", created=_LONG_AGO, owner=None, **status):
        """A custom resource with its definition, and with an object of the resource `keeps` that it owns."""
        resource = f"{kind.lower()}s"
        if resource not in self.objects:
            self.add("customresourcedefinitions", f"{resource}.example.org")
        if keeps:
            self.controller(keeps, f"{name}-kept", created, f"{kind}/{name.partition('/')[2]}")
        fields = {"apiVersion": "example.org/v1", "kind": kind, "spec": spec, "status": status}
        return self.controller(resource, name, created, owner, **fields)

    def job(self, name, *pods, started, failed=None, done=False, owner=None, suspend=False):
        """A Job with these pods. failed: when it has failed for good."""
        own = name.partition("/")[2]
        conditions = [condition("Failed", True, failed, "BackoffLimitExceeded")] if failed else []
        conditions += [condition("Complete", True, started - 5)] if done else []
        status = {"conditions": conditions, "startTime": _at(started), "successful": str(int(done))}
        fields = {"apiVersion": "batch/v1", "spec": {"suspend": suspend}, "status": status}
        self.controller("jobs", name, started, owner, ["Some", f"{int(done)}/1", "5s", "9d"], **fields)
        for number, pod in enumerate(pods):
            self.pod(f"{name}-{number}", owner=f"Job/{own}", about={"labels": {"job-name": own}}, **pod)
        return self

    def cron_job(self, name, schedule="0 3 * * *", created=_LONG_AGO, suspend=False, active=False, **times):
        """A CronJob. times: when it was last `scheduled`, and has last `succeeded`."""
        keys = {"scheduled": "lastScheduleTime", "succeeded": "lastSuccessfulTime"}
        status = {keys[word]: _at(ago) for word, ago in times.items()} | {"active": [{"name": "run"}] * active}
        spec = {"schedule": schedule, "suspend": suspend}
        return self.controller("cronjobs", name, created, apiVersion="batch/v1", spec=spec, status=status)

    def replica_set(self, name, ready, wanted, **more):
        """A ReplicaSet that has no Deployment."""
        return self.controller("replicasets", name, cells=[wanted, wanted, ready, "9d", "app", "own:1", "a=b"], **more)

    def claim(self, name, created=_LONG_AGO):
        """A PersistentVolumeClaim."""
        self.add("persistentvolumeclaims", name, metadata={"creationTimestamp": _at(created)}, spec={})
        return self

    def pod(self, name, *, node="w1", status="Running", phase="Running", created=_LONG_AGO, unready=None, **more):
        """A pod. It is ready unless `unready` says since when it is not. seen: when its kubelet noticed, if later."""
        about = {"creationTimestamp": _at(created), **more.get("about", {})}
        if "owner" in more:
            about["ownerReferences"] = _owned_by(more["owner"])
        running = {"state": {"running": {"startedAt": _at((more.get("starts") or [created])[-1])}}}
        container = {"name": "app", "ready": unready is None, **more.get("container", running)}
        condition = {"type": "Ready", "status": str(unready is None), "lastTransitionTime": _at(unready or 0)}
        seen = condition | {"type": "ContainersReady", "lastTransitionTime": _at(more.get("seen", unready or 0))}
        state = {"phase": phase, "conditions": [condition, seen], "containerStatuses": [container] if node else []}
        state |= {"startTime": _at(more.get("accepted", created))} if node else {}
        spec = {"nodeName": node, "containers": [{"name": "app", "image": more.get("image", "own:1")}]}
        spec |= {"restartPolicy": more.get("policy", "Always"), "volumes": more.get("volumes", [])}
        spec |= more.get("spec", {})
        cells = [f"{int(unready is None)}/1", status, "0", "9d", "<none>", node or "<none>", "<none>", "<none>"]
        whole = self.add("pods", name, cells, metadata=about, spec=spec, status=state | more.get("state", {}))
        uid = whole["metadata"]["uid"]
        self.starts[f"{uid}/app"] = tuple(NOW - ago for ago in more.get("starts", ()))
        self.words[f"{uid}/app"] = tuple(Line(None, text) for text in more.get("log", ()))
        for number, (reason, message, ago) in enumerate(more.get("events", ())):
            event = {"reason": reason, "message": message, "lastTimestamp": _at(ago), "type": "Warning"}
            self.add("events", f"{name}.{number}", involvedObject={"uid": uid}, **event)
        return self

    def selected(self, path):
        """The cells and the object of each row that the path selects."""
        url = urlsplit(path)
        (space, resource, name), query = _PATH.fullmatch(url.path).groups(), parse_qs(url.query)
        terms = {key: query[key][0].split(",") if key in query else () for key in ("labelSelector", "fieldSelector")}
        return [
            (cells, whole)
            for cells, whole in self.objects.get(resource, ())
            if space in (None, whole["metadata"].get("namespace")) and name in (None, cells[0])
            if all(_has_label(whole["metadata"].get("labels", {}), term) for term in terms["labelSelector"])
            if all(_has_field(whole, term) for term in terms["fieldSelector"])
        ]

    def table(self, path):
        """The answer of kube-apiserver."""
        rows = []
        for cells, whole in self.selected(path):
            ended = whole.get("status", {}).get("phase") in ("Failed", "Succeeded") and "containers" in whole["spec"]
            conditions = {"conditions": [{"type": "Completed", "status": "True"}]} if ended else {}
            part = whole if "includeObject=Object" in path else {"metadata": whole["metadata"]}
            rows.append({"cells": cells, **conditions, "object": None if "includeObject=None" in path else part})
        return json.dumps({"kind": "Table", "metadata": {}, "rows": rows}, separators=(",", ":"))

    def short_rows(self, path):
        """What pod_reads.sh makes of that answer."""
        self.asked.append(path)
        if self.failing and self.failing in path:
            return Listed(self.failure)
        rows = []
        for row in json.loads(self.table(path))["rows"]:
            about = (row["object"] or {}).get("metadata", {})
            picked = ("namespace", "uid", "generateName", "labels", "creationTimestamp")
            short = {key: about[key] for key in picked if key in about}
            short |= {"controller": about["ownerReferences"][0]} if "ownerReferences" in about else {}
            if policy := (row["object"] or {}).get("spec", {}).get("externalTrafficPolicy"):
                short["externalTrafficPolicy"] = policy
            rows.append({"cells": row["cells"], **short, **({"type": "Completed"} if "conditions" in row else {})})
        return Listed(200, tuple(map(json.dumps, rows)))

    def states(self, paths):
        """What the real filter of a node makes of the answers."""
        self.asked += paths
        lines = []
        for path in paths:
            if self.failing and self.failing in path:
                lines.append(f"@code={self.failure}")
            elif path == "/apis/example.org":
                lines += ['{"kind":"APIGroup","versions":[{"groupVersion":"example.org/v1"}]}', "@code=200"]
            else:
                is_custom = "example.org" in path  # the API server sorts the keys of such an object
                rows = json.loads(self.table(path))["rows"]
                lines += [*(json.dumps(row, sort_keys=is_custom, separators=(",", ":")) for row in rows), "@code=200"]
        self.sent += (text := _filtered("\n".join(lines)))
        return read_lists(text, len(paths))

    def read(self, cluster=None, **settings):
        """The cluster with these applications, and with these of the operator's variables."""
        cluster = cluster or quiet_cluster()
        cluster = replace(cluster, settings={f"kuberevive_{name}": value for name, value in settings.items()})
        names = {
            name.rpartition("/")[2] for name in (*required.required_workloads(cluster.settings), *ran_before(cluster))
        }
        asked = query.query_about(cluster, names)
        found = gathering.gather(
            gathering.Api(lambda paths: [*map(self.short_rows, paths)], self.wholes, self.states), asked
        )
        first = [facts.Boot(NOW - _LONG_AGO)]
        nodes = {
            node.name: facts.NodeRuns("", tuple(self.boots.get(node.name, first)), self.starts, self.words)
            for node in cluster.nodes
            if node.reachable
        }
        nodes |= {node: replace(nodes[node], clock_at_boot=NOW - ago) for node, ago in self.clocks.items()}
        return replace(cluster, applications=replace(found, nodes=nodes))

    def wholes(self, paths):
        """The whole objects of each path that can be read."""
        self.asked += paths
        readable = (path for path in paths if not (self.failing and self.failing in path))
        return {path: [whole for __, whole in self.selected(path)] for path in readable}


def _filtered(text):
    script = "\n".join((*(sh_file(name).read_text() for name in ("fields.sh", "workload_states.sh")), "kr_states"))
    return subprocess.run(["sh", "-c", script], input=text, capture_output=True, text=True, check=True).stdout


def _write(ago, fields):
    return {"time": _at(ago), "fieldsV1": {"f:spec": fields}}


def _owned_by(owner):
    """The references to a controller KIND or KIND/NAME. One of another API group is GROUP/VERSION/KIND/NAME."""
    *group, kind, name = owner.split("/") if "/" in owner else (owner, "x")
    version = "/".join(group) or _VERSIONS.get(kind, "example.org/v1")
    return [{"apiVersion": version, "kind": kind, "name": name, "controller": True}]


def _has_label(labels, term):
    key, __, value = term.partition("=")
    return key[1:] not in labels if key.startswith("!") else labels.get(key) == value if value else key in labels


def _has_field(whole, term):
    path, operator, value = re.split("(!?=)", term)
    for key in path.split("."):
        whole = whole.get(key, "")
    return (whole == value) == (operator == "=")
