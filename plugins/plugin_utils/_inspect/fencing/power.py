"""Understands the answer of a site's fence command. The answer is never quoted, because it may repeat a password."""

from __future__ import annotations

import re
from typing import Literal, NamedTuple

__all__ = ["FENCE_COMMAND", "Power", "power_of"]

FENCE_COMMAND = "kuberevive_fence_command"
# As ipmitool, the fence agents, Redfish, virsh, qm, govc and the clouds say it. virsh and EC2 can add a reason.
_STATE = re.compile(
    r"(?P<lead>chassis power is|(?:power ?)?stat(?:us|e) ?[:=])? ?"
    r"(?:(?P<off>off|shut ?off|powered ?off|stopped|terminated|deallocated)"
    r"|on|powered ?on|running|paused|(pm)?suspended)"
    r"(?: \(?(?P<reason>(?<=\()[a-z /-]+|(?:client|server)\.\w+)\)?)?"
)
# Whoever uses one of these words has another one for a guest whose memory was saved.
_WITHOUT_MEMORY = re.compile(r"powered ?off|terminated")
# The reasons for a stop after which a guest boots anew. A migrated guest runs elsewhere.
_ENDED = ("shutdown", "destroyed", "crashed", "client.userinitiatedshutdown", "client.instanceinitiatedshutdown")
# Proxmox locks a hibernated guest, and one that it migrates or rolls back.
_MAY_RESUME = re.compile(r"\bsaved\b|suspend|hibernat|managed save: yes|^(lock|vmstate) ?: ?\S", re.MULTILINE)
# A fence agent says "Status: OFF" of a saved guest, too. These agents ask hardware.
_HARDWARE_AGENT = re.compile(r"\bfence_(ipmilan|redfish|i?drac|ilo|imm|amt|apc|eaton|cisco_ucs|bladecenter|hpblade)")
# A command that turns the answer of one of these programs into "off" has lost the reason.
_OF_GUESTS = re.compile(r"\b(virsh|qm|pvesh|aws|az|fence_\w+)\s")
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")


class Power(NamedTuple):
    """What the fence command says of a machine."""

    # off: the machine does not run, and will boot anew.
    state: Literal["off", "on", "unknown"] = "unknown"
    # Why the state is unknown; empty if the host has no such command.
    why: str = ""
    # The state is unknown only because the machine, which does not run now, may resume.
    may_resume: bool = False


def power_of(exit_code: int, output: str, system_uuid: str, command: str = "") -> Power:
    """Return the state in the output of the command.

    Only a clear answer of a command that has succeeded proves "off", and only if it rules out a saved guest.
    """
    text = output.lower()
    # JSON may have all its fields in one line.
    lines = [" ".join(re.sub("[\"']", "", line).split()) for line in re.split(r"[\n,{}]", text)]
    lines = [line for line in lines if line]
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
    if _MAY_RESUME.search("\n".join(lines)):
        return Power(why="it says that the machine is saved, hibernated or locked", may_resume=True)
    if any(found["reason"] == "migrated" for found in states):
        return Power(why="it says that the machine has moved to another hypervisor")
    if not any(_boots_anew(found, lines, command) for found in states):
        return Power(why="it gives no reason that rules out a saved or hibernated guest", may_resume=True)
    return Power("off")


def _boots_anew(state: re.Match[str], lines: list[str], command: str) -> bool:
    """Tell whether an answer that the machine does not run also shows that its memory is gone."""
    if state["reason"] == "unknown":  # libvirt forgets the reason when its host boots
        return "managed save: no" in lines
    if state["reason"]:
        return state["reason"] in _ENDED
    if state["off"] == "stopped":  # the whole status of Proxmox would show a lock
        return {"vmid", "maxmem"} <= {line.partition(":")[0] for line in lines}
    if state["off"] == "off":
        is_agents_answer = (state["lead"] or "").startswith("status")
        may_be_guest = is_agents_answer or _OF_GUESTS.search(command)
        return not may_be_guest or bool(_HARDWARE_AGENT.search(command))
    return bool(_WITHOUT_MEMORY.fullmatch(state["off"]))


def _bytes_of(uuid: str) -> list[str]:
    """Return the sorted bytes of a UUID, because SMBIOS, IPMI and hypervisors each have their own byte order."""
    return sorted(re.findall("[0-9a-f]{2}", uuid))
