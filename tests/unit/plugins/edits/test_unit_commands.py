"""A unit that fails at one of its other commands: the line is named, and changed before any start."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.probe_functions import probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import (
    Ending,
    PathState,
    Run,
    ending_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import (
    ConfigFile,
    History,
    LongRun,
    Peer,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.container_starts import ContainerStart
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.proving import late_steps, steps_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

HEALTHY = captured("current", "healthy")
NOW = int(HEALTHY.node("w1").host.node_time)
DROP_IN = "/etc/systemd/system/kubelet.service.d/30-installer.conf"
MKDIR, SYSCTL = "ExecStartPre=/bin/mkdir -p /var/lib/cni", "ExecStartPre=/sbin/sysctl -w net.ipv4.tcp_tw_recycle=0"
SAID = "sysctl: cannot stat /proc/sys/net/ipv4/tcp_tw_recycle: No such file or directory"
NO_FILE = "kubelet.service: Failed to load environment files: No such file or directory"


def file(path, *lines):
    text = "".join(f"{line}\n" for line in ("[Service]", *lines))
    return ConfigFile(path, "unit", "ok", hashlib.sha256(text.encode()).hexdigest(), NOW - 1000, text)


def failing(
    *lines, said=SAID, command="", active="failed", ago=5, reason="control", allow=True, unit="kubelet", **state
):
    """Return a cluster in which the unit does not start on w1, and only w1 has a drop-in with these lines."""
    code = 1 if reason == "control" else None
    run = Run((said,) if said else (), NOW - ago, NOW - ago, code, reason=reason)
    ending = Ending((run, run), {"/": PathState(0, "drwxr-xr-x")}, NOW, failed_command=command)
    if unit == "kubelet":
        cluster = changed(HEALTHY, "w1", "kubelet", running=False, healthz="", active=active, ending=ending)
    else:
        cluster = changed(HEALTHY, "w1", "runtime", active=active, answers=None, ending=ending)
    state = {"active": active, "result": "exit-code", "restarts": 5, "restart": "always", **state}
    units = tuple(replace(u, **state) if u.name == unit else u for u in HEALTHY.node("w1").host.units)
    cluster = changed(cluster, "w1", "host", units=units)
    main, name = (
        file(f"/lib/systemd/system/{unit}.service", f"ExecStart=/usr/bin/{unit}"),
        unit.replace("containerd", "runtime"),
    )
    history = History({name: (main, file(DROP_IN, *lines))}, now=NOW, peers={name: Peer("m1", (main,))})
    nodes = tuple(replace(each, history=history) if each.name == "w1" else each for each in cluster.nodes)
    return replace(cluster, nodes=nodes, allow=frozenset(["config.revert"] * allow))


def ways(cluster):
    """The changed lines of each way of the only step."""
    (step,) = diagnosed(cluster).steps
    assert step.kind == "config_revert"
    (own,) = step.args["components"]
    assert not any(way["removes"] for way in own["ways"])
    return [[line for hunk in way["hunks"][DROP_IN] for line in hunk[2] or ["gone"]] for way in own["ways"]]


def optional(line):
    return line.replace("=", "=-", 1)


@pytest.mark.parametrize("active", ["failed", "activating"])
def test_only_the_line_that_fails_is_changed_and_nothing_is_started_before(active):
    assert ways(failing(MKDIR, SYSCTL, "RestartSec=1", active=active)) == [[optional(SYSCTL)]]


def test_without_the_consent_nothing_is_started_either():
    diagnosis = diagnosed(failing(MKDIR, SYSCTL, allow=False))
    assert (diagnosis.steps, [(no.kind, no.consent) for no in diagnosis.refusals]) == (
        (),
        [("config_revert", "config.revert")],
    )


def test_a_failure_of_long_ago_may_have_passed():
    assert [step.kind for step in diagnosed(failing(SYSCTL, allow=False, ago=900)).steps] == ["service_start"]
    assert ways(failing(SYSCTL, ago=900))[0] == [optional(SYSCTL)]


def test_systemd_says_which_of_several_silent_commands_it_is():
    lines = [f"ExecStartPre=/opt/prepare {word}" for word in ("a", "b", "c", "d")]
    cluster = failing("ExecStartPre=/opt/old", "ExecStartPre=", *lines, said="", command="ExecStartPre 3 /opt/prepare")
    assert ways(cluster) == [[optional(lines[2])], [optional(lines[2]), optional(lines[3])]]


def test_the_words_of_a_command_are_not_taken_for_those_of_the_kubelet():
    cluster = failing(
        "ExecStartPre=/opt/prepare --fast", said="Error: unknown flag: --fast", command="ExecStartPre 1 /opt/prepare"
    )
    assert ways(cluster)[0] == ["ExecStartPre=-/opt/prepare --fast"]


@pytest.mark.parametrize(
    ("line", "how"),
    [
        ("ExecStartPost=/opt/announce", {"said": ""}),
        ("ExecCondition=/opt/has-gpu", {"said": "", "reason": "exec-condition", "active": "inactive"}),
        ("EnvironmentFile=/etc/sysconfig/proxy", {"said": NO_FILE, "reason": ""}),
    ],
)
@pytest.mark.parametrize("unit", ["kubelet", "containerd"])
def test_other_lines_that_stop_a_start(line, how, unit):
    assert ways(failing("LimitNOFILE=8192", optional(MKDIR), line, unit=unit, **how))[0] == [optional(line)]


def test_the_unit_of_etcd_is_not_started_before_its_repair():
    cluster = captured("current", "units")
    node = cluster.node("m2")
    now = int(node.host.node_time)
    ending = Ending((Run((SAID,), now - 5, now - 5, 1, reason="control"),), now=now)
    unit = replace(node.etcd.service, active="failed", result="exit-code")
    cluster = changed(cluster, "m2", "etcd", listening=False, status=None, ending=ending, service=unit)
    cluster = changed(cluster, "m2", "host", units=tuple(unit if u.name == "etcd" else u for u in node.host.units))
    history = History({"etcd": (file(DROP_IN, MKDIR, SYSCTL),)}, now=now)
    nodes = tuple(replace(each, history=history) if each.name == "m2" else each for each in cluster.nodes)
    assert ways(replace(cluster, nodes=nodes, allow=frozenset(["config.revert"]))) == [[optional(SYSCTL)]]


def test_a_disabled_runtime_is_only_enabled_before_its_repair():
    steps = diagnosed(failing(SYSCTL, unit="containerd", enabled="disabled")).steps
    assert [step.kind for step in steps] == ["service_start", "config_revert"]
    assert [steps[0].args[name] for name in ("start", "enable", "failing")] == [[], ["containerd"], ["containerd"]]


@pytest.mark.parametrize(
    ("lines", "how"),
    [
        (["ExecStartPre=/bin/mountpoint -q /var/lib/kubelet"], {"said": ""}),
        (["ExecStartPre=/bin/sh -c \\", "  'iptables-restore </etc/rules'"], {"said": ""}),
        (["ExecStartPre=/sbin/apparmor_parser /etc/profiles"], {"said": ""}),
        (["EnvironmentFile=/etc/kubelet.env", "ExecStart=/opt/kubelet $ARGS"], {"said": NO_FILE, "reason": ""}),
    ],
)
def test_a_line_that_guards_something_is_not_made_optional(lines, how):
    diagnosis = diagnosed(failing("ExecReload=/bin/true", *lines, **how))
    assert "config_revert" not in [each.kind for each in (*diagnosis.steps, *diagnosis.refusals)]
    assert f"{DROP_IN}:3" in " ".join(diagnosis.findings[0].evidence)


@pytest.mark.parametrize("state", ["failed", "refused"])
def test_the_cause_that_a_failed_start_has_shown_is_repaired_in_the_same_run(state):
    cluster = replace(failing(SYSCTL), attempts={("kubelet_start", "w1"): state})
    diagnosis = diagnosed(cluster)
    assert [step.kind for step in steps_of(diagnosis, cluster, ["kubelet", "causes"])] == ["config_revert"]
    assert [step.kind for step in late_steps(diagnosis, cluster)] == ["config_revert"]
    assert steps_of(diagnosis, cluster, ["runtime", "causes"]) == []


@pytest.mark.parametrize("kind", ["config_revert", "swap_off"])
def test_no_other_failure_lets_a_step_run_then(kind):
    cluster = replace(failing(SYSCTL), attempts={(kind, "w1"): "failed"})
    assert steps_of(diagnosed(cluster), cluster, ["kubelet", "causes"]) == []


@pytest.mark.parametrize(("active", "kinds"), [("failed", []), ("inactive", ["kubelet_start"])])
def test_a_unit_that_has_failed_waits_for_the_consent_that_the_repair_of_its_cause_needs(active, kinds):
    cause = Finding(
        "runtime.container_orphaned", "w1", "critical", "", repair="kubelet_relist", consent="config.revert"
    )
    down = Finding("kubelet.down", "w1", "critical", "", cause=cause.id, repair="kubelet_start")
    steps, refusals = plan(failing(said="", reason="", active=active, allow=False), (cause, down))
    assert [step.kind for step in steps] == kinds
    assert [no.consent for no in refusals] == ["config.revert", *[""] * (not kinds)]


def test_the_probe_names_the_command_without_its_arguments(shell, tmp_path):
    def row(key, path, ignored, status):
        ended = f"ignore_errors={ignored} ; pid=7 ; code=exited ; status={status}"
        return f"{key}={{ path={path} ; argv[]={path} hunter2 ; {ended} }}"

    rows = (
        row("ExecStartPost", "/c", "no", 1),
        row("ExecStartPre", "/a", "yes", 1),
        row("ExecStartPre", "/b", "no", 255),
    )
    (tmp_path / "shown").write_text("".join(f"{each}\n" for each in rows))
    tools = tool(tmp_path / "bin", "systemctl", f"cat {tmp_path}/shown")
    said = "2026-12-18T09:00:00+0000 w1 systemd[1]: kubelet.service: Control process exited, code=exited, status=1"
    section = probe_section(shell, f"kr_log_end() {{ echo '{said}'; }}; kr_ending journal kubelet kubelet ''", tools)
    assert ending_of(section, "journal", True).failed_command == "ExecStartPre 2 /b"
    assert "hunter2" not in repr(section)


def test_the_preview_offers_no_revert_of_an_edit_that_has_worked():
    said = 'E0102 03:04:05.678901 9 run.go:72] "command failed" err="running with swap on is not supported"'
    cluster = failing("Environment=A=1", said=said, reason="", active="activating")
    start = ContainerStart(NOW - 800, "shop/web", "1-2", "web", 0)
    cluster = changed(
        cluster, "w1", "history", boots=(NOW - 900,), runs={"kubelet": (LongRun(NOW - 890),)}, pod_starts=(start,)
    )
    result = diagnosed(replace(cluster, predicted=frozenset({("swap_off", "w1")})))
    assert [(each.code, each.repair) for each in result.findings] == [("kubelet.down", "kubelet_start")]
