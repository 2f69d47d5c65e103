"""Which Secrets may hold the token of a lost service account key, and which pods fail with them. Pure."""

from __future__ import annotations

import re

from ..._inspect.applications.applications import Pod
from ...model import Cluster, once
from ..applications.accounts import account_of
from ..applications.unready import siblings_of, unready_pods
from ..common.failure_rules import first_of
from .shared_keys import rejected_tokens

__all__ = ["failing_with", "secrets_to_test"]

_GIVEN_TO_ALL = re.compile(r".*-token-[a-z0-9]{5}")  # before Kubernetes 1.24, each pod has such a Secret


@once
def secrets_to_test(cluster: Cluster) -> tuple[str, ...]:
    """Return the Secrets of the pods that are not ready, and those whose token on a node a wrong key has signed."""
    tokens = (token for node in cluster.nodes for token in rejected_tokens(node, cluster) if token.stored)
    mounted = (f"{token.pod.partition('/')[0]}/{token.path.split('/')[-3]}" for token in tokens if "/" in token.pod)
    return tuple(sorted({*mounted, *(secret for pod in unready_pods(cluster) for secret in pod.secrets)}))


def failing_with(secret: str, cluster: Cluster) -> list[str]:
    """Return the pods that the Secret's rejected token keeps from working."""
    users = (pod for pod in unready_pods(cluster) if secret in pod.secrets and _needs(pod, secret, cluster))
    return sorted({name for pod in users for name in siblings_of(pod, cluster)})


def _needs(pod: Pod, secret: str, cluster: Cluster) -> bool:
    """Tell whether a pod that has started asks for the Secret itself, or else fails because of a credential."""
    if not any(container.running_since or container.ending for container in pod.containers):
        return False
    account = account_of(pod.name, cluster)
    return not _GIVEN_TO_ALL.fullmatch(secret) or bool(account and first_of(account.error.text, "credential"))
