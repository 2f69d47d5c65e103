"""Keeps a restore from giving a volume a second writer, or a claim an empty volume without a consent for that."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ansible.errors import AnsibleError

from ...._diagnose.edits.components import is_running
from ...._diagnose.etcd.since_snapshot import Changes
from ...._diagnose.start_needs import lacks
from ....model import Cluster
from ...registry import Refuse
from ...step_report import Part
from ...work import Work

__all__ = ["Rivals", "Stopped", "dangers", "rivals_of"]

_EMPTIED = "etcd.claims_emptied"
_UNSEEN = "etcd.pods_unseen"
_SCRIPT = "pods_stop.sh"

# Host -> the arguments of pods_stop.sh.
Rivals = dict[str, dict[str, object]]


def dangers(changes: Changes, cluster: Cluster) -> dict[str, list[str]]:
    """Map each further consent that the restore lacks to what that consent would cover."""
    claims = [f"{claim.name} {' '.join(claim.pod.unknown)}" for claim in changes.claims if claim.is_started]
    found = {}
    if claims and _EMPTIED not in cluster.allow:
        found[_EMPTIED] = claims
    if changes.missing and _UNSEEN not in cluster.allow:
        found[_UNSEEN] = [*changes.missing, *changes.unseen]
    return found


def rivals_of(changes: Changes, cluster: Cluster) -> Rivals:
    """Return the pods to stop before the restore. Raise Refuse if that is not possible on one of their nodes."""
    found: Rivals = {}
    rivals = [pod for pod in changes.pods if pod.is_rival]
    for host, name in {pod.host: pod.name for pod in rivals}.items():
        node, why = cluster.node(host), f"{name} must be stopped on {host} before its earlier pod starts, but"
        if node.outside:
            raise Refuse(f"{why} --limit excludes that node")
        for lack in lacks(node, cluster, "kubelet") if is_running(node, "kubelet") else ():
            if not any(cluster.would(kind, host) for kind in lack.repairs):
                raise Refuse(f"{why} the kubelet could not start again: {lack.problem}", later=True)
        kind, socket = (node.runtime.kind, node.runtime.socket) if node.runtime is not None else ("", "")
        found[host] = {"runtime": kind, "socket": socket, "uids": [pod.uid for pod in rivals if pod.host == host]}
    return found


class Stopped:
    """The nodes whose kubelets a restore has stopped."""

    def __init__(self, work: Work, rivals: Rivals) -> None:
        self._work, self._rivals = work, rivals
        self._hosts: list[str] = []

    def stop(self) -> Iterator[Part]:
        """Stop the pods, and the kubelets that would start them again."""
        for host, args in self._rivals.items():
            answer = self._work.pipe(_SCRIPT, {**args, "do": "stop"}, 300, at=host)
            if answer.values.get("was_on"):
                self._hosts.append(host)
            yield self._work.outcome(answer, f"stop the pods that have moved to {host}")

    def start(self, only: str = "") -> Iterator[Part]:
        """Start these kubelets again, or only that of one host."""
        for host in [host for host in self._hosts if only in ("", host)]:
            self._hosts.remove(host)
            answer = self._work.pipe(_SCRIPT, {**self._rivals[host], "do": "start"}, 120, at=host)
            yield self._work.outcome(answer, f"start the kubelet of {host}")

    def give_up(self, only: str = "") -> None:
        """Start them after a failure. The next run finds a kubelet that stays stopped."""
        for host in [host for host in self._hosts if only in ("", host)]:
            with suppress(AnsibleError):
                list(self.start(host))
