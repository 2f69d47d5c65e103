"""Layer runtime: parser and checks from records, plans and their effects."""

from __future__ import annotations

import base64
from dataclasses import replace
from datetime import datetime, timezone

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_host, parsed_runtime
from builders.wire import read_probe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import HostFacts, Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime import runtime as facts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtime import Crash, RuntimeFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
TOML = "version = 3\n"
SOCKET = "/run/containerd/containerd.sock"
CONFIG = FileFact("/etc/containerd/config.toml", "ok", len(TOML), "644", "root:root", 1, "", TOML)
FINE = parsed_runtime(socket=SOCKET, config=CONFIG, config_sha256="abc", answers=True, active="active")
IDS = ["a" * 64, "b" * 64, "c" * 64]


def node(runtime: RuntimeFacts, name: str = "w1", group: str = "workers", host: HostFacts | None = None) -> Node:
    return Node(name, (group,), NOW, runtime=runtime, host=host)


def found(*nodes: Node) -> list[Finding]:
    return [f for f in diagnose(Cluster(nodes, NOW), layers=("runtime",))[0] if f.host == nodes[0].name]


def out(name: str, text: str, rc: int = 0) -> str:
    return f"out\t{name}\t" + base64.b64encode(f"{text}@rc={rc}".encode()).decode()


def parsed(*records: str) -> RuntimeFacts:
    text = "\n".join(["@kuberevive 1", *(f"runtime|{r}" for r in (*records, "end=0")), "@end"])
    return facts.parse(read_probe(text).sections["runtime"])


BASE = ("val\tkind\tcontainerd", f"val\tsocket\t{SOCKET}", "val\tsocket_there\tyes", "val\tactive\tactive")
TASKS = f"TASK    PID    STATUS    \n{IDS[0]}    711    RUNNING\n{IDS[1]}    0    STOPPED\n"
LOGS = (
    f"val\tlog\tetcd-m1_kube-system_etcd-{IDS[1]} /var/log/pods/kube-system_etcd-m1_u/etcd/4.log",
    f"val\tlog\tetcd-m1_kube-system_etcd-{IDS[0]} /var/log/pods/kube-system_etcd-m1_u/etcd/3.log",
    f"val\tlog\tcoredns-1_kube-system_coredns-{IDS[2]} /var/log/pods/kube-system_coredns-1_u/coredns/0.log",
)


def test_containers_of_containerd() -> None:
    got = parsed(*BASE, out("ask", TASKS), *LOGS, f"val\tprocess\tetcd {IDS[0]} 1795219238")
    assert got.answers is True
    assert got.containers == (facts.Container("etcd", IDS[0], True, 1795219238),)


def test_containers_are_known_from_processes_where_the_daemon_is_dead() -> None:
    got = parsed("val\tkind\tcontainerd", f"val\tprocess\tkube-controller-manager {IDS[0]} 7", "val\tactive\tfailed")
    assert got.answers is None
    assert got.containers == (facts.Container("kube-controller-manager", IDS[0], True, 7),)


def test_containers_of_pods_that_the_api_made_are_not_the_nodes_own() -> None:
    uid = "5e663061-8280-4cc1-89c9-000000000000"
    log = (
        f"kube-scheduler-2_kube-system_kube-scheduler-{IDS[0]} /var/log/pods/kube-system_kube-scheduler-2_{uid}/"
        "kube-scheduler/1.log"
    )
    assert parsed(*BASE, f"val\tlog\t{log}").containers == ()
    rows = f"{IDS[0]} k8s_kube-apiserver_tenant-1_kube-system_{uid}_12 Up 3 minutes\n"
    got = parsed("val\tkind\tdocker", "val\tsocket_there\tyes", out("ask", rows))
    assert got.containers == ()


def test_containers_of_docker() -> None:
    rows = (
        f"{IDS[0]} k8s_kube-apiserver_kube-apiserver-o1_kube-system_u_12 Up 3 minutes\n"
        f"{IDS[1]} k8s_POD_x_kube-system_u_1 Up 1 hour\n"
    )
    got = parsed("val\tkind\tdocker", "val\tsocket_there\tyes", out("ask", rows))
    assert got.containers == (facts.Container("kube-apiserver", IDS[0], True, 0),)


@pytest.mark.parametrize(("rc", "answers"), [(0, True), (1, False), (124, None)])
def test_a_daemon_that_hangs_is_not_one_that_answers_wrong(rc: int, answers: bool | None) -> None:
    assert parsed(*BASE, out("ask", "", rc)).answers is answers


@pytest.mark.parametrize(("rc", "summaries"), [(124, ["containerd hangs"]), (1, ["containerd hangs"]), (0, [])])
def test_a_daemon_hangs_if_it_does_not_tell_its_version_either(rc: int, summaries: list[str]) -> None:
    got = parsed(*BASE, out("ask", "", 124), out("ask_again", "", rc))
    idle = replace(node(got), paces={"containerd": "idle"})
    assert [each.summary.partition(":")[0] for each in found(idle)] == summaries
    assert found(node(got)) == []


def test_the_time_limit_of_the_client_is_no_wrong_answer() -> None:
    got = parsed(*BASE, out("ask", "rpc error: code = DeadlineExceeded desc = context deadline exceeded", 1))
    assert got.hangs
    assert found(node(got)) == []


@pytest.mark.parametrize(
    ("path", "state", "content", "problem"),
    [
        ("/etc/containerd/config.toml", "ok", TOML, ""),
        ("/etc/containerd/config.toml", "missing", "", ""),
        ("/etc/containerd/config.toml", "empty", "", "it is empty"),
        ("/etc/containerd/config.toml", "nul", "", "it is full of NUL bytes"),
        ("/etc/containerd/config.toml", "ok", "version = \n", "it cannot be parsed"),
        ("/etc/containerd/config.toml", "ok", 'disabled_plugins = ["cri"]\n', "it turns off the CRI plugin"),
        ("/etc/containerd/config.toml", "ok", 'disabled_plugins = ["btrfs"]\n', ""),
        ("/etc/docker/daemon.json", "ok", '{"a": 1', "it cannot be parsed"),
        ("/etc/docker/daemon.json", "ok", "  \n", "it contains only whitespace"),
    ],
)
def test_configurations(path: str, state: str, content: str, problem: str) -> None:
    got = facts._fault_of(FileFact(path, state, content=content))[1]
    assert got.startswith(problem)
    assert bool(got) == bool(problem)


def test_a_healthy_runtime_is_silent_and_a_silent_one_is_no_ok() -> None:
    assert found(node(FINE)) == []
    _, outcomes = diagnose(Cluster((node(replace(FINE, answers=None)),), NOW), layers=("runtime",))
    assert [o.state for o in outcomes if o.code == "runtime.down"] == ["could_not_tell"]


@pytest.mark.parametrize(
    "change",
    [
        {"active": "failed", "socket_there": False, "answers": None},
        {"socket_there": False, "answers": None},
        {"answers": False},
    ],
)
def test_down_is_found_planned_and_healed_by_its_effect(change: dict[str, object]) -> None:
    down = node(replace(FINE, **change))  # type: ignore[arg-type]  # the dataclass checks the names
    got = found(down)
    assert [(f.code, f.severity, f.repair) for f in got] == [("runtime.down", "critical", "runtime_start")]
    steps, _ = plan(Cluster((down,), NOW), tuple(got))
    assert found(registry.KINDS["runtime_start"].after(down, steps[0].args)) == []


def test_a_disabled_unit_is_the_cause_and_a_masked_one_is_left_alone() -> None:
    down = replace(FINE, active="inactive", socket_there=False, answers=None)
    disabled = parsed_host(
        0.0, units=(Unit("containerd", "loaded", "inactive", "disabled"),), units_known=True, runtime_unit="containerd"
    )
    got = found(node(down, host=disabled))[0]
    assert (got.cause, got.repair) == ("host.service_disabled@w1", "service_start")
    masked = replace(disabled, units=(Unit("containerd", "masked", "inactive", "masked"),))
    got = found(node(down, host=masked))[0]
    assert (got.cause, got.repair) == ("host.service_disabled@w1", "")


def lost(**change: object) -> RuntimeFacts:
    config = replace(CONFIG, state="empty", size=0, content="")
    return replace(FINE, config=config, config_problem="it is empty", **change)  # type: ignore[arg-type]  # any field


def test_a_lost_configuration_comes_from_peers_that_agree() -> None:
    other = replace(FINE, config=replace(CONFIG, content="version = 2\n"), config_sha256="other")
    nodes = (node(lost()), node(other, "m1", "masters"), node(FINE, "m2", "masters"), node(FINE, "m3", "masters"))
    got = found(*nodes)
    assert [f.code for f in got] == ["runtime.config_empty"]
    steps, (refusal,) = plan(Cluster(nodes, NOW), tuple(got))
    assert (steps, refusal.reason) == ((), f"{CONFIG.path} differs between m1, m2: copy the right one manually")
    nodes = (nodes[0], *nodes[2:4], node(FINE, "m4", "masters"))
    steps, _ = plan(Cluster(nodes, NOW), tuple(got))
    assert steps[0].args["peer"] == "m2"
    assert steps[0].args["content"] == TOML
    assert found(registry.KINDS["runtime_config"].after(nodes[0], steps[0].args), *nodes[1:]) == []


def test_the_runtime_of_a_gpu_worker_is_not_given_to_a_control_plane_node() -> None:
    other = replace(FINE, config=replace(CONFIG, content='default_runtime_name = "nvidia"\n'), config_sha256="other")
    nodes = (node(replace(lost(), answers=False, active="failed"), "m1", "masters"), node(other, "w2"))
    steps, refusals = plan(Cluster(nodes, NOW), tuple(found(*nodes)))
    assert "runtime_config" not in [step.kind for step in steps]
    assert "uses nvidia" in refusals[0].reason


def test_a_configuration_for_other_hardware_is_not_copied_to_a_node_that_works() -> None:
    special = 'default_runtime_name = "nvidia"\nBinaryName = "/usr/bin/nvidia-container-runtime"\n'
    other = replace(FINE, config=replace(CONFIG, content=special), config_sha256="other")
    nodes = (node(lost()), node(other, "w2"), node(other, "w3"))
    steps, (refusal,) = plan(Cluster(nodes, NOW), tuple(found(*nodes)))
    assert steps == ()
    assert "nvidia" in refusal.reason
    usual = replace(
        other, config=replace(CONFIG, content='BinaryName = "/usr/local/bin/runc"\n')
    )  # as Kubespray has it
    nodes = (node(lost()), node(usual, "w2"), node(usual, "w3"))
    assert [s.kind for s in plan(Cluster(nodes, NOW), tuple(found(*nodes)))[0]] == ["runtime_config"]
    own = (*nodes[:1], node(FINE, "w2"), node(other, "m1", "masters"), node(other, "m2", "masters"))
    (step,), _ = plan(Cluster(own, NOW), tuple(found(*own)))
    assert step.args["peer"] == "w2", "a node of the same role is the likeliest to be alike"


def test_a_runtime_that_its_broken_configuration_stops_gets_one_step() -> None:
    nodes = (node(lost(active="failed", socket_there=False, answers=None)), node(FINE, "m1", "masters"))
    got = found(*nodes)
    assert [(f.code, f.cause) for f in got] == [
        ("runtime.config_empty", ""),
        ("runtime.down", "runtime.config_empty@w1"),
    ]
    steps, _ = plan(Cluster(nodes, NOW), tuple(got))
    assert [s.kind for s in steps] == ["runtime_config"]
    assert found(registry.KINDS["runtime_config"].after(nodes[0], steps[0].args), nodes[1]) == []
    alone = nodes[:1]
    steps, refusals = plan(Cluster(alone, NOW), tuple(found(*alone)))
    assert [s.kind for s in steps] == ["runtime_start"]
    assert refusals == ()


@pytest.mark.parametrize(
    ("text", "place"),
    [
        ('{"debug": true, "data-root": "/data/docker",}', "data-root /data/docker"),
        ('root = "/data/c"\n[', "root /data/c"),
    ],
)
def test_the_runtime_does_not_get_another_data_directory(text: str, place: str) -> None:
    nodes = (node(replace(lost(), config=replace(CONFIG, content=text))), node(FINE, "w2"))
    steps, (refusal,) = plan(Cluster(nodes, NOW), tuple(found(*nodes)))
    assert (steps, refusal.reason) == ((), f"{CONFIG.path} has {place}, unlike that of w2: correct it manually")


def test_a_node_of_another_role_does_not_stand_in_for_one_with_credentials() -> None:
    secret = replace(FINE, config=replace(CONFIG, content=""), config_secret=True, config_sha256="other")
    nodes = (node(lost()), node(secret, "w2"), node(FINE, "m1", "masters"))
    steps, (refusal,) = plan(Cluster(nodes, NOW), tuple(found(*nodes)))
    assert (steps, "of w2 contains credentials" in refusal.reason) == ((), True)


def test_credentials_are_not_carried() -> None:
    secret = replace(FINE, config=replace(CONFIG, content=""), config_secret=True)
    nodes = (node(lost()), node(secret, "m1", "masters"))
    steps, refusals = plan(Cluster(nodes, NOW), tuple(found(*nodes)))
    assert steps == ()
    assert "credentials" in refusals[0].reason


def test_an_empty_configuration_that_everybody_has_is_no_fault() -> None:
    assert [f.severity for f in found(node(lost()), node(lost(), "w2"))] == ["info"]


SHIM = "/run/cri-dockerd.sock"
DOCKER = parsed_runtime(
    "docker",
    socket=SHIM,
    answers=True,
    active="active",
    shim="cri-docker",
    shim_unit=Unit("cri-docker", "loaded", "active", "enabled"),
    shim_runs=True,
)


def shim(state: str, **change: object) -> RuntimeFacts:
    unit = Unit("cri-docker", "loaded", state, "enabled")
    return replace(DOCKER, shim_unit=unit, shim_runs=state == "active", **change)  # type: ignore[arg-type]  # any field


@pytest.mark.parametrize(
    ("runtime", "title"),
    [
        (shim("failed", socket_there=False, answers=None), "start cri-docker"),
        (shim("inactive"), "start cri-docker"),  # its socket unit holds the socket
        (shim("failed"), "start cri-docker"),
        (shim("active", socket_there=False, answers=None), "restart cri-docker"),
        (shim("failed", active="failed", socket_there=False, answers=None), "start docker and start cri-docker"),
        (shim("active", active="inactive", answers=None), "start docker"),
    ],
)
def test_of_cri_dockerd_and_docker_the_dead_one_is_started_and_no_docker_restarted(
    runtime: RuntimeFacts, title: str
) -> None:
    down = node(runtime)
    got = found(down)
    assert [(f.code, f.severity, f.repair) for f in got] == [("runtime.down", "critical", "runtime_start")]
    steps, _ = plan(Cluster((down,), NOW), tuple(got))
    assert [s.title for s in steps] == [title]
    assert steps[0].args["socket"] == ""  # Docker's own is not where kubelet asks
    assert found(registry.KINDS["runtime_start"].after(down, steps[0].args)) == []


def test_a_cri_dockerd_that_serves_is_well_whatever_unit_it_has() -> None:
    assert found(node(DOCKER)) == []
    assert found(node(replace(DOCKER, shim="none", shim_unit=None))) == []
    assert found(node(shim("inactive", shim="?"))) == []
    masked = replace(
        shim("inactive", socket_there=False, answers=None), shim_unit=Unit("cri-docker", "masked", "inactive", "masked")
    )
    assert [f.repair for f in found(node(masked))] == [""]
    gone = replace(DOCKER, shim="none", shim_unit=None, shim_runs=False, socket_there=False)
    assert [f.repair for f in found(node(gone))] == [""]


@pytest.mark.parametrize(
    "runtime",
    [
        replace(DOCKER, shim="?", shim_unit=None, shim_runs=False),
        replace(DOCKER, shim_unit=None, shim_runs=False),
        parsed_runtime("unknown", socket="", socket_there=False, answers=None),
        parsed_runtime("unknown", socket="/run/k3s/containerd/containerd.sock"),
    ],
)
def test_what_serves_kubelet_is_not_guessed(runtime: RuntimeFacts) -> None:
    findings, outcomes = diagnose(Cluster((node(runtime),), NOW), layers=("runtime",))
    assert findings == ()
    assert [o.state for o in outcomes if o.code == "runtime.down"] == ["could_not_tell"]


@pytest.mark.parametrize(("keeps", "planned"), [(True, ["restart docker"]), (False, [])])
def test_a_docker_that_runs_is_restarted_only_where_its_containers_outlive_it(keeps: bool, planned: list[str]) -> None:
    deaf = parsed_runtime(
        "docker", socket="/var/run/docker.sock", socket_there=False, active="active", live_restore=keeps
    )
    nodes = tuple(node(deaf, name, "masters") for name in ("m1", "m2", "m3"))
    findings, _ = diagnose(Cluster(nodes, NOW), layers=("runtime",))
    steps, refusals = plan(Cluster(nodes, NOW), findings)
    assert [s.title for s in steps] == planned * 3
    assert len(refusals) == (0 if keeps else 3)
    assert all("live-restore" in r.reason for r in refusals)


@pytest.mark.parametrize(
    ("line", "corrected"),
    [
        ('disabled_plugins = ["cri"]', "disabled_plugins = []"),
        ("disabled_plugins = ['btrfs', 'io.containerd.grpc.v1.cri']", "disabled_plugins = ['btrfs']"),
        ('disabled_plugins = ["cri", "zfs"]', 'disabled_plugins = ["zfs"]'),
    ],
)
def test_without_another_node_the_plugin_is_turned_on_in_the_same_file(line: str, corrected: str) -> None:
    config = FileFact("/etc/containerd/config.toml", "ok", 9, "644", content=f"version = 2\n{line}\n")
    broken = node(replace(FINE, config=config, config_problem=facts._fault_of(config)[1], config_fault="cri_off"))
    (step,), _ = plan(Cluster((broken,), NOW), tuple(found(broken)))
    assert (step.kind, step.args["content"]) == ("runtime_config", f"version = 2\n{corrected}\n")


REFUSAL = (
    'level=warning msg="failed to load plugin" error="invalid cri image config: '
    '`mirrors` cannot be set when `config_path` is provided"'
    " id=io.containerd.cri.v1.images type=io.containerd.cri.v1"
)


def test_a_configuration_that_the_cri_plugin_does_not_accept_is_a_broken_one() -> None:
    """It parses, and containerd runs with it."""
    config = ("val\tconfig\t/etc/containerd/config.toml", _config_record(TOML))
    assert parsed(*BASE, *config).config_problem == ""
    refused = parsed(*BASE, *config, out("refusals", REFUSAL))
    (finding,) = found(node(refused), node(FINE, "w2"))
    assert (finding.code, finding.severity, finding.repair) == ("runtime.config_empty", "critical", "runtime_config")
    assert "does not load with it: invalid cri image config" in finding.summary
    assert finding.summary.endswith("the kubelet cannot start containers")


def _config_record(text: str) -> str:
    content = base64.b64encode(text.encode()).decode()
    return f"file\t/etc/containerd/config.toml\tok\t{len(text)}\t644\troot:root\t1\t\t{content}"


@pytest.mark.parametrize(
    ("panic", "torn"),
    [
        ("panic: invalid freelist page: 58, page type is leaf", True),
        ("panic: freepages: failed to get all reachable pages (page 128: multiple references (stack: [128]))", True),
        ("panic: assertion failed: Page expected to be: 1662, but self identifies as 0", True),
        ("panic: listen tcp 127.0.0.1:1338: bind: address already in use", False),
    ],
)
def test_only_a_torn_database_is_moved_away(panic: str, torn: bool) -> None:
    dead = replace(
        FINE,
        active="activating",
        answers=None,
        socket_there=False,
        crashes=(Crash("containerd", panic),),
        roots={"containerd": "/data/containerd"},
    )
    subject = Cluster((node(dead, "m2", "masters"), node(FINE, "w1"), node(FINE, "m1", "masters")), NOW)
    findings, _ = diagnose(subject, ("runtime",))
    codes = {f.code: f.cause for f in findings}
    assert codes == (
        {"runtime.database_corrupted": "", "runtime.down": "runtime.database_corrupted@m2"}
        if torn
        else {"runtime.down": ""}
    )
    if torn:
        step = next(s for s in plan(subject, findings)[0] if s.kind == "runtime_database")
        assert (step.args["root"], step.args["peers"]) == ("/data/containerd", ["m1", "w1"])


@pytest.mark.parametrize(
    ("error", "code"),
    [
        (
            "failed to create CRI service: failed to create fsnotify watcher: too many open files",
            "runtime.cri_not_loaded",
        ),
        ('failed to create CRI service: failed to find snapshotter \\"overlayfs\\"', "runtime.cri_not_loaded"),
        ("unable to load metadata: invalid database", "runtime.database_corrupted"),
        ("invalid plugin config: `systemd_cgroup` only works for another runtime", "runtime.config_empty"),
    ],
)
def test_what_is_not_the_configurations_fault_leaves_it_as_it_is(error: str, code: str) -> None:
    said = f'level=warning msg="failed to load plugin io.containerd.grpc.v1.cri" error="{error}"'
    config = ("val\tconfig\t/etc/containerd/config.toml", _config_record(TOML))
    broken = node(parsed(*BASE, *config, out("refusals", said)))
    findings = found(broken, node(FINE, "w2"))
    assert [f.code for f in findings if not f.cause] == [code]
    kinds = {s.kind for s in plan(Cluster((broken, node(FINE, "w2")), NOW), tuple(findings))[0]}
    assert ("runtime_config" in kinds) is (code == "runtime.config_empty")
