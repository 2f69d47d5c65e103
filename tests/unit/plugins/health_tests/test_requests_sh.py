"""The scripts that ask from a pod, against servers on the loopback address, and that read pods and logs."""

from __future__ import annotations

import json
import socket
import sys
import threading
from pathlib import Path

import pytest
from builders.policies import calico
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests import listing
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import Services

READS = "pod_reads.sh"
# Like uutils, it writes all up to the last newline, and then the rest.
BASE64 = """import base64, os, sys
head, newline, tail = base64.b64decode(sys.stdin.read()).rpartition(b"\\n")
for piece in filter(None, (head + newline, tail)):
    os.write(1, piece)
"""


def ask(tmp_path, shell, questions, dns_port=0, factor=30, program="/pause", start=0, limit='"$(($1 * KR_FACTOR))"'):
    """Run the script without entering a namespace. Return the words after the PID of each distinct outcome.

    start: the seconds that nsenter takes. limit: replaces the time limit of a command.
    """
    process = tmp_path / "processes/7"
    files = {
        process / "root/etc/resolv.conf": "search a.svc.example svc.example example\nnameserver 127.0.0.1\n",
        process / "cgroup": "0::/kubepods-besteffort-pod12ab_0_34cd.slice/cri-containerd-1.scope\n",
        process / "ns/net": "",
        process / "cmdline": f"{program}\0--flag\0",
        tmp_path / "uutils/base64": f"#!{sys.executable}\n{BASE64}",
    }
    for path, text in files.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o700)
    (tmp_path / "snmp").touch()
    places = {"/proc/[0-9]*": process, "5:-53": Path(f"5:-{dns_port}"), "/proc/self/net/snmp": tmp_path / "snmp"}
    slowly = f"sh -c 'sleep {start}; exec \"$@\"' sh"
    inside = f'within={limit}; shift 5; env PATH={tmp_path}/uutils:"$PATH" timeout "$within" {slowly} "$@"'
    outside = f'KR_FACTOR={factor}; kr_limit() {{ case $2 in nsenter) {inside} ;; awk) shift; "$@" ;; esac; }}'
    answer = Machine(tmp_path, shell, places=places).run("pod_requests.sh", outside, requests=questions)
    assert answer.done, vars(answer)
    return sorted({line.split(" ", 3)[3] for line in answer.rest if line.startswith("asked")})


@pytest.mark.parametrize(("rcode", "outcome"), [(0, "answered"), (2, "error SERVFAIL")])
def test_a_name_is_resolved_as_the_pod_would_in_one_datagram(shell, tmp_path, rcode, outcome):
    questions = set()
    with socket.socket(type=socket.SOCK_DGRAM) as dns:
        dns.bind(("127.0.0.1", 0))

        def serve():
            for _ in range(8 if rcode else 6):
                question, client = dns.recvfrom(512)
                questions.add(question[12:52])
                dns.sendto(question[:2] + bytes((0x85, rcode)) + question[4:], client)

        threading.Thread(target=serve, daemon=True).start()
        got = ask(tmp_path, shell, "0 1 12ab-0-34cd dns 127.0.0.1 kubernetes.default.svc.example", dns.getsockname()[1])
    assert got == [f"127.0.0.1 kubernetes.default.svc.example own {outcome}"]
    assert questions == {b"\x0akubernetes\x07default\x03svc\x07example\0\0\1\0\1\0\0\x29\x04"}


def test_a_server_that_misses_one_of_several_questions_is_asked_again(shell, tmp_path):
    with socket.socket(type=socket.SOCK_DGRAM) as dns:
        dns.bind(("127.0.0.1", 0))

        def serve():
            for number in range(4):
                question, client = dns.recvfrom(512)
                if number != 2:
                    dns.sendto(question[:2] + b"\x85\0" + question[4:], client)

        threading.Thread(target=serve, daemon=True).start()
        question = "0 1 12ab-0-34cd dns 127.0.0.1 kubernetes.default.svc.example"
        got = ask(tmp_path, shell, question, dns.getsockname()[1], factor=2)
    assert [line.split(" ", 3)[3] for line in got] == ["answered", "timeout no answer"]


def test_silence_over_udp_fails_the_own_resolver_and_that_of_a_new_pod(shell, tmp_path):
    with socket.socket(type=socket.SOCK_DGRAM) as dns:
        dns.bind(("127.0.0.1", 0))
        got = ask(tmp_path, shell, "0 1 12ab-0-34cd dns 127.0.0.1 other", dns.getsockname()[1], factor=1)
    assert [line.split(" ", 2)[2] for line in got] == ["own timeout no answer", "new timeout no answer"]


@pytest.mark.parametrize(("function", "outcome"), [("pod_to_pod", "answered"), ("service", "refused")])
def test_a_reset_proves_a_pod_but_no_service(shell, tmp_path, function, outcome):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        (got,) = ask(tmp_path, shell, f"0 1 12ab-0-34cd {function} 127.0.0.1 {closed.getsockname()[1]}")
    assert got.split()[3] == outcome


def test_an_overloaded_node_that_starts_programs_slowly_still_gets_its_answer(shell, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as server:
        (got,) = ask(
            tmp_path, shell, f"0 1 12ab-0-34cd service 127.0.0.1 {server.getsockname()[1]}", factor=1, start=2.2
        )
    assert got.split()[3] == "answered"


def test_a_question_that_was_never_sent_has_not_failed(shell, tmp_path):
    (got,) = ask(tmp_path, shell, "0 1 12ab-0-34cd service 127.0.0.1 1", start=5, limit=0.1)
    assert got.split()[3] == "unknown"


@pytest.mark.parametrize("program", ["runsc-sandbox", "/opt/kata/bin/qemu-system-x86_64"])
def test_a_pod_with_a_kernel_of_its_own_does_not_ask(shell, tmp_path, program):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        question = f"0 1 12ab-0-34cd service 127.0.0.1 {closed.getsockname()[1]}"
        assert ask(tmp_path, shell, question, program=program) == []


def rows(*pairs):
    table = {"rows": [{"cells": cells, "object": each} for cells, each in pairs]}
    return [(200, json.dumps(table, separators=(",", ":")))]


def test_pods_and_policies_are_listed_and_no_annotation_or_log_leaves_the_node(shell, tmp_path):
    about = {"namespace": "a", "uid": "1-2", "labels": {"app": "web"}, "annotations": {"note": "hunter2"}}
    policy = {"apiVersion": "cilium.io/v2", "kind": "CiliumNetworkPolicy", "metadata": {"name": "p"}, "spec": {}}
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /api/v1/namespaces/default/services/kubernetes": rows((["kubernetes", "ClusterIP", "10.96.0.1"], {})),
            "GET /api/v1/namespaces/kube-system/services": rows((["coredns", "ClusterIP", "10.96.0.3"], {})),
            "GET /api/v1/nodes/w1": rows((["w1", "Ready"], {"spec": {"podCIDRs": ["10.244.1.0/24"]}})),
            "GET /api/v1/pods": rows((["web", "1/1", "Running", 0, "1d", "10.244.1.2"], {"metadata": about})),
            "GET /apis/cilium.io/v2/ciliumnetworkpolicies": rows((["p"], policy)),
            "GET /good": [(200, "hunter2")],
            "GET /bad": [(500, '{"message":"Get \\"x\\": i/o timeout"}')],
        }
    )
    conf = tmp_path / "admin.conf"
    one_by_one = 'kr_as() { curl "$4"; }'
    lists = machine.run(
        READS, one_by_one, do="lists", confs=conf, paths="\n".join(listing.paths(["w1"], with_policies=True))
    ).rest
    assert "hunter2" not in str(lists)
    pod = listing.RunningPod("a/web", "1-2", "10.244.1.2", "1/1", "web", {"app": "web"})
    listed = listing.parse("\n".join(lists), {"w1": ""})
    assert listed.places == {"w1": listing.Place("Ready", (pod,), None, ("10.244.1.0/24",))}
    assert (listed.services.dns, listed.policies, listed.policies_unread) == (("10.96.0.3",), (policy,), "")
    logs = machine.run(READS, do="logs", confs=conf, paths="/good\n/bad").rest
    assert sorted(logs) == ["log /bad 500 Get x: i/o timeout", "log /good 200"]


def test_what_policies_refer_to_is_listed_and_no_variable_of_a_pod_leaves_the_node(shell, tmp_path):
    policy, about = calico(), {"namespace": "a", "uid": "1", "labels": {"x": "y"}}
    pod = {"metadata": about, "spec": {"containers": [{"env": [{"value": "hunter2"}]}]}}
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /api/v1/namespaces": rows((["a"], {"metadata": {"labels": {"team": "a"}}}), (["b"], {})),
            "GET /api/v1/namespaces/default/endpoints/kubernetes": rows((["k", "[fd00::1]:6443 + 2 more..."], {})),
            "GET /api/v1/namespaces/kube-system/pods": rows((["web", "1/1", "Running", "0", "1d", "10.244.0.2"], pod)),
        }
    )
    listed = listing.Listing(Services(), policies=(policy,))
    paths = listing.referred(listed)
    args = {"do": "lists", "confs": tmp_path / "admin.conf", "paths": "\n".join(paths)}
    text = "\n".join(machine.run(READS, 'kr_as() { curl "$4"; }', **args).rest)
    assert "hunter2" not in text
    assert listing.with_referred(listed, paths, text).surroundings == listing.Surroundings(
        namespaces={"a": {"team": "a"}, "b": {}},
        apiservers=(("fd00::1", 6443), ("", 6443)),
        dns_pods=(listing.RunningPod("a/web", "1", "10.244.0.2", workload="web", labels={"x": "y"}),),
    )
