"""Copies of admin.conf in home directories: which are listed, whose they are, and what needs consent."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.diagnosed import diagnose
from builders.pki_master import CAS, NOW, USER, Authority, Master

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, Refusal, Step

ROOT = ("0|0|81a4|root|root", "0|0|41c0|root|root")
EVE = (
    "1000|1000|8180|eve|eve",
    "1000|1000|41fd|eve|eve",
    "0|0|41ed|root|root",
)  # as kubeadm's words make it; umask 002
CONSENT = "pki.user_kubeconfig"


@pytest.fixture
def master() -> Master:
    made = Master({name: Authority(name) for name in CAS})
    made.days = {USER: -1}
    return made


def decide(node: Node, *allow: str) -> tuple[dict[str, str], tuple[Step, ...], tuple[Refusal, ...]]:
    cluster = with_consents(Cluster((node,), NOW), allow)
    findings, _ = diagnose(cluster, ["pki"])
    return {f.code: f.repair for f in findings}, *plan(cluster, findings)


def test_a_users_copy_is_refreshed_with_consent_only(master: Master) -> None:
    master.places, master.owners = EVE, {USER: "eve:eve"}
    found, steps, refusals = decide(master.node())
    assert found == {"pki.user_kubeconfig_stale": "kubeconfig_refresh"}
    assert (steps, [r.consent for r in refusals]) == ((), [CONSENT])
    _, steps, refusals = decide(master.node(), CONSENT)
    assert refusals == ()
    (step,) = steps
    (row,) = step.args["copies"]
    assert (step.consent, row.split("|")[::2]) == (CONSENT, ["eve", USER])
    assert len(row.split("|")[1]) == 64


def test_roots_own_does_not_wait_for_that_consent(master: Master) -> None:
    node = master.node()
    assert node.pki is not None
    home = "/home/eve/.kube/config"
    theirs = replace(node.pki.certs[-1], path=home, key_path=home, keeper="eve", owner="eve:eve")
    both = replace(node, pki=replace(node.pki, certs=(*node.pki.certs, theirs)))
    found, steps, refusals = decide(both)
    assert found == {"pki.admin_kubeconfig_stale": "kubeconfig_refresh", "pki.user_kubeconfig_stale": ""}
    assert [[row.split("|")[2] for row in s.args["copies"]] for s in steps] == [[USER]]
    assert refusals == ()
    _, steps, _ = decide(both, CONSENT)
    assert [row.split("|")[2] for row in steps[0].args["copies"]] == [USER, "/home/eve/.kube/config"]
    # The question only comes after root's step was predicted. Its yes must still cover the step that has both copies.
    __, __, (question,) = decide(replace(node, pki=replace(node.pki, certs=(*node.pki.certs[:-1], theirs))))
    assert decide(both, question.bound_consent)[1] == (replace(steps[0], bound_consent=question.bound_consent),)


@pytest.mark.parametrize(
    ("places", "owner", "keeper"),
    [
        (ROOT, "root:root", "root"),
        ((*ROOT, "0|0|a1ff|root|root"), "root:root", "root"),  # a link of root's
        ((*ROOT, "0|0|43ff|root|root"), "root:root", "root"),  # /tmp
        ((*ROOT, "0|0|41ff|root|root"), "root:root", ""),
        ((*ROOT, "0|27|41fd|root|sudo"), "root:root", ""),
        ((*ROOT, "1000|1000|a1ff|eve|eve"), "root:root", ""),  # a link of a user's leads there
        (EVE, "eve:eve", "eve"),
        (EVE, "root:root", ""),  # root's file in a user's directory
        ((*EVE, "1001|1001|41ed|bob|bob"), "eve:eve", ""),
        ((*EVE, "0|100|41fd|root|users"), "eve:eve", ""),
        (("4711|4711|8180|UNKNOWN|UNKNOWN",), "UNKNOWN:UNKNOWN", ""),  # of one who left
        ((), "root:root", ""),  # nobody looked
    ],
)
def test_whose_a_copy_is(master: Master, places: tuple[str, ...], owner: str, keeper: str) -> None:
    master.places, master.owners = places, {USER: owner}
    node = master.node()
    assert node.pki is not None
    assert node.pki.certs[-1].keeper == keeper
    _, steps, refusals = decide(node, CONSENT)
    assert (len(steps), refusals) == (1 if keeper else 0, ())


def test_what_a_user_signed_himself_beside_the_clusters_ca_is_no_copy(master: Master) -> None:
    master.places, master.owners, master.user_from = EVE, {USER: "eve:eve"}, Authority("ca")
    node = master.node()
    assert decide(node, CONSENT) == ({}, (), ())


@pytest.mark.parametrize(("places", "listed"), [(ROOT, True), (EVE, False), ((), False)])
def test_an_empty_file_is_admin_conf_only_where_it_is_roots_own(
    master: Master, places: tuple[str, ...], listed: bool
) -> None:
    master.days, master.states, master.places = {}, {USER: "empty"}, places
    master.owners = {USER: places[0].split("|")[4] + ":x" if places else "root:root"}
    _, steps, _ = decide(master.node(), CONSENT)
    assert [s.args["copies"] for s in steps] == ([[f"root|empty|{USER}"]] if listed else [])


def test_without_a_ca_it_is_unknown_whose_copy_it_is(master: Master) -> None:
    master.states = {"/etc/kubernetes/pki/ca.crt": "missing"}
    node = master.node()
    _, outcomes = diagnose(Cluster((node,), NOW), ["pki"])
    states = {o.code: o.state for o in outcomes}
    assert states["pki.admin_kubeconfig_stale"] == states["pki.user_kubeconfig_stale"] == "could_not_tell"
