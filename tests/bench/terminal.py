"""Runs a program that asks its questions in a terminal, and answers them with keys."""

from __future__ import annotations

import os
import pty
import re
import select
import subprocess
import termios
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

__all__ = ["Ended", "answered"]

_KEYS = re.compile(
    r"\x1b(\][^\x07\x1b]*(\x07|\x1b\\)|\[[0-9;?]*[A-Za-z])"
)  # what moves the cursor and colours the text


class Ended(Exception):
    """It failed, or took too long: its last words."""


def answered(
    argv: Sequence[str], answers: Mapping[str, tuple[str, str]], cwd: Path, env: Mapping[str, str], limit: float
) -> tuple[str, int]:
    """Run a program on a terminal and answer its questions. Return its output and the number of questions.

    answers maps the beginning of a question to the keys to type and their echo.
    """
    ours, its = pty.openpty()
    termios.tcsetwinsize(its, (50, 200))
    said, read, asked, seen = "", 0, 0, ""
    deadline = time.monotonic() + limit
    with subprocess.Popen(argv, cwd=cwd, env={**os.environ, **env}, stdin=its, stdout=its, stderr=its) as program:
        os.close(its)
        while time.monotonic() < deadline:
            if not select.select([ours], [], [], 1)[0]:
                continue
            try:
                said += os.read(ours, 65536).decode(errors="replace")
            except OSError:  # nobody has the terminal any more
                break
            text = _KEYS.sub("", said)
            if seen:  # it draws its question again until it has read the answer
                if (at := text.find(seen, read)) >= 0:
                    read, seen = at + len(seen), ""
                continue
            for question, (keys, echo) in answers.items():
                if (at := text.find(question, read)) >= 0:
                    time.sleep(0.5)  # until it listens
                    os.write(ours, keys.encode())
                    read, seen, asked = at, echo, asked + 1
                    break
        else:
            program.kill()
    os.close(ours)
    text = _KEYS.sub("", said).replace("\r", "")
    if program.returncode:
        last = [line.strip() for line in text.splitlines() if line.strip()][-1:] or ["no word"]
        raise Ended(f"not ended after {limit:.0f} s: {last[0]}" if program.returncode < 0 else last[0])
    return text, asked
