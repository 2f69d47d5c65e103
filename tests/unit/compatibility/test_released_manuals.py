"""What the manual of a release shows keeps working within its major version. tests/capture_manual.py lists that."""

from __future__ import annotations

import json
import re
import shlex
from pathlib import Path

import pytest
import yaml
from ansible.cli.playbook import PlaybookCLI
from builders.manual_examples import objections
from builders.report_schema import SCHEMA

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.site_checks import definitions
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import CONSENTS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.options import documented_options
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import VARIABLES, wrong
from kuberevive.commands import COMMANDS, overview
from kuberevive.own_options import parser_of
from kuberevive_run import jobs

ROOT = Path(__file__).resolve().parents[3]
MANUALS = sorted(ROOT.glob("tests/fixtures/stored/2.*/manual.yml"))


def text_of(path):
    return (ROOT / path).read_text(encoding="utf-8")


def loaded(path):
    return yaml.load(text_of(path), yaml.CSafeLoader)


@pytest.fixture(scope="module", params=MANUALS, ids=lambda path: path.parent.name)
def manual(request):
    found = loaded(request.param)
    assert all(found.values())
    return found


def test_the_command_accepts_every_call(manual, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "hosts.ini").touch()
    assert {call: found for call in manual["calls"] if (found := objections(shlex.split(call)))} == {}


def test_the_options_exist(manual):
    ansible = PlaybookCLI(["ansible-playbook"])
    ansible.init_parser()
    parsers = (ansible.parser, *map(parser_of, COMMANDS.values()))
    known = {option for parser in parsers for option in parser._option_string_actions}
    assert set(manual["options"]) - known - set(re.findall(r"--[a-z-]+", overview())) == set()


def test_the_playbooks_plugins_and_extras_exist(manual):
    assert [path for path in manual["files"] if not (ROOT / path).exists()] == []


def test_the_tags_exist(manual):
    plays = (play for path in ROOT.glob("playbooks/*.yml") if not path.is_symlink() for play in loaded(path))
    tags = {tag for play in plays for part in (play, *play.get("tasks", ())) for tag in part.get("tags", ())}
    assert set(manual["tags"]) - tags == set()


def test_the_variables_metrics_and_alerts_exist(manual):
    source = text_of("src/kuberevive_run/metrics.py")
    metrics = {f"kuberevive_{name}" for name in re.findall(r'"(\w+)"', source)}
    metrics.update(re.findall(r"kuberevive_\w+", source))
    names = {name for name in manual["variables_and_metrics"] if not definitions.is_checks_variable(name)}
    assert names - VARIABLES.keys() - metrics - {"kuberevive_run"} == set()  # the last is a package
    alerts = re.findall(r"alert: (\w+)", text_of("extras/prometheus/kuberevive.rules.yml"))
    assert set(manual["alerts"]) - set(alerts) == set()


def test_the_consents_and_finding_codes_exist(manual):
    assert set(manual["consents"]) - CONSENTS.keys() == set()
    assert set(manual["finding_codes"]) - engine.finding_types().keys() == set()


def test_the_modules_have_their_options_and_choices(manual):
    lost = []
    for module, shown in manual["modules"].items():
        options = documented_options(module)
        choices = {f"{name}={choice}" for name, option in options.items() for choice in option.get("choices", ())}
        lost += [f"{module}: {name}" for name in set(shown) - options.keys() - choices]
    assert lost == []


def test_the_roles_have_their_entry_points_and_variables(manual):
    lost = []
    for role, entry_points in manual["entry_points"].items():
        specs = loaded(f"roles/{role}/meta/argument_specs.yml")["argument_specs"]
        for name, variables in entry_points.items():
            assert (ROOT / f"roles/{role}/tasks/{name}.yml").exists()
            options = specs.get(name, {}).get("options") or ()
            lost += [f"{role}, {name}: {variable}" for variable in variables if variable not in options]
    assert lost == []


def fields_within(part, schema):
    """Yield the names of all fields of this part of the schema, at any depth."""
    if isinstance(part, dict):
        yield from part.get("properties", ())
        referred = [schema["$defs"][part["$ref"].rpartition("/")[2]]] if "$ref" in part else []
        part = [*part.values(), *referred]
    for inner in part if isinstance(part, list) else ():
        yield from fields_within(inner, schema)


def test_the_report_has_its_fields(manual):
    schema = json.loads(SCHEMA.read_text(encoding="utf-8"))
    lost = {
        name: set(inner) - set(fields_within(schema["properties"][name], schema))
        for name, inner in manual["report_fields"].items()
    }
    assert {name: inner for name, inner in lost.items() if inner} == {}


def test_the_examples_of_settings_are_accepted(manual):
    for settings in manual["settings"]:
        assert list(filter(None, (wrong(name, value) for name, value in settings.items()))) == []
        checks = {name: value for name, value in settings.items() if definitions.is_checks_variable(name)}
        assert definitions.read_checks(checks)[1] == []


def test_the_example_of_a_job_is_accepted(manual, tmp_path):
    (defaults,) = filter(None, (settings.get("scheduled_renewal_defaults") for settings in manual["settings"]))
    path = tmp_path / "jobs.yml"
    path.write_text(
        yaml.safe_dump({"defaults": defaults, "jobs": {"renew": {"playbook": "kuberevive.cluster.diagnose"}}})
    )
    assert jobs.parse(jobs.read(path), path, "renew")[1].notify is not None
