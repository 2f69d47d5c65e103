"""No etcd member is replaced or restored with a certificate that its peers or clients would reject."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.etcd_nodes import EMPTY

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.members import (
    etcd_member_replace_apply as etcd_member_replace,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore import (
    etcd_quorum_restore_apply as etcd_quorum_restore,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Step, facts_of

NIGHTLY = Snapshot("/var/backups/etcd/nightly.db", 4_096_032, 1_767_000_000)


def planned(kind: str, subject: Cluster, host: str, name: str, **cert: Any) -> Step:
    certs = tuple(replace(c, **cert) if c.name == name else c for c in facts_of(subject.node(host), PkiFacts).certs)
    subject = changed(subject, host, "pki", certs=certs)
    return next(step for step in plan(subject, diagnose(subject)[0])[0] if step.kind == kind)


def replacement(**peer: Any) -> Step:
    subject = changed(captured("current", "healthy"), "m3", "etcd", **EMPTY)
    return planned("etcd_member_replace", subject, "m3", "etcd-peer", **peer)


def restore_on_m1(has_quorum: bool, host: str, mismatched: str) -> Step:
    allow = frozenset(("etcd.quorum_restore=m1", f"etcd.snapshot_restore=m1:{NIGHTLY.path}"))
    subject = replace(captured("current", "healthy"), allow=allow, settings={"kuberevive_etcd_restore": has_quorum})
    if has_quorum:
        subject = changed(subject, "m1", "etcd", snapshots=(NIGHTLY,), snapshot_named=True)
    else:
        subject = changed(subject, "m1", "etcd", linearizable=False, ask_error="etcdserver: request timed out")
        subject = changed(changed(subject, "m2", "etcd", **EMPTY), "m3", "etcd", **EMPTY)
    return planned("etcd_quorum_restore", subject, host, mismatched, key_state="mismatch")


@pytest.mark.parametrize(
    ("peer", "why"),
    [
        ({"signed_by": ""}, "peer.crt was not signed by the CA"),
        ({"not_after": datetime(2020, 1, 1, tzinfo=timezone.utc)}, "peer.crt has expired"),
        ({"key_state": "mismatch"}, "peer.key does not match"),
    ],
)
def test_it_is_planned_but_refused_if_the_certificate_is_still_unusable(peer: dict[str, Any], why: str) -> None:
    with pytest.raises(StepRefused, match=why):
        next(etcd_member_replace.apply(StepBase.__new__(StepBase), replacement(**peer)))


def test_a_key_that_could_not_be_checked_is_no_reason() -> None:
    assert replacement(key_state="unknown").args["cannot_join"] == ""


@pytest.mark.parametrize(
    ("has_quorum", "host", "name"),
    [(True, "m1", "server"), (True, "m1", "peer"), (True, "m3", "peer"), (False, "m1", "server")],
)
def test_a_restore_is_refused_before_anything_is_stopped(has_quorum: bool, host: str, name: str) -> None:
    step = restore_on_m1(has_quorum, host, f"etcd-{name}")
    with pytest.raises(StepRefused, match=f"on {host}, the private key .*/{name}.key does not match"):
        next(etcd_quorum_restore.apply(StepBase.__new__(StepBase), step))


@pytest.mark.parametrize("name", ["etcd-peer", "etcd-server"])
def test_a_lost_quorum_is_restored_whatever_certificates_the_others_have(name: str) -> None:
    assert restore_on_m1(False, "m3", name).args["certificates"] == ""
