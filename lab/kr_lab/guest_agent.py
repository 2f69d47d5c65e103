"""Runs commands on a virtual machine through QEMU's guest agent, which needs neither its network nor its sshd."""

from __future__ import annotations

import base64
import json
import secrets
import socket
import subprocess
import time
from collections.abc import Sequence
from typing import Any

from kr_lab.host import LabError, lock
from kr_lab.state import Lab, Node

__all__ = ["execute", "power_off"]

_PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
_ANSWER = 120  # seconds; the agent may still be starting
_RESET = b"\xff"  # is never valid JSON, so both sides drop what an earlier client has left


def execute(
    lab: Lab, node: Node, argv: Sequence[str], stdin: bytes = b"", timeout: float = 300
) -> subprocess.CompletedProcess[bytes]:
    """Run a program as root, and return its output after it has ended."""
    given = {"input-data": base64.b64encode(stdin).decode()} if stdin else {}
    words = ["-C", "/", _PATH, "HOME=/root", *argv]
    started = _call(lab, node, "guest-exec", {"path": "/usr/bin/env", "arg": words, "capture-output": True, **given})
    deadline = time.monotonic() + timeout
    while not (status := _call(lab, node, "guest-exec-status", {"pid": started["pid"]}))["exited"]:
        if time.monotonic() > deadline:
            raise LabError(f"no answer within {timeout:.0f} s from {node.name}: {' '.join(argv)[:300]}")
        time.sleep(0.3)
    out, err = (base64.b64decode(status.get(f"{name}-data", "")) for name in ("out", "err"))
    return subprocess.CompletedProcess(argv, status.get("exitcode", 128 + status.get("signal", 0)), out, err)


def power_off(lab: Lab, node: Node) -> None:
    """Begin a clean shutdown."""
    _call(lab, node, "guest-exec", {"path": "/usr/bin/systemctl", "arg": ["poweroff"]})


def _call(lab: Lab, node: Node, command: str, arguments: dict[str, Any]) -> dict[str, Any]:
    """Send one command and return its result. The agent serves one client at a time."""
    token = secrets.randbelow(2**31)
    answer: dict[str, Any]
    try:
        with lock(f"agent-{lab.name}-{node.name}"), socket.socket(socket.AF_UNIX) as line:
            line.settimeout(_ANSWER)
            line.connect(str(lab.agent(node)))
            line.sendall(_RESET + _request("guest-sync-delimited", {"id": token}) + _request(command, arguments))
            with line.makefile("rb") as answers:
                # Lines are read up to the one with the token, and the next one is the result.
                is_in_step = any(each.endswith(f" {token}}}\n".encode()) for each in answers)
                answer = json.loads(answers.readline()) if is_in_step else {"error": "the machine was switched off"}
    except (OSError, ValueError) as error:
        answer = {"error": error}
    if "error" in answer:
        raise LabError(f"the agent of {node.name} fails ({answer['error']}): see {lab.home / f'{node.name}.console'}")
    return dict(answer["return"])


def _request(command: str, arguments: dict[str, Any]) -> bytes:
    return json.dumps({"execute": command, "arguments": arguments}).encode() + b"\n"
