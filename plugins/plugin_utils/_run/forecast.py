"""Forecast a run by predicting its steps. Used only for reports: no step is run from a forecast."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace

from .._diagnose.causes import causes_of
from .._repair.phases import PHASES, RECOVERY
from .._repair.predict import predict
from .._repair.registry import KINDS
from ..model import Cluster, Diagnosis, Finding, Forecast, Refusal, Step, by_key
from .diagnosis import diagnosed

__all__ = ["after_check", "before_run"]


def before_run(now: Diagnosis, cluster: Cluster, inside: Collection[str] = ()) -> Diagnosis:
    """Return the diagnosis with each refusal as it will stand when its turn comes.

    Earlier steps may turn a refusal into a step, or make it needless. A refusal that asks for consent now is always
    kept. `inside` holds the hosts of --limit.
    """
    has_steps = any(not inside or step.host in inside for step in now.steps)
    if not has_steps or all(each.consent for each in now.refusals):
        return now
    refused = {_key(each): each for each in now.refusals if not each.consent}
    known = {_key(step): step for step in now.steps}
    order: dict[tuple[str, str], Step] = {}
    then = now
    for phase in (turn.phase for turn in RECOVERY):
        refused |= {_key(r): r for r in then.refusals if _key(r) in refused and KINDS[r.kind].phase == phase}
        due = [s for s in then.steps if s.phase == phase and _key(s) not in order]
        for step in due:
            if _key(step) in known or _key(step) in refused:
                refused.pop(_key(step), None)
                order[_key(step)] = known.get(_key(step), step)
        if taken := [step for step in due if not inside or step.host in inside]:
            cluster = predict(cluster, taken)
            then = diagnosed(cluster)
    left = {(finding.code, finding.host) for finding in then.findings}
    stay = [r for r in refused.values() if any((code, r.host) in left for code in r.codes)]
    return replace(
        now,
        steps=_in_order(now.steps, order),
        refusals=(*(r for r in stay if not r.later), *(r for r in now.refusals if r.consent)),
        undecided=tuple(r for r in stay if r.later),
    )


def _in_order(planned: Collection[Step], order: Mapping[tuple[str, str], Step]) -> tuple[Step, ...]:
    """Return the predicted steps, inserting each planned step that they lack at the end of its phase."""
    steps = list(order.values())
    for step in planned:
        if _key(step) not in order:
            earlier = (n for n, each in enumerate(steps, 1) if PHASES.index(each.phase) <= PHASES.index(step.phase))
            steps.insert(max(earlier, default=0), step)
    return tuple(steps)


def after_check(predicted: Diagnosis, observed: Diagnosis) -> Diagnosis:
    """Return the diagnosis of what would be left after the steps of --check, with a Forecast of the rest.

    `observed` judges the same facts without those steps. A prediction starts nothing, so it still finds etcd silent
    after its certificates were renewed. Such a finding is awaited, not left: only a real run can show it gone.
    """
    before, after = by_key(observed.findings), by_key(predicted.findings)
    refused = [r for r in predicted.refusals if not r.later]
    blocked = {f"{code}@{r.host}" for r in refused for code in r.codes}
    asking = {f"{code}@{r.host}" for r in refused if r.consent for code in r.codes}
    undecided = {f"{code}@{r.host}" for r in predicted.refusals if r.later for code in r.codes}
    planned = {f"{code}@{step.host}" for step in predicted.steps for code in step.codes}

    def is_awaited(finding: Finding) -> bool:
        """Tell whether the finding should clear after the steps, although the prediction cannot show that."""
        chain = [finding, *causes_of(finding, after)]
        root = chain[-1]
        if root.id in planned or any(each.id in asking for each in chain):
            return False
        if root.key in before and any(each.key not in after for each in causes_of(before[root.key], before)):
            return True
        is_made_by_a_step = root.id not in before and not root.repair
        return root.id not in blocked and (is_made_by_a_step or root.settling or root.id in undecided)

    awaited = tuple(finding for finding in predicted.findings if is_awaited(finding))
    awaited_keys = {finding.key for finding in awaited}
    remaining = tuple(finding for finding in predicted.findings if finding.key not in awaited_keys)
    left = {finding.id for finding in remaining}
    lasting = {(o.code, o.host) for o in observed.unknown if not o.cause}
    stays = {o: o.cause in left or (o.code, o.host) in lasting for o in predicted.unknown}
    refusals = tuple(r for r in predicted.refusals if r.consent or any(f"{code}@{r.host}" in left for code in r.codes))
    return replace(
        predicted,
        findings=remaining,
        refusals=refusals,
        unknown=tuple(o for o in predicted.unknown if stays[o]),
        forecast=Forecast(
            cleared=tuple(finding for finding in observed.findings if finding.key not in after),
            awaited=awaited,
            unknown=tuple(o for o in predicted.unknown if not stays[o]),
        ),
    )


def _key(repair: Step | Refusal) -> tuple[str, str]:
    return repair.kind, repair.host
