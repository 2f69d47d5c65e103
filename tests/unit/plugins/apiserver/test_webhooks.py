"""Admission webhooks without a backend reject everything, as after a full stop of a cluster with Kyverno."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import (
    IGNORED,
    TEST_CONFIGURATION,
    blocked,
    conversions,
    endpoints,
    webhooks,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac import rbac
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

ALLOW = frozenset(("apiserver.webhook_ignore",))


def configured(
    policy: str = "Fail", ready: str = "<none>", resource: str = "pods", note: str = "", code: int = 0, **more: Any
) -> Cluster:
    """Return a healthy cluster with one webhook.

    ready gives the addresses of its service, or nothing for a missing service. code is an HTTP status.
    """
    hook = {
        "name": "validate.kyverno.svc",
        "failurePolicy": policy,
        "clientConfig": {"service": {"namespace": "kyverno", "name": "kyverno-svc"}, "caBundle": "x"},
        "rules": [{"resources": [resource], "operations": ["CREATE"]}],
        **more,
    }
    outside = {**hook, "name": "elsewhere", "clientConfig": {"url": "https://hooks.example.org"}}
    meta = {"name": "kyverno-resource", "annotations": {IGNORED: note} if note else {}}
    row = {
        "cells": ["kyverno-svc", ready, "1y"],
        "object": {"metadata": {"name": "kyverno-svc", "managedFields": [{"time": "2026-01-02T03:04:05Z"}]}},
    }
    answer = (200, [row]) if ready else (404, [])
    there = endpoints(["kyverno/kyverno-svc"], [(code, []) if code else answer, (answer[0], [])])
    found = webhooks("validatingwebhookconfigurations", [{"metadata": meta, "webhooks": [outside, hook]}], there)
    subject = captured("current", "healthy")
    nodes = [
        replace(n, rbac=replace(n.rbac, webhooks=tuple(found))) if n.rbac and n.is_master else n for n in subject.nodes
    ]
    return replace(subject, nodes=tuple(nodes))


@pytest.mark.parametrize("ready", ["<none>", ""])
def test_a_webhook_without_a_pod_is_ignored_only_with_consent(ready: str) -> None:
    subject = configured(ready=ready)
    (finding,) = diagnose(subject)[0]
    assert (finding.code, finding.severity) == ("apiserver.webhook_unavailable", "critical")
    assert "kyverno/kyverno-svc" in finding.summary
    assert ("at least since 2026-01-02 03:04 UTC" in finding.summary) == bool(ready)  # unknown of a deleted service
    steps, (refusal,) = plan(subject, (finding,))
    assert (steps, refusal.consent) == ((), "apiserver.webhook_ignore")
    (step,), refusals = plan(replace(subject, allow=ALLOW), (finding,))
    assert (step.kind, refusals) == ("webhook_ignore", ())
    note, changes = (json.loads(body) for body in step.args["bodies"])
    assert note == {"metadata": {"annotations": {IGNORED: "validate.kyverno.svc"}}}
    assert changes == [
        {"op": "test", "path": "/webhooks/1/name", "value": "validate.kyverno.svc"},
        {"op": "replace", "path": "/webhooks/1/failurePolicy", "value": "Ignore"},
    ]


def test_a_ready_pod_only_leads_to_a_call() -> None:
    subject = configured("Ignore", "10.244.1.5:9443", note="validate.kyverno.svc")
    (finding,) = diagnose(subject)[0]
    assert (finding.code, "answer" in finding.summary) == ("apiserver.webhook_ignored", False)
    (step,), _ = plan(subject, (finding,))
    assert [(each["place"], each["name"]) for each in step.args["webhooks"]] == [(1, "validate.kyverno.svc")]
    assert list(step.args["masters"]) == ["m1", "m2", "m3"]
    (finding,) = diagnose(replace(subject, attempts={("webhook_restore", "m1"): "refused"}))[0]
    assert (finding.code, finding.repair) == ("apiserver.webhook_bypassed", "")


def test_the_test_configuration_of_a_killed_run_is_no_webhook() -> None:
    hook = {"name": "end", "clientConfig": {"service": {"namespace": "a", "name": "b"}}}
    assert webhooks("mutating", [{"metadata": {"name": TEST_CONFIGURATION}, "webhooks": [hook]}], {}) == []


@pytest.mark.parametrize(
    "change",
    [
        {"ready": "10.244.1.5:9443"},
        {"policy": "Ignore"},  # somebody's own decision
        {"policy": "Ignore", "ready": "10.244.1.5:9443"},
    ],
)
def test_a_webhook_that_harms_nobody_is_no_finding(change: dict[str, Any]) -> None:
    assert diagnose(configured(**change))[0] == ()


def test_it_is_not_forgotten_while_it_is_ignored() -> None:
    (finding,) = diagnose(configured("Ignore", note="validate.kyverno.svc"))[0]
    assert (finding.code, finding.severity, finding.repair) == ("apiserver.webhook_bypassed", "warning", "")


def test_a_service_without_an_endpoints_object_is_not_dead() -> None:
    assert endpoints(["a/external-name"], [(404, []), (200, [])]) == {}


def test_a_selector_that_only_lets_pods_opt_out_blocks_the_cluster() -> None:
    selector = {"matchExpressions": [{"key": "inject", "operator": "NotIn", "values": ["false"]}]}
    assert [f.severity for f in diagnose(configured(objectSelector=selector))[0]] == ["critical"]


def test_one_that_the_cluster_can_do_without_is_a_warning() -> None:
    assert [f.severity for f in diagnose(configured(resource="certificates"))[0]] == ["warning"]


def test_the_whole_answer_is_read() -> None:
    """Eight lists and objects, three tables of names, two kinds of webhooks, the namespaces; then the services."""

    def table(*rows: tuple[list[str], dict[str, Any]]) -> str:
        shown = [{"cells": cells, "object": obj} for cells, obj in rows]
        return json.dumps({"kind": "Table", "rows": shown}) + "\n@code=200\n"

    service = {"namespace": "kyverno", "name": "kyverno-svc"}
    hook = {"name": "a", "clientConfig": {"service": service}, "rules": [{"resources": ["pods"]}]}
    configured = {"metadata": {"name": "engine"}, "webhooks": [hook]}
    spaces = table((["default", "Active", "1y"], {}), (["old", "Terminating", "1y"], {}))
    lists = table() * 6 + '{}\n@code=404\n{"gitVersion": "v1.36.3"}\n@code=200\n' + table() * 3
    objects = lists + table((["engine", "1", "1y"], configured)) + table() + spaces
    there = table((["kyverno-svc", "<none>", "1y"], {"metadata": service}))
    outputs = {"objects": Output(0, objects), "endpoints": Output(0, there + table())}
    facts = rbac.parse(
        Section(
            "rbac", "ok", values={"api": "asked"}, lists={"webhook_service": ["kyverno/kyverno-svc"]}, outputs=outputs
        )
    )
    assert (facts.version, facts.terminating) == ("1.36.3", ("old",))
    (found,) = facts.webhooks
    assert (found.configuration, found.closed, found.ready) == ("validatingwebhookconfigurations/engine", True, False)


@pytest.mark.parametrize("code", [0, 429, 500, 504])
def test_a_service_that_could_not_be_read_is_not_dead(code: int) -> None:
    subject = configured(code=code or 1)  # 1: a time limit
    findings, outcomes = diagnose(subject)
    assert findings == ()
    assert "apiserver.webhook_unavailable" in {o.code for o in outcomes if o.state == "could_not_tell"}


def test_a_webhook_for_a_few_pods_blocks_no_cluster() -> None:
    selector = {"matchLabels": {"checked": "yes"}}
    assert [f.severity for f in diagnose(configured(objectSelector=selector))[0]] == ["warning"]


@pytest.mark.parametrize(
    "more",
    [
        {"rules": [{"apiGroups": ["cert-manager.io"], "resources": ["*/*"], "operations": ["CREATE"]}]},
        {"rules": [{"apiGroups": ["longhorn.io"], "resources": ["nodes"], "operations": ["*"]}]},
        {"namespaceSelector": {"matchLabels": {"policy.sigstore.dev/include": "true"}}},
        {"namespaceSelector": {"matchExpressions": [{"key": "checked", "operator": "Exists"}]}},
    ],
)
def test_a_webhook_for_other_objects_or_other_namespaces_blocks_no_cluster(more: dict[str, Any]) -> None:
    (finding,) = diagnose(configured(**more))[0]
    assert finding.severity == "warning"
    assert "*" not in finding.summary


@pytest.mark.parametrize(
    "expression",
    [
        {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": ["kyverno"]},
        {"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["kube-system"]},
    ],
)
def test_a_webhook_that_is_asked_about_kube_system_does(expression: dict[str, Any]) -> None:
    rules = [{"apiGroups": ["", "apps"], "resources": ["pods"], "operations": ["CREATE"]}]
    subject = configured(rules=rules, namespaceSelector={"matchExpressions": [expression]})
    assert [f.severity for f in diagnose(subject)[0]] == ["critical"]


def test_no_note_is_lost_while_another_webhook_is_ignored() -> None:
    """Two of one configuration: one was ignored before, and only the other one has failed now."""
    subject = configured()
    master = next(n for n in subject.masters if n.rbac is not None)
    __, hook = master.rbac.webhooks  # type: ignore[union-attr]  # never None here
    earlier = replace(hook, place=0, name="earlier", closed=False, ignored=True, ready=False)
    nodes = [
        replace(n, rbac=replace(n.rbac, webhooks=(earlier, hook))) if n.rbac and n.is_master else n
        for n in subject.nodes
    ]
    both = replace(subject, nodes=tuple(nodes), allow=ALLOW)
    (step,), _ = plan(both, diagnose(both)[0])
    assert json.loads(step.args["bodies"][0])["metadata"]["annotations"][IGNORED] == "earlier,validate.kyverno.svc"


def test_a_webhook_whose_ca_has_expired_answers_nobody() -> None:
    subject = configured(ready="10.244.1.5:9443")
    assert diagnose(subject)[0] == ()
    for days, found in ((1, []), (-1, ["apiserver.webhook_unavailable"])):
        ended = subject.now + timedelta(days=days)
        nodes = [
            replace(n, rbac=replace(n.rbac, webhooks=tuple(replace(w, ca_expires=ended) for w in n.rbac.webhooks)))
            if n.rbac
            else n
            for n in subject.nodes
        ]
        findings = diagnose(replace(subject, nodes=tuple(nodes)))[0]
        assert [f.code for f in findings] == found
    assert f"its caBundle expired {ended:%Y-%m-%d}" in findings[0].evidence[0]


POLICY = "ValidatingAdmissionPolicy 'registries' with binding 'b' denied request: "
CALLED = 'Internal error occurred: failed calling webhook "{}": failed to call webhook: hunter2'


def failed_creates(subject: Cluster, pods: int, *messages: str) -> Cluster:
    about = {"kind": "ReplicaSet", "name": "coredns-1"}
    times = [f"2026-01-02T03:0{minute}:00Z" for minute in range(len(messages))]
    events = [
        {"involvedObject": about, "message": text, "firstTimestamp": at, "lastTimestamp": at}
        for text, at in zip(messages, times, strict=True)
    ]
    return changed(subject, "m1", "rbac", blocked=blocked(events, {"ReplicaSet/coredns-1": (2, pods)}))


@pytest.mark.parametrize(
    ("pods", "messages", "severity"),
    [
        (0, [POLICY + "failed to configure binding: no params found"] * 2, "critical"),
        (1, [POLICY + "expression 'a.b' resulted in error: no such key: b"], "warning"),
        (0, [CALLED.format("elsewhere")], "critical"),
        (2, [CALLED.format("elsewhere")], ""),  # it has its pods by now
        (0, [POLICY + "failed expression: object.spec.hostNetwork"], ""),  # as its author wants it
        (0, [CALLED.format("elsewhere"), "exceeded quota"], ""),
    ],
)
def test_a_gate_that_fails_is_named_with_what_it_blocks(pods: int, messages: list[str], severity: str) -> None:
    findings, _ = diagnose(failed_creates(captured("current", "healthy"), pods, *messages))
    assert [(f.code, f.severity, f.repair) for f in findings] == [("apiserver.admission_failing", severity, "")] * bool(
        severity
    )
    assert all(
        "ReplicaSet/coredns-1" in f.summary and "03:00 UTC" in f.summary and "hunter2" not in str(f) for f in findings
    )


def test_a_webhook_without_pods_is_one_finding_also_once_it_is_ignored() -> None:
    said = CALLED.format("validate.kyverno.svc")
    (finding,) = diagnose(failed_creates(configured(), 0, said))[0]
    assert finding.evidence[-1] == "kube-system lacks pods of ReplicaSet/coredns-1"
    ignored = failed_creates(configured("Ignore", note="validate.kyverno.svc"), 0, said)
    assert [f.code for f in diagnose(ignored)[0]] == ["apiserver.webhook_bypassed"]


@pytest.mark.parametrize(("seconds", "is_failing"), [(5, True), (600, False)])
def test_a_conversion_webhook_is_named_while_it_fails(seconds: int, is_failing: bool) -> None:
    subject = captured("current", "healthy")
    api = subject.node("m2").apiserver
    assert api
    said = (
        "failed to list: conversion webhook for example.org/v1, Kind=Thing failed: "
        'Post "https://things.default.svc:443/?a=b": EOF'
    )
    log = [Line(datetime.fromtimestamp(api.now - seconds, timezone.utc), said)]
    findings, _ = diagnose(changed(subject, "m2", "apiserver", started=1, conversions=conversions(log)))
    evidence = [f.evidence for f in findings if f.code == "apiserver.conversion_failing"]
    assert evidence == [("example.org/v1, Kind=Thing: start the pods behind things.default.svc:443",)] * is_failing
