"""Facts of layer rbac: roles and bindings as one master's apiserver shows them, or only their names as its etcd does."""

from __future__ import annotations

import base64
import json
import re
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.certificates import fingerprints
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.rbac_defaults import known, names_holder
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.records import Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.webhooks import (
    Blocked,
    Webhook,
    blocked,
    endpoints,
    webhooks,
)

__all__ = ["AggregatedApi", "AuthConfig", "RbacFacts", "RbacObject", "parse"]

_AUTOUPDATE = "rbac.authorization.kubernetes.io/autoupdate"
_WEBHOOKS = ("validatingwebhookconfigurations", "mutatingwebhookconfigurations")
_KINDS = ("ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding")
_KEY = re.compile(r"/(clusterroles|clusterrolebindings|roles|rolebindings|configmaps)/(.+)$")
_OF_RESOURCE = {
    "clusterroles": "ClusterRole",
    "clusterrolebindings": "ClusterRoleBinding",
    "roles": "Role",
    "rolebindings": "RoleBinding",
    "configmaps": "ConfigMap",
}
_WHY = {
    "skipped": "the first control plane node was to read them",
    "none": "this node has no control plane components",
    "no_tool": "there is no curl on the node to query it with",
    "not_listening": "kube-apiserver is not listening",
    "asking": "kube-apiserver does not let any credential on this node read roles",
}


@dataclass(frozen=True)
class RbacObject:
    """A role or binding that a fresh cluster has too. meaning: JSON of rules, or of roleRef and subjects; empty: not reported."""

    meaning: str = ""
    autoupdate: bool = True  # false: a starting kube-apiserver leaves it as it is
    untouched: bool = False  # its rules or subjects are as a kube-apiserver wrote them; false also if that is unknown


@dataclass(frozen=True)
class AuthConfig:
    """ConfigMap kube-system/extension-apiserver-authentication: whom aggregated API servers trust."""

    keys: tuple[str, ...] = ()
    broken: tuple[str, ...] = ()  # keys whose value is no certificate, or no JSON list
    client_cas: tuple[str, ...] = ()  # sha256 of each certificate
    front_proxy_cas: tuple[str, ...] = ()


@dataclass(frozen=True)
class AggregatedApi:
    """An APIService that another server serves."""

    name: str
    service: str
    available: str  # True, or "False (Reason)"


@dataclass(frozen=True)
class RbacFacts:
    """The cluster's roles, as this master reports them."""

    source: str = ""  # api: with contents | etcd: names only | empty: nothing could be read
    why: str = ""  # why it is not read through the API
    refused: tuple[str, ...] = ()  # "<kubeconfig>: @code=403" of those that may not
    version: str = ""  # of kube-apiserver, without v; empty: not reported
    modes: tuple[str, ...] = ()  # --authorization-mode; empty: a file says it
    objects: dict[str, RbacObject] = field(
        default_factory=dict
    )  # "<Kind> [<namespace>/]<name>" of those a defaults has
    config_maps: tuple[str, ...] = ()  # namespace/name in kube-system and kube-public
    auth_config: AuthConfig | None = None  # None: it is not there, or was not reported (source is not api)
    aggregated: tuple[AggregatedApi, ...] = ()
    webhooks: tuple[Webhook, ...] = ()
    blocked: tuple[Blocked, ...] = ()
    terminating: tuple[str, ...] = ()  # namespaces that are being deleted
    oldest: datetime | None = None  # when the first of the objects was created; None: only names are known
    skipped: bool = False  # another control plane node was to read them

    @property
    def enforced(self) -> bool:
        """Whether RBAC is among the authorizers; a configuration file says so nearly always."""
        return not self.modes or "RBAC" in self.modes


def parse(section: Section) -> RbacFacts:
    """Typed facts from the section's records. Raises ValueError if an answer is not what this API gives."""
    modes = tuple(word for word in section.value("modes").split(",") if word)
    state = section.value("api")
    if state == "asked":
        values = _by_api(section)
    elif "keys" in section.outputs:
        values = _by_etcd(section.outputs["keys"].text)
    else:
        values = {}
    refused = section.all("refused")
    why = "" if state == "asked" else "; ".join([_WHY.get(state, state), *refused])
    return RbacFacts(refused=refused, modes=modes, why=why, skipped=state == "skipped", **values)


def _answers(text: str) -> list[tuple[int, str]]:
    """(HTTP code, body) of each question, in order."""
    found: list[tuple[int, str]] = []
    body: list[str] = []
    for line in text.splitlines():
        if line.startswith("@code="):
            found.append((int(line[6:] or 0), "\n".join(body)))
            body = []
        else:
            body.append(line)
    return found


def _by_api(section: Section) -> dict[str, Any]:
    answers = _answers(section.outputs["objects"].text if "objects" in section.outputs else "")
    answers, tables, configurations = answers[:8], answers[8:11], answers[11:]
    if len(answers) != 8 or len(tables) != 3 or any(code != 200 for code, __ in (*answers[:6], *tables[:2])):
        codes = ", ".join(str(code) for code, __ in (*answers, *tables))
        raise ValueError(f"not all requests succeeded (HTTP {codes or 'no answer'})")
    objects: dict[str, RbacObject] = {}
    created: list[str] = []
    kinds = (_KINDS[0], _KINDS[1], _KINDS[2], _KINDS[2], _KINDS[3], _KINDS[3])
    for kind, (__, body) in zip(kinds, answers, strict=False):
        for item in _objects(body):
            key = f"{kind} {_name(item['metadata'])}"
            created.append(str(item["metadata"].get("creationTimestamp") or ""))
            if known(key) or names_holder(item):
                objects[key] = _object(item)
    names = [
        f"{namespace}/{row[0]}"
        for namespace, (__, body) in zip(("kube-system", "kube-public"), tables, strict=False)
        for row in _rows(body)
    ]
    said = section.outputs["endpoints"].text if "endpoints" in section.outputs else ""
    ready = endpoints(section.all("webhook_service"), _answers(said))
    hooks = [
        each
        for plural, (code, body) in zip(_WEBHOOKS, configurations, strict=False)
        for each in (webhooks(plural, _objects(body), ready) if code == 200 else ())
    ]
    code, body = answers[6]
    return {
        "source": "api",
        "webhooks": tuple(hooks),
        "blocked": blocked(
            (e for code, body in configurations[3:4] if code == 200 for e in _objects(body)), _workloads(section)
        ),
        "terminating": tuple(
            row[0]
            for code, body in configurations[2:3]
            if code == 200
            for row in _rows(body)
            if row[1] == "Terminating"
        ),
        "objects": objects,
        "config_maps": tuple(names),
        "oldest": datetime.fromisoformat(first.replace("Z", "+00:00"))
        if (first := min(filter(None, created), default=""))
        else None,
        "auth_config": _auth_config(_objects(body)[0].get("data") or {}) if code == 200 else None,
        "version": str(json.loads(answers[7][1])["gitVersion"]).removeprefix("v") if answers[7][0] == 200 else "",
        "aggregated": tuple(
            AggregatedApi(row[0], row[1], row[2])
            for row in (_rows(tables[2][1]) if tables[2][0] == 200 else [])
            if row[1] != "Local"
        ),
    }


def _workloads(section: Section) -> dict[str, tuple[int, int]]:
    answers = _answers(section.outputs["workloads"].text if "workloads" in section.outputs else "")
    return {
        f"{kind}/{row[0]}": (int(row[1]), int(row[2]))
        for kind, (code, body) in zip(("ReplicaSet", "DaemonSet"), answers, strict=False)
        for row in (_rows(body) if code == 200 else ())
    }


def _objects(body: str) -> list[dict[str, Any]]:
    """Those in an answer: a table's, a list's, or the one that it is."""
    answer = json.loads(body)
    if answer.get("kind") == "Table":
        return [row["object"] for row in answer.get("rows") or []]
    found: list[dict[str, Any]] = answer.get("items", [answer])
    return found


def _name(meta: dict[str, Any]) -> str:
    return f"{meta['namespace']}/{meta['name']}" if "namespace" in meta else str(meta["name"])


def _object(item: dict[str, Any]) -> RbacObject:
    meaning = {key: item[key] for key in ("rules", "aggregationRule", "roleRef", "subjects") if item.get(key)}
    notes = item["metadata"].get("annotations") or {}
    own = (
        e.get("fieldsV1") or {}
        for e in item["metadata"].get("managedFields") or ()
        if e.get("manager") == "kube-apiserver"
    )
    untouched = any("f:rules" in fields or "f:subjects" in fields for fields in own)
    return RbacObject(json.dumps(meaning, sort_keys=True), notes.get(_AUTOUPDATE) != "false", untouched)


def _rows(body: str) -> list[list[str]]:
    return [[str(cell) for cell in row["cells"]] for row in json.loads(body).get("rows") or []]


def _auth_config(data: dict[str, str]) -> AuthConfig:
    broken = []
    cas: dict[str, tuple[str, ...]] = {}
    for key, value in sorted(data.items()):
        if key.endswith("ca-file"):
            cas[key] = fingerprints(value)
            if not cas[key]:
                broken.append(key)
        elif not _is_list(value):
            broken.append(key)
    return AuthConfig(
        keys=tuple(sorted(data)),
        broken=tuple(broken),
        client_cas=cas.get("client-ca-file", ()),
        front_proxy_cas=cas.get("requestheader-client-ca-file", ()),
    )


def _is_list(text: str) -> bool:
    try:
        return isinstance(json.loads(text), list)
    except ValueError:
        return False


def _by_etcd(text: str) -> dict[str, Any]:
    answers = _answers(text)
    if not answers or any(code != 200 for code, __ in answers):
        return {}
    objects: dict[str, RbacObject] = {}
    config_maps = []
    for __, body in answers:
        for item in json.loads(body).get("kvs") or []:
            found = _KEY.search(base64.b64decode(item["key"]).decode("utf-8", errors="replace"))
            if not found:
                continue
            kind, name = _OF_RESOURCE[found.group(1)], found.group(2)
            if kind == "ConfigMap":
                config_maps.append(name)
            elif known(f"{kind} {name}"):
                objects[f"{kind} {name}"] = RbacObject()
    return {"source": "etcd", "objects": objects, "config_maps": tuple(config_maps)}
