"""Find the configuration lines whose flags, keys, paths or values an error message names. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ..._inspect.edits.history import ConfigFile
from ..._inspect.text.scalars import boolean
from .config_lines import Place, places_in

__all__ = ["named_places"]

# The score that each kind of mention gives a line.
_SUBJECT, _KEY, _VALUE, _ABOUT, _CHANGED = 8, 4, 3, 3, 6
_MOST = 5
# Messages name these for other reasons: they say which file or program is meant.
_LABELS = re.compile(r"(?:kind|name|Description|Documentation|metadata\b.*|.*\.name|current-context|contexts\b.*)")
_COMPOUND = re.compile(r"\w[-_]\w|[a-z][A-Z]|^[A-Z]{4}")  # a key like that is no ordinary word of a sentence


def named_places(
    files: Sequence[ConfigFile],
    message: str,
    subject: str = "",
    about: str = "",
    changed: Collection[tuple[str, int]] = (),
) -> tuple[Place, ...]:
    """Return the lines that match the message best; among equal lines the last first, as it overrides the others.

    failure_rules.yml explains `subject` and `about`. `changed` holds the recently edited lines.
    """
    read = {file.path for file in files if places_in(file)}
    words = {_plain(word) for word in re.findall(r"[\w-]+", message) if _COMPOUND.search(word) or word[0] == "-"}
    scores: list[tuple[int, Place]] = []
    for place in (each for file in files for each in places_in(file)):
        if about and not re.search(about, f"{place.key}={place.value}"):
            continue
        score = _ABOUT * bool(about) + _SUBJECT * _is_subject(place, subject)
        # A message that names a file of the configuration is about its content, not about the flag that leads to it.
        if not _LABELS.fullmatch(place.key) and place.value not in read:
            score += _KEY * (_plain(_last(place.key)) in words or _is_quoted(_last(place.key), message))
            score += _VALUE * any(_is_named(part, message) for part in _parts(place.value))
        if score:
            scores.append((score + _CHANGED * ((place.file, place.line) in changed), place))
    best = max((score for score, __ in scores), default=0)
    found = {(place.file, place.line): place for score, place in scores if score == best}
    return tuple(reversed(found.values()))[:_MOST]


def _plain(name: str) -> str:
    """Normalize a setting's name, so that --max-pods, maxPods, MaxPods and max_pods are equal."""
    return re.sub(r"[-_]", "", name).lower()


def _last(key: str) -> str:
    """Return the last part of a dotted key."""
    return key.rpartition(".")[2]


def _is_subject(place: Place, subject: str) -> bool:
    """Return whether the error message's subject names this setting's key, a part of its value, or its port."""
    if not subject:
        return False
    if _plain(subject) == _plain(_last(place.key)) or place.key.endswith(f".{subject}"):
        return True
    parts, (address, __, port) = set(_parts(place.value)), subject.rpartition(":")
    return subject in parts or (bool(address) and port == place.value)


def _parts(value: str) -> Iterator[str]:
    """Yield the value, its list items, and the address, host or path of each URL among them."""
    yield value
    for item in re.split(r"[,=<\s]+", value):
        yield (item := item.strip("[]{}\"'"))
        if "://" in item:
            rest = item.partition("://")[2].rstrip("/")
            yield from (rest, rest.rpartition(":")[0].strip("[]"))


def _is_quoted(word: str, message: str) -> bool:
    return bool(word) and re.search(rf"""["'`\[]{re.escape(word)}["'`\]]""", message) is not None


def _is_named(part: str, message: str) -> bool:
    """Return whether the message names this value. Short values and ordinary words are common, so they need quotes."""
    if not part or boolean(part.lower()) is not None:
        return False
    if len(part) < 4 or re.fullmatch(r"[A-Z]?[a-z-]+", part):
        return _is_quoted(part, message)
    return re.search(rf"(?<![\w./-]){re.escape(part)}(?![\w/-]|\.\w)", message) is not None
