"""Take the facts of applications from whole objects of the API, whose secrets the node has blanked."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ..addons.addon_facts import ApiObject, dig
from ..excerpt import excerpt
from .applications import Attachment, Claim, Container, Ending, Event, Mount, Pod, Volume
from .tables import Row, epoch

__all__ = [
    "attachment_of",
    "claim_of",
    "claims_of_pod",
    "events_of",
    "events_path",
    "failures_of",
    "held_back",
    "is_pinned_to",
    "is_restart",
    "pod_of",
    "unavailable_since",
    "volume_of",
]

_MESSAGE = 600  # characters
_REVISED = 10  # seconds from the write of a template until its controller has made a revision
_HELD_BACK = 10  # pods
_HOST_NAME = "kubernetes.io/hostname"
_NO_SOURCE = {"accessModes", "capacity", "claimRef", "nodeAffinity", "mountOptions"}


def pod_of(row: Row, whole: ApiObject) -> Pod:
    """Return the facts of the pod in this row."""
    about, spec, status = whole["metadata"], whole["spec"], whole.get("status", {})
    conditions = {each["type"]: each for each in status.get("conditions") or () if each.get("status") != "True"}
    why = status if status.get("reason") else conditions.get("PodScheduled", {})
    owner = next((each for each in about.get("ownerReferences") or () if each.get("controller")), None)
    volumes = spec.get("volumes") or ()
    claims = {volume["name"]: dig(volume, "persistentVolumeClaim", "claimName") for volume in volumes}
    claims |= {volume["name"]: f"{row.name}-{volume['name']}" for volume in volumes if "ephemeral" in volume}
    claims = {volume: f"{row.space}/{claim}" for volume, claim in claims.items() if claim}
    return Pod(
        name=f"{row.space}/{row.name}",
        uid=about["uid"],
        node=spec.get("nodeName", ""),
        status=row.status,
        phase=status.get("phase", ""),
        restart_policy=spec.get("restartPolicy", "Always"),
        reason=why.get("reason", ""),
        message=_text(why.get("message")),
        created=epoch(about.get("creationTimestamp")),
        accepted=epoch(status.get("startTime")),
        deleted=epoch(about.get("deletionTimestamp")),
        has_finalizers=bool(about.get("finalizers")),
        unready_since=epoch(dig(conditions, "Ready", "lastTransitionTime")),
        noticed=epoch(dig(conditions, "ContainersReady", "lastTransitionTime")),
        owner=f"{owner['kind']}/{owner['name']}" if owner else "",
        revision=row.revision,
        containers=(*_containers(whole, "initContainer"), *_containers(whole, "container")),
        claims=tuple(claims.values()),
        secrets=tuple(f"{row.space}/{name}" for name in dict.fromkeys(_secrets(spec))),
        mounts=_mounts(spec, claims),
        address="" if spec.get("hostNetwork") else status.get("podIP", ""),
        finalizers=tuple(about.get("finalizers") or ()) if about.get("deletionTimestamp") else (),
        awaits_kubelet=bool(about.get("deletionGracePeriodSeconds") and spec.get("nodeName")),
    )


def _mounts(spec: ApiObject, claims: Mapping[str, str]) -> tuple[Mount, ...]:
    """Return the first writable mount of each claim and each directory of the node. `claims` has them by volume."""
    sources = {volume["name"]: volume.get("hostPath") or {} for volume in spec.get("volumes") or ()}
    directories = {name: source.get("path", "") for name, source in sources.items() if _is_directory(source)}
    found: dict[tuple[str, str], Mount] = {}
    for container in (*(spec.get("containers") or ()), *(spec.get("initContainers") or ())):
        for mount in container.get("volumeMounts") or ():
            name, below = mount["name"], mount.get("subPath", "")
            claim, directory = claims.get(name, ""), directories.get(name, "")
            if (claim or directory) and not mount.get("readOnly"):
                found.setdefault((name, below), Mount(mount["mountPath"], claim, directory, below))
    return tuple(found.values())


def _is_directory(host_path: ApiObject) -> bool:
    """Tell whether a hostPath may be a directory with data: no socket, no device, and none of the kernel's."""
    is_of_kernel = f"{host_path.get('path', '')}/".startswith(("/proc/", "/sys/", "/dev/"))
    return host_path.get("type", "") in ("", "Directory", "DirectoryOrCreate") and not is_of_kernel


def _containers(pod: ApiObject, sort: str) -> Iterator[Container]:
    statuses = {status["name"]: status for status in dig(pod, "status", f"{sort}Statuses") or ()}
    for spec in pod["spec"].get(f"{sort}s") or ():
        status = statuses.get(spec["name"], {})
        ended = dig(status, "state", "terminated") or dig(status, "lastState", "terminated")
        yield Container(
            name=spec["name"],
            image=spec.get("image", ""),
            image_id=status.get("imageID", ""),
            is_init=sort == "initContainer",
            is_ready=bool(status.get("ready")),
            restarts=status.get("restartCount", 0),
            running_since=epoch(dig(status, "state", "running", "startedAt")),
            waits=dig(status, "state", "waiting", "reason") or "",
            message=_text(dig(status, "state", "waiting", "message")),
            ending=_ending(ended) if ended else None,
        )


def _ending(ended: ApiObject) -> Ending:
    times = (epoch(ended.get("startedAt")), epoch(ended.get("finishedAt")))
    return Ending(ended.get("reason", ""), ended.get("exitCode", 0), _text(ended.get("message")), *times)


def _secrets(value: Any) -> Iterator[str]:
    """Yield the name of each Secret that the specification refers to."""
    if isinstance(value, dict):
        references = (value.get(key) for key in ("secret", "secretRef", "secretKeyRef"))
        yield from filter(None, (dig(each, "secretName") or dig(each, "name") for each in references))
        value = list(value.values())
    for inner in value if isinstance(value, list) else ():
        yield from _secrets(inner)


def is_restart(whole: ApiObject, revised: int) -> bool:
    """Tell whether the workload's revision of that time may only be a restart, which is an attempt at a repair.

    Such a revision differs in the annotations of its template. Its writer owns no field of the pod's specification.
    """
    entries = dig(whole, "metadata", "managedFields") or ()
    recent = (entry for entry in entries if epoch(entry.get("time")) >= revised - _REVISED)
    templates = (dig(entry, "fieldsV1", "f:spec", "f:template") for entry in recent)
    return any(template and "f:spec" not in template for template in templates)


def unavailable_since(whole: ApiObject) -> int:
    """Return since when a Deployment has had too few available pods; otherwise 0."""
    conditions = dig(whole, "status", "conditions") or ()
    failed = (each for each in conditions if (each["type"], each.get("status")) == ("Available", "False"))
    return next((epoch(condition.get("lastTransitionTime")) for condition in failed), 0)


def held_back(whole: ApiObject, existing: Collection[str]) -> tuple[str, ...]:
    """Return the first of the pods that a StatefulSet only creates when its existing pods are ready."""
    if dig(whole, "spec", "podManagementPolicy") != "OrderedReady":
        return ()
    first, wanted = dig(whole, "spec", "ordinals", "start") or 0, dig(whole, "spec", "replicas") or 0
    names = [f"{whole['metadata']['name']}-{number}" for number in range(first, first + wanted)]
    if not names or names[0] not in existing:
        return ()
    return tuple(name for name in names if name not in existing)[:_HELD_BACK]


def claims_of_pod(whole: ApiObject, pod: str) -> tuple[str, ...]:
    """Return NAMESPACE/NAME of the claims that a StatefulSet makes for the pod with this name."""
    templates = dig(whole, "spec", "volumeClaimTemplates") or ()
    return tuple(f"{whole['metadata']['namespace']}/{each['metadata']['name']}-{pod}" for each in templates)


def is_pinned_to(pod: ApiObject, nodes: Collection[str]) -> bool:
    """Tell whether the pod's specification names the nodes on which it can run, and all of them are among these."""
    spec = pod["spec"]
    writers = dig(pod, "metadata", "managedFields") or ()
    if any("f:nodeName" in (dig(entry, "fieldsV1", "f:spec") or ()) for entry in writers):  # a scheduler owns no field
        return spec.get("nodeName") in nodes
    if selected := dig(spec, "nodeSelector", _HOST_NAME):
        return selected in nodes
    required = dig(spec, "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
    terms = dig(required, "nodeSelectorTerms") or ()
    return bool(terms) and all(_allows_only(term, nodes) for term in terms)


def _allows_only(term: ApiObject, nodes: Collection[str]) -> bool:
    rules = (*(term.get("matchExpressions") or ()), *(term.get("matchFields") or ()))
    by_name = (rule for rule in rules if rule["key"] in (_HOST_NAME, "metadata.name") and rule["operator"] == "In")
    return any(set(rule["values"]) <= set(nodes) for rule in by_name)


def failures_of(whole: ApiObject) -> tuple[Event, ...]:
    """Return why a Deployment's pods are not created."""
    failures = (each for each in dig(whole, "status", "conditions") or () if each["type"] == "ReplicaFailure")
    return tuple(
        Event(each.get("reason", ""), _text(each.get("message")), epoch(each.get("lastTransitionTime")))
        for each in failures
    )


def events_path(name: str, uid: str) -> str:
    """Return the path of the warnings about the object NAMESPACE/NAME with this UID."""
    selector = f"involvedObject.uid%3D{uid},type%3DWarning"
    return f"/api/v1/namespaces/{name.partition('/')[0]}/events?fieldSelector={selector}"


def events_of(wholes: Iterable[ApiObject]) -> tuple[Event, ...]:
    """Return the newest event of each reason, the newest first."""
    events = (Event(whole.get("reason", ""), _text(whole.get("message")), _last_seen(whole)) for whole in wholes)
    newest = {event.reason: event for event in sorted(events, key=lambda event: event.last)}
    return tuple(sorted(newest.values(), key=lambda event: -event.last))


def _last_seen(event: ApiObject) -> int:
    return epoch(dig(event, "series", "lastObservedTime") or event.get("lastTimestamp") or event.get("eventTime"))


def claim_of(whole: ApiObject) -> Claim:
    """Return the facts of a PersistentVolumeClaim."""
    created = epoch(whole["metadata"].get("creationTimestamp"))
    uid = whole["metadata"].get("uid", "")
    return Claim(dig(whole, "status", "phase") or "", whole["spec"].get("volumeName", ""), created, uid)


def volume_of(whole: ApiObject) -> Volume:
    """Return the facts of a PersistentVolume."""
    spec = whole["spec"]
    source = next((key for key, value in spec.items() if isinstance(value, dict) and key not in _NO_SOURCE), "")
    terms = dig(spec, "nodeAffinity", "required", "nodeSelectorTerms") or ()
    expressions = (expression for term in terms for expression in term.get("matchExpressions") or ())
    return Volume(
        driver=dig(spec, "csi", "driver") or source,
        handle=dig(spec, "csi", "volumeHandle") or "",
        access_modes=tuple(spec.get("accessModes") or ()),
        path=dig(spec, "local", "path") or dig(spec, "hostPath", "path") or "",
        nodes=tuple(value for expression in expressions for value in expression.get("values") or ()),
    )


def attachment_of(whole: ApiObject) -> Attachment:
    """Return the facts of a VolumeAttachment."""
    return Attachment(
        name=whole["metadata"]["name"],
        volume=dig(whole, "spec", "source", "persistentVolumeName") or "",
        node=whole["spec"]["nodeName"],
        is_attached=bool(dig(whole, "status", "attached")),
        attach_error=_text(dig(whole, "status", "attachError", "message")),
        detach_error=_text(dig(whole, "status", "detachError", "message")),
        created=epoch(whole["metadata"].get("creationTimestamp")),
        deleted=epoch(whole["metadata"].get("deletionTimestamp")),
    )


def _text(message: str | None) -> str:
    return excerpt(" ".join((message or "").split()), _MESSAGE)
