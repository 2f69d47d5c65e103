"""Findings that the operator has accepted in the inventory (docs/report.md#accepted-findings). Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import replace
from typing import TypedDict

from .._typed.values import role
from ..model import Cluster, Diagnosis, Finding, by_key
from .applications.required import URLS, WORKLOADS, stands_for
from .common.checklist import CHECKS
from .common.health_tests import SYMPTOMS, broken_by
from .engine import load

__all__ = ["ACCEPT", "Acceptance", "host_or_role", "marked", "set_aside", "why_never"]

ACCEPT = "kuberevive_accept"
_UNREAD = ("host.unreachable", "host.distribution")
_REQUIRED = {"workload.required_down": WORKLOADS, "workload.url_failed": URLS}


class _Limits(TypedDict, total=False):
    # The workloads to which the entry is limited.
    workloads: list[str]


class Acceptance(_Limits):
    """One entry of kuberevive_accept."""

    code: str
    # Inventory names, roles, or "all".
    hosts: list[str]
    reason: str
    # The last day, as YYYY-MM-DD in UTC; empty if there is none.
    until: str


def host_or_role(word: str, hosts: Collection[str]) -> str:
    """Return the role that a word such as control_plane means, or else the word. A host named master is that host."""
    with suppress(ValueError):
        return word if word in hosts else role(word)
    return word


def why_never(code: str) -> str:
    """Return why no finding with this code can be accepted, or ""."""
    load()
    if code in SYMPTOMS:
        return "it says that a function of the cluster fails"
    if code in _UNREAD:
        return "it says that a node was not inspected; for a worker that is off, set kuberevive_expected_down"
    if code in _REQUIRED:
        return f"it is about something that you require: remove that from {_REQUIRED[code]}"
    is_vital = any(check.vital and code in check.codes for check in CHECKS)
    return "it is the finding of a vital check" if is_vital else ""


def marked(findings: Iterable[Finding], cluster: Cluster) -> tuple[Finding, ...]:
    """Return the findings, with the reason on each accepted one. The evidence says why an entry does not apply."""
    entries = cluster.settings.get(ACCEPT) or ()
    return tuple(_marked(finding, entries, cluster) for finding in findings) if entries else tuple(findings)


def _marked(finding: Finding, entries: Iterable[Acceptance], cluster: Cluster) -> Finding:
    if finding.accepted:
        return finding
    of_code = [entry for entry in entries if entry["code"] == finding.code]
    own = [entry for entry in of_code if _names(entry, finding, cluster)]
    if not own:
        return _with_remark(finding, _other_kind(finding, of_code))
    last = max(own, key=lambda entry: entry["until"] or "9999")
    if last["until"] and last["until"] < f"{cluster.now:%F}":
        obstacle = f"its last day was {last['until']}"
    else:
        obstacle = why_never(finding.code) or _why_not_now(finding)
    if obstacle:
        return _with_remark(finding, obstacle)
    return replace(finding, accepted=last["reason"] + (last["until"] and f", until {last['until']}"))


def _with_remark(finding: Finding, obstacle: str) -> Finding:
    remark = f"{ACCEPT} does not apply: {obstacle}"
    if not obstacle or remark in finding.evidence:
        return finding
    return replace(finding, evidence=(*finding.evidence, remark))


def _other_kind(finding: Finding, entries: Iterable[Acceptance]) -> str:
    """Say which entry has the finding's namespace and name with another kind, or return "". Any word may be a kind."""
    __, *place = finding.object.split("/")
    for name in (name for entry in entries for name in entry.get("workloads", ())):
        words = name.split("/")
        if len(place) == 2 and place in (words[1:], words[::2]) and not stands_for(name, finding.object):
            return f"it has {name}, and this is {finding.object}"
    return ""


def _names(entry: Acceptance, finding: Finding, cluster: Cluster) -> bool:
    host = finding.host
    if "workloads" in entry and not any(stands_for(name, finding.object) for name in entry["workloads"]):
        return False
    roles = (group for node in (*cluster.hosts, *cluster.unseen) if node.name == host for group in node.groups)
    names = {node.name for node in (*cluster.hosts, *cluster.unseen)}
    return not {"all", host, *roles}.isdisjoint(host_or_role(word, names) for word in entry["hosts"])


def _why_not_now(finding: Finding) -> str:
    """Return why the finding cannot be accepted while it is critical, or ""."""
    if finding.severity != "critical":
        return ""
    if finding.code.startswith("site."):
        return "a critical check of the site is vital"
    return "a function of the cluster fails because of this" if broken_by(finding) else ""


def set_aside(diagnosis: Diagnosis) -> Diagnosis:
    """Move the accepted findings out of `diagnosis.findings`. What follows from one names it in its evidence."""
    accepted = by_key(finding for finding in diagnosis.findings if finding.accepted)
    if not accepted:
        return diagnosis

    def unlinked(finding: Finding) -> Finding:
        if (cause := accepted.get(finding.cause_key)) is None:
            return finding
        remark = f"this follows from {cause.code} on {cause.place}, which is not repaired while it is in {ACCEPT}"
        return replace(finding.following(None), evidence=(remark, *finding.evidence))

    return replace(
        diagnosis,
        findings=tuple(unlinked(finding) for finding in diagnosis.findings if not finding.accepted),
        accepted=(*diagnosis.accepted, *(finding for finding in diagnosis.findings if finding.accepted)),
    )
