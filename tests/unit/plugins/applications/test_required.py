"""The workloads and URLs that must work, and accepted findings that name a workload."""

from __future__ import annotations

import socket
import threading
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest
from builders.applications import DAY, HOUR, Site, booted, crash_loop, crashing, quiet_cluster, waiting

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.workloads.urls_read import request_all
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import preflight
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import fact_files
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import typed, wrong

WORKLOADS, URLS = "kuberevive_required_workloads", "kuberevive_required_urls"


@pytest.mark.parametrize(
    "value",
    [
        ["deployment/shop/web", "shop/db"],
        ["Deploy/shop/web ", "shop/db/", None, ""],
        "deployments.apps/shop/web,shop/db",
        "shop/deploy/web shop/db",
        "[deployment/shop/web, 'shop/db']",
        '["deployment/shop/web", "shop/db"]',
    ],
)
def test_names_are_read_as_people_type_them(value):
    assert typed(WORKLOADS, value) == ["deployment/shop/web", "shop/db"]


@pytest.mark.parametrize(
    ("name", "value", "why"),
    [
        (WORKLOADS, ["web"], "web has no namespace"),
        (WORKLOADS, "deployment/web", "deployment/web has no namespace"),
        (WORKLOADS, "svc/shop/web", "svc in svc/shop/web is no kind of workload"),
        (WORKLOADS, "a?b=/shop/web", "is no kind of workload"),
        (WORKLOADS, "shop/web*", "shop/web* is not a name that Kubernetes allows"),
        (WORKLOADS, "shop/a&b=c", "is not a name"),
        (WORKLOADS, [{"name": "web"}], "each entry is one piece of text"),
        (WORKLOADS, True, "each entry is one piece of text"),
        (URLS, ["https://a.example", "shop.example/health"], "entry 2 does not begin with http:// or https://"),
        (URLS, "file:///etc/passwd", "entry 1 does not begin with"),
        (URLS, "https://me:hunter2@shop.example", "entry 1 has a login"),
        (URLS, "http://shop.example:port/?key=hunter2", "entry 1 has no valid host and port"),
        (URLS, "http:///health", "entry 1 has no valid host and port"),
        (URLS, ["http://shop.example/a b"], "needs percent-encoding"),
    ],
)
def test_a_wrong_entry_is_named_without_its_secret(name, value, why):
    assert why in wrong(name, value)
    assert "hunter2" not in wrong(name, value)


def test_a_comma_only_separates_urls_if_another_one_follows():
    assert typed(URLS, "http://a/?x=1,2,https://b/, http://c") == ["http://a/?x=1,2", "https://b/", "http://c"]


def summaries(site, *names):
    return [finding.summary for finding in diagnosed(site.read(required_workloads=list(names))).findings]


def test_a_required_workload_decides_although_the_fault_is_its_own():
    site = Site().workload("Deployment", "shop/web", crashing(crash_loop(DAY)) | {"log": ["no licence"]})
    site.workload("StatefulSet", "shop/db", {}).pod("shop/mailer")
    unrequired = ["Deployment shop/web has 0 of 1 ready pods: no licence"]
    assert summaries(site) == summaries(site, "shop/db", "pod/shop/mailer") == unrequired
    assert summaries(site, "shop/web", "deployment/shop/web") == [
        "the required Deployment shop/web has 0 of 1 ready pods: no licence"
    ]


@pytest.mark.parametrize(
    ("name", "says"),
    [
        ("shop/idle", "wants no pod"),
        ("shop/gone", "shop/gone does not exist"),
        ("statefulset/shop/web", "does not exist"),
        ("bank/web", "does not exist"),
        ("shop/done", "Pod shop/done does not run"),
    ],
)
def test_a_required_workload_that_is_absent_is_not_healthy(name, says):
    site = Site().workload("Deployment", "shop/web", {}).workload("Deployment", "shop/idle")
    site.pod("shop/done", status="Completed", phase="Succeeded", unready=DAY)
    (summary,) = (summary for summary in summaries(site, name) if summary.startswith("the required"))
    assert says in summary


@pytest.mark.parametrize(
    ("pods", "passes"),
    [
        ([{}, waiting("ContainerCreating", 20)], True),
        ([{}, waiting("ImagePullBackOff", 20, "no such tag")], False),
        ([{}, crashing(crash_loop(20))], False),
        ([waiting("ContainerCreating", 20)], False),
    ],
)
def test_a_rollout_of_a_required_workload_passes_while_it_serves_and_has_no_error(pods, passes):
    assert (summaries(Site().workload("Deployment", "shop/web", *pods, changed=20), "shop/web") == []) is passes


def test_an_entry_accepts_only_the_workloads_that_it_names():
    site, pod = Site(), crashing([DAY, *crash_loop(HOUR - 30)])
    site.boots["w1"] = [booted(HOUR)]
    site.workload("Deployment", "shop/web", pod).workload("StatefulSet", "shop/db", pod)

    def left(*names, **more):
        accept = typed("kuberevive_accept", [{"code": "workload.down", "workloads": list(names), "reason": "known"}])
        return [finding.object for finding in diagnosed(site.read(accept=accept, **more)).findings]

    assert left("deploy/shop/web", "deploy/shop/db") == ["statefulset/shop/db"]
    assert left("shop/web", "shop/db") == []
    assert left("shop/web", "shop/db", required_workloads=["shop/db"]) == ["statefulset/shop/db"]


@pytest.mark.parametrize(
    ("entry", "why"),
    [
        ({"code": "workload.required_down", "workloads": "shop/db"}, f"remove that from {WORKLOADS}"),
        ({"code": "workload.url_failed", "hosts": "all"}, f"remove that from {URLS}"),
        ({"code": "workload.down", "workload": "db"}, "db has no namespace"),
    ],
)
def test_what_cannot_be_accepted_stops_the_run(entry, why):
    own = {"m1": {"kuberevive_accept": [{**entry, "reason": "known"}]}}
    (problem,) = preflight.problems({"masters": ["m1"]}, [], "2.18", own)
    assert why in problem


def test_a_url_works_if_it_answers_with_success_after_its_redirects(monkeypatch):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(int(self.path[1:4]))
            self.send_header("Location", self.path[4:])
            self.end_headers()

        def log_message(self, *args):
            """Quiet."""

    monkeypatch.setenv("no_proxy", "*")
    with HTTPServer(("127.0.0.1", 0), Handler) as server, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        here, nowhere = (f"http://127.0.0.1:{port}" for port in (server.server_port, closed.getsockname()[1]))
        urls = [f"{here}/204?key=hunter2", f"{here}/302/200", f"{here}/302/503", f"{here}/404", nowhere]
        answers = request_all(urls)
        server.shutdown()
    assert list(answers.values())[:4] == ["", "", "it answers with HTTP 503", "it answers with HTTP 404"]
    assert "refused" in answers[nowhere]
    cluster = replace(quiet_cluster(), urls=answers, settings={URLS: urls})
    assert [finding.code for finding in diagnosed(cluster).findings] == ["workload.url_failed"] * 3
    assert end(diagnosed(cluster), 0)[0] == "broken"
    assert "hunter2" not in "".join(text for __, text in fact_files(cluster))


@pytest.mark.parametrize(
    ("kind", "meant"),
    [
        ("deploymnet", "deployment"),
        ("Deployement.apps", "deployment"),
        ("statefullsets", "statefulset"),
        ("deamonset", "daemonset"),
        ("cronjb", "cronjob"),
        ("cronjobb", "cronjob"),
        ("jbo", "job"),
    ],
)
def test_a_misspelt_kind_stops_the_run(kind, meant):
    accepted = [{"code": "workload.down", "workloads": [f"{kind}/shop/web"], "reason": "known"}]
    assert f"did you mean {meant}?" in wrong(WORKLOADS, f"{kind}/shop/web")
    assert f"did you mean {meant}?" in wrong("kuberevive_accept", accepted)


@pytest.mark.parametrize("kind", ["deploymentconfig", "raydeployment", "tfjob", "cloneset", "podset", "daemonjob"])
def test_a_custom_kind_may_resemble_a_built_in_one(kind):
    assert typed(WORKLOADS, f"{kind}/shop/web") == [f"{kind}/shop/web"]
