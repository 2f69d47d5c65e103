"""What must stand beside what: a repair its script or its parts and its module, a default its specification."""

from __future__ import annotations

import ast
import importlib
import inspect
import re
import subprocess
import sys
from collections import Counter
from functools import cache
from graphlib import TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

import pytest
import yaml
from builders.rules import for_each
from builders.sh_files import OF_READS, OF_STEPS, sh_file

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import OF_NEXT_BOOT
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import needs, with_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS

ROOT = Path(__file__).resolve().parents[3]
COLLECTION = ROOT / "collections" / "ansible_collections" / "kuberevive" / "cluster"
PLUGIN_UTILS = ROOT / "plugins" / "plugin_utils"
ROLES = sorted(path.name for path in (ROOT / "roles").iterdir() if path.is_dir())

registry.load()
KINDS = sorted(registry.KINDS)
# As data flows: facts are read, put together, diagnosed, planned, done. No stage imports a later one.
STAGES = (
    *("__init__", "_typed", "_sh", "codec", "_inspect", "model", "_diagnose", "_backup", "_salvage", "_transport"),
    *("_repair", "_run", "_report", "_actions", "_procedures"),
)
# The folders of _diagnose. Each imports only those before it; the files at its top may import all.
SUBJECTS = (
    *("common", "views", "edits", "workloads", "scheduling", "host", "health_tests", "controllers", "logs"),
    *("apiserver", "applications", "experiments"),
    *("pki", "kubelet", "runtime", "network", "etcd", "encryption", "upgrade", "addons", "pods", "volumes", "fencing"),
    *("settings", "holders", "nodes", "packets", "paths", "rbac", "comparisons", "progress", "boot", "cold"),
)
# The folders of _repair. Each imports only those before it, and the files at its top, which import no folder.
BELOW_SUBJECTS = ("prompts", "files", "transfer", "clients", "guards", "primitives")
REPAIR_SUBJECTS = (
    *("edits", "host", "runtime", "rbac", "apiserver", "controllers", "encryption", "etcd", "pki", "kubelet", "pods"),
    *(
        "volumes",
        "network",
        "packets",
        "addons",
        "fencing",
        "nodes",
        "upgrade",
        "lost_files",
        "comparisons",
        "progress",
        "holders",
    ),
    *("boot", "undo"),
)
REPAIR_FOLDERS = (*BELOW_SUBJECTS, *REPAIR_SUBJECTS, "planner")
ACTIONS = sorted((ROOT / "plugins" / "action").glob("*.py"))


@pytest.mark.parametrize("name", ["galaxy.yml", "meta", "playbooks", "plugins", "roles"])
def test_the_collection_is_the_repository(name: str) -> None:
    link = COLLECTION / name
    assert link.is_symlink()
    assert link.resolve() == ROOT / name


def test_the_collection_holds_nothing_else() -> None:
    assert sorted(path.name for path in COLLECTION.iterdir()) == ["galaxy.yml", "meta", "playbooks", "plugins", "roles"]


@for_each(sorted((ROOT / "playbooks").glob("*_*.yml")))
def test_a_playbook_of_two_words_has_its_hyphenated_name(path: Path) -> None:
    hyphenated = path.with_name(path.name.replace("_", "-"))
    assert hyphenated.is_symlink()
    assert hyphenated.resolve() == path


@pytest.mark.parametrize("name", ["diagnose.yml", "recover-power-loss.yml"])
def test_the_two_commands_work_from_the_root(name: str) -> None:
    assert (ROOT / name).is_symlink()
    assert (ROOT / name).resolve().parent == ROOT / "playbooks"


@for_each(sorted((ROOT / "playbooks").glob("*.yml")))
def test_playbooks_hold_roles_only(path: Path) -> None:
    for play in yaml.safe_load(path.read_text(encoding="utf-8")):
        assert play["name"]
        shared = play.get("ansible.builtin.import_playbook", "kuberevive.cluster.plan")
        assert (ROOT / "playbooks" / f"{shared.removeprefix('kuberevive.cluster.')}.yml").is_file()
        for task in play.get("tasks", []):
            phrase = set(task) - {"name", "vars", "when", "tags"}
            assert phrase in ({"ansible.builtin.import_role"}, {"ansible.builtin.meta"}), task


@for_each(sorted((ROOT / "playbooks").glob("*_*.yml")))
def test_lost_members_of_etcd_are_held_before_anything_could_start_them(path: Path) -> None:
    hosts = [play.get("hosts", "") for play in yaml.safe_load(path.read_text(encoding="utf-8"))]
    starting = [
        n for n, each in enumerate(hosts) if any(f"groups['kr_{p}']" in each for p in ("pki", "kubelet", "etcd"))
    ]
    # The end of a shutdown starts nothing, and a rebuild holds its own member.
    first = next((each for each in hosts[1:] if "kr_shutdown" not in each and "kr_rebuild" not in each), "")
    restarts_nothing = path.stem == "repair_reboot"  # its plans refuse to enable a kubelet beside a lost member
    assert not starting or restarts_nothing or "groups['kr_etcd_hold']" in first


def test_repair_reboot_visits_the_phase_of_each_repair_that_it_may_plan() -> None:
    registry.load()
    phases = {registry.KINDS[kind].phase for kind in registry.WITHOUT_RESTART}
    assert set(OF_NEXT_BOOT) == phases


@for_each(ROLES)
def test_defaults_are_the_specification(role: str) -> None:
    defaults_file = ROOT / "roles" / role / "defaults" / "main.yml"
    specification = yaml.safe_load((ROOT / "roles" / role / "meta" / "argument_specs.yml").read_text(encoding="utf-8"))
    defaults = (yaml.safe_load(defaults_file.read_text(encoding="utf-8")) if defaults_file.exists() else None) or {}
    entries = specification["argument_specs"].values()
    options = [item for entry in entries for item in (entry.get("options") or {}).items()]
    assert {name: option["default"] for name, option in options if "default" in option} == defaults


@for_each(ROLES)
def test_a_role_is_whole(role: str) -> None:
    for name in ("README.md", "meta/main.yml", "meta/argument_specs.yml", "tasks/main.yml"):
        assert (ROOT / "roles" / role / name).is_file(), name


@for_each(LAYERS)
def test_a_layer_is_whole(layer: str) -> None:
    for stage, end in (("_inspect", ".sh"), ("_inspect", ".py"), ("_diagnose", "_checks.py")):
        assert (PLUGIN_UTILS / stage / layer / f"{layer}{end}").is_file()
    assert list((PLUGIN_UTILS / "_repair" / layer).glob("*_plan.py"))
    assert layer in ROLES


@for_each(KINDS)
def test_a_repair_has_its_scripts_or_its_parts_and_its_documentation(name: str) -> None:
    kind = registry.KINDS[name]
    assert kind.doc
    assert [script for script in kind.scripts.split() if not sh_file(script).is_file()] == []
    assert bool(kind.apply) is not bool(kind.scripts)


def test_the_kinds_name_exactly_the_apply_files():
    assert {kind.apply for kind in registry.KINDS.values() if kind.apply} == set(registry.modules("apply"))


def test_the_repair_of_a_finding_does_not_depend_on_the_order_of_imports():
    kinds = registry.KINDS.values()
    places = Counter((code, kind.phase, kind.order) for kind in kinds for code in {case.code for case in kind.cases})
    assert [place for place, count in places.items() if count > 1] == []


@for_each(sorted(path for top in ("_repair", "_actions", "_procedures") for path in (PLUGIN_UTILS / top).rglob("*.py")))
def test_the_sh_that_a_part_names_is_there(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    scripts = {word for quoted in re.findall(r'"([^"]*\.sh)"', text) for word in quoted.split() if "{" not in word}
    assert [script for script in scripts if not sh_file(script).is_file()] == []


TESTS = "\n".join(
    path.read_text(encoding="utf-8")
    for folder in ("unit", "builders")
    for path in sorted((ROOT / "tests" / folder).rglob("*.py"))
)


@for_each(OF_STEPS)
def test_the_sh_of_a_repair_is_run_by_a_test(path: Path) -> None:
    """A test names it, or a script that needs it, in a string or as the kind of a Host's step."""
    users = (user for user in OF_STEPS if path.name in with_needs(user.name))
    assert any(re.search(rf'"([^"\n]* )?{user.name}[ "]|\.run\("{user.stem}"', TESTS) for user in (path, *users))


@for_each(ACTIONS)
def test_an_action_has_its_documentation(path: Path) -> None:
    text = (ROOT / "plugins" / "modules" / path.name).read_text(encoding="utf-8")
    for word in ("DOCUMENTATION", "EXAMPLES", "RETURN"):
        assert f"\n{word} = r" in text
    documentation = text.partition('DOCUMENTATION = r"""')[2].partition('"""')[0]
    assert yaml.safe_load(documentation)["module"] == path.stem


@cache
def imports():
    """Map each module of plugin_utils to the modules and names that it imports from there."""
    found = {}
    for path in PLUGIN_UTILS.rglob("*.py"):
        parts = path.relative_to(PLUGIN_UTILS).with_suffix("").parts
        names = found[".".join(parts)] = set()
        for line in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(line, ast.ImportFrom) and line.level:
                module = resolve_name("." * line.level + (line.module or ""), ".".join(("top", *parts[:-1])))
                names |= {name[4:] for each in line.names for name in (module, f"{module}.{each.name}")} - {""}
    return found


def test_plugins_use_relative_imports():
    texts = {path: path.read_text(encoding="utf-8") for path in (ROOT / "plugins").rglob("*.py")}
    assert [path for path, text in texts.items() if re.search(r"(from|import) ansible_collections", text)] == []


def test_a_stage_knows_only_those_before_it():
    def rank(name):
        return STAGES.index(name.partition(".")[0])

    assert [(own, name) for own, names in imports().items() for name in names if rank(name) > rank(own)] == []


def test_a_subject_knows_only_those_before_it():
    def rank(name):
        subject = name.split(".")[1]
        return SUBJECTS.index(subject) if (PLUGIN_UTILS / "_diagnose" / subject).is_dir() else len(SUBJECTS)

    arrows = [(own, name) for own, names in imports().items() for name in names if name.startswith("_diagnose.")]
    assert [(own, name) for own, name in arrows if own.startswith("_diagnose.") and rank(name) > rank(own)] == []


def repair_rank(name):
    """Return the place in REPAIR_FOLDERS of a file or folder directly below _repair. The files come first."""
    return REPAIR_FOLDERS.index(name) if (PLUGIN_UTILS / "_repair" / name).is_dir() else -1


def test_a_folder_of_repairs_knows_only_those_before_it():
    arrows = [(own, name) for own, names in imports().items() for name in names if name.startswith("_repair.")]
    assert [
        (own, name)
        for own, name in arrows
        if own.startswith("_repair.") and repair_rank(name.split(".")[1]) > repair_rank(own.split(".")[1])
    ] == []


@for_each(OF_STEPS)
def test_a_script_needs_only_those_of_the_folders_before_it(path):
    def rank(script):
        stage, below, *_ = script.resolve().relative_to(PLUGIN_UTILS).parts
        return STAGES.index(stage), repair_rank(below) if stage == "_repair" else 0

    assert [name for name in needs(path.name) if rank(sh_file(name)) > rank(path)] == []


@for_each(OF_READS)
def test_a_script_of_the_inspection_records_no_change(path):
    assert re.findall(r"\bkr_(?:did|backup|put|move_away)\b", read_script(path)) == []


def test_no_plan_is_the_library_of_another():
    """Nothing imports a *_plan.py or an *_apply.py, except that an apply file imports the plan that names it."""

    def is_own_plan(importer, imported):
        text = (PLUGIN_UTILS / f"{imported.replace('.', '/')}.py").read_text(encoding="utf-8")
        return f'apply="{importer.rpartition(".")[2]}.py"' in text

    halves = {name for name in imports() if name.endswith(("_plan", "_apply"))}
    assert [
        (own, name) for own, names in imports().items() for name in names & halves if not is_own_plan(own, name)
    ] == []


def test_a_repair_knows_findings_and_their_meaning_but_no_check():
    used = {name for own, names in imports().items() if own.startswith("_repair.") for name in names}
    assert [
        name for name in used if name.endswith("_checks") or name in ("_diagnose.engine", "_diagnose.common.checklist")
    ] == []


def test_all_checks_and_plans_are_loaded_without_ansible():
    code = f"import sys, {engine.__name__} as e, {registry.__name__} as r; e.load(); r.load(); print(*sys.modules)"
    loaded = subprocess.check_output([sys.executable, "-c", code], cwd=ROOT / "collections", text=True).split()
    assert "ansible" not in loaded
    registering = [
        ".".join(path.relative_to(ROOT).with_suffix("").parts)
        for path in PLUGIN_UTILS.rglob("*.py")
        if re.search(r"^(@check\(|StepKind\b|WhileStopped\b)", path.read_text(encoding="utf-8"), re.MULTILINE)
    ]
    assert [name for name in registering if f"ansible_collections.kuberevive.cluster.{name}" not in loaded] == []


def test_no_import_leads_back_to_its_file():
    order = list(TopologicalSorter(imports()).static_order())  # its error names the circle
    assert order.index("model") < order.index("_repair.registry") < order.index("_repair.planner.plan")


def test_no_two_test_files_of_one_run_have_the_same_name():
    """pytest would refuse the second. tests/unit/lab is a package, so its files may repeat a name."""
    paths = [path for folder in ("unit", "inputs", "replay") for path in (ROOT / "tests" / folder).rglob("test_*.py")]
    names = Counter(path.name for path in paths if path.parent.name != "lab")
    assert [name for name, count in names.items() if count > 1] == []


@for_each(ROLES)
def test_a_role_has_a_molecule_scenario_that_applies_it(role):
    (play,) = yaml.safe_load((ROOT / "molecule" / role / "converge.yml").read_text(encoding="utf-8"))
    assert play["roles"] == [f"kuberevive.cluster.{role}"]
    readme = (ROOT / "roles" / role / "README.md").read_text(encoding="utf-8")
    if shown := re.search(r"^## Use it alone\n.*?^```yaml\n(.*?)^```", readme, re.MULTILINE | re.DOTALL):
        assert yaml.safe_load(shown[1])[0].items() <= play.items()


def test_no_two_sh_files_have_the_same_name():
    assert sorted(path.resolve() for path in script_paths().values()) == sorted(PLUGIN_UTILS.rglob("*.sh"))


@pytest.mark.parametrize("top", [PLUGIN_UTILS, ROOT / "tests" / "unit"], ids=lambda path: path.name)
def test_no_folder_is_a_heap(top):
    files = Counter(path.parent for path in top.rglob("[a-z]*.*") if path.suffix != ".pyc")
    assert {folder: count for folder, count in files.items() if count > 25} == {}


@for_each(sorted((ROOT / "plugins" / "filter").glob("*.py")))
def test_a_filter_has_its_documentation(path: Path) -> None:
    reported = yaml.safe_load(path.with_suffix(".yml").read_text(encoding="utf-8"))
    assert set(reported) == {"DOCUMENTATION", "EXAMPLES", "RETURN"}
    assert reported["DOCUMENTATION"]["name"] == path.stem
    assert f"kuberevive.cluster.{path.stem}" in reported["EXAMPLES"]
    module = importlib.import_module(f"ansible_collections.kuberevive.cluster.plugins.filter.{path.stem}")
    assert module.FilterModule().filters() == {path.stem: getattr(module, path.stem)}
    _, *parameters = inspect.signature(getattr(module, path.stem)).parameters.values()
    options = {name: option.get("default") for name, option in reported["DOCUMENTATION"]["options"].items()}
    assert options == {"_input": None, **{each.name: each.default for each in parameters}}


def test_no_task_ignores_errors() -> None:
    for folder in ("roles", "playbooks", "molecule"):
        for path in (ROOT / folder).rglob("*.yml"):
            assert "ignore_errors" not in path.read_text(encoding="utf-8"), path
