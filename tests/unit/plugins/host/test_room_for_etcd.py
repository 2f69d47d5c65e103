"""A full disk is cleaned up far enough for the etcd member that the same run replaces."""

from dataclasses import replace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry

GIB = 1 << 30


def wanted(situation, host, size):
    """Bytes that are to be free on the disk of that host, which is as full as that of m2 after the power loss."""
    full = captured("current", "power-loss").node("m2").host
    disks = tuple(replace(disk, size=100 * GIB) for disk in full.disks)
    logs = tuple(replace(log, size=6 * GIB) for log in full.candidates)
    cluster = changed(captured("current", situation), host, "host", disks=disks, candidates=logs)
    cluster = changed(cluster, "m3", "etcd", db_size=size)
    registry.load()
    planned = registry.KINDS["disk_space"].plan(cluster.node(host), cluster, ())
    return int(planned.args["files"][0].split()[1])


@pytest.mark.parametrize(
    ("situation", "host", "gib"),
    [("power-loss", "m2", 23.625), ("power-loss", "m1", 39.125), ("power-loss", "w1", 15), ("healthy", "m1", 15)],
    ids=["the lost member", "its peer", "a worker", "no member is lost"],
)
def test_the_target_has_room_for_a_database_of_8_gib(situation, host, gib):
    assert wanted(situation, host, 8 * GIB) == gib * GIB


def test_the_new_member_still_fits_above_the_kubelets_threshold_after_the_node_has_written_logs():
    written_meanwhile, new_member, threshold = GIB // 10, GIB + GIB // 2, 15 * GIB
    assert wanted("power-loss", "m2", GIB) - written_meanwhile - new_member >= threshold
