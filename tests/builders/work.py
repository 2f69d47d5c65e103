"""A repair whose nodes only pretend: what each script is answered with, on which host, is the test's to say."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import nullcontext
from types import SimpleNamespace
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import Cluster, Diagnosis, StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import lacking
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step
from builders.captured import captured

__all__ = ["Work", "planned"]


def planned(kind: str, args: dict[str, Any], host: str = "m1") -> Step:
    """A step of that kind as judge plans it."""
    registry.load()
    return Step(kind, registry.KINDS[kind].phase, host, kind, (), args)


class Work(StepBase):
    """answers: (last of the scripts, args, host) -> what it prints; empty: done, and nothing to tell."""

    def __init__(self, answers: Callable[[str, dict[str, Any], str], str], host: str = "m1") -> None:
        self.answers = answers
        self.host = host
        self.store = SimpleNamespace(  # type: ignore[assignment]  # a test double
            run_id="run1", note={}.get, locked=lambda name: nullcontext()
        )
        self._vars = {}
        self.asked: list[tuple[str, str]] = []  # (script, host)
        self.marks: list[tuple[str, str]] = []  # (open, stays or back, host) of the marks of trials

    def pipe(
        self, script: str, args: dict[str, Any], limit: int = 0, at: str = "", feed: Iterable[bytes] | None = None
    ) -> Answer:
        """One script on one host."""
        assert lacking(script, args) == ""
        name, where = script.rsplit(maxsplit=1)[-1].removesuffix(".sh"), at or self.host
        if name == "trial_mark":
            self.marks.append((args["do"], where))
            return Answer(0, "@done\n", "")
        self.asked.append((name, where))
        args = args if feed is None else {**args, "feed": b"".join(feed)}
        return Answer(0, self.answers(name, args, where) or "@done\n", "")

    def diagnosis_now(self) -> tuple[Diagnosis, Cluster]:
        """Nothing else is wrong, so a trial finds no further correction."""
        return Diagnosis((), (), (), ()), captured("current", "healthy")

    def streams(self, at: str) -> bool:
        """No: there is no connection."""
        return False
