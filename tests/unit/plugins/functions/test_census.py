"""The workloads at the end of a run: their count, the reasons, and what the reports show of them."""

from __future__ import annotations

import json

import pytest
from builders.captured import captured
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.functions.counting import count_workloads
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judged


def deployment(name, ready):
    return {"cells": [name, ready, 1, 1, "1d", "c", "i", "app in (a,b)"], "namespace": "shop"}


def pod(status, node="w1", ready="0/1", prefix="web-5d4-"):
    return {"cells": ["p", ready, status, 0, "1d", "<none>", node], "generateName": prefix}


def count(pods=(), code=200, **lists):
    paths = []

    def script(name, args, host):
        paths.extend(args["paths"])
        rows = (pods if "/pods?" in path else lists.get(path.rpartition("/")[2], ()) for path in args["paths"])
        return "".join("".join(f"{json.dumps(row)}\n" for row in some) + f"@code={code}\n" for some in rows) + "@done\n"

    return count_workloads(Work(script), captured("current", "healthy")), paths


def test_all_three_kinds_count_unless_they_want_no_pod():
    found, paths = count(
        deployments=[deployment("web", "2/2"), deployment("idle", "0/0")],
        statefulsets=[{"cells": ["db", "1/1"], "namespace": "shop"}],
        daemonsets=[{"cells": ["agent", 3, 3, 3, 3, 3, "<none>", "1d", "c", "i", "a=b"], "namespace": "shop"}],
    )
    assert (found.sentence, len(paths)) == ("3 of 3 workloads are ready", 3)


@pytest.mark.parametrize(
    ("pods", "reason"),
    [
        ([pod("CrashLoopBackOff"), pod("Running", ready="1/1"), pod("Evicted")], "CrashLoopBackOff on w1"),
        ([pod("Pending", "<none>"), pod("Running", "m1")], "not scheduled; runs, but is not ready on m1"),
        ([pod("Running", "gone", "1/1")] * 2, "no kubelet reports on gone"),
        ([pod("Error", prefix="web-admin-5d4-")], "pods are not created"),
        ([pod("Evicted")], "Evicted on w1"),
    ],
)
def test_a_workload_that_is_not_ready_gets_the_reason_of_its_own_pods(pods, reason):
    found, paths = count(pods, deployments=[deployment("web", "0/2")])
    assert [each.reason for each in found.not_ready] == [reason]
    assert paths[-1] == "/api/v1/namespaces/shop/pods?labelSelector=app%20in%20%28a%2Cb%29"


def test_an_unread_list_is_not_an_empty_one():
    assert count(code=403)[0].sentence == "The workloads could not be read: it answers with HTTP 403"


def test_the_reports_list_only_the_first_of_many_and_stay_healthy(tmp_path):
    found, paths = count(deployments=[deployment(f"<b>{n:04}", "0/1") for n in range(3000)])
    cluster = captured("current", "healthy")
    judgement = judged(cluster)
    text = as_text(judgement, cluster, show="end", workloads=found)
    assert (len(paths), text.count("Deployment shop/")) == (53, 10)
    assert "0 of 3,000 workloads are ready" in text
    assert "and 2,990 more" in text
    page = page_of(judgement, cluster, run_id="r", done=[], workloads=found)
    assert "shop/&lt;b&gt;0049" in as_html(page)
    assert "0009, 0 of 1 pods" in as_markdown(page)
    report.save(tmp_path, judgement, cluster, would=0, done=[], run_id="r", repairs=True, workloads=found)
    saved = json.loads((tmp_path / "report.json").read_text())
    assert (saved["state"], saved["workloads"]["total"], len(saved["workloads"]["not_ready"])) == ("healthy", 3000, 50)
