"""Makes one test of a rule that holds for many files, repairs or pages."""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Any

__all__ = ["for_each"]


def for_each(subjects: Collection[Any]) -> Callable[[Callable[[Any], None]], Callable[[], None]]:
    """Decorate a test of one subject. The result tries all subjects, and names each one that fails."""

    def decorate(rule: Callable[[Any], None]) -> Callable[[], None]:
        def test() -> None:
            assert subjects
            failures = []
            for subject in subjects:
                try:
                    rule(subject)
                except AssertionError as error:
                    failures.append(f"{str(subject)[:120]}: {error}")
            assert not failures, "\n".join(failures)

        return test

    return decorate
