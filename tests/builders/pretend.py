"""A connection to fake nodes: every step succeeds except the named ones, and start and end times are recorded."""

from __future__ import annotations

import os
import re
import time
from pathlib import Path

from ansible.plugins.connection import ConnectionBase

__all__ = ["Connection"]

DOCUMENTATION = """
name: pretend
short_description: nodes that only pretend
description: PRETEND_LOG is the file to write to, PRETEND_FAILS has the steps that fail, PRETEND_TOGETHER how many \
begin before one ends.
"""


class Connection(ConnectionBase):  # type: ignore[misc]  # ansible-core has no types
    """Chosen by ansible_connection, with this directory in ANSIBLE_CONNECTION_PLUGINS."""

    transport = "pretend"
    has_pipelining = True

    def _connect(self) -> Connection:
        return self

    def close(self) -> None:
        """Nothing is open."""

    def put_file(self, in_path: str, out_path: str) -> None:
        """No repair sends a file."""
        raise AssertionError(in_path)

    def fetch_file(self, in_path: str, out_path: str) -> None:
        """Nor does it ask for one."""
        raise AssertionError(in_path)

    def exec_command(self, cmd: str, in_data: bytes = b"", sudoable: bool = True) -> tuple[int, bytes, bytes]:
        """Take the step that is piped."""
        step = re.findall(r"^KR_STEP=(\S+)$", in_data.decode(), re.MULTILINE)[0]
        kind = step.partition("@")[0]
        log = Path(os.environ["PRETEND_LOG"])
        pairs = (pair.split("=") for pair in os.environ["PRETEND_TOGETHER"].split())
        kinds, wanted = next((pair for pair in pairs if kind in pair[0].split("|")), (kind, "1"))
        _write(log, f"begin {step}")
        until = time.monotonic() + 60
        while len(re.findall(f"begin (?:{kinds})@", log.read_text(encoding="utf-8"))) < int(wanted):
            if time.monotonic() > until:
                return 0, b"@failed waited in vain for the others\n", b""
            time.sleep(0.05)
        _write(log, f"end {step}")
        failed = step in os.environ["PRETEND_FAILS"].split()
        return 0, b"@failed it did not work\n" if failed else b"@changed\n@done\n", b""


def _write(log: Path, line: str) -> None:
    with log.open("a", encoding="utf-8") as file:
        file.write(f"{line}\n")
