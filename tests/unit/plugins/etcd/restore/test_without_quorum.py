"""A fourth voter never joined, and m1 has rebooted without the drop-in of its kubelet: two of four etcd members run."""

from __future__ import annotations

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.etcd_nodes import SILENT, members

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster


def broken() -> Cluster:
    found = changed(captured("legacy", "healthy"), "m1", "kubelet", standalone="now")
    found = changed(found, "m1", "etcd", **SILENT)
    for name in ("m2", "m3"):
        found = changed(found, name, "etcd", linearizable=False, members=members(4))
    return found


def test_the_drop_in_explains_all_members_and_the_fourth_voter_is_mentioned() -> None:
    silent = [each for each in diagnose(broken())[0] if each.code == "etcd.member_unreachable"]
    assert [each.cause for each in silent] == ["kubelet.drop_in_missing@m1"] * 3
    assert "it lists 4 voting members, more than the inventory has; a quorum needs 3" in silent[1].evidence


def test_no_api_server_is_restarted_to_recreate_roles() -> None:
    registry.load()
    with pytest.raises(registry.Refuse, match="no etcd member reaches a quorum"):
        registry.KINDS["rbac_bootstrap"].plan(broken().node("m2"), broken(), ())
