"""Scripts over ansible_connection: paramiko, for controllers without OpenSSH's client, or without sshpass.

Ansible's plugin takes no standard input. A script in a file would need free disk space, and a script on the command
line would show its arguments in the list of processes.
"""

from __future__ import annotations

import select
import time
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

__all__ = ["Event", "Exchange", "execute", "is_paramiko"]

_PAUSE = 0.02  # seconds between two polls for the prompt of sudo
_PATIENCE = 30  # seconds to wait for that prompt
_CHUNK = 1 << 16  # bytes

# ("output" or "errors", the bytes); ("sent", b"") if the node took input; ("idle", b"") after a poll without events.
Event = tuple[str, bytes]
# Sends the input to a running script and yields events until the script ends. The float is the poll interval.
Exchange = Callable[[Iterator[bytes], float], Iterator[Event]]


def is_paramiko(connection: Any) -> bool:
    """Return True if the connection is Ansible's paramiko plugin."""
    return getattr(connection, "transport", "") == "paramiko"


def execute(
    connection: Any, talk: Callable[[Exchange], None], cmd: str, in_data: bytes | None = None, sudoable: bool = True
) -> tuple[int, bytes, bytes]:
    """Run `cmd` in place of the plugin's exec_command. `talk` sends the input and keeps the output."""
    connection._connect()
    try:
        channel = connection.ssh.get_transport().open_session()
        channel.exec_command(cmd.encode())
    except Exception as error:  # paramiko's own, of the socket, or a transport that has ended
        raise AnsibleConnectionFailure(f"paramiko could not open a session: {error}") from None
    with channel:
        heard = _become(connection.become, channel) if connection.become else b""
        talk(partial(_exchange, channel))
        return channel.recv_exit_status(), heard, b""


def _exchange(channel: Any, data: Iterator[bytes], poll: float) -> Iterator[Event]:
    """Write the data to the channel while reading from it, and yield "output", "errors", "sent" and "idle" events."""
    rest: bytes | None = b""  # becomes None when all input is sent
    waited = 0.0
    while True:
        has_ended = channel.eof_received or channel.closed
        if channel.recv_stderr_ready():
            yield "errors", channel.recv_stderr(_CHUNK)
        elif channel.recv_ready():
            yield "output", channel.recv(_CHUNK)
        elif has_ended:
            return
        elif rest is not None and channel.send_ready():
            rest = rest or next(data, None)
            try:
                if rest is None:
                    channel.shutdown_write()
                elif rest:
                    rest = rest[channel.send(rest) :]
            except OSError:  # the script has ended before its input
                rest = None
            yield "sent", b""
        else:
            select.select([channel], [], [], _PAUSE)  # select cannot tell when the channel accepts more input
            waited += _PAUSE
            if waited >= poll:
                waited = 0
                yield "idle", b""


def _become(become: Any, channel: Any) -> bytes:
    """Wait for privilege escalation, and send the password if asked. Return the output so far."""
    output, prompts, asked = b"", b"", False
    until = time.monotonic() + _PATIENCE
    while not any(become.check_success(line) for line in output.splitlines()):
        if channel.recv_ready():
            output += channel.recv(4096)
        elif channel.recv_stderr_ready():
            prompts += channel.recv_stderr(4096)
        elif channel.exit_status_ready():
            break
        elif time.monotonic() > until:  # sudo would read the lines of the script as passwords
            raise AnsibleConnectionFailure(f"Timeout ({_PATIENCE}s) waiting for privilege escalation prompt")
        else:
            time.sleep(_PAUSE)
        if become.check_password_prompt(prompts):
            password = become.get_option("become_pass")
            if asked or not password:
                reason = "Incorrect" if asked else "Missing"
                raise AnsibleError(f"{reason} {become.name} password")
            channel.sendall(f"{password}\n".encode())
            prompts, asked = b"", True
    return output
