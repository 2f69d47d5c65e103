"""Lets a worker of Ansible clean up before a signal ends it."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from contextlib import contextmanager

__all__ = ["unwinding"]


@contextmanager
def unwinding() -> Iterator[None]:
    """Let the block remove its unfinished files before a signal ends the process. Ansible's handler ends it at once."""
    received: list[int] = []

    def unwind(number: int, __: object) -> None:
        received.append(number)
        if len(received) == 1:  # Ansible sends SIGTERM after SIGINT
            raise KeyboardInterrupt

    numbers = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
    before = {number: signal.signal(number, unwind) for number in numbers if signal.getsignal(number) != signal.SIG_IGN}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
        if received:
            signal.raise_signal(received[0])
