"""Compare the pods of an add-on with their earlier version, in the fields that can cause a failure. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import datetime

from ..._inspect.addons.addon_facts import ApiObject, dig
from ..._inspect.text.logs import moment
from ..common.object_edits import Field
from ..common.recent import DAY
from ..workloads.workloads import Addon, Cause, applied, revision_number

__all__ = ["reverted"]

_RUN = "command|args|env|envFrom|image|volumes|volumeMounts|securityContext|hostNetwork|dnsPolicy|serviceAccount(Name)?"
# The step at which a pod fails -> the fields that can make it fail there.
_CAN_CAUSE = {
    "placement": "nodeSelector|affinity|tolerations|nodeName|schedulerName|resources",
    "creation": "serviceAccount(Name)?|priorityClassName|runtimeClassName|nodeName",
    "image": "image|imagePullPolicy|imagePullSecrets",
    "volume": "volumes|volumeMounts",
    "container": f"{_RUN}|resources|livenessProbe|startupProbe",
    "memory": "resources",
    "kernel": "securityContext|hostNetwork",
    "permission": "serviceAccount(Name)?",
    "readiness": "readinessProbe|livenessProbe|startupProbe|serviceAccount(Name)?",
}


def reverted(addon: Addon, step: str, said: str, now: datetime) -> Cause | None:
    """Return the changed fields that can make pods fail at that step, with their earlier values; or None."""
    source, earlier = _earlier(addon, step, now)
    changed = _differences("/spec/template/spec", addon.pod, earlier) if earlier else ()
    fields = [each for each in changed if re.fullmatch(_CAN_CAUSE.get(step, ""), each.pointer.rpartition("/")[2])]
    if not fields:
        return None
    names = " and ".join(dict.fromkeys(each.pointer.rpartition("/")[2] for each in fields))
    return addon.cause(f"{names} of {addon.title} changed since {source}: {said}", *fields)


def _earlier(addon: Addon, step: str, now: datetime) -> tuple[str, ApiObject | None]:
    """Return the source and the specification of the earlier pods.

    A revision counts if it still has pods, or was replaced within a day, and not by a rollback.
    """
    own = addon.revisions
    if len(own) < 2:
        # The annotation lacks the defaults of the API server, and only the placement has none.
        return "kubectl apply", applied(addon.whole, "spec", "template", "spec") if step == "placement" else None
    *older, current = sorted(own, key=revision_number)
    working = [each for each in older if dig(each, "status", "readyReplicas")]
    before = (working or older)[-1]
    began, replaced = (moment(each["metadata"]["creationTimestamp"]) for each in (before, current))
    is_recent = began and replaced and began <= replaced and (now - replaced).total_seconds() < DAY
    if not (working or is_recent or not addon.counts[1]):
        return "", None
    return f"revision {revision_number(before)}", dig(before.get("data", before), "spec", "template", "spec")


def _differences(pointer: str, now: ApiObject, earlier: ApiObject) -> Iterator[Field]:
    """Yield the fields of a pod and of its containers that differ."""
    for key in sorted({*now, *earlier}):
        old, new = now.get(key), earlier.get(key)
        if key in ("containers", "initContainers"):
            named = {each["name"]: each for each in new or ()}
            for at, each in enumerate(old or ()):
                yield from _differences(f"{pointer}/{key}/{at}", each, named.get(each["name"], each))
        elif (old or None) != (new or None):
            yield Field(f"{pointer}/{key}", old, new)
