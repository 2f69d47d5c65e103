"""Ask the API server whether it accepts the tokens in the Secrets of failing pods. No token leaves the node."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...._diagnose.addons.suspects import reader
from ...._diagnose.pki.stored_tokens import secrets_to_test
from ...._inspect.pki.stored_tokens import StoredTokens
from ...._repair.clients.api_access import asking_args
from ..read import ClusterRead, Known, Reader
from ..sections import ask_script

__all__: list[str] = []

_LIMIT = 60  # seconds


def _due(known: Known) -> Iterator[tuple[str, ...]]:
    """Yield the Secrets if one is new, or if a step may have changed a key or a token."""
    cluster, facts = known.observed, known.observed.stored_tokens
    wanted = tuple(sorted({*secrets_to_test(cluster), *facts.rejected}))
    is_old = facts.after_steps != len(cluster.attempts) or not set(wanted) <= set(facts.asked)
    if wanted and is_old and known.scope.purpose not in ("wait", "trial") and reader(cluster) is not None:
        yield wanted


def _read(work: Reader, known: Known, due: Sequence[tuple[str, ...]]) -> StoredTokens:
    cluster, (secrets,) = known.observed, due
    if (master := reader(cluster)) is None:
        return cluster.stored_tokens
    args = {**asking_args(master), "ca_key": "", "precheck": True, "secrets": secrets}
    answer = ask_script(work, master.name, "stored_tokens.sh", args, _LIMIT)
    rejected = tuple(secret for secret in secrets if f"rejected {secret}" in answer.rest)
    return StoredTokens(secrets, rejected, answer.unfinished, len(cluster.attempts))


ClusterRead("stored_tokens", 38, "the tokens in the Secrets of failing pods", _due, _read).register()
