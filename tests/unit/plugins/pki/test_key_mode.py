"""Private keys that every user of a node can read: who must still be able to read them afterwards."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import OpenKey, PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of

KEY = "/etc/kubernetes/pki/etcd/server.key"
CA = "/etc/kubernetes/pki/ca.key"


def with_key(*keys: OpenKey) -> Cluster:
    healthy = captured("current", "healthy")
    node = replace(healthy.node("m1"), pki=replace(facts_of(healthy.node("m1"), PkiFacts), open_keys=keys))
    return replace(healthy, nodes=tuple(node if n.name == "m1" else n for n in healthy.nodes))


@pytest.mark.parametrize(
    ("key", "mode"),
    [
        (OpenKey(KEY, "644", "0", "0"), "600"),
        (OpenKey(KEY, "777", "0", "0"), "600"),
        (OpenKey(KEY, "644", "998", "998", ("998 998 998",)), "640"),  # etcd as user etcd owns it
        (OpenKey(KEY, "604", "998", "0", ("998 998",)), "600"),
        (OpenKey(KEY, "644", "0", "0", ("65534 0",)), "640"),  # a container that does not run as root has its group
        (OpenKey(KEY, "644", "0", "2001", ("2000 2000 2001",)), "640"),  # RootlessControlPlane of kubeadm
    ],
)
def test_who_needs_a_key_goes_on_reading_it(key: OpenKey, mode: str) -> None:
    cluster = with_key(key)
    (finding,) = diagnose(cluster)[0]
    assert (finding.id, finding.severity) == ("pki.key_readable@m1", "warning")
    (step,), refused = plan(cluster, (finding,))
    assert (step.kind, step.args["rows"], refused) == ("key_mode", [f"{key.mode}|{mode}|{KEY}"], ())
    assert f"{KEY} to {mode}" in step.title
    assert diagnose(predict(cluster, [step]))[0] == ()


@pytest.mark.parametrize(
    ("key", "why"),
    [
        (OpenKey(KEY, "644", "0", "0", ("998 998",)), "used by a process of user 998, who could not read it any more"),
        (OpenKey(KEY, "604", "0", "998", ("998 998",)), "used by a process of user 998"),  # its group may not read it
        (OpenKey(KEY, "644", "0", "0", ("?",)), "is not running"),
        (OpenKey("/etc/kubernetes/admin.conf", "644", "0", "0"), "others than the control plane may use"),
        (
            OpenKey("/etc/kubernetes/pki/etcd/healthcheck-client.key", "644", "0", "0"),
            "run chmod 600 /etc/kubernetes/pki",
        ),
    ],
)
def test_a_key_that_somebody_would_lose_stays_as_it_is(key: OpenKey, why: str) -> None:
    cluster = with_key(key)
    steps, (refusal,) = plan(cluster, diagnose(cluster)[0])
    assert steps == ()
    assert why in refusal.reason
    (step,), _ = plan(both := with_key(key, OpenKey(CA, "644", "0", "0")), diagnose(both)[0])
    assert step.args["rows"] == [f"644|600|{CA}"]
    assert why in step.title
