"""Every module rejects what its documentation does not have, before it does anything."""

from __future__ import annotations

import importlib
import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleActionFail

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.former_names import PART_OPTIONS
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


@pytest.mark.parametrize("module", MODULES)
def test_an_unknown_option_is_rejected(module: str) -> None:
    planned = {"step": {"kind": module}} if "step" in documented_options(module) else {}
    for beside in ({}, planned):
        with pytest.raises(AnsibleActionFail, match=f"{module} has no option nonsense;"):
            run(module, nonsense=1, **beside)


@pytest.mark.parametrize("path", sorted((PLUGINS / "action").glob("*.py")), ids=lambda path: path.stem)
def test_the_options_that_an_action_reads_are_documented(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    read = set(re.findall(r'(?:_task\.args|(?<![.\w])args(?=\.get))(?:\.get\(|\[)"(\w+)"', text))
    assert read - set(documented_options(path.stem)) == set()


@pytest.mark.parametrize(("module", "option"), [(m, o) for m, options in PART_OPTIONS.items() for o in options])
def test_a_task_for_one_part_does_not_run_the_whole_repair(module: str, option: str) -> None:
    with pytest.raises(AnsibleActionFail, match=f"no longer has the option {option}.*kuberevive.cluster.{module} "):
        run(module, step={"kind": module}, **{option: "fetch"})


@pytest.mark.parametrize(
    ("module", "given", "sentence"),
    [
        ("certs_renew", {"whithin": "60d"}, "no option whithin (did you mean within?); the options are all, allow, "),
        ("encryption_proof", {"do": "key"}, "do must be one of keys, records, not 'key'"),
        ("node_info", {"sections": ["host", "ectd"]}, "not 'ectd'"),
        ("node_info", {"sections": "host,ectd"}, "not 'ectd'"),
    ],
)
def test_the_error_says_what_is_right(module: str, given: dict[str, Any], sentence: str) -> None:
    with pytest.raises(AnsibleActionFail, match=re.escape(sentence)):
        check_options(module, given)
