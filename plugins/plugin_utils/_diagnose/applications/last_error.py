"""The error with which a pod last failed. Pure."""

from __future__ import annotations

import shlex
from dataclasses import dataclass

from ..._inspect.applications.applications import Container, NodeRuns, Pod
from ..._inspect.pods.pods import Pods
from ..common.failure_rules import cleaned, looks_like_error, search
from ..common.log_lines import innermost

__all__ = ["LastError", "last_error"]

_NO_ERROR = ("CrashLoopBackOff", "ContainerCreating", "PodInitializing")  # reasons for which a container waits
_NO_NEWS = ("BackOff", "DNSConfigForming", "NodeNotReady")  # reasons of events
_CUT_OFF = ("Unknown", "ContainerStatusUnknown")  # how a container ends that its node has lost


@dataclass(frozen=True)
class LastError:
    """An error, and who has reported it."""

    text: str = ""
    # True if the application itself has logged it. The others are those of the kubelet or a controller.
    is_logged: bool = False
    # "the container web ends with exit code 1", and the command that shows the whole of a logged error.
    ending: str = ""
    # True if the log has no error, and the text is merely its last line.
    is_ordinary: bool = False


def last_error(pod: Pod, runs: NodeRuns | None, of_node: Pods | None) -> LastError:
    """Return the most direct error of the pod. Its text is empty if the pod is only on its way."""
    if pod.message or pod.reason:
        return LastError(": ".join(filter(None, (pod.reason, pod.message))))
    failing = [container for container in pod.containers if not container.is_ready]
    for container in failing:
        if container.waits and container.waits not in _NO_ERROR:
            said = _of_kubelet(pod, of_node, passed=("volume", "sandbox"))
            return LastError(said or f"{container.waits}: {innermost(container.message)}")
        if (crash := _crash(pod, container, runs)) is not None:
            return crash
    known = [event for event in pod.events if event.reason not in _NO_NEWS]
    started = max((container.running_since for container in pod.containers), default=0)
    event = next((event for event in known if event.last >= started), None)
    if event is not None and event.reason == "Unhealthy":
        for container in failing:
            if said := _logged(pod, container, runs, errors_only=True):
                return LastError(said, is_logged=True, ending=f"{event.message}; {_whole_log(pod, container)}")
        return LastError(event.message)
    return LastError(("" if started else _of_kubelet(pod, of_node)) or (innermost(event.message) if event else ""))


def _of_kubelet(pod: Pod, of_node: Pods | None, passed: tuple[str, ...] = ()) -> str:
    """Return the kubelet's last error about the pod, unless it is of a step that the pod has passed since."""
    errors = (error for error in (of_node.errors if of_node else ()) if error.step not in passed)
    return next((innermost(error.said) for error in errors if error.pod == pod.name), "")


def _crash(pod: Pod, container: Container, runs: NodeRuns | None) -> LastError | None:
    """Return how the container has ended by itself, or None if it runs, or if only a boot has ended it."""
    ending = container.ending
    booted = runs.boots[-1].began if runs and runs.boots else 0
    runs_well = container.running_since and not container.is_on_probation
    if ending is None or runs_well or ending.reason in _CUT_OFF or 0 < ending.began < booted:
        return None
    how = "was killed for lack of memory" if ending.reason == "OOMKilled" else f"ends with exit code {ending.exit_code}"
    how = f"the container {container.name} {how}"
    how += ", and has not yet run for longer than before that" if container.is_on_probation else ""
    if ending.reason in ("StartError", "ContainerCannotRun"):
        return LastError(innermost(ending.message), ending=how)
    if ending.reason == "OOMKilled":
        return LastError(how, ending=how)
    if said := _logged(pod, container, runs, errors_only=False):
        is_ordinary = not (_logged(pod, container, runs, errors_only=True) or looks_like_error(said))
        return LastError(said, is_logged=True, ending=f"{how}; {_whole_log(pod, container)}", is_ordinary=is_ordinary)
    left = runs.words.get(f"{pod.uid}/{container.name}/termination", ()) if runs else ()
    # Only the archives of earlier versions have the message from the API.
    if said := cleaned(" ".join(line.text for line in left)) or ending.message:
        return LastError(said, is_logged=True, ending=f"{how}; the whole message: {_kubectl(pod, 'describe', 'pod')}")
    return LastError(how, ending=how)


def _whole_log(pod: Pod, container: Container) -> str:
    """Name the command that shows the line as the application has written it."""
    previous = " --previous" if container.is_on_probation else ""
    return f"the whole line: {_kubectl(pod, 'logs')} -c {shlex.quote(container.name)}{previous}"


def _kubectl(pod: Pod, *verb: str) -> str:
    space, __, name = pod.name.partition("/")
    return shlex.join(("kubectl", "-n", space, *verb, name))


def _logged(pod: Pod, container: Container, runs: NodeRuns | None, *, errors_only: bool) -> str:
    """Return the container's most telling line: one about damaged data, or else its last error or its last line."""
    lines = [line.text for line in (runs.words.get(f"{pod.uid}/{container.name}", ()) if runs else ())]
    errors = [line for line in lines if search(line, "fatal", "level_is_error", "error_of_an_application")]
    damage = [line for line in lines if search(line, "data_damaged")]
    last = [] if errors_only else list(filter(looks_like_error, lines[-1:]))  # the line before an exit
    own = [line for line in (*errors, *last) if not search(line, "database_only_echoes")]
    telling = [line for line in damage if line in errors] or damage or own or errors
    return next(map(cleaned, reversed(telling or ([] if errors_only else lines))), "")
