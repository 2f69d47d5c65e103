"""The answers of check-reboot. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ...model import Diagnosis

__all__ = ["Answer", "Outlook", "QuorumAnswer", "Reason", "RebootDiagnosis", "State"]

State = Literal["would_not_come_back", "could_not_tell", "at_risk", "would_come_back"]
_WORST_FIRST: tuple[State, ...] = ("would_not_come_back", "could_not_tell", "at_risk", "would_come_back")


@dataclass(frozen=True)
class Reason:
    """One reason for an answer."""

    code: str
    text: str
    # The node and the component on which it was found, if any.
    host: str = ""
    about: str = ""
    # Of a risk: the last boot has had it, too.
    survived: bool = False


@dataclass(frozen=True)
class Answer:
    """Whether a node would come back if it rebooted now, or the cluster if all nodes lost their power."""

    name: str
    failures: tuple[Reason, ...] = ()
    unknown: tuple[Reason, ...] = ()
    # What may keep it from coming back, depending on something that cannot be read in advance.
    risks: tuple[Reason, ...] = ()
    # Weak points that do not change the answer, such as a missing backup.
    notes: tuple[Reason, ...] = ()

    @property
    def state(self) -> State:
        """Return the answer, which the most serious kind of reason decides."""
        kinds = zip(_WORST_FIRST, (self.failures, self.unknown, self.risks), strict=False)
        return next((state for state, reasons in kinds if reasons), "would_come_back")

    @property
    def reasons(self) -> tuple[Reason, ...]:
        """Return the reasons that decide the answer."""
        return self.failures or self.unknown or self.risks

    @property
    def has_untried_risk(self) -> bool:
        """Tell whether there is a risk that no boot is known to have survived."""
        return not all(risk.survived for risk in self.risks)


@dataclass(frozen=True)
class QuorumAnswer:
    """Whether etcd keeps its quorum while the nodes of --limit are down."""

    # pauses: etcd has too few members to spare one, so there is no better time for the reboot.
    state: Literal["survives", "pauses", "would_be_lost", "could_not_tell"]
    why: str


@dataclass(frozen=True)
class Outlook:
    """All answers of one run. With --limit it has one for the quorum, and otherwise one for the cluster."""

    nodes: tuple[Answer, ...]
    cluster: Answer | None = None
    quorum: QuorumAnswer | None = None

    @property
    def answers(self) -> tuple[Answer, ...]:
        """Return the answers for the nodes, and then that for the cluster."""
        return (*self.nodes, self.cluster) if self.cluster is not None else self.nodes

    @property
    def state(self) -> State:
        """Return the worst answer. A lost quorum counts as would_not_come_back."""
        states: set[str] = {answer.state for answer in self.answers}
        if self.quorum is not None:
            states.add("would_not_come_back" if self.quorum.state == "would_be_lost" else self.quorum.state)
        return next((state for state in _WORST_FIRST if state in states), "would_come_back")


@dataclass(frozen=True, kw_only=True)
class RebootDiagnosis(Diagnosis):
    """A diagnosis of the next boot, with the answers that follow from it."""

    outlook: Outlook
