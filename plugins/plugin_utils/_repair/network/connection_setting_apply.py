"""Change the setting at which a connection fails, and take the change back unless that connection then works."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from ..._diagnose.network.failed import works
from ..._transport.waiting import wait
from ...model import Step
from ..edits.config_revert_apply import change_files
from ..step_report import Part
from ..work import Work
from .connection_plan import SettingArgs

__all__ = ["apply"]

_PATIENCE = 60  # seconds


def apply(work: Work, step: Step[SettingArgs]) -> Iterator[Part]:
    """Change one file after the other."""
    for each in step.args["changes"]:
        part = change_files(work, step.title, each, partial(_still_failing, work, *each["proof"]))
        yield part
        if each["note"] and not part.failed:
            yield Part(lines=(each["note"],))


def _still_failing(work: Work, host: str, client: str, server: str) -> str:
    """Wait for the connection. Return "" if it works, or else its name."""
    name = f"the failing connection from {client} on {host} to {server}"
    return wait(_PATIENCE, lambda: "" if works(work.cluster_now(), host, client, server) else name)
