"""Where no message of a component points to a line of its configuration, a recent change does."""

from __future__ import annotations

from dataclasses import replace
from itertools import chain

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.changes import Difference, changes_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.failure import broken, failure_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.peers import troubled
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.sizes import counted
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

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
_NAMED = 3  # lines in the summary


def with_changes(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """On each node with a problem, the root cause also names the lines that were changed last."""
    if not any(node.history for node in cluster.nodes):
        return findings
    roots: dict[str, list[Finding]] = {}
    for finding in findings:
        if finding.cause in ("", finding.id) and any(_layer(finding) in each for each in _LAYERS.values()):
            roots.setdefault(finding.host, []).append(finding)
    causes = {finding.cause for finding in findings}
    told: dict[Finding, Finding] = {}
    for node in map(cluster.node, troubled(cluster, findings)):
        grave = [f for f in roots.get(node.name, ()) if f.severity == "critical" or f.id in causes] or roots.get(
            node.name, []
        )
        for component, lines in _unexplained(cluster, node):
            if (about := _about(grave, component, lines)) and about not in told:
                told[about] = replace(about, summary=f"{about.summary}; changed shortly before: {_named(lines)}")
    return tuple(told.get(finding, finding) for finding in findings)


def _layer(finding: Finding) -> str:
    return finding.code.partition(".")[0]


def _about(findings: list[Finding], component: str, lines: list[Difference]) -> Finding | None:
    """The finding that mentions the change, or else one of that component, or any: etcd on another port stops kube-apiserver."""
    words = {word for one in lines for word in (one.file, one.key) if word.startswith(("/", "--"))}
    mentions = (f for f in findings if any(word in text for word in words for text in (f.summary, *f.evidence)))
    return next(chain(mentions, (f for f in findings if _layer(f) in _LAYERS[component]), findings), None)


def _unexplained(cluster: Cluster, node: Node) -> list[tuple[str, list[Difference]]]:
    """Component and differences of each changed file, the newest first, unless a message points to one of these lines.

    A file that is lost as a whole has findings of its own.
    """
    failures = filter(None, (failure_of(cluster, node, name) for name in broken(cluster, node)))
    named = {(place.file, place.line) for failure in failures for place in failure.places[:1]}
    every = {name: changes_of(cluster, node, name) for name in _LAYERS}
    files = sorted(((name, file) for name in every for file in every[name].files), key=lambda each: -each[1].changed)
    found = (
        (name, [one for __, one in every[name].suspects if one.file == file.path])
        for name, file in files
        if file.state == "ok"
    )
    return [(name, lines) for name, lines in found if lines and named.isdisjoint((d.file, d.line) for d in lines)]


def _named(lines: list[Difference]) -> str:
    words = list(dict.fromkeys(f"{d.key or 'text'} ({'removed at ' * (d.new is None)}line {d.line})" for d in lines))
    rest = f" and {counted(words[_NAMED:], 'more line')}" if words[_NAMED:] else ""
    return f"{', '.join(words[:_NAMED])}{rest} in {lines[0].file}"
