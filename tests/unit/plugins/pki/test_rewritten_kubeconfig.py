"""A kubeconfig that was written again: what it holds decides, not when its file was written."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import cluster_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

YEAR = timedelta(days=365)
HOUR = timedelta(hours=1)
MANAGER = "kube-controller-manager"


def written_again(begins: datetime | None, ends: datetime | None, *, before: timedelta = HOUR) -> Cluster:
    """Return a cluster where m1's running controller-manager got a kubeconfig with such a certificate a minute ago."""
    healthy = captured("current", "healthy")
    node = healthy.node("m1")
    assert node.controllers
    assert node.pki
    now = healthy.now.timestamp()
    changed = tuple(
        replace(c, started=int(now - before.total_seconds()), kubeconfig_mtime=int(now) - 60)
        if c.name == MANAGER
        else c
        for c in node.controllers.controllers
    )
    certs = tuple(
        replace(c, not_before=begins, not_after=ends)
        if c.name == "controller-manager.conf"
        else (replace(c, not_before=CA) if c.name == "ca" else c)
        for c in node.pki.certs
    )
    node = replace(node, controllers=replace(node.controllers, controllers=changed), pki=replace(node.pki, certs=certs))
    return Cluster((node, *healthy.nodes[1:]), healthy.now)


def severities(cluster: Cluster) -> dict[str, str]:
    return {f.code: f.severity for f in diagnose(cluster)[0]}


def restarts(cluster: Cluster) -> list[str]:
    return [s.id for s in plan(cluster, diagnose(cluster)[0])[0]]


NOW = captured("current", "healthy").now
CA = NOW - timedelta(days=400)  # since when the CA is
SHORT = timedelta(days=90)


@pytest.mark.parametrize(
    ("begins", "ends"),
    [
        (NOW - 30 * HOUR, NOW - 30 * HOUR + YEAR),  # openssl's and this project's
        (CA, NOW - 30 * HOUR + YEAR),  # kubeadm's begin when the CA did
        (NOW - 30 * HOUR, NOW - 30 * HOUR + SHORT),  # another life
    ],
)
def test_the_same_certificate_written_again_restarts_nothing(begins: datetime, ends: datetime) -> None:
    """touch, a configuration management, a restore: components were restarted in each run."""
    cluster = written_again(begins, ends)
    assert severities(cluster) == {}
    assert restarts(cluster) == []


@pytest.mark.parametrize(
    ("begins", "ends"),
    [
        (NOW - timedelta(minutes=1), NOW - timedelta(minutes=1) + YEAR),
        (NOW - timedelta(minutes=6), NOW - timedelta(minutes=1) + YEAR),  # made to begin a little before
        (CA, NOW - timedelta(minutes=1) + YEAR),
        (NOW - timedelta(minutes=1), NOW - timedelta(minutes=1) + SHORT),
    ],
)
def test_a_certificate_that_was_made_after_the_process_began_is_not_the_one_it_uses(
    begins: datetime, ends: datetime
) -> None:
    cluster = written_again(begins, ends)
    assert severities(cluster) == {"controllers.unauthorized": "warning"}
    assert restarts(cluster) == ["controller_restart@m1"]


def test_one_that_began_minutes_after_the_process_is_distinguished_by_its_end() -> None:
    made = NOW - timedelta(minutes=1)
    cluster = written_again(made - timedelta(minutes=5), made + YEAR, before=timedelta(minutes=3))
    assert severities(cluster) == {"controllers.unauthorized": "warning"}


@pytest.mark.parametrize(("begins", "ends"), [(CA, NOW + 10 * YEAR), (None, None)])
def test_where_dates_do_not_tell_it_is_named_and_nothing_is_restarted(
    begins: datetime | None, ends: datetime | None
) -> None:
    cluster = written_again(begins, ends)
    assert severities(cluster)["controllers.kubeconfig_rewritten"] == "info"
    assert "controller_restart@m1" not in restarts(cluster)


def test_what_this_run_has_renewed_is_restarted_whatever_its_dates(tmp_path: Path) -> None:
    cluster = written_again(CA, NOW + SHORT)
    store = RunStore(tmp_path)
    for node in cluster.nodes:
        store.put_node(node)
    store.add_step(StepReport("certs_renew", "m1", "renew", (), "done"))
    seen = cluster_of(store, {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}, {}, check_mode=False)
    first = seen.node("m1").controllers
    assert first
    assert [c.name for c in first.controllers if c.renewed] == [MANAGER]
