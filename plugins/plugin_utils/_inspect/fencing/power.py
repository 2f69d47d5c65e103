"""Understands the answer of a site's fence command. The answer is never quoted, because it may repeat a password."""

from __future__ import annotations

import re
from typing import Literal, NamedTuple

__all__ = ["FENCE_COMMAND", "Power", "power_of"]

FENCE_COMMAND = "kuberevive_fence_command"
# As ipmitool, the fence agents, Redfish, virsh, qm, govc and the clouds say it.
_STATE = re.compile(
    r"(?:chassis power is|(?:power ?)?stat(?:us|e) ?[:=])? ?"
    r"(?:(?P<off>off|shut ?off|powered ?off|stopped|terminated|deallocated)|on|powered ?on|running|paused|suspended)"
)
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")


class Power(NamedTuple):
    """What the fence command says of a machine."""

    state: Literal["off", "on", "unknown"] = "unknown"
    # Why the state is unknown; empty if the host has no such command.
    why: str = ""


def power_of(exit_code: int, output: str, system_uuid: str) -> Power:
    """Return the state in the output. Only one clear answer of a command that has succeeded proves "off"."""
    text = output.lower()
    lines = [" ".join(re.sub("[\"',]", "", line).split()) for line in text.splitlines()]
    states = [found for line in lines if (found := _STATE.fullmatch(line))]
    if any(not found["off"] for found in states):
        return Power("on")
    if exit_code and (exit_code, lines[-1:]) != (2, ["status: off"]):  # a fence agent says "off" with 2
        return Power(why=f"it ends with exit code {exit_code}")
    if not states:
        return Power(why="no line of its output says on or off")
    named = _UUID.findall(text)
    if named and system_uuid and _bytes_of(system_uuid.lower()) not in map(_bytes_of, named):
        return Power(why=f"it names another machine than that with the UUID {system_uuid}")
    return Power("off")


def _bytes_of(uuid: str) -> list[str]:
    """Return the sorted bytes of a UUID, because SMBIOS, IPMI and hypervisors each have their own byte order."""
    return sorted(re.findall("[0-9a-f]{2}", uuid))
