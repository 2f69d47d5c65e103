"""The types of report.json. `make generated` turns ReportData into docs/report.schema.json.

tests/generated_schema.yml says what each field means.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any, Generic, Literal, TypedDict, TypeVar

from ..._diagnose.applications.census import Census
from ..._diagnose.applications.containers import ContainerCensus
from ..._diagnose.cold.answers import Answer, QuorumAnswer, State
from ..._diagnose.common.clues import Clues
from ..._diagnose.health_tests.table import Row
from ..._diagnose.network.hops import Hop
from ..._diagnose.upgrade.version_table import VersionTable
from ..._inspect.etcd.salvage import Salvage
from ..._inspect.network.traces import Connection
from ..._repair.step_report import StepReport
from ...codec import to_plain
from ...model import Finding, Outcome, Refusal, Step
from ..choices import Listed
from ..what_changed import NodeChanges

__all__ = [
    "CauseData",
    "CommandData",
    "FindingData",
    "Joined",
    "NoCauseData",
    "NodeData",
    "PathData",
    "RebootAnswer",
    "RebootData",
    "RefusalData",
    "ReportData",
    "RunOutcome",
    "RunState",
    "SummaryData",
    "ToDoData",
]

RunState = Literal["healthy", "workload_down", "not_proven", "undone", "predicted", "broken"]
RunOutcome = Literal["ok", "broken", "unproven", "repair_pending"]

_Base = TypeVar("_Base")
_More = TypeVar("_More")


class Joined(dict[str, Any], Generic[_Base, _More]):
    """One JSON object with the fields of a dataclass, and those that the report adds to them."""

    def __init__(self, base: _Base, more: _More) -> None:
        super().__init__(to_plain(base) | to_plain(more))


class CommandData(TypedDict):
    argv: list[str]
    placeholders: list[str]


class ToDoData(CommandData):
    text: str
    command: str
    host: str


class SummaryData(TypedDict):
    state: str
    problems: list[str]
    applications: str
    to_do: list[ToDoData]


class NodeData(TypedDict):
    name: str
    groups: list[str]
    reachable: bool
    why: str
    sections: dict[str, str]


class BackupData(TypedDict):
    made: datetime
    location: str


class EtcdFileData(TypedDict):
    host: str
    path: str


class FindingData(TypedDict):
    playbook: str
    advice: str


class UrlData(TypedDict):
    url: str
    answers: bool
    error: str


class CauseData(TypedDict):
    symptom: str
    object: str
    text: str


class NoCauseData(TypedDict):
    symptoms: list[str]
    causes: list[CauseData]
    is_starting: bool
    evidence: str


class PathData(TypedDict):
    hops: tuple[Hop, ...]


class StepData(TypedDict):
    choices: list[Joined[Listed, CommandData]]


class RefusalData(StepData):
    means: str


class ForecastData(TypedDict):
    cleared: list[Joined[Finding, FindingData]]
    awaited: list[Joined[Finding, FindingData]]
    unknown: tuple[Outcome, ...]


class RebootAnswer(TypedDict):
    state: State
    line: str


class RebootData(TypedDict):
    state: State
    nodes: list[Joined[Answer, RebootAnswer]]
    cluster: Joined[Answer, RebootAnswer] | None
    quorum: QuorumAnswer | None


class _OfCheckReboot(TypedDict, total=False):
    reboot: RebootData


class ReportData(_OfCheckReboot):
    """The whole file. Within one `schema`, fields are only added, and each keeps its meaning."""

    schema: Literal[1]
    run: str
    judged_at: datetime
    outcome: RunOutcome
    state: RunState
    verdict: str
    ending: str
    summary: SummaryData | None
    nodes: list[NodeData]
    not_in_inventory: list[str]
    last_backup: BackupData | None
    etcd_files: list[Joined[Salvage, EtcdFileData]]
    findings: list[Joined[Finding, FindingData]]
    accepted: list[Joined[Finding, FindingData]]
    functions: tuple[Row, ...]
    workloads: Census | None
    containers: ContainerCensus | None
    upgrade: VersionTable | None
    urls: list[UrlData]
    no_cause: Joined[Clues, NoCauseData] | None
    changes: list[NodeChanges]
    paths: list[Joined[Connection, PathData]]
    could_not_tell: tuple[Outcome, ...]
    steps: list[Joined[Step, StepData]]
    refused: list[Joined[Refusal, RefusalData]]
    undecided: list[Joined[Refusal, RefusalData]]
    expected: ForecastData | None
    done: list[Joined[StepReport, StepData]]
