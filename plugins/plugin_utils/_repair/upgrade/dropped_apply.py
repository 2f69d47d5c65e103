"""Put dropped edits back on trial: read both texts with their secrets, merge them in memory, and send the result."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ..._diagnose.upgrade.dropped_edits import KUBELET, edits_between, text_with
from ..._diagnose.upgrade.hand_edits import Edit
from ...model import Cluster, Finding, Step
from ..guards.etcd_quorum import await_member, keeps_quorum
from ..primitives.change_lines.change_files import Lasting, as_inspected, change_files
from ..primitives.change_lines.line_changes import hunks
from ..step_report import StepResult
from ..trial_goal import Goal
from ..work import Criterion, StepRefused, Work
from .dropped_plan import EditsArgs, FileEdits

__all__ = ["apply"]

_ENCRYPTION = "--encryption-provider-config"
_SECONDS = 120  # for the kubelet to replace a static pod, and for a node to become Ready
# The findings that an edit can cause although its component stays up.
_HARMS = {
    "etcd": ("etcd.member_unreachable", "etcd.quorum_lost", "etcd.no_space"),
    "kube-apiserver": (
        *("apiserver.down", "apiserver.not_ready", "apiserver.encryption_key_differs"),
        *("apiserver.probe_unauthorized", "apiserver.probe_misdirected"),
    ),
    KUBELET: ("kubelet.down", "kubelet.cgroup_driver", "kubelet.cluster_dns_wrong", "node.not_ready"),
}
_HARMS_OF_CONTROLLERS = ("controllers.down", "controllers.unauthorized")


def apply(work: Work, step: Step[EditsArgs]) -> Iterator[StepResult]:
    """Change one file after the other, and stop at the first change that is taken back."""
    for change in step.args["changes"]:
        real, lasting = _with_secrets(work, change)
        quorum = change["quorum"]
        is_awaited = quorum is not None and keeps_quorum(work, quorum)
        part = change_files(work, step, real, _does_no_harm(work, change["node"]["component"]), lasting=lasting)
        yield part
        if quorum is not None and is_awaited:
            await_member(work, quorum)
        if part.failed:
            return
        yield StepResult.leaving(*change["to_do"])


def _with_secrets(work: Work, change: FileEdits) -> tuple[FileEdits, Lasting | None]:
    """Return the change with the lines that the real texts give, and its lasting part. Its diff has no secrets."""
    path = change["path"]
    old = as_inspected(work, change["source"], change["source_sha256"])
    new = as_inspected(work, path, change["sums"][path])
    try:
        edits = [edit for edit in edits_between(path, old, new) if edit.name in change["edits"]]
    except ValueError:  # the message may quote a secret
        edits = []
    if len(edits) != len(change["edits"]):
        raise StepRefused(
            "secret", f"the edits in {change['source']} cannot be told from its secrets: copy them by hand"
        )
    lines = [list(hunk) for hunk in hunks(new, text_with(path, new, edits))]
    return {**change, "ways": [{**change["ways"][0], "hunks": {path: lines}}]}, _lasting(path, new, edits)


def _lasting(path: str, text: str, edits: Sequence[Edit]) -> Lasting | None:
    """Return the manifest with the flag for encryption, and with what may hold its file or serve as its KMS plugin."""
    if all(edit.name != _ENCRYPTION for edit in edits):
        return None
    needed = [edit for edit in edits if edit.name == _ENCRYPTION or edit.kind in ("mount", "sidecar")]
    why = f"{_ENCRYPTION} must stay, with its mounts, because the API server may have encrypted Secrets with it"
    return Lasting({path: text_with(path, text, needed)}, why)


def _does_no_harm(work: Work, component: str) -> Criterion:
    """Ask that the component runs with the new file, and has no problem that it did not have before.

    The edits are the operator's, so they stay even if they cure nothing.
    """
    diagnosis, cluster = work.diagnosis_now()
    present = {finding.code for finding in _critical(diagnosis.findings, work.host)}
    harms = tuple(code for code in _HARMS.get(component, _HARMS_OF_CONTROLLERS) if code not in present)
    earlier = _container(cluster, work.host, component)

    def problem() -> str:
        diagnosis, cluster = work.diagnosis_now()
        if earlier and _container(cluster, work.host, component) == earlier:
            return f"the kubelet has not replaced {component}"
        found = (finding for finding in _critical(diagnosis.findings, work.host) if finding.code in harms)
        return next((finding.summary for finding in found), "")

    return Criterion(problem, seconds=_SECONDS, goal=Goal(absent=harms))


def _critical(findings: Iterable[Finding], host: str) -> Iterator[Finding]:
    return (finding for finding in findings if finding.host == host and finding.severity == "critical")


def _container(cluster: Cluster, host: str, component: str) -> str:
    """Return the ID of the static pod's newest container, or "" if it is not known."""
    runtime = cluster.node(host).runtime
    container = runtime.container(component) if runtime is not None else None
    return container.id if container is not None else ""
