"""Name the failing pod of an application that is down for an unknown reason, so that its new log lines are read."""

from __future__ import annotations

from ...model import Cluster, Finding
from ..common.clues import Clues, Part, means
from .accounts import accounts
from .following import CODES
from .silence import host_of
from .wording import state_of

__all__: list[str] = []


@means(30)
def _failing_pod(symptom: Finding, cluster: Cluster) -> Clues:
    account = accounts(cluster).get(symptom.object) if symptom.code in CODES else None
    if account is None or account.pod is None:
        return Clues()
    host = host_of(account.pod.node, cluster)
    result = f"does not work ({state_of(account, cluster)})"
    return Clues(failing=(Part(f"the pod {account.pod.name}", result, host.name if host else "", account.pod.name),))
