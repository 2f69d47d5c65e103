"""Wait for the machines that are still booting, before a recovery judges the cluster."""

from __future__ import annotations

import time
from datetime import datetime, timezone

from .._diagnose.common.node_gates import is_gone
from .._diagnose.views.last_shutdown import last_shutdown, unclean
from .._repair.step_report import Wait
from .._transport.waiting import scaled
from ..model import Cluster
from .inspection import in_parallel, inspect_hosts, run_probe
from .step_base import StepBase

__all__ = ["BOOT_SECONDS", "await_machines", "awaited", "seconds_left"]

BOOT_SECONDS = "kuberevive_boot_seconds"
_AFTER_SHUTDOWN = 600  # seconds, unless the variable is set
_PAUSE = 2  # seconds between two rounds of questions
_AT_ONCE = 10  # hosts
_HAS_BOOTED = "systemctl -q is-active multi-user.target"


def seconds_left(cluster: Cluster) -> float:
    """Return how long to wait. The time counts from the last boot of a node, so a second run does not wait again."""
    given = cluster.settings.get(BOOT_SECONDS)
    usual = scaled(_AFTER_SHUTDOWN) if last_shutdown(cluster) else 0
    uptimes = [node.host.uptime for node in cluster.hosts if node.host is not None]
    return (usual if given is None else float(given)) - min(uptimes, default=0)


def awaited(cluster: Cluster) -> list[str]:
    """Return the hosts that should boot: not those that are gone, or that were already silent at the shutdown."""
    record = last_shutdown(cluster)
    silent = record.unreached if record else ()
    return [n.name for n in cluster.hosts if n.reachable or not (n.name in silent or is_gone(n, cluster))]


def await_machines(work: StepBase) -> None:
    """Wait until all machines have booted or the time is up. If one was late, inspect all of them again."""
    cluster, began = work.cluster_known(), datetime.now(timezone.utc)
    if record := last_shutdown(cluster):
        work.say("start", f"the cluster was shut down on purpose at {record.began:%Y-%m-%d %H:%M} UTC")
    for host, problem in unclean(cluster):
        work.say("start", f"in that shutdown, on {host}: {problem}")
    if (seconds := seconds_left(cluster)) <= 0:
        return
    deadline = time.monotonic() + seconds
    hosts = awaited(cluster)
    late = pending = _booting(work, hosts)
    if late:
        work.say("start", f"waiting up to {seconds:.0f} s for {', '.join(late)} to boot")
    while pending and time.monotonic() < deadline:
        time.sleep(_PAUSE)
        pending = _booting(work, pending)
    if late:
        work.store.add_wait(Wait(work.host, began, datetime.now(timezone.utc), f"waited for {', '.join(late)} to boot"))
    if late or not all(cluster.node(host).reachable for host in hosts):
        for first in range(0, len(hosts), _AT_ONCE):
            inspect_hosts(work, hosts[first : first + _AT_ONCE], work.variables)


def _booting(work: StepBase, hosts: list[str]) -> list[str]:
    """Return those hosts that do not answer, or whose systemd has not started all services."""

    def ask(host: str) -> None:
        answer = run_probe(work, host, work.variables, _HAS_BOOTED, None, is_connected=False)
        work.store.put_note(f"booted-{host}", not isinstance(answer, str) and answer.get("rc") == 0)

    in_parallel(hosts, ask, _AT_ONCE)
    return [host for host in hosts if not work.store.note(f"booted-{host}")]
