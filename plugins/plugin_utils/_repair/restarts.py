"""Keep every repair from stopping a running component that could not start again. Pure."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._diagnose.edits.failure import RUNTIME
from .._diagnose.start_needs import Lack, is_running, lacks
from ..model import Cluster, Node, Refusal, Step
from . import registry

__all__ = ["RESTARTS", "guard_restart"]

_Components = Callable[[Mapping[str, Any]], Iterable[str]]
_KUBELET, _API = "kubelet", "kube-apiserver"


def _all(components: _Components, *kinds: str) -> dict[str, _Components]:
    """Map each of the repair kinds to the same components."""
    return dict.fromkeys(kinds, components)


# By kind of repair: the components that a step with these arguments may stop. A test compares this with the scripts.
RESTARTS: dict[str, _Components] = {
    **_all(
        lambda args: [_KUBELET],
        *("kubelet_flags", "kubelet_cgroup", "host_name", "kubelet_config", "kubelet_flags_file", "kubelet_kubeconfig"),
        *("kubelet_credential", "kubelet_checkpoint", "kubelet_start", "kubelet_reload", "kubelet_resolver"),
        *("kubelet_serving", "kubelet_relist", "kubelet_backoff_reset", "controller_backoff_reset", "image_copy"),
        *("node_register", "pod_tokens", "address_move", "address_follow", "runtime_database"),
        *("etcd_release", "etcd_member_replace", "etcd_quorum_restore", "etcd_volume"),
    ),
    **_all(lambda args: [_KUBELET] if args["restart"] else [], "named_file", "etcd_data_owner"),
    "kubelet_serving_approve": lambda args: [] if args.get("request") else [_KUBELET],
    "runtime_config": lambda args: [RUNTIME],
    "runtime_start": lambda args: [] if args["shim"] else [RUNTIME],
    **_all(
        lambda args: [_API],
        *("apiserver_probes", "apiserver_etcd_servers", "encryption_config_sync", "encryption_rewrite"),
        *("component_restart", "rbac_autoupdate", "rbac_bootstrap"),
    ),
    **_all(lambda args: args["components"], "controller_restart", "etcd_restart"),
    "etcd_defragment": lambda args: ["etcd"] if args["raise"] else [],
    "manifest_copy_remove": lambda args: [each["component"] for each in args["pods"]],
    "config_revert": lambda args: [each["node"]["component"] for each in args["components"]],
}
# These restart the component on every host of the control plane.
_EVERYWHERE = ("encryption_rewrite", "etcd_defragment")


def guard_restart(step: Step, cluster: Cluster, before: Sequence[Step], after: Sequence[Step]) -> Step | Refusal:
    """Return the refusal of a step that would stop what could not start again, or the step with its conditions.

    before, after: the other planned steps of its host. The conditions are two arguments:
    relies_on: the kinds of earlier steps that must have succeeded when this one begins.
    keeps_kubelet: a later step repairs more of the kubelet's files, and only the last one stops the kubelet.
    """
    then = registry.KINDS[step.kind].then
    earlier = [each for each in before if cluster.attempts.get((each.kind, each.host)) not in ("failed", "refused")]
    conditions: dict[str, Any] = {}
    for node, component, lack in _lacks(step, cluster):
        is_here = node.name == step.host
        if is_here and _repairs(step, lack):
            continue
        if first := next((each for each in earlier if is_here and _repairs(each, lack)), None):
            conditions["relies_on"] = sorted({*conditions.get("relies_on", ()), first.kind})
        elif then and any(registry.KINDS[each.kind].then == then and _repairs(each, lack) for each in after):
            conditions["keeps_kubelet"] = True
        else:
            name = f"the {component}" if component in (_KUBELET, RUNTIME) else component
            reason = f"{name} of {node.name} keeps running, because it could not start again: {lack.problem}"
            return Refusal(step.kind, step.host, step.codes, f'"{step.title}" is skipped, and {reason}', later=True)
    return replace(step, args={**step.args, **conditions}) if conditions else step


def _lacks(step: Step, cluster: Cluster) -> Iterator[tuple[Node, str, Lack]]:
    """Yield (node, component, lack) for each reason why a component that the step may stop could not start again."""
    for component in RESTARTS[step.kind](step.args) if step.kind in RESTARTS else ():
        for node in cluster.control_plane if step.kind in _EVERYWHERE else (cluster.node(step.host),):
            for lack in lacks(node, cluster, component) if is_running(node, component) else ():
                if not any(cluster.would(kind, node.name) for kind in lack.repairs):
                    yield node, component, lack


def _repairs(step: Step, lack: Lack) -> bool:
    """Tell whether the step repairs this lack."""
    if step.kind == "config_revert" and lack.path:
        lines = (line for each in step.args["components"] for line in each["ways"][0]["diff"])
        return any(lack.path in line for line in lines)
    return step.kind in lack.repairs
