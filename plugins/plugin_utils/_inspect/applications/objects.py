"""Take the facts of applications from whole objects of the API, whose secrets the node has blanked."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from ..addons.addon_facts import ApiObject, dig
from ..excerpt import excerpt
from .applications import Attachment, Claim, Container, Ending, Event, Pod, Volume
from .tables import Row, epoch

__all__ = [
    "attachment_of",
    "changed_at",
    "claim_of",
    "events_of",
    "failures_of",
    "pod_of",
    "unavailable_since",
    "volume_of",
]

_MESSAGE = 600  # characters
_NO_SOURCE = {"accessModes", "capacity", "claimRef", "nodeAffinity", "mountOptions"}


def pod_of(row: Row, whole: ApiObject) -> Pod:
    """Return the facts of the pod in this row."""
    about, spec, status = whole["metadata"], whole["spec"], whole.get("status", {})
    conditions = {each["type"]: each for each in status.get("conditions") or () if each.get("status") != "True"}
    why = status if status.get("reason") else conditions.get("PodScheduled", {})
    owner = next((each for each in about.get("ownerReferences") or () if each.get("controller")), None)
    volumes = spec.get("volumes") or ()
    claims = [dig(volume, "persistentVolumeClaim", "claimName") for volume in volumes]
    claims += [f"{row.name}-{volume['name']}" for volume in volumes if "ephemeral" in volume]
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
        claims=tuple(f"{row.space}/{name}" for name in claims if name),
        secrets=tuple(f"{row.space}/{name}" for name in dict.fromkeys(_secrets(spec))),
    )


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


def changed_at(whole: ApiObject) -> int:
    """Return when a workload was created, or its template last written. A restart is an attempt at a repair."""
    entries = dig(whole, "metadata", "managedFields") or ()
    writes = (entry for entry in entries if dig(entry, "fieldsV1", "f:spec", "f:template", "f:spec"))
    return max(map(epoch, (whole["metadata"].get("creationTimestamp"), *(entry.get("time") for entry in writes))))


def unavailable_since(whole: ApiObject) -> int:
    """Return since when a Deployment has been unavailable, or its rollout overdue; otherwise 0."""
    failed = (each for each in dig(whole, "status", "conditions") or () if each.get("status") == "False")
    return min((epoch(condition.get("lastTransitionTime")) for condition in failed), default=0)


def failures_of(whole: ApiObject) -> tuple[Event, ...]:
    """Return why a Deployment's pods are not created."""
    failures = (each for each in dig(whole, "status", "conditions") or () if each["type"] == "ReplicaFailure")
    return tuple(
        Event(each.get("reason", ""), _text(each.get("message")), epoch(each.get("lastTransitionTime")))
        for each in failures
    )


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
    return Claim(dig(whole, "status", "phase") or "", whole["spec"].get("volumeName", ""), created)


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
