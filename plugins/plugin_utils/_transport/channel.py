"""Runs a sh script on a node and streams its input and output: bulk data needs no memory, and progress shows at once.

Ansible's connections take all input and return all output in one piece. So Ansible logs in and becomes root as usual,
and this module takes over when the script is to be sent.
"""

from __future__ import annotations

import os
import re
import select
import signal
import subprocess
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial
from itertools import chain
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.utils.display import Display

from . import paramiko_input
from .paramiko_input import Event, Exchange

__all__ = ["ask", "is_streaming"]

_CHUNK = 1 << 20  # bytes
_POLL = 0.2  # seconds
_PROGRESS = re.compile(rb"\n?@progress([^\n]*)\n")
# A shell that reads its script from stdin may read ahead, and so may head and dd. Only `read` leaves the rest unread.
_FROM_FIRST_LINE = """/bin/sh -c 'IFS= read -r kr_text && eval "$(printf %b "$kr_text")"'"""
# The private method of Ansible's SSH plugin that this module replaces while a script runs.
_SEND = "_send_initial_data"
_SLOWER = (
    f"The SSH connection plugin has no method {_SEND}, so Kuberevive cannot stream. This run is slower and shows no"
    " progress, and it cannot make or restore a backup, copy a machine's files or salvage etcd data."
    " Use the plugin ssh of ansible-core 2.19, and report this bug."
)
_Take = Callable[[Iterator[bytes]], None]


def is_streaming(action: Any) -> bool:
    """Return True if the connection can stream (OpenSSH, paramiko). Others hold input and output in memory."""
    return hasattr(action._connection, _SEND) or paramiko_input.is_paramiko(action._connection)


def ask(
    action: Any,
    text: str,
    seconds: int,
    *,
    feed: Iterable[bytes] | None = None,
    take: _Take | None = None,
    hear: Callable[[str], None] = lambda _: None,
) -> dict[str, Any]:
    """Run the script `text` on the action's node. Raise AnsibleConnectionFailure after `seconds` of silence.

    `feed` is the script's input. `take` consumes the output, which the result then lacks. `hear` is called with the
    text of each @progress line.
    """
    command, script = "/bin/sh -s", text.encode()
    if feed is not None:
        command, script = _FROM_FIRST_LINE, script.replace(b"\\", b"\\\\").replace(b"\n", b"\\n") + b"\n"
    if not is_streaming(action):
        if getattr(action._connection, "transport", "") == "ssh":
            Display().warning(_SLOWER)
        script += b"".join(feed or ())
    talk = _Talk(script, feed or (), take, hear, seconds)
    try:
        with _deadline(seconds) as talk.undisturbed, _tapped(action._connection, talk):
            answer: dict[str, Any] = action._low_level_execute_command(command, in_data=script)
    except _NoAnswer:
        raise AnsibleConnectionFailure(f"no answer within {seconds} s") from None
    except _Aborted as aborted:
        raise aborted.error from None
    errors = _PROGRESS.sub(b"", talk.unread_errors() + answer.get("stderr", "").encode(errors="replace"))
    output = answer.get("stdout", "") + talk.output.decode(errors="replace")
    return {**answer, "stdout": output, "stderr": errors.decode(errors="replace")}


class _NoAnswer(BaseException):
    """A BaseException, so that connection plugins do not retry: the step must not be sent twice."""


class _Aborted(BaseException):
    """Carries an error of feed, take or hear past the retries of the connection plugin."""

    def __init__(self, error: Exception) -> None:
        self.error = error


@dataclass
class _Talk:
    """What is sent to one script, and what comes back."""

    script: bytes
    feed: Iterable[bytes]
    take: _Take | None
    hear: Callable[[str], None]
    seconds: int
    # A context manager that pauses the timer of _deadline.
    undisturbed: Any = None
    output: bytes = b""
    errors: bytearray = field(default_factory=bytearray)

    def __call__(self, exchange: Exchange) -> None:
        """Send the script and its input, pass the output to `take`, and keep what that leaves unread."""
        chunks = self._output(exchange(chain([self.script], self.feed), _POLL))
        try:
            with self.undisturbed():
                if self.take:
                    self.take(chunks)
                self.output = b"".join(chunks)
        except Exception as error:
            raise _Aborted(error) from None

    def _output(self, events: Iterator[Event]) -> Iterator[bytes]:
        """Yield the standard output, collect errors and pass progress lines on. Raises if the node stays silent."""
        silence = 0.0  # count idle polls, so that time spent in feed and take is not blamed on the node
        for stream, data in events:
            silence = silence + _POLL if stream == "idle" else 0
            if silence > self.seconds:
                raise AnsibleConnectionFailure(f"no answer within {self.seconds} s")
            if stream == "output":
                yield data
            elif stream == "errors":
                self.errors += data
                while found := _PROGRESS.search(self.errors):
                    said = found[1].decode(errors="replace").strip()
                    del self.errors[found.start() : found.end()]
                    self.hear(said)

    def unread_errors(self) -> bytes:
        """Return and clear the buffered standard error, which has no progress lines."""
        errors = bytes(self.errors)
        self.errors.clear()
        return errors


@contextmanager
def _tapped(connection: Any, talk: _Talk) -> Iterator[None]:
    """Patch an OpenSSH or paramiko connection for the block, so that talk streams the command's input and output."""
    method: Callable[..., object]
    if paramiko_input.is_paramiko(connection):
        name, method = "exec_command", partial(paramiko_input.execute, connection, talk)
    elif hasattr(connection, _SEND):
        name, method = _SEND, partial(_over_openssh, talk)
    else:
        yield
        return
    setattr(connection, name, method)
    try:
        yield
    finally:
        delattr(connection, name)


def _over_openssh(talk: _Talk, stdin: Any, _script: bytes, process: Any) -> None:
    """Let talk exchange data with the ssh process, and kill the process if that fails."""
    try:
        talk(partial(_exchange, process, stdin))
    except BaseException:
        process.kill()
        process.wait()
        raise
    # Ansible tells from the standard error why a login has failed, and whether to try again.
    read = process.stderr.read
    process.stderr.read = lambda: talk.unread_errors() or read()


def _exchange(process: subprocess.Popen[bytes], stdin: Any, data: Iterator[bytes], poll: float) -> Iterator[Event]:
    """Write the data to the process while reading from it, and yield "output", "errors", "sent" and "idle" events."""
    pipes = {"output": process.stdout, "errors": process.stderr}
    reading = {pipe.fileno(): name for name, pipe in pipes.items() if pipe}
    writing, rest = [stdin.fileno()], memoryview(b"")
    os.set_blocking(writing[0], False)
    while reading:
        while writing and not rest:
            if (more := next(data, None)) is None:
                stdin.close()
                writing = []
            rest = memoryview(more or b"")
        # With ControlPersist, the first ssh leaves a process behind that keeps its standard error open.
        has_ended = process.poll() is not None
        readable, writable, __ = select.select(list(reading), writing, [], 0 if has_ended else poll)
        if has_ended and not readable:
            return
        if writable:
            try:
                with suppress(BlockingIOError):
                    rest = rest[os.write(writing[0], rest) :]
            except BrokenPipeError:  # the script has ended before its input
                writing = []
        if not readable:
            yield "sent" if writable else "idle", b""
        for number in readable:
            if chunk := os.read(number, _CHUNK):
                yield reading[number], chunk
            else:
                del reading[number]


@contextmanager
def _deadline(seconds: int) -> Iterator[Callable[[], Any]]:
    """Raise _NoAnswer after `seconds`, because the connection misses a hung node. Yield a way to pause the timer."""
    if threading.current_thread() is not threading.main_thread() or signal.getitimer(signal.ITIMER_REAL)[0]:
        yield suppress  # no signals here, or the task has a timeout of its own
        return

    def ring(number: int, frame: object) -> None:
        raise _NoAnswer

    @contextmanager
    def stopped() -> Iterator[None]:
        """Suspend the time limit for the block, then start it anew."""
        signal.setitimer(signal.ITIMER_REAL, 0)
        yield
        signal.setitimer(signal.ITIMER_REAL, seconds)

    before = signal.signal(signal.SIGALRM, ring)
    signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield stopped
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, before)
