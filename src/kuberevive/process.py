"""Runs a child process to its end, even if our terminal or output goes away."""

from __future__ import annotations

import os
import signal
import subprocess
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import IO

__all__ = ["Interrupted", "run", "write"]

_SIGNALS = (signal.SIGINT, signal.SIGTERM)
_DRAIN_TIME = 2  # seconds to wait for the child's remaining output; a process that it left may keep the pipe open


class Interrupted(Exception):
    """A signal has ended the program."""

    def __init__(self, number: int) -> None:
        super().__init__(number)
        self.exit_code = 128 + number


def write(descriptor: int, data: bytes) -> None:
    """Write the data, or drop it if the reader is gone: `| head` must not end a repair halfway."""
    with suppress(OSError):
        while data:
            data = data[os.write(descriptor, data) :]


def run(argv: Sequence[str], environment: Mapping[str, str], output: int) -> int:
    """Run a program with stdout on the descriptor `output`. Return its exit code, or raise Interrupted on a signal."""
    received: list[int] = []
    targets = [each if os.isatty(each) else subprocess.PIPE for each in (output, 2)]
    if targets[1] == subprocess.PIPE and os.path.sameopenfile(output, 2):
        targets[1] = subprocess.STDOUT  # one pipe keeps the order of the lines
    child = subprocess.Popen(argv, env=environment, stdout=targets[0], stderr=targets[1])

    def pass_on(number: int, __: object) -> None:
        received.append(number)
        # A second interruption would end Ansible while it cleans up after the first.
        if number != signal.SIGINT or not _is_in_foreground():
            child.send_signal(number)

    before = {each: signal.signal(each, pass_on) for each in _SIGNALS if signal.getsignal(each) != signal.SIG_IGN}
    pipes = [(pipe, to) for pipe, to in ((child.stdout, output), (child.stderr, 2)) if pipe]
    relays = [threading.Thread(target=_relay, args=each, daemon=True) for each in pipes]
    for relay in relays:
        relay.start()
    code = child.wait()
    for number, handler in before.items():
        signal.signal(number, handler)
    for relay in relays:
        relay.join(_DRAIN_TIME if received or code < 0 else None)
    if received or code < 0:
        raise Interrupted(received[0] if received else -code)
    return code


def _relay(pipe: IO[bytes], descriptor: int) -> None:
    while data := os.read(pipe.fileno(), 65536):
        write(descriptor, data)


def _is_in_foreground() -> bool:
    """Return whether we are the terminal's foreground process group, so that Ctrl-C also reaches the child."""
    with suppress(OSError), open("/dev/tty", "rb", buffering=0) as terminal:
        return os.tcgetpgrp(terminal.fileno()) == os.getpgrp()
    return False
