"""Parses admission webhooks, their backends, and failures of webhooks, admission policies and conversions."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ...codec import OPTIONAL
from ..pki.certificates import load_pems
from ..text.kubeconfig import decoded
from ..text.logs import Line, moment

__all__ = [
    "ASIDE",
    "IGNORED",
    "TEST_CONFIGURATION",
    "Backend",
    "Blocked",
    "Conversion",
    "Webhook",
    "blocked",
    "conversions",
    "denied",
    "endpoints",
    "failed_gate",
    "webhooks",
]

# Annotation of a webhook configuration: the comma-separated webhooks that a repair has set to Ignore.
IGNORED = "kuberevive.io/failure-policy-was-fail"
# A repair adds this to the objectSelector of a webhook that must not be waited for. No object has the label.
ASIDE = {"key": "kuberevive.io/set-aside", "operator": "Exists"}
# The configuration through which a repair calls a webhook. The digit puts it before others, which are sorted by name.
TEST_CONFIGURATION = "0-kuberevive-canary"
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----")
_LARGEST_BUNDLE = 20_000  # characters


@dataclass(frozen=True)
class Webhook:
    """One validating or mutating admission webhook."""

    # <plural of the kind>/<name>
    configuration: str
    # index in the configuration's list of webhooks
    place: int
    name: str
    # failurePolicy: Fail, and not set aside: without an answer, the object is rejected
    closed: bool
    # namespace/name; empty for a server outside of the cluster
    service: str
    # the resources that its rules match
    resources: tuple[str, ...]
    # a repair has set its policy to Ignore
    ignored: bool
    # whether the service has a ready pod; None: not reported
    ready: bool | None
    # when the last CA in its caBundle expires; None without a caBundle
    ca_expires: datetime | None = None
    # last change of the Service's endpoints, if reported
    since: datetime | None = None
    # what narrows its scope, if anything: objectSelector | matchConditions | namespaceSelector | operations
    only: str = ""
    # its objectSelector, in JSON
    selector: str = "{}"
    # the cluster IP of its Service, and the port that it calls
    address: str = field(default="", metadata=OPTIONAL)
    port: int = field(default=0, metadata=OPTIONAL)
    # the certificates in its caBundle, in PEM; None: not known, or too many to keep
    ca_bundle: str | None = field(default=None, metadata=OPTIONAL)

    @property
    def is_aside(self) -> bool:
        """Tell whether a repair has made the webhook match no object."""
        return ASIDE in (json.loads(self.selector).get("matchExpressions") or ())

    @property
    def is_bypassed(self) -> bool:
        """Tell whether objects are accepted without this webhook, because of a repair."""
        return self.is_aside or (self.ignored and not self.closed)


@dataclass(frozen=True)
class Backend:
    """The endpoints of a service."""

    # whether the Service has a ready pod; None if not reported
    ready: bool | None = None
    # last change of the endpoints
    since: datetime | None = None
    # its cluster IP
    address: str = ""


@dataclass(frozen=True)
class Blocked:
    """A ReplicaSet or DaemonSet of kube-system that lacks pods, because an admission webhook or policy failed."""

    # KIND/NAME
    workload: str
    # webhook | policy
    gate: str
    # name of the webhook or policy
    name: str
    # how many pods the workload has
    pods: int
    since: datetime | None


@dataclass(frozen=True)
class Conversion:
    """A kind of custom resources that kube-apiserver could not convert."""

    # GROUP/VERSION, Kind=KIND
    kind: str
    # HOST:PORT of the webhook; empty: the error does not say
    server: str
    # epoch seconds on the node
    at: int


def webhooks(plural: str, objects: Iterable[Mapping[str, Any]], backends: Mapping[str, Backend]) -> list[Webhook]:
    """Return the webhooks in these configuration objects. `backends` comes from endpoints()."""
    found = []
    for item in (each for each in objects if each["metadata"]["name"] != TEST_CONFIGURATION):
        meta = item["metadata"]
        ignored = str((meta.get("annotations") or {}).get(IGNORED, "")).split(",")
        for place, each in enumerate(item.get("webhooks") or ()):
            client, selector = each.get("clientConfig") or {}, each.get("objectSelector") or {}
            at = "{namespace}/{name}".format_map(client["service"]) if client.get("service") else ""
            resources = dict.fromkeys(name for rule in each.get("rules") or () for name in _resources(rule))
            closed = each.get("failurePolicy", "Fail") == "Fail" and ASIDE not in selector.get("matchExpressions", ())
            acts = {o for rule in each.get("rules") or () for o in rule.get("operations") or ()}
            only = next((key for key in ("objectSelector", "namespaceSelector") if _opted_in(each.get(key) or {})), "")
            only = only or ("matchConditions" if each.get("matchConditions") else "")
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
                    backends.get(at, Backend()).ready,
                    _ca_expiry(str(client.get("caBundle") or "")),
                    backends.get(at, Backend()).since,
                    only,
                    json.dumps(selector),
                    address=backends.get(at, Backend()).address,
                    port=int(client["service"].get("port", 443)) if at else 0,
                    ca_bundle=_certificates(str(client.get("caBundle") or "")),
                )
            )
    return found


# Groups of what comes with Kubernetes: their resources are named as kubectl names them.
_BUILT_IN = frozenset(("", "*", "apps", "coordination.k8s.io", "discovery.k8s.io"))


def _resources(rule: Mapping[str, Any]) -> Iterator[str]:
    """Yield the resources that a rule matches, with the API group unless it is built in: "nodes.longhorn.io"."""
    groups = rule.get("apiGroups") or ("",)
    if _BUILT_IN & set(groups):
        yield from rule.get("resources") or ()
    else:
        for group in groups:
            names = (name.partition("/")[0] for name in rule.get("resources") or ())
            yield from (f"object of {group}" if name == "*" else f"{name}.{group}" for name in names)


def _ca_expiry(bundle: str) -> datetime | None:
    return max((ca.not_valid_after_utc for ca in load_pems(decoded(bundle))), default=None)


def _certificates(bundle: str) -> str | None:
    """Return the certificates of a caBundle, without whatever else it has. Return None if they are too many."""
    text = "".join(f"{block}\n" for block in _CERTIFICATE.findall(decoded(bundle)))
    return text if len(text) <= _LARGEST_BUNDLE else None


def _cluster_ip(rows: Sequence[Mapping[str, Any]]) -> str:
    """Return the address in the row of a Service, whose cells are its name, its type and its cluster IP."""
    cells = (str(cell) for row in rows for cell in row["cells"][2:3])
    return next((cell for cell in cells if re.fullmatch(r"[0-9a-f]*[.:][0-9a-f.:]+", cell)), "")


def _opted_in(selector: Mapping[str, Any]) -> bool:
    """Return whether the selector requires an opt-in label, other than the name of the namespace kube-system."""
    name = "kubernetes.io/metadata.name"
    labels = {key: (value,) for key, value in (selector.get("matchLabels") or {}).items()}
    for each in selector.get("matchExpressions") or ():
        if each.get("operator") in ("In", "Exists"):
            labels[str(each.get("key"))] = tuple(each.get("values") or ())
    return any(key != name or "kube-system" not in values for key, values in labels.items())


def endpoints(
    services: Sequence[str], answers: Sequence[tuple[int, Sequence[Mapping[str, Any]]]]
) -> dict[str, Backend]:
    """Map each Service to the state of its endpoints.

    `answers` has two (HTTP code, rows) per Service: for its Endpoints, then for the Service itself. A Service is left
    out after a timeout or an API error, or if it needs no Endpoints (ExternalName).
    """
    found = {}
    for service, (code, rows), (of_service, own_rows) in zip(services, answers[::2], answers[1::2], strict=False):
        if code == 200:
            metas = [(row.get("object") or {}).get("metadata") or {} for row in rows]
            times = (moment(str(each.get("time"))) for meta in metas for each in meta.get("managedFields") or ())
            ready = any(str(row["cells"][1]) not in ("", "<none>") for row in rows)
            found[service] = Backend(ready, max(filter(None, times), default=None), _cluster_ip(own_rows))
        elif code == of_service == 404:
            found[service] = Backend(False)
    return found


# These match failures, not deliberate denials. Only names are kept: the webhook writes the rest of a message.
_GATES = {
    "webhook": re.compile(r'failed calling webhook "([\w.-]+)"'),
    "policy": re.compile(
        r"AdmissionPolicy '([\w.-]+)'.* denied request: (failed to configure|.*resulted in error|compilation error)"
    ),
}
_CONVERSION = re.compile(r'conversion webhook for ([\w./-]+, Kind=\w+) failed(?:: Post \\*"?https://([\w.:\[\]-]+))?')


def failed_gate(message: str) -> tuple[str, str]:
    """Return "webhook" or "policy" and its name, if the error of a request says that one has failed."""
    return next(((gate, named[1]) for gate, words in _GATES.items() if (named := words.search(message))), ("", ""))


def blocked(events: Iterable[Mapping[str, Any]], workloads: Mapping[str, tuple[int, int]]) -> tuple[Blocked, ...]:
    """Return the workloads that lack pods because an admission webhook or policy failed.

    `events` have the reason FailedCreate. `workloads` maps KIND/NAME to its desired and current number of pods.
    """
    found: dict[str, Blocked | None] = {}
    for event in sorted(events, key=lambda each: str(each.get("lastTimestamp"))):  # the last one counts
        about = event.get("involvedObject") or {}
        workload = f"{about.get('kind')}/{about.get('name')}"
        wanted, pods = workloads.get(workload, (0, 0))
        gate, name = failed_gate(str(event.get("message")))
        earlier = found.get(workload)
        since = earlier.since if earlier and earlier.name == name else moment(str(event.get("firstTimestamp")))
        found[workload] = Blocked(workload, gate, name, pods, since) if gate and pods < wanted else None
    return tuple(each for each in found.values() if each is not None)


# The API server's own words for a rejected pod. What follows them may quote the pod, or come from a webhook.
_DENIAL = re.compile(
    r'admission webhook "[\w.-]+" denied the request|\w+AdmissionPolicy \'[\w.-]+\'|(?:exceeded|failed) quota: [\w.-]+'
    r'|violates PodSecurity "[\w:.]+"|PodSecurityPolicy|serviceaccount "[\w.-]+" not found'
    r"|no PriorityClass with name [\w.-]+|(?:max|min)imum \S+ usage per \w+ is \w+|insufficient quota"
    r'|RuntimeClass "[\w.-]+" not found'
)


def denied(events: Iterable[Mapping[str, Any]], workloads: Mapping[str, tuple[int, int]]) -> dict[str, str]:
    """Map each workload that lacks pods to the rule that rejects its pods. The arguments are those of blocked()."""
    last = {}
    for event in sorted(events, key=lambda each: str(each.get("lastTimestamp"))):
        about = event.get("involvedObject") or {}
        last[f"{about.get('kind')}/{about.get('name')}"] = str(event.get("message"))
    lacking = {name: last.get(name, "") for name, (wanted, pods) in workloads.items() if pods < wanted}
    return {
        name: rule[0] for name, said in lacking.items() if (rule := _DENIAL.search(said)) and not any(failed_gate(said))
    }


def conversions(log: Iterable[Line]) -> tuple[Conversion, ...]:
    """Return the last conversion failure for each resource kind in kube-apiserver's log."""
    failed = ((said, line.at) for line in log if (said := _CONVERSION.search(line.text)))
    return tuple(
        {said[1]: Conversion(said[1], said[2] or "", int(at.timestamp())) for said, at in failed if at}.values()
    )
