"""Which files of a component changed shortly before it broke. Pure."""

from __future__ import annotations

from ..._inspect.edits.history import History

__all__ = ["DAY", "is_recent", "last_good_start", "recent_files"]

DAY = 86400
_MONTH = 30 * DAY
_SETUP = 30  # seconds after the kubelet's first start in which an installer still writes files


def last_good_start(history: History, component: str) -> int:
    """Return when the component last started and then worked, or 0 if unknown."""
    pods = history.stored.pods.get(component, ()) if history.stored else ()
    run = history.last_ended_run(component)
    return max((pod.ready for pod in pods), default=run.began if run else 0)


def is_recent(history: History, component: str, at: int) -> bool:
    """Return whether the time is after the node's setup, and within a day or since the component's last good start.

    Most files only take effect at the next start, so an old edit can be the cause.
    """
    since = last_good_start(history, component) or history.now - _MONTH
    return at > history.set_up + _SETUP and at >= min(since, history.now - DAY)


def recent_files(history: History, component: str) -> tuple[str, ...]:
    """Return the paths of the component's existing files that changed recently."""
    files = history.files.get(component, ())
    return tuple(f.path for f in files if f.state != "missing" and is_recent(history, component, f.changed))
