"""A run is killed during a trial. The next one finds the mark, tests its goal, and keeps or undoes the change."""

from __future__ import annotations

import os
from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.captured import captured, changed
from builders.confined import step
from builders.diagnosed import diagnose
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.health_tests import Proof
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Unfinished
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial, trial_goal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pods import network_revert_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.trial_goal import (
    Goal,
    of_health_tests,
    standing,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import trial_close_apply, trial_end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import (
    FileChange,
    changes_of,
    of_trial,
    undo_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import Criterion, StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

HEALTHY = captured("current", "healthy")
FAILURE = Finding("network.config_wrong", "w1", "critical", "wrong")
CONSENT = "host.trial_take_back"


class Run(Work):
    """A run whose scripts really run, below a directory of the test."""

    def __init__(self, home, run, kind, findings=()):
        super().__init__(None, "w1")
        self.home, self.KIND, self.findings_now = home, kind, lambda: findings
        self.store = SimpleNamespace(run_id=run, node=HEALTHY.node)

    def pipe(self, script, args, limit=0, at="", feed=None):
        words = {key: "\n".join(v) if isinstance(v, list | tuple) else str(v or "") for key, v in args.items()}
        return step(["sh"], self.home, script, self.store.run_id, self.KIND, **words)

    def cluster_known(self):
        return HEALTHY


@pytest.fixture
def file(monkeypatch, tmp_path):
    """Return a CNI file that a run has changed, before it got Ctrl-C."""

    def interrupt():
        raise KeyboardInterrupt

    path = tmp_path / "10-net.conf"
    path.write_text("old")
    criterion = Criterion(interrupt, goal=Goal(findings=(FAILURE.id,)))
    monkeypatch.setattr(network_revert_apply, "health_tests_pass", lambda *about: criterion)
    for module in (trial, trial_end):
        monkeypatch.setattr(module, "wait", lambda seconds, attempt: attempt())
    change = planned("network_revert", {"path": str(path), "content": "new"}, "w1")
    with pytest.raises(KeyboardInterrupt):
        list(network_revert_apply.apply(Run(tmp_path, "run1", "network_revert"), change))
    assert path.read_text() == "new"
    return path


def marks(file):
    return list(file.parent.glob("vault/run1/unfinished-*"))


def next_run(file, *findings, allow=()):
    """Diagnose, plan and apply. Return the lines of the step."""
    found = tuple(Unfinished(str(mark), "run1", mark.name.removeprefix("unfinished-")) for mark in marks(file))
    cluster = replace(changed(HEALTHY, "w1", "host", unfinished=found), allow=frozenset(allow))
    (finding,), _ = diagnose(cluster)
    assert "the test after network_revert of run run1 was interrupted" in finding.summary
    (close,), _ = plan(cluster, (finding,))
    parts = list(trial_close_apply.apply(Run(file.parent, "run2", close.kind, findings), close))
    assert not any(part.failed for part in parts)
    return " ".join(line for part in parts for line in part.lines)


def reboot(mark):
    mark.write_text("another boot\n" + mark.read_text().partition("\n")[2])


@pytest.mark.needs("root")
@pytest.mark.parametrize(("findings", "text"), [((), "new"), ((FAILURE,), "old")])
def test_the_change_stays_only_if_it_has_helped(file, findings, text):
    lines = next_run(file, *findings)
    assert (file.read_text(), marks(file), "was taken back" in lines) == (text, [], text == "old")


@pytest.mark.needs("root")
@pytest.mark.parametrize("meanwhile", [reboot, lambda mark: os.utime(mark, (1, 1)), lambda mark: mark.write_text("\0")])
def test_after_a_reboot_or_much_later_the_operator_decides(file, meanwhile):
    meanwhile(*marks(file))
    with pytest.raises(StepRefused, match=f"To take it back: restore {file}") as refusal:
        next_run(file, FAILURE)
    assert (refusal.value.consent, file.read_text()) == (CONSENT, "new")
    next_run(file, FAILURE, allow=[CONSENT])
    assert (file.read_text(), marks(file)) == ("old", [])


@pytest.mark.needs("root")
def test_a_later_edit_by_the_operator_is_never_overwritten(file):
    file.write_text("the operator's")
    with pytest.raises(StepRefused, match="was changed after this run"):
        next_run(file, FAILURE, allow=[CONSENT])
    next_run(file)
    assert (file.read_text(), marks(file)) == ("the operator's", [])


@pytest.mark.needs("root")
def test_a_change_that_the_operator_has_undone_needs_no_question(file):
    file.write_text("old")
    reboot(*marks(file))
    assert "nothing is left of the change" in next_run(file, FAILURE)


def undone(*rows):
    journal = "\n".join("T\t" + row.replace(" ", "\t", 1) for row in rows)
    files = dict.fromkeys(("/a", "/b"), FileChange("new", "old", "new"))
    return undo_of(changes_of(of_trial(journal, "t2")), files, is_trial=True)


def test_only_the_open_trial_is_undone_even_if_rollback_never_undoes_its_kind():
    undo = undone(
        *("firewall_open@m1 trial t1 open", "firewall_open@m1 firewall helped", "firewall_open@m1 put /a"),
        *("firewall_open@m1 trial t1 stays", "firewall_open@m1 trial t2 open", "firewall_open@m1 firewall untested"),
        *("firewall_open@m2 firewall other", "swap_off@m1 swapoff /swap", "firewall_open@m1 put /b"),
    )
    assert (undo.firewall, undo.back, undo.switches, undo.kept) == (("untested",), ("/b",), (), ())


@pytest.mark.parametrize(("end", "back"), [("back", ("/a",)), ("stays", ())])
def test_a_file_does_not_lose_an_earlier_change_that_has_helped(end, back):
    rows = ("trial t1 open", "backup /a", "put /a", f"trial t1 {end}", "trial t2 open", "put /a")
    undo = undone(*(f"config_revert@m1 {row}" for row in rows))
    assert (undo.back, bool(undo.kept)) == (back, not back)


@pytest.mark.parametrize(
    ("now", "verdict"),
    [
        ({"dns": "works", "write": "works"}, "met"),
        ({"dns": "works", "logs": "fails"}, "met"),  # it failed before, too
        ({"dns": "works", "write": "fails"}, "problem"),
        ({"dns": "fails"}, "problem"),
        ({"dns": "not_tested"}, "untested"),
    ],
)
def test_a_function_that_was_not_tested_neither_keeps_nor_undoes_a_change(monkeypatch, now, verdict):
    before = {"dns": "fails", "logs": "fails", "write": "works"}
    goal = of_health_tests([Proof(name, "w1", state, "") for name, state in before.items()], ["dns"])
    monkeypatch.setattr(trial_goal, "proofs", lambda *of: [Proof(name, "w1", state, "") for name, state in now.items()])
    found = standing(goal, HEALTHY, ())
    assert ("problem" if found.problem else "untested" if found.untested else "met") == verdict


def test_a_connection_counts_only_if_its_host_was_asked(monkeypatch):
    own, unknown = (Goal(connections=((host, "kubelet", "apiserver"),)) for host in ("w1", "gone"))
    assert [bool(standing(goal, HEALTHY, ()).untested) for goal in (own, unknown)] == [False, True]
    failed = SimpleNamespace(host="w1", client="kubelet", server="apiserver")
    monkeypatch.setattr(trial_goal, "doubted_connections", lambda cluster: [failed])
    assert standing(own, HEALTHY, ()).problem == "the connection from kubelet on w1 to apiserver still fails"


def test_a_port_that_is_still_closed_and_a_finding_that_must_be_absent_are_problems(monkeypatch):
    monkeypatch.setattr(trial_goal, "failed_ports", lambda *of: [SimpleNamespace(by="m1", to=SimpleNamespace(port=1))])
    closed, opened = (("m1", "w1", port) for port in "12")
    assert standing(Goal(ports=(closed,)), HEALTHY, ()).problem == "m1 still cannot connect to port 1 of w1"
    assert standing(Goal(ports=(closed, opened)), HEALTHY, ()) == ("", "")
    assert standing(Goal(absent=(FAILURE.code,)), HEALTHY, (FAILURE,)).problem == "wrong"
