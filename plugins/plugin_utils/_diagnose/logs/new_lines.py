"""Find the log messages that began with a failure, and put the most telling first. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import lru_cache

from ..._inspect.logs.messages import Message
from ...model import Cluster, Finding
from ..common.clues import Clues, NewLine
from ..common.failure_rules import cleaned, first_of, looks_like_error, search, shape, unescaped
from ..common.grouping import grouped
from ..common.log_lines import tidy
from ..edits.components import broken
from .log_path import LogPath, kind_of

__all__ = ["new_lines"]

_BEFORE = 300  # seconds by which a cause may be logged before its failure
_AFTER = 60  # seconds after the failure's beginning in which a message that has ended still belongs to it
_WEIGHTS = {"fatal": 5, "error": 3, "other": 2, "warning": 2, "info": 1}
_FEW = 3  # repetitions
_PERSISTS = 20  # repetitions; the reads of a few runs cause fewer
# Each run logs in to a node, and has just done so.
_OF_LOGINS = re.compile(r"\(?(?:sshd(?:-session|-auth)?|sudo|su|systemd-logind|sd-pam)\)?|\(systemd\)")
_MOST = 30  # messages
_WHOLE = 4000  # characters
# The error in a structured line of klog, zap or logrus.
_ERROR = re.compile(r'\b(?:err|error)="((?:[^"\\]|\\.)*)')
_OF_THE_OBJECT = re.compile(r' \w+=(?:"[^"]*"|\{[^}]*\}|\S+)|"[^" ]*"')


@dataclass(frozen=True)
class _Seen:
    """A message on the path. Its times are by the controller's clock."""

    host: str
    message: Message
    first: float
    last: float
    goes_on: bool
    # The program that has logged it is known to fail.
    is_of_subject: bool
    # The symptom quotes it.
    is_quoted: bool
    # A failing pod, or a component that is down, has said nothing after it.
    is_last_word: bool


def new_lines(paths: Sequence[tuple[Finding, LogPath]], cluster: Cluster) -> Clues:
    """Return the new messages on these paths, and the logs that could not be read."""
    new = [seen for symptom, path in paths for seen in _new_on(path, symptom, cluster)]
    hosts = dict.fromkeys(host for __, path in paths for host in (*path.hosts, *path.central))
    unread = ((host, logs.unread) for host in hosts if (logs := cluster.node(host).messages) and logs.unread)
    untried = tuple(f"the logs of {host} could not be read: {why}" for host, why in unread)
    return Clues(new_lines=tuple(_ranked(new)), untried=untried)


def _new_on(path: LogPath, symptom: Finding, cluster: Cluster) -> list[_Seen]:
    """Return the messages on the path, without those of a healthy peer and those of the time before."""
    on_path = list(_on_path(path, symptom, cluster))
    began = _beginning(on_path, path)
    of_peers = grouped((_key(message), (host, message)) for host in path.peers for message in _logged(cluster, host))

    def is_new(seen: _Seen) -> bool:
        message = seen.message
        if _is_provoked(seen, symptom):
            return False
        if seen.is_quoted:
            return True
        # A control plane node needs its manifests.
        if search(message.text, "logged_by_any_kubelet") and not _lacks_manifests(seen, cluster):
            return False
        if any(_is_usual(message, theirs, _now(cluster, host)) for host, theirs in of_peers.get(_key(message), ())):
            return False
        if message.earlier and message.count < _FEW and not seen.is_last_word:
            return False
        if began is not None and seen.first < began - _BEFORE:
            return False
        return seen.goes_on or seen.is_last_word or (began is not None and seen.first <= began + _AFTER)

    return [seen for seen in on_path if is_new(seen) and not search(seen.message.text, "only_an_echo")]


def _lacks_manifests(seen: _Seen, cluster: Cluster) -> bool:
    return cluster.node(seen.host).is_master and "config path" in seen.message.text


def _is_provoked(seen: _Seen, symptom: Finding) -> bool:
    """Tell whether a run's own logins, requests or test objects have made the program log this."""
    message = seen.message
    if _OF_LOGINS.fullmatch(message.program) or search(message.text, "provoked_by_a_run"):
        return True
    if seen.is_quoted:
        return False
    if search(message.text, "about_a_test_object"):
        return not symptom.code.endswith(".canary_failed")
    if search(message.text, "credential_rejected"):
        return False
    return message.count < _PERSISTS and bool(search(message.text, "left_by_any_client"))


def _is_fatal(seen: _Seen) -> bool:
    """Tell whether a failing program has ended with this error. A killed program ends with any line."""
    message = seen.message
    is_error = message.level == "error" or looks_like_error(message.text)
    return seen.is_last_word and (message.level == "fatal" or (seen.is_quoted and is_error))


def _logged(cluster: Cluster, host: str) -> tuple[Message, ...]:
    logs = cluster.node(host).messages
    return logs.logged if logs else ()


def _now(cluster: Cluster, host: str) -> int:
    logs = cluster.node(host).messages
    return logs.now if logs else 0


def _goes_on(message: Message, now: int) -> bool:
    return now - message.last <= max(30, 2 * message.pause + 10)


def _is_usual(own: Message, of_peer: Message, now: int) -> bool:
    """Tell whether a healthy peer logs this, too. What the peer has only logged for a moment may last here."""
    return _goes_on(of_peer, now) or own.count < max(2 * _FEW, 2 * of_peer.count)


def _on_path(path: LogPath, symptom: Finding, cluster: Cluster) -> Iterator[_Seen]:
    quoted = shape(unescaped(" ".join(symptom.observed)))
    for host in dict.fromkeys((*path.hosts, *path.central)):
        now, skew = _now(cluster, host), cluster.node(host).clock_skew or 0
        down = broken(cluster, cluster.node(host))
        for message in (message for message in _logged(cluster, host) if path.has(host, message)):
            root, kind = _root(message.text), kind_of(message)
            is_of_subject = not {(host, message.program), (host, kind)}.isdisjoint(path.subjects)
            yield _Seen(
                host,
                message,
                message.first - skew,
                message.last - skew,
                goes_on=_goes_on(message, now),
                is_of_subject=is_of_subject,
                is_quoted=len(root) > 15 and root in quoted,
                is_last_word=is_of_subject and message.is_last and (bool(message.container) or kind in down),
            )


def _beginning(on_path: Collection[_Seen], path: LogPath) -> float | None:
    """Return when the failure began, or None if no log shows that.

    The log of a container that keeps exiting only reaches back for two runs, but the kubelet names it for longer.
    """

    def is_of_failure(seen: _Seen) -> bool:
        text, pods = seen.message.text, (f"/{name}-" for at, name in path.subjects if at == seen.host)
        is_about_subject = path.names_a_pod(seen.message) or any(pod in text for pod in pods)
        return seen.is_quoted or seen.is_last_word or (is_about_subject and seen.goes_on)

    return min((seen.first for seen in on_path if is_of_failure(seen)), default=None)


@lru_cache(maxsize=4096)
def _root(text: str) -> str:
    """Return the end of a message's error, without numbers. Each program that passes an error on adds to its start."""
    line = tidy(_in_one_line(text))
    error = found[1] if (found := _ERROR.search(line)) else line
    clauses = unescaped(error).replace("\\", "").rstrip('"]. \n').removesuffix(": unknown").split(": ")
    return shape(": ".join(clauses[-2:])).strip('" ')


def _key(message: Message) -> str:
    """Return what is equal in the repetitions of an error, whichever pod or node they are about."""
    root = _root(message.text)
    return _OF_THE_OBJECT.sub("", root) or root


def _weight(seen: _Seen) -> int:
    """Return how much a message is likely to say about the failure."""
    message = seen.message
    weight = _WEIGHTS.get(message.level, 1) + 2 * (seen.goes_on and message.count > 1)
    weight += 4 if seen.is_last_word else 2 if seen.is_quoted else 1 if seen.is_of_subject else 0
    if first_of(message.text, "harmless"):
        return weight - 4
    # Each client of a failing server says that it gets no answer.
    return weight - 3 if not seen.is_of_subject and search(message.text, "only_no_answer") else weight


def _ranked(new: Iterable[_Seen]) -> Iterator[NewLine]:
    """Yield a line for each distinct error. A program with many errors does not crowd out the others."""
    alike = [list(dict.fromkeys(same)) for same in grouped((_key(seen.message), seen) for seen in new).values()]
    left = {max(same, key=lambda seen: (_weight(seen), seen.message.count)): same for same in alike}
    weights, told = {seen: _weight(seen) for seen in left}, Counter[str]()
    for __ in range(min(_MOST, len(left))):
        best = max(left, key=lambda seen: (weights[seen] - told[seen.message.program], seen.first))
        told[best.message.program] += 1
        yield _line(best, left.pop(best))


def _line(best: _Seen, same: Collection[_Seen]) -> NewLine:
    """Join the repetitions of one error. Only its own program's are counted: the others have passed it on."""
    program = best.message.container or best.message.program
    own = {
        (seen.host, seen.message): seen for seen in same if program in (seen.message.container, seen.message.program)
    }
    return NewLine(
        tuple(dict.fromkeys((best.host, *(host for host, __ in own)))),
        best.message.program,
        _readable(best.message.text),
        sum(message.count for __, message in own),
        datetime.fromtimestamp(round(min(seen.first for seen in own.values())), timezone.utc),
        is_fatal=any(map(_is_fatal, same)),
    )


def _readable(text: str) -> str:
    """Return a message without its time and its wrapping. One of several lines keeps them all."""
    return cleaned(_in_one_line(text), _WHOLE).replace(" | ", "\n")


def _in_one_line(text: str) -> str:
    """Put "|" between the lines of a message, also where a program has escaped their ends."""
    lines = re.sub(r"(?<!\\)\\+t", " ", text).partition("\n>")[0].replace("=<\n", "=< ")
    return re.sub(r"(?:(?<!\s)\s+)?(?:\n|(?<!\\)\\+n)+\s*", " | ", lines)
