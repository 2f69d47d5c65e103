"""Judge the facts after the next boot with the usual checks, and keep what a boot causes or does not cure. Pure.

Each check declares with `at_boot` what a boot does to its finding.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..model import Cluster, Finding, Node, Outcome
from .boot.derivation import after_boot, differences_of
from .boot.differences import Difference, unchanged
from .common.checklist import AtBoot
from .common.runbooks import refs_for
from .edits.components import COMPONENTS, is_running
from .engine import at_boot, diagnose, finding_types
from .kubelet.start_needs import lacks

__all__ = ["diagnose_next_boot"]

_VITAL = "it is unknown whether the node comes back after a reboot"


def diagnose_next_boot(cluster: Cluster) -> tuple[tuple[Finding, ...], tuple[Outcome, ...]]:
    """Return what is wrong with each node after it has rebooted alone, and the outcomes of the checks.

    A critical finding means that its host would not come back, and a warning is a risk. A vital outcome in the state
    could_not_tell means that neither can be ruled out.
    """
    after = after_boot(cluster)
    findings, outcomes = diagnose(after)
    findings += _unseen(findings, after)
    declared = at_boot()
    kept = [found for finding in findings if (found := _after_boot(finding, declared[finding.code], after))]
    doubtful = [found for found in kept if declared[found.code] == "may_pass" and not _causes(found, after)]
    passing = {found.id: found for found in doubtful if found.severity == "critical"}
    kept = [found for found in kept if declared[found.code] != "may_pass" or _causes(found, after)]
    failing = {found.host for found in kept if found.severity == "critical"}
    kept += (found for node in after.hosts if node.name not in failing for found in _unmet_needs(node, after))
    failing |= {found.host for found in kept if found.severity == "critical"}
    unknown = [
        Outcome(found.code, found.host, "could_not_tell", f"a reboot may not cure this: {found.summary}", _VITAL)
        for found in passing.values()
        if found.host not in failing and not (found.cause in passing and found.cause.endswith(f"@{found.host}"))
    ]
    unknown += [
        Outcome(found.code, found.host, "could_not_tell", difference.summary, _VITAL)
        for found in kept
        for difference in differences_of(after, found.host)
        if difference.code == found.code and difference.effect == "unknown" and difference.derive
    ]
    ids = {found.id for found in kept}
    linked = tuple(found if found.cause in ids else found.following(None) for found in kept)
    return linked, (*outcomes, *unknown)


def _unmet_needs(node: Node, cluster: Cluster) -> Iterator[Finding]:
    """Yield what keeps a repair from restarting a running component: a boot restarts each of them."""
    for component in (component for component in COMPONENTS if is_running(node, component)):
        for lack in lacks(node, cluster, component):
            summary = f"{component} would not start again: {lack.problem}"
            yield _critical("boot.unit_fails", node, summary, about=component)


def _critical(code: str, node: Node, summary: str, about: str = "") -> Finding:
    return Finding(code, node.name, "critical", summary, refs=refs_for(finding_types()[code]), about=about)


def _unseen(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """Return a finding for each difference on a disk that its check has let pass, because the component still works."""
    found = {finding.id for finding in findings}
    on_disk = (
        _critical(difference.code, node, difference.summary)
        for node in cluster.hosts
        for difference in differences_of(cluster, node.name)
        if difference.derive is unchanged and difference.summary
    )
    return tuple({finding.id: finding for finding in on_disk if finding.id not in found}.values())


def _causes(finding: Finding, cluster: Cluster) -> list[Difference]:
    """Return the changes of the next boot that bring the finding about."""
    return [cause for cause in differences_of(cluster, finding.host) if cause.code == finding.code and cause.summary]


def _after_boot(finding: Finding, declared: AtBoot, cluster: Cluster) -> Finding | None:
    """Return the finding with what the boot does as its summary, or None if it says nothing about a boot."""
    causes = _causes(finding, cluster)
    if causes and not finding.code.startswith("boot."):
        about = {cause.about for cause in causes}
        return replace(
            finding,
            severity="critical" if any(cause.effect == "fails" for cause in causes) else "warning",
            summary="; ".join(dict.fromkeys(cause.summary for cause in causes)),
            evidence=(f"after the boot: {finding.own_summary or finding.summary}",),
            cause="",
            settling=False,
            about=about.pop() if len(about) == 1 else "",
        )
    if declared == "fails" and finding.severity == "warning":
        return replace(finding, severity="critical", settling=False)
    if finding.severity == "critical":
        return None if declared == "cured" else finding
    return finding if declared == "risk" else None
