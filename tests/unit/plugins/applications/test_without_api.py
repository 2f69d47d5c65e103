"""Which applications run, by the nodes' own runtimes, while no API server answers."""

from __future__ import annotations

import json
import os
from dataclasses import replace

import pytest
from builders.applications import quiet_cluster
from builders.captured import captured
from builders.reading import read_once
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.evaluate import READS, Known, Scope
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.containers import (
    container_census,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.containers import (
    LABELS,
    LocalContainer,
    LocalPod,
    NodeContainers,
    parse,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

NOW = 100_000
WEB = "shop/web-5d4f8b7c9d-x7k2p"


def runs(name="app", started=1000, **more):
    return LocalContainer(name, True, started, **more)


def exited(code, name="app", started=1000, ended=2000):
    return LocalContainer(name, False, started, exit_code=code, ended=ended)


def pod(name, *containers, **more):
    return LocalPod(name, **{"has_process": any(one.is_running for one in containers), **more}, containers=containers)


def without_api(*pods, **fields):
    """The cluster after a power loss, with these pods on w1 and none elsewhere."""
    cluster = captured("current", "power-loss")
    nodes = (replace(n, containers=NodeContainers("", NOW, pods if n.name == "w1" else ())) for n in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes), **fields)


def counts(*pods):
    census = container_census(without_api(*pods))
    return {one.name: (one.running, len(one.down), len(one.unknown)) for one in census.workloads}


RUNS, DOWN, UNKNOWN, ENDED = {"shop/web": (1, 0, 0)}, {"shop/web": (0, 1, 0)}, {"shop/web": (0, 0, 1)}, {}


@pytest.mark.parametrize(
    ("containers", "more", "expected"),
    [
        ([runs()], {}, RUNS),
        ([exited(0, "init", 990, 1000), runs()], {"purpose": "server"}, RUNS),
        ([runs("sidecar", 980), exited(0, "init", 990, 995), runs()], {"purpose": "server"}, RUNS),
        ([exited(1), runs("sidecar", 1001)], {"purpose": "server"}, DOWN),
        ([exited(0), runs("sidecar", 1001)], {"purpose": "server"}, DOWN),  # it has outlived the other's start
        ([exited(0, "init")], {"purpose": "server"}, DOWN),  # the next image cannot be pulled
        ([exited(0)], {"purpose": "other"}, DOWN),  # a database after an orderly reboot
        ([exited(0)], {"purpose": "server", "is_released": True}, DOWN),  # the kubelet's graceful shutdown
        ([exited(137)], {"purpose": "other", "is_released": True}, DOWN),
        ([exited(0)], {"purpose": "other", "is_released": True}, ENDED),
        ([exited(0)], {"purpose": "task", "is_released": True}, ENDED),
        ([exited(3)], {"purpose": "task"}, ENDED),
        ([exited(0, "init", 990, 1000), runs()], {"purpose": "task"}, RUNS),
        ([runs(started=NOW - 5, started_before=NOW - 90, restarts=4)], {}, DOWN),
        ([runs(started=NOW - 5, started_before=1000, restarts=4)], {}, RUNS),
        ([runs(started=1000, started_before=990, restarts=40)], {}, RUNS),
        ([LocalContainer("init", False, 990), runs()], {}, UNKNOWN),  # no exit code
        # The runtime does not answer.
        ([LocalContainer("app")], {"has_process": True}, RUNS),
        ([LocalContainer("app"), LocalContainer("sidecar")], {"has_process": True}, UNKNOWN),
        ([LocalContainer("app")], {}, DOWN),
        ([LocalContainer("app")], {"is_released": True}, UNKNOWN),
    ],
)
def test_the_state_of_a_pod(containers, more, expected):
    assert counts(pod(WEB, *containers, **more)) == expected


def test_pods_are_grouped_by_their_names_and_a_replaced_pod_does_not_count():
    over = {"is_released": True, "purpose": "server"}
    assert counts(
        pod(WEB, runs()),
        pod("shop/web-66b9c5d8f-qq4zt", exited(137), **over),
        pod("shop/db-0", exited(0), **over),
        pod("shop/db-1", runs()),
        pod("shop/db-1", exited(0), **over),
        pod("shop/dump-29991234-bcd24", runs()),
        pod("shop/log-agent-bcd24", runs()),
        pod("shop/mail-relay", runs()),
    ) == {"shop/db": (1, 1, 0)} | dict.fromkeys(
        ("shop/web", "shop/dump", "shop/log-agent", "shop/mail-relay"), (1, 0, 0)
    )


def reports(cluster, tmp_path):
    report = Report(diagnosed(cluster), cluster, "diagnosis")
    report.save(tmp_path)
    pages = [(tmp_path / f"report.{form}").read_text(encoding="utf-8") for form in ("html", "md")]
    data = json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))
    return [" ".join(text.split()) for text in (report.text(None, full=False), *pages)], data


def test_every_report_says_what_runs_and_what_answers(tmp_path):
    cluster = without_api(
        pod(WEB, runs()),
        pod("shop/db-0", exited(1)),
        pod("<b>/x", exited(1)),
        urls={"http://shop.test/": "", "http://bank.test/": "it answers with HTTP 503"},
        settings={"kuberevive_required_workloads": ["statefulset/shop/db", "shop/mailer"]},
    )
    texts, data = reports(cluster, tmp_path)
    for text in texts:
        assert "1 of 2 required URLs fails. No pod runs for shop/db, " in text
        assert "No pod was found for the required shop/mailer. The containers of shop/web run, which does not" in text
        assert "shop/db: 0 of 1 pods run; on w1, the container app has exited with code 1" in text
        assert "http://shop.test/ answers" in text
        assert "unknown which" not in text
    assert "<b>" not in texts[1]
    assert data["urls"][0] == {"url": "http://shop.test/", "answers": True, "error": ""}
    assert data["containers"]["workloads"][0]["down"] == [
        {"name": "shop/db-0", "host": "w1", "reason": "the container app has exited with code 1"}
    ]


def test_a_node_that_was_not_read_is_unknown(tmp_path):
    cluster = without_api(pod(WEB, exited(1)), unseen=(Node("w3", ("workers",)),))
    more = (Node("w2", ("workers",), reachable=False), Node("w4", ("workers",), containers=NodeContainers("it hangs")))
    (text, *__), data = reports(replace(cluster, nodes=(*cluster.nodes, *more)), tmp_path)
    assert "No pod runs for shop/web on the nodes that were read. It is unknown what runs on w2, w3, w4." in text
    assert data["containers"]["unread"] == {"w2": "not reached", "w3": "not asked", "w4": "it hangs"}


def with_workers(cluster, facts_of):
    workers = (Node(f"w{n}", ("workers",), containers=facts_of(n)) for n in range(2, 301))
    return replace(cluster, nodes=(*cluster.nodes, *workers))


def test_the_answer_stays_short_with_300_nodes(tmp_path):
    def facts_of(number):
        if number % 10 == 0:
            return NodeContainers(f"error {number}")
        own = (pod(f"team{number}/app{n}-0", exited(number) if n % 2 else runs()) for n in range(6))
        return NodeContainers("", NOW, (*own, pod("all/agent-x7k2p", exited(number))))

    (text, *__), data = reports(with_workers(without_api(), facts_of), tmp_path)
    assert len(data["summary"]["applications"]) < 400
    assert len(text.partition("Containers on the nodes")[2].partition("Health tests")[0]) < 2000
    assert len(data["containers"]["workloads"]) == 269 * 6 + 1


@pytest.mark.parametrize(("purpose", "asked"), [("diagnosis", 303), ("end", 303), ("plan", 50), ("wait", 0)])
def test_repairs_do_not_wait_for_hundreds_of_nodes(purpose, asked):
    known = Known(None, Scope(purpose, {}, {}))
    vars(known).update(observed=with_workers(captured("current", "power-loss"), lambda __: None))
    (read,) = (read for read in READS if read.field == "containers")
    assert len(list(read.due(known))) == asked


def test_no_node_is_asked_while_the_api_can_tell():
    assert read_once("containers", None, None, quiet_cluster(), ()) == []


INIT, APP, OLD, JOB = (letter * 64 for letter in "abcd")
SANDBOX = """case "$*" in
  *uid*aa-02*) echo sandbox-aa-02 '"job-name": "hunter2"' ;;
  *uid*aa-01*) echo sandbox-aa-01 '"pod-template-hash": "5d4", "note": "{\\"job-name\\":1}"' ;;
esac"""
CLIENTS = {
    "containerd": (
        "ctr",
        f"""case "$*" in
          *'tasks ls'*) echo {APP} 7 RUNNING ;;
          *==container) echo {APP} ;;
          *' info '*) for last; do :; done; echo "$last" ;;
          *) {SANDBOX} ;;
        esac""",
    ),
    "docker": (
        "docker",
        f"""case "$*" in
          *type=container) echo {APP} ;;
          *Labels*) for last; do :; done; echo "$last" ;;
          *ExitCode*) printf '%s\\n' '{INIT} 0 1970-01-01T00:01:45.123456789Z' '{JOB} 3 1970-01-01T00:01:45Z' ;;
          *) {SANDBOX} ;;
        esac""",
    ),
    "crio": (
        "crictl",
        f"""case "$*" in
          *Running) echo {APP} ;;
          *{INIT}) echo 0 1970-01-01T01:01:45.5+01:00 ;;
          *{JOB}) echo 3 1970-01-01T00:01:45Z ;;
          *) {SANDBOX} ;;
        esac""",
    ),
}


def asked_node(root, shell, runtime, runtime_runs):
    machine = Machine(root, shell)
    starts = [
        ("web", "aa-01", "init", 0, INIT, 100),
        ("web", "aa-01", "app", 9, OLD, 110),
        ("web", "aa-01", "app", 10, APP, 120),
        ("job", "aa-02", "app", 0, JOB, 100),
        ("etcd", "0123abcd", "etcd", 0, "e" * 64, 100),
    ]
    (root / "links").mkdir()
    for name, uid, container, restarts, container_id, time in starts:
        (root / f"logs/shop_{name}_{uid}").mkdir(parents=True, exist_ok=True)
        (root / f"k/pods/{uid}/containers/{container}").mkdir(parents=True, exist_ok=True)
        link = root / f"links/{name}_shop_{container}-{container_id}.log"
        link.symlink_to(f"/var/log/pods/shop_{name}_{uid}/{container}/{restarts}.log")
        os.utime(link, (time, time), follow_symlinks=False)
    for path in ("aa-01/volumes/kubernetes.io~projected/token", "aa-02/volumes/kubernetes.io~projected", "aa-03"):
        (root / "k/pods" / path).mkdir(parents=True)
    files = {"proc/7/cgroup": f"0::/kubepods/podaa-01/{APP}\n", "proc/7/stat": "7 (web) S 1\n"}
    for container_id, code in ((INIT, 0), (JOB, 3)):
        status = f'{{"Version":"v1","Pid":0,"FinishedAt":105123456789,"ExitCode":{code},"Message":"hunter2"}}'
        files[f"store/io.containerd.grpc.v1.cri/containers/{container_id}/status"] = status
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    client, body = CLIENTS[runtime]
    machine.program(client, f"touch {root}/asked\n{body}")
    machine.places = {
        "/proc/[0-9]* |": f"{root}/proc/[0-9]* |",
        "/var/log/pods": root / "logs",
        "/var/log/containers": root / "links",
        "/var/lib/containerd": root / "store",
        "/etc/containerd": root / "absent",
    }
    given = {"runtime": runtime, "runtime_runs": runtime_runs, "socket": root / "absent.sock"}
    answer = machine.run("containers.sh", root=root / "k", labels="\n".join(LABELS), **given)
    assert answer.done
    assert "hunter2" not in str(answer.rest)
    return parse(answer.rest).pods


@pytest.mark.parametrize("runtime", CLIENTS)
def test_a_node_reports_the_last_start_of_each_container(tmp_path, shell, runtime):
    web = (runs("app", 120, started_before=110, restarts=10), exited(0, "init", 100, 105))
    assert asked_node(tmp_path, shell, runtime, "true") == (
        LocalPod("shop/web", True, False, "server", web),
        LocalPod("shop/job", False, True, "task", (exited(3, "app", 100, 105),)),
    )


def test_a_stopped_docker_is_not_asked_because_that_would_start_it(tmp_path, shell):
    web, job = asked_node(tmp_path, shell, "docker", "")
    assert (web.has_process, job.has_process) == (True, False)
    assert {container.is_running for container in web.containers} == {None}
    assert not (tmp_path / "asked").exists()


@pytest.mark.parametrize(
    "ending", ["0 0001-01-01T00:00:00+01:00", "0 0001-01-01T00:00:00Z", "x 5", "0 2027-13-45T00:00:00Z"]
)
def test_an_ending_that_cannot_be_read_is_none(ending):
    lines = ["now 9", "log a_b_u-1", "pod u-1", "start 1 id u-1 app 0", "runtime", f"ended id {ending}"]
    assert parse(lines).pods[0].containers == (LocalContainer("app", False, 1),)
    assert parse(lines[1:]).unread


@pytest.mark.parametrize("name", ["virtualmachine/vm/erp", "cronjob/shop/dump", "job/shop/migrate"])
def test_a_required_kind_that_need_not_have_a_pod_of_its_name_is_not_missed(name):
    cluster = without_api(pod("vm/virt-launcher-erp-x2k7q", runs()), settings={"kuberevive_required_workloads": [name]})
    assert container_census(cluster).not_found == ()
