"""A canary pod: what its tables and its network mean, and that it is always deleted."""

from __future__ import annotations

import json
import socket
import threading
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured
from builders.judged import judge
from builders.small_steps import AT_ONCE, Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.canary import _pod, run_canary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.canary import PodCanary

SPACE = "/api/v1/namespaces/kube-system"
CREATE = "api.sh x509.sh admin.sh list.sh canary_pod.sh"


def pod(status: str, node: str = "w1") -> list[object]:
    return ["c", "0/1", status, "0", "3s", "<none>", node, "<none>", "<none>"]


def warning(reason: str) -> list[object]:
    return ["1s", "Warning", reason, "pod/c", "", "kubelet", 'no plugin "a" in [{b}]', "1s", 1, "c.1"]


def table(*rows: list[object]) -> list[tuple[int, str]]:
    return [(200, json.dumps({"rows": [{"cells": row, "object": None} for row in rows]}, separators=(",", ":")))]


@pytest.mark.parametrize(
    ("ready", "code", "refused"),
    [("Ready,SchedulingDisabled", 201, ""), ("NotReady", 201, "not_ready"), ("Ready", 403, "rejected")],
)
def test_the_pod_and_its_latest_warning_are_read(
    shell: list[str], tmp_path: Path, ready: str, code: int, refused: str
) -> None:
    machine = Machine(tmp_path, shell)
    machine.answers(
        {
            "GET /api/v1/nodes/w1": table(["w1", ready, "<none>"]),
            f"POST {SPACE}/pods": [(code, "{}")],
            f"GET {SPACE}/pods/c": table(pod("ContainerCreating")),
            f"GET {SPACE}/events": table(warning("Old"), warning("New")),
            "GET /apis/networking.k8s.io/v1/namespaces/kube-system/networkpolicies": table(),
        }
    )
    answer = machine.run(CREATE, AT_ONCE, do="create", name="c", node="w1", pod="{}", seconds=1)
    assert (answer.refused or ("",))[0] == refused
    assert not (tmp_path / "vault").exists()
    wanted = {} if refused else {"pod": pod("ContainerCreating"), "warning": warning("New")}
    assert {key: json.loads(value) for key, value in answer.values.items()} == wanted


@pytest.mark.parametrize("path", ["/api/v1/nodes/w1", f"{SPACE}/services"])
def test_what_is_unread_is_not_taken_for_absent(shell: list[str], tmp_path: Path, path: str) -> None:
    machine = Machine(tmp_path, shell)
    machine.answers({"GET /api/v1/nodes/w1": table(["w1", "Ready"]), f"POST {SPACE}/pods": [(201, "{}")]})
    machine.answers({f"GET {path}": [(200, '{"rows":[')]})
    answer = machine.run(CREATE, AT_ONCE, do="create", name="c", node="w1", pod="{}", seconds=1)
    assert (answer.refused or ("",))[0] == "unread"


@pytest.mark.parametrize(("value", "default", "node"), [(1000, False, None), (-1, False, "w1"), (1000, True, "w1")])
def test_no_pod_is_evicted_for_it(
    shell: list[str], tmp_path: Path, value: int, default: bool, node: str | None
) -> None:
    machine = Machine(tmp_path, shell)
    classes = table(["a", value, default, "5d"])
    machine.answers(
        {"GET /api/v1/nodes/w1": table(["w1", "Ready"]), "GET /apis/scheduling.k8s.io/v1/priorityclasses": classes}
    )
    machine.run(CREATE, do="create", name="c", node="w1", pod=json.dumps(_pod("c", "w1", "pause")))
    assert json.loads(machine.asked("POST")[0].split(" ", 2)[2])["spec"].get("nodeName") == node


@pytest.mark.parametrize(("rcode", "unreached"), [(0, ""), (2, "resolve kubernetes.default.svc.example at 127.0.0.1")])
def test_a_name_is_resolved_as_the_pod_would(shell: list[str], tmp_path: Path, rcode: int, unreached: str) -> None:
    process = tmp_path / "processes/7"
    (process / "root/etc").mkdir(parents=True)
    (process / "comm").write_text("pause\n")
    (process / "environ").write_text("A=b\0KUBEREVIVE_CANARY=c\0KUBERNETES_SERVICE_HOST=127.0.0.1\0")
    (process / "root/etc/resolv.conf").write_text(
        "search kube-system.svc.example svc.example example\nnameserver 127.0.0.1\n"
    )
    questions = []
    with socket.create_server(("127.0.0.1", 0)) as service, socket.socket(type=socket.SOCK_DGRAM) as dns:
        dns.bind(("127.0.0.1", 0))

        def serve() -> None:
            question, client = dns.recvfrom(512)
            questions.append(question[12:])
            dns.sendto(question[:2] + bytes((0x85, rcode)) + question[4:], client)

        threading.Thread(target=serve, daemon=True).start()
        places = {
            "/proc/[0-9]*": process,
            "/proc/$KR_POD_PID": process,
            "$1/443": Path(f"$1/{service.getsockname()[1]}"),
            "$1/53": Path(f"$1/{dns.getsockname()[1]}"),
        }
        machine = Machine(tmp_path, shell, places=places)
        outside = 'kr_limit() { case $2 in nsenter) shift 5; "$@" ;; iptables) echo "-P FORWARD DROP" ;; esac; }'
        answer = machine.run("canary_network.sh", f"{AT_ONCE}\n{outside}", name="c", dns="true", seconds=1)
    assert answer.values == ({"unreached": unreached, "forward_policy": "DROP"} if unreached else {}), vars(answer)
    assert questions == [b"\x0akubernetes\x07default\x03svc\x07example\0\0\1\0\1"]


@pytest.mark.parametrize(
    ("values", "state", "words"),
    [
        ({"pod": pod("Running")}, "ok", ""),
        ({"pod": pod("Pending", "<none>")}, "found", "it was not scheduled"),
        (
            {"pod": pod("Pending", "<none>"), "warning": warning("FailedScheduling")},
            "could_not_tell",
            "FailedScheduling",
        ),
        ({"pod": pod("ContainerCreating"), "warning": warning("FailedCreatePodSandBox")}, "found", "no plugin"),
        ({"pod": pod("Evicted")}, "could_not_tell", "Evicted"),
        ({}, "could_not_tell", "is unknown"),
        ({"pod": pod("Running"), "unreached": "connect", "forward_policy": "DROP"}, "found", "-P FORWARD"),
        ({"pod": pod("Running"), "unreached": "connect", "policies": "yes"}, "could_not_tell", "network policy"),
    ],
)
def test_only_a_failure_is_a_finding(values: dict[str, Any], state: str, words: str) -> None:
    said = "".join(f"@value {k} {v if isinstance(v, str) else json.dumps(v)}\n" for k, v in values.items())
    cluster, work = (
        captured("current", "healthy"),
        Work(lambda *_: f"@value image r/pause:3\n@value proxy yes\n{said}@done\n", "w1"),
    )
    node = cluster.node("w1")
    assert node.kubelet
    node = replace(
        node, kubelet=replace(node.kubelet, needs=replace(node.kubelet.needs, network_config="/10-flannel.conflist"))
    )
    findings, outcomes = judge(replace(cluster, pod_canaries={"w1": run_canary(work, node, cluster.node("m2"))}))
    (outcome,) = (o for o in outcomes if o.host == "w1" and o.code in ("node.canary_failed", "node.pod_network_broken"))
    assert outcome.state == state
    assert words in f"{outcome.why}{findings}"
    assert work.asked.count(("canary_pod", "m2")) == 2


def test_no_policy_is_blamed_if_it_works_on_another_node() -> None:
    canaries = {
        "m1": PodCanary(has_policies=True, resolved=True),
        "w1": PodCanary(unreached="connect", has_policies=True),
        "m2": PodCanary(not_started="it was not scheduled"),
    }
    findings, _ = judge(replace(captured("current", "healthy"), pod_canaries=canaries))
    assert [(f.id, f.severity) for f in findings] == [
        ("node.canary_failed@m2", "critical"),
        ("node.pod_network_broken@w1", "warning"),
    ]


def test_it_is_deleted_after_an_error_too() -> None:
    done = []

    def answers(script: str, args: dict[str, Any], host: str) -> str:
        done.append(args["do"])
        return "@late timeout\n" if args["do"] == "create" else "@value image r/pause:3\n@done\n"

    cluster = captured("current", "healthy")
    assert run_canary(Work(answers), cluster.node("w1"), cluster.node("m1")) == PodCanary("the canary: timeout")
    assert done == ["pause", "create", "delete"]
