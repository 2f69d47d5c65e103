"""Writes what follows from the code: modules' documentation, their routing, the tables of findings and of consents, reports.

`make generated` writes the files; a test says when one is stale.
"""

from __future__ import annotations

import re
import tempfile
import textwrap
from collections.abc import Iterable
from pathlib import Path

from builders.captured import captured
from builders.check_sources import modules
from builders.judged import judge
from builders.situations import crowd, refusing
from builders.without import without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._page.page import as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.consents import CONSENTS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import StepKind
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Judgement

__all__ = ["files"]

ROOT = Path(__file__).resolve().parents[1]
_LETTERS = {"critical": "c", "warning": "w", "info": "i"}
_MODULE = '''#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repairs: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: {kind}
short_description: {title}
version_added: 1.0.0
description:
{description}
options:
{options}
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: {title}
  kuberevive.cluster.{kind}:{example}
"""

RETURN = r"""
lines:
  description: The changes, one sentence each.
  returned: success
  type: list
  elements: str
backup:
  description: The directory on the node with the backups of overwritten and moved files.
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
_ALLOW = registry.Option("kuberevive_allow", "list", "Names of irreversible changes that are allowed.")


def files() -> dict[Path, str]:
    """Each file as it is to be."""
    registry.load()
    engine.load()
    kinds = [kind for _, kind in sorted(registry.KINDS.items()) if kind.doc]
    made = {ROOT / "plugins" / "modules" / f"{kind.kind}.py": _module(kind) for kind in kinds}
    routing = ROOT / "meta" / "runtime.yml"
    head = routing.read_text(encoding="utf-8").partition("plugin_routing:")[0]
    made[routing] = f"{head}plugin_routing:\n  action:\n" + "".join(
        f"    {kind.kind}: {{redirect: kuberevive.cluster.step}}\n" for kind in kinds
    )
    for name, tables in (("catalogue", _findings()), ("safety", {"consents": _consents()})):
        path = ROOT / "docs" / f"{name}.md"
        text = path.read_text(encoding="utf-8")
        for table, rows in tables.items():
            text = _between(text, table, rows)
        made[path] = text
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
    """What the operator reads of a cluster, what -v adds to it, or report.json."""
    findings, outcomes = judge(cluster)
    steps, refusals = plan(cluster, findings)
    unknown = tuple(o for o in outcomes if o.state == "could_not_tell")
    judgement = Judgement(findings, steps, refusals, unknown, outcomes)
    path = ROOT / "tests" / "fixtures" / "report" / name
    if path.suffix == ".txt":
        return {path: as_text(judgement, cluster, show="plan", full=name.endswith(".verbose.txt"))}
    if path.suffix == ".md":
        return {path: as_markdown(page_of(judgement, cluster, run_id="run1"))}
    with tempfile.TemporaryDirectory() as folder:
        written = Path(report.save(Path(folder), judgement, cluster, would=0, done=(), run_id="run1"))
        return {path: written.read_text(encoding="utf-8")}


def _module(kind: StepKind) -> str:
    title, _, rest = kind.doc.partition("\n")
    paragraphs = [" ".join(each.split()) for each in rest.split("\n\n") if each.strip()]
    options = {**kind.options, "allow": _ALLOW}
    return _MODULE.format(
        kind=kind.kind,
        title=title.removesuffix("."),
        description="\n".join(_item(each, "  ") for each in paragraphs or [title]),
        options="\n".join(_option(name, option) for name, option in options.items()),
        example="\n    within: 60d" if "within" in options else " {}",
    )


def _item(text: str, indent: str) -> str:
    quoted = f'"{text}"' if ": " in text or " #" in text else text
    return textwrap.fill(
        quoted, 130, initial_indent=f"{indent}- ", subsequent_indent=f"{indent}  ", break_on_hyphens=False
    )


def _option(name: str, option: registry.Option) -> str:
    lines = [f"  {name}:", "    description:", _item(option.doc, "      "), f"    type: {option.kind}"]
    return "\n".join([*lines, *(["    elements: str"] if option.kind == "list" else [])])


def _findings() -> dict[str, str]:
    """Layer -> the rows of its table, in the order of the files."""
    rows: dict[str, list[str]] = {}
    reported = [
        ("host", "host.unreachable", engine._unreachable.__doc__, "c"),
        ("host", "host.distribution", engine._foreign.__doc__, "c"),
    ]
    for check in sorted(engine.CHECKS, key=engine._rank):
        output = modules()[check.function.__module__].severities(check.function.__name__)
        letters = "/".join(sorted({_LETTERS[word] for word in output}, key="cwi".index))
        parts = re.split(r"\n\n\s*`([a-z_.]+)`: ", check.function.__doc__ or "")
        codes = zip([check.code, *parts[1::2]], parts[::2], strict=True)
        reported += [(check.layer, code, doc, letters) for code, doc in codes]
    for layer, code, doc, letters in reported:
        means, _, repair = " ".join((doc or "").split()).partition(" Repair: ")
        prefix = code.partition(".")[0]
        rows.setdefault(prefix if prefix in LAYERS else layer, []).append(
            f"| `{code}` | {letters} | {means.removesuffix('.')} | {repair.removesuffix('.')} |"
        )
    return {layer: _table(("code", "", "what it means", "repair"), lines) for layer, lines in rows.items()}


def _consents() -> str:
    return _table(("name", "what yes means"), [f"| `{name}` | {means} |" for name, means in sorted(CONSENTS.items())])


def _table(head: Iterable[str], rows: Iterable[str]) -> str:
    parts = list(head)
    return "\n".join([f"| {' | '.join(parts)} |".replace("|  |", "| |"), "|---" * len(parts) + "|", *rows])


def _between(text: str, name: str, rows: str) -> str:
    """The text with the table behind that mark, up to the next empty line."""
    mark = f"<!-- generated: {name} -->\n"
    before, found, after = text.partition(mark)
    if not found:
        raise ValueError(f"there is no place for the table {name}")
    return f"{before}{mark}{rows}\n\n{after.partition(chr(10) * 2)[2]}".rstrip("\n") + "\n"


if __name__ == "__main__":
    for path, text in files().items():
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8")
    for story in (ROOT / "molecule").glob("*/scenario.yml"):  # all are run in the same way
        if not (link := story.with_name("molecule.yml")).is_symlink():
            link.symlink_to("../shared/molecule.yml")
