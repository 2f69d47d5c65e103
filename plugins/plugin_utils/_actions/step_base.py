"""The base of all repair actions: check mode, refusals, lost connections, report. A sh script does the repair."""

from __future__ import annotations

import re
import shlex
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from copy import copy
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase

from .._diagnose.common.health_tests import Proof, broken_by
from .._diagnose.health_tests.table import proofs
from .._diagnose.scheduling.eviction import thresholds
from .._diagnose.views.leases import names_of
from .._inspect.edits.history import History
from .._inspect.kubelet.admission import Admission
from .._inspect.records import printable
from .._repair.registry import KINDS
from .._repair.step_report import StepReport, StepResult, StepState
from .._repair.trial_additions import was_added_to_trial
from .._repair.work import OpenTrial, StepRefused, StepStopped
from .._report.meter import Meter
from .._report.progress import layer_of
from .._run import run_lock
from .._run.diagnosis import cluster_of, findings_of, settings_of
from .._run.groups import control_plane, groups_of
from .._run.proving import failing_hosts
from .._run.recovery_wait import wait_args
from .._run.store import RunStore
from .._sh.arguments import lacking
from .._sh.step_text import assignments, joined, unguarded
from .._transport.answer import Answer
from .._transport.channel import ask, is_streaming
from .._transport.reach import reach
from .._transport.waiting import adopt_factor, scaled
from ..codec import to_plain
from ..model import Cluster, Diagnosis, Finding, Step
from . import screen
from .evaluate import LOCK, evaluate
from .health_tests.canary import renew_canary
from .inspection import inspect_hosts
from .reads.admission_read import read_admission
from .reads.history_read import history_of
from .reads.read import Purpose, Scope

__all__ = ["StepBase"]

_HUNG = 180  # seconds for which a process may wait for a disk
_GRACE = 30  # seconds that the trap of a step has to restore files after the time limit of the step
_AGAIN = 10  # nodes with a failed health test that are inspected again at once
_CANARY = 30  # seconds in which a canary must start to show that a repair has helped
_LOCK = "run_lock.sh"
_LOCK_LIMIT = 20  # seconds to take or renew the lock of the cluster on one node
_MARGIN = 60  # additional seconds for the connection before the controller stops waiting for an answer


class _OtherLost(AnsibleConnectionFailure):
    """The connection to a node other than the task's own was lost."""

    def __init__(self, host: str, why: str) -> None:
        super().__init__(f"{host}: {why}")
        self.host, self.why = host, why


class StepBase(ActionBase):
    """A repair. A subclass sets its KIND, and may replace apply."""

    KIND: str = ""
    # Seconds that one script may take on the node, since its last progress.
    LIMIT: int = 600
    # The trials of which this step is a further correction.
    open_trials: tuple[OpenTrial, ...] = ()
    # The variables with the options of a repair that is called as a module. Its trial needs their consents.
    module_settings: dict[str, Any] | None = None
    # Hosts on which a script is running.
    _busy: tuple[str, ...] = ()
    _meter: Meter | None = None
    _has_lock = False  # Whether the cluster lock only needs renewing: the step has begun, or cannot wait
    # When the step's node was inspected, and when the step began.
    _times: tuple[datetime, ...] = ()
    _is_first = False  # no script of the step has run on its node yet
    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Apply the step, or record its effect in check mode. Never report unreachable, which no rescue catches."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        try:
            step = Step.from_plain(self._task.args["step"])
        except TypeError as error:
            raise AnsibleError(f"{self.KIND}: this is not a step that judge returned: {error}") from None
        return {**result, **self.do(step, task_vars or {})}

    def do(self, step: Step, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Apply a planned step. Returns the result of the task."""
        self.begin(step.host, task_vars)
        if not self.open_trials and was_added_to_trial(self, step):
            return {"changed": False, "lines": [], "backup": "", "msg": f"{step.title}: done with an earlier step"}
        began = datetime.now(timezone.utc)
        done, refused, more = StepResult(), "", dict[str, Any]()
        try:
            if self._task.check_mode:
                self.store.add_effect(step)
                done = StepResult(changed=True)
            else:
                self._refuse_if_unsafe(step.args)
                self._has_lock = self._cannot_wait()
                self.lock(self.LIMIT)
                self._times = (datetime.fromisoformat(step.seen_at), datetime.now(timezone.utc)) if step.seen_at else ()
                self._is_first = True
                with self.store.running(step):
                    for part in self.apply(step):
                        done = done.then(part)
                        if done.failed:
                            break
        except AnsibleConnectionFailure as error:
            host, why = (error.host, error.why) if isinstance(error, _OtherLost) else (step.host, str(error))
            done = replace(done, failed=f"{step.title}: the connection to {host} was lost: {why}")
            more = {"lost_contact": True}
        except StepStopped as refusal:
            # After a change it is a failure, not a refusal: the report must show what was changed.
            refused = "" if done.changed else refusal.code
            done = replace(
                done, failed=f"{step.title}: {'refused: ' if refused else ''}{refusal}", consent=refusal.consent
            )
        except AnsibleError as error:  # for example, sudo fails
            done = replace(done, failed=f"{step.title}: {error}")
        finally:
            self._times = ()
            self.leave()
        state: StepState = "would" if self._task.check_mode else "done"
        if done.failed:
            state = "refused" if refused else "failed"
            more |= {"failed": True, **({"refused": refused} if refused else {})}
        report = replace(StepReport.of(step, state, done), began=began, ended=datetime.now(timezone.utc))
        self.store.add_step(report)
        plain = to_plain(report)
        return {
            "changed": done.changed,
            **{k: plain[k] for k in ("lines", "backup", "msg")},
            **more,
            **({"diff": {"prepared": "\n".join(done.diff) + "\n"}} if done.diff else {}),
            "kuberevive": plain,
        }

    def _cannot_wait(self) -> bool:
        """Tell whether this step is so urgent that it needs no majority for the lock."""
        urgent = KINDS[self.KIND].urgent if self.KIND in KINDS else ""
        if urgent == "after_change":
            return any(step.host == self.host and step.state != "refused" for step in self.store.steps())
        return urgent == "always"

    def _refuse_if_unsafe(self, args: Mapping[str, object]) -> None:
        """Raise StepRefused if a step that failed or was skipped on another node makes this one unsafe.

        args["unheld"] names lost etcd members that should be held by now. args["working"] says that this step restarts
        working components.
        """
        if lost := args.get("unheld"):  # --tags or --limit excluded the holds, or one failed
            raise StepRefused(
                "etcd_not_held",
                f"etcd would then start, but the lost etcd member of {lost} "
                "must be kept from starting first (etcd_hold)",
            )
        failed = (s.host for s in self.store.steps() if s.kind == self.KIND and s.state == "failed")
        if args.get("working") and (where := next(failed, "")):
            raise StepRefused(
                "stopped", f"the same step failed on {where}, so the working components of this node are not changed"
            )

    def apply(self, step: Step) -> Iterator[StepResult]:
        """Apply the step, and yield the result of each part (see outcome). By default, run the kind's scripts."""
        yield self.outcome(self.pipe(KINDS[self.KIND].scripts, step.args), step.title)

    @property
    def batch(self) -> list[str]:
        """Return the hosts on which the play runs at once."""
        return [str(host) for host in self._vars.get("ansible_play_batch") or ()]

    @property
    def masters(self) -> list[str]:
        """Return the control plane nodes of the inventory."""
        return groups_of(self._vars).get("masters", [])

    @property
    def has_tags(self) -> bool:
        """Tell whether --tags or --skip-tags leave out a part of the playbook."""
        return "all" not in self._vars.get("ansible_run_tags", ["all"]) or bool(self._vars.get("ansible_skip_tags"))

    def begin(self, host: str, task_vars: dict[str, Any]) -> None:
        """Set up the run store, variables and connections for a task on this host."""
        self.store = RunStore.of_this_run()
        self.host = host
        self._has_lock = False
        self._vars = task_vars
        adopt_factor(self, task_vars)
        self._there: dict[str, Any] = {str(task_vars.get("inventory_hostname", "")): self}

    @property
    def variables(self) -> dict[str, Any]:
        """Return the task's variables."""
        return self._vars

    def history(self, cluster: Cluster, host: str) -> History:
        """Read the configuration files of a host, and their earlier versions."""
        return history_of(self, self.store, cluster, host)

    def admission(self, cluster: Cluster, host: str) -> Admission:
        """Read what decides whether a start of the host's kubelet does harm."""
        return read_admission(self, cluster, host)

    def cluster_known(self) -> Cluster:
        """Return the cluster as it was last inspected."""
        return cluster_of(self.store, groups_of(self._vars), self._settings(), False)

    def inspect_again(self, hosts: Iterable[str]) -> None:
        """Inspect this host, the control plane and the first few of these hosts again."""
        central = control_plane(groups_of(self._vars))
        inspect_hosts(self, list(dict.fromkeys([self.host, *central, *list(hosts)[:_AGAIN]])), self._vars)

    def scope(self, purpose: Purpose) -> Scope:
        """Return the scope of an evaluation with this task's variables."""
        return Scope(purpose, groups_of(self._vars), self._settings(), bool(self._task.check_mode))

    def _settings(self) -> dict[str, Any]:
        return self.module_settings or settings_of(self._templar, self._vars)

    def evaluate(self, purpose: Purpose) -> tuple[Diagnosis, Cluster]:
        """Make the follow-up reads that are due, and judge."""
        return evaluate(self, self.scope(purpose))

    def diagnosis_now(self) -> tuple[Diagnosis, Cluster]:
        """Inspect and evaluate again. Where a health test failed, a canary is replaced first."""
        with self.store.locked(LOCK):  # steps on several nodes may be on trial at once
            known = self.cluster_known()
            breaking = [each for each in findings_of(known)[0] if broken_by(each)]
            hosts = sorted(failing_hosts(known, breaking), key=lambda host: host != self.host)[:_AGAIN]
            for host in hosts:
                if canary := known.pod_canaries.get(host):
                    renew_canary(self, self.store, known.node(host), _CANARY, garbage=bool(canary.garbage))
            self.inspect_again(hosts)
        return self.evaluate("trial")

    def repeat_test_writes(self) -> None:
        """Write the test objects through this host's API server again, and wait for the controller of a Deployment."""
        cluster = self.cluster_known()
        node = cluster.node(self.host)
        tests = {"canary": f"kuberevive-canary-{names_of(node)[0].lower()}", "works": "yes", "seconds": 0}
        values = self.pipe("settle.sh", {**wait_args(node, [node], cluster.now), **tests}).values
        if "canary_state" in values:
            self.store.put_proof(self.host, values["canary_state"], values.get("canary", ""))

    def cluster_now(self) -> Cluster:
        """Return the cluster of diagnosis_now."""
        return self.diagnosis_now()[1]

    def findings_now(self) -> tuple[Finding, ...]:
        """Return the findings of diagnosis_now, also those that the operator has accepted."""
        return findings_of(self.cluster_now())[0]

    def apply_other(self, step: Step, trials: tuple[OpenTrial, ...] = ()) -> dict[str, Any]:
        """Apply a step of another kind within this task, and return its result."""
        other = copy(self)
        other.KIND, other.LIMIT, other.open_trials = step.kind, KINDS[step.kind].limit, trials
        return other.do(step, self._vars)

    def apply_further_correction(self, step: Step, trials: tuple[OpenTrial, ...]) -> bool:
        """Apply and report another step, of any host, as a further correction in these trials. Tell if it worked."""
        self.say(layer_of(self.KIND), f"that alone has not helped; also trying on {step.host}: {step.title}")
        result = self.apply_other(step, trials)
        self.say(layer_of(step.kind), result["msg"], step.host)
        return not result.get("failed")

    def proofs_known(self) -> tuple[Proof, ...]:
        """Return what was last known about the health tests."""
        cluster = self.cluster_known()
        return proofs(cluster, findings_of(cluster)[0])

    def proofs_now(self) -> tuple[Proof, ...]:
        """Repeat the health tests, and return the results."""
        cluster = self.cluster_now()
        return proofs(cluster, findings_of(cluster)[0])

    def after_fork(self) -> None:
        """Forget the connections of the parent process."""
        self.begin(self.host, self._vars)
        self.forget_own_connection()

    def forget_own_connection(self) -> None:
        """Open a new connection whenever the task's host is named, as a delegated task or forked process must."""
        self._there.clear()

    def variable(self, name: str) -> str:
        """Return a task variable as templated text, or "" if it is not set."""
        return str(self._templar.template(value)) if (value := self._vars.get(name)) else ""

    def say(self, layer: str, text: str, host: str = "") -> None:
        """Tell the operator what happens on a host, by default on the task's own."""
        screen.say(text, layer=layer, host=host or self.host)

    def progress(self, host: str, work: str, done: int, total: int) -> None:
        """Print now and then how many bytes of the work are done. An empty host means the task's own."""
        self._meter = self._meter or Meter()
        if text := self._meter.line(work, done, total, time.monotonic()):
            self.say(layer_of(self.KIND), text, host)

    def leave(self) -> None:
        """Close the connections to other hosts."""
        for action in self._there.values():
            if action is not self:
                action._connection.close()

    def lock(self, seconds: int) -> None:
        """Lock the cluster for this run for at least `seconds`, or raise StepRefused."""
        is_renewal, self._has_lock = self._has_lock, False  # or asking for the lock would renew it
        if not (masters := self._reachable_masters()):
            return
        broken = self.variable("kuberevive_break_lock")
        seconds = scaled(seconds + _GRACE + _MARGIN)
        if why := run_lock.lock(self.store, masters, seconds, self._ask_lock, broken, is_renewal=is_renewal):
            raise StepRefused("locked", why)
        self._has_lock = True

    def unlock(self) -> None:
        """Release the cluster lock, so that other runs can repair."""
        self._has_lock = False  # else asking the nodes would renew it
        run_lock.unlock(self.store, self._reachable_masters(), self._ask_lock)

    def _reachable_masters(self) -> list[str]:
        nodes = {name: self.store.node(name) for name in self.masters}
        return [name for name, node in nodes.items() if node is not None and node.reachable]

    def _ask_lock(self, host: str, args: dict[str, str]) -> str:
        """Run run_lock.sh on the host and return the lock's other holder, or "". Raise NotStored on failure."""
        try:
            answer = self.pipe(
                _LOCK, args, _LOCK_LIMIT, "" if self._there.get(host) is self and not self.open_trials else host
            )
        except AnsibleError as error:
            raise run_lock.NotStored(str(error).removeprefix(f"{host}: ")) from None
        if not answer.done:
            raise run_lock.NotStored(answer.why)
        return answer.values.get("held", "")

    def pipe(
        self, script: str, args: Mapping[str, object], limit: int = 0, at: str = "", feed: Iterable[bytes] | None = None
    ) -> Answer:
        """Run a script (or several, separated by spaces) on the task's host, or on `at`, and return its answer.

        The script gets `args` as KR_ARG_<NAME>, lists with one entry per line, and reads `feed` from descriptor 5. It
        is stopped `limit` seconds (default: LIMIT) after its last progress; the call returns even if the node hangs.
        """
        seconds = limit or self.LIMIT
        self._keep_lock(seconds)
        if self._times and at in ("", self.host) and script != _LOCK:
            seen, began = (int((datetime.now(timezone.utc) - then).total_seconds()) for then in self._times)
            args = {**args, "seen_ago": seen, "began_ago": began, "is_first": self._is_first}
            script, self._is_first = f"as_seen.sh {script}", False
        limits = [f"KR_LIMIT={scaled(seconds)}", f"KR_GRACE={scaled(_GRACE)}", f"KR_HUNG={scaled(_HUNG)}"]
        head = [*self._assignments(script, args), *limits, *self._evictions(at or self.host)]
        text = joined(script, head, str(args.get("runtime") or ""))
        with self._action(at) as action:
            hear = partial(self._on_progress, at, seconds)
            answer = ask(action, text, scaled(seconds + _GRACE + _MARGIN), feed=feed, hear=hear)
        said = Answer(int(answer.get("rc", -1)), *(printable(str(answer.get(k, ""))) for k in ("stdout", "stderr")))
        if said.refused and said.refused[0] == "rebooted":  # even if the caller never calls outcome()
            raise StepStopped(*said.refused)
        return said

    def streams(self, at: str) -> bool:
        """Tell whether the connection to this host can stream, so that pull works and feed is not buffered."""
        with self._action(at) as action:
            return is_streaming(action)

    def pull(self, script: str, args: Mapping[str, object], at: str, take: Callable[[Iterator[bytes]], None]) -> None:
        """Run a read-only script, and stream its output to `take`."""

        def named(output: Iterator[bytes]) -> Iterator[bytes]:
            """Pass the output on, and name the host in the error if its connection is lost."""
            try:
                yield from output
            except AnsibleConnectionFailure as error:  # take may be talking to another host
                raise _OtherLost(at, str(error)) from None

        self._keep_lock(self.LIMIT)  # a salvage reads a large database several times
        text = unguarded(script, self._assignments(script, args), str(args.get("runtime") or ""))
        with self._action(at) as action:
            ask(action, text, scaled(_MARGIN), take=lambda output: take(named(output)))

    @contextmanager
    def _action(self, at: str) -> Iterator[Any]:
        """Yield an action that is connected to the host.

        A busy host gets a second connection, because the lock is renewed while a script runs.
        """
        if (
            self.open_trials and self._there.get(self.host) is not self
        ):  # a further correction on another host than the task's
            at = at or self.host
        host, before = at or self.host, self._busy
        key = f"{host} {before.count(host)}" if host in before else at
        if key and key not in self._there:
            self._there[key] = reach(self, host, self._vars)
        self._busy = (*before, host)
        try:
            yield self._there[key] if key else self
        except AnsibleConnectionFailure as error:
            raise (_OtherLost(at, str(error)) if at and not isinstance(error, _OtherLost) else error) from None
        finally:
            self._busy = before

    def _keep_lock(self, seconds: int) -> None:
        """Renew the run's lock if this step holds it, and ignore a refusal."""
        if self._has_lock:
            with suppress(StepRefused):  # a step that has begun is finished in any case
                self.lock(seconds)

    def _on_progress(self, at: str, seconds: int, said: str) -> None:
        """Handle a script's @progress line, empty or "DONE TOTAL WORK": renew the lock and show the progress."""
        self._keep_lock(seconds)
        if found := re.fullmatch(r"([0-9]{1,18}) ([0-9]{1,18}) (.+)", printable(said)):
            self.progress(at, found[3], int(found[1]), int(found[2]))

    def outcome(self, answer: Answer, title: str) -> StepResult:
        """Convert a script's answer to a Part, or raise StepRefused. `title` begins the message of a failure."""
        if answer.refused and not answer.late:
            raise StepRefused(*answer.refused, answer.values.get("consent", ""))
        why = answer.late or answer.failure
        if not why and (not answer.done or answer.rc != 0):
            why = " / ".join((answer.rest or answer.lines)[-3:]) or f"exit code {answer.rc}"
        failed = f"{title}: {why}" if why else ""
        lines, passing, to_do = tuple(answer.lines), tuple(answer.passing), tuple(answer.to_do)
        return StepResult(
            answer.changed, lines, answer.backup, failed, tuple(answer.diff), passing=passing, to_do=to_do
        )

    def _evictions(self, host: str) -> list[str]:
        """Return the sh assignment of the kubelet's thresholds for kr_must_stay, or none if they are unknown."""
        node = self.store.node(host)
        known = thresholds(node) if node is not None else None
        if known is None:
            return []
        lines = "\n".join(f"{threshold.free // 1024} {threshold.directory}" for threshold in known)
        return [f"KR_EVICTS={shlex.quote(lines)}"]

    def _assignments(self, script: str, args: Mapping[str, object]) -> list[str]:
        """Return the sh assignments that precede the script. Raise AnsibleError if an argument is missing."""
        if why := lacking(script, args):
            raise AnsibleError(f"the script was not run, because {why}: report this bug")
        lines = [f"KR_RUN={shlex.quote(self.store.run_id)}", f"KR_STEP={shlex.quote(f'{self.KIND}@{self.host}')}"]
        return [*lines, f"KR_FACTOR={scaled(1)}", *assignments(args)]
