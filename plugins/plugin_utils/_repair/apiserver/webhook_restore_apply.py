"""Put each webhook that answers a call back in force, and take that back if it breaks admission."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..._transport.waiting import scaled
from ...model import Step
from ..step_report import StepResult
from ..trial import Act, on_trial
from ..trial_goal import Goal
from ..work import Criterion, StepRefused, Work
from .webhook_calls import Caller
from .webhooks_plan import IgnoredWebhook, RestoreArgs, note_patch, policy_patch, selector_patch

__all__ = ["apply"]

_SCRIPTS = "api_patch.sh"
_LOADING = 3  # seconds for the API servers to load a changed configuration
_GOAL = Goal(absent=("apiserver.webhook_unavailable", "apiserver.admission_failing"))


def apply(work: Work, step: Step[RestoreArgs]) -> Iterator[StepResult]:
    """Call each webhook, and put its policy on trial if it answers. Refuse if none answers."""
    caller, noted = Caller(work, step.args["masters"]), dict(step.args["noted"])
    silent, failed = list[str](), list[str]()

    def patch(path: str, body: str) -> StepResult:
        args = {**step.args["masters"][step.host], "paths": [path], "bodies": [body]}
        return work.outcome(work.pipe(_SCRIPTS, args), step.title)

    def set_policy(webhook: IgnoredWebhook, policy: str, is_certain: bool = True) -> Iterator[StepResult]:
        part = patch(webhook["path"], policy_patch([(webhook["place"], webhook["name"])], policy))
        yield part if part.failed else replace(part, lines=(f"set failurePolicy: {policy} for {webhook['name']}",))

    def set_aside(webhook: IgnoredWebhook, is_aside: bool, is_certain: bool = True) -> Iterator[StepResult]:
        name = webhook["name"]
        part = patch(webhook["path"], selector_patch(webhook["place"], name, webhook["selector"], is_aside=is_aside))
        yield part if part.failed else replace(part, lines=(f"set {name} aside" if is_aside else f"put {name} back",))

    def acts_for(webhook: IgnoredWebhook) -> Iterator[Act]:
        name = webhook["name"]
        if name in noted[webhook["path"]]:
            to_fail, to_ignore = partial(set_policy, webhook, "Fail"), partial(set_policy, webhook, "Ignore")
            yield Act(to_fail, to_ignore, f"the policy Fail of {name}")
        if "selector" in webhook:
            yield Act(partial(set_aside, webhook, False), partial(set_aside, webhook, True), f"the selector of {name}")

    for each in step.args["webhooks"]:
        path, name = each["path"], each["name"]
        hook = caller.webhook(path, name)
        if why := caller.why_silent(hook):
            silent.append(f"{name} stays ignored: {why}")
            continue
        criterion = Criterion(partial(caller.why_rejected, hook), seconds=0, prepare=_await_loading, goal=_GOAL)
        part = on_trial(work, step, list(acts_for(each)), criterion).part
        failed += filter(None, [part.failed])
        yield replace(part, failed="")
        # The note goes last, so that a killed run loses track of no ignored webhook.
        if not part.failed and name in noted[path]:
            noted[path] = [other for other in noted[path] if other != name]
            yield patch(path, note_patch(noted[path]))
    if len(silent) == len(step.args["webhooks"]):
        raise StepRefused("no_answer", "; ".join(silent))
    yield StepResult(lines=tuple(silent), failed="; ".join(failed))


def _await_loading() -> None:
    time.sleep(scaled(_LOADING))
