"""An API server that rejects anonymous health requests is judged by the etcd members that it uses."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.working_apiservers import is_serving

OWN = ("https://127.0.0.1:2379",)
ALL = ("https://m1:2379", "https://m2:2379", "https://m3:2379")


@pytest.mark.parametrize(
    ("servers", "failed", "unread", "works"),
    [
        (OWN, "m1", "", False),
        (OWN, "m1", "m2 m3", False),
        (OWN, "m2", "", True),
        (OWN, "m2", "m1 m3", True),
        (ALL, "m1", "", True),
        (ALL, "m1", "m2 m3", True),
        (ALL, "m1 m2 m3", "", False),
    ],
)
def test_it_works_unless_all_of_its_members_are_known_to_have_failed(servers, failed, unread, works):
    seen = changed(captured("current", "healthy"), "m1", "apiserver", readyz=401, etcd_servers=servers)
    for name in failed.split():
        seen = changed(seen, name, "etcd", linearizable=False)
    nodes = (replace(node, etcd=None) if node.name in unread.split() else node for node in seen.nodes)
    seen = replace(seen, nodes=tuple(nodes))
    assert is_serving(seen.node("m1"), seen) is works
