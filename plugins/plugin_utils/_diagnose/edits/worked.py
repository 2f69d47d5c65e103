"""Whether a component has worked since a file of it was changed. Pure.

Staying up is not enough. The proof is the start of a pod that came from the API and got an address: that needs the
runtime, the kubelet, the API server and etcd. It says nothing about the scheduler and the controllers.
"""

from __future__ import annotations

from collections import defaultdict

from ..._inspect.edits.history import ConfigFile, History, LongRun
from ..._inspect.runtime.container_starts import ContainerStart

__all__ = ["has_worked_with"]

_NEEDED_BY_A_POD = ("runtime", "kubelet", "etcd", "kube-apiserver")
_LONG = 30  # seconds; a component that rejects its configuration exits sooner
_BACK_OFF = 330  # seconds within which the kubelet starts a crashing container again


def has_worked_with(history: History, component: str, file: ConfigFile) -> bool:
    """Return whether a run of the component has read the file as it is now, and a pod has started during that run.

    A run that has ended by itself since the change keeps the file under suspicion: a limit may only strike later.
    """
    # systemd may not have been told to read a unit again, so only a boot is certain to put that into force.
    boots = (at for at in history.boots if at >= file.changed)
    in_force = min(boots, default=None) if file.form == "unit" else file.changed
    if in_force is None or component not in _NEEDED_BY_A_POD:
        return False
    runs = [run for run in _long_runs(history, component) if run.began >= in_force]
    return not any(run.has_failed for run in runs) and any(_has_started_a_pod(history, run) for run in runs)


def _long_runs(history: History, component: str) -> list[LongRun]:
    """Return the component's long runs: those in the journal, or else the present one."""
    process = history.processes.get(component)
    runs = history.runs.get(component) or ((LongRun(process.started),) if process else ())
    return [run for run in runs if run.ended or abs(history.now - run.began) >= _LONG]


def _has_started_a_pod(history: History, run: LongRun) -> bool:
    """Return whether a container was started during the run, and did not have to be started again."""
    by_container: dict[tuple[str, str], list[ContainerStart]] = defaultdict(list)
    for start in history.pod_starts:
        by_container[start.uid, start.container].append(start)
    ended = run.ended or min((at for at in history.boots if at > run.began), default=history.now)
    for starts in by_container.values():
        during = [start for start in starts if run.began <= start.at <= ended]
        # Between the attempts of a crash loop, only the link of the last attempt is left.
        if len(during) == 1 and (len(starts) > 1 or during[0].restarts <= 1 or ended - during[0].at > _BACK_OFF):
            return True
    return False
