"""What a recovery does about a shutdown that will still power the nodes off."""

from __future__ import annotations

import re
import subprocess
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.probe_functions import tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import armed_shutdown
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.armed_shutdown import ArmedShutdown
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.run_lock import Holder
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

_BROKEN = captured("current", "power-loss")
_HOSTS = [node.name for node in _BROKEN.nodes]
_ORPHAN = ArmedShutdown(("run1",), step="applications")


def armed(shutdown=_ORPHAN, hosts=_HOSTS):
    cluster = _BROKEN
    for host in hosts:
        cluster = changed(cluster, host, "host", armed_shutdown=shutdown)
    return cluster


def with_node(cluster, node):
    return replace(cluster, nodes=tuple(node if one.name == node.name else one for one in cluster.nodes))


def steps(cluster):
    return [(step.kind, step.host) for step in diagnosed(cluster).steps]


def test_a_shutdown_without_a_controller_is_critical_and_is_ended_before_any_other_repair():
    cluster = armed()
    found = [(f.host, f.severity) for f in diagnosed(cluster).findings if f.code == "host.shutdown_waiting"]
    assert found == [(host, "critical") for host in _HOSTS]
    assert steps(cluster) == [("shutdown_end", host) for host in _HOSTS]
    ended = replace(cluster, nodes=tuple(KINDS["shutdown_end"].after(node, {}) for node in cluster.nodes))
    assert steps(ended) == steps(_BROKEN) != []


def test_one_node_that_still_waits_keeps_all_kubelets_from_starting():
    assert steps(armed(hosts=["w1"])) == [("shutdown_end", "w1")]


@pytest.mark.parametrize(
    "cluster",
    [
        replace(armed(), locked_by=Holder("run1", "shutdown", "jump/1", "", 60)),
        armed(replace(_ORPHAN, has_deadline=True)),
        changed(armed(), "w1", "host", armed_shutdown=replace(_ORPHAN, step="off")),
    ],
    ids=["conducted", "on battery", "powering off"],
)
def test_a_shutdown_under_way_is_left_alone_and_nobody_is_told_to_break_its_lock(cluster):
    diagnosis = diagnosed(cluster)
    assert diagnosis.steps == ()
    assert "under way" in next(f.summary for f in diagnosis.findings if f.code == "host.shutdown_waiting")
    assert "break_lock" not in repr([diagnosis.findings, diagnosis.refusals, next_steps(diagnosis, cluster)])


@pytest.mark.parametrize(
    "cluster",
    [with_node(armed(), replace(armed().node("m2"), outside=True)), replace(armed(), unseen=(Node("w2", ()),))],
    ids=["a master", "a worker"],
)
def test_a_run_whose_limit_excludes_a_node_changes_nothing(cluster):
    diagnosis = diagnosed(cluster)
    assert diagnosis.steps == ()
    assert all("without --limit" in refusal.reason for refusal in diagnosis.refusals)


def test_a_node_that_is_down_or_has_a_broken_disk_does_not_keep_the_others_armed():
    cluster = replace(armed(), unseen=(Node("w2", ()),), settings={"kuberevive_expected_down": ["w2"]})
    cluster = with_node(cluster, Node("m3", ("masters",), reachable=False, why="no route"))
    cluster = changed(cluster, "w1", "host", cut_off=("/var/lib/kubelet",))
    assert steps(cluster) == [("shutdown_end", host) for host in _HOSTS if host != "m3"]


@pytest.mark.parametrize(
    ("systemctl", "hard", "expected"),
    [
        ("echo failed; echo active", "''", _ORPHAN),
        ("echo active", "true", replace(_ORPHAN, has_deadline=True)),
        ("exit 124", "''", _ORPHAN),
        ("echo failed; exit 3", "''", None),
        ("exit 4", "true", None),
    ],
    ids=["waits", "with a deadline", "systemd does not answer", "killed", "no unit"],
)
def test_the_probe_reports_the_steps_unless_their_unit_has_ended(tmp_path, shell, systemctl, hard, expected):
    (tmp_path / "run/run1").mkdir(parents=True)
    (tmp_path / "run/run1/steps").write_text(f"KR_RUN=run1\nKR_ARG_HARD={hard}\n")
    (tmp_path / "run/run1/log").write_text("controllers done\napplications done\nvolumes note it is done\n")
    function = re.search(r"^kr_host_armed\(\).*?^}", read_script(script_path("host.sh")), re.DOTALL | re.MULTILINE)[0]
    text = f"""KR_EDGE=edge TAB='\t'
{read_script(script_path("probe_lib.sh"))}
KR_EDGE=edge
kr_limit() {{ shift; "$@"; }}
{function}
printf '@kuberevive 2 edge\\nedge section host\\n'; kr_host_armed {tmp_path}/run; printf 'edge done\\nedge end\\n'"""
    env = {"PATH": f"{tool(tmp_path / 'bin', 'systemctl', systemctl)}:/usr/bin:/bin"}
    said = subprocess.run([*shell, "-s"], input=text, env=env, capture_output=True, text=True, check=True).stdout
    assert armed_shutdown.parse(read_probe(said).sections["host"]) == expected
