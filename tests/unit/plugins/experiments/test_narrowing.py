"""Which experiments a failure gets, how they are bounded, and what they prove. See also tests/inputs."""

from __future__ import annotations

import socket
import time
from dataclasses import replace
from urllib.parse import urlencode

import pytest
from builders.applications import DAY, HOUR, Site, booted, crash_loop, crashing, waiting
from builders.captured import changed
from builders.logging_errors import logs, outcome, settled
from builders.reading import read_once
from builders.small_steps import Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.experiments import pod_parts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.experiments.bench import Bench
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.experiments_read import narrow_down
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.experiments import subjects
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.experiments.openings import openings
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.inquiry import clues_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.experiments.experiments import (
    Attempt,
    Experiment,
    Split,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    RequestResults,
    Services,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

LEASE = subjects.lease_update("kube-system", "kube-controller-manager")
STALE_LEASE = Finding("controllers.lease_stale", "m1", "critical", "no leader")
ETCD_READS = "@value reply_0 e30KQGh0dHA9MjAw\n@done"  # {} with HTTP 200


def narrowed(cluster, answers, *splits, seconds=60):
    return replace(cluster, experiments=narrow_down(Bench(Work(answers), cluster, time.monotonic() + seconds), splits))


def admitting(seconds, steps, *, on=("m1", "m2", "m3"), error=""):
    """steps: the name of a webhook -> the seconds of one call, and whether it has failed open."""

    def answers(script, args, host):
        if script == "etcd_call":
            return ETCD_READS
        lines = [f"tried {500 if error else 200} {seconds} {error}" if host in on else "tried 200 0.01"]
        for name, (took, has_failed) in steps.items() if args.get("metered") else ():
            for when, calls in (("before", 10), ("after", 12)):
                labels = f'{{name="{name}",operation="UPDATE"}}'
                lines += [f"{when} webhook sum{labels} {calls * took}", f"{when} webhook count{labels} {calls}"]
                lines.append(f'{when} webhook ignored{{name="{name}"}} {calls if has_failed else 3}')
        return "\n".join([*lines, "@done"])

    return answers


def with_hooks(**resources):
    hooks = (
        Webhook(f"validatingwebhookconfigurations/{name}", 0, name, False, "", (resource,), False, None)
        for name, resource in resources.items()
    )
    return changed(settled(), "m1", "rbac", webhooks=tuple(hooks))


def test_a_healthy_cluster_gets_no_experiment(tmp_path):
    assert read_once("experiments", None, RunStore(tmp_path), settled(), []) == []


@pytest.mark.parametrize("code", ["controllers.lease_stale", "controllers.crash_loop_backoff"])
def test_a_failure_gets_none_if_another_finding_explains_it(code):
    found = replace(STALE_LEASE, code=code)
    assert openings([found] if found == STALE_LEASE else [], [found], settled()) == (LEASE,)
    assert openings([], [replace(found, cause="etcd.no_space@m1")], settled()) == ()


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("cacher (things.example.org): unexpected ListAndWatch error: bad", "things.example.org"),
        ("cacher (*core.Secret): unexpected ListAndWatch error: illegal base64", "secret"),
        ("failed to prepare current and previous objects: unexpected EOF", ""),
        ("cacher (things): unexpected ListAndWatch error: conversion webhook for a/v1, Kind=Thing failed", None),
        ('cacher (secrets): unexpected ListAndWatch error: unable to transform key "/registry/secrets/a/b"', None),
        ("cacher (pods): unexpected ListAndWatch error: etcdserver: request timed out", None),
    ],
)
def test_the_lists_are_tried_if_an_api_server_cannot_read_what_it_stores(line, words):
    assert openings([], [], logs(settled(), line)) == (() if words is None else (Split("kinds", words, "m1"),))


@pytest.mark.parametrize(
    "start",
    [
        "cacher (configmaps): unexpected ListAndWatch error: failed to list *core.ConfigMap:",
        "failed to prepare current and previous objects:",
        "apiserver received an error that is not an metav1.Status:",
    ],
)
def test_the_error_about_a_stored_object_is_not_blamed_on_the_manifest(start):
    error = "json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string"
    cluster = replace(logs(settled(), f"{start} {error}", readyz=500), experiments=undecoded(KEY))
    found = outcome(cluster)[0]["apiserver.not_ready@m1"]
    assert ("manifest" in found.summary, found.cause) == (False, "apiserver.record_undecodable@m2")


def test_one_api_server_that_fails_is_named_with_what_was_ruled_out():
    cluster = narrowed(settled(), admitting(0.1, {"fine": (0.01, False)}, on=["m2"], error="broken"), LEASE)
    clues = clues_of(cluster, STALE_LEASE)
    assert [(part.name, part.host, part.program) for part in clues.failing] == [
        ("the API server of m2", "m2", "kube-apiserver")
    ]
    assert {"the API server of m1", "the API server of m3", "the admission webhook fine"} < {
        part.name for part in clues.ruled_out
    }
    assert outcome(cluster) == ({}, (), ())


@pytest.mark.parametrize(
    ("seconds", "steps", "blamed", "is_set_aside"),
    [
        pytest.param(6, {"all": (6, True), "fine": (0.01, False)}, "all", True, id="silent"),
        pytest.param(6, {"all": (6, False)}, "all", False, id="slow, but it still protects"),
        pytest.param(12, {"all": (12, True), "fine": (0.001, True)}, "all", True, id="the next one had no time"),
        pytest.param(6, {"pods": (10, True)}, "", False, id="only other requests wait for it"),
        pytest.param(9, {"all": (1, True)}, "", False, id="the time is lost elsewhere"),
        pytest.param(3, {"all": (3, True)}, "", False, id="the leader waits that long"),
    ],
)
def test_a_webhook_is_only_blamed_for_the_time_that_it_takes_of_this_request(seconds, steps, blamed, is_set_aside):
    cluster = narrowed(with_hooks(all="*", fine="leases", pods="pods"), admitting(seconds, steps), LEASE)
    findings, planned, __ = outcome(cluster, "apiserver.webhook_ignore")
    summary = "".join(finding.summary for finding in findings.values())
    assert [name for name in steps if f"webhook {name} " in summary] == ([blamed] if blamed else [])
    paths = [path.rpartition("/")[2] for step in planned for path in step.args["paths"]]
    assert paths == ([blamed] if is_set_aside else [])


def test_experiments_end_with_their_time_and_their_number_and_say_so():
    (late,) = narrowed(settled(), None, LEASE, seconds=0).experiments
    assert (late.attempts, late.untried) == ((), "experiments end after 24 or 45 s")
    many = narrowed(settled(), admitting(0.1, {}), *(subjects.status_update(f"w{n}") for n in range(30))).experiments
    assert [bool(experiment.attempts) for experiment in many] == [True] * 24 + [False] * 6


@pytest.mark.parametrize(
    "answer", ["@refused no_admin no rights", "tried 403 0.1 forbidden\n@done", "tried x y\n@done"]
)
def test_what_could_not_be_tried_is_neither_blamed_nor_ruled_out(answer):
    clues = clues_of(narrowed(settled(), lambda *__: answer, LEASE), STALE_LEASE)
    assert (clues.failing, clues.ruled_out, bool(clues.untried)) == ((), (), True)


def missed(outcomes):
    """DNS has missed one request of a pod on w1, and its endpoints answer like this."""
    question = PodRequest("dns", "w1", "a/b", 7, "10.244.1.9", "10.96.0.10", 53, "udp", "answered", name="x")
    asked = {"w1": RequestResults((replace(question, was_missed=True),))}
    cluster = replace(settled(), asked=asked, services=Services("10.96.0.1", ("10.96.0.10",), ""))
    ports = [("port_name", "metrics"), ("protocol", "TCP"), ("port", "9153")]
    ports += [("port_name", "dns"), ("protocol", "UDP"), ("port", "53")]
    service = [("name", "kube-dns"), ("namespace", "kube-system"), *ports, ("address", "10.96.0.10")]
    endpoints = [("address", "10.244.0.99"), ("condition", "ready"), ("pod", "not-ready")]
    for number in range(len(outcomes)):
        endpoints += [("address", f"10.244.0.{number}"), ("ready", "true"), ("pod", f"dns-{number}"), ("node", "m2")]

    def answers(script, args, host):
        if script == "endpoint_requests":
            assert (host, args["pid"], args["endpoints"][0]) == ("w1", 7, "10.244.0.0 53")
            return "".join(f"endpoint 10.244.0.{n} {said}\n" for n, said in enumerate(outcomes)) + "@done"
        fields = [*endpoints, *ports] if "slices" in args["requests"][0] else service
        return f"object {urlencode(fields)}\n@code=200\n@done"

    return narrowed(cluster, answers, *openings([], [], cluster))


def test_one_dead_endpoint_among_good_ones_is_named_with_its_pod():
    cluster = missed(["answered", "timeout no answer", "answered"])
    findings, steps, refusals = outcome(cluster)
    (found,) = findings.values()
    assert "10.244.0.1 (dns-1 on m2) of the Service kube-system/kube-dns fails for a pod on w1" in found.summary
    assert (found.code, steps, refusals) == ("network.endpoint_fails", (), ())
    assert [(part.host, part.program) for part in clues_of(cluster, found).failing] == [("m2", "kube-system/dns-1")]


@pytest.mark.parametrize("outcomes", [["answered"] * 2, ["timeout no answer"] * 2, ["answered", "unknown"]])
def test_no_endpoint_is_blamed_unless_it_fails_while_a_peer_works(outcomes):
    assert outcome(missed(outcomes))[0] == {}


def test_an_endpoint_without_conditions_is_asked_and_an_unready_one_is_not():
    stated = [("address", "a"), ("condition", "ready"), ("ready", "true"), ("address", "b"), ("condition", "ready")]
    fields = [*stated, ("address", "c"), ("port", "53")]
    assert [endpoint.address for endpoint in pod_parts._ready(fields, None)] == ["a", "c"]


def test_the_experiment_on_a_service_counts_for_each_node_that_fails_with_it():
    cluster = missed(["answered", "timeout no answer"])
    clues = clues_of(cluster, Finding("node.pod_network_broken", "m2", "critical", "it fails"))
    assert [part.program for part in clues.failing] == ["kube-system/dns-1"]


@pytest.mark.parametrize(
    ("other", "splits"), [(PodCanary("no answer"), (subjects.creation("pods"),)), (PodCanary(), ())]
)
def test_the_creation_of_a_pod_is_tried_if_no_canary_has_a_result(other, splits):
    cluster = replace(settled(), pod_canaries={"m1": PodCanary("no answer", name="canary"), "w1": other})
    assert openings((), (), cluster) == splits


def crashed(line):
    return crashing([7 * DAY, *crash_loop(HOUR - 30)]) | {"log": [line]}


@pytest.mark.parametrize(
    ("pods", "splits"),
    [
        ([], [subjects.creation("pods", "shop")]),
        ([waiting("ContainerCreating", HOUR - 20, starts=[7 * DAY])], [Split("stages", "shop/web-0", "w1")]),
        ([crashed("FATAL: dial tcp 10.96.4.4:5432: i/o timeout")], [Split("endpoints", "10.96.4.4:5432", "w1")]),
        ([crashed("FATAL: dial tcp 192.0.2.1:5432: i/o timeout")], []),
        ([crashed("FATAL: the ledger is sealed")], []),
    ],
)
def test_an_application_that_is_down_since_an_outage_gets_the_experiments_on_its_path(pods, splits):
    site = Site()
    site.boots["w1"] = [booted(HOUR)]
    cluster = site.workload("Deployment", "shop/web", *pods, wanted=1, unavailable=HOUR).read()
    found = list(outcome(cluster)[0].values())
    assert [finding.code for finding in found] == ["workload.down"]
    assert list(openings(found, found, cluster)) == splits


def behind(url):
    """Return the Services whose endpoints are looked up because this required URL fails."""
    ports = [("port_name", "admin"), ("port", "81"), ("port_name", "web"), ("port", "80"), ("node_port", "30080")]
    ingress = [("namespace", "shop"), ("host", "shop.example.org"), ("service", "front"), ("host", "two.example.org")]
    lists = {
        "services": [("name", "web"), ("namespace", "shop"), *ports, ("address", "192.0.2.7")],
        "ingresses": [*ingress, ("service", "one"), ("service", "other")],
        "endpointslices": [("address", "10.244.1.2"), ("ready", "true"), *ports[:4]],
    }

    def answers(script, args, host):
        if script == "endpoint_requests":
            return f"endpoint 10.244.1.2 refused at port {args['endpoints'][0].split()[1]}\n@done"
        return f"object {urlencode(lists[args['requests'][0].partition('?')[0].rpartition('/')[2]])}\n@code=200\n@done"

    cluster = replace(settled(), urls={url: "HTTP 502"})
    (found,) = outcome(cluster)[0].values()
    return clues_of(narrowed(cluster, answers, *openings([found], [found], cluster)), found)


@pytest.mark.parametrize(
    ("url", "service", "port"),
    [
        ("http://192.0.2.7/health", "shop/web", 80),
        ("http://any-node:30080/", "shop/web", 80),
        ("http://web.shop.svc:81/", "shop/web", 81),
        ("https://shop.example.org/", "shop/front", 81),
    ],
)
def test_a_url_is_followed_to_the_endpoints_of_its_service(url, service, port):
    (part,) = behind(url).failing
    assert (part.name.split()[-1], part.result.split()[-1]) == (service, str(port))


@pytest.mark.parametrize("url", ["https://two.example.org/", "https://elsewhere.example.org/", "http://192.0.2.7:82/"])
def test_no_service_is_guessed_for_a_url(url):
    assert (behind(url).failing, len(behind(url).untried)) == ((), 1)


def copy(key, mark="unleased", state="works"):
    return Attempt("a copy", state, "", key, mark, revision=9)


def undecoded(key, reads=("fails",), copies=None):
    further = (Split("servers", "/api/v1/x/y"), Split("copies", key))
    return (
        Experiment(Split("ranges", "/api/v1/x"), (Attempt(key, "fails", "", key, "undecoded", further=further),)),
        Experiment(further[0], tuple(Attempt("a server", state, "") for state in reads)),
        Experiment(further[1], copies or (copy(key),)),
    )


def announced(mark, peer="works"):
    key = "/registry/masterleases/10.0.0.9"
    dead = Attempt("dead", "fails", "", "10.0.0.9", further=(Split("copies", key),))
    endpoints = Experiment(Split("endpoints", "10.96.0.1:443", "w1", pid=7), (Attempt("peer", peer, ""), dead))
    return endpoints, Experiment(dead.further[0], (copy(key, mark),))


KEY = "/registry/configmaps/a/b"


@pytest.mark.parametrize(
    ("experiments", "is_deleted"),
    [
        pytest.param(undecoded(KEY), True, id="undecodable"),
        pytest.param(undecoded(KEY, copies=(copy(KEY, "encrypted"),)), False, id="its key may be missing"),
        pytest.param(undecoded(KEY, ("fails", "works")), False, id="another server reads it"),
        pytest.param(undecoded(KEY, ("fails", "unknown")), False, id="another server may read it"),
        pytest.param(undecoded(KEY, copies=(copy(KEY), copy(KEY, state="fails"))), False, id="a member differs"),
        pytest.param(undecoded(KEY, copies=(copy(KEY), copy(KEY, state="unknown"))), False, id="a member may differ"),
        pytest.param(undecoded("/registry/namespaces/shop"), False, id="a namespace"),
        pytest.param(undecoded("/registry/apiextensions.k8s.io/customresourcedefinitions/a"), False, id="a kind"),
        pytest.param(announced("unleased"), True, id="stale"),
        pytest.param(announced(""), False, id="a server renews it"),
        pytest.param(announced("unleased", peer="fails"), False, id="the pod reaches none"),
    ],
)
def test_a_key_is_only_deleted_with_a_proof_and_a_consent(experiments, is_deleted):
    cluster = replace(settled(), experiments=experiments)
    assert outcome(cluster)[1] == ()
    assert [step.kind for step in outcome(cluster, "etcd.key_delete")[1]] == (["etcd_key_delete"] if is_deleted else [])


@pytest.mark.parametrize(
    ("step", "garbage", "is_stuck"), [("done", "collected", False), ("done", "", True), ("refused", "collected", True)]
)
def test_the_error_of_the_garbage_collector_ends_with_the_deletion_and_a_proof(step, garbage, is_stuck):
    controllers = tuple(replace(c, collector_line="timed out") for c in settled().node("m1").controllers.controllers)
    cluster = changed(settled(), "m1", "controllers", controllers=controllers)
    cluster = replace(
        cluster, attempts={("etcd_key_delete", "m1"): step}, pod_canaries={"m1": PodCanary(garbage=garbage)}
    )
    assert ("controllers.cleanup_stuck@m1" in outcome(cluster)[0]) is is_stuck


def test_the_error_of_a_decoder_leaves_the_node_without_the_record(shell, tmp_path):
    machine = Machine(tmp_path, shell)
    said = r"""Object 'Kind' is missing in '{\"a\":\"hunter2\"}'"""
    status = f'{{"kind":"Status","status":"Failure","message":"{said}","code":500}}'
    machine.answers({"GET /bad": [(500, status)], "GET /good": [(200, '{"data":"hunter2"}')]})
    args = {"confs": tmp_path / "admin.conf", "do": "try", "seconds": 5, "within": 60}
    answer = machine.run("experiment_requests.sh", requests="GET /bad\nGET /good", **args)
    assert [line.strip() for line in answer.rest] == ["tried 500 Object 'Kind' is", "tried 200"]


def test_each_endpoint_is_asked_alone(shell, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as server:
        endpoints = "\n".join(f"127.0.0.{last} {server.getsockname()[1]}" for last in (1, 2))
        here = 'KR_FACTOR=10; kr_limit() { shift 5; "$@"; }'
        args = {"requests": "", "pid": "", "dns_name": "", "endpoints": endpoints}
        answer = Machine(tmp_path, shell).run("endpoint_requests.sh", here, **args)
    assert sorted(answer.rest) == ["endpoint 127.0.0.1 answered", "endpoint 127.0.0.2 refused connection refused"]


def test_a_record_that_cannot_be_saved_is_not_deleted(shell, tmp_path):
    machine = Machine(tmp_path, shell)
    machine.answers({"GET /v3/kv/range": [(200, '{"kvs":[{"mod_revision":"9"}]}')]})
    machine.no_room()
    args = dict.fromkeys(("peer_ca", "peer_cert", "peer_key", "etcd_key", "saved_as", "title"), "x")
    answer = machine.run("etcd_key_delete.sh", peer_endpoint="https://127.0.0.1:1", revision=9, **args)
    assert (answer.refused[0], machine.asked("GET /v3/kv/txn")) == ("no_room", [])


def test_volumes_that_cannot_be_listed_are_not_taken_for_retained(shell, tmp_path):
    machine = Machine(tmp_path, shell)
    machine.answers({"GET /api/v1/persistentvolumes": [(500, '{"message":"no"}')]})
    assert machine.run("volumes_retained.sh", may_own_claims="/registry/statefulsets/a/b").refused[0] == "unread"
