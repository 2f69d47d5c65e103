"""Turn the results of a site's checks into findings.

The findings join a diagnosis after planning, so no repair, cause or wait can depend on a site's check.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import cast, get_args

from .._inspect.site_checks.definitions import SiteCheck
from .._inspect.site_checks.site import SiteResult
from ..model import Cluster, Diagnosis, Finding, Node, Outcome, Severity
from .accepted import marked, set_aside

__all__ = ["SiteFinding", "applies", "with_site_results"]


@dataclass(frozen=True)
class SiteFinding(Finding):
    """A finding that has the site's advice instead of a repair."""

    advice: str = ""


def applies(check: SiteCheck, node: Node, cluster: Cluster) -> bool:
    """Tell whether the check runs on the node. The role etcd includes masters that have a member."""
    if not node.reachable or node.distribution or node.outside:
        return False
    return any(cluster.is_etcd_host(node) if role == "etcd" else role in node.groups for role in check.roles)


def with_site_results(diagnosis: Diagnosis, results: Mapping[str, Sequence[SiteResult]], cluster: Cluster) -> Diagnosis:
    """Return the diagnosis with the findings and outcomes of each host's results added."""
    findings, outcomes = [], []
    for host, own in results.items():
        for result in own:
            outcomes.append(_outcome(host, result))
            if outcomes[-1].state == "found":
                findings.append(_finding(host, result))
    findings.sort(key=lambda finding: get_args(Severity).index(finding.severity))
    added = replace(
        diagnosis,
        findings=(*diagnosis.findings, *marked(findings, cluster)),
        outcomes=(*diagnosis.outcomes, *outcomes),
        unknown=(*diagnosis.unknown, *(outcome for outcome in outcomes if outcome.state == "could_not_tell")),
    )
    return set_aside(added)


def _outcome(host: str, result: SiteResult) -> Outcome:
    code = result.check.code
    if result.error:
        vital = f"the inventory defines {code} as critical" if result.check.severity == "critical" else ""
        return Outcome(code, host, "could_not_tell", f"{code}: {result.error}", vital)
    return Outcome(code, host, "found" if result.exit_code or result.matches else "ok")


def _finding(host: str, result: SiteResult) -> SiteFinding:
    check = result.check
    if check.log:
        reason = f"matches in the last {check.lines} lines of the {check.log} log: {result.matches}"
    else:
        reason = f"the command ended with exit code {result.exit_code}"
    # The label keeps a node's text from passing for advice.
    quoted = (f"{'log' if check.log else 'output'}: {line}" for line in result.lines)
    return SiteFinding(
        code=check.code,
        host=host,
        severity=cast("Severity", check.severity),
        summary=check.summary,
        evidence=(reason, *quoted, f"advice: {check.advice}"),
        refs=("docs/site-checks.md",),
        advice=check.advice,
    )
