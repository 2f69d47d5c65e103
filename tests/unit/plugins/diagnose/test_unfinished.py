"""A repair that was interrupted is reported and continued, although its own finding has disappeared."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible.errors import AnsibleConnectionFailure
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.run_lock import Holder
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime.image_transfer import copy_needed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

HOME = "/var/lib/kuberevive"


def marked(host: str, *names: str) -> Cluster:
    facts = parse(Section("host", lists={"unfinished": [f"{HOME}/{name}" for name in names]}))
    return changed(captured("current", "healthy"), host, "host", unfinished=facts.unfinished)


def test_the_copy_of_images_is_continued() -> None:
    cluster = marked("w1", "run1/unfinished-images")
    steps, refusals = plan(cluster, diagnose(cluster)[0])
    assert ([(s.kind, s.host, s.codes) for s in steps], refusals) == (
        [("image_copy", "w1", ("runtime.copy_unfinished",))],
        (),
    )
    assert diagnose(predict(cluster, steps))[0] == ()


def test_settings_of_an_addon_are_only_put_back_with_consent_and_the_oldest_last() -> None:
    cluster = marked("m2", "run1/unfinished-coredns", "run2/unfinished-coredns")
    findings = diagnose(cluster)[0]
    steps, (refusal,) = plan(cluster, findings)
    assert (steps, refusal.consent) == ((), "addon.repair_unfinished")
    (step,), __ = plan(replace(cluster, allow=frozenset({refusal.consent})), findings)
    assert (step.host, step.args["marks"]) == ("m2", [f"{HOME}/run{number}/unfinished-coredns" for number in "21"])


def test_a_run_that_is_still_at_work_was_not_interrupted() -> None:
    cluster = replace(marked("w1", "run1/unfinished-images"), locked_by=Holder("run1", "ann", "jump/1", "", 60))
    assert [f.code for f in diagnose(cluster)[0]] == ["host.run_in_progress"]


@pytest.mark.parametrize("name", ["run1/unfinished-notes", "run1/unfinished-coredns.bak", "my copy/unfinished-coredns"])
def test_other_files_mean_nothing(name: str) -> None:
    assert diagnose(marked("m1", name))[0] == ()


@pytest.mark.parametrize("lost_at", ["system", "pack", "no_room", ""])
def test_a_copy_whose_source_is_lost_or_full_stays_unfinished(lost_at: str) -> None:
    asked = []

    def stores(script: str, args: dict[str, Any], host: str) -> str:
        asked.append(args["do"])
        if args["do"] == lost_at:
            raise AnsibleConnectionFailure("timed out")
        if (args["do"], lost_at) == ("pack", "no_room"):
            return "@refused no_room the disk is full\n"
        return "@value images r/pause:3 r/kube-proxy:v1\n@done\n"

    args = {"peers": ["m1"], "runtime": "containerd", "socket": "/s", "also": []}
    list(copy_needed(Work(stores, "w1"), planned("image_copy", args, "w1")))
    assert ("finish" in asked) == (not lost_at)
