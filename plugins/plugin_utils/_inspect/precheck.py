"""What the nodes say about a repair that only lacks its consent."""

from __future__ import annotations

from typing import NamedTuple

__all__ = ["Precheck"]


class Precheck(NamedTuple):
    """The answer for one host and consent."""

    # Why the node would refuse the repair in spite of the consent.
    obstacle: str = ""
    # The lines that list the pods for the question.
    pods: tuple[str, ...] = ()
    # How many of them restart, in words.
    number: str = ""
    # The pods that a consent to this list covers.
    covered: tuple[str, ...] = ()
