"""Nothing changes without a yes, and no consent is given that was not typed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timezone

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import bind, is_covered, parsed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import listed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Choice, Refusal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster as Facts
from kuberevive.commands import UsageError
from kuberevive.dialogue import Terminal, repair
from kuberevive.playbooks import Result

RESTORE = "etcd.snapshot_restore=m1:/my backups/old copy.db"


def refused(consent: str, kind: str = "ours", host: str = "m1", reason: str = "why", **more) -> dict[str, object]:
    """A refusal as report.json has it."""
    refusal = Refusal(kind, host, ("a.b",), reason, consent, **more)
    choices = listed([refusal], Facts((), datetime(2026, 1, 2, tzinfo=timezone.utc)), ("kuberevive recover",))
    return {**to_plain(refusal), "choices": to_plain(choices)}


class Operator(Terminal):
    def __init__(self, *answers: str) -> None:
        super().__init__(1)
        self.answers = list(answers)

    def ask(self, question: str) -> str:
        return self.answers.pop(0)


class Cluster:
    """needs: consents that its plan lacks; later: those that only a run uncovers."""

    def __init__(self, *needs: str, later: Sequence[str] = (), steps: int = 1, kind: str = "ours") -> None:
        self.needs, self.later, self.steps, self.kind = list(needs), later, steps, kind
        self.runs: list[list[str]] = []

    def __call__(self, allow: Sequence[str], *, check: bool = False) -> Result:
        allow = list(allow or ["from.inventory"])
        if not check:
            self.runs.append(allow)
            self.needs += self.later
        restored = any(each.startswith("etcd.quorum_restore") for each in allow)
        lacking = [each for each in self.needs if not (restored and each.startswith("etcd.quorum_restore"))]
        step = {"host": "m1", "title": "repair", "msg": "", "consent": "", "state": "would" if check else "done"}
        report = {
            "refused": [refused(each, self.kind, reason="why\x1b[2J") for each in lacking],
            "done": [step] * self.steps,
        }
        return Result(2 if check else 0, report, [], {"preflight": {"localhost": {"allow": allow}}}, ["ours"])


@pytest.mark.parametrize(
    ("needs", "answers", "given"),
    [
        ((), ["y"], []),
        ((), [""], None),
        ((RESTORE,), ["y", "yes", "y"], [RESTORE]),
        ((RESTORE,), ["", "y"], []),
        ((RESTORE,), ["yes", "n"], None),
        (("host.gone=m2 host.gone=m3",), ["yes", "y"], ["host.gone=m2", "host.gone=m3"]),
        (("etcd.quorum_restore=m1", "etcd.quorum_restore=m2"), ["yes", "y"], ["etcd.quorum_restore=m1"]),
        (("etcd.quorum_restore=m1", "etcd.quorum_restore=m2"), ["no", "yes", "y"], ["etcd.quorum_restore=m2"]),
    ],
)
def test_answers(needs: tuple[str, ...], answers: list[str], given: list[str] | None) -> None:
    cluster, operator = Cluster(*needs), Operator(*answers)
    assert repair(cluster, [], operator).exit_code == (2 if given is None else 0)
    assert cluster.runs == ([] if given is None else [["from.inventory", *given]])
    assert operator.answers == []


def test_a_question_says_what_is_lost(capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    operator = Operator("no", "n")
    monkeypatch.setattr(operator, "_screen", 2)
    repair(Cluster(RESTORE), [], operator)
    said = " ".join(capfd.readouterr().err.split())
    assert "m1: why?[2J" in said
    assert "Loses: all changes to Kubernetes objects since the snapshot" in said


def test_a_consent_that_a_repair_uncovers() -> None:
    cluster = Cluster(later=["addon.missing"])
    repair(cluster, ["a"], Operator("y", "yes", "y"))
    assert cluster.runs == [["a"], ["a", "addon.missing"]]


def test_no_question_about_what_this_playbook_does_not_repair() -> None:
    cluster = Cluster("addon.missing", steps=0, kind="another")
    repair(cluster, [], Operator())
    assert cluster.runs == []


@pytest.mark.parametrize(("answer", "runs"), [("y", 1), ("", 0)])
def test_a_healthy_preview_offers_the_canaries(answer: str, runs: int) -> None:
    previews = []

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        previews.append(check)
        return Result(0, {"done": []})

    repair(run, [], Operator(answer), has_canaries=True)
    assert previews.count(False) == runs


@pytest.mark.parametrize(
    ("finding", "answers", "runs"),
    [
        ({"code": "apiserver.down", "settling": True}, ["y"], 1),
        ({"code": "apiserver.down", "settling": True}, [""], 0),
        ({"code": "workload.down", "settling": False}, ["y"], 1),
        ({"code": "workload.required_down", "settling": False}, ["y"], 1),
        ({"code": "apiserver.down", "settling": False}, [], 0),
    ],
)
def test_a_recovery_offers_to_wait_for_what_is_still_starting(finding, answers: list[str], runs: int) -> None:
    previews, operator = [], Operator(*answers)

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        previews.append(check)
        if check:
            return Result(2, {"state": "broken", "done": [], "findings": [finding]})
        return Result(0, {"state": "healthy", "done": [], "findings": []})

    result = repair(run, [], operator, has_canaries=True)
    assert previews.count(False) == runs
    assert result.exit_code == (0 if runs else 2)
    assert operator.answers == []


@pytest.mark.parametrize(
    ("why", "answers", "waits"),
    [
        ("connect to host m1 port 22: No route to host", ["y"], ["10m"]),
        ("connect to host m1 port 22: Connection refused", [""], []),
        ("root@m1: Permission denied (publickey).", [], []),
    ],
)
def test_a_recovery_offers_to_wait_if_no_machine_has_booted_yet(why: str, answers: list[str], waits: list[str]) -> None:
    asked, operator = [], Operator(*answers)

    def run(allow: Sequence[str], *, check: bool = False, **more: str) -> Result:
        assert check, "this yes allows no change"
        asked.extend(more.values())
        return Result(2, {"done": [], "nodes": [{"reachable": False, "why": why}]})

    repair(run, [], operator, has_canaries=True)
    assert asked == waits
    assert operator.answers == []


def test_no_repair_without_a_report() -> None:
    with pytest.raises(UsageError, match="kuberevive_report_dir"):
        repair(lambda allow, check=False: Result(2, actions={"judge": {}}), [], Operator())


def test_a_question_shows_its_diff_unwrapped(
    capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    diff = ["/etc/a.yaml, line 2:", f"-   a:  {'b ' * 90}\x1b", "+ a: b"]

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        result = Cluster(RESTORE)(allow, check=check)
        result.report["refused"][0]["diff"] = diff
        return result

    operator = Operator("no", "n")
    monkeypatch.setattr(operator, "_screen", 2)
    repair(run, [], operator)
    assert "".join(f"    {line}\n" for line in diff).replace("\x1b", "?") in capfd.readouterr().err


class Changing:
    """Each look finds the next of these states, and then the last again. A state maps hosts to their diffs."""

    def __init__(self, *states: dict[str, str], is_late: bool = False) -> None:
        self.states, self.is_late = list(states), is_late
        self.repaired: list[tuple[str, str]] = []

    def __call__(self, allow: Sequence[str], *, check: bool = False) -> Result:
        state = self.states.pop(0) if len(self.states) > 1 else self.states[0]
        report: dict[str, list[dict[str, object]]] = {"refused": [], "done": []}
        for host, line in () if self.is_late and check else state.items():
            entry = {"kind": "ours", "host": host, "title": "edit", "msg": "", "consent": ""}
            bound = bind("config.revert", "ours", host, [line])
            if (host, line) in self.repaired:
                continue
            if "config.revert" in allow or is_covered(bound, parsed(allow)):
                report["done"].append({**entry, "state": "would" if check else "done"})
                self.repaired += [(host, line)] * (not check)
            else:
                report["refused"].append(refused("config.revert", host=host, bound_consent=bound, diff=(line,)))
        # A run without a step visits no phase. A preview does, if it has a question.
        kinds = ["ours"] if report["done"] or (check and report["refused"]) else []
        return Result(2, report, [], {"preflight": {"localhost": {"allow": list(allow)}}}, kinds)


ONE, BOTH, OTHER = {"w1": "- a"}, {"w1": "- a", "w7": "- a"}, {"w1": "- b"}


@pytest.mark.parametrize(
    ("states", "given", "answers", "repaired"),
    [
        ((BOTH,), [], ["yes", "y"], BOTH),
        ((ONE, ONE, BOTH), [], ["yes", "y", "no"], ONE),
        ((ONE, ONE, BOTH), [], ["yes", "y", "yes", "y"], BOTH),
        ((ONE, ONE, OTHER), [], ["yes", "y", "no"], {}),
        ((ONE, OTHER), [], ["yes", "yes", "y"], OTHER),
        ((ONE, BOTH), [], ["yes", "no", "y"], ONE),
        ((ONE, BOTH), ["config.revert"], ["y"], BOTH),
        (tuple({"w1": f"- {n}"} for n in range(9)), [], ["yes"] * 3, {}),
    ],
)
def test_a_yes_covers_what_was_shown_and_more_is_asked_for_once(states, given, answers, repaired) -> None:
    cluster, operator = Changing(*states), Operator(*answers)
    repair(cluster, given, operator)
    assert (dict(cluster.repaired), operator.answers) == (repaired, [])


@pytest.mark.parametrize(("has_tags", "answers"), [(False, ["y", "yes", "y"]), (True, ["y"])])
def test_what_only_the_canaries_reveal_is_repaired_after_its_consent(has_tags: bool, answers: list[str]) -> None:
    cluster, healthy = Changing(ONE, is_late=True), iter([Result(0, {"done": []})])

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        return next(healthy, None) or cluster(allow, check=check)

    repair(run, [], Operator(*answers), has_canaries=True, has_tags=has_tags)
    assert dict(cluster.repaired) == ({} if has_tags else ONE)


@pytest.mark.parametrize(("state", "runs"), [("done", 2), ("failed", 1)])
def test_an_allowed_step_that_had_no_turn_is_offered_once_more(state: str, runs: int) -> None:
    cluster = Cluster()

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        result = cluster(allow, check=check)
        result.report["steps"] = [{"bound_consent": "kubelet.manifest_missing@m1:0123456789"}]
        result.report["done"][0]["state"] = "would" if check else state
        return result

    repair(run, [], Operator(*["y"] * runs))
    assert len(cluster.runs) == runs


def test_the_word_that_a_node_is_off_is_asked_for_although_its_name_was_given() -> None:
    word = bind("node.is_off=w2", "node_fence", "m1", ["uid"])
    refusal = refused("node.is_off=w2", reason="silent", bound_consent=word)
    cluster = Cluster()

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        result = cluster(allow, check=check)
        result.report["refused"] = [] if is_covered(word, parsed(allow)) else [refusal]
        return result

    repair(run, ["node.is_off=w2"], Operator("yes", "y"))
    assert cluster.runs == [["node.is_off=w2", word]]


def prompted(capfd, monkeypatch, refusals, *answers: str) -> tuple[str, list[str]]:
    """Answer the prompts of these refusals. Return what was printed, and the consents of the run that follows."""
    cluster, operator = Cluster(), Operator(*answers, "y")
    monkeypatch.setattr(operator, "_screen", 2)

    def run(allow: Sequence[str], *, check: bool = False) -> Result:
        result = cluster(allow, check=check)
        result.report["refused"] = refusals
        return result

    repair(run, ["given"], operator)
    assert operator.answers == []
    return " ".join(capfd.readouterr().err.split()), cluster.runs[0][1:]


BACKUP = Choice("restore the backup", consent="backup.restore=20260102T030405Z", playbook="restore-etcd")


@pytest.mark.parametrize(("answers", "is_given"), [(["yes"], True), (["no"], False), (["a", "b", "no"], False)])
def test_a_yes_gives_no_consent_of_an_alternative(capfd, monkeypatch, answers: list[str], is_given: bool) -> None:
    refusal = refused("etcd.quorum_restore=m1", choices=(BACKUP,))
    said, given = prompted(capfd, monkeypatch, [refusal], *answers)
    assert given == ["etcd.quorum_restore=m1"] * is_given
    assert "B: Restore the backup. kuberevive restore-etcd --allow backup.restore=20260102T030405Z C: Do" in said
    assert "For A, type yes." in said


def test_the_prompt_names_the_letter_that_a_yes_stands_for(capfd, monkeypatch) -> None:
    said, _ = prompted(capfd, monkeypatch, [refused("host.gone=m2")], "no")
    assert "A: Make m2 reachable, then run again. B: Continue without m2" in said
    assert "For B, type yes." in said


def test_the_prompt_prints_no_command_that_would_allow_more_than_a_yes(capfd, monkeypatch) -> None:
    bound = bind("config.revert", "ours", "w1", ["- a"])
    said, given = prompted(capfd, monkeypatch, [refused("config.revert", host="w1", bound_consent=bound)], "yes")
    assert given == [bound]
    assert "--allow" not in said


def test_one_prompt_for_several_hosts_shows_what_each_loses_and_each_choice_once(capfd, monkeypatch) -> None:
    def on(host: str) -> dict[str, object]:
        own = Choice("delete", loses=(f"the logs of {host}\x1b[2J",), is_proposed=True, consent="host.delete_files")
        return refused("host.delete_files", host=host, choices=(own,))

    said, _ = prompted(capfd, monkeypatch, [on("w1"), on("w2")], "no")
    assert "A: Delete. Loses: - the logs of w1?[2J - the logs of w2?[2J B: Free space" in said
    assert said.count("Do nothing") == 1
