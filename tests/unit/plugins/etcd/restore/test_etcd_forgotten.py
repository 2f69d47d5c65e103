"""No restore of the quorum while the survivor lists a member that was not inspected."""

from __future__ import annotations

import pytest
from builders.etcd_nodes import EMPTY, SILENT, cluster, decide, facts, members, url
from unit.plugins.etcd.restore.test_etcd_quorum import ALONE

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts


@pytest.mark.parametrize(
    "survivor", [facts(1, **ALONE, members=members(4)), facts(1, **SILENT, last_members=members(4))]
)
def test_a_member_on_a_host_that_the_inventory_lacks_may_have_more(survivor: EtcdFacts) -> None:
    each = [survivor, *(facts(i, **EMPTY) for i in (2, 3))]
    _, steps, refusals = decide(cluster(*each, allow=("etcd.quorum_restore=m1",)))
    assert "etcd_quorum_restore" not in {s.kind for s in steps}
    assert f"a member at {url(4)}" in next(r.reason for r in refusals if r.kind == "etcd_quorum_restore")
