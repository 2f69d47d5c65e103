"""The registries agree: checks, repair kinds, causes, consents, the catalogue, and duplicated defaults."""

from __future__ import annotations

import ast
import random
import re
from collections import Counter
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.check_sources import CODE, modules
from builders.rules import for_each

from ansible_collections.kuberevive.cluster.plugins.plugin_utils import model
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link, possible
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common import checklist
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.node_gates import MAX_SKEW
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.pki.certificates import RENEW_WITHIN
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.pki.lost_keys import TO_NEW, TO_OLD
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.pods.pod_choice import REPLACE_PODS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.progress import FINISH, GO_BACK
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import CONSENTS, STOP_UNIT, TAKE_BACK
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore.restore_choices import (
    OF_DAMAGED,
    UNPROTECTED,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.guards.kubelet_gate.maintenance import (
    END_MAINTENANCE,
    REGISTER,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.holders.holder_remove_plan import _LEFTOVER
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.host import kernel_plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.put_file.put_args import COPY_SECRET
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import title_of
from scenarios.story import all_stories

ROOT = Path(__file__).resolve().parents[3]
PLUGINS = ROOT / "plugins"
_ROW = re.compile(r"^\| `([a-z]+\.[a-z0-9_]+)`(?: \(([cwi](?:/[cwi])*)\))? \|", re.MULTILINE)
_LETTERS = {"critical": "c", "warning": "w", "info": "i"}

registry.load()
engine.load()
CATALOGUE = (ROOT / "docs" / "catalogue.md").read_text(encoding="utf-8")
ROWS = {code: letters or "c" for code, letters in _ROW.findall(CATALOGUE)}
REPAIRS = dict(re.findall(r"^\| `([a-z]+\.[a-z0-9_]+)` .*\| ([^|]*) \|$", CATALOGUE, re.MULTILINE))


def codes() -> set[str]:
    """Every finding that the judge can say."""
    return set(engine.finding_types())


def test_every_code_that_a_check_speaks_of_is_a_finding() -> None:
    spoken = {word for module in modules().values() for word in module.literals if CODE.fullmatch(word)}
    assert spoken - codes() == set()


def test_no_code_is_declared_twice() -> None:
    declared = Counter(code for check in engine.CHECKS for code in check.codes)
    assert [code for code, count in declared.items() if count > 1] == []


def test_the_catalogue_has_every_finding_and_no_other() -> None:
    assert set(ROWS) ^ codes() == set()


@for_each(engine.CHECKS)
def test_the_catalogue_has_the_severities_that_the_check_can_say(check: checklist.Check) -> None:
    output = modules()[check.function.__module__].severities(check.function.__name__)
    assert {_LETTERS[word] for word in output} == set(ROWS[check.code].split("/"))


def test_causes_name_findings_that_exist() -> None:
    causes = {tuple(cause.partition("@")[::2]) for each in engine.causes().values() for cause in each}
    assert {code for code, _ in causes} - codes() == set()
    assert {place for _, place in causes} - {"", "any", "master", "critical", "mount", "probes", "own"} == set()


def test_no_finding_is_its_own_cause_by_way_of_others() -> None:
    """Else two findings would explain each other, and neither were a root cause."""
    # With each code, whether its component fails for a reason of its own: only such a finding is a cause "@own".
    reached = {
        (code, is_own): {
            (cause.partition("@")[0], theirs)
            for cause in possible(causes, is_own=is_own)
            for theirs in (True, cause.endswith("@own"))
        }
        for code, causes in engine.causes().items()
        for is_own in (False, True)
    }
    for _ in range(len(reached).bit_length()):  # each turn doubles the length of the ways
        reached = {code: seen.union(*(reached.get(each, set()) for each in seen)) for code, seen in reached.items()}
    assert {code for code, seen in reached.items() if code in seen} == set()


@pytest.mark.parametrize("seed", range(20))
def test_an_explained_finding_never_hides_a_root(seed: int) -> None:
    """Whatever is found together: each finding is reported once, as a root cause or below one."""
    nodes = (model.Node("m1", ("masters",)), model.Node("m2", ("masters",)), model.Node("w1", ("workers",)))
    possible = [model.Finding(code, node.name, "critical", "") for code in sorted(codes()) for node in nodes]
    found = random.Random(seed).sample(possible, len(possible) // (seed + 1))
    linked = link(tuple(found), model.Cluster(nodes, datetime.now(timezone.utc)), engine.causes())
    shown = [each.id for each in linked if not each.cause]
    assert shown == [each.id for each in linked[: len(shown)]]
    for cause in shown:
        shown += [each.id for each in linked if each.cause == cause]
    assert sorted(shown) == sorted(each.id for each in found)


def test_every_finding_has_a_scenario_or_a_reason_why_not() -> None:
    reasons = yaml.safe_load((ROOT / "tests/scenarios/without_scenario.yml").read_text(encoding="utf-8"))
    excused = {code for each in reasons for code in each["codes"] if each["reason"]}
    played = {code for story in all_stories() for code, _ in story.finds | story.leaves}
    played |= {code for story in all_stories() for case in story.next_boot for code in case.get("finds", ())}
    how = (
        "add lab/faults/CODE.yml and a tests/stories/NAME.yml that finds it, "
        "or a reason to tests/scenarios/without_scenario.yml"
    )
    assert codes() - played - excused == set(), how
    assert excused - (codes() - played) == set(), "remove it from tests/scenarios/without_scenario.yml"


@for_each(registry.KINDS.values())
def test_every_repair_answers_findings_that_exist(kind: registry.StepKind) -> None:
    assert kind.cases
    assert {case.code for case in kind.cases} - codes() == set()


@for_each(registry.KINDS.values())
def test_the_title_of_a_repair_has_no_markup(kind: registry.StepKind) -> None:
    """Messages about an undo show the first line of its documentation."""
    assert not re.search(r"\b[A-Z]\(", title_of(kind.kind))


def test_a_repair_that_the_catalogue_names_answers_that_finding() -> None:
    answers = {(case.code, kind.kind) for kind in registry.KINDS.values() for case in kind.cases}
    named = {(code, name) for code, repair in REPAIRS.items() for name in re.findall("`([a-z_]+)`", repair)}
    assert {(code, name) for code, name in named if name in registry.KINDS} - answers == set()


def test_every_consent_that_a_repair_asks_for_can_be_given_and_every_one_is_asked_for() -> None:
    asked = {case.consent for kind in registry.KINDS.values() for case in kind.cases} - {""}
    asked |= {name for path in (PLUGINS / "plugin_utils").rglob("*.py") for name in _looked_up(path)}
    # Constants that other functions ask for.
    asked |= {REPLACE_PODS, TO_NEW, TO_OLD, OF_DAMAGED, UNPROTECTED, END_MAINTENANCE, REGISTER, COPY_SECRET}
    asked |= {FINISH, GO_BACK}
    asked |= {STOP_UNIT, TAKE_BACK, _LEFTOVER, *(row.consent for row in kernel_plan._ROWS if row.consent)}
    assert asked ^ set(CONSENTS) == set()


def _looked_up(path: Path) -> set[str]:
    """Return the consents that the file names in a Refuse or looks up, as literals or through its constants."""
    tree = ast.parse(path.read_text(encoding="utf-8"))
    constants = {
        target.id: node.value
        for node in tree.body
        if isinstance(node, ast.Assign)
        for target in node.targets
        if isinstance(target, ast.Name)
    }
    given: list[ast.expr] = []
    for node in ast.walk(tree):
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "Refuse":
            given += [*node.args[1:2], *(k.value for k in node.keywords if k.arg == "consent")]
        if isinstance(node, ast.Compare) and isinstance(node.comparators[0], ast.Attribute):
            given += [node.left] if node.comparators[0].attr == "allow" else []
        if isinstance(node, ast.Attribute) and node.attr == "replace":  # a consent that names a host or a run
            word = constants.get(node.value.id) if isinstance(node.value, ast.Name) else None
            given += [word] if isinstance(word, ast.Constant) and re.search("=([A-Z]+)", str(word.value)) else []
    found = [constants.get(v.id) if isinstance(v, ast.Name) else v for v in given]
    return {str(v.value) for v in found if isinstance(v, ast.Constant)}


def test_consents_are_explained() -> None:
    page = (ROOT / "docs" / "consents.md").read_text(encoding="utf-8")
    assert [name for name in CONSENTS if f"`{name}`" not in page] == []


def test_what_a_stopped_unit_does_to_the_cluster_is_asked_by_checks_that_are_vital() -> None:
    vital = {each.code for each in engine.CHECKS if each.vital}
    assert "host.service_disabled" not in vital  # it is about the next boot
    assert {"kubelet.down", "runtime.down"} <= vital
    assert {"etcd.member_unreachable", "apiserver.not_ready", "controllers.lease_stale"} <= vital


def test_what_is_vital_is_covered_only_by_what_is_vital_itself_and_asked_of_the_same_nodes() -> None:
    vital = {each.code: each for each in engine.CHECKS if each.vital}
    for each in engine.CHECKS:
        if each.covered_by:
            assert each.vital, each.code
            assert vital[each.covered_by].on in (each.on, "all"), each.code


def test_the_vital_questions() -> None:
    assert {each.code for each in engine.CHECKS if each.vital} >= {
        "apiserver.not_ready",
        "controllers.lease_stale",
        "etcd.member_unreachable",
        "etcd.quorum_lost",
        "kubelet.client_cert_expired",
        "kubelet.down",
        "node.not_ready",
        "pki.cert_expired",
        "runtime.down",
    }


def test_sections_are_the_layers() -> None:
    assert _options("node_info")["sections"]["choices"] == list(model.LAYERS)


def _options(module: str) -> dict[str, Any]:
    text = (PLUGINS / "modules" / f"{module}.py").read_text(encoding="utf-8")
    options: dict[str, Any] = yaml.safe_load(text.partition('DOCUMENTATION = r"""')[2].partition('"""')[0])["options"]
    return options


# What the code goes by where no role has set it.
DEFAULTS = {"kuberevive_max_clock_skew": MAX_SKEW, "kuberevive_renew_within": RENEW_WITHIN}


@for_each(DEFAULTS)
def test_a_default_of_the_roles_is_that_of_the_code(name: str) -> None:
    reported = {}
    for path in (ROOT / "roles").glob("*/defaults/main.yml"):
        values = yaml.safe_load(path.read_text(encoding="utf-8")) or {}
        reported.update({path.parts[-3]: values[name]} if name in values else {})
    assert reported
    assert set(reported.values()) == {DEFAULTS[name]}, reported


def test_no_other_place_has_a_default_of_a_variable() -> None:
    """`settings.get("kuberevive_x") or 30` is a second source; a name of a constant is the one source."""
    bare = re.compile(r'get\("kuberevive_\w+"(?:, *|\) or )[0-9]')
    found = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in PLUGINS.rglob("*.py")
        for match in bare.finditer(path.read_text(encoding="utf-8"))
    ]
    assert found == []
