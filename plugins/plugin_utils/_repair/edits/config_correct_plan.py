"""Plan config_correct: give a setting at which an error points the value that the node shows to be right."""

from __future__ import annotations

from ..._diagnose.edits.failure import RUNTIME
from ..._diagnose.settings.correction import Correction
from ..._diagnose.settings.wrong_settings import CODE, corrections
from ...model import Cluster, Finding, Node
from ..primitives.change_lines.component_change import ComponentRevert, check_start, on_node, reverted_files
from ..primitives.change_lines.single_change import single_change
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing, Visits

__all__ = ["CorrectArgs", "CorrectedSetting"]

_CONSENT = "config.correct"


class CorrectedSetting(ComponentRevert):
    # The codes of the findings that must go away.
    symptoms: list[str]
    # If an add-on has shown the error: NAMESPACE/NAME of the add-on, and of its failing pods on this node.
    addon: str
    pods: list[str]
    # If a health test has shown the error: that test, which must pass on this node.
    health_test: str


class CorrectArgs(Conditions):
    changes: list[CorrectedSetting]


def _possible(cluster: Cluster, host: str) -> list[Correction]:
    """Return the corrections that have new texts, one for each file and error: a second one would rely on the first."""
    chosen: list[Correction] = []
    for new in corrections(cluster, host):
        if new.texts and not any(new.error == old.error or new.texts.keys() & old.texts.keys() for old in chosen):
            chosen.append(new)
    return chosen


def _title(correction: Correction) -> str:
    addon = correction.error.addon
    return f"{correction.title}, and start the failing pods of {addon} anew" if addon else correction.title


def _change(node: Node, cluster: Cluster, correction: Correction) -> CorrectedSetting:
    change = single_change(correction.title, correction.texts, on_node(node, cluster, correction.component))
    error = correction.error
    return {
        **change,
        "symptoms": list(error.symptoms),
        "addon": error.addon,
        "pods": list(error.pods),
        "health_test": error.health_test,
    }


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[CorrectArgs]:
    """Plan the corrections of the runtime, or else those of the kubelet. The consent covers the whole node."""
    possible = _possible(cluster, node.name)
    component = RUNTIME if any(correction.component == RUNTIME for correction in possible) else "kubelet"
    unheld = check_start(node, cluster, component)
    if _CONSENT not in cluster.allow:
        changes = [_change(node, cluster, correction) for correction in possible]
        diff = tuple(line for change in changes for line in change["ways"][0]["diff"])
        reason = f"this would {', and '.join(map(_title, possible))}"
        if follows := [clause for correction in possible for clause in correction.follows]:
            reason += f". Then {'; '.join(follows)}"
        raise Refuse(reason, _CONSENT, diff=diff)
    due = [correction for correction in possible if correction.component == component]
    args: CorrectArgs = {"changes": [_change(node, cluster, correction) for correction in due], "unheld": unheld}
    return Planned(", and ".join(map(_title, due)), args, _CONSENT, phase=component)


StepKind[CorrectArgs](
    "config_correct",
    "runtime",
    2,
    _plan,
    answers=(Case(CODE, when=lambda finding, node, cluster: bool(_possible(cluster, node.name))),),
    apply="config_correct_apply.py",
    limit=300,
    restarts=Restarts(lambda args: [change["node"]["component"] for change in args["changes"]]),
    visits=Visits(own=("kubelet", "etcd", "apiserver", "controllers")),
    files=lambda args: reverted_files(args["changes"]),
    undo=Undoing("if_named", "the node would fail at the earlier value again"),
    doc="""Give a setting at which an error points the value that the node shows to be right.

That is the kubelet's resolver file, runtime endpoint or C(--node-ip); containerd's sandbox image, CNI directories or
snapshotter; or the path of a program. Or it is the earlier value in a recently changed C(/etc/hosts),
C(/etc/resolv.conf) or C(hosts.toml). Needs the consent C(config.correct), which shows the lines that change.

The files are saved on the node, and the kubelet or the runtime is restarted. Failing pods of an add-on get a new
sandbox. Unless the failure then ends within two minutes, the files are restored.
""",
).register()
