"""Pick the line that says why a component does not work from its own log, systemd's and the kubelet's. Pure."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ..._inspect.edits.ending import Run
from ..._inspect.edits.history import ConfigFile
from ...model import Node
from ..common.failure_rules import match, search
from .components import FailedComponent
from .config_lines import places_in

__all__ = ["STATIC_POD", "LastWords", "last_words"]

# exit codes: the process obeyed SIGTERM, was killed after ignoring it, or had no handler
_AFTER_A_REQUEST = (0, 137, 143)
_STARTING = 60  # seconds in which a process exits if it cannot start
STATIC_POD = re.compile(r"pod[0-9a-f]{32}\b")  # in a cgroup; the UID of any other pod has dashes or underscores
_OF_A_REBOOT = "Unknown"  # containerd's reason for a container that it no longer finds


@dataclass(frozen=True)
class LastWords:
    """A component's last error and how its run ended. `line` and `ended` are empty if unknown."""

    line: str = ""
    ended: str = ""
    verb: str = "exits"
    run: Run | None = None
    # the kubelet logged the line about the pod
    is_of_kubelet: bool = False
    # something still tries to start the component, and none of its files has changed since
    is_current: bool = True
    # the name of the rule that the end of the run implies, whatever the log says
    end_rule: str = ""


def last_words(node: Node, component: str, seen: FailedComponent, files: Sequence[ConfigFile]) -> LastWords:
    """Return the error of the component's last ended run, or the kubelet's if the present manifest got no container."""
    if seen.cut_off:
        return LastWords(seen.cut_off, verb="is cut off")
    run = _last_run(seen)
    is_fresh = not seen.is_stopped and (run is None or not _is_outdated(run, seen, files))
    if refusal := _refusal_of_kubelet(node, component, seen, run if is_fresh else None):
        return LastWords(refusal, verb="is not started", is_of_kubelet=True, is_current=not seen.is_stopped)
    lacks_kubelet = seen.is_pod and node.kubelet is not None and not node.kubelet.running
    own = _from_log(seen, is_current=is_fresh and not lacks_kubelet)
    if run is None or (seen.has_process and own.line and not _is_recurring(run)):
        return own
    is_crash = _is_recurring(run) and not run.signal
    line = _reason(run.words, has_crashed=is_crash)
    ended, rule = _end_of(replace(run, reason="OOMKilled") if _was_killed(node, component, seen, run) else run, seen)
    is_current = own.is_current and run.reason != "stopped"
    return LastWords(line, ended, _verb(run, line, seen), run, is_current=is_current, end_rule=rule)


def _refusal_of_kubelet(node: Node, component: str, seen: FailedComponent, run: Run | None) -> str:
    """Return why the kubelet starts no container, or "" if the component's pod has had one with its present files."""
    if not seen.is_pod or seen.has_process:
        return ""
    # After a reboot, the runtime dates the end of the earlier container to its own start.
    lacks_sandbox = any(search(line, "sandbox_fails") for line in _pod_errors(node, component)[-1:])
    has_had_container = run is not None and bool(run.words or run.ended) and not lacks_sandbox
    return "" if has_had_container else _kubelet_error(node, component)


def _verb(run: Run, line: str, seen: FailedComponent) -> str:
    """Return the verb for a run that has ended with this error."""
    is_line_of_systemd = bool(line) and not seen.is_pod and (run.code is None or bool(run.reason))
    if is_line_of_systemd or run.reason in ("control", "exec-condition"):
        return "is not started"
    return "exits" if line else "ends"


def _was_killed(node: Node, component: str, seen: FailedComponent, run: Run) -> bool:
    """Tell whether the kernel has ended this run at the memory limit of its static pod. The runtime may miss that."""
    log = node.host.kernel.log if node.host is not None and seen.is_pod and run.code == 137 else ()
    then = (line for line in log if abs(seen.ending.now - run.ended - line.age) < _STARTING)
    kills = filter(None, (search(line.text, "kernel_killed") for line in then))
    return any(kill["task"] == component[:15] and STATIC_POD.search(kill["limited"] or "") for kill in kills)


def _last_run(seen: FailedComponent) -> Run | None:
    """Return the newest ended run, or None if there is none or a later run has stayed up.

    With runtimes other than containerd and Docker, only a container's log is known, and not its end.
    """
    runs = seen.ending.runs
    if runs and seen.has_process and not runs[0].ended and seen.ending.now - runs[0].began > _STARTING:
        return None
    return next((each for each in runs if each.ended or (seen.is_pod and each.words and not seen.has_process)), None)


def _from_log(seen: FailedComponent, is_current: bool) -> LastWords:
    """Pick the error from the current log. A line of a running process only counts if a rule matches the line."""
    if not seen.has_process:
        return LastWords(
            _reason(seen.log, has_crashed=False) or _last_known_error(seen.log[-1:]), is_current=is_current
        )
    log = [line for line in seen.log if not search(line, "kubelet_gives_up")]  # about pods, not the kubelet
    log = [line for line in log if not search(line, "object_undecoded")]  # about the API's objects, not its own files
    return LastWords(_last_known_error(log, ("server", "lock", "setting")), verb="does not work", is_current=is_current)


def _is_recurring(run: Run) -> bool:
    """Return whether the run exited with an error of its own, and not because of a reboot or a request to stop."""
    return bool(run.code) and run.reason != _OF_A_REBOOT and run.code not in _AFTER_A_REQUEST


def _last_known_error(log: Sequence[str], checks: Sequence[str] = ()) -> str:
    """Return the newest line that matches a rule (one with any of `checks`, if given), or ""."""
    found = ((line, match(line)) for line in reversed(log))
    return next((line for line, each in found if each and (not checks or each.rule.check in checks)), "")


def _reason(words: Sequence[str], has_crashed: bool) -> str:
    """Return the last fatal line, or after a crash the last line: some programs just print an error and exit."""
    words = _joined([line for line in words if not search(line, "routine")])
    last = words[-1] if words and has_crashed else ""
    line = next((line for line in reversed(words) if search(line, "fatal")), last)
    if (found := match(line)) and found.rule.name == "waited_in_vain":  # an earlier line says for what
        return _last_known_error(words, ("server",)) or line
    return line


def _joined(words: Sequence[str]) -> list[str]:
    """Join each multi-line message of klog (err=< and the indented lines after it) into one line."""
    found: list[str] = []
    for line in words:
        if found and line[:1].isspace():
            found[-1] += "" if line.strip() == ">" else f" {line.strip()}"
        else:
            found.append(line)
    return found


def _kubelet_error(node: Node, component: str) -> str:
    """Return the kubelet's newest error about starting the component's pod, or ""."""
    return next((line for line in reversed(_pod_errors(node, component)) if search(line, "kubelet_gives_up")), "")


def _pod_errors(node: Node, component: str) -> list[str]:
    """Return the kubelet's errors and back-offs of the component's pod, the newest last."""
    errors = node.kubelet.needs.errors if node.kubelet is not None else ()
    about = re.compile(rf'\b{component}-[^/"]+"|/{component}\.\w+"')
    own = (line for line in errors if about.search(line))
    return [line for line in own if search(line, "kubelet_gives_up", "backs_off")]


def _is_outdated(run: Run, seen: FailedComponent, files: Sequence[ConfigFile]) -> bool:
    """Return whether the run is older than the kubelet's start or than a change of the component's files.

    The kubelet stops a container after its manifest has changed, so a manifest is compared with the run's start.
    """
    if seen.is_pod and 0 < run.ended < seen.since:
        return True
    manifests = {file.path for file in files if file.form == "manifest"}
    volumes = {place.value for file in files for place in places_in(file) if place.key.endswith(".hostPath.path")}
    return any(
        (each.is_file or path in volumes) and 0 < (run.began if path in manifests else run.ended) < each.changed
        for path, each in seen.ending.paths.items()
    )


def _end_of(run: Run, seen: FailedComponent) -> tuple[str, str]:
    """Return how the run ended in words, and the name of the rule for such an end. Each is "" if unknown."""
    if run.reason in ("OOMKilled", "oom-kill"):
        return "killed for lack of memory", "out_of_memory"
    if run.reason in ("timeout", "watchdog"):
        return f"killed by systemd ({run.reason})", ""
    if run.signal:
        return f"killed by the signal {run.signal}", "out_of_memory" if run.signal == "KILL" else ""
    if run.reason == "exec-condition":
        return "systemd has skipped its start", "unit_command_failed"
    if run.code is None or run.reason == _OF_A_REBOOT:
        return "", ""
    if run.reason == "control":
        return f"a command of its unit failed, exit code {run.code}", "unit_command_failed"
    # A single stop may have come from a person or a repair.
    if seen.is_pod and sum(each.code in _AFTER_A_REQUEST for each in seen.ending.runs) > 1:
        return f"stopped by the kubelet, exit code {run.code}", "probe_fails"
    return f"exit code {run.code}" + (f" ({run.reason})" if run.reason.isupper() else ""), ""
