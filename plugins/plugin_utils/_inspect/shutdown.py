"""What a shutdown leaves on each node, so that the next start knows that the stop was deliberate."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

__all__ = ["LOG", "RECORD", "RUNNING", "Ran", "Record"]

# A Record, as one line of JSON. It is on the disk before anything stops.
RECORD = "/var/lib/kuberevive/shutdown.json"
# Lines "STEP note TEXT", "STEP problem TEXT" and "STEP done". The last one is "off began", if the node has
# powered off.
LOG = "/var/lib/kuberevive/shutdown.log"
# A directory that exists from the beginning of a shutdown until the next boot, or until its steps are ended.
RUNNING = "/run/kuberevive/shutdown"


@dataclass(frozen=True)
class Ran:
    """A workload that had a ready pod."""

    kind: str
    # NAMESPACE/NAME
    name: str
    ready: int
    wanted: int
    # Only of a controller that is counted by its pods.
    api_version: str = ""


@dataclass(frozen=True)
class Record:
    """One node's record of a shutdown."""

    run: str
    # By the controller's clock, in UTC.
    began: datetime
    # The deadline in seconds; None for planned work.
    within: int | None
    # The planned day of return, as YYYY-MM-DD.
    back_on: str | None
    host: str
    boot_id: str
    # The inventory names of the hosts that were stopped, and of those that had not answered by then.
    hosts: tuple[str, ...]
    unreached: tuple[str, ...]
    # NAMESPACE/NAME of the pods that ran on this host, without static pods.
    pods: tuple[str, ...]
    # None on a worker, and if no API server answered in time.
    workloads: tuple[Ran, ...] | None
    format: int = 1
    # Each of `pods` -> its controller in the same namespace, as "ReplicaSet/web-5d9c" or "VirtualMachineInstance/vm1";
    # "" if the pod has none. A pod is missing if its controller is not known, as when no API server answered in time.
    controllers: dict[str, str] = field(default_factory=dict)
    # Each of `pods` that has a known controller -> the apiVersion of that controller.
    api_versions: dict[str, str] = field(default_factory=dict)
