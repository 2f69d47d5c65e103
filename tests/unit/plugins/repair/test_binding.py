"""A bound consent covers what its question has shown, on that host. A plain name covers everything, as before."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.situations import refusing
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.precheck import (
    obstacles,
    with_obstacles,
    without_unshown_pods,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.unfinished import with_mark
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.netfilter import without_counters
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import allows_unshown, hunks_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import CONSENTS, OF_THE_HOST
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import (
    Planned,
    Refuse,
    StepKind,
    Undoing,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed, with_consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import typed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Choice, Finding

HEALTHY = captured("current", "healthy")
GROUPS = {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}
REVERT = "config.revert"
PORT = ("/etc/a.yaml, line 2:", "- port: 64433", "+ port: 6443")
FLAG = ("/etc/b.yaml, line 9:", "- --prfiling=false")
RULE = ("w1: nft filter", "- ip saddr 10.244.0.0/16 counter packets 12 bytes 720 drop # handle 5")


def giving(cluster, *consents):
    assert problems(GROUPS, list(consents), "2.18") == []
    return with_consents(cluster, typed("kuberevive_allow", list(consents)))


@pytest.fixture
def decide(monkeypatch):
    """Plan a repair that asks these questions in turn. Return its step or its refusal."""
    registry.load()

    def planned(*questions, given=(), kind="first", host="w1"):
        def asks(node, cluster, findings):
            for each in questions:
                if not set(each.consent.split()) <= cluster.allow:
                    raise each
            return Planned("mend", {"unshown": allows_unshown(cluster, REVERT, kind, host)})

        monkeypatch.setitem(
            registry.KINDS, kind, StepKind(kind, "host", 1, asks, free="asks itself", undo=Undoing("needless"))
        )
        steps, refusals = plan(giving(HEALTHY, *given), (Finding("a.b", host, "critical", "x", repair=kind),))
        return (*steps, *refusals)[0]

    return planned


def diff(*lines):
    return Refuse("this would edit", REVERT, diff=lines, covers=hunks_of(map(without_counters, lines)))


def is_step(decided):
    return hasattr(decided, "args")


@pytest.mark.parametrize(
    ("shown", "then", "where", "is_covered"),
    [
        (PORT, PORT, {}, True),
        ((*PORT, *FLAG), FLAG, {}, True),
        ((*PORT, *FLAG), (*FLAG, *PORT), {}, True),
        (RULE, (RULE[0], RULE[1].replace("12 bytes 720", "90 bytes 5400").replace("e 5", "e 8")), {}, True),
        (("- /var/log/a", "- /var/log/b"), ("- /var/log/a",), {}, True),
        (PORT, PORT, {"host": "m1"}, False),
        (PORT, PORT, {"kind": "second"}, False),
        (PORT, (*PORT, *FLAG), {}, False),
        (PORT, (*PORT[:2], "+ port: 6444"), {}, False),
        (PORT, (*PORT, "- audit: true"), {}, False),
        (PORT, PORT[:2], {}, False),
        ((*PORT, *FLAG), (FLAG[0], *PORT[1:]), {}, False),
        (RULE, (RULE[0], RULE[1].replace("/16", "/8")), {}, False),
        (PORT, (), {}, False),
    ],
)
def test_a_yes_covers_the_diff_that_was_shown(decide, shown, then, where, is_covered):
    question = decide(diff(*shown))
    assert question.consent == REVERT
    answer = decide(diff(*then), given=[question.bound_consent], **where)
    assert is_step(answer) == is_covered
    assert is_step(decide(diff(*then), given=[question.consent], **where))
    assert is_step(decide(diff(*then), given=[question.bound_consent, answer.bound_consent], **where))


@pytest.mark.parametrize(
    ("then", "is_covered"),
    [(["a.b.io", "c.d.io"], True), (["c.d.io"], True), (["a.b.io", "e.f.io"], False), ([], False)],
)
def test_a_yes_covers_what_the_refusal_lists_whatever_its_words(decide, then, is_covered):
    question = decide(Refuse("ignore two webhooks since 03:04", "addon.missing", covers=["a.b.io", "c.d.io"]))
    later = Refuse("in other words", "addon.missing", covers=then)
    assert is_step(decide(later, given=[question.bound_consent])) == is_covered


@pytest.mark.parametrize(("then", "is_covered"), [("add 10.0.0.1 to eth0", True), ("add 10.0.0.1 to eth1", False)])
def test_without_a_list_or_a_diff_a_yes_only_answers_the_same_question(decide, then, is_covered):
    question = decide(Refuse("add 10.0.0.1 to eth0", "addon.missing"))
    assert is_step(decide(Refuse(then, "addon.missing"), given=[question.bound_consent])) == is_covered


def test_each_of_two_questions_has_its_own_answer(decide):
    keys = Refuse("its key may be lost", "apiserver.encryption_keys_lost")
    both = decide(keys, diff(*PORT))
    assert (both.consent, both.diff) == (f"{keys.consent} {REVERT}", PORT)
    for questions in ((keys, diff(*PORT)), (diff(*PORT), keys), (keys,), (diff(*PORT),)):
        assert is_step(decide(*questions, given=[both.bound_consent]))
    assert decide(keys, diff(*FLAG), given=[both.bound_consent]).consent == REVERT


def test_a_repair_that_waits_for_another_has_its_answer_and_no_more(decide):
    given = [decide(diff(*PORT)).bound_consent]
    waiting = decide(diff(*PORT).after("the kubelet cannot start"), given=given, kind="second")
    assert waiting.args == {"unshown": False}
    assert not is_step(decide(diff(*FLAG).after("the kubelet cannot start"), given=given, kind="second"))


def test_a_consent_that_a_step_turned_out_to_need(decide):
    stopped = StepReport.of(decide(), "refused", StepResult(failed="edited by hand", consent=REVERT))
    given = [stopped.bound_consent]
    assert (stopped.consent, decide(given=given).args, decide(given=[REVERT]).args) == (
        REVERT,
        *[{"unshown": True}] * 2,
    )
    assert decide(given=given, host="m1").args == decide(given=given, kind="second").args == {"unshown": False}
    assert not is_step(decide(diff(*PORT), given=given))


def test_a_decision_about_the_cluster_is_not_stranded_by_the_facts_that_it_changes(decide):
    first = decide(
        Refuse("the keys are lost; use mirror pods", "pki.new_keys kubelet.manifest_generated", covers=["pods"])
    )
    assert first.bound_consent.startswith("pki.new_keys kubelet.manifest_generated@w1:")
    assert is_step(
        decide(Refuse("use mirror pods", "kubelet.manifest_generated", covers=["pods"]), given=[first.bound_consent])
    )
    assert is_step(decide(Refuse("follow", "pki.new_keys"), given=[first.bound_consent], kind="second", host="m2"))
    assert not OF_THE_HOST - CONSENTS.keys()


def test_real_repairs_and_their_followers_run_with_what_the_report_gives(tmp_path):
    cluster = refusing()
    diagnosis = diagnosed(cluster)
    report.save(tmp_path, diagnosis, cluster, would=0, done=(), run_id="r")
    refused = json.loads((tmp_path / "report.json").read_text())["refused"]
    plain, bound = (
        diagnosed(giving(cluster, *(each[key] for each in refused))) for key in ("consent", "bound_consent")
    )
    assert {"kubelet_checkpoint", "kubelet_start", "etcd_stale_remove"} <= {each.kind for each in bound.steps}
    assert [replace(each, bound_consent="") for each in bound.steps] == list(plain.steps)
    own = next(each["bound_consent"] for each in refused if each["kind"] == "kubelet_checkpoint")
    assert [each.kind for each in diagnosed(giving(cluster, own)).steps] == ["kubelet_checkpoint", "kubelet_start"]


@pytest.mark.parametrize(
    "names",
    [
        [REVERT, "network.replace_pods"],
        [f"{REVERT}@w1:0123456789.abcdefabcd", "network.replace_pods@w1:0123456789"],
        ["object.change=node/w1", "object.change=configmap/kube-system/coredns@m1:0123456789"],
        ["etcd.snapshot_restore=m1:/my backups/old copy.db", "etcd.snapshot_damaged", "etcd.objects_unprotected"],
        ["etcd.snapshot_restore=m1:/my?backups/a,b/it's@m1:0123456789", "etcd.snapshot_damaged"],
        [],
    ],
)
def test_a_value_of_the_report_is_passed_back_as_it_is(names):
    value, other = " ".join(names), "addon.missing"
    for given in (
        [value, other],
        f"{value},{other}",
        f"{value}, {other}",
        [f"{value} {other}"],
        json.dumps([value, other]),
    ):
        assert typed("kuberevive_allow", given) == [*names, other]
        assert problems(GROUPS, given, "2.18") == []


def test_a_path_with_spaces_is_the_one_that_the_report_writes():
    assert giving(HEALTHY, "etcd.snapshot_restore=m1:/a b.db").allow == {"etcd.snapshot_restore=m1:/a?b.db"}


@pytest.mark.parametrize(
    "given",
    [
        f"{REVERT} netwrk.replace_pods",
        f"{REVERT}@w1",
        f"{REVERT}@w1:012",
        "pki.new_keys@m1:0123456789",
        "a@w1:0123456789",
    ],
)
def test_a_damaged_consent_stops_the_run(given):
    assert "unknown name" in problems(GROUPS, [given], "2.18")[0]


def listing(*pods):
    def answer(script, args, host):
        rows = (
            f"pod namespace=shop&name={name}&uid={name}&kind={kind}&owner=db&account=own&node=w1"
            "&started=1970-01-01T00:00:01Z"
            for kind, name in pods
        )
        return "\n".join(["node name=w1&ready=True", *rows, "@done"]) if pods else "@refused api no answer"

    return Work(answer)


DB = (("StatefulSet", "db-0"), ("StatefulSet", "db-1"), ("DaemonSet", "db-abcde"))


@pytest.mark.parametrize(
    ("then", "is_covered"),
    [
        (DB, True),
        (DB[1:], True),
        ((*DB[:2], ("DaemonSet", "db-fghij")), True),
        ((*DB, ("StatefulSet", "db-2")), False),
        ((), False),
    ],
)
def test_a_yes_covers_the_pods_that_were_listed_and_counted(then, is_covered):
    marked = tuple(with_mark(node, "pods-keys-100") if node.name == "m1" else node for node in HEALTHY.nodes)
    cluster = replace(HEALTHY, nodes=marked)
    first = diagnosed(cluster)
    (question,) = with_obstacles(first, obstacles(listing(*DB), first, cluster)).refusals
    assert question.reason.endswith(". 3 pods will restart")
    cluster = giving(cluster, question.bound_consent)
    diagnosis, __ = without_unshown_pods(listing(*then), diagnosed(cluster), cluster)
    assert [each.consent for each in diagnosis.refusals] == ["addon.replace_pods"] * (not is_covered)
    assert len(diagnosis.steps) == is_covered


def offering(loses, backup="of 14:42", needs=()):
    """A question without a diff, whose losses stand in its proposed choice, beside an alternative."""
    own = Choice("mend", loses=(loses,), needs=needs, is_proposed=True, consent=REVERT)
    return Refuse("why", REVERT, choices=(own, Choice(f"restore the backup {backup}", consent="host.delete_files")))


@pytest.mark.parametrize(
    ("then", "is_covered"),
    [
        (offering("one file"), True),
        (offering("one file", backup="of 15:42"), True),
        (offering("all files"), False),
        (offering("one file", needs=("a machine that is off",)), False),
        (Refuse("why", REVERT), False),
        (Refuse("why", "host.delete_files"), False),
    ],
)
def test_a_yes_covers_what_the_proposed_choice_said_and_no_alternative(decide, then, is_covered):
    asked = decide(offering("one file"))
    assert asked.bound_consent.startswith(f"{REVERT}@w1:")
    assert " " not in asked.bound_consent
    assert is_step(decide(then, given=[asked.bound_consent])) is is_covered
