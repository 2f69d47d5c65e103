"""An excuse is not a proof: whole rounds of requests on a pretended network, their verdict, and the report."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.policies import admin, calico, cilium, plain
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.health_tests import sending
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.table import table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain

HOSTS = ("m1", "w1")
COREDNS, CANARY = "kube-system/coredns", "kube-system/kuberevive-canary-"
BOTH = ["Ingress", "Egress"]
ALLOW = {"action": "Allow"}


class Site:
    """An API server and two nodes. `passes(pod, health test, target pod, port)` says which requests are answered."""

    def __init__(self, pods, policies=(), passes=lambda *_: True, codes=None):
        self.pods = {f"10.244.{HOSTS.index(h)}.{n + 2}": (h, name) for h in pods for n, name in enumerate(pods[h])}
        self.policies, self.passes, self.codes = policies, passes, codes or {}
        self.read, self.asked, self.after_question = [], [], lambda: None

    def rows(self, path):
        resource, __, query = path.partition("?")
        if resource.endswith("/pods"):
            return [
                {"cells": [name.split("/")[1], "1/1", "Running", 0, "1d", address], "uid": address}
                | {"namespace": name.split("/")[0], "labels": {"k8s-app": "kube-dns"} if name == COREDNS else {}}
                for address, (host, name) in self.pods.items()
                if f"%3D{host}" in query or ("kube-dns" in query and name == COREDNS)
            ]
        if resource.startswith("/apis/"):
            return [{"object": each} for each in self.policies if resource == self.path_of(each)] or None
        return {
            "/api/v1/namespaces/default/services/kubernetes": [{"cells": ["kubernetes", "", "10.96.0.1"]}],
            "/api/v1/namespaces/kube-system/services": [{"cells": ["kube-dns", "", "10.96.0.10"]}],
            "/api/v1/namespaces/default/endpoints/kubernetes": [{"cells": ["kubernetes", "192.168.0.1:6443"]}],
            "/api/v1/namespaces": [{"cells": [name.split("/")[0]]} for __, name in self.pods.values()],
        }.get(resource, [{"cells": ["node", "Ready"]}])

    @staticmethod
    def path_of(policy):
        return f"/apis/{policy['apiVersion']}/{policy['kind'].lower()[:-1]}ies"

    def listed(self, path):
        self.read.append(path)
        rows = self.rows(path)
        code = next((code for part, code in self.codes.items() if part in path), 404 if rows is None else 200)
        return "".join(f"{json.dumps(row)}\n" for row in rows or ()) + f"@code={code}\n"

    def answer(self, line):
        number, __, uid, function, to, word = line.split()
        pod, target = self.pods[uid], self.pods.get(to, ("", ""))
        self.asked.append((pod[1], function, target[1], word))
        passes = self.passes(pod, function, target, word)
        where = f"10.96.0.10 {word} own" if function == "dns" else f"{to} {word} -"
        return (
            "" if passes is None else f"asked {number} 7 {where} {'answered' if passes else 'timeout no answer'}\n" * 2
        )

    def script(self, name, args, host):
        if name == "further_requests":
            said = "".join(map(self.answer, args["requests"]))
            numbers = (line.split()[0] for line in args["sized"])
            answered = {line.split()[1] for line in said.splitlines() if line.endswith("answered")}
            said += "".join(f"sized {number} 7 1500 1500 1500\n" for number in numbers if number in answered)
            if host == "w1":
                self.after_question()
            return f"{said}@done\n"
        if args["do"] == "logs":
            return "".join(f"log {path} 200\n" for path in args["paths"]) + "@done\n"
        lists = "".join(map(self.listed, args["paths"]))
        return f"@value conf /admin.conf\n{lists}@done\n"


@pytest.fixture
def ask(tmp_path, monkeypatch):
    monkeypatch.setattr(sending, "in_parallel", lambda jobs, do: [do(job) for job in jobs])

    def run(site):
        cluster = captured("current", "healthy")
        canaries = {host: PodCanary(name=name.split("/")[1]) for host, name in site.pods.values() if CANARY in name}
        cluster = replace(cluster, pod_canaries=canaries)
        one = sending._Round(Work(site.script), RunStore(tmp_path), cluster, cluster.node("m1"), {h: h for h in HOSTS})
        services, asked = one.run()
        return replace(cluster, services=services, asked=asked)

    return run


def state(cluster):
    return end(diagnosed(cluster), 0)[0]


def rows(cluster):
    return {row.function: row for row in table(cluster, diagnosed(cluster).findings)}


def w1_is_dead(pod, function, target, port):
    return "w1" not in (pod[0], target[0])


def outside(namespace):
    """A healthy network that enforces a denial of everything in this namespace."""
    return lambda pod, function, target, port: not any(name.startswith(namespace) for __, name in (pod, target))


SHOP = {"m1": [COREDNS, "shop/a"], "w1": ["shop/b", "shop/c"]}
NOTHING_IN_SHOP = plain(policyTypes=BOTH)


@pytest.mark.parametrize(
    "policy",
    [
        plain(policyTypes=BOTH, ingress=[{}], egress=[{}]),
        calico(types=BOTH, namespaceSelector="team == 'a'"),
        cilium(endpointSelector={"matchLabels": {"app": "other"}}, egress=[{}]),
    ],
)
def test_a_policy_that_cannot_deny_the_questions_changes_nothing(ask, policy):
    without, with_it = (diagnosed(ask(Site(SHOP, each, w1_is_dead))) for each in ((), (policy,)))
    assert {each.id for each in without.critical} == {f"node.pod_network_broken@{host}" for host in HOSTS}
    assert with_it.findings == without.findings


@pytest.mark.parametrize(
    "policy",
    [
        calico(types=BOTH, ingress=[ALLOW], egress=[ALLOW]),
        cilium(egress=[{"toEntities": ["all"]}]),
        admin(egress=[ALLOW]),
    ],
)
@pytest.mark.parametrize(("passes", "ending"), [(w1_is_dead, "not_proven"), (lambda *_: True, "healthy")])
def test_under_rules_that_are_not_evaluated_only_answers_prove_anything(ask, policy, passes, ending):
    assert state(ask(Site(SHOP, [policy], passes))) == ending


OPERATOR = {host: [f"calico-system/api-{host}", f"calico-system/goldmane-{host}", f"shop/{host}"] for host in HOSTS}


@pytest.mark.parametrize("version", ["crd.projectcalico.org/v1", "projectcalico.org/v3"])
@pytest.mark.parametrize(("is_dead", "ending"), [(False, "healthy"), (True, "broken")])
def test_after_an_excused_failure_a_pod_without_a_policy_is_asked(ask, version, is_dead, ending):
    def passes(*question):
        return outside("calico-system")(*question) and (not is_dead or w1_is_dead(*question))

    cluster = ask(Site(OPERATOR, [calico("calico-system", version=version, tier="calico-system", types=BOTH)], passes))
    assert state(cluster) == ending
    assert not any(row.gaps for row in rows(cluster).values())


def test_a_failure_that_the_rules_allow_does_not_count_if_a_pod_without_a_policy_gets_an_answer(ask):
    policy = plain("calico-system", policyTypes=BOTH, ingress=[{}], egress=[{}])
    assert state(ask(Site(OPERATOR, [policy], outside("calico-system")))) == "healthy"


@pytest.mark.parametrize("passes", [outside("shop"), w1_is_dead])
def test_a_node_on_which_nothing_is_answered_is_not_proven_and_every_report_says_where(ask, passes):
    diagnosis = diagnosed(cluster := ask(Site(SHOP, [NOTHING_IN_SHOP], passes)))
    assert end(diagnosis, 0)[0] == "not_proven"
    dns = to_plain(rows(cluster)["dns"])
    assert (dns["state"], dns["hosts"], dns["excused"], dns["unproven"]) == ("works", ["m1"], ["w1"], [])
    text, page = (
        " ".join(as_text(diagnosis, cluster, show="diagnosis").split()),
        page_of(diagnosis, cluster, run_id="r"),
    )
    assert "not proven reach a Service, resolve a name: on w1, where a network policy may forbid the test" in text
    assert "not proven on w1, where a network policy" in as_markdown(page)
    assert "not proven</span> on w1, where a network policy" in as_html(page)
    assert "--tags canary" in next_steps(diagnosis, cluster)[0].text


WITH_CANARIES = {host: [*pods, f"{CANARY}{host}"] for host, pods in SHOP.items()}


@pytest.mark.parametrize(("passes", "ending"), [(outside("shop"), "healthy"), (w1_is_dead, "broken")])
def test_canaries_decide_what_the_running_pods_cannot(ask, passes, ending):
    assert state(cluster := ask(Site(WITH_CANARIES, [NOTHING_IN_SHOP], passes))) == ending
    assert not any(row.gaps for row in rows(cluster).values())


def test_if_the_canaries_are_denied_too_the_next_step_names_the_policy(ask):
    diagnosis = diagnosed(cluster := ask(Site(WITH_CANARIES, [calico(name="deny-all", types=BOTH)], lambda *_: False)))
    assert end(diagnosis, 0)[0] == "not_proven"
    assert "and DNS (GlobalNetworkPolicy deny-all)" in next_steps(diagnosis, cluster)[0].text


def hardened(*protocols):
    """All namespaces deny everything, except for DNS; kube-system may send anything."""
    ports = [{"ports": [{"protocol": each, "port": 53} for each in protocols]}]
    return [plain(policyTypes=BOTH, egress=ports), plain("kube-system", policyTypes=["Ingress"], ingress=ports)]


@pytest.mark.parametrize(("protocols", "ending"), [(("UDP", "TCP"), "healthy"), (("UDP",), "not_proven")])
def test_a_hardened_cluster_is_proven_by_the_port_of_dns_and_is_never_broken(ask, protocols, ending):
    def passes(pod, function, target, port):
        is_open = port == "53" and "TCP" in protocols
        return function == "dns" or is_open or (function == "service" and pod[1] == COREDNS)

    cluster = ask(Site(SHOP, hardened(*protocols), passes))
    assert state(cluster) == ending
    assert rows(cluster)["service"].excused == ("w1",)


def test_a_connection_that_the_proxy_of_cilium_accepts_proves_no_other_node(ask):
    to_dns = {"toPorts": [{"ports": [{"port": "53"}], "rules": {"dns": [{"matchPattern": "*"}]}}]}
    ask(site := Site(SHOP, [cilium("shop", egress=[to_dns])], lambda pod, *_: pod[1] == COREDNS))
    assert "53" not in [port for *__, port in site.asked]


def test_what_a_hardened_cluster_allows_must_work(ask):
    assert state(ask(Site(SHOP, hardened("UDP", "TCP"), w1_is_dead))) == "broken"


@pytest.mark.parametrize(
    ("codes", "ending"),
    [
        ({"crd.projectcalico.org/v1/": 200, "projectcalico.org/v3": 503}, "broken"),
        ({"projectcalico.org/v3": 503}, "not_proven"),
        ({"networking.k8s.io/v1/": 500}, "not_proven"),
    ],
)
def test_policies_that_are_unread_excuse_but_do_not_prove(ask, codes, ending):
    assert state(ask(Site(SHOP, (), w1_is_dead, codes))) == ending


def test_pods_that_stop_after_their_failure_leave_their_node_unproven(ask):
    site = Site(SHOP, (), lambda pod, *_: pod[0] != "w1")
    site.after_question = lambda: [site.pods.pop(each) for each in ("10.244.1.2", "10.244.1.3")]
    cluster = ask(site)
    assert (state(cluster), rows(cluster)["dns"].unproven) == ("not_proven", ("w1",))


@pytest.mark.parametrize(("more", "ending"), [([], "not_proven"), (["shop/d"], "healthy")])
def test_pods_that_cannot_be_entered_are_replaced_by_others(ask, more, ending):
    site = Site(SHOP | {"w1": [*SHOP["w1"], *more]}, (), lambda pod, *_: None if pod[1] in SHOP["w1"] else True)
    assert state(ask(site)) == ending


def test_a_job_that_ends_before_it_can_ask_is_no_doubt(ask):
    site = Site(SHOP | {"w1": ["shop/job"]}, (), lambda pod, *_: None if pod[0] == "w1" else True)
    site.after_question = lambda: site.pods.pop("10.244.1.2")
    assert state(ask(site)) == "healthy"


@pytest.mark.parametrize(
    ("policies", "passes", "requests"),
    [([NOTHING_IN_SHOP], lambda *_: True, 6), ([], w1_is_dead, 24), ([NOTHING_IN_SHOP], w1_is_dead, 27)],
)
def test_policies_cost_requests_only_after_a_failure(ask, policies, passes, requests):
    ask(site := Site(SHOP, policies, passes))
    assert len(site.read) == requests


FULL, REJECTED = PodCanary("the status of the pod is Pending; FailedScheduling"), PodCanary("the pod was not created")


@pytest.mark.parametrize(
    ("first", "second", "ending"),
    [(FULL, FULL, "not_proven"), (REJECTED, FULL, "not_proven"), (PodCanary(), FULL, "healthy")],
)
def test_a_run_in_which_no_canary_started_is_not_proven(ask, first, second, ending):
    diagnosis = diagnosed(cluster := replace(ask(Site(SHOP)), pod_canaries={"m1": first, "w1": second}))
    assert end(diagnosis, 0)[0] == ending
    assert "w1" in rows(cluster)["start_pod"].unproven
    if ending == "not_proven":
        assert f"The test pod on m1 has no result: {first.untried}." in next_steps(diagnosis, cluster)[0].text


def test_a_deleted_canary_whose_failure_was_excused_proves_nothing():
    canaries = {"w1": PodCanary(unreached="resolve a name", has_policies=True)}
    assert state(replace(captured("current", "healthy"), pod_canaries=canaries)) == "not_proven"
