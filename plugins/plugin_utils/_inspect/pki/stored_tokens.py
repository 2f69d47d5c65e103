"""The value of Cluster.stored_tokens."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["StoredTokens"]


@dataclass(frozen=True)
class StoredTokens:
    """What the API server says of the tokens in some Secrets, each named NAMESPACE/NAME."""

    asked: tuple[str, ...] = ()
    rejected: tuple[str, ...] = ()
    # Why the answer is incomplete.
    unread: str = ""
    # The number of steps that the run had begun before the question.
    after_steps: int = 0
