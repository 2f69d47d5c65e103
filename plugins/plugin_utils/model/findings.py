"""What the checks say about the facts."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import Literal

from ..codec import INTERNAL

__all__ = ["Finding", "Outcome", "Severity", "by_key"]

Severity = Literal["critical", "warning", "info"]
State = Literal["ok", "found", "not_applicable", "could_not_tell"]


@dataclass(frozen=True)
class Finding:
    """One thing that is wrong on one node, or with one object of the API."""

    # Stable: <layer>.<what>.
    code: str
    host: str
    severity: Severity
    # One sentence: what is wrong.
    summary: str
    # numbers, files, exact lines.
    evidence: tuple[str, ...] = ()
    # "<code>@<host>" of the finding that explains this one; empty for a root cause.
    cause: str = ""
    # The kind of the step that repairs the finding, if any. Filled in by _repair.
    repair: str = ""
    # The name that the repair needs in kuberevive_allow, if any. Filled in by _repair.
    consent: str = ""
    # The pages of the manual that explain the finding.
    refs: tuple[str, ...] = ()
    # May resolve by itself within minutes (a probe not green yet, a lease not renewed yet).
    settling: bool = False
    # The name of the add-on or the component, where one code stands for several.
    about: str = ""
    # The operator's reason and last day, if kuberevive_accept has the finding.
    accepted: str = ""
    # The summary as the check gave it, if a hint at recent edits was added since.
    own_summary: str = field(default="", metadata=INTERNAL)
    # What the summary quotes from the node: paths, addresses, components, and the messages of other programs.
    quoted: tuple[str, ...] = field(default=(), metadata=INTERNAL)
    # Of a finding boot.*: the positions of what it reports among the differences of its host's next boot.
    differences: tuple[int, ...] = field(default=(), metadata=INTERNAL)
    # The recently edited file that the summary hints at, and the keys of the edited lines.
    edited: tuple[str, ...] = field(default=(), metadata=INTERNAL)
    # KIND/NAMESPACE/NAME or KIND/NAME, if the finding is about an object. `host` is then the node that has read it.
    object: str = ""
    # The `object` of the cause, if a workload is involved: the findings about all workloads have the same host.
    cause_object: str = ""
    # Findings with one code are separate problems if this differs.
    fault: str = field(default="", metadata=INTERNAL)
    # The pods (NAMESPACE/NAME) and workloads (KIND/NAMESPACE/NAME) that do not run because of this finding.
    explains: tuple[str, ...] = field(default=(), metadata=INTERNAL)
    # The error with which the program or pod fails, or what else the check has found at fault, if it names that.
    reason: str = field(default="", metadata=INTERNAL)
    # The words for the placeholders in the finding's advice, by name.
    values: dict[str, tuple[str, ...]] = field(default_factory=dict, compare=False, metadata=INTERNAL)

    @property
    def observed(self) -> tuple[str, ...]:
        """Return the texts in which a path, a value or another program's error may be looked up."""
        return (*self.quoted, *self.evidence)

    @property
    def place(self) -> str:
        """Return what the finding is about: its object, or else its node."""
        return self.object or self.host

    @property
    def id(self) -> str:
        """Return "<code>@<host>", by which other findings name this one as their cause."""
        return f"{self.code}@{self.host}"

    @property
    def key(self) -> str:
        """Return the id with the object, which tells the findings about several objects apart."""
        return f"{self.id} {self.object}".rstrip()

    @property
    def cause_key(self) -> str:
        """Return the key of the cause, or its id if no object is named."""
        return f"{self.cause} {self.cause_object}".rstrip()

    def following(self, cause: Finding | None) -> Finding:
        """Return this finding with that cause, or as a root cause."""
        return replace(self, cause=cause.id if cause else "", cause_object=cause.object if cause else "")


def by_key(findings: Iterable[Finding]) -> dict[str, Finding]:
    """Map each key and each id to its finding, so that any `cause_key` can be looked up."""
    return {name: finding for finding in findings for name in (finding.id, finding.key)}


@dataclass(frozen=True)
class Outcome:
    """One check's result for one node."""

    code: str
    host: str
    state: State
    # The reason for not_applicable or could_not_tell. The fields below apply only to could_not_tell.
    why: str = ""
    # Why the cluster cannot be called healthy without this result; empty if the check is not vital.
    vital: str = ""
    # The tool that is missing, if any.
    lacks: str = ""
    # Hosts on which that tool is missing.
    on: tuple[str, ...] = ()
    # False if the check's layer was not inspected, or the check itself failed.
    has_run: bool = True
    # "<code>@<host>" of the finding that kept the check from getting an answer, if any.
    cause: str = ""
