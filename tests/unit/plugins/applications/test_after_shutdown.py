"""After a shutdown, the workloads that ran before it must run again."""

from datetime import datetime, timezone

import pytest
from builders.applications import HOUR, NOW, Site, quiet_cluster, waiting
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.last_shutdown import LastShutdown
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.shutdown import Ran, Record
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judged

BOOTED = 5 * HOUR  # ago
WEB = Ran("Deployment", "shop/web", 1, 1)


def findings(site, *ran):
    began = datetime.fromtimestamp(NOW - 9 * HOUR, timezone.utc)
    stop = LastShutdown(Record("run", began, None, None, "m1", "boot", ("m1", "w1"), (), (), ran))
    cluster = quiet_cluster()
    for node in cluster.nodes:
        cluster = changed(cluster, node.name, "host", shutdown=stop, uptime=BOOTED)
    return [(f.severity, f.summary) for f in judged(site.read(cluster)).findings if f.code.startswith("workload.")]


def failing(since, **more):
    return Site().workload("Deployment", "shop/web", waiting("ImagePullBackOff", since, "no such image"), **more)


def test_a_workload_that_ran_and_has_not_started_is_named():
    ((severity, summary),) = findings(failing(BOOTED - 900), WEB)
    assert severity == "critical"
    assert summary == "Deployment shop/web has 0 of 1 ready pods since the shutdown: ImagePullBackOff: no such image"


@pytest.mark.parametrize(
    ("site", "ran"),
    [(failing(BOOTED - 900), ()), (failing(HOUR), (WEB,)), (failing(BOOTED - 900, changed=BOOTED - 800), (WEB,))],
    ids=["down before", "failed hours after the start", "changed by its team"],
)
def test_another_failure_is_no_matter_of_the_shutdown(site, ran):
    assert findings(site, *ran) == []


def test_a_pod_that_is_gone_is_named():
    site = Site().workload("Deployment", "shop/web", {})
    assert findings(site, WEB, Ran("Pod", "shop/mailer", 1, 1)) == [
        ("warning", "Pod shop/mailer ran before the shutdown, and is now gone or scaled to zero")
    ]
