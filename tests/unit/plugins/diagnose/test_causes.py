"""Which finding explains which, where the table alone does not say it."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import MissingMount
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import stuck
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node


def without(cluster: Cluster, name: str, mount: str) -> Cluster:
    """That node's kubelet has lost its configuration and its certificate, and a file system is not mounted there."""
    return replace(cluster, nodes=tuple(_empty(n, mount) if n.name == name else n for n in cluster.nodes))


def _empty(node: Node, mount: str) -> Node:
    assert node.kubelet is not None
    assert node.kubelet.config is not None
    assert node.kubelet.client is not None
    assert node.host is not None
    kubelet = replace(
        node.kubelet,
        config=FileFact(node.kubelet.config.path, "missing"),
        config_kind_ok=False,
        client=replace(node.kubelet.client, state="missing"),
        running=False,
        healthz="",
        active="activating",
    )
    missing = MissingMount(mount, "/dev/sdb1", "xfs", "unit var-lib.mount")
    return replace(node, kubelet=kubelet, host=replace(node.host, absent_mounts=(missing,)))


@pytest.mark.parametrize("profile", ["current", "legacy"])
@pytest.mark.parametrize("mount", ["/var/lib/kubelet", "/var/lib", "/var/lib/"])
def test_what_lies_below_a_missing_mount_is_explained_by_it(profile: str, mount: str) -> None:
    findings, _ = diagnose(without(captured(profile, "healthy"), "w1", mount))
    assert [f.id for f in findings if not f.cause] == ["host.mount_missing@w1"]
    causes = {f.code: f.cause for f in findings}
    assert causes["kubelet.config_missing"] == causes["kubelet.client_cert_empty"] == "host.mount_missing@w1"


@pytest.mark.parametrize("mount", ["/var/lib/etcd", "/var/lib/kubelet/pods/volumes", "/var/lib/kube"])
def test_a_mount_that_is_missing_elsewhere_explains_nothing_of_the_kubelet(mount: str) -> None:
    findings, _ = diagnose(without(captured("current", "healthy"), "w1", mount))
    roots = {f.code for f in findings if not f.cause}
    assert {"host.mount_missing", "kubelet.config_missing", "kubelet.client_cert_empty"} <= roots


def _unwritten(master: Node) -> Node:
    """etcd takes no write any more, so nobody renews a lease."""
    assert master.etcd is not None
    assert master.etcd.status is not None
    assert master.controllers is not None
    status = replace(master.etcd.status, errors=("memberID:42 alarm:NOSPACE ",))
    old = timedelta(minutes=5)
    leases = tuple(replace(x, renewed=x.renewed - old if x.renewed else None) for x in master.controllers.leases)
    nodes = tuple(replace(n, ready="Unknown") for n in master.controllers.nodes)
    controllers = replace(master.controllers, leases=leases, nodes=nodes)
    return replace(master, etcd=replace(master.etcd, status=status), controllers=controllers)


@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_an_etcd_without_space_explains_every_lease_that_ends(profile: str) -> None:
    """It was told as a leader that is gone and four nodes that are not Ready, and waited for."""
    healthy = captured(profile, "healthy")
    findings, _ = diagnose(replace(healthy, nodes=(*map(_unwritten, healthy.masters), *healthy.workers)))
    assert [f.id for f in findings if not f.cause] == ["etcd.no_space@m1"]
    assert {f.code for f in findings} == {"etcd.no_space", "controllers.lease_stale", "node.not_ready"}
    assert stuck(findings) == "etcd.no_space@m1"


@pytest.mark.parametrize("ago", [1, 90], ids=["just now", "in back-off"])
def test_an_etcd_without_space_explains_controllers_that_have_exited(ago: int) -> None:
    healthy = captured("current", "healthy")
    first, *others = map(_unwritten, healthy.masters)
    facts = first.controllers
    assert facts is not None
    exited = tuple(replace(c, started=0, log_written=facts.now - ago, restarts=7) for c in facts.controllers)
    first = replace(first, controllers=replace(facts, controllers=exited, kubelet_started=facts.now - 3600))
    findings, _ = diagnose(replace(healthy, nodes=(first, *others, *healthy.workers)))
    assert "controllers.down@m1" in {f.id for f in findings}
    assert [f.id for f in findings if not f.cause] == ["etcd.no_space@m1"]
