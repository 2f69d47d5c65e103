"""Admission webhooks: what kube-apiserver asks before it accepts an object, and whether anybody answers."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.certificates import load_pems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubeconfig import decoded

__all__ = ["IGNORED", "Webhook", "endpoints", "webhooks"]

IGNORED = "kuberevive.io/failure-policy-was-fail"  # annotation of the configuration: names of the webhooks, with commas between


@dataclass(frozen=True)
class Webhook:
    """One entry of a ValidatingWebhookConfiguration or MutatingWebhookConfiguration, whose server is a service of the cluster."""

    configuration: str  # <plural of the kind>/<name>
    place: int  # in its list
    name: str
    closed: bool  # failurePolicy: Fail: without an answer, the object is rejected
    service: str  # namespace/name
    resources: tuple[str, ...]  # that it is asked about
    ignored: bool  # a repair has set its policy to Ignore
    ready: bool | None  # whether the service has a ready pod; None: not reported
    ca_expires: datetime | None = (
        None  # when the last CA expires by which its server is verified; None: it has none of its own
    )
    only: str = (
        ""  # it is not asked about all of them: objectSelector | matchConditions | namespaceSelector | operations
    )


def webhooks(plural: str, objects: Iterable[Mapping[str, Any]], ready: Mapping[str, bool]) -> list[Webhook]:
    """Those of all configurations of that kind. ready: of endpoints()."""
    found = []
    for item in objects:
        meta = item["metadata"]
        ignored = str((meta.get("annotations") or {}).get(IGNORED, "")).split(",")
        for place, each in enumerate(item.get("webhooks") or ()):
            service = (each.get("clientConfig") or {}).get("service")
            if not service:
                continue  # a server outside of the cluster
            at = f"{service['namespace']}/{service['name']}"
            resources = dict.fromkeys(name for rule in each.get("rules") or () for name in _resources(rule))
            closed = each.get("failurePolicy", "Fail") == "Fail"
            acts = {o for rule in each.get("rules") or () for o in rule.get("operations") or ()}
            only = next((key for key in ("objectSelector", "matchConditions") if each.get(key)), "")
            only = only or ("namespaceSelector" if _opted_in(each.get("namespaceSelector") or {}) else "")
            only = only or ("" if acts & {"CREATE", "UPDATE", "*"} else "operations")
            name = str(each["name"])
            found.append(
                Webhook(
                    f"{plural}/{meta['name']}",
                    place,
                    name,
                    closed,
                    at,
                    tuple(resources),
                    name in ignored,
                    ready.get(at),
                    _ca_expiry(str(each["clientConfig"].get("caBundle") or "")),
                    only,
                )
            )
    return found


# Groups of what comes with Kubernetes: their resources are named as kubectl names them.
_BUILT_IN = frozenset(("", "*", "apps", "coordination.k8s.io", "discovery.k8s.io"))


def _resources(rule: Mapping[str, Any]) -> Iterator[str]:
    """What the rule is about; of other API groups with their name: "nodes.longhorn.io"."""
    groups = rule.get("apiGroups") or ("",)
    if _BUILT_IN & set(groups):
        yield from rule.get("resources") or ()
    else:
        for group in groups:
            names = (name.partition("/")[0] for name in rule.get("resources") or ())
            yield from (f"object of {group}" if name == "*" else f"{name}.{group}" for name in names)


def _ca_expiry(bundle: str) -> datetime | None:
    return max((ca.not_valid_after_utc for ca in load_pems(decoded(bundle))), default=None)


def _opted_in(selector: Mapping[str, Any]) -> bool:
    """Whether only namespaces with a label of their own are meant, and not kube-system."""
    name = "kubernetes.io/metadata.name"
    labels = {key: (value,) for key, value in (selector.get("matchLabels") or {}).items()}
    for each in selector.get("matchExpressions") or ():
        if each.get("operator") in ("In", "Exists"):
            labels[str(each.get("key"))] = tuple(each.get("values") or ())
    return any(key != name or "kube-system" not in values for key, values in labels.items())


def endpoints(services: Iterable[str], answers: Iterable[tuple[int, str]]) -> dict[str, bool]:
    """Service -> whether an address is ready; without those of which nothing is known (a time limit, an error of the API server)."""
    found = {}
    for service, (code, body) in zip(services, answers, strict=False):
        if code == 200:
            found[service] = any(
                str(row["cells"][1]) not in ("", "<none>") for row in json.loads(body).get("rows") or ()
            )
        elif code == 404:
            found[service] = False
    return found
