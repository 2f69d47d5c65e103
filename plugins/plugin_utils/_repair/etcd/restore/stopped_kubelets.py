"""Stops the pods that conflict with a snapshot, and keeps their kubelets stopped until etcd is restored."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ansible.errors import AnsibleError

from ...step_report import StepResult
from ...work import Work
from .moved_pods import Rivals

__all__ = ["Stopped"]

_SCRIPT = "pods_stop.sh"


class Stopped:
    """The nodes whose kubelets a restore has stopped."""

    def __init__(self, work: Work, rivals: Rivals) -> None:
        self._work, self._rivals = work, rivals
        self._hosts: list[str] = []

    def stop(self) -> Iterator[StepResult]:
        """Stop the pods, and the kubelets that would start them again."""
        first = [(host, args["first"]) for host, args in self._rivals.items() if args["first"]]
        others = [(host, args["uids"]) for host, args in self._rivals.items() if args["uids"] != args["first"]]
        for host, uids in (*first, *others):
            args = self._rivals[host]
            answer = self._work.pipe(_SCRIPT, {**args, "uids": uids, "do": "stop"}, 270 + args["grace"], at=host)
            if answer.values.get("was_on"):
                self._hosts.append(host)
            yield self._work.outcome(answer, f"stop the pods on {host} that conflict with the restored data")

    def start(self, only: str = "") -> Iterator[StepResult]:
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
