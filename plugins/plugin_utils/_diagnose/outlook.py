"""Turn the findings after the next boot into an answer for each node, the etcd quorum and the cluster. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields, replace

from ..model import Cluster, Diagnosis, Finding, Node, Outcome
from .boot.differences import WORKLOADS
from .causes import causes_of
from .cold.answers import Answer, Outlook, Reason, RebootDiagnosis
from .cold.limit import limit_of
from .cold.quorum import after_cold_start, during_reboot, margin
from .cold.survived import is_survived
from .common.checklist import CHECKS
from .common.enumerations import briefly
from .common.grouping import grouped
from .common.node_gates import is_gone
from .common.sizes import age
from .engine import diagnose, load
from .views.backups import last_backup
from .views.coverage import coverage
from .views.working_apiservers import serving

__all__ = ["with_outlook"]

_OLD_BACKUP = 7  # days


def with_outlook(diagnosis: Diagnosis, cluster: Cluster) -> RebootDiagnosis:
    """Add the answers to a diagnosis of the next boot.

    With --limit, only its hosts are answered for, and the quorum in place of the cluster.
    """
    own = [node for node in cluster.hosts if not node.is_etcd_only or cluster.is_etcd_host(node)]
    asked = [node for node in own if not node.outside]
    known, shared = {finding.id: finding for finding in diagnosis.findings}, _of_the_cluster()
    findings = grouped(("" if finding.code in shared else finding.host, finding) for finding in diagnosis.findings)
    unknown = grouped(("" if outcome.code in shared else outcome.host, outcome) for outcome in diagnosis.unproven)

    def answer(name: str) -> Answer:
        return _answer(name, findings.get(name, ()), unknown.get(name, ()), known, cluster)

    nodes = tuple(answer(node.name) if _was_read(node) else _unread(node) for node in asked)
    if not asked:
        outlook = Outlook((Answer("--limit", unknown=(Reason("cold.limit", "none of its hosts was inspected"),)),))
    elif limit_of(cluster):
        nodes = tuple(_with_last_apiserver(given, cluster) for given in nodes)
        outlook = Outlook(nodes, quorum=during_reboot(cluster, [node.name for node in asked]))
    else:
        outlook = Outlook(nodes, cluster=_cold_start(cluster, answer(""), nodes))
    return RebootDiagnosis(
        **{field.name: getattr(diagnosis, field.name) for field in fields(Diagnosis)}, outlook=outlook
    )


def _of_the_cluster() -> set[str]:
    """Return the codes of the findings that one node reports for the whole cluster."""
    load()
    return {code for check in CHECKS if check.reported_by is not None for code in check.codes}


def _was_read(node: Node) -> bool:
    return node.reachable and bool(node.sections) and not node.distribution


def _unread(node: Node) -> Answer:
    why = node.why or "it was not inspected"
    text = why if node.reachable or node.is_bare else f"it is unreachable: {why}"
    return Answer(node.name, unknown=(Reason("host.unreachable", text),))


def _answer(
    name: str, findings: Iterable[Finding], unknown: Iterable[Outcome], known: Mapping[str, Finding], cluster: Cluster
) -> Answer:
    """Sort a node's own findings into failures and risks. A failure is named by its root cause, wherever that is."""
    failures: list[Reason] = []
    unread: list[Reason] = []
    risks = []
    for finding in findings:
        root = [finding, *causes_of(finding, known)][-1]
        where = f"on {root.host}, " if root.host != finding.host else ""
        reason = Reason(root.code, where + root.summary, root.host, root.about)
        if finding.severity == "critical":
            (unread if root.code == "host.unreachable" else failures).append(reason)
        elif finding.severity == "warning":
            survived = is_survived(finding, cluster)
            risks.append(Reason(finding.code, finding.summary, finding.host, finding.about, survived))
    unread += [Reason(same[0].code, why, same[0].host) for why, same in grouped((o.why, o) for o in unknown).items()]
    return Answer(name, *(tuple(dict.fromkeys(reasons)) for reasons in (failures, unread, risks)))


def _with_last_apiserver(answer: Answer, cluster: Cluster) -> Answer:
    """Add a risk if the planned reboot stops the only API servers that work, although the cluster has others."""
    working, limit = {node.name for node in serving(cluster)}, limit_of(cluster)
    if answer.name not in working or not working <= limit or all(node.name in limit for node in cluster.masters):
        return answer
    reason = Reason("cold.control_plane", "no API server of another node works, so the API is down meanwhile")
    return replace(answer, risks=(*answer.risks, reason))


def _cold_start(cluster: Cluster, own: Answer, nodes: Sequence[Answer]) -> Answer:
    """Answer for the whole cluster: its own findings, its quorum, and whether a master and a worker are left."""
    by_name = {
        answer.name: replace(answer, failures=tuple(why for why in answer.failures if why.about != WORKLOADS))
        for answer in nodes
    }
    present = [node for node in cluster.nodes if node.name in by_name and not is_gone(node, cluster)]
    masters = [by_name[node.name] for node in present if node.is_master]
    # A node whose control plane returns, but not its pods' data, is of no use to the applications.
    whole = {answer.name: answer for answer in nodes}
    workers = [whole[node.name] for node in present if not node.is_master]
    quorum = after_cold_start(cluster, by_name)
    plane = _best(masters, "cold.control_plane", "control plane node", "its control plane depends")
    if workers:
        work = _best(workers, "cold.workers", "worker", "its applications depend")
    else:
        work = Answer("", _best([whole[each.name] for each in masters], "cold.workers", "node", "").failures)
    return replace(
        own,
        name="cluster",
        failures=(*own.failures, *(quorum.failures or plane.failures or work.failures)),
        unknown=(*own.unknown, *(quorum.unknown or plane.unknown or work.unknown)),
        risks=(*own.risks, *quorum.risks, *plane.risks, *work.risks, *_unlisted(cluster)),
        notes=(*margin(cluster, by_name), *_expiries(cluster), *_backup(cluster)),
    )


def _best(nodes: Sequence[Answer], code: str, role: str, depends: str) -> Answer:
    """Return the best answer among the nodes of a role: one of them is enough."""
    states = grouped((node.state, node.name) for node in nodes)
    if "would_come_back" in states:
        return Answer("")
    if names := states.get("at_risk"):
        survived = any(node.name in names and not node.has_untried_risk for node in nodes)
        return Answer("", risks=(Reason(code, f"{depends} on {briefly(names)}", survived=survived),))
    if names := states.get("could_not_tell"):
        return Answer("", unknown=(Reason(code, f"{depends} on {briefly(names)}"),))
    return Answer("", failures=(Reason(code, f"no {role} would come back"),))


def _unlisted(cluster: Cluster) -> Iterator[Reason]:
    if (count := coverage(cluster)).more:
        yield Reason("cold.nodes_unlisted", f"the inventory lacks {briefly(count.unlisted)}, so nothing was read there")


def _expiries(cluster: Cluster) -> Iterator[Reason]:
    """Yield a note for each kind of certificate that expires soon."""
    findings, __ = diagnose(cluster, ("pki", "kubelet"))
    for code, same in grouped(
        (finding.code, finding) for finding in findings if finding.code.endswith("_near_expiry")
    ).items():
        others = f" (likewise on {briefly([finding.host for finding in same[1:]])})" if same[1:] else ""
        yield Reason(code, f"on {same[0].host}, {same[0].summary}{others}", same[0].host)


def _backup(cluster: Cluster) -> Iterator[Reason]:
    """Yield a note if no recent backup is known: a power cut may damage the data of every member at once."""
    last = last_backup(cluster)
    if last is None:
        yield Reason("cold.no_backup", "no proven backup is known, and a power cut can damage the data of etcd")
    elif (cluster.now - last[0]).days >= _OLD_BACKUP:
        yield Reason("cold.backup_old", f"the last proven backup is from {age(last[0], cluster.now)}")
