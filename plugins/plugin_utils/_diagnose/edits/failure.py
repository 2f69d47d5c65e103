"""Explain why a component does not work: its last fatal message, how it ended, and the lines at fault. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace

from ..._inspect.edits.ending import Run
from ..._inspect.edits.history import ConfigFile
from ..._inspect.excerpt import excerpt
from ..._inspect.text.scalars import boolean
from ...model import Cluster, Node, once
from ..common.failure_rules import Match, Rule, cleaned, match, search, shape, table
from ..views.runtime_programs import BrokenProgram, broken_program
from .changes import changes_of, files_of
from .components import COMPONENTS, RUNTIME, FailedComponent, broken, failed_component
from .config_lines import Place, places_in, syntax_error
from .failure_conditions import EXAMINATIONS, Case, Result
from .failure_places import named_places
from .last_words import LastWords, last_words

__all__ = ["COMPONENTS", "RUNTIME", "Failure", "Place", "Rule", "broken", "failure_of"]


@dataclass(frozen=True)
class Failure:
    """Why one component does not work."""

    component: str
    # the last fatal message, without time and source location; empty if there is none
    message: str = ""
    # "exit code 1", "killed for lack of memory"; empty: unknown
    ended: str = ""
    rule: Rule | None = None
    # the lines at fault, the most likely first; empty unless is_own
    places: tuple[Place, ...] = ()
    # the message as it was logged
    line: str = ""
    # "kube-apiserver exits"
    subject: str = ""
    # in words; empty if the cause is unknown, or the last message is outdated
    cause: str = ""
    # the component will fail like this again, however long one waits and however healthy the other components are
    is_own: bool = False
    # the runtime cannot create the pod's sandbox, so the component's own files were never read
    lacks_sandbox: bool = False
    # the last two attempts ended with the same error, and that error is not about a server which may still come
    recurs: bool = False

    @property
    def program(self) -> BrokenProgram | None:
        """Return the runtime's program for lack of which the component gets no sandbox, or None."""
        return broken_program(self.message) if self.lacks_sandbox else None

    @property
    def headline(self) -> str:
        """Return the summary for a finding, or "" if no cause is known."""
        return f"{self.subject}: {self.cause}" if self.cause else ""

    @property
    def quoted(self) -> tuple[str, ...]:
        """Return what the headline may quote: the message, and the subject that its rule has found in it."""
        found = match(self.line)
        return (self.message, *(found.groups.values() if found else ()))

    @property
    def lines(self) -> tuple[str, ...]:
        """Return each place as a line of evidence: "FILE:LINE: KEY=VALUE"."""
        return tuple(
            f"{p.file}{f':{p.line}' if p.line else ''}{f': {p.key}' if p.key else ''}{f'={p.value}' if p.value else ''}"
            for p in self.places
        )

    @property
    def evidence(self) -> tuple[str, ...]:
        """Return the evidence for a finding: the message, how the run ended, the places and the advice."""
        ended = f"it ended: {self.ended}" if self.ended else ""
        advice = self.rule.advice if self.rule is not None and self.is_own else ""
        return tuple(filter(None, (self.line, ended, *self.lines, advice)))


def failure_of(cluster: Cluster, node: Node, component: str) -> Failure | None:
    """Return why the component does not work, or None if it works or was not inspected."""
    is_of_cluster = cluster.node(node.name) is node
    return _cached_failure(cluster, node.name, component) if is_of_cluster else _failure(cluster, node, component)


@once
def _cached_failure(cluster: Cluster, host: str, component: str) -> Failure | None:
    return _failure(cluster, cluster.node(host), component)


def _failure(cluster: Cluster, node: Node, component: str) -> Failure | None:
    seen = failed_component(cluster, node, component)
    if seen is None:
        return None
    files = files_of(node, component) or ((seen.file,) if seen.file else ())
    if found := _by_manifest(node, component, seen, files):
        return found
    said = last_words(node, component, seen, files)
    failure = Failure(
        component,
        cleaned(said.line),
        said.ended,
        line=excerpt(said.line.partition(',"stacktrace"')[0]),
        subject=f"{seen.name} {said.verb}",
    )
    # --check has assumed a repair there, after which no log was read.
    is_current = said.is_current and not any(host == node.name for __, host in cluster.predicted)
    return _explained(failure, cluster, node, seen, said, files) if is_current else failure


def _by_manifest(node: Node, component: str, seen: FailedComponent, files: tuple[ConfigFile, ...]) -> Failure | None:
    """Return a failure that the manifest alone proves, whatever the logs say, or None."""
    manifest = next((file for file in files if file.form == "manifest"), None)
    if manifest is None:
        return None
    if not seen.has_process and (error := syntax_error(manifest)):
        place, why = error
        subject, cause = f"{seen.name} is not started", f"{_describe_place(place, files)} cannot be parsed: {why}"
        return Failure(component, why, places=(place,), subject=subject, cause=cause, is_own=True)
    shared = [place for place in places_in(manifest) if place.key == "hostNetwork"]
    has_container = any(run.began and not run.ended for run in seen.ending.runs[:1]) and not seen.has_process
    if (boolean(shared[-1].value) is False if shared else has_container) and places_in(manifest):
        places = tuple(shared[-1:]) or (Place(manifest.path, 0, "hostNetwork"),)
        cause = f"{_describe_place(places[0], files)} is not true, so it has a network of its own"
        return Failure(component, cause, places=places, subject=f"{seen.name} is cut off", cause=cause, is_own=True)
    if component == "etcd" and node.etcd is not None and node.etcd.data_unmounted:
        places = tuple(place for place in places_in(manifest) if place.key == "--data-dir")[-1:]
        where = _describe_place(places[0], files) if places else "--data-dir"
        cause = f"{where} names {node.etcd.data_flag}, which is in none of the pod's volumes"
        return Failure(component, cause, places=places, subject="etcd does not use its data", cause=cause, is_own=True)
    return None


def _explained(
    failure: Failure,
    cluster: Cluster,
    node: Node,
    seen: FailedComponent,
    said: LastWords,
    files: tuple[ConfigFile, ...],
) -> Failure:
    """Return the failure, completed with the matching rule, the lines at fault and the cause."""
    found = _matched(seen, said)
    failure = replace(failure, recurs=_recurs(node, seen, said, failure.message))
    if said.is_of_kubelet and search(said.line, "sandbox_fails") and not search(failure.message, "sandbox_setting"):
        return replace(failure, cause=failure.message, lacks_sandbox=True)
    if found and said.is_of_kubelet and found.rule.check == "server":  # a registry or a network plugin
        found = None
    rule, groups = (found.rule, found.groups) if found else (None, {})
    subject = groups.get("subject", "")
    changed = {(each.file, each.line) for __, each in changes_of(cluster, node, failure.component).suspects}
    places = named_places(files, failure.message, subject, rule.about if rule else "", changed)
    is_edited = any((place.file, place.line) in changed for place in places)
    case = Case(
        cluster, node, failure.component, seen, said.run or Run(), files, failure.message, subject, places, is_edited
    )
    result = EXAMINATIONS[rule.check](case) if rule else Result(bool(places) and said.run is not None, places)
    places = result.places if result.is_own else ()
    cause = _cause(rule, {**groups, **result.words}, failure.message or _if_abnormal(said), places, files)
    return replace(failure, rule=rule, places=places, cause=cause, is_own=result.is_own)


def _matched(seen: FailedComponent, said: LastWords) -> Match | None:
    """Return the rule for the last message, or else for the way in which the run ended.

    If a command before the component's own has failed, the message is not about the component's settings.
    """
    found = match(said.line)
    is_of_another = said.end_rule and seen.ending.failed_command.startswith(("ExecCondition", "ExecStartPre"))
    if found and is_of_another and found.rule.check != "nothing" and not found.rule.name.startswith("unit_"):
        found = None
    return found or (Match(table()[said.end_rule], {}) if said.end_rule else None)


def _recurs(node: Node, seen: FailedComponent, said: LastWords, message: str) -> bool:
    """Tell whether the attempt before the last one failed with this message, too. Numbers and IDs may differ."""
    if not message or search(message, "passing"):
        return False
    attempts: list[tuple[str, ...]]
    if said.is_of_kubelet:
        pod = f"{seen.name}-"
        attempts = [(line,) for line in (node.kubelet.needs.errors if node.kubelet else ()) if pod in line]
    else:
        attempts = [run.words for run in seen.ending.runs if run.ended][:2] if said.run is not None else []
    wanted = shape(message)
    return sum(any(shape(cleaned(line)) == wanted for line in words) for words in attempts) > 1


def _if_abnormal(said: LastWords) -> str:
    """Return how the run ended if that was by a signal, a non-zero exit code or a failed condition, else ""."""
    run = said.run or Run()
    return said.ended if run.signal or run.code or run.reason == "exec-condition" else ""


def _cause(
    rule: Rule | None, words: dict[str, str], message: str, places: tuple[Place, ...], files: tuple[ConfigFile, ...]
) -> str:
    """Return the rule's cause with its placeholders filled in, or the message if a placeholder has no value.

    A place is only named if no other place is as likely.
    """
    is_clear = len(places) == 1 or len({place.key for place in places}) == 1 or bool(places and words.get("what"))
    where = _describe_place(places[0], files) if is_clear else ""
    words = {**words, "message": message, "place": where, "value": places[0].value if is_clear else ""}
    template = rule.cause if rule is not None else "{message}"
    if not all(words.get(name) for name in re.findall(r"{(\w+)}", template)):
        template = "{message}"
    text = template.format_map(words)
    return f"{text}; see {where}" if text and where and "{place}" not in template else text


def _describe_place(place: Place, files: tuple[ConfigFile, ...]) -> str:
    """Describe a place for the operator: "--flag (line 12 of its manifest)"."""
    is_manifest = any(file.path == place.file and file.form == "manifest" for file in files)
    name = "its manifest" if is_manifest else place.file
    at = f"line {place.line} of {name}" if place.line else f"in {name}" if place.key else name
    return f"{place.key} ({at})" if place.key else at
