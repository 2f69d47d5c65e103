"""Compares an API object before a run, after it and now, and builds the request that restores it. Pure."""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import Any

__all__ = ["ObjectChange", "object_changes"]

_OF_THE_SERVER = ("uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "selfLink")
_SIGNATURE = "jws-kubeconfig-"  # kube-controller-manager keeps one for each bootstrap token in cluster-info
_REVISION = "deployment.kubernetes.io/revision"
_CORDON = "node.kubernetes.io/unschedulable"  # the taint that kube-controller-manager gives a cordoned Node
_OF_CONTROLLERS = ("status", "secrets")  # until 1.23, each ServiceAccount got a Secret


@dataclass(frozen=True)
class ObjectChange:
    """An API object before a run, as the run wrote it, and now. A version is empty if the object did not exist."""

    before: Mapping[str, Any]
    written: Mapping[str, Any]
    now: Mapping[str, Any]
    # Whether somebody else changed the object between two requests of the run.
    is_shared: bool = False

    @property
    def fingerprints(self) -> tuple[str, str, str]:
        """Return the fingerprints (now, before, written). The last matches nothing if others recreated or shared it."""
        now, before, written = (_fingerprint(each) for each in (self.now, self.before, self.written))
        is_other = self.now and self.written and self.now["metadata"]["uid"] != self.written["metadata"]["uid"]
        return now, before, "another" if is_other or self.is_shared else written

    @property
    def request(self) -> tuple[str, str]:
        """Return the method and body that undo the change. The API server rejects them if the object has changed."""
        if not self.now:
            return "POST", json.dumps(_content(self.before))
        same = {key: self.now["metadata"][key] for key in ("uid", "resourceVersion")}
        if not self.before:
            return "DELETE", json.dumps({"preconditions": same})
        content = _content(self.before)
        return "PUT", json.dumps({**content, "metadata": {**content["metadata"], **same}})


def object_changes(records: str, now: Mapping[str, str]) -> dict[str, ObjectChange]:
    """Map the path of each changed object to its versions. Skip objects whose records are incomplete or damaged.

    records: the file of object_lib.sh. now: by path, as object_undo.sh has read them.
    """
    rows = [row for line in records.splitlines() if len(row := line.split()) == 4]
    found = {}
    for path, text in now.items():
        with suppress(ValueError):
            history = [(when, _decoded(each)) for when, at, each, __ in rows if at == path]
            # Of several records after one request, the last has what the API server has added since.
            history = [list(same)[-1] for __, same in groupby(history, key=lambda record: record[0])]
            changes = [
                (old, new) for (one, old), (other, new) in pairwise(history) if (one, other) == ("before", "after")
            ]
            if changes:
                is_shared = any(_fingerprint(left) != _fingerprint(met) for (__, left), (met, __) in pairwise(changes))
                found[path] = ObjectChange(changes[0][0], changes[-1][1], _decoded(text), is_shared)
    return found


def _decoded(text: str) -> dict[str, Any]:
    """Decode an API object from base64 JSON; "-" gives an empty dict. Raises ValueError."""
    if text == "-":
        return {}
    data = json.loads(base64.b64decode(text))
    if not isinstance(data, dict) or not {"uid", "resourceVersion"} <= set(data.get("metadata") or ()):
        raise ValueError("not an object")
    return data


def _content(whole: Mapping[str, Any]) -> dict[str, Any]:
    """Return the object without the metadata that the API server sets."""
    metadata = {key: value for key, value in whole["metadata"].items() if key not in _OF_THE_SERVER}
    return {**whole, "metadata": metadata}


def _fingerprint(whole: Mapping[str, Any]) -> str:
    """Serialize the object for comparison, without what the API server and controllers change by themselves."""
    if not whole:
        return "missing"
    data = {key: value for key, value in (whole.get("data") or {}).items() if not key.startswith(_SIGNATURE)}
    content = {key: value for key, value in _content(whole).items() if key not in _OF_CONTROLLERS}
    content["metadata"]["annotations"] = {**(whole["metadata"].get("annotations") or {}), _REVISION: ""}
    if whole.get("kind") == "Node":
        spec = whole.get("spec") or {}
        content["spec"] = {**spec, "taints": [each for each in spec.get("taints") or () if each["key"] != _CORDON]}
    return json.dumps({**content, "data": data}, sort_keys=True)
