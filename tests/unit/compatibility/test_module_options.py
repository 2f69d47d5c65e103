"""Every module rejects what its documentation does not have, before it does anything."""

from __future__ import annotations

import importlib
import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleActionFail
from builders.rules import for_each

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.options import check_options, documented_options

PLUGINS = Path(__file__).resolve().parents[3] / "plugins"
MODULES = sorted(path.stem for path in (PLUGINS / "modules").glob("*.py"))


def run(module: str, **args: Any) -> None:
    """As a task without a connection or a run: whatever else it tried would raise another error."""
    name = module if (PLUGINS / "action" / f"{module}.py").exists() else "step"
    kind = importlib.import_module(f"ansible_collections.kuberevive.cluster.plugins.action.{name}").ActionModule
    action = kind.__new__(kind)
    action._task = SimpleNamespace(action=f"kuberevive.cluster.{module}", args=args)
    action.run(task_vars={})


@for_each(MODULES)
def test_an_unknown_option_is_rejected(module: str) -> None:
    planned = {"step": {"kind": module}} if "step" in documented_options(module) else {}
    for beside in ({}, planned):
        with pytest.raises(AnsibleActionFail, match=f"{module} has no option nonsense[; ]"):
            run(module, nonsense=1, **beside)


@for_each(sorted((PLUGINS / "action").glob("*.py")))
def test_the_options_that_an_action_reads_are_documented(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    read = set(re.findall(r'(?:_task\.args|(?<![.\w])args(?=\.get))(?:\.get\(|\[)"(\w+)"', text))
    assert read - set(documented_options(path.stem)) == set()


@pytest.mark.parametrize(
    ("module", "given", "sentence"),
    [
        ("certs_renew", {"whithin": "60d"}, "no option whithin (did you mean within?); the options are all, allow, "),
        ("judge", {"show": "plans"}, "show must be one of nothing, plan, diagnosis, end, not 'plans'"),
        ("node_info", {"sections": ["host", "ectd"]}, "not 'ectd'"),
        ("node_info", {"sections": "host,ectd"}, "not 'ectd'"),
        ("evidence", {}, "the option directory is required"),
        ("evidence", {"directory": "/x", "pack": "perhaps"}, "the option pack must be true or false"),
        ("settle", {"seconds": "soon"}, "the option seconds must be a whole number"),
        ("step", {"step": ["swap_off"]}, "the option step must be a dictionary"),
    ],
)
def test_the_error_says_what_is_right(module: str, given: dict[str, Any], sentence: str) -> None:
    with pytest.raises(AnsibleActionFail, match=re.escape(sentence)):
        check_options(module, given)


@pytest.mark.parametrize(
    ("module", "option"),
    [("settle", "seconds"), ("settle", "canary"), ("judge", "show"), ("node_info", "sections"), ("step", "step")],
)
@pytest.mark.parametrize("value", ["hunter2", ["hunter2"]])
def test_the_error_does_not_quote_a_secret(module, option, value):
    with pytest.raises(AnsibleActionFail) as raised:
        check_options(module, {option: value})
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize(
    ("module", "given", "converted"),
    [
        ("evidence", {"directory": "~/$HOME", "pack": "false"}, {"pack": False}),
        ("node_info", {"sections": "host, pki etcd"}, {"sections": ["host", "pki", "etcd"]}),
        ("node_info", {"sections": ("host", ""), "max_age": "10"}, {"max_age": 10}),
        ("judge", {"show": "", "report_dir": None, "phases": []}, {}),
        ("kubeconfig_fetch", {"path": ""}, {}),
        ("settle", {"seconds": 2.5, "leaders": "1.0"}, {"leaders": True}),
        ("backup", {"location": "s3://b", "keep_days": "7.0", "keep_weeks": None}, {"keep_days": 7}),
        ("certs_renew", {"within": 60, "allow": "[a, b=m1:/x y]"}, {"allow": ["a", "b=m1:/x y"]}),
    ],
)
def test_released_spellings_are_accepted_and_only_text_is_converted(module, given, converted):
    args = dict(given)
    check_options(module, args)
    assert args == given | converted


def tasks_in(tasks):
    for task in tasks:
        yield task
        yield from tasks_in([*task.get("block", ()), *task.get("rescue", ())])


@for_each(MODULES)
def test_the_examples_have_valid_options_and_use_documented_results(module):
    docs = importlib.import_module(f"ansible_collections.kuberevive.cluster.plugins.modules.{module}")
    name = f"kuberevive.cluster.{module}"
    tasks = [task for task in tasks_in(yaml.load(docs.EXAMPLES, yaml.CSafeLoader)) if name in task]
    assert tasks
    used = set()
    for task in tasks:
        check_options(module, {key: "" if "{{" in str(value) else value for key, value in (task[name] or {}).items()})
        used.update(re.findall(rf"\b{task.get('register')}\.(\w++)(?!=)", docs.EXAMPLES))
    assert bool(used) is any("register" in task for task in tasks)
    assert used <= set(yaml.load(docs.RETURN, yaml.CSafeLoader))
