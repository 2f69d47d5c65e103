"""Large packets, NodePorts and forwarders: what is asked, and which failures are the cluster's."""

from __future__ import annotations

import json
import socket
import threading
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.policies import plain
from builders.small_steps import Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.health_tests import sending
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.health_tests.table import table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.failed import failed_connections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests import offered
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.further import (
    Forwarder,
    Further,
    NodePort,
    Sizing,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    RequestResults,
    Services,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

ADDRESSES = {"m1": "10.0.0.1", "m2": "10.0.0.2", "w1": "10.0.0.9"}


def outcome(cluster, function):
    """Return the health test's state, and the code, host and severity of each finding."""
    findings = diagnosed(cluster).findings
    row = next(each for each in table(cluster, findings) if each.function == function)
    return row.state, [(each.code, each.host, each.severity) for each in findings]


def with_further(**by_host):
    asked = {host: RequestResults(further=each) for host, each in by_host.items()}
    return replace(captured("current", "healthy"), services=Services("10.96.0.1", ("10.96.0.10",), ""), asked=asked)


def sized(passes, other_mtu=1500):
    there = Sizing("m1", "a/one", 7, "10.244.0.2", "w1", "a/two", "10.244.1.2", 1500, 1500, passes)
    back = Sizing("w1", "a/two", 7, "10.244.1.2", "m1", "a/one", "10.244.0.2", other_mtu, other_mtu, other_mtu)
    return with_further(m1=Further(sizes=(there,)), w1=Further(sizes=(back,) * bool(other_mtu)))


def test_lost_large_packets_are_critical_name_their_size_and_are_followed():
    cluster = sized(1400)
    assert outcome(cluster, "large_packets") == ("fails", [("node.large_packets_lost", "w1", "critical")])
    assert "above 1,400 bytes are lost on the way from m1 to w1" in diagnosed(cluster).findings[0].summary
    assert [(each.address, each.size) for each in failed_connections(cluster)] == [("10.244.1.2", 1401)]


@pytest.mark.parametrize(
    ("passes", "other_mtu", "state"),
    [(1500, 1500, "works"), (1454, 1450, "works"), (1454, 0, "not_tested"), (0, 0, "not_tested")],
)
def test_a_size_that_the_other_pod_may_not_use_is_no_finding(passes, other_mtu, state):
    assert outcome(sized(passes, other_mtu), "large_packets") == (state, [])


class Site:
    """A Service with a pod on w1. `closed` maps hosts to what a connection to their NodePort gets."""

    def __init__(self, closed, policy="Cluster", policies=(), networks="", port=80):
        self.closed, self.policies, self.networks, self.tried = closed, policies, networks, []
        cells = ["web", "NodePort", "10.96.0.7", "<none>", f"53:30053/UDP,{port}:30080/TCP", "1d", "app=web"]
        self.service = {"cells": cells, "namespace": "shop", "externalTrafficPolicy": policy}

    def rows(self, path):
        if path.startswith("/api/v1/nodes/"):
            name = path.split("/")[4].partition("?")[0]
            return [{"cells": [name, "Ready", "", "1d", "v1", ADDRESSES[name], "<none>"]}]
        if path.endswith("%3Dw1"):  # in the node's network, so that no pod asks
            cells = ["web-1", "2/2", "Running", 0, "1d", ADDRESSES["w1"]]
            return [{"cells": cells, "namespace": "shop", "uid": "1", "labels": {"app": "web"}}]
        return [{"object": each} for each in self.policies if path.startswith("/apis/networking.k8s.io/")]

    def script(self, name, args, host):
        if name == "further_requests":
            hosts = {address: each for each, address in ADDRESSES.items()}
            self.tried += [(host, hosts[line.split()[0]]) for line in args["ports"]]
            lines = [f"port {line} {self.closed.get(hosts[line.split()[0]], 'answered')}" for line in args["ports"]]
            return "\n".join((*lines, "@done\n"))
        if args["do"] == "logs":
            return "".join(f"log {path} 200\n" for path in args["paths"]) + "@done\n"
        lines = [line for path in args["paths"] for line in (*map(json.dumps, self.rows(path)), "@code=200")]
        settings = {"cells": ["kube-proxy", 2], "namespace": "kube-system", "nodePortAddresses": self.networks}
        also = self.service if args["also"] == offered.PATHS else settings
        return "\n".join(("@value conf /admin.conf", *lines, f"also {json.dumps(also)}", "@done\n"))


@pytest.fixture
def ask(tmp_path, monkeypatch):
    monkeypatch.setattr(sending, "in_parallel", lambda jobs, do: [do(job) for job in jobs])

    def run(site):
        cluster = captured("current", "healthy")
        one = sending._Round(
            Work(site.script), RunStore(tmp_path), cluster, cluster.node("m1"), {h: h for h in ADDRESSES}
        )
        services, asked = one.run()
        return replace(cluster, services=services, asked=asked)

    return run


@pytest.mark.parametrize(
    ("site", "host"),
    [
        (Site({"w1": "timeout"}), "w1"),
        (Site({"m2": "unreachable"}), "m2"),
        (Site({"m1": "reset", "m2": "timeout"}), "m1"),
        (Site({"w1": "timeout"}, policies=[plain(ingress=[{}])]), "w1"),
        (Site({"w1": "reset"}, networks="10.0.0.0/24"), "w1"),
    ],
)
def test_a_node_port_that_answers_on_a_like_node_fails_and_is_followed(ask, site, host):
    cluster = ask(site)
    assert outcome(cluster, "node_port") == ("fails", [("node.node_port_closed", host, "warning")])
    assert [(each.to_host, each.port) for each in failed_connections(cluster)] == [(host, 30080)]


@pytest.mark.parametrize(
    ("site", "state", "tries"),
    [
        (Site({}), "works", 3),
        (Site(dict.fromkeys(ADDRESSES, "timeout")), "not_tested", 3),
        (Site(dict.fromkeys(ADDRESSES, "refused")), "not_tested", 3),
        (Site({"m1": "timeout", "m2": "timeout"}), "works", 3),
        (Site({"m1": "timeout", "m2": "timeout"}, policy="Local"), "works", 1),
        (Site({}, port=3306), "not_tested", 0),
        (Site({"w1": "reset"}, networks="10.0.0.0/29"), "works", 6),
        (Site({"m1": "timeout"}, policies=[plain()]), "works", 6),
    ],
)
def test_a_node_port_that_may_be_closed_on_purpose_is_no_finding(ask, site, state, tries):
    assert outcome(ask(site), "node_port") == (state, [])
    assert len(site.tried) == tries
    assert all(host != other for host, other in site.tried)


def forwarded(*servers):
    found = (Forwarder("kube-system/coredns", ".", f"192.0.2.{n}", *each) for n, each in enumerate(servers, 1))
    return with_further(w1=Further(forwarders=tuple(found)))


@pytest.mark.parametrize(
    ("servers", "state"),
    [
        ([(False, "timeout", "timeout"), (False, "timeout", "answered")], "works"),
        ([(True, "refused", "refused")], "not_tested"),
        ([(False, "SERVFAIL", "SERVFAIL")], "not_tested"),
        ([(False, "timeout", "timeout")], "fails"),
        ([(True, "answered", "timeout")], "fails"),
        ([(True, "answered", "REFUSED")], "fails"),
    ],
)
def test_forwarders_that_fail_are_a_warning_unless_the_site_is_offline(servers, state):
    warnings = [("addon.dns_forwarders_failing", "w1", "warning")] * (state == "fails")
    assert outcome(forwarded(*servers), "outside_names") == (state, warnings)


def test_the_forwarders_of_each_zone_are_asked_and_nothing_else_leaves_the_node(shell, tmp_path):
    process, names = tmp_path / "processes/7", set()
    with socket.socket(type=socket.SOCK_DGRAM) as dns, socket.socket() as tcp:
        dns.bind(("127.0.0.1", 0))
        tcp.bind(("127.0.0.1", 0))
        tcp.listen()
        corefile = f"""dns://corp.example:53 {{
            route53 corp.:Z1 {{
              aws_access_key id hunter2
            }}
            forward . 127.0.0.1:{dns.getsockname()[1]} $(hunter2) {{
              max_concurrent 1000
            }}
        }}
        .:53 {{
            # forward . 127.0.0.3
            forward safe.example tls://127.0.0.1:{tcp.getsockname()[1]}
            forward . /etc/resolv.conf
        }}"""
        files = {
            process / "root/etc/coredns/Corefile": corefile,
            process / "root/etc/resolv.conf": f"nameserver 127.0.0.1:{dns.getsockname()[1]}\n",
            process / "cgroup": "0::/kubepods-pod12ab_0_34cd.slice/1.scope\n",
            process / "ns/net": "",
            tmp_path / "snmp": "",
        }
        for path, text in files.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)

        def serve():
            for _ in range(4):
                question, client = dns.recvfrom(512)
                names.add(question[12:].partition(b"\0")[0])
                dns.sendto(question[:2] + b"\x81\x83" + question[4:], client)

        threading.Thread(target=serve, daemon=True).start()
        places = {"/proc/[0-9]*": process, "/proc/self/net/snmp": tmp_path / "snmp"}
        places["/etc/resolv.conf /run/systemd/resolve/resolv.conf"] = tmp_path / "snmp"
        outside = 'kr_limit() { case $2 in nsenter) shift 5 ;; *) shift ;; esac; "$@"; }'
        answer = Machine(tmp_path, shell, places=places).run(
            "further_requests.sh", outside, requests="", dns_pods="12ab-0-34cd"
        )
    assert sorted(line.split(" ", 2)[2] for line in answer.rest if line) == [
        ". 127.0.0.1 other NXDOMAIN NXDOMAIN",
        "corp.example 127.0.0.1 other NXDOMAIN NXDOMAIN",
        "safe.example 127.0.0.1 other answered answered",
    ]
    assert names == {b"", b"\x04corp\x07example"}


def test_node_ports_and_their_addresses_are_listed_in_passing(shell, tmp_path):
    def table_of(*pairs):
        rows = [{"cells": cells, "object": {"metadata": {"namespace": "a"}, **rest}} for cells, rest in pairs]
        return [(200, json.dumps({"rows": rows}, separators=(",", ":")))]

    local = {"spec": {"externalTrafficPolicy": "Local"}}
    settings = 'mode: ""\nnodePortAddresses:\n- 10.0.0.0/8\n- "fd00::/64"\noomScoreAdj: null\ntoken: hunter2'
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /first": table_of(),
            "GET /api/v1/services": table_of(
                (["inner", "ClusterIP", "10.96.0.2", "<none>", "80/TCP", "1d", "a=b"], {}),
                (["web", "LoadBalancer", "10.96.0.3", "<pending>", "80:30080/TCP", "1d", "a=b,c=d"], local),
            ),
            "GET /api/v1/namespaces/kube-system/configmaps/kube-proxy": table_of((["p", 2], {"data": {"c": settings}})),
        }
    )
    also = f"{offered.PATHS[1]}\n{offered.PROXY_SETTINGS}"
    args = {"do": "lists", "confs": tmp_path / "admin.conf", "paths": "/first", "also": also}
    lines = machine.run("pod_reads.sh", 'kr_as() { curl "$4"; }', **args).rest
    assert "hunter2" not in str(lines)
    assert "inner" not in str(lines)
    port = NodePort("a/web", 30080, 80, (("a", "b"), ("c", "d")), is_local=True)
    assert offered.parse(lines) == offered.Offered((port,), (), ("10.0.0.0/8", "fd00::/64"))
