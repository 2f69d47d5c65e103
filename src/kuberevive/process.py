"""Runs a child process to its end, even if our terminal or output goes away."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from typing import IO

__all__ = ["Interrupted", "interruptible", "launcher", "run", "write"]

_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
_DRAIN_TIME = 2  # seconds to wait for the child's remaining output; a process that it left may keep the pipe open


class Interrupted(BaseException):
    """A signal has ended the program. Like KeyboardInterrupt, this passes every `except Exception`."""

    def __init__(self, number: int, child: int = 0) -> None:
        super().__init__(number)
        self.exit_code = 128 + number
        # The process id of the child that has ended with the signal; 0 if none was running.
        self.child = child


def interruptible() -> AbstractContextManager[None]:
    """Let a signal raise Interrupted in the block, so that its temporary files are removed."""

    def interrupt(number: int, __: object) -> None:
        raise Interrupted(number)

    return _handling(interrupt)


@contextmanager
def _handling(handler: Callable[[int, object], None]) -> Iterator[None]:
    """Handle the signals in the block, except those that are ignored, as under nohup."""
    before = {each: signal.signal(each, handler) for each in _SIGNALS if signal.getsignal(each) != signal.SIG_IGN}
    try:
        yield
    finally:
        for number, earlier in before.items():
            signal.signal(number, earlier)


def launcher() -> list[str]:
    """Return the arguments that start this program again, whatever the PATH is."""
    if os.path.basename(sys.argv[0]) == "kuberevive":
        return [os.path.abspath(sys.argv[0])]
    return [sys.executable, "-P", "-m", "kuberevive"]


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
    # SIGHUP would kill Ansible, but not its workers. So the child ignores that signal, and gets SIGTERM instead.
    on_hangup = signal.signal(signal.SIGHUP, signal.SIG_IGN)
    try:
        child = subprocess.Popen(argv, env=environment, stdout=targets[0], stderr=targets[1])
    finally:
        signal.signal(signal.SIGHUP, on_hangup)

    def pass_on(number: int, __: object) -> None:
        received.append(number)
        # A second interruption would end Ansible while it cleans up after the first.
        if number != signal.SIGINT or not _is_in_foreground():
            child.send_signal(signal.SIGTERM if number == signal.SIGHUP else number)

    pipes = [(pipe, to) for pipe, to in ((child.stdout, output), (child.stderr, 2)) if pipe]
    relays = [threading.Thread(target=_relay, args=each, daemon=True) for each in pipes]
    with _handling(pass_on):
        for relay in relays:
            relay.start()
        code = _wait(child)
    for relay in relays:
        relay.join(_DRAIN_TIME if received or code < 0 else None)
    if received or code < 0:
        raise Interrupted(received[0] if received else -code, child.pid)
    return code


def _wait(child: subprocess.Popen[bytes]) -> int:
    """Return the child's exit code. A wait without a timeout would sleep through a signal that has just arrived."""
    while child.returncode is None:
        with suppress(subprocess.TimeoutExpired):
            child.wait(1)
    return child.returncode


def _relay(pipe: IO[bytes], descriptor: int) -> None:
    while data := os.read(pipe.fileno(), 65536):
        write(descriptor, data)


def _is_in_foreground() -> bool:
    """Return whether we are the terminal's foreground process group, so that Ctrl-C also reaches the child."""
    with suppress(OSError), open("/dev/tty", "rb", buffering=0) as terminal:
        return os.tcgetpgrp(terminal.fileno()) == os.getpgrp()
    return False
