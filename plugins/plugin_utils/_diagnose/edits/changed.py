"""Name recently changed lines in a finding when no error message points to a line of the configuration."""

from __future__ import annotations

from dataclasses import replace
from itertools import chain
from typing import NamedTuple

from ...model import Cluster, Finding, Node
from ..common.failure_rules import first_of, unescaped
from ..common.sizes import counted
from .changes import Difference, changes_of
from .components import COMPONENTS_OF
from .failure import RUNTIME, broken, failure_of
from .peers import troubled_hosts

__all__ = ["with_changes"]

# The layers of each component's findings. A full disk or an expired certificate is not explained by an edit.
_LAYERS = {
    "runtime": ("runtime",),
    "kubelet": ("kubelet", "node"),
    "etcd": ("etcd",),
    "kube-apiserver": ("apiserver", "rbac"),
    "kube-controller-manager": ("controllers",),
    "kube-scheduler": ("controllers",),
}
# An object of the API causes these findings, and no file of the node that reports them.
_OF_OBJECTS = ("node.none_schedulable", "controllers.pods_denied")
# These findings tell what an upgrade has left. The lines that kubeadm has changed are not their cause.
_OF_UPGRADES = (
    "kubelet.upgrade_unfinished",
    "kubelet.manifests_outdated",
    "kubelet.manifest_edits_dropped",
    "kubelet.settings_dropped",
    "kubelet.version_too_new",
    "runtime.version_unfit",
)
# A pod may start in spite of these findings, so they can come from an edit with which pods have started.
_BEYOND_A_START = ("node.takes_no_pods", "node.logs_unavailable", "node.pods_killed", "runtime.image_missing")
_FIRST_START = "--initial-cluster"  # a running etcd ignores these flags, and replacing a member sets them
_OF_PODS = ("kubelet.pods_stuck", "node.essential_pod_down", "node.daemon_pod_down")
_REFUSALS = ("forbidden", "credential", "authority", "names")  # the errors with which a server rejects a client
_WARM = 45  # seconds after the start of an API server by which its clients have connected again
_MAX_LINES = 3  # the most lines that a summary names


class _Edit(NamedTuple):
    component: str
    path: str
    # empty if no reference has the file
    lines: list[Difference]
    # the component has worked since
    has_worked: bool
    # see History.by_whom
    by_whom: str = ""

    def may_explain(self, finding: Finding) -> bool:
        """Return whether the edit is a suspect for the finding."""
        is_beyond = finding.code in _BEYOND_A_START or finding.about == "dns"
        return not self.has_worked or is_beyond or self.is_in(finding)

    def has_value_in(self, finding: Finding) -> bool:
        """Return whether a new value is a word of what the finding quotes."""
        words = " ".join(finding.quoted).split()
        return any(one.new and one.new.rpartition("=")[2] in words for one in self.lines)

    def is_in(self, finding: Finding) -> bool:
        """Return whether the finding mentions the edited file or one of the edited flags."""
        words = (self.path, *(one.key for one in self.lines if one.key.startswith("--")))
        return any(word in text for word in words for text in finding.observed)


def with_changes(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """Return the findings, with the recently changed lines added to the summary of each node's root cause."""
    if not any(node.history for node in cluster.hosts):
        return findings
    roots: dict[str, list[Finding]] = {}
    for finding in findings:
        is_of_component = any(_layer(finding) in each for each in _LAYERS.values())
        is_of_component = is_of_component and finding.code not in (*_OF_OBJECTS, *_OF_UPGRADES)
        if finding.cause in ("", finding.id) and is_of_component and "_cert_" not in finding.code:
            roots.setdefault(finding.host, []).append(finding)
    causes = {finding.cause for finding in findings}
    told: dict[Finding, Finding] = {}
    for node in map(cluster.node, troubled_hosts(cluster, findings)):
        grave = [f for f in roots.get(node.name, ()) if f.severity == "critical" or f.id in causes] or roots.get(
            node.name, []
        )
        edits = _unexplained_edits(cluster, node)
        for edit in sorted(edits, key=lambda edit: not any(edit.is_in(finding) for finding in grave)):
            own = [finding for finding in grave if _layer(finding) in _LAYERS[edit.component]]
            # An edit may show in another component, but not in its manifest: etcd on another port stops kube-apiserver.
            # An edit of which only the date is known can only explain why its own component is down.
            explainable = [finding for finding in grave if not finding.code.endswith(".manifest_broken")]
            others = (*own, *explainable) if edit.lines else (each for each in own if each.code in COMPONENTS_OF)
            others = (found for found in others if not _is_unrelated(found, edit, node, cluster))
            if _LAYERS[edit.component] == ("controllers",):  # nothing else on a node needs them
                others = (each for each in others if each in own or edit.has_value_in(each))
            about = next(filter(edit.may_explain, chain(filter(edit.is_in, grave), others)), None)
            if about and about not in told:
                hinted = f"{about.summary}; changed shortly before{edit.by_whom}: {_describe_edit(edit)}"
                edited = (edit.path, *list(dict.fromkeys(line.key for line in edit.lines))[:_MAX_LINES])
                told[about] = replace(about, summary=hinted, own_summary=about.summary, edited=edited)
    return tuple(told.get(finding, finding) for finding in findings)


def _is_unrelated(finding: Finding, edit: _Edit, node: Node, cluster: Cluster) -> bool:
    """Tell whether the edited server works, and no error of the finding's pods or controllers points at it.

    Each edit restarts its server, and the controllers then exit or wait for their leases.
    """
    is_server = edit.component in ("etcd", "kube-apiserver") and edit.component not in broken(cluster, node)
    if not is_server or node.apiserver is None or edit.is_in(finding) or edit.has_value_in(finding):
        return False
    if finding.code in _OF_PODS:
        return not any(first_of(unescaped(text), *_REFUSALS) for text in finding.observed)
    clients = node.controllers.controllers if node.controllers is not None else ()
    failing = (client for client in clients if client.log_tail and first_of(client.log_tail[-1], "unknown"))
    has_failed_since = any(client.log_written > node.apiserver.started + _WARM for client in failing)
    return _layer(finding) == "controllers" and not has_failed_since


def _layer(finding: Finding) -> str:
    return finding.code.partition(".")[0]


def _unexplained_edits(cluster: Cluster, node: Node) -> list[_Edit]:
    """Return the recent edits that no error message points to: edits of broken components first, then the newest.

    A file that is lost as a whole has findings of its own.
    """
    down = broken(cluster, node)
    failures = list(filter(None, (failure_of(cluster, node, name) for name in down)))
    # Without a sandbox, no file of the control plane is read. Only the runtime's own files name its programs.
    able = (RUNTIME, "kubelet") if any(each.lacks_sandbox for each in failures) else tuple(_LAYERS)
    able = (RUNTIME,) if any(each.program for each in failures) else able
    named = {(place.file, place.line) for failure in failures for place in failure.places[:1]}
    found = []
    for name in able:
        worked = changes_of(cluster, node, name).worked
        changes = changes_of(cluster, node, name).with_worked
        for file in (f for f in changes.files if f.path in changes.recent and f.state == "ok" and f.form != "other"):
            lines = [one for __, one in changes.suspects if one.file == file.path]
            lines = [one for one in lines if name in down or not one.key.startswith(_FIRST_START)]
            is_new = bool(lines) and named.isdisjoint((one.file, one.line) for one in lines)
            if is_new or (name in down and changes.best(file.path) is None and file.path not in dict(named)):
                by_whom = node.history.by_whom(file.path, file.changed) if node.history else ""
                edit = _Edit(name, file.path, lines, file.path in worked, by_whom)
                found.append(((edit.has_worked, name not in down, not lines, -file.changed), edit))
    return [edit for __, edit in sorted(found, key=lambda each: each[0])]


def _describe_edit(edit: _Edit) -> str:
    """Describe the edit for a summary: "--etcd-servers (line 24) in PATH"."""
    words = list(
        dict.fromkeys(f"{d.key or 'text'} ({'removed at ' if d.new is None else ''}line {d.line})" for d in edit.lines)
    )
    rest = f" and {counted(words[_MAX_LINES:], 'more line')}" if words[_MAX_LINES:] else ""
    return f"{', '.join(words[:_MAX_LINES])}{rest} in {edit.path}" if words else edit.path
