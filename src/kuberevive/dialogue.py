"""Runs a repair interactively: shows the plan, asks for each needed consent, and confirms before any change."""

from __future__ import annotations

import os
import re
import textwrap
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple, Protocol

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import (
    bind,
    is_bound,
    is_covered,
    is_named,
    parsed,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import names_in, removals
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import (
    Listed,
    as_lines,
    from_data,
    merged,
    without_choice,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.terminal import plain, width
from kuberevive import process
from kuberevive.commands import UsageError
from kuberevive.playbooks import Result

__all__ = ["Terminal", "repair"]

_BOOT_MINUTES = 10  # as long as a recovery waits by itself after a shutdown
_WAIT_FOR_BOOT = f"No node answers. Wait up to {_BOOT_MINUTES} minutes for the machines to boot?"
# The errors of SSH about a machine that is off or booting.
_NO_ANSWER = re.compile(r"timed out|No route to host|Connection (refused|reset|closed)|is unreachable|is booting up")
_MOST = 3  # questions about one repair between two runs


class _Run(Protocol):
    def __call__(self, allow: Sequence[str], *, check: bool = False, **more: Sequence[str]) -> Result: ...


class Terminal:
    """The operator's terminal, which is used even if the output is redirected."""

    def __init__(self, output: int) -> None:
        self.shows_report = os.isatty(output)
        self._screen = 2 if os.isatty(2) else 0

    def say(self, text: str = "", indent: str = "") -> None:
        """Print wrapped text without control characters, so that text from a node cannot control the terminal."""
        lines = textwrap.wrap(plain(text), width() - len(indent), break_long_words=False, break_on_hyphens=False)
        process.write(self._screen, "".join(f"{indent}{line}\n" for line in lines or [""]).encode())

    def show(self, line: str, indent: str = "    ") -> None:
        """Print one line, such as of a diff, without wrapping it."""
        process.write(self._screen, f"{indent}{plain(line)}\n".encode())

    def ask(self, question: str) -> str:
        """Ask a question. Return the answer in lower case, or an empty string at the end of the input."""
        process.write(self._screen, f"{question} ".encode())
        answer = os.read(0, 4096).decode(errors="replace")
        if not answer.endswith("\n"):
            self.say()
            return ""
        return answer.strip().lower()


def repair(
    run: _Run, given: Sequence[str], terminal: Terminal, *, has_canaries: bool = False, has_tags: bool = False
) -> Result:
    """Preview the repair, ask for consents and confirmation, then run it. Return the last playbook's result.

    With `has_canaries`, the playbook is worth running even if the preview has no step: a preview starts no canary, and
    does not wait for components or applications. Such a playbook makes every kind of repair, unless it `has_tags` that
    select some.
    """
    allow, asked, has_run = list(given), _Asked(), False
    retried: set[str] = set()
    while True:
        terminal.say(
            "The preview again, with your consent." if asked.consents else "First a preview, which changes nothing."
        )
        result = run(allow, check=True)
        if has_canaries and not has_run and _is_silent(result) and _agrees(terminal, _WAIT_FOR_BOOT):
            result = run(allow, check=True, kuberevive_boot_seconds=f"{_BOOT_MINUTES}m")
        if not _has_report(result):
            return result
        if more := _consents(result, asked, terminal):
            allow = [*_allowed(result), *more]
            continue
        changes = _changes(result)
        terminal.say()
        question = "Make these changes now?" if changes else ""
        if has_canaries and not changes:
            question = _without_changes(result, has_run)
        if not question:
            terminal.say("There is nothing that this command would change.")
            return result
        for change in () if terminal.shows_report else changes:
            terminal.say(change, "  ")
        if not _agrees(terminal, question):
            terminal.say("Nothing more was changed." if has_run else "Nothing was changed.")
            return result
        foreseen, result, has_run = result.kinds, run(allow), True
        asked.times.clear()
        # The run may reveal that another consent is needed. If it had no step left, no phase has had its turn.
        every = [each["kind"] for each in result.report.get("refused", ()) if has_canaries and not has_tags]
        more = _consents(replace(result, kinds=[*result.kinds, *foreseen, *every]), asked, terminal)
        # A step that needed no consent may have taken the turn of one that has it.
        waiting = {each["bound_consent"] for each in result.report.get("steps", ()) if each["bound_consent"]} - retried
        retried |= waiting
        if not more and (not waiting or any(each["state"] in ("failed", "refused") for each in result.report["done"])):
            return result
        allow = [*_allowed(result), *more]


def _agrees(terminal: Terminal, question: str) -> bool:
    return terminal.ask(f"{question} [y/N]") in ("y", "yes")


def _is_silent(preview: Result) -> bool:
    """Tell whether no node has answered over SSH. Then no node could say that the cluster is starting."""
    nodes = preview.report.get("nodes", ())
    return bool(nodes) and all(not node["reachable"] and _NO_ANSWER.search(node["why"]) for node in nodes)


def _without_changes(preview: Result, has_run: bool) -> str:
    """Return the question that offers a recovery although its preview has no step, or "" if a run would not help."""
    findings = preview.report.get("findings", ())
    may_pass = any(each["settling"] or each["code"].startswith("workload.") for each in findings)
    if preview.exit_code and may_pass:
        return "Wait for what is still starting, start test pods, and repair what fails?"
    # Canaries may prove the cluster. What only they reveal is in no preview, even after its consent.
    if has_run or not preview.exit_code or preview.report.get("state") == "not_proven":
        return "Start test pods, and repair what they reveal?"
    return ""


def _has_report(result: Result) -> bool:
    if "judge" in result.actions and not result.report:
        raise UsageError(
            "nothing was changed, because the prompts need report.json, which was not written: "
            "add -e kuberevive_report_dir=DIRECTORY, or --yes to repair without prompts"
        )
    return bool(result.report)


def _allowed(result: Result) -> list[str]:
    """Return the consents that the run had, including those from the inventory."""
    return next((list(each.get("allow", ())) for each in result.actions.get("preflight", {}).values()), [])


def _changes(preview: Result) -> list[str]:
    steps = [f"{each['host']}: {each['title']}" for each in preview.report["done"] if each["state"] == "would"]
    undone = [f"{host}: {each['msg']}" for host, each in preview.actions.get("run_undo", {}).items() if each.get("due")]
    removed = [f"delete the saved files of run {each}" for each in removals(_allowed(preview))]
    return list(dict.fromkeys([*steps, *undone, *removed]))


class _Request(NamedTuple):
    """One repair on one host that lacks a consent."""

    # HOST: REASON
    reason: str
    diff: Sequence[str]
    # The consents that allow this, and nothing else.
    bound: list[str]
    # Its kind, host and consent.
    repair: tuple[str, str, str]
    choices: tuple[Listed, ...]


@dataclass
class _Asked:
    """The questions so far, whatever their answers were."""

    consents: list[str] = field(default_factory=list)
    # How often each repair was asked for since the last run.
    times: Counter[tuple[str, str, str]] = field(default_factory=Counter)


def _wanted(result: Result, asked: _Asked) -> dict[str, list[_Request]]:
    """Map each consent that this playbook's repairs lack to those repairs, except what was allowed or asked before."""
    refused = [(each, each["reason"]) for each in result.report.get("refused", ()) if each["kind"] in result.kinds]
    stopped = [
        (each, f"{each['title']}: {each['msg']}") for each in result.report.get("done", ()) if _asks_for_itself(each)
    ]
    known = {*_allowed(result), *asked.consents}
    digests, found = parsed(known), dict[str, list[_Request]]()
    for each, reason in (*refused, *stopped):
        bound = names_in(each.get("bound_consent") or each["consent"])
        if not all(is_named(name, known) or is_covered(name, digests) for name in bound):
            repair = each["kind"], each["host"], each["consent"]
            listed = from_data(each["choices"])
            request = _Request(f"{each['host']}: {reason}", each.get("diff", ()), bound, repair, listed)
            same = (other for other in found if set(names_in(other)) == set(names_in(each["consent"])))
            found.setdefault(next(same, each["consent"]), []).append(request)
    return found


def _asks_for_itself(step: Mapping[str, str]) -> bool:
    """Tell whether a step's consent is its own. That of another repair is asked for with that repair's diff."""
    return step.get("bound_consent", "") in ("", bind(step["consent"], step.get("kind", ""), step["host"]))


def _consents(result: Result, asked: _Asked, terminal: Terminal) -> list[str]:
    """Ask for all that lacks a consent and was not shown before. Return the consents that cover what was granted."""
    given: list[str] = []
    granted: set[str] = set()
    for consent, wanted in _wanted(result, asked).items():
        names = names_in(consent)
        # The same repair from another host or file may be an alternative: the next preview shows if it is needed.
        if _kinds(names) & granted:
            continue
        requests = [each for each in wanted if asked.times[each.repair] < _MOST]
        for __, host, __ in (each.repair for each in wanted if asked.times[each.repair] == _MOST):
            terminal.say(f"{host}: each preview shows another change for {consent}. Only --allow covers all of them.")
        asked.times.update(each.repair for each in wanted)
        bound = list(dict.fromkeys(name for each in requests for name in each.bound))
        asked.consents += bound
        if requests and _is_granted(names, requests, terminal):
            given += bound
            granted |= _kinds(names)
    return given


def _is_granted(names: Collection[str], requests: Collection[_Request], terminal: Terminal) -> bool:
    """Show why the repairs need a consent and what the operator can choose, and ask."""
    terminal.say()
    terminal.say(f"This needs your consent: {', '.join(names)}")
    listed = merged([each.choices for each in requests])
    for reason, diff in dict.fromkeys((each.reason, tuple(each.diff)) for each in requests):
        terminal.say(without_choice(reason, listed), "  ")
        for line in diff:
            terminal.show(line)
    # A yes takes the place of the repair's own command, whose consent would cover more than is shown.
    for row in as_lines([replace(each, command=()) if each.is_proposed else each for each in listed], width(), 2):
        terminal.show(row.text, "")
    letter = next(each.letter for each in listed if each.is_proposed)
    terminal.say()
    if any(is_bound(name) for each in requests for name in each.bound):
        terminal.say("A yes covers what is shown here, on these hosts. If the run finds more, you are asked again.")
    terminal.say(f"For {letter}, type yes. For any other choice, type no.")
    answer = terminal.ask(f"Allow {letter}? Type yes or no:")
    while answer not in ("yes", "no", "n", ""):
        answer = terminal.ask("Type the whole word, yes or no:")
    return answer == "yes"


def _kinds(names: Collection[str]) -> set[str]:
    return {name.partition("=")[0] for name in names}
