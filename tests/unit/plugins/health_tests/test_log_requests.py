"""The request for a log: every error is a failure, unless the pod has ended or our own request was not taken."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.health_tests import sending
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.table import table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

HEALTHY = captured("current", "healthy")
NOT_STARTED = "400 container web in pod w1-a is waiting to start: ContainerCreating"


class Site:
    """Two nodes. `logs` has the answers that are not 200, by pod; the pods in `ending` are gone after that request."""

    def __init__(self, logs=None, ending=(), address=None, unanswered=(), confs=None):
        self.confs = {"m1": "/admin.conf", "m2": "/super-admin.conf"} if confs is None else confs
        self.pods = {"m1": ["m1-a"], "w1": ["w1-a", "w1-b"]}
        self.logs, self.ending, self.unanswered, self.askers = logs or {}, ending, unanswered, {}
        self.address = address or HEALTHY.node("m1").apiserver.address

    def rows(self, path):
        if path.startswith("/api/v1/pods"):
            host = path[-2:]
            addresses = {name: f"10.244.{ord(name[0])}.{ord(name[-1])}" for name in self.pods[host]}
            return [
                {"cells": [name, "1/1", "Running", 0, "1d", at], "uid": name, "namespace": "a"}
                for name, at in addresses.items()
            ]
        if path.startswith("/api/v1/nodes"):
            return [{"cells": ["node", "Ready", "", "", "", self.address]}]
        if "services" in path:
            return [{"cells": ["kubernetes" if "default" in path else "kube-dns", "", "10.96.0.1"]}]
        return []

    def log(self, path, host):
        name = path.split("/")[-2]
        self.askers[name] = host
        self.pods["w1"] = [pod for pod in self.pods["w1"] if pod != name or pod not in self.ending]
        answer = self.logs.get(name, "200")
        return f"log {path} {answer}" if answer else ""

    def script(self, name, args, host):
        if name == "further_requests":
            due = [row for row in map(str.split, args["requests"]) if (host, row[3]) not in self.unanswered]
            lines = [f"asked {row[0]} 7 {row[4]} {row[5]} {'own' if row[3] == 'dns' else '-'} answered" for row in due]
        elif host not in self.confs:
            return "@done\n"
        elif args["do"] == "logs":
            assert list(args["confs"]) == [self.confs[host]]  # pod_reads.sh takes them as one path
            lines = [self.log(path, host) for path in args["paths"]]
        else:
            lines = [line for path in args["paths"] for line in (*map(json.dumps, self.rows(path)), "@code=200")]
        return "\n".join((f"@value conf {self.confs.get(host)}", *lines, "@done\n"))


@pytest.fixture
def tested(tmp_path, monkeypatch):
    """Return the verdict and the rows of the health tests."""
    monkeypatch.setattr(sending, "in_parallel", lambda jobs, do: [do(job) for job in jobs])

    def run(site):
        one = sending._Round(
            Work(site.script), RunStore(tmp_path), HEALTHY, HEALTHY.node("m1"), {"m1": "m1", "w1": "w1"}
        )
        services, asked = one.run()
        cluster = replace(HEALTHY, services=services, asked=asked)
        diagnosis = diagnosed(cluster)
        return end(diagnosis, 0)[0], {row.function: row for row in table(cluster, diagnosis.findings)}

    return run


@pytest.mark.parametrize(
    "answer",
    [
        "404 the server could not find the requested resource ( pods/log w1-a)",
        "404 ",
        "400 Client sent an HTTP request to an HTTPS server",
        "401 the server has asked for the client to provide credentials ( pods/log w1-a)",
        "403 Forbidden (user=kube-apiserver-kubelet-client, verb=get, resource=nodes, subresource=proxy)",
        "500 dial tcp 10.0.2.15:10250: connect: connection refused",
        "000 curl: (28) Operation timed out after 4001 milliseconds",
        "000 curl: (52) Empty reply from server",
    ],
)
def test_any_error_for_a_running_pod_is_a_failure(tested, answer):
    verdict, rows = tested(Site({"w1-a": answer, "w1-b": answer}))
    assert (rows["logs"].state, rows["logs"].hosts) == ("fails", ("w1",))
    assert verdict != "healthy"


@pytest.mark.parametrize("answer", ["404 pod w1-a does not exist", "400 Bad Request", NOT_STARTED])
def test_an_error_of_one_pod_is_no_failure_of_a_node_that_serves_another_log(tested, answer):
    verdict, rows = tested(Site({"w1-a": answer}))
    assert (verdict, rows["logs"].hosts, rows["logs"].unproven) == ("healthy", ("m1", "w1"), ())


@pytest.mark.parametrize(("second", "ending"), [("", []), (NOT_STARTED, []), ("404 ", ["w1-b"])])
def test_a_failure_stands_if_the_second_pod_proves_nothing(tested, second, ending):
    rows = tested(Site({"w1-a": "404 ", "w1-b": second}, ending=ending))[1]
    assert (rows["logs"].state, rows["logs"].hosts) == ("fails", ("w1",))


def test_a_peer_without_a_credential_is_not_asked(tested):
    site = Site(address="10.0.2.15", confs={"m1": "/admin.conf"})
    assert tested(site)[0] == "healthy"
    assert site.askers == {"m1-a": "m1", "w1-a": "m1"}


def test_another_pod_stands_in_for_one_that_has_ended(tested):
    verdict, rows = tested(Site({"w1-a": "404 pods w1-a not found"}, ending=["w1-a"]))
    assert (verdict, rows["logs"].hosts, rows["logs"].unproven) == ("healthy", ("m1", "w1"), ())


@pytest.mark.parametrize(
    ("site", "is_healthy"),
    [
        (Site({"w1-a": "404 ", "w1-b": "404 "}, ending=["w1-a", "w1-b"]), True),
        (Site({"w1-a": "403 pods w1-a is forbidden: User a cannot get resource pods/log in API group"}), True),
        (Site({"w1-a": "401 Unauthorized"}), True),
        (Site(dict.fromkeys(["w1-a", "w1-b"], "405 the server does not allow this method on the resource")), True),
        (Site({"w1-a": NOT_STARTED, "w1-b": "400 container web in pod w1-b is terminated"}), True),
        (Site({"w1-a": "429 Too many requests"}), False),
        (Site({"w1-a": "000 curl: (7) Failed to connect"}), False),
        (Site({"w1-a": ""}), False),
    ],
)
def test_a_node_without_a_result_is_not_proven(tested, site, is_healthy):
    verdict, rows = tested(site)
    assert (rows["logs"].hosts, rows["logs"].unproven) == (("m1",), ("w1",))
    assert (verdict == "healthy") is is_healthy


@pytest.mark.parametrize("health_test", ["dns", "service", "pod_to_pod"])
def test_a_request_without_an_answer_leaves_its_node_unproven(tested, health_test):
    assert tested(Site())[1][health_test].unproven == ()
    assert tested(Site(unanswered=[("w1", health_test)]))[1][health_test].unproven == ("w1",)


@pytest.mark.parametrize(("address", "asker"), [(None, "m1"), ("10.0.2.15", "m2")])
def test_a_peer_tests_a_control_plane_node_at_an_unadvertised_address(tested, address, asker):
    site = Site(address=address)
    tested(site)
    assert site.askers == {"m1-a": asker, "w1-a": "m1"}
