"""What the scripts on the nodes say about workloads and the past of their pods."""

from __future__ import annotations

import os

import pytest
from builders.applications import Site
from builders.probe_functions import follow_up_script, probe_section, tool
from builders.sh_files import sh_file
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import (
    boot_clock,
    pod_runs,
    tables,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.applications import Boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.lists import read_lists
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods import pods

# As systemd 252 and 219 print them.
BOOTS = (
    " -1 b940 Thu 1970-01-01 00:01:40 UTC Thu 1970-01-01 00:13:20 UTC",
    "-1 b940 Thu 1970-01-01 00:01:40 UTC—Thu 1970-01-01 00:13:20 UTC",
)


@pytest.mark.parametrize(
    ("journal", "boots"),
    [*((line, (Boot(100, 0), Boot(1000, 800))) for line in BOOTS), ("", (Boot(1000, 700),))],
)
def test_starts_and_boots_are_read_from_the_files_of_the_kubelet(tmp_path, shell, journal, boots):
    written = {
        "kubelet/pods/u-1/containers/app/a": 200,
        "kubelet/pods/u-1/containers/app/c": 1030,
        "kubelet/pods/u-1/containers/app/b": 1010,
        "kubelet/pods/u-2/containers/other/a": 600,
        "var/log/pods/a_other_u-2/other/0.log": 700,
        "var/log/pods/a_web_u-1/app/1.log": 1011,
        "var/log/pods/a_web_u-1/app/2.log": 1031,
    }
    for name, second in written.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text("2027-01-01T00:00:00Z stderr F wrong password=hunter2\n" * name.endswith("1.log"))
        os.utime(tmp_path / name, (second, second))
    tools = tool(tmp_path / "bin", "journalctl", f"echo '{journal}'")
    given = f"KUBELET_TEXT=--root-dir={tmp_path}/kubelet KR_SET_UIDS='u-1 u-gone'; kr_newest() {{ KR_SINCE=1000; }}"
    script = f"{follow_up_script(tmp_path)}\n{sh_file('pod_runs.sh').read_text()}\n{given}\nkr_section_pod_runs"
    runs = pod_runs.parse(probe_section(shell, script, tools, root=tmp_path))
    assert (runs.starts, runs.boots) == ({"u-1/app": (200, 1010, 1030)}, boots)
    assert runs.words == {}


@pytest.mark.parametrize(("said", "time"), [("Thu 1970-01-01 00:01:40 UTC", 100), ("", 0)])
def test_the_clock_at_the_boot_is_read_from_systemd(tmp_path, shell, said, time):
    tools = tool(tmp_path / "bin", "systemctl", f'[ "$TZ" = UTC0 ] && echo UserspaceTimestamp={said}')
    script = f"{sh_file('boot_clock.sh').read_text()}\nkr_section_boot_clock"
    assert boot_clock.parse(probe_section(shell, script, tools, root=tmp_path)) == time


def test_a_row_tells_the_workload_of_a_pod_and_whether_it_has_ended(tmp_path, shell):
    site = Site().workload("Deployment", "shop/web", {}).workload("StatefulSet", "shop/db", {"node": "", "unready": 9})
    site.pod("shop/tool", status="Error", phase="Failed", unready=9)
    machine = Machine(tmp_path, shell)
    machine.answers({"GET /api/v1/pods": [(200, site.table("/api/v1/pods"))]})
    args = {"do": "lists", "confs": tmp_path / "admin.conf", "paths": "/api/v1/pods"}
    (listed,) = read_lists("\n".join(machine.run("pod_reads.sh", 'kr_as() { curl "$4"; }', **args).rest))
    rows = list(tables.rows_of("Pod", listed))
    assert [(row.workload, row.ready, row.node, row.has_ended, row.owner) for row in rows] == [
        ("deployment/shop/web", 1, "w1", False, tables.Owner("apps/v1", "ReplicaSet", "web-5d4")),
        ("statefulset/shop/db", 0, "", False, tables.Owner("apps/v1", "StatefulSet", "db")),
        ("", 0, "w1", True, None),
    ]
    assert rows == list(tables.rows_of("Pod", site.short_rows("/api/v1/pods")))  # the builder's stand-in is true


def test_a_node_names_its_ready_pods_that_were_restarted_lately(tmp_path, shell):
    cells = ("7 (40s ago)", "12 (4m10s ago)", "1 (40s ago)", "9 (25m ago)", "9 (2d ago)", "9")
    rows = (
        f'{{"cells":["p{n}","1/1","Running","{cell}","9d","10.0.0.1"],"object":{{"metadata":{{"name":"p","namespace":"a"}}}}}}'
        for n, cell in enumerate(cells)
    )
    listed = "\n".join(("@code=200", *rows, "@code=200"))
    section = probe_section(shell, f"kr_text bound \"$(echo '{listed}' | kr_rows state waiting)\"", root=tmp_path)
    assert pods.parse(section).restarted == {"a/p0": 40, "a/p1": 250}


def test_a_node_calls_a_deleted_pod_terminating_however_its_containers_have_ended(tmp_path, shell):
    deleted = ',"deletionTimestamp":"2027-01-01T00:00:00Z"'
    rows = (
        f'{{"cells":["{name}","0/1","{status}","0","9d","10.0.0.1"],"object":{{"metadata":{{"name":"p","namespace":"a",'
        f'"uid":"1","creationTimestamp":"2026-01-01T00:00:00Z"{more}}}}}}}'
        for name, status, more in (("job", "Completed", ""), ("db", "Completed", deleted), ("web", "Error", deleted))
    )
    listed = "\n".join(("@code=200", *rows, "@code=200"))
    section = probe_section(shell, f"kr_text bound \"$(echo '{listed}' | kr_rows state waiting)\"", root=tmp_path)
    waiting = {pod.name: pod.status for pod in pods.parse(section).waiting}
    assert waiting == {"a/db": "Terminating", "a/web": "Terminating"}
