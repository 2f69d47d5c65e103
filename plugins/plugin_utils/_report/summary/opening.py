"""The first lines of a report: how the cluster is, what is wrong, and what that means for applications. Pure.

These lines have plain words only. Codes, counts and evidence come later in the report.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from ..._diagnose.applications.census import Census, census
from ..._diagnose.applications.containers import container_census
from ..._diagnose.cold.answers import Outlook, RebootDiagnosis
from ..._diagnose.health_tests.table import table
from ..._diagnose.site_findings import SiteFinding
from ..._repair.step_report import StepReport
from ...model import Cluster, Diagnosis, Finding
from ..node_ranges import NodeNames
from ..numbering import Numbering, Problem
from ..report import WORKLOAD_DOWN, end, is_only_unseen
from .customers import container_sentences, url_sentence
from .headline import headline

__all__ = ["Headline", "Opening", "opening"]

_MOST = 8  # problems
_NAMED = 3  # workloads in one sentence
# No cluster is called healthy beside a workload that is down, even if that one only starts.
_HEALTHY, _WORKS = " is healthy.", " itself works."
_NO_API = ("apiserver.down", "apiserver.not_ready")
_OF_NEW_PODS = ("start_pod", "pod_address", "volumes")
# A health test -> what running pods cannot do if it fails.
_OF_PODS = {
    "pod_to_pod": "reach pods on other nodes",
    "large_packets": "exchange large packets",
    "service": "reach Services",
    "dns": "resolve names",
    "outside_names": "resolve names outside the cluster",
}


class Headline(NamedTuple):
    """One problem in a few words."""

    # 0 for the line that counts the problems for which there was no room.
    number: int
    text: str
    severity: str


class Opening(NamedTuple):
    """Whole sentences. The next step follows them."""

    state: str
    problems: tuple[Headline, ...]
    # Empty if there is nothing to say.
    applications: str

    @property
    def without_problems(self) -> Opening:
        """Return only the state, for a reader who has just seen the rest."""
        return Opening(self.state, (), "")


def opening(
    diagnosis: Diagnosis,
    cluster: Cluster,
    numbering: Numbering,
    *,
    done: Collection[StepReport] | None = None,
    observed: tuple[Diagnosis, Cluster] | None = None,
    is_check: bool = False,
    old: Collection[int] = (),
) -> Opening:
    """Sum up a report.

    done: None before the end of a run. observed: the present, if the rest is predicted.
    old: the numbers of the problems that the operator has read about before the repairs.
    """
    now = observed or (diagnosis, cluster)
    names = NodeNames(node.name for node in (*cluster.hosts, *cluster.unseen))
    problems = _headlines(numbering.present, names, ", after a reboot" if cluster.asks_next_boot else "", old)
    if isinstance(diagnosis, RebootDiagnosis):
        return Opening(_of_reboot(diagnosis.outlook, names), problems, _after_reboot(diagnosis.outlook, names))
    preview = " This preview has changed nothing." if is_check or diagnosis.forecast else ""
    if cluster.asks_next_boot:
        return Opening(f"{'Something' if problems else 'Nothing'} is in the way of a reboot.{preview}", problems, "")
    state = _state(now[0]) + preview if preview or done is None else _after_run(diagnosis, done)
    workloads = census(*now)
    if workloads is not None and workloads.down:  # first, so that no line break can part it from the first line
        state = f"{workloads.down} {state.replace(_HEALTHY, _WORKS)}"
    return Opening(state, problems, " ".join(_applications(*now, names)))


def _state(diagnosis: Diagnosis) -> str:
    """Say in one sentence how the cluster is."""
    return f"The cluster {_condition(diagnosis)}."


def _condition(diagnosis: Diagnosis, still: str = "") -> str:
    """Return what follows the words "The cluster"."""
    if critical := diagnosis.critical:
        if is_only_unseen(diagnosis):
            return "could not be inspected completely"
        return f"is {still}{'not healthy' if all(map(_is_beside_cluster, critical)) else 'broken'}"
    if diagnosis.unproven:
        return "is not proven healthy, because a vital check has no result"
    if any(each.severity == "warning" for each in diagnosis.findings):
        return "works, but needs your attention"
    return "is healthy, apart from what you have accepted" if diagnosis.accepted else "is healthy"


def _is_beside_cluster(finding: Finding) -> bool:
    """Tell whether Kubernetes itself may work in spite of this finding."""
    return isinstance(finding, SiteFinding) or finding.code.startswith("workload.")


def _after_run(diagnosis: Diagnosis, done: Collection[StepReport]) -> str:
    """Say how the cluster is at the end of a run, and whether the run has repaired anything."""
    has_repaired = any(step.state == "done" for step in done)
    if end(diagnosis, 0, done, repairs=True)[0] == WORKLOAD_DOWN:
        result = "has succeeded" if has_repaired else "had nothing to do"
        return f"{_state(diagnosis)} The renewal {result}, and is not the cause."
    if has_repaired:
        state = f"After this run's repairs, the cluster {_condition(diagnosis, 'still ')}."
    elif diagnosis.critical:
        result = "The repairs of this run did not succeed." if done else "This run has repaired nothing."
        return f"{_state(diagnosis)} {result}"
    else:
        state = _state(diagnosis)
    is_undone = end(diagnosis, 0, done, repairs=True)[0] == "undone"
    return f"{state} A repair has failed or was refused." if is_undone else state


def _headlines(problems: Sequence[Problem], names: NodeNames, when: str, old: Collection[int]) -> tuple[Headline, ...]:
    """Return a line for each problem. Of too many, the critical ones get the room."""
    shown = problems
    if len(problems) > _MOST:
        shown = sorted(sorted(problems, key=lambda each: each.roots[0].severity != "critical")[: _MOST - 1])
    lines = []
    for each in shown:
        one, places = each.roots[0], list(dict.fromkeys(root.place for root in each.roots))
        where = _some(places) if one.object else names.short(places)
        severity = {"critical": "", "warning": "warning", "info": "for information"}[one.severity]
        remarks = ", ".join(filter(None, (severity, "still there" if each.number in old else "")))
        remark = remarks and f" ({remarks})"
        lines.append(Headline(each.number, f"{where}{when}: {headline(one)}{remark}", one.severity))
    rest = [Headline(0, f"and {len(problems) - len(shown)} more problems", "")] if len(shown) < len(problems) else []
    return (*lines, *rest)


def _applications(diagnosis: Diagnosis, cluster: Cluster, names: NodeNames) -> Iterator[str]:
    """Yield sentences on which workloads run, and on what fails for them."""
    workloads, harm = census(diagnosis, cluster), list(_harm(diagnosis, cluster))
    if urls := url_sentence(cluster):
        yield urls
    if containers := container_census(cluster):
        yield from container_sentences(containers, names)
    elif workloads is not None and workloads.total and not workloads.not_ready and not workloads.unread:
        yield f"Every workload has its pods{f', but {harm.pop(0)}' if harm else ''}."
    else:
        yield from _workloads(workloads)
    yield from (f"{each[0].upper()}{each[1:]}." for each in harm)


def _harm(diagnosis: Diagnosis, cluster: Cluster) -> Iterator[str]:
    """Yield clauses on what fails for the applications."""
    failing = {row.function for row in table(cluster, diagnosis.findings) if row.state == "fails"}
    without_api = {each.host for each in diagnosis.findings if each.code in _NO_API}
    if cluster.masters and all(node.name in without_api for node in cluster.masters):
        yield "without a working API server, nothing can be deployed, and no lost pod is replaced"
    elif "write" in failing:
        yield "changes through the API may fail"
    if failing.intersection(_OF_NEW_PODS):
        yield "new pods may not start"
    if lost := [words for name, words in _OF_PODS.items() if name in failing]:
        yield f"some pods cannot {_joined(lost, 'or')}"
    if "node_port" in failing:
        yield "a NodePort does not answer on every node"
    if services := [finding.about for finding in diagnosis.findings if finding.code == "workload.load_balancer_down"]:
        yield f"the LoadBalancer of {_some(services)} fails"
    if jobs := [finding.about for finding in diagnosis.findings if finding.object.startswith(("job/", "cronjob/"))]:
        yield f"the last run of {_some(jobs)} has not succeeded"


def _workloads(workloads: Census | None) -> Iterator[str]:
    """Yield sentences on the workloads that do not run, or say that none is known."""
    if workloads is None or workloads.unread:
        yield "It is unknown which of them run."
        return
    if not workloads.not_ready:
        yield "No workload was found."
    ours = [each for each in workloads.not_ready if each.fault != "own"]
    groups = (
        ([each.name for each in ours if not each.ready], "No pod is ready for {}."),
        ([each.name for each in ours if each.ready], "Only some pods are ready for {}."),
        (
            [each.name for each in workloads.not_ready if each.fault == "own"],
            "Pods of {} are not ready, which is not the cluster's fault.",
        ),
    )
    # The operator's own applications are named before the add-ons.
    yield from (form.format(_some(sorted(some, key=_is_addon))) for some, form in groups if some)


def _is_addon(name: str) -> bool:
    return name.startswith("kube-system/")


def _of_reboot(outlook: Outlook, names: NodeNames) -> str:
    """Say whether the operator may reboot."""
    lost, sentences = _lost(outlook), []
    if lost:
        sentences.append(f"Do not reboot {names.short(lost)} yet: {'they' if lost[1:] else 'it'} would not come back.")
    if outlook.quorum is not None and outlook.quorum.state == "would_be_lost":
        sentences.append("Do not make this reboot now: etcd would lose its quorum.")
    if outlook.cluster is not None and outlook.cluster.failures:
        sentences.append("The cluster would not work again after a power cut.")
    return " ".join(sentences) or {
        "could_not_tell": "It is not proven that everything would come back after a reboot.",
        "at_risk": "A reboot is a risk: something may not come back.",
    }.get(outlook.state, "Nothing was found that would keep a node from coming back after a reboot.")


def _after_reboot(outlook: Outlook, names: NodeNames) -> str:
    """Say what the reboot would mean for the applications, or return "" if it would not harm them."""
    if outlook.cluster is not None and outlook.cluster.failures:
        return "After a power cut, they would not all start again by themselves."
    if outlook.quorum is not None and outlook.quorum.state in ("would_be_lost", "pauses"):
        return "During the reboot, nothing could be deployed, and no lost pod would be replaced."
    if lost := _lost(outlook):
        return f"Pods on {names.short(lost)} may stay down, unless they can move to another node."
    return "" if outlook.state == "would_come_back" else "It is not certain that all of them would start again."


def _lost(outlook: Outlook) -> list[str]:
    return [node.name for node in outlook.nodes if node.failures]


def _some(names: Sequence[str]) -> str:
    return _joined([*names[:_NAMED], "others"] if len(names) > _NAMED else names, "and")


def _joined(words: Sequence[str], last: str) -> str:
    return f"{', '.join(words[:-1])} {last} {words[-1]}" if words[1:] else words[0]
