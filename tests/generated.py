"""Writes the files that follow from the code: modules' documentation and routing, plays, tables of the manual, reports.

`make generated` writes the files; a test says when one is stale.
"""

from __future__ import annotations

import tempfile
import textwrap
from pathlib import Path

import generated_docs
import generated_plays
import generated_roles
import generated_schema
import yaml
from builders.captured import captured
from builders.situations import crowd, refusing
from builders.without import without
from generated_examples import EXAMPLES, SEE_ALSO

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import to_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import StepKind
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.forecast import before_run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster
from scenarios.index import scenario_index

__all__ = ["files"]

ROOT = Path(__file__).resolve().parents[1]
_NEXT_RELEASE = "2.1.0"  # the version_added of a module or an option that is generated for the first time
_MODULE = '''#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: {kind}
{title}
version_added: {version}
description:
{description}
options:
{options}{see_also}
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
{examples}
"""

RETURN = r"""
lines:
  description: The changes, one sentence each.
  returned: success
  type: list
  elements: str
backup:
  description: The directory on the node with the saved copies of overwritten and moved files.
  returned: if there are any
  type: str
  sample: /var/lib/kuberevive/20261120T233000Z-1f2e3d4c
findings:
  description: The findings that this module repairs, each with C(code), C(severity) and C(summary).
  returned: if O(step) is not set
  type: list
  elements: dict
kuberevive:
  description: The step's entry in the report, with kind, host, title, codes, state, lines, backup and msg.
  returned: if there was something to do
  type: dict
"""
'''
_ALLOW = registry.Option(
    "kuberevive_allow", "list", "Names of the consents that you give. The manual lists them in docs/consents.md."
)


def files() -> dict[Path, str]:
    """Map each generated file to its expected content."""
    registry.load()
    engine.load()
    kinds = [kind for _, kind in sorted(registry.KINDS.items()) if kind.doc]
    made = {ROOT / "plugins" / "modules" / f"{kind.kind}.py": _module(kind) for kind in kinds}
    routing = ROOT / "meta" / "runtime.yml"
    head = routing.read_text(encoding="utf-8").partition("  action:\n")[0]
    made[routing] = f"{head}  action:\n" + "".join(
        f"    {kind.kind}: {{redirect: kuberevive.cluster.step}}\n" for kind in kinds
    )
    made |= generated_docs.pages() | generated_plays.plays() | generated_roles.specifications()
    made[ROOT / "docs/report.schema.json"] = generated_schema.schema_text()
    made[ROOT / "tests/stories/README.md"] = scenario_index()
    for profile, situation in (("current", "power-loss"), ("legacy", "power-loss"), ("current", "units")):
        made |= _report(f"{profile}-{situation}.txt", captured(profile, situation))
        made |= _report(f"{profile}-{situation}.json", captured(profile, situation))
    made |= _report("current-power-loss.verbose.txt", captured("current", "power-loss"))
    made |= _report("current-power-loss.md", captured("current", "power-loss"))
    made |= _report("thousand-workers.txt", crowd(1000))
    made |= _report("refused.txt", refusing())
    made |= _report("could-not-tell.txt", without("curl", "current", "healthy"))
    return made


def _report(name: str, cluster: Cluster) -> dict[Path, str]:
    """Render the cluster's report in the format that the file's name says: text, verbose text, Markdown or JSON."""
    diagnosis = before_run(diagnosed(cluster), cluster)
    path = ROOT / "tests" / "fixtures" / "report" / name
    if path.suffix == ".txt":
        return {path: as_text(diagnosis, cluster, show="diagnosis", full=name.endswith(".verbose.txt"))}
    if path.suffix == ".md":
        return {path: as_markdown(page_of(diagnosis, cluster, run_id="run1"))}
    with tempfile.TemporaryDirectory() as folder:
        written = Path(report.save(Path(folder), diagnosis, cluster, would=0, done=(), run_id="run1"))
        return {path: written.read_text(encoding="utf-8")}


def _module(kind: StepKind) -> str:
    title, _, rest = kind.doc.partition("\n")
    paragraphs = [" ".join(each.split()) for each in rest.split("\n\n") if each.strip()]
    options = {**kind.options, "allow": _ALLOW}
    versions = _versions_added(kind)
    return _MODULE.format(
        kind=kind.kind,
        version=versions.get("", _NEXT_RELEASE),
        title=_folded(title.removesuffix("."), "short_description: ", "  "),
        description="\n".join(_item(each, "  ") for each in [*(paragraphs or [title]), generated_docs.undo_note(kind)]),
        options="\n".join(_option(name, option, versions) for name, option in options.items()),
        see_also=_see_also(kind),
        examples=EXAMPLES.get(kind.kind, "").strip() or _example(kind, title),
    )


def _versions_added(kind: StepKind) -> dict[str, str]:
    """Return the release that added each option, and under "" the module itself, as the module's file states them."""
    path = ROOT / "plugins" / "modules" / f"{kind.kind}.py"
    if not path.exists():
        return {}
    text = path.read_text(encoding="utf-8").partition('DOCUMENTATION = r"""')[2].partition('"""')[0]
    documentation = yaml.load(text, yaml.CSafeLoader)
    version = documentation["version_added"]
    options = documentation["options"]
    return {"": version} | {name: option.get("version_added", version) for name, option in options.items()}


def _example(kind: StepKind, title: str) -> str:
    """Render one task, with the consent that the repair's first finding needs."""
    lines = [_folded(title.removesuffix("."), "- name: ", "    "), f"  kuberevive.cluster.{kind.kind}:"]
    is_default = not kind.free and f"C({to_apply(kind.kind)})" in kind.doc
    if consent := to_apply(kind.kind) if is_default else kind.cases[0].consent:
        lines.append(f"    allow: [{consent}] # read in docs/consents.md what this consent allows")
    return "\n".join(lines)


def _see_also(kind: StepKind) -> str:
    related = SEE_ALSO.get(kind.kind, {})
    items = (f"\n  - module: kuberevive.cluster.{name}\n    description: {text}" for name, text in related.items())
    return "\nseealso:" + "".join(items) if related else ""


def _item(text: str, indent: str) -> str:
    return _folded(text, f"{indent}- ", f"{indent}  ")


def _folded(text: str, prefix: str, indent: str) -> str:
    """Render a YAML scalar after `prefix`, in lines of at most 120 columns."""
    quoted = f'"{text}"' if ": " in text or " #" in text else text
    return textwrap.fill(quoted, 120, initial_indent=prefix, subsequent_indent=indent, break_on_hyphens=False)


def _option(name: str, option: registry.Option, versions: dict[str, str]) -> str:
    lines = [f"  {name}:", "    description:", _item(option.doc, "      ")]
    lines += [_item(f"Takes the place of the variable C({option.variable}).", "      "), f"    type: {option.kind}"]
    if (version := versions.get(name, _NEXT_RELEASE)) != versions.get("", _NEXT_RELEASE):
        lines.append(f"    version_added: {version}")
    return "\n".join([*lines, *(["    elements: str"] if option.kind == "list" else [])])


if __name__ == "__main__":
    for path, text in files().items():
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8")
