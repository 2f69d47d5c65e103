"""The undo of the repair: each step is undone or listed with its reason, and journals and backups are complete."""

from __future__ import annotations

import json
from typing import Any

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import (
    CERTIFICATES,
    changes_of,
    title_of,
)
from scenarios.runs import report_of
from scenarios.story import Story
from scenarios.undo import after_undo, attributes, hashes, of_killed_runs

pytestmark = pytest.mark.only.with_args(lambda story: story.is_undone)
_RESTORE = "etcd_quorum_restore"
# No undo puts such a certificate back.
_UNUSABLE = {
    *("pki.cert_expired", "pki.kubeconfig_expired", "pki.cert_not_yet_valid"),
    *("pki.cert_unreadable", "pki.cert_untrusted", "pki.admin_conf_missing", "pki.certs_copied"),
}
_ADMINISTRATORS = "recreated clusterrolebindings kubeadm:cluster-admins"  # no undo locks them out again
_UNRECORDED = "the object may hold a secret, so rollback.yml has no record of it"
_ENCRYPTS = "--encryption-provider-config"  # no undo drops it again: Secrets may have been written with it
_SWAP = "host.swap_on"  # it is only back when the kubelet has been restarted: by the undo, or after its report
_STARTS = ("kubelet_start", "service_start")  # of these, only enabling a unit lasts
_HELD = " /etc/kubernetes/kuberevive-held/"  # a member whose unusable data is back is kept from starting
# It writes such a file for each certificate that it has requested.
_OF_THE_KUBELET = ("/var/lib/kubelet/pki/kubelet-client-2", "/var/lib/kubelet/pki/kubelet-server-2")
_SELF_SIGNED = "/var/lib/kubelet/pki/kubelet."  # it makes them at its first start
_CURRENT = "/var/lib/kubelet/pki/kubelet-client-current.pem"  # its link to the newest client certificate


def _steps(story: Story, when: str) -> list[dict[str, Any]]:
    """Of the first repair. when: undone, never or needless. Members that follow a restore of etcd share its fate."""
    registry.load()
    done = [step for step in report_of(story, "converge-1")["done"] if step["state"] == "done"]
    words = {kind: each.undo.when for kind, each in registry.KINDS.items()}
    fates = {kind: "undone" if word in ("always", "if_named") else str(word) for kind, word in words.items()}
    if _RESTORE in story.settings.get("kuberevive_undo", ()):
        fates[_RESTORE] = fates["etcd_member_replace"] = "undone"
    elif any(step["kind"] == _RESTORE for step in done):
        fates["etcd_member_replace"] = "needless"

    def fate(step: dict[str, Any]) -> str:
        if step["kind"] == CERTIFICATES and set(step["codes"]) & _UNUSABLE:
            return "never"
        if {_ADMINISTRATORS, _UNRECORDED} & set(step["lines"]):
            return "never"
        if step["kind"] == "manifest_edits" and _ENCRYPTS in step["title"]:
            return "never"
        return "needless" if step["kind"] in _STARTS and "enabled" not in step["msg"] else fates[step["kind"]]

    return [step for step in done if fate(step) == when]


def _broken(story: Story, name: str) -> list[str]:
    return list(json.loads((story.out / "broken.json").read_text(encoding="utf-8"))[name])


def _recorded(story: Story, name: str) -> set[str]:
    """The paths in the journal of repairs that are not undone."""
    kept = {step["kind"] for step in _steps(story, "never") if name == step["host"] or step["kind"] != CERTIFICATES}
    kept |= {kind for kind, __ in of_killed_runs(story) & story.steps if registry.KINDS[kind].undo.when == "never"}
    kept |= {"etcd_member_replace"} if _RESTORE in kept else set()
    changes = changes_of(after_undo(story, name).journal)
    return {word for each in changes if each.kind in kept or _HELD in each.text for word in each.text.split()}


def _changed(story: Story, name: str) -> dict[str, str]:
    """Map each file that differs between the broken node and the undone node to its earlier hash, if any."""
    before = hashes(_broken(story, name))
    now = after_undo(story, name).files
    assert len(before) > 50
    paths = (path for path in before | now if before.get(path) != now.get(path))
    own = (*_OF_THE_KUBELET, *[_SELF_SIGNED] * (("node_rebuild", name) in story.steps))
    return {path: before.get(path, "") for path in paths if not path.startswith(own)}


def test_what_is_not_undone_is_listed(story: Story) -> None:
    said = " ".join((story.out / "rollback" / "output.txt").read_text(encoding="utf-8").split())
    due = {f"{step['host']}: not undone: {title_of(step['kind'])}: " for step in _steps(story, "never")}
    assert {words for words in due if words not in said} == set()
    assert [step for step in report_of(story, "rollback")["done"] if step["state"] != "done"] == []


def test_the_findings_of_what_is_undone_are_back_and_no_other(story: Story) -> None:
    found = story.placed((each["code"], each["host"]) for each in report_of(story, "rollback")["findings"])
    undone = {code for step in _steps(story, "undone") for code in step["codes"]}
    is_whole = undone and not _steps(story, "never")
    # A restart has repaired them, and no undo takes that back.
    restarted = {code for step in _steps(story, "needless") for code in step["codes"]} - undone
    restarted.add("network.service_rules_missing")
    due = {(code, host) for code, host in story.finds if (is_whole or code in undone) and code not in restarted}
    anew = {step["host"] for step in report_of(story, "rollback")["done"] if "restarted the kubelet" in step["lines"]}
    dormant = {(code, host) for code, host in due if code in story.dormant}
    assert due - found - dormant <= {(_SWAP, host) for host in story.on if host not in anew}
    again = report_of(story, "repaired-again")["done"] if due - found else []
    assert due - found - {(code, step["host"]) for step in again for code in step["codes"]} == set()
    left = {(each["code"], each["host"]) for each in report_of(story, "converge-1")["findings"]}
    # The first diagnosis may not have seen these, because another fault hid them.
    uncovered = {(code, step["host"]) for step in _steps(story, "undone") for code in step["codes"]}
    others = found - story.finds - story.placed(left) - uncovered
    assert {(code, host) for code, host in others if not story.may_follow(code)} == set()


def test_each_file_is_as_before_unless_a_repair_that_is_not_undone_has_recorded_it(story: Story) -> None:
    for name in story.on:
        assert set(_changed(story, name)) - _recorded(story, name) == set(), name


def test_modes_owners_and_links_are_as_before(story: Story) -> None:
    for name in story.on:
        before, now = attributes(_broken(story, name)), after_undo(story, name).attributes
        assert len(before) > 3 or ("node_rebuild", name) in story.steps
        compared = set(before) & set(now) - _recorded(story, name) - {_CURRENT}
        assert {path: now[path] for path in compared} == {path: before[path] for path in compared}, name


def test_each_file_that_is_not_as_before_has_a_backup(story: Story) -> None:
    for name in story.on:
        kept = {"", *after_undo(story, name).backups.values()}
        assert [path for path, earlier in _changed(story, name).items() if earlier not in kept] == [], name


def test_what_was_undone_is_repaired_again(story: Story) -> None:
    due = story.placed((step["kind"], step["host"]) for step in _steps(story, "undone")) & story.steps
    again = report_of(story, "repaired-again")["done"] if due else []
    assert due - story.placed((step["kind"], step["host"]) for step in again if step["state"] == "done") == set()
