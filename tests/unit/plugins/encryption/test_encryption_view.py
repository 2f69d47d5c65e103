"""What etcd's records prove: one right configuration (even against the majority), mixed keys, or nothing."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_apiserver, parsed_etcd, parsed_kubelet, parsed_rbac, parsed_runtime
from builders.plans import tried

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.encryption.encryption import (
    proven_config,
    ranges,
    why_restart_loses_keys,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption.encryption import (
    Candidate,
    EncryptionFacts,
    EncryptionProof,
    Key,
    KeyRecords,
    Provider,
    Rule,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import Member, Status
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Node

NOW = datetime(2026, 1, 2, tzinfo=timezone.utc)
PATH = "/data/kubernetes/secrets.conf"
A, B, C = "a" * 64, "b" * 64, "c" * 64
_MEMBERS = tuple(Member(str(i), f"m{i}", (f"https://10.0.0.{i}:2380",)) for i in (1, 2, 3))


def rules(*prints: str, name: str = "key1") -> tuple[Rule, ...]:
    keys = tuple(Key(name, p) for p in prints)
    return (Rule(("secrets",), (Provider("aescbc", keys), Provider("identity"))),)


def master(number: int, reported: tuple[Rule, ...] | None, **changes: Any) -> Node:
    file = FileFact(PATH, "ok", 300, "600", "root:root", mtime=1000)
    facts = (
        EncryptionFacts("/etc/kubernetes/encryption/secrets.conf", file, rules=reported)
        if reported is not None
        else None
    )
    facts = replace(facts, **changes) if facts is not None else None
    api = parsed_apiserver(
        manifest=FileFact("/etc/kubernetes/manifests/kube-apiserver.yaml", "ok"),
        listening=True,
        readyz=200,
        encryption=facts,
        started=2000,
    )
    etcd = parsed_etcd(
        name=f"m{number}",
        status=Status(str(number), "7", 100, 1, "1"),
        linearizable=True,
        members=_MEMBERS,
        listening=True,
        endpoint="https://127.0.0.1:2379",
    )
    return Node(
        f"m{number}",
        ("masters",),
        NOW,
        sections={"apiserver": "ok"},
        apiserver=api,
        etcd=etcd,
        kubelet=parsed_kubelet(running=True),
        runtime=parsed_runtime(socket="/run/containerd.sock"),
    )


def proof(
    opened: dict[str, int], *reported: tuple[Rule, ...], beside: tuple[Rule, ...] = (), **more: Any
) -> EncryptionProof:
    candidates = [Candidate(f"m{i}", PATH, True, r) for i, r in enumerate(reported, 1) if r]
    candidates += [Candidate("m2", f"{PATH}-bkp", False, beside)] if beside else []
    counted = tuple(KeyRecords("secrets", "aescbc", "key1", print_, n) for print_, n in opened.items())
    more.setdefault("seen", ("secrets", "configmaps"))
    return EncryptionProof(NOW, read_at="m1", opened=counted, candidates=tuple(candidates), **more)


def cluster(known: EncryptionProof | None, *reported: tuple[Rule, ...] | None, allow: tuple[str, ...] = ()) -> Cluster:
    nodes = tuple(master(i, r) for i, r in enumerate(reported, 1))
    return Cluster(nodes, NOW, frozenset(allow), encryption=known)


def outcome(seen: Cluster) -> tuple[set[str], dict[str, str], dict[str, str]]:
    """(findings, step or refusal by host, could not tell) of encryption."""
    findings, outcomes = diagnose(seen, ("apiserver",))
    steps, refusals = plan(seen, findings)
    output = {s.host: s.title for s in steps} | {r.host: f"refused: {r.reason}" for r in refusals}
    unknown = {f"{o.code}@{o.host}": o.why for o in outcomes if o.state == "could_not_tell"}
    return {f.id.removeprefix("apiserver.encryption_") for f in findings}, output, unknown


def test_all_alike_and_proven_is_nothing() -> None:
    reported = (rules(A), rules(A), rules(A))
    assert outcome(cluster(proof({A: 40}, *reported), *reported)) == (set(), {}, {})


def test_records_that_were_never_read_are_not_called_readable() -> None:
    assert "apiserver.encryption_records_unreadable@m1" in outcome(cluster(None, rules(A)))[2]
    assert outcome(cluster(None, None)) == (set(), {}, {})


def test_the_differing_one_gets_what_opens_the_records() -> None:
    reported = (rules(A), rules(A), rules(B))
    found, output, unknown = outcome(cluster(proof({A: 40}, *reported), *reported))
    assert (found, unknown) == ({"key_differs@m3"}, {})
    assert "of m1, and restart it" in output["m3"]


@pytest.mark.parametrize(
    ("state", "allow", "is_refused"), [("ok", (), True), ("ok", ("config.revert",), False), ("empty", (), False)]
)
def test_an_invalid_file_with_text_is_only_replaced_with_consent(
    state: str, allow: tuple[str, ...], is_refused: bool
) -> None:
    seen = cluster(proof({A: 40}, rules(A), rules(A)), rules(A), rules(A), allow=allow)
    broken = master(3, (), problem="line 7: invalid YAML", file=FileFact(PATH, state, 300, "600", "root:root"))
    found, output, _ = outcome(replace(seen, nodes=(*seen.nodes, broken)))
    assert found == {"config_invalid@m3"}
    assert output["m3"].startswith("refused" if is_refused else "restore the encryption configuration")


def test_the_majority_is_wrong_where_the_records_say_so() -> None:
    reported = (rules(B), rules(B), rules(A))
    found, output, _ = outcome(cluster(proof({A: 40}, *reported), *reported))
    assert found == {"key_differs@m1", "key_differs@m2"}
    assert all("of m3, and restart it" in output[host] for host in ("m1", "m2"))


def test_a_key_that_is_only_in_a_copy_beside_it() -> None:
    reported = (rules(B), rules(B), rules(B))
    found, output, _ = outcome(cluster(proof({A: 40}, *reported, beside=rules(A)), *reported))
    assert found == {"key_differs@m1", "key_differs@m2", "key_differs@m3"}
    assert all(f"from {PATH}-bkp of m2" in title for title in output.values())


def test_mixed_keys_need_consent_and_explain_themselves_by_the_differing_one() -> None:
    reported = (rules(A), rules(A), rules(B))
    seen = cluster(proof({A: 40, B: 3}, *reported), *reported)
    assert proven_config(seen).mixed
    found, output, _ = outcome(seen)
    assert found == {"key_differs@m3", "mixed_keys@m1"}
    assert "m3" not in output  # nothing is copied over a key that something was written with
    findings, _ = diagnose(seen, ("apiserver",))
    mixed = next(f for f in findings if f.code.endswith("mixed_keys"))
    assert mixed.cause == "apiserver.encryption_key_differs@m3"
    assert any("decrypts 3 records of secrets; found in m3" in line for line in mixed.evidence)


def test_what_is_rewritten_is_rewritten_through_a_master_that_serves() -> None:
    reported = (rules(A), rules(A), rules(B))
    seen = cluster(proof({A: 40, B: 3}, *reported), *reported, allow=("apiserver.encryption_mixed_keys",))

    def peer_of(subject: Cluster) -> str:
        steps, refusals = plan(subject, diagnose(subject, ("apiserver",))[0])
        done = next((s for s in steps if s.kind == "encryption_rewrite"), None)
        return str(done.args["peer"]) if done else next(r.reason for r in refusals if r.kind == "encryption_rewrite")

    assert peer_of(seen) == "m1"
    limited = replace(seen, nodes=(*seen.nodes[:1], *(replace(node, outside=True) for node in seen.nodes[1:])))
    assert "the API servers of all control plane nodes must be restarted, but --limit excludes m2, m3" in peer_of(
        limited
    )
    for number, peer in ((0, "m2"), (1, "m3")):  # one after the other stops to serve
        nodes = list(seen.nodes)
        api = nodes[number].apiserver
        assert api is not None
        nodes[number] = replace(nodes[number], apiserver=replace(api, listening=False))
        seen = replace(seen, nodes=tuple(nodes))
        assert peer_of(seen) == peer
    last = seen.nodes[2]
    not_listening = replace(last.apiserver, listening=False)  # type: ignore[type-var]  # never None here
    seen = replace(seen, nodes=(*seen.nodes[:2], replace(last, apiserver=not_listening)))
    assert "no control plane node has both" in peer_of(seen)


@pytest.mark.parametrize(
    ("known", "why"),
    [
        (None, "not read"),
        (EncryptionProof(NOW, why="m1: etcdserver: request timed out"), "request timed out"),
        (proof({A: 2}, rules(A), rules(A), rules(B)), "known keys decrypt 2 records in etcd, and 3 are needed"),
        (
            proof({A: 40}, rules(A), rules(A), rules(A, B)),
            "each decrypts all records: it is unknown which one is right",
        ),
        (proof({A: 40, C: 3}, rules(A), unread=("m3: no openssl",)), "not all were read: m3: no openssl"),
    ],
)
def test_without_a_proof_nothing_is_copied(known: EncryptionProof | None, why: str) -> None:
    unusual = (
        rules(A, B)
        if known is not None and len(known.candidates) > 2 and known.candidates[2].rules == rules(A, B)
        else rules(B)
    )
    found, output, unknown = outcome(cluster(known, rules(A), rules(A), unusual))
    assert "key_differs@m3" in found
    assert output["m3"].startswith("refused: the right encryption configuration could not be determined")
    assert why in output["m3"]
    looked = known is not None and not known.why
    assert bool(unknown) != looked


def test_a_key_that_was_not_read_may_be_the_one_of_the_closed_records() -> None:
    known = proof({A: 3}, rules(A), closed_count=500, unread=("m2: no openssl", "m3: no openssl"))
    _, output, _ = outcome(cluster(known, rules(A), rules(C), rules(C)))
    assert all("none of the keys that were read decrypts 500 records" in output[host] for host in output)
    unusual = proof({A: 3}, rules(A), rules(A), closed_count=500)
    unusual = replace(unusual, candidates=(*unusual.candidates, Candidate("m3", PATH, True, problem="no")))
    assert (
        "m3: /data/kubernetes/secrets.conf cannot be parsed"
        in proven_config(cluster(unusual, rules(A), rules(A), None)).why
    )


@pytest.mark.parametrize(
    "other", [KeyRecords("secrets", "kms", "vault", "", 9), KeyRecords("secrets", "identity", "", "", 9)]
)
def test_what_a_plugin_encrypts_or_nothing_encrypts_has_to_be_readable_as_well(other: KeyRecords) -> None:
    bare = (Rule(("secrets",), (Provider("aescbc", (Key("key1", A),)),)),)
    reported = (bare, bare, rules(B))
    assert proven_config(cluster(proof({A: 40}, *reported), *reported)).candidate is not None
    found = proven_config(cluster(proof({A: 40}, *reported, others=(other,)), *reported))
    assert found.candidate is None
    assert found.mixed


@pytest.mark.parametrize(
    ("reported", "others", "why"),
    [
        ((rules(A), (*rules(A), *rules(A)), rules(B)), (), "several entries"),
        ((rules(A), rules(A), (Rule(("secrets", "configmaps"), rules(B)[0].providers),)), (), "the same resources"),
        ((rules(A), rules(A), (Rule(("secrets",), (Provider("kms", name="v"), *rules(B)[0].providers)),)), (), "KMS"),
        (
            tuple((Rule(("secrets", "certs.acme"), rules(k)[0].providers),) for k in (A, A, B)),
            (),
            "no records of certs.acme",
        ),
        (
            (rules(A), rules(A), (Rule(("secrets",), rules(B)[0].providers[:1]),)),
            (KeyRecords("secrets", "identity", "", "", 5),),
            "not encrypted",
        ),
    ],
)
def test_what_a_union_would_not_do_justice_to_is_not_merged(
    reported: tuple[tuple[Rule, ...], ...], others: tuple[KeyRecords, ...], why: str
) -> None:
    known = proof({A: 40, B: 3}, *reported, others=others)
    seen = cluster(known, *reported, allow=("apiserver.encryption_mixed_keys",))
    assert proven_config(seen).mixed
    _, refusals = plan(seen, diagnose(seen, ("apiserver",))[0])
    assert [why in r.reason for r in refusals if r.kind == "encryption_rewrite"] == [True]


def test_the_first_master_that_is_reached_speaks_for_all() -> None:
    reported = (rules(A), rules(A), rules(A))
    seen = cluster(proof({A: 40}, *reported, closed=("/registry/secrets/x/y",), closed_count=1), *reported)
    seen = replace(seen, nodes=(replace(seen.nodes[0], reachable=False, apiserver=None), *seen.nodes[1:]))
    findings, _ = diagnose(seen, ("apiserver",))
    assert "apiserver.encryption_records_unreadable@m2" in [f.id for f in findings]


def test_a_name_in_the_records_that_the_configuration_does_not_have_is_no_cover() -> None:
    reported = (rules(A, name="new"), rules(A), rules(A))
    found, _, _ = outcome(cluster(proof({A: 40}, *reported), *reported))
    assert found == {"key_differs@m1"}


def test_two_keys_of_one_name_are_reported_but_not_while_a_rewrite_needs_them() -> None:
    reported = (rules(A, B), rules(A, B))
    known = proof({A: 40}, *reported)
    findings, _ = diagnose(cluster(known, *reported), ("apiserver",))
    assert {(f.id, f.severity) for f in findings} == {
        (f"apiserver.encryption_config_invalid@{host}", "warning") for host in ("m1", "m2")
    }
    ours = replace(known, candidates=tuple(replace(c, union=True) for c in known.candidates))
    findings, _ = diagnose(cluster(ours, *reported), ("apiserver",))
    assert [f.id for f in findings] == ["apiserver.encryption_mixed_keys@m1"]
    assert "has not finished" in findings[0].summary
    half = cluster(replace(ours, candidates=ours.candidates[:1]), rules(A, B), rules(A))
    findings, _ = diagnose(half, ("apiserver",))
    assert [f.id for f in findings] == ["apiserver.encryption_mixed_keys@m1"]


def test_a_resource_that_the_cluster_does_not_have_is_reported() -> None:
    reported = ((Rule(("secrets", "secret"), rules(A)[0].providers),),) * 2
    findings, _ = diagnose(cluster(proof({A: 40}, *reported), *reported), ("apiserver",))
    assert {(f.id, f.severity) for f in findings} == {
        (f"apiserver.encryption_config_invalid@{host}", "info") for host in ("m1", "m2")
    }
    assert "secret should be encrypted, but etcd contains none" in findings[0].summary


def test_records_that_no_key_opens_are_named_and_never_touched() -> None:
    reported = (rules(A), rules(A), rules(A))
    known = proof(
        {A: 40},
        *reported,
        closed=("/registry/secrets/x/y",),
        closed_count=1,
        unparsable=("/registry/secrets/x/z",),
        unparsable_count=1,
    )
    seen = cluster(known, *reported)
    found, output, _ = outcome(seen)
    assert (found, output) == ({"records_unreadable@m1"}, {})
    findings, _ = diagnose(seen, ("apiserver",))
    assert findings[0].evidence == ("/registry/secrets/x/y", "/registry/secrets/x/z (unknown format, or cut off)")


def test_a_file_written_after_the_process_began_is_not_what_it_works_with() -> None:
    known = proof({A: 40}, rules(A), rules(A))
    late = FileFact(PATH, "ok", 300, "600", "root:root", mtime=2010)
    nodes = (master(1, rules(A)), master(2, rules(A), file=late))
    found, output, _ = outcome(Cluster(nodes, NOW, encryption=known))
    assert found == {"config_not_loaded@m2"}
    assert "needs consent" in output["m2"]  # it may have been written with the same content
    consented = Cluster(nodes, NOW, frozenset({"apiserver.encryption_config_not_loaded"}), encryption=known)
    assert "restart it" in outcome(consented)[1]["m2"]
    assert "needs consent" not in outcome(consented)[1]["m2"]
    assert nodes[1].apiserver is not None
    assert nodes[1].apiserver.encryption is not None
    again = replace(nodes[1].apiserver, encryption=replace(nodes[1].apiserver.encryption, reloads=True))
    assert (
        "config_not_loaded@m2"
        not in outcome(Cluster((nodes[0], replace(nodes[1], apiserver=again)), NOW, encryption=known))[0]
    )


@pytest.mark.parametrize("state", ["missing", "empty", "nul"])
def test_a_file_that_is_gone_comes_back_and_check_mode_predicts_it(state: str) -> None:
    known = proof({A: 40}, rules(A), rules(A))
    broken = FileFact(PATH, state, 0, "" if state == "missing" else "600", "" if state == "missing" else "root:root")
    nodes = (master(1, rules(A)), master(2, rules(A)), master(3, (), file=broken))
    seen = Cluster(nodes, NOW, encryption=known)
    findings, _ = diagnose(seen, ("apiserver",))
    steps, _ = plan(seen, findings)
    step = next(s for s in steps if s.host == "m3")
    assert (step.phase, step.args["mode"]) == ("apiserver_encryption", "600")
    after = registry.KINDS[step.kind].after(nodes[2], step.args)
    left, _ = diagnose(Cluster((*nodes[:2], after), NOW, encryption=known), ("apiserver",))
    assert [f.id for f in left if f.host == "m3" and "exposed" not in f.code] == []


def test_only_clusters_with_encryption_have_its_play() -> None:
    findings, outcomes = diagnose(cluster(None, None, None, None), ("apiserver",))
    assert (findings, [o for o in outcomes if o.state == "could_not_tell"]) == ((), [])
    assert order(Diagnosis(findings, (), (), ()))["apiserver_encryption"] == []


def test_where_a_resource_lies_in_etcd() -> None:
    def places(*resources: str, prefix: str = "/registry") -> dict[str, tuple[str, ...]]:
        return ranges((Rule(resources, ()),), prefix)

    assert places("secrets", "deployments.apps") == {
        "secrets": ("/registry/secrets/",),
        "deployments.apps": ("/registry/deployments/",),
    }
    assert places("services", prefix="other/") == {"services": ("/other/services/specs/",)}
    assert places("things.example.com") == {"things.example.com": ("/registry/example.com/things/",)}
    assert places("leases.coordination.k8s.io")["leases.coordination.k8s.io"] == (
        "/registry/leases/",
        "/registry/coordination.k8s.io/leases/",
    )
    assert places("secrets", "*.apps") == {"*.apps": ("/registry/",)}


def test_an_api_server_that_may_have_the_only_copy_of_a_key_is_not_restarted() -> None:
    """The server's file was replaced while it ran, so the key of some records exists only in that process."""
    fresh = FileFact(PATH, "ok", 300, "600", "root:root", mtime=5000)
    lost = replace(master(3, rules(B), file=fresh), rbac=parsed_rbac(source="api", version="1.36.3"))
    nodes = (master(1, rules(A)), master(2, rules(A)), lost)
    closed = proof({A: 40}, rules(A), rules(A), rules(B), closed_count=7)
    for known, refused in ((closed, True), (replace(closed, closed_count=0), False), (None, True)):
        subject = Cluster(nodes, NOW, encryption=known)
        assert ("only this process may still have their key" in why_restart_loses_keys(lost, subject)) is refused
        assert why_restart_loses_keys(nodes[0], subject) == ""
        bootstrap = tried(registry.KINDS["rbac_bootstrap"].plan, lost, subject)
        assert isinstance(bootstrap, registry.Refuse) is refused
        saved = replace(subject, allow=frozenset(("apiserver.encryption_keys_lost",)))
        assert isinstance(tried(registry.KINDS["rbac_bootstrap"].plan, lost, saved), registry.Planned)
    findings, _ = diagnose(Cluster(nodes, NOW, encryption=closed), ("apiserver",))
    steps, refusals = plan(Cluster(nodes, NOW, encryption=closed), findings)
    assert "m3" not in {s.host for s in steps}
    assert any("get secrets -A -o yaml" in r.reason for r in refusals if r.host == "m3")


@pytest.mark.parametrize(
    ("mode", "owner", "found"),
    [
        ("600", "root:root", False),
        ("640", "root:root", True),
        ("600", "ops:root", True),
        ("640", "root:kube-cert", False),
        ("660", "root:kube-cert", True),
        ("644", "root:kube-cert", True),
    ],
)
def test_keys_that_others_than_root_can_read_are_reported(mode: str, owner: str, found: bool) -> None:
    node = master(1, rules(A), file=FileFact(PATH, "ok", 300, mode, owner))
    assert ("apiserver.encryption_config_exposed" in {f.code for f in diagnose(Cluster((node,), NOW))[0]}) is found
