"""The one trial: whichever call fails, all is taken back or the step says what is left; and who may use it."""

from __future__ import annotations

import ast
import base64
import hashlib
import json
import random
from dataclasses import replace
from functools import cache
from importlib.util import resolve_name
from pathlib import Path

import pytest
from ansible.errors import AnsibleConnectionFailure
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.object_edits import Field, ObjectEdit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry, trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.edits import config_revert_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import ROWS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.network import connection_setting_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.packets import packet_path_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pods import network_revert_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.change_lines.line_changes import (
    hunks,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.patch_object import (
    object_change_apply,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.patch_object.object_change_plan import (  # noqa: E501 - the path of a module cannot be wrapped
    _request,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.trial_additions import FURTHER_CORRECTION_KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.trial_goal import Goal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import Criterion

MODULES = {
    "config_revert": config_revert_apply,
    "connection_setting": connection_setting_apply,
    "network_revert": network_revert_apply,
    "object_change": object_change_apply,
    "packet_path": packet_path_apply,
}
# How a call fails, and whether it has taken effect by then.
FAILURES = (("refused", False), *((how, did) for how in ("failed", "silent", "lost", "bug") for did in (False, True)))
OLD = "old\n"


def step_of(kind, count):
    """Return a step that changes `count` things, and the name of each in a message."""
    names = [f"thing{number}" for number in range(1 if kind == "network_revert" else count)]
    ways = [
        {"title": new, "hunks": {name: hunks(OLD, new) for name in names}, "removes": [], "port": "", "diff": []}
        for new in ("new\n", "newer\n")
    ]
    files = {
        "sums": dict.fromkeys(names, hashlib.sha256(OLD.encode()).hexdigest()),
        **{"ways": ways, "suspected": {}, "etcd_manifest": "", "node": {}, "etcd_wal": "", "proof": [], "note": ""},
    }
    edits = (ObjectEdit(f"/api/v1/nodes/{name}", (Field(f"/{name}", OLD, "new"),)) for name in names)
    kernel = [{"host": f"w{n}", "do": ["ip", name], "undo": ["ip", name]} for n, name in enumerate(names)]
    args = {
        "config_revert": {"components": [files]},
        "connection_setting": {"changes": [files]},
        "network_revert": {"path": names[0], "content": "new", "pods": []},
        "object_change": {"master": "m1", "requests": [_request(each) for each in edits], "functions": []},
        "packet_path": {
            "changes": kernel,
            "restarts": [],
            "connections": [],
            "functions": [],
            "notes": [],
            "passing": [],
            "diff": [],
        },
    }
    return planned(kind, args[kind]), names


class Machines:
    """Keeps what the scripts change, and lets the calls with the given numbers fail."""

    def __init__(self, names, helps, failures):
        self.state, self.helps, self.failures, self.calls = dict.fromkeys(names, OLD), helps, failures, 0

    def call(self, effect, is_script=True):
        self.calls += 1
        how, takes_effect = self.failures.get(self.calls, ("", True))
        said = effect() if takes_effect else ""
        if how == "bug":
            raise KeyError("a bug")
        if how == "lost" or (how and not is_script):
            raise AnsibleConnectionFailure("no route")
        return {"refused": "@refused locked no\n", "failed": "@failed no\n", "silent": "\n"}.get(how, said)

    def answers(self, script, args, host):
        assert script == "file_copy" or self.marked()[host] == "open", "the mark comes before the change"
        return self.call(lambda: getattr(self, script)(args))

    def marked(self):
        return {host: do for do, host in self.work.marks}

    def problem(self):
        return self.call(lambda: "" if self.helps else "it still fails", is_script=False)

    def put(self, texts):
        is_new = any(self.state[name] != text for name, text in texts.items())
        self.state.update(texts)
        return "@changed\n" * is_new + "@done\n"

    def file_copy(self, args):
        return f"@value piece {base64.b64encode(self.state[args['path']].encode()).decode()}\n@done\n"

    def change_files(self, args):
        if args["sums"] != [hashlib.sha256(self.state[path].encode()).hexdigest() for path in args["paths"]]:
            return "@refused changed meanwhile\n"
        texts = (base64.b64decode(each[1:]).decode() for each in args["contents_1"])
        return "@value way 1\n" + self.put(dict(zip(args["paths"], texts, strict=True)))

    def network_revert(self, args):
        return self.put({args["path"]: OLD if args["back"] else args["content"]})

    def object_change(self, args):
        test, change = json.loads(args["body"])
        name = test["path"][1:]
        return self.put({name: change["value"]}) if self.state[name] == test["value"] else "@refused changed 422\n"

    def packet_path(self, args):
        return self.put({(args["make"] or args["take_back"]).rpartition("\x1f")[2]: "new" if args["make"] else OLD})


def play(monkeypatch, kind, count, helps, failures):
    """Apply a step as StepBase.do does. Return the machines, the step's result, and whether it has raised."""
    step, names = step_of(kind, count)
    machines, done = Machines(names, helps, failures), StepResult()
    machines.work, criterion = Work(machines.answers), Criterion(machines.problem, seconds=0, goal=Goal())
    for name in ("health_tests_pass", "connections_work", "findings_gone"):
        monkeypatch.setattr(MODULES[kind], name, lambda *about: criterion, raising=False)
    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt())
    monkeypatch.setattr(
        trial, "try_further_correction", lambda work, trials: machines.call(StepResult, is_script=False)
    )
    try:
        for part in MODULES[kind].apply(machines.work, step):
            if (done := done.then(part)).failed:
                break
    except Exception as error:
        done = replace(done, failed=f"raised {error!r}")
    return machines, done


def check(machines, done, most_failures):
    """Assert what holds whichever calls have failed."""
    left = [name for name, text in machines.state.items() if text != OLD]
    assert ("open" in machines.marked().values()) == ("NOT taken back" in done.failed), "the next run goes on"
    if not done.failed:
        assert machines.helps
        assert left == list(machines.state)
    elif left:
        assert done.changed
        assert "NOT taken back" in done.failed
        assert all(name in done.failed.partition("Left: ")[2] for name in left)
        assert done.failed.partition("Left: ")[2].count("; ") < most_failures, "each of the others was taken back"


@pytest.mark.parametrize("helps", [True, False])
@pytest.mark.parametrize("kind", MODULES)
def test_each_call_fails_in_turn(monkeypatch, kind, helps):
    undisturbed, done = play(monkeypatch, kind, 3, helps, {})
    check(undisturbed, done, 0)
    assert ("was taken back, because it did not help" in done.failed) == (not helps)
    for number in range(1, undisturbed.calls + 1):
        for failure in FAILURES:
            machines, done = play(monkeypatch, kind, 3, helps, {number: failure})
            check(machines, done, 1)
            assert done.failed, (number, failure)
            if helps:  # the call that fails is no take-back
                assert set(machines.state.values()) == {OLD}, (number, failure)
                assert "NOT" not in done.failed


@pytest.mark.parametrize("seed", range(10))
def test_several_calls_fail(monkeypatch, seed):
    chance = random.Random(seed)
    for __ in range(60):
        failures = {number: chance.choice(FAILURES) for number in chance.sample(range(1, 14), chance.randint(2, 4))}
        kind, count = chance.choice(sorted(MODULES)), chance.randint(1, 4)
        check(*play(monkeypatch, kind, count, chance.random() < 0.5, failures), len(failures))


def test_three_nodes_are_uncordoned_and_the_first_undo_is_rejected(monkeypatch):
    machines, done = play(monkeypatch, "object_change", 3, False, {6: ("refused", False)})
    assert machines.state == {"thing0": OLD, "thing1": OLD, "thing2": "new"}
    assert done.failed == (
        "object_change: the change was NOT taken back, although it did not help: it still fails. "
        "Left: the change of node/thing2 (no)"
    )


def test_a_refusal_before_any_change_stays_a_refusal(monkeypatch):
    assert "StepRefused" in play(monkeypatch, "packet_path", 2, True, {1: ("refused", False)})[1].failed


@cache
def imports_of(name, path):
    """Return the modules that the file imports, and the names from them."""
    found = []
    for each in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(each, ast.ImportFrom):
            base = resolve_name("." * each.level + (each.module or ""), name.rpartition(".")[0])
            found += [base, *(f"{base}.{alias.name}" for alias in each.names)]
    return found


def imported_by(module):
    """Return the modules of _repair that the module imports, directly or not."""
    top, found, due = Path(registry.__file__).parent, set(), [module]
    while due:
        name = due.pop()
        path = top.joinpath(*name.removeprefix(f"{registry.__package__}.").split(".")).with_suffix(".py")
        if name not in found and name.startswith(registry.__package__) and path.exists():
            found.add(name)
            due += imports_of(name, path)
    return found


def test_no_repair_of_members_data_or_keys_is_on_trial():
    registry.load()
    modules = {name: kind.apply_module().__name__ for name, kind in registry.KINDS.items() if kind.apply}
    on_trial = {kind for kind, module in modules.items() if trial.__name__ in imported_by(module)}
    tested_elsewhere = {"firewall_allow", "runtime_cgroup", "webhook_restore"}
    general_remedies = {"config_correct", "bridge_address", "holder_remove", "manifest_edits", "kubelet_edits"}
    # One table has all lost files, and only those with the consent config.recreate are on trial.
    recreating = {kind for kind in ROWS if "config.recreate" in registry.KINDS[kind].doc}
    assert recreating == {"unit_restore", "runtime_config", "kubelet_config", "kubelet_flags_file"}
    assert on_trial == {*MODULES, *tested_elsewhere, *general_remedies, *ROWS, "trial_close"}
    for kind in (*(on_trial - ROWS.keys()), *recreating, *FURTHER_CORRECTION_KINDS):
        # manifest_edits has the phase etcd because it restarts that component first. Nothing that it takes back decides
        # about members, data or keys: test_dropped_edits.py shows that the edits which name a member or its data are
        # never made, and that the flag for encryption is not on trial.
        if kind != "manifest_edits":
            assert not registry.KINDS[kind].phase.startswith(("etcd", "pki", "apiserver_encryption", "rebuild")), kind
        assert not {"etcd", "pki", "encryption", "certificates", "nodes"} & {*modules[kind].split(".")}
