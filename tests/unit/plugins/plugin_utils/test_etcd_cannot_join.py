"""No etcd member is removed or added for a node whose peer certificate the others would reject."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.etcd_nodes import SILENT
from builders.judged import judge

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_member_replace import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase, StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step, facts_of


def replacement(**peer: Any) -> Step:
    subject = changed(captured("current", "healthy"), "m3", "etcd", **SILENT, data_there=False, wal_files=0, db_size=0)
    certs = tuple(
        replace(c, **peer) if c.name == "etcd-peer" else c for c in facts_of(subject.node("m3"), PkiFacts).certs
    )
    subject = changed(subject, "m3", "pki", certs=certs)
    return next(step for step in plan(subject, judge(subject)[0])[0] if step.kind == "etcd_member_replace")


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
        next(apply(StepBase.__new__(StepBase), replacement(**peer)))


def test_a_key_that_could_not_be_checked_is_no_reason() -> None:
    assert replacement(key_state="unknown").args["cannot_join"] == ""
