"""Repairs webhook_ignore and webhook_restore: when they are possible and what they would change."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from ..._diagnose.apiserver.webhooks import answered_again, hooks, unanswered
from ..._diagnose.rbac.rbac import short_list
from ..._inspect.apiserver.webhooks import IGNORED, Webhook
from ...model import Cluster, Finding, Node
from ..rbac.rbac_plan import admin_args
from ..registry import Case, Planned, StepKind, Undoing

__all__: list[str] = []

_GROUP = "/apis/admissionregistration.k8s.io/v1"


def _plan_ignore(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    dead = unanswered(cluster)
    names = short_list(tuple(each.name for each in dead))
    return Planned(
        f"ignore the admission webhooks {names} until they answer again", _patches(node, dead, "Ignore", cluster)
    )


def _plan_restore(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    back = answered_again(cluster)
    names = short_list(tuple(each.name for each in back))
    return Planned(
        f"set failurePolicy: Fail for the admission webhooks {names} again", _patches(node, back, "Fail", cluster)
    )


def _patches(node: Node, changed: Sequence[Webhook], policy: str, cluster: Cluster) -> dict[str, Any]:
    """Return the arguments of api_patch.sh that set the webhooks' failurePolicy and track them in an annotation.

    The annotation is added before Ignore and removed after Fail, so an interrupted run loses track of no webhook.
    """
    paths: list[str] = []
    bodies: list[str] = []
    for configuration in dict.fromkeys(each.configuration for each in changed):
        names = {each.name for each in changed if each.configuration == configuration}
        before = [each.name for each in hooks(cluster) if each.configuration == configuration and each.ignored]
        noted = [*before, *sorted(names - set(before))] if policy == "Ignore" else [n for n in before if n not in names]
        note = json.dumps({"metadata": {"annotations": {IGNORED: ",".join(noted) or None}}})
        changes: list[dict[str, Any]] = []
        for each in changed:
            if each.configuration == configuration:
                # Somebody may have changed the list since it was read.
                changes.append({"op": "test", "path": f"/webhooks/{each.place}/name", "value": each.name})
                changes.append({"op": "replace", "path": f"/webhooks/{each.place}/failurePolicy", "value": policy})
        both = (note, json.dumps(changes))
        paths += [f"{_GROUP}/{configuration}"] * 2
        bodies += both if policy == "Ignore" else reversed(both)
    return {**admin_args(node), "paths": paths, "bodies": bodies}


StepKind(
    "webhook_ignore",
    "rbac",
    50,
    _plan_ignore,
    answers=(Case("apiserver.webhook_unavailable", consent="apiserver.webhook_ignore"),),
    scripts="api.sh x509.sh admin.sh list.sh rows.sh object_lib.sh api_patch.sh workload_retry.sh",
    limit=360,
    undo=Undoing("if_named", "a webhook that does not answer would reject requests again"),
    doc="""Ignore admission webhooks that do not answer.

Sets C(failurePolicy) to C(Ignore) for webhooks whose service has no ready pod. Nothing is deleted. The configuration
gets an annotation with their names, by which M(kuberevive.cluster.webhook_restore) finds them again.

After many rejected pods, a controller waits up to 17 minutes before its next try. To end that wait, an annotation is
added to each ReplicaSet, DaemonSet and StatefulSet that lacks pods, and removed again. No pod is replaced.

Needs the consent C(apiserver.webhook_ignore), because objects are accepted meanwhile that the webhook would reject.
""",
).register()
StepKind(
    "webhook_restore",
    "rbac",
    60,
    _plan_restore,
    answers=("apiserver.webhook_ignored",),
    scripts="api.sh x509.sh admin.sh object_lib.sh api_patch.sh",
    limit=120,
    undo=Undoing("never", "to ignore a webhook needs the consent apiserver.webhook_ignore"),
    doc="""Stop ignoring admission webhooks that answer again.

Sets C(failurePolicy) to C(Fail) again for webhooks that M(kuberevive.cluster.webhook_ignore) had changed.
""",
).register()
