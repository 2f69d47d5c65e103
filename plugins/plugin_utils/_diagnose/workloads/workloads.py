"""An add-on with the objects that belong to it, and the paths at which the follow-up read finds them. Pure."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any
from urllib.parse import quote

from ..._inspect.addons.addon_facts import AddonFacts, ApiObject, dig
from ..._inspect.edits.history import BLANKED
from ..._inspect.text.logs import moment
from ..common.object_edits import Field, ObjectEdit
from .managers import undoers
from .roles import STORAGE, Role, role_of

__all__ = [
    "DAEMONSETS",
    "KUBEADM",
    "PROXY_MAP",
    "Addon",
    "Cause",
    "Mounted",
    "addons_in",
    "applied",
    "changed_at",
    "edited",
    "listing",
    "revision_number",
]

DAEMONSETS = "/apis/apps/v1/daemonsets"
KUBEADM = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
PROXY_MAP = "/api/v1/namespaces/kube-system/configmaps/kube-proxy"


@dataclass(frozen=True)
class Cause:
    """The place in an object that makes an add-on fail."""

    # A clause that names the place, and what is wrong there.
    text: str
    # Without fields if the right value is unknown.
    edit: ObjectEdit
    evidence: tuple[str, ...] = ()
    # The edits of other objects that have to come before it.
    before: tuple[ObjectEdit, ...] = ()
    # What the operator can do, if that is more exact than the advice for the error.
    advice: str = ""


@dataclass(frozen=True)
class Mounted:
    """One key of a ConfigMap that an add-on reads."""

    path: str
    whole: ApiObject
    key: str

    @property
    def text(self) -> str:
        """Return the content of the file."""
        return str(self.whole["data"][self.key])

    def cause(self, addon: Addon, number: int, what: str, new: str) -> Cause:
        """Return the cause at that line (0: the whole file). `new` is the corrected text, or "" if that is unknown."""
        place = f"{self.key} in ConfigMap {addon.space}/{self.whole['metadata']['name']}"
        place = f"line {number} ({self.text.splitlines()[number - 1].strip()}) of {place}" if number else place
        fields = [Field(f"/data/{self.key}", self.text, new)] if new and new != self.text else []
        found = edited(f"{place} {what}", self.path, self.whole, *fields)
        return replace(found, edit=replace(found.edit, restarts=addon.name))


@dataclass(frozen=True)
class Addon:
    """A Deployment or DaemonSet that the cluster needs."""

    role: Role
    # deployments | daemonsets
    resource: str
    # As the brief list has it.
    listed: ApiObject
    facts: AddonFacts

    @property
    def space(self) -> str:
        """Return the namespace."""
        return str(self.listed["metadata"]["namespace"])

    @property
    def name(self) -> str:
        """Return NAMESPACE/NAME."""
        return f"{self.space}/{self.listed['metadata']['name']}"

    @property
    def title(self) -> str:
        """Return the kind and the name, for messages."""
        return f"{'Deployment' if self.resource == 'deployments' else 'DaemonSet'} {self.name}"

    @property
    def path(self) -> str:
        """Return the API path of the workload."""
        return f"{listing(self.space, self.resource)}/{self.listed['metadata']['name']}"

    @property
    def whole(self) -> ApiObject:
        """Return the workload, with its arguments if they were read."""
        return next(iter(self.facts.objects.get(self.path, ())), self.listed)

    @property
    def pod(self) -> ApiObject:
        """Return the specification of its pods."""
        return dict(self.whole["spec"]["template"]["spec"])

    @property
    def selector(self) -> dict[str, str]:
        """Return the labels by which the workload finds its pods."""
        return dict(dig(self.whole, "spec", "selector", "matchLabels") or {})

    @property
    def counts(self) -> tuple[int, int]:
        """Return the numbers of ready and of wanted pods."""
        status = self.whole.get("status", {})
        if self.resource == "deployments":
            return status.get("readyReplicas", 0), self.whole["spec"].get("replicas", 1)
        return status.get("numberReady", 0), status.get("desiredNumberScheduled", 0)

    @property
    def revisions_path(self) -> str:
        """Return the API path of its ReplicaSets or ControllerRevisions."""
        return self._selected("replicasets" if self.resource == "deployments" else "controllerrevisions")

    @property
    def revisions(self) -> list[ApiObject]:
        """Return the ReplicaSets or ControllerRevisions that it owns."""
        listed, uid = self.facts.objects.get(self.revisions_path, ()), self.whole["metadata"]["uid"]
        return [each for each in listed if any(by["uid"] == uid for by in each["metadata"].get("ownerReferences", ()))]

    @property
    def pods_path(self) -> str:
        """Return the API path of its pods."""
        return self._selected("pods")

    @property
    def unbound_path(self) -> str:
        """Return the API path of its pods that have no node."""
        return f"{self.pods_path}&fieldSelector=spec.nodeName%3D"

    @property
    def map_paths(self) -> dict[str, bool]:
        """Map the API path of each ConfigMap in its volumes and variables to whether it is optional."""
        maps = listing(self.space, "configmaps")
        return {f"{maps}/{quote(each['name'], '')}": bool(each.get("optional")) for each in _references(self.pod)}

    @property
    def files(self) -> list[Mounted]:
        """Return the keys of those ConfigMaps."""
        maps = ((path, each) for path in self.map_paths for each in self.facts.objects.get(path, ()))
        return [Mounted(path, whole, key) for path, whole in maps for key in whole.get("data") or ()]

    def cause(self, text: str, *fields: Field) -> Cause:
        """Return a cause in the workload itself. A storage driver with a ready pod gets no edit."""
        found = edited(text, self.path, self.whole, *fields)
        if self.role is STORAGE and self.counts[0]:
            why = "not changed, because a restart of the driver's ready pods can break the mounts of other pods"
            found = Cause(text, replace(found.edit, fields=()), (*found.evidence, why))
        return replace(found, edit=replace(found.edit, awaits=self.name))

    def _selected(self, resource: str) -> str:
        labels = ",".join(f"{key}={value}" for key, value in self.selector.items())
        return f"{listing(self.space, resource)}?labelSelector={quote(labels, '')}"


def listing(space: str, resource: str) -> str:
    """Return the API path of a list in a namespace."""
    group = "api" if resource in ("pods", "services", "configmaps") else "apis/apps"
    return f"/{group}/v1/namespaces/{space}/{resource}"


def addons_in(facts: AddonFacts) -> list[Addon]:
    """Return the add-ons among the listed workloads."""
    return [
        Addon(role, path.rpartition("/")[2], each, facts)
        for path, listed in facts.objects.items()
        if path.startswith("/apis/apps/") and path.endswith(("/deployments", "/daemonsets"))
        for each in listed
        if (role := role_of("{namespace}/{name}".format(**each["metadata"])))
    ]


def applied(whole: ApiObject, *keys: str) -> Any:
    """Return a field as `kubectl apply` last set it, or None."""
    return dig(whole, "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration", *keys)


def revision_number(revision: ApiObject) -> int:
    """Return the number of a ReplicaSet or ControllerRevision."""
    noted = dig(revision, "metadata", "annotations", "deployment.kubernetes.io/revision")
    return int(revision.get("revision") or noted or 0)


def changed_at(whole: ApiObject) -> datetime | None:
    """Return when the object's content was last written, or None if that is unknown."""
    return moment(_last_write(whole)[0])


def edited(text: str, path: str, whole: ApiObject, *fields: Field) -> Cause:
    """Return a cause in this object, with who changed it and who owns it. An operator's object gets no edit."""
    about, (at, manager) = whole["metadata"], _last_write(whole)
    evidence = [f"last changed at {at} by {manager}"] if at else []
    if owner := next(iter(about.get("ownerReferences") or ()), None):
        evidence.append(f"{owner['kind']} {owner['name']} owns this object and would undo an edit: correct it there")
        fields = ()
    else:
        evidence += undoers(whole, "this object")
    edit = ObjectEdit(path, fields, uid=about["uid"], is_private=BLANKED in json.dumps(whole))
    return Cause(text, edit, tuple(evidence))


def _last_write(whole: ApiObject) -> tuple[str, str]:
    """Return the time and the program of the last write of the object's content."""
    entries = dig(whole, "metadata", "managedFields") or ()
    writes = (each for each in entries if {"f:spec", "f:data"} & set(each.get("fieldsV1", ())))
    return max(((each.get("time", ""), each.get("manager", "")) for each in writes), default=("", ""))


def _references(value: Any) -> Iterator[ApiObject]:
    """Yield each reference to a ConfigMap."""
    if isinstance(value, dict):
        yield from (each for key, each in value.items() if key.startswith("configMap") and dig(each, "name"))
        value = list(value.values())
    for each in value if isinstance(value, list) else ():
        yield from _references(each)
