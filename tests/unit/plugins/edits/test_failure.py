"""The table of failures, and the lines that a message is tied to."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import (
    Rule,
    first_of,
    match,
    rules,
    search,
    table,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.failure import failure_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.failure_conditions import EXAMINATIONS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.holders.claims import claim_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.logs.errors import read_error
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, PathState, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding

TOKENS = "/etc/kubernetes/tokens.csv"


@pytest.mark.parametrize("rule", rules(), ids=lambda rule: rule.name)
def test_a_sample_is_matched_by_its_own_rule(rule: Rule) -> None:
    found = match(rule.sample)
    assert found is not None
    assert found.rule is rule
    assert rule.check in EXAMINATIONS


@pytest.mark.parametrize("name", [name for name, row in table().items() if row.pattern])
def test_each_row_finds_its_sample_and_not_every_line(name: str) -> None:
    assert search(table()[name].sample.replace("\\", ""), name)
    assert not search("Started kubelet", name)


@pytest.mark.parametrize("row", [row for row in table().values() if row.kind], ids=lambda row: row.name)
def test_a_row_with_a_kind_takes_effect(row: Rule) -> None:
    assert first_of(row.sample, row.kind).rule is row
    if row.kind.startswith("taken_"):
        claim = claim_in("etcd", row.sample, "/var/lib/etcd/member/snap/db")
        assert claim is not None
        assert f"taken_{claim.type}" == row.kind
    elif row.kind not in ("node", "volume", "addon", "addon_host", "server"):
        error = read_error(row.sample)
        assert (getattr(error, "why", type(error).__name__.lower()) if error else "harmless") == row.kind


@pytest.mark.parametrize(
    ("run", "rule"),
    [
        (Run(code=137, reason="OOMKilled"), "out_of_memory"),
        (Run(signal="KILL"), "out_of_memory"),
        (Run(signal="KILL", reason="timeout"), None),
        (Run(signal="SEGV"), None),
        (Run(code=1, reason="control"), "unit_command_failed"),
        (Run(code=0), "probe_fails"),
        (Run(code=203, reason="EXEC"), None),
    ],
)
def test_the_end_of_a_silent_run_chooses_the_rule(run: Run, rule: str | None) -> None:
    cluster = captured("current", "healthy")
    now = cluster.node("m1").apiserver.now
    ending = Ending((replace(run, began=now - 1, ended=now),) * 2)
    down = changed(cluster, "m1", "apiserver", listening=False, started=0, ending=ending)
    assert failure_of(down, down.node("m1"), "kube-apiserver").rule is (table()[rule] if rule else None)


def _first(message: str, file_changed: int = -100) -> Finding:
    cluster = captured("current", "healthy")
    api = cluster.node("m1").apiserver
    text = api.manifest.content.replace("- kube-apiserver\n", f"- kube-apiserver\n    - --token-auth-file={TOKENS}\n")
    run = Run((f'"command failed" err="{message}"',), api.now - 1, api.now, 1)
    ending = Ending((run,), {TOKENS: PathState(api.now + file_changed, "-rw-------")})
    manifest = replace(api.manifest, content=text)
    down = changed(cluster, "m1", "apiserver", listening=False, started=0, manifest=manifest, ending=ending)
    return diagnosed(down).findings[0]


def test_a_file_in_no_volume_is_named_with_its_flag_and_line() -> None:
    found = _first(f"open {TOKENS}: no such file or directory")
    assert found.summary.startswith("kube-apiserver exits: --token-auth-file (line ")
    assert found.summary.endswith("names a file that is on the host, but in none of the pod's volumes")
    assert not found.settling


def test_a_message_without_a_rule_is_the_headline_and_has_its_place() -> None:
    message = f"token file '{TOKENS}' must have at least 3 columns"
    assert _first(message).summary.startswith(f"kube-apiserver exits: {message}; see --token-auth-file (line ")


def test_a_message_from_before_its_file_changed_does_not_count() -> None:
    found = _first(f"open {TOKENS}: no such file or directory", file_changed=5)
    assert (found.summary.startswith("kube-apiserver does not answer"), found.settling) == (True, True)


def test_copied_certificates_are_the_first_finding() -> None:
    cluster = captured("current", "healthy")
    for host in ("m2", "m3"):
        cluster = changed(cluster, host, "pki", certs=cluster.node("m1").pki.certs)
    first = diagnosed(cluster).findings[0]
    assert (first.severity, first.summary) == ("critical", "m2 and m3 have the certificates of m1")


def _etcd_with(flag: str, message: str = "") -> Cluster:
    cluster = captured("current", "healthy")
    etcd, now = cluster.node("m1").etcd, cluster.node("m1").apiserver.now
    manifest = replace(etcd.manifest, content=etcd.manifest.content.replace("--listen-client-urls", flag))
    ending = Ending((Run((message,), now - 1, now, 2),) if message else ())
    unasked = {"asked_with": "", "endpoint": "", "status": None, "linearizable": None, "listening": None}
    return changed(cluster, "m1", "etcd", manifest=manifest, ending=ending, **unasked)


def test_etcd_that_rejects_its_misspelt_address_is_reported_without_a_query() -> None:
    first = diagnosed(_etcd_with("--listen-clent-urls", "flag provided but not defined: -listen-clent-urls")).findings[
        0
    ]
    assert first.id == "etcd.member_unreachable@m1"
    assert first.summary.startswith("etcd exits: --listen-clent-urls (line ")


def test_curl_is_not_blamed_if_etcd_has_no_address() -> None:
    why = [each.why for each in diagnosed(_etcd_with("--log-level")).unknown if each.code == "etcd.member_unreachable"]
    assert why == ["its manifest has no --listen-client-urls, at which the member could be queried"]
