"""What the operator sees of long work: bytes, percent and time left. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from .._diagnose.common.sizes import human

__all__ = ["Meter"]

_FIRST = 2  # seconds before the first line: what is quick needs none
_BETWEEN = 10  # seconds between two lines
_SMALLEST = 64 << 20  # bytes; below this, the transfer is not what takes the time


@dataclass
class Meter:
    """A progress meter that follows one piece of work at a time."""

    _work: str = ""
    _began: float = 0
    # The bytes already done at _began.
    _first: int = 0
    _last: int = 0
    _due: float = 0

    def line(self, work: str, done: int, total: int, now: float) -> str:
        """Record the progress, and return a line if one is due at `now`, else ""."""
        if work != self._work or done < self._last:
            self._work, self._began, self._first, self._due = work, now, done, now + _FIRST
        self._last = done
        if now < self._due or total < _SMALLEST or not self._first < done < total:
            return ""
        self._due = now + _BETWEEN
        left = (total - done) * (now - self._began) / (done - self._first)
        time = f"{left / 60:.0f} min" if left >= 120 else f"{max(left, 1):.0f} s"
        return f"{work}: {human(done)} of {human(total)} ({100 * done // total} %), about {time} left"
