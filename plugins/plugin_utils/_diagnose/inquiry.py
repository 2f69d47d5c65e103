"""Choose the symptoms that no check explains, and collect what the general means say about each. Pure."""

from __future__ import annotations

import importlib
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import cache
from pathlib import Path

from ..model import LAYERS, Cluster, Diagnosis, Finding, Refusal, Step, once
from .addons.faults import fault_of
from .common.clues import MEANS, SYMPTOM_CODES, Clues, Means, Part, joined
from .common.enumerations import briefly
from .common.failure_rules import search
from .common.grouping import grouped
from .common.recent import DAY
from .edits.components import COMPONENTS_OF
from .edits.failure import failure_of
from .engine import layers_of
from .logs.log_path import LogPath, path_of
from .logs.new_lines import new_lines
from .paths.paths import broken_at
from .starting import makes_progress
from .views.runtime_programs import broken_program

__all__ = ["Inquiry", "clues_of", "inquiry", "load_means", "logs_to_read", "symptoms", "unsolved"]

_FOLLOWED = 2  # symptoms with the same code: hundreds of nodes fail for the same reason


@dataclass(frozen=True)
class Inquiry:
    """The symptoms that no other finding explains and no repair is left for, and all that is known about them."""

    symptoms: tuple[Finding, ...]
    clues: Clues
    # Each of them may still pass, because something makes progress.
    is_starting: bool
    # For each symptom, the fatal error or the change that is known as its cause, or "".
    causes: tuple[str, ...]


def inquiry(diagnosis: Diagnosis, cluster: Cluster) -> Inquiry | None:
    """Return what the general means say about the unsolved symptoms, or None if there is none."""
    if not (left := unsolved(diagnosis, cluster)):
        return None
    paths = _paths(diagnosis, cluster)
    found_by_means = (clues_of(cluster, symptom) for symptom, __ in paths)
    hosts = dict.fromkeys(host for __, path in paths for host in path.hosts)
    own_repairs = Clues(differences=tuple(_own_repairs(hosts, cluster)))
    clues = joined((own_repairs, *found_by_means, _passed(diagnosis, hosts), new_lines(paths, cluster)))
    is_starting = all(found.settling and makes_progress(found, cluster) for found in left)
    path_by_symptom = dict(paths)
    causes = tuple(_known_cause(found, path_by_symptom.get(found), cluster) for found in left)
    return Inquiry(tuple(left), clues, is_starting, causes)


def _known_cause(symptom: Finding, path: LogPath | None, cluster: Cluster) -> str:
    """Return the error with which the symptom's program fails, or else the change that the symptom names, or "".

    An error that only says that another program gives no answer is no cause, unless it is why a pod cannot be started.
    """
    if search(symptom.reason, "start_of_pod_fails") and symptom.code.startswith("workload."):
        return symptom.reason
    logged = new_lines([(symptom, path)], cluster).new_lines if path is not None else ()
    for error in (symptom.reason, *(line.text for line in logged if line.is_fatal)):
        if error and not search(error, "only_no_answer", "only_a_symptom"):
            return error
    return f"{symptom.edited[0]} was changed shortly before" if symptom.edited else ""


def _own_repairs(hosts: Iterable[str], cluster: Cluster) -> Iterator[Part]:
    """Yield the last day's repairs on each host, so that nobody takes their changes for those of a stranger."""
    for host in hosts:
        history = cluster.node(host).history
        if history is None:
            continue
        latest = {change.kind: change.at for change in history.own_changes if history.now - change.at < DAY}
        repairs = [f"{kind} at {datetime.fromtimestamp(at, timezone.utc):%H:%M} UTC" for kind, at in latest.items()]
        if repairs:
            yield Part("Kuberevive itself", f"has changed {host} in the last day: {', '.join(repairs)}", host)


def _passed(diagnosis: Diagnosis, hosts: Collection[str]) -> Clues:
    """Rule out the layers in which each check has given a good result on these hosts."""
    layers = layers_of()
    own = [outcome for outcome in diagnosis.outcomes if outcome.host in hosts and outcome.code in layers]
    passed = {layers[outcome.code] for outcome in own if outcome.state == "ok"}
    passed -= {layers[outcome.code] for outcome in own if outcome.state in ("found", "could_not_tell")}
    names = ", ".join(layer for layer in LAYERS if layer in passed)
    return Clues(ruled_out=(Part(f"the checks of {names}", f"pass on {briefly(list(hosts))}"),) if names else ())


def unsolved(diagnosis: Diagnosis, cluster: Cluster) -> list[Finding]:
    """Return the symptoms for which no repair is left to try or to allow."""
    possible = (no for no in diagnosis.refusals if no.consent or no.later)
    offers: list[Step | Refusal] = [*diagnosis.steps, *diagnosis.undecided, *possible]
    untried = (offer for offer in offers if (offer.kind, offer.host) not in cluster.attempts)
    covered = {(code, offer.host) for offer in untried for code in offer.codes}
    return [found for found in symptoms(diagnosis.findings, cluster) if (found.code, found.host) not in covered]


def logs_to_read(diagnosis: Diagnosis, cluster: Cluster) -> dict[str, set[str]]:
    """Map each host on the path of an unsolved symptom, and each peer, to its failing pods."""
    wanted: dict[str, set[str]] = {}
    for __, path in _paths(diagnosis, cluster):
        for host in (*path.hosts[:1], *path.peers, *path.hosts, *path.central):
            wanted.setdefault(host, set()).update(path.pods_on(host))
    return wanted


def _paths(diagnosis: Diagnosis, cluster: Cluster) -> list[tuple[Finding, LogPath]]:
    alike = grouped((found.code, found) for found in unsolved(diagnosis, cluster)).values()
    chosen = (found for same in alike for found in same[:_FOLLOWED])
    return [(found, path_of(found, clues_of(cluster, found).failing, diagnosis.findings, cluster)) for found in chosen]


@cache
def load_means() -> None:
    """Import every file of means."""
    for path in sorted(Path(__file__).parent.glob("*/*_means.py")):
        importlib.import_module(f"{__package__}.{path.parent.name}.{path.stem}")


def symptoms(findings: Iterable[Finding], cluster: Cluster) -> list[Finding]:
    """Return the findings that say that the cluster or an application fails, and of which no cause is known."""
    if cluster.asks_next_boot or cluster.predicted:
        return []
    roots = (finding for finding in findings if finding.code in SYMPTOM_CODES and not finding.cause)
    return [root for root in roots if root.severity == "critical" and not _names_cause(root, cluster)]


def _names_cause(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the finding itself has the line or the object at fault."""
    components = COMPONENTS_OF.get(finding.code, ())
    failures = (failure_of(cluster, cluster.node(finding.host), name) for name in components)
    if any(failure and failure.is_own and (failure.rule or failure.places) for failure in failures):
        return True
    if any(hop.command for __, hop in broken_at(cluster, finding.host, finding.code)):
        return True
    if finding.code == "kubelet.pods_stuck" and any(map(broken_program, finding.observed)):
        return True
    fault = fault_of(finding, cluster)
    return fault is not None and fault.cause is not None


@once
def clues_of(cluster: Cluster, symptom: Finding) -> Clues:
    """Return what all means say about the symptom."""
    load_means()
    return joined(_ask(function, symptom, cluster) for __, function in MEANS)


def _ask(function: Means, symptom: Finding, cluster: Cluster) -> Clues:
    try:
        return function(symptom, cluster)
    except Exception as error:  # one mistake must not hide the other clues
        name = function.__module__.rpartition(".")[2]
        return Clues(untried=(f"{name} itself failed: {type(error).__name__}: {error}",))
