"""Fills the parts of the manual that follow from the code: the tables of findings, consents and repairs.

A page marks such a part with `<!-- generated: NAME ARGUMENT … -->` and `<!-- end -->`. `make generated` fills it.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from functools import cache
from pathlib import Path

import yaml
from builders.asking import needs_consent
from builders.check_sources import modules

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.runbooks import section_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consent_terms import TERMS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import PHASES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import StepKind
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import title_of

__all__ = ["filled", "kinds_of_entry_points", "pages", "undo_note", "undone_when"]

_ROOT = Path(__file__).resolve().parents[1]
_PART = re.compile(r"(<!-- generated: ([^>]+) -->\n)(?:(?!<!-- generated).)*?(<!-- end -->)", re.DOTALL)
# The catalogue says once that the report has evidence and advice, so its rows leave out the words that only say so.
_EVIDENCE = re.compile(r" The (?:evidence|finding|report|summary) (?:gives|names|says|shows) (?:[^.]|\.(?=\S))*\.")
_ADVICE = re.compile(r"(?<=^reported only), with [\w ']+(?=[.;]|$)|(?<=^repair its cause); .*reported.*")
_LETTERS = {"critical": "c", "warning": "w", "info": "i"}
_UNDO = {"always": "yes", "if_named": "if named", "never": "no", "needless": "not needed"}
_RESTORE = "etcd_quorum_restore"  # no node can undo it alone, so its kind says "never"; all of them together can
_RESTORE_LOSES = "all changes since the restore would be lost"
# The plans of these repairs choose the phase of the edited component.
_LATER_PHASES = {
    "config_revert": ("kubelet", "etcd", "apiserver", "controllers"),
    "manifest_edits": ("apiserver", "controllers"),
    "kubelet_edits": ("controllers",),
}


def pages() -> dict[Path, str]:
    """Map each page that has a generated part to its expected content."""
    paths = [*_ROOT.glob("docs/**/*.md"), *_ROOT.glob("roles/*/README.md")]
    texts = {path: path.read_text(encoding="utf-8") for path in sorted(paths)}
    return {path: filled(text) for path, text in texts.items() if _PART.search(text)}


def filled(text: str) -> str:
    """Return the page with all its generated parts up to date."""
    registry.load()
    engine.load()

    def part(found: re.Match[str]) -> str:
        name, *arguments = found[2].split()
        return f"{found[1]}\n{_PARTS[name](*arguments)}\n\n{found[3]}"

    return _PART.sub(part, text)


def undone_when(kind: StepKind) -> str:
    """Return when rollback.yml undoes this repair: always, if_named, never or needless."""
    return "if_named" if kind.kind == _RESTORE else kind.undo.when


def undo_note(kind: StepKind) -> str:
    """Return the sentence of a module's documentation that says whether its repair is undone, and why not."""
    why = _RESTORE_LOSES if kind.kind == _RESTORE else kind.undo.why
    return {
        "always": "C(rollback.yml) undoes this repair.",
        "if_named": f"C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because {why}.",
        "never": f"C(rollback.yml) never undoes this repair: {why}.",
        "needless": "This repair only starts or stops something, so there is nothing to undo.",
    }[undone_when(kind)]


def _findings(section: str) -> str:
    return _table(("code", "what it means", "repair"), _rows_of_findings()[section])


@cache
def _rows_of_findings() -> dict[str, list[tuple[str, ...]]]:
    """Map each section to the table rows of its findings, in the order of the checks."""
    rows: dict[str, list[tuple[str, ...]]] = {}
    reported = [
        ("host.unreachable", engine._unreachable.__doc__, "c"),
        ("host.distribution", engine._foreign.__doc__, "c"),
    ]
    for check in sorted(engine.CHECKS, key=engine._rank):
        output = modules()[check.function.__module__].severities(check.function.__name__)
        letters = "/".join(sorted({_LETTERS[word] for word in output}, key="cwi".index))
        parts = re.split(r"\n\n\s*`([a-z_.]+)`: ", check.function.__doc__ or "")
        codes = zip([check.code, *parts[1::2]], parts[::2], strict=True)
        reported += [(code, doc, letters) for code, doc in codes]
    for code, doc, letters in reported:
        means, _, repair = " ".join((doc or "").split()).partition(" Repair: ")
        name = f"`{code}`" if letters == "c" else f"`{code}` ({letters})"
        rows.setdefault(section_of(code), []).append(
            (name, _EVIDENCE.sub("", means).removesuffix("."), _repair_cell(code, repair.removesuffix(".")))
        )
    return rows


def _repair_cell(code: str, repair: str) -> str:
    """Reduce a text that begins with a repair to links: the modules describe the repairs. Keep any other text."""
    names = [name for name in dict.fromkeys(re.findall("`([a-z_]+)`", repair)) if name in registry.KINDS]
    if not names or not repair.startswith("`"):
        short = re.sub(r"^reported only(?!, with|; for)", "none", _ADVICE.sub("", repair))
        short = short.replace("repair its cause", "its cause")
        return _linked(short, "..")
    marked = (f"`{name}`" + (" (consent)" if needs_consent(name, code) else "") for name in names)
    return _linked(" or ".join(marked), "..") + (", if possible" if "reported" in repair else "")


def _linked(text: str, root: str) -> str:
    """Link each repair that the text names to its module. `root` leads from the page to the collection."""
    return re.sub(rf"`({'|'.join(registry.KINDS)})`", rf"[`\1`]({root}/plugins/modules/\1.py)", text)


def _consents() -> str:
    rows = []
    for name, terms in sorted(TERMS.items()):
        effects = (f"**{label}:** {'; '.join(texts)}." for label, texts in terms.rows)
        cells = (f"`{name}`", terms.does, " ".join(effects))
        rows.append(tuple(cell.replace("{}", name.partition("=")[2]) for cell in cells))
    return _table(("consent", "what a yes does", "what to consider"), rows)


def _free() -> str:
    """Render the repairs that may run without a consent. Those with the same reason share a row."""
    rows: dict[str, list[str]] = {}
    for kind in sorted(registry.KINDS.values(), key=lambda kind: (PHASES.index(kind.phase), kind.order, kind.kind)):
        if kind.free:
            mark = "\\*" if any(needs_consent(kind.kind, case.code) for case in kind.cases) else ""
            rows.setdefault(kind.free, []).append(_linked(f"`{kind.kind}`", "..") + mark)
    return _table(("repair", "why it needs no consent"), [(", ".join(names), why) for why, names in rows.items()])


def kinds_of_entry_points(role: str) -> dict[str, list[StepKind]]:
    """Map each entry point of a role to its repairs, from the phases that its task files run."""
    entry_points = {
        phase: path.stem
        for path in sorted((_ROOT / "roles" / role / "tasks").glob("*.yml"))
        for task in yaml.safe_load(path.read_text(encoding="utf-8"))
        for phase in task.get("vars", {}).get("survey_phases", ())
        if phase in PHASES
    }
    found: dict[str, list[StepKind]] = {}
    for phase in sorted(entry_points, key=PHASES.index):
        found.setdefault(entry_points[phase], []).extend(
            kind for name, kind in sorted(registry.KINDS.items()) if phase in (kind.phase, *_LATER_PHASES.get(name, ()))
        )
    return found


def _role(role: str) -> str:
    """Render the table of a role's repairs."""
    rows = [
        (f"`{entry_point}`", _title(kind), _UNDO[undone_when(kind)])
        for entry_point, kinds in kinds_of_entry_points(role).items()
        for kind in kinds
    ]
    return _table(("`tasks_from`", "repair", "[undo](../../docs/undo.md)"), rows)


def _entry_points(role: str) -> str:
    """Render the table of a role's entry points, from its argument specification."""
    specs = yaml.safe_load((_ROOT / "roles" / role / "meta" / "argument_specs.yml").read_text(encoding="utf-8"))
    rows = [(f"`{name}`", spec["short_description"]) for name, spec in specs["argument_specs"].items()]
    return _table(("`tasks_from`", "action"), rows)


def _title(kind: StepKind) -> str:
    return f"`{kind.kind}`: {title_of(kind.kind)}"


def _table(head: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> str:
    first, *others = (f"| {' | '.join(cells)} |" for cells in (head, *rows))
    return "\n".join([first, "|---" * len(head) + "|", *others])


_PARTS: dict[str, Callable[..., str]] = {
    "consents": _consents,
    "entry_points": _entry_points,
    "findings": _findings,
    "free": _free,
    "role": _role,
}
