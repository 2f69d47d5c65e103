"""The address of a LoadBalancer Service: who answers for it, and what that proves."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.applications import NOW, Site
from builders.captured import changed
from builders.reading import each_failure
from builders.small_steps import AT_ONCE, Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.workloads import service_addresses
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.load_balancers import EXCLUDED
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.applications_wait import ApplicationsWait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

ADDRESS = "192.0.2.50"
NODES = ("m1", "m2", "m3", "w1")
SILENT = dict.fromkeys(NODES, "silent")
NOBODY = f"nobody answers for {ADDRESS}, the address of the LoadBalancer Service orders/web"


def site(external=ADDRESS, pods=({},), excluded=(), policy="Cluster", warning=""):
    made = Site().workload("Deployment", "orders/web", *pods)
    cells = ["LoadBalancer", "10.96.7.7", external, "80:30080/TCP", "9d", "app=web"]
    service = made.add("services", "orders/web", cells, spec={"externalTrafficPolicy": policy})
    for node in excluded:
        made.add("nodes", node, metadata={"labels": {EXCLUDED: ""}})
    if warning:
        about = {"uid": service["metadata"]["uid"]}
        made.add("events", "orders/e", involvedObject=about, type="Warning", reason="AllocationFailed", message=warning)
    return made


@pytest.fixture
def read(tmp_path, monkeypatch):
    monkeypatch.setattr(service_addresses, "in_parallel", lambda hosts, ask: [ask(host) for host in hosts])

    def cluster_of(made, answers=SILENT, bgp="", on_m2=None):
        def answer(script, args, host):
            if on_m2 and host == "m2":
                return on_m2()
            return f"address {args['addresses']} {answers.get(host, 'routed')}\n{bgp and f'bgp {bgp}'}\n@done\n"

        cluster = made.read()
        facts = service_addresses.with_answers(Work(answer), RunStore(tmp_path), cluster, cluster.applications)
        return replace(cluster, applications=service_addresses.with_events(made.wholes, facts))

    return cluster_of


def said(cluster):
    return [(finding.severity, finding.summary) for finding in diagnosed(cluster).findings]


@pytest.mark.parametrize(
    ("made", "cause"),
    [
        ({"excluded": NODES}, f": every node has the label {EXCLUDED}"),
        ({"excluded": ["w1"], "policy": "Local"}, ": its externalTrafficPolicy is Local, and its ready pods are only"),
        ({"warning": "the pool is gone"}, ": AllocationFailed: the pool is gone"),
        ({"excluded": ["m1"]}, ""),
    ],
)
def test_an_address_that_nobody_answers_for_is_critical_with_its_cause(read, made, cause):
    cluster = read(site(**made))
    ((severity, summary),) = said(cluster)
    assert (severity, end(diagnosed(cluster), 0)[0]) == ("critical", "broken")
    assert summary.startswith(NOBODY + cause) if cause else summary == NOBODY


@pytest.mark.parametrize("answers", [{"w1": "answered"}, {"m3": "answered"}, {"m2": "held"}])
def test_one_node_that_finds_the_address_is_enough(read, answers):
    diagnosis = diagnosed(read(site(), SILENT | answers))
    assert (diagnosis.findings, diagnosis.unknown) == ((), diagnosed(Site().read()).unknown)


@pytest.mark.parametrize(
    ("external", "answers", "bgp", "why"),
    [
        (ADDRESS, SILENT, "192.0.2.1:179", "may be announced by BGP"),
        (ADDRESS, SILENT, "unknown", "may be announced by BGP"),
        (ADDRESS, {"w1": "silent"}, "", "only one node could ask"),
        (ADDRESS, {}, "", "not in a subnet of the nodes"),
        (ADDRESS, dict.fromkeys(NODES, "ipvs"), "", "kube-proxy has given it to every node"),
        ("lb.example.org", SILENT, "", "not in a subnet of the nodes"),
    ],
)
def test_an_address_without_a_proof_is_named_as_not_tested(read, external, answers, bgp, why):
    cluster = read(site(external), answers, bgp)
    assert said(cluster) == []
    assert any("orders/web is not tested" in one.why and why in one.why for one in diagnosed(cluster).unknown)


@each_failure
def test_a_node_that_does_not_answer_may_announce_the_address(read, failure, reason):
    cluster = read(site(), on_m2=failure)
    assert said(cluster) == []
    assert any("orders/web is not tested" in outcome.why for outcome in diagnosed(cluster).unknown)


def test_the_sessions_of_a_network_plugin_are_no_router(read):
    cluster = changed(read(site(), bgp="[::ffff:192.0.2.21]:179"), "w1", "kubelet", addresses=(("eth0", "192.0.2.21"),))
    assert [found for found in said(cluster) if "LoadBalancer" in found[1]] == [("critical", NOBODY)]


def test_a_required_url_that_answers_outweighs_the_silence(read):
    assert said(replace(read(site()), urls={f"http://{ADDRESS}/": ""})) == []


@pytest.mark.parametrize(("warning", "severity"), [("no available IPs", "critical"), ("", "warning")])
def test_a_service_without_an_address_counts(read, warning, severity):
    summary = "the LoadBalancer Service orders/web has no address" + (warning and f": AllocationFailed: {warning}")
    assert said(read(site("<pending>", warning=warning))) == [(severity, summary)]


@pytest.mark.parametrize(
    ("more", "severity"),
    [({}, "critical"), ({"created": NOW - 200}, "warning"), ({"ready_on": ()}, "warning")],
    ids=["it is in use", "a cloud still makes its balancer", "it has no pod"],
)
def test_beside_a_service_with_an_address_one_without_is_only_critical_if_it_should_serve(read, more, severity):
    cluster = read(site(), {"w1": "answered"})
    (working,) = cluster.applications.load_balancers
    pending = replace(working, name="orders/new", addresses=(), answers={}, **more)
    cluster = replace(cluster, applications=replace(cluster.applications, load_balancers=(working, pending)))
    assert said(cluster) == [(severity, "the LoadBalancer Service orders/new has no address")]


def test_silence_is_only_a_warning_if_the_service_may_have_no_endpoint(read):
    made = Site()
    made.add("services", "orders/web", ["LoadBalancer", "10.96.7.7", ADDRESS, "80:30080/TCP", "9d", "<none>"], spec={})
    assert said(read(made)) == [("warning", NOBODY)]


def test_without_a_ready_pod_the_workload_is_the_finding(read):
    assert [finding.code for finding in diagnosed(read(site(pods=[{"unready": 40}]))).findings] == ["workload.down"]
    assert said(read(site(pods=()))) == [("warning", "the LoadBalancer Service orders/web selects no ready pod")]


@pytest.mark.parametrize(("repaired", "waits"), [(NOW - 10, True), (NOW - 70, False), (0, False)])
def test_a_recovery_gives_the_address_a_minute_after_its_last_repair(read, repaired, waits):
    cluster = read(site())
    assert bool(ApplicationsWait(NOW, 240, repaired).reason(diagnosed(cluster), cluster)) is waits


ON_LINK = f"{ADDRESS} dev eth0 src 192.0.2.2 uid 0"


@pytest.mark.parametrize(
    ("route", "shown", "state", "requests"),
    [
        (ON_LINK, "lladdr 2:0:0:0:0:1 REACHABLE", "answered", 1),
        (ON_LINK, "FAILED", "silent", 2),
        (ON_LINK, "", "unknown", 1),
        (f"{ADDRESS} via 10.0.0.1 dev eth0", "", "routed", 0),
        ("", "", "routed", 0),
        (f"local {ADDRESS} dev lo", f"2: eth0    inet {ADDRESS}/32 scope global eth0", "held", 0),
        (f"local {ADDRESS} dev lo", f"5: kube-ipvs0    inet {ADDRESS}/32 scope global kube-ipvs0", "ipvs", 0),
    ],
)
def test_a_node_only_sends_to_an_address_in_its_own_subnet(shell, tmp_path, route, shown, state, requests):
    machine = Machine(tmp_path, shell)
    machine.program("ip", f'case $* in *route*) echo "{route}" ;; *) echo "{shown}" ;; esac')
    machine.program("ss", "echo Recv-Q Send-Q Local Peer; echo 0 0 192.0.2.2:40000 192.0.2.1:179")
    machine.program("curl", f'echo "$*" >>{tmp_path}/sent; exit 7')
    (tmp_path / "sent").write_text("")
    answer = machine.run("service_addresses.sh", AT_ONCE, addresses=ADDRESS)
    assert (answer.done, list(answer.rest)) == (True, ["bgp 192.0.2.1:179", f"address {ADDRESS} {state}"])
    assert (tmp_path / "sent").read_text().count(f"http://{ADDRESS}:9/") == requests


# Two network namespaces of the test's own. The neighbour has .50, nobody has .51, and the node itself has .52.
_LINK = """
unshare -n sh -c 'echo $$; exec sleep 100' >"$0/neighbour" 2>&1 &
until [ -s "$0/neighbour" ]; do sleep 0.1; done
pid=$(cat "$0/neighbour")
ip link set lo up
ip link add eth0 type veth peer name eth1 netns "$pid"
nsenter -t "$pid" -n sh -c 'ip address add 192.0.2.50/24 dev eth1; ip link set eth1 up'
ip address add 192.0.2.52/24 dev eth0
ip link set eth0 up
"$@"
kill "$pid"
"""


@pytest.mark.slow
@pytest.mark.needs("root", "unshare", "nsenter", "ip", "ss", "curl")
def test_a_real_kernel_tells_who_answers(shell, tmp_path):
    machine = Machine(tmp_path, ["unshare", "-n", "sh", "-c", _LINK, str(tmp_path), *shell])
    (tmp_path / "bin" / "curl").unlink()
    states = {"192.0.2.50": "answered", "192.0.2.51": "silent", "192.0.2.52": "held", "198.51.100.1": "routed"}
    answer = machine.run("service_addresses.sh", addresses=" ".join(states))
    assert sorted(answer.rest) == [f"address {address} {state}" for address, state in states.items()]
