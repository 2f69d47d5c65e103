"""The answers of check-reboot as sentences, as rows of the page and as JSON. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from .._diagnose.cold.answers import Answer, Outlook, QuorumAnswer, Reason
from .._diagnose.common.enumerations import briefly
from .._diagnose.common.grouping import grouped
from .._diagnose.common.log_lines import tidy
from .._diagnose.common.sizes import counted
from .data.shapes import Joined, RebootAnswer, RebootData
from .node_ranges import NodeNames
from .terminal import Line, Tone

__all__ = ["RebootRow", "as_data", "as_lines", "as_rows", "summary", "tone_of"]

_TONES: dict[str, Tone] = {
    "would_come_back": "healthy",
    "survives": "healthy",
    "would_not_come_back": "critical",
    "would_be_lost": "critical",
}
_MOST = 3  # reasons in one line; report.json has all


class RebootRow(NamedTuple):
    """The nodes that have the same answer for the same reasons, the cluster, or the quorum."""

    subject: str
    answer: str
    tone: Tone
    reasons: tuple[str, ...]


def tone_of(state: str) -> Tone:
    """Return the tone of an answer's state."""
    return _TONES.get(state, "warning")


def _words(state: str) -> str:
    return state.replace("_", " ")


def _text(reason: Reason) -> str:
    return f"{tidy(reason.text)} (as at the last boot)" if reason.survived else tidy(reason.text)


def _line(answer: Answer) -> str:
    """Return "NAME: ANSWER: REASONS"."""
    texts = [_text(reason) for reason in answer.reasons]
    more = [f"and {len(texts) - _MOST} more"] if len(texts) > _MOST else []
    why = "; ".join([*texts[:_MOST], *more])
    return f"{answer.name}: {_words(answer.state)}{why and f': {why}'}"


def _quorum_line(quorum: QuorumAnswer) -> str:
    return f"etcd quorum: {_words(quorum.state)}: {quorum.why}"


def _whole_line(answer: Answer, outlook: Outlook) -> str:
    """Return the line of an answer. That of a cluster which comes back names the nodes which do not."""
    lost = [node.name for node in outlook.nodes if node.failures]
    is_partial = answer is outlook.cluster and answer.state == "would_come_back" and lost
    return f"{_line(answer)}, except for {briefly(lost)}" if is_partial else _line(answer)


def as_lines(outlook: Outlook) -> Iterator[Line]:
    """Yield one line for each node, and then those for the cluster or the quorum. None is wrapped, so grep works."""
    for answer in outlook.answers:
        yield Line(_whole_line(answer, outlook), tone_of(answer.state))
        if answer.state != "at_risk":
            yield from (Line(f"   risk: {_text(reason)}", "warning") for reason in answer.risks)
        yield from (Line(f"   note: {tidy(reason.text)}") for reason in answer.notes)
    if outlook.quorum is not None:
        yield Line(_quorum_line(outlook.quorum), tone_of(outlook.quorum.state))


def as_rows(outlook: Outlook, names: NodeNames) -> tuple[RebootRow, ...]:
    """Return the rows of the page's table."""

    def row(answer: Answer) -> RebootRow:
        kinds = {
            "": answer.reasons,
            "risk: ": () if answer.state == "at_risk" else answer.risks,
            "note: ": answer.notes,
        }
        reasons = tuple(kind + _text(reason) for kind, same in kinds.items() for reason in same)
        return RebootRow("", _words(answer.state), tone_of(answer.state), reasons)

    alike = grouped((row(node), node.name) for node in outlook.nodes)
    rows = [shared._replace(subject=names.short(hosts)) for shared, hosts in alike.items()]
    if outlook.cluster is not None:
        rows.append(row(outlook.cluster)._replace(subject="the cluster, after a power cut"))
    if (quorum := outlook.quorum) is not None:
        rows.append(RebootRow("etcd quorum", _words(quorum.state), tone_of(quorum.state), (quorum.why,)))
    return tuple(rows)


def summary(outlook: Outlook) -> str:
    """Sum up all answers in one sentence."""
    names = grouped((node.state, node.name) for node in outlook.nodes)
    if set(names) <= {"would_come_back"}:
        subject = briefly(names["would_come_back"]) if outlook.quorum and names else counted(outlook.nodes, "node")
        parts = [f"{subject} would come back"]
    else:
        forms = {
            "would_not_come_back": "{} would not come back",
            "could_not_tell": "it is unknown whether {} would come back",
        }
        forms["at_risk"] = "{} would be at risk"
        parts = [form.format(briefly(names[state])) for state, form in forms.items() if state in names]
    if outlook.cluster is not None:
        state = outlook.cluster.state
        forms = {
            "could_not_tell": "it is unknown whether the cluster would come back",
            "at_risk": "the cluster would be at risk",
        }
        if lost := names.get("would_not_come_back"):
            forms["would_come_back"] = f"the cluster would come back, except for {briefly(lost)}"
        parts.append(f"after a power cut, {forms.get(state, f'the cluster {_words(state)}')}")
    if outlook.quorum is not None:
        is_unknown = outlook.quorum.state == "could_not_tell"
        parts.append(
            "it is unknown whether the quorum survives" if is_unknown else f"the quorum {_words(outlook.quorum.state)}"
        )
    return "; ".join(parts)


def as_data(outlook: Outlook) -> RebootData:
    """Return the key `reboot` of report.json."""

    def one(answer: Answer) -> Joined[Answer, RebootAnswer]:
        return Joined(answer, {"state": answer.state, "line": _whole_line(answer, outlook)})

    return {
        "state": outlook.state,
        "nodes": [one(node) for node in outlook.nodes],
        "cluster": one(outlook.cluster) if outlook.cluster is not None else None,
        "quorum": outlook.quorum,
    }
