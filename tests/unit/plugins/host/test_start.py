"""The start after a deliberate stop: which record counts, and which machines are waited for."""

import json
import os
from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.records import captured_answers, cluster_of

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import late_machines
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.last_shutdown import last_shutdown
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import last_shutdown as inspected
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import unreachable

STOPPED = 1_790_000_000
BOOTED = STOPPED + 7200
RECORD = {
    **{"format": 1, "run": "r", "began": "2026-09-21T14:13:20+00:00", "within": None, "back_on": None, "host": "m1"},
    **{"boot_id": "b", "hosts": ["m1", "m2", "m3", "w1"], "unreached": [], "pods": [], "workloads": None},
}
LINE = json.dumps(RECORD)


@pytest.fixture
def read(shell, tmp_path):
    def probe(line=LINE, uptime=50, logged=(STOPPED - 5, BOOTED + 20), is_running=False):
        files = {
            "proc/uptime": (f"{uptime}.25 1.0", 0),
            "var/lib/kuberevive/shutdown.json": (line, STOPPED),
            "var/lib/kuberevive/shutdown.log": ("applications problem shop/db-0 was killed\noff began", STOPPED),
            **{f"var/log/pods/p/c/{number}.log": ("", at) for number, at in enumerate(logged)},
            **({"run/kuberevive/shutdown/x": ("", 0)} if is_running else {}),
        }
        for name, (text, at) in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(f"{text}\n")
            os.utime(tmp_path / name, (at, at))
        return inspected.parse(probe_section(shell, "kr_host_shutdown", root=tmp_path), BOOTED)

    return probe


def test_the_first_boot_after_a_shutdown_knows_it(read):
    found = read()
    assert (found.record.hosts, found.problems) == (("m1", "m2", "m3", "w1"), ("shop/db-0 was killed",))
    assert not found.is_over


def test_a_later_boot_is_no_start_from_that_shutdown(read):
    assert read(logged=(STOPPED + 3600, BOOTED + 20)).is_over


@pytest.mark.parametrize(
    "given",
    [
        {"uptime": 90000},
        {"is_running": True},
        {"line": LINE[:40]},
        {"line": "[]"},
        {"line": json.dumps({**RECORD, "format": 2})},
    ],
    ids=["a day later", "not yet off", "torn", "no mapping", "of a later release"],
)
def test_other_records_do_not_count(read, given):
    assert read(**given) is None


def started(*off, uptime=100, over=(), settings=None, **fields):
    """The healthy cluster after a shutdown, without these machines."""
    line = json.dumps({**RECORD, **fields})
    answers = tuple(a.with_values("host", shutdown=line, uptime=str(uptime)) for a in captured_answers("current"))
    cluster = cluster_of(answers)

    def changed(node):
        if node.name in off:
            return unreachable(node.name, node.groups, "no route to host", cluster.now)
        return replace(node, host=replace(node.host, shutdown=replace(node.host.shutdown, is_over=node.name in over)))

    return replace(cluster, nodes=tuple(map(changed, cluster.nodes)), settings=settings or {})


def silent(cluster):
    return next(finding for finding in diagnose(cluster)[0] if finding.code == "host.unreachable")


def test_a_late_machine_is_not_offered_as_gone():
    finding = silent(started("m3"))
    assert finding.summary == "m3 has not answered since the shutdown of 2026-09-21 14:13 UTC: switch it on"
    assert "host.gone" not in str(finding.evidence)


@pytest.mark.parametrize("given", [{"over": ("w1",)}, {"hosts": ["m1", "m2", "w1"], "unreached": ["m3"]}])
def test_a_machine_that_this_shutdown_has_not_stopped_is_not_late(given):
    cluster = started("m3", **given)
    assert "host.gone=m3" in str(silent(cluster).evidence)
    assert late_machines.seconds_left(cluster) <= 0 or "m3" not in late_machines.awaited(cluster)


@pytest.mark.parametrize(
    ("cluster", "seconds"),
    [
        (lambda: started("w1"), 500),
        (lambda: started("w1", uptime=700), -100),
        (lambda: started("w1", settings={"kuberevive_boot_seconds": "0"}), -100),
        (lambda: started("w1", over=("m1",), settings={"kuberevive_boot_seconds": 300}), 200),
        (lambda: started("m1", "m2", "m3", "w1", settings={"kuberevive_boot_seconds": 300}), 300),
        (lambda: started("m1", "m2", "m3", "w1"), 0),
    ],
)
def test_the_time_counts_from_the_last_boot(cluster, seconds):
    assert late_machines.seconds_left(cluster()) == seconds


def test_all_machines_are_inspected_again_when_the_late_one_has_booted(monkeypatch):
    cluster, rounds, said, seen = started("w1"), [["m2", "w1"], ["w1"], []], [], []
    work = SimpleNamespace(
        host="m1",
        variables={},
        cluster_known=lambda: cluster,
        say=lambda __, text: said.append(text),
        store=SimpleNamespace(add_wait=lambda wait: None),
    )
    monkeypatch.setattr(late_machines, "_PAUSE", 0)
    monkeypatch.setattr(late_machines, "_booting", lambda *__: rounds.pop(0))
    monkeypatch.setattr(late_machines, "inspect_hosts", lambda __, hosts, ___: seen.extend(hosts))
    late_machines.await_machines(work)
    assert last_shutdown(cluster)
    assert said == [
        "the cluster was shut down on purpose at 2026-09-21 14:13 UTC",
        "waiting up to 500 s for m2, w1 to boot",
    ]
    assert (rounds, seen) == ([], ["m1", "m2", "m3", "w1"])
