"""The lock that a run has on the control plane nodes while it repairs the cluster (see run_lock.sh)."""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass

__all__ = ["SHUTDOWN", "Holder", "holder_of"]

SHUTDOWN = "shutdown"  # the user in the lock of a shutdown


@dataclass(frozen=True)
class Holder:
    """The run that has the lock."""

    # the run's ID, which begins with its start time
    run: str
    user: str
    # the controller's name, a slash, and an ID unique to that machine and boot
    machine: str
    # process ID and start time of ansible-playbook on the controller; empty if unknown
    process: str
    # seconds for which the lock is valid unless the run renews it
    left: int

    @property
    def sentence(self) -> str:
        """Say who is repairing the cluster, and since when."""
        time = re.match(r"(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)", self.run)
        since = f" since {time[1]}-{time[2]}-{time[3]} {time[4]}:{time[5]} UTC" if time else ""
        machine = self.machine.partition("/")[0]
        if self.user == SHUTDOWN:
            return f"a shutdown is switching this cluster off{since}: {self.run}, started on {machine}"
        return f"another run is repairing this cluster{since}: {self.run}, started by {self.user} on {machine}"

    @property
    def break_option(self) -> str:
        """Return the command line option that removes this lock."""
        return f"-e kuberevive_break_lock={shlex.quote(self.run)}"


def holder_of(line: str) -> Holder | None:
    """Parse "RUN USER MACHINE PROCESS UNTIL NOW". Return None if nobody has the lock, or the lock has expired."""
    words = line.split(" ")
    if len(words) != 6 or not (words[4].isdigit() and words[5].isdigit()):
        return None
    left = int(words[4]) - int(words[5])
    return Holder(words[0], words[1], words[2], words[3].replace("-", ""), left) if left > 0 else None
