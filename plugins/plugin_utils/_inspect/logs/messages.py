"""Parse the section messages."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from ..records import Section
from ..text.manifests import CONTROL_PLANE

__all__ = ["Message", "Messages", "parse"]

_HEAD = re.compile(r"^@ (\w+) (\d+) (\d+) (\d+) (\d+) (\d+) ([01]) (\S+)\n((?: .*\n)+)", re.MULTILINE)
_CONTAINER = re.compile(r"pod ([^_/]+)_([^_/]+)_[^/]+/(.+)")


@dataclass(frozen=True)
class Message:
    """One message of one program, with its repetitions. Messages that only differ in their numbers are one."""

    # A unit, a component of the control plane, NAMESPACE/POD, or the name under which any other program logs.
    program: str
    # The newest repetition, with all its lines.
    text: str
    # fatal, error, warning, info; other if the line names none.
    level: str = "error"
    # Epoch seconds by the node's clock. A pause of ten minutes ends a series; these fields are of the last one.
    first: int = 0
    last: int = 0
    count: int = 1
    # The longest pause within the series, in seconds.
    pause: int = 0
    # How often the message was logged before that series.
    earlier: int = 0
    # A run of the program has said nothing after this message.
    is_last: bool = False
    # Of a pod.
    container: str = ""


@dataclass(frozen=True)
class Messages:
    """What the programs of one node have logged besides their routine."""

    # Epoch seconds by the node's clock.
    now: int = 0
    # The newest of each program first.
    logged: tuple[Message, ...] = ()
    # NAMESPACE/NAME of the pods that were asked for by name.
    pods: tuple[str, ...] = ()
    # Why logs could not be read.
    unread: str = ""


def parse(section: Section | str, pods: tuple[str, ...] = ()) -> Messages:
    """Parse the section, which was asked for these pods. A text is the reason why there is none."""
    if isinstance(section, str):
        return Messages(pods=pods, unread=section)
    logged = (found for source, output in section.outputs.items() for found in _messages(source, output.text))
    return Messages(section.number("now"), tuple(logged), pods, section.value("unread"))


def _messages(source: str, text: str) -> Iterator[Message]:
    program, container = source.removeprefix("unit ").removesuffix(".service"), ""
    if pod := _CONTAINER.fullmatch(source):
        is_component = pod[1] == "kube-system" and pod[3] in CONTROL_PLANE and pod[2].startswith(f"{pod[3]}-")
        program, container = (pod[3], "") if is_component else (f"{pod[1]}/{pod[2]}", pod[3])
    for level, first, last, count, pause, earlier, is_last, name, lines in _HEAD.findall(f"{text}\n"):
        yield Message(
            name if source == "system" else program,
            "\n".join(line.strip() for line in lines.split("\n") if line.strip()),
            level,
            int(first),
            int(last),
            int(count),
            int(pause),
            int(earlier),
            is_last == "1" and source != "system",
            container,
        )
