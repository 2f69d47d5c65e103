"""What a slow program waits for, and which failures that explains."""

from __future__ import annotations

import json
import subprocess
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.progress.bottlenecks import bottlenecks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.progress.slowness import hosts_to_measure
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.waits import (
    ProgramWaits,
    SlowSync,
    Waits,
    parse,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

NOW = 1800000000  # 2027-01-15T08:00:00Z
POD = f"kubepods/burstable/pod{'a' * 32}"
SYNCS = tuple(SlowSync(age, 3.0) for age in (5, 20, 40))
SLOW_DISK = Waits(programs=(ProgramWaits("etcd", 900, on_disk=0.8),), slow_syncs=SYNCS)


def measured(*lines, age=900, name="etcd", **growth):
    """Parse a measurement of four seconds. growth: counter -> (before, after)."""
    output = ["before uptime 10.0", "after uptime 14.0", f"node now {NOW}", "node processors 2", "node load 80"]
    for counter, values in growth.items():
        output += [f"{when} {counter}{value}" for when, value in zip(("before", "after"), values, strict=True)]
    waits = parse([*output, f"started {name} {NOW - age}", *lines])
    return [found.summary for found in bottlenecks(Node("m1", (), waits=waits))]


def sync(second, took="2.5s", minute="07:59"):
    return f'sync 2027-01-15T{minute}:{second}Z stderr F {{"msg":"slow fdatasync","took":"{took}"}}'


def test_slow_syncs_are_named_with_their_figure_and_the_limit():
    limit = f"limit etcd /sys/fs/cgroup/blkio/{POD}/blkio.throttle.write_iops_device:8:0 2"
    (summary,) = measured(sync(10), sync(20), sync(30, "1m2.5s"), limit)
    assert "2.5 s in the median and up to 62.5 s" in summary
    assert summary.endswith("blkio.throttle.write_iops_device = 8:0 2")


def test_the_logs_of_docker_and_of_an_old_etcd_count():
    old = json.dumps({"log": "W | wal: sync duration of 4.1s, expected less than 1s", "time": "2027-01-15T07:59:50Z"})
    assert "4.1 s" in measured(*[f"sync {old}"] * 3)[0]


def test_old_and_single_slow_syncs_prove_nothing():
    assert measured(*(sync(second, minute="07:50") for second in (10, 20, 30))) == []
    assert measured(sync(50), sync(55)) == []


@pytest.mark.parametrize(
    ("directory", "limit", "origin"),
    [
        (f"/sys/fs/cgroup/{POD}", "cpu.max:5000 100000", "resources.limits.cpu in its manifest"),
        ("/sys/fs/cgroup/cpu/system.slice/etcd.service", "cpu.cfs_quota_us:5000", "the unit etcd.service"),
    ],
)
def test_a_limit_of_the_processor_only_counts_while_it_throttles(directory, limit, origin):
    line, counter = f"limit etcd {directory}/{limit}", f"{directory}/cpu.stat:nr_throttled "
    (summary,) = measured(line, **{counter: (1000, 1038)})
    assert "throttled in 95% of the periods" in summary
    assert origin in summary
    assert measured(line, **{counter: (900000, 900004)}) == []


def test_a_limit_of_memory_comes_before_the_disk_that_it_keeps_busy():
    directory = f"/sys/fs/cgroup/{POD}"
    lines = (f"limit etcd {directory}/memory.max:50000000", "threads etcd SDS")
    (summary,) = measured(*lines, **{f"{directory}/memory.events:max ": (0, 4000), "etcd.faults ": (0, 800)})
    assert "waits for memory" in summary
    assert "resources.limits.memory" in summary


@pytest.mark.parametrize(("ran", "age", "is_starved"), [(0.04, 900, True), (0.4, 900, False), (0.04, 30, False)])
def test_a_busy_node_and_a_start_are_no_starvation(ran, age, is_starved):
    counters = {"etcd.ran ": (0, int(ran * 1e9)), "etcd.queued ": (0, int(6e9))}
    assert bool(measured(age=age, **counters)) is is_starved


def test_a_program_that_starts_on_a_busy_disk_may_recover_and_lacks_no_memory():
    loading = ProgramWaits("etcd", 20, on_disk=1, faults=200)
    waits = Waits(programs=(loading,), slow_syncs=SYNCS, reclaim=500, available=30 * 1024**3)
    (found,) = bottlenecks(Node("m1", (), waits=waits))
    assert "memory" not in found.summary
    assert found.may_pass


def test_a_long_round_trip_names_the_peer():
    assert "10.0.0.2:2380 takes 900 ms" in measured("trip etcd 900.2 10.0.0.2:2380")[0]
    assert measured("trip etcd 40 10.0.0.2:2380") == []


def test_a_cut_answer_is_no_measurement():
    assert parse(["before uptime 10.0"]).unread


def with_waits(cluster, waits):
    return replace(cluster, nodes=tuple(replace(n, waits=waits) if n.name == "m1" else n for n in cluster.nodes))


def in_backoff():
    cluster = captured("current", "healthy")
    facts = cluster.node("m1").controllers
    down = tuple(replace(c, started=0, restarts=5, log_written=facts.now - 40) for c in facts.controllers)
    return changed(cluster, "m1", "controllers", controllers=down, kubelet_started=facts.now - 9000)


def test_slowness_is_the_root_cause_and_holds_back_the_restart():
    before = diagnosed(in_backoff())
    assert [step.id for step in before.steps] == ["controller_backoff_reset@m1"]
    assert [node.name for node in hosts_to_measure(before.findings, in_backoff())] == ["m1", "m2", "m3"]
    after = diagnosed(with_waits(in_backoff(), SLOW_DISK))
    assert [(f.id, f.settling) for f in after.findings if not f.cause] == [("host.too_slow@m1", False)]
    assert after.steps == ()


def test_slowness_by_which_nothing_fails_is_no_finding():
    healthy = captured("current", "healthy")
    assert hosts_to_measure(diagnosed(healthy).findings, healthy) == []
    diagnosis = diagnosed(with_waits(healthy, SLOW_DISK))
    assert diagnosis.findings == ()
    assert {o.state for o in diagnosis.outcomes if (o.code, o.host) == ("host.too_slow", "m1")} == {"ok"}


def test_slowness_does_not_take_the_place_of_another_cause():
    broken = captured("current", "power-loss")
    assert diagnosed(with_waits(broken, SLOW_DISK)).findings == diagnosed(broken).findings


def test_a_slow_kubelet_does_not_explain_the_controllers():
    starved = Waits(programs=(ProgramWaits("kubelet", 900, ran=0.001, queued=3),))
    assert "host.too_slow" not in {f.code for f in diagnosed(with_waits(in_backoff(), starved)).findings}


@pytest.mark.slow
def test_the_script_measures_a_real_process(shell, tmp_path):
    log = tmp_path / "0.log"
    log.write_text(f"{sync(10).removeprefix('sync ')}\nanother line\n")
    machine = Machine(tmp_path, shell)
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as process:
        connection = f'0 0 10.0.0.1:5 10.0.0.2:2380 users:(("etcd",pid={process.pid},fd=3))'
        machine.program("ss", f"printf '%s\\n\\t cubic rtt:700.5/3 lastack:20\\n' '{connection}'")
        found = f"kr_own_process() {{ echo {process.pid}; }}; kr_pod_logs() {{ echo {log}; }}"
        answer = machine.run("waits.sh", found, programs="etcd")
    waits = parse(answer.rest)
    assert (answer.done, answer.changed, waits.unread) == (True, False, ""), vars(answer)
    (program,) = waits.programs
    assert (program.on_disk, program.round_trip, program.peer) == (0, 700.5, "10.0.0.2:2380")
    assert ([each.took for each in waits.slow_syncs], "memory" in waits.largest_users) == ([2.5], True)
    assert waits.available > 0
