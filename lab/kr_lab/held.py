"""Runs a program on a node, and holds it at each line that it prints, before it can do anything further.

Its standard output is a pipe with room for one packet. The previous line stays in the pipe, so the program blocks in
the write of the next one. The kernel shows that call, and with it the text.
"""

from __future__ import annotations

import fcntl
import os
import select
import signal
import subprocess
import tempfile
import time
from collections.abc import Generator, Sequence
from contextlib import suppress
from pathlib import Path

from kr_lab.host import LabError

__all__ = ["held_lines"]

_PAGE = 4096
_WRITE_TO_STDOUT = ["1", "0x1"]  # the number of the system call on amd64, and its first argument
_PAUSE = 0.02  # seconds between two looks
_SILENCE = 900  # seconds without a line. kubeadm gives up a component after 300


def held_lines(enter: Sequence[str], argv: Sequence[str]) -> Generator[str, None, None]:
    """Yield each text that the program prints. The program goes on only when the next one is asked for.

    enter is the command that runs argv on the node, and passes file descriptor 3 on. Closing the generator kills the
    program. If the program fails, LabError has the end of its standard error.
    """
    reader, writer = os.pipe2(os.O_DIRECT | os.O_CLOEXEC)
    fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, _PAGE)
    os.write(writer, b"\n")  # so that the first line blocks, too
    command = ["sh", "-c", 'exec "$@" 3>&1 >&2', "sh", *enter, "sh", "-c", 'exec "$@" >&3 3>&-', "sh", *argv]
    with tempfile.TemporaryFile() as errors, open(reader, "rb", buffering=0) as pipe:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=writer, stderr=errors)
        os.close(writer)
        name = os.readlink(f"/proc/self/fd/{reader}")
        try:
            while (text := _next_write(process, name, argv[0])) is not None:
                yield text
                pipe.read(_PAGE)
                _wait_until_written(process, reader)
        finally:
            for program in _writers(name):
                with suppress(ProcessLookupError):
                    os.kill(int(program.name), signal.SIGKILL)
            process.wait()
        if process.returncode:
            errors.seek(0)
            said = errors.read().decode(errors="replace").strip()[-1500:]
            raise LabError(f"failed (rc {process.returncode}): {' '.join(argv)}\n{said}")


def _writers(pipe: str) -> list[Path]:
    """Return the folders in /proc of the processes whose standard output is this pipe."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # it has ended meanwhile
            if os.readlink(process / "fd/1") == pipe:
                found.append(process)
    return found


def _next_write(process: subprocess.Popen[bytes], pipe: str, title: str) -> str | None:
    """Wait until the program blocks in a write, and return the text. Return None when the program has ended."""
    deadline = time.monotonic() + _SILENCE
    programs: list[Path] = []
    looked = 0.0
    while process.poll() is None:
        now = time.monotonic()
        if now > deadline:
            raise LabError(f"{title} has printed nothing for {_SILENCE} s")
        if not programs or now > looked + 1:
            programs, looked = _writers(pipe), now
        for program in programs:
            with suppress(FileNotFoundError, ProcessLookupError):  # a thread has ended meanwhile
                if (text := _being_written(program)) is not None:
                    return text
        time.sleep(_PAUSE)
    return None


def _being_written(program: Path) -> str | None:
    for thread in (program / "task").iterdir():
        call = (thread / "syscall").read_text(encoding="ascii").split()
        if call[:2] == _WRITE_TO_STDOUT:
            with (program / "mem").open("rb", buffering=0) as memory:
                return os.pread(memory.fileno(), int(call[3], 16), int(call[2], 16)).decode(errors="replace")
    return None


def _wait_until_written(process: subprocess.Popen[bytes], reader: int) -> None:
    """Wait until the held line is in the pipe. Until then, its write could be taken for that of the next line."""
    while process.poll() is None and not select.select([reader], [], [], 1)[0]:
        continue
