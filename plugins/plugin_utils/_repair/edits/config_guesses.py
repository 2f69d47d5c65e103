"""Corrections of the one flag or setting that a component complains about. Text in, text out; None: it does not apply. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from difflib import get_close_matches

from ..._inspect.text.manifests import ManifestUnreadable, pod_of
from .config_guards import is_alike
from .config_syntax import block_end, indent_of
from .line_changes import lines_of, text_of

__all__ = ["as_usual", "flag_in", "mounted", "respelt", "with_flag", "without", "without_item"]

_NOTHING_LEFT = re.compile(r"""[\s"'\\-]*""")


def flag_in(line: str, flag: str) -> re.Match[str] | None:
    """The flag with its value, which is group 1."""
    value = r"""(?:(?:=|[ \t]+(?=[^\s"'\\$#-]))((?:[^\s"']|(?<==)"[^"]*")*))?"""
    return re.search(rf"(?<![\w-]){re.escape(flag)}(?![\w.-]){value}", line) if flag.startswith("-") else None


def with_flag(text: str, at: int, flag: str, word: str) -> str | None:
    """With that word in place of the flag and its value, in the line of that index. A line that gets empty is removed."""
    lines = lines_of(text)
    found = flag_in(lines[at], flag)
    if found is None:
        return None
    before, after = lines[at][: found.start()], lines[at][found.end() :]
    if not word:
        before, after = (before, after.lstrip()) if after[:1] == " " else (before.rstrip(" "), after)
    line = before + word + after
    if not _NOTHING_LEFT.fullmatch(line):
        return text_of([*lines[:at], line, *lines[at + 1 :]])
    following = "".join(lines[at + 1 : at + 2])
    has_value_below = found[1] is None and "-" in line and re.match(r"""\s*- ["']?[^-"']""", following) is not None
    if at and lines[at - 1].endswith("\\") and not line.endswith("\\"):  # it has ended a continued line
        lines[at - 1] = lines[at - 1][:-1].rstrip()
    return text_of([*lines[:at], *lines[at + 1 + has_value_below :]])


def without(form: str, text: str, at: int, key: str) -> str | None:
    """Without that flag, or that setting and all that is below it."""
    if key.startswith("-"):
        return with_flag(text, at, key, "")
    lines = lines_of(text)
    return text_of([*lines[:at], *lines[block_end(form, lines, at) :]])


def without_item(text: str, at: int, flag: str, message: str) -> str | None:
    """Without those items of the flag's list that the message names, if others are left."""
    found = flag_in(lines_of(text)[at], flag)
    items = found[1].split(",") if found and found[1] else []
    said = message.replace(",".join(items), "")
    kept = [item for item in items if not re.search(rf"(?<![\w-]){re.escape(item.partition('=')[0])}(?![\w-])", said)]
    return with_flag(text, at, flag, f"{flag}={','.join(kept)}") if kept and kept != items else None


def respelt(text: str, at: int, flag: str, known: Mapping[str, str]) -> str | None:
    """With the name of a known flag that the text lacks; or with the words of its known value, where they are misspelt."""
    found = flag_in(lines_of(text)[at], flag)
    if found is None:
        return None
    if flag not in known:
        lacking = [name for name in known if not flag_in(text, name)]
        if names := get_close_matches(f"--{flag.lstrip('-')}", lacking, 1, 0.8):
            return with_flag(text, at, flag, names[0] + found[0][len(flag) :])
    words = [*known.get(flag, "").split(","), "true", "false"]
    items = [next(iter(get_close_matches(item, words, 1, 0.75)), item) for item in (found[1] or "").split(",")]
    is_changed = found[1] and ",".join(items) != found[1]
    return with_flag(text, at, flag, f"{flag}={','.join(items)}") if is_changed else None


def as_usual(text: str, flags: Mapping[str, str], usual: Collection[str], message: str) -> str:
    """A manifest in which each line that looks like a slip of a usual one is that one, and with the usual flags that it needs."""
    lines = lines_of(text)
    wanted = [*usual, *(f"- {flag}={value}" for flag, value in flags.items() if "/" in value or flag in message)]
    there = [line.strip() for line in lines]
    lacking = [each for each in wanted if each not in there and not each.endswith("=")]
    for at, line in enumerate(there):
        rivals = [each for each in lacking if _may_stand_for(line, each, flags)] if line not in wanted else []
        if best := get_close_matches(line, rivals, 1, 0.5):
            lines[at] = " " * indent_of(lines[at]) + best[0]
            lacking.remove(best[0])
    last = max((at for at, line in enumerate(there) if line.startswith("- --")), default=-1)
    absent = [each for each in lacking if each.startswith("- --") and not flag_in(text, each[2:].partition("=")[0])]
    if last >= 0 and len(absent) == 1:  # if more are absent, the manifest is not of the usual kind
        lines.insert(last + 1, " " * indent_of(lines[last]) + absent[0])
    return text_of(lines)


def _may_stand_for(line: str, usual: str, flags: Collection[str]) -> bool:
    name, its = (re.split("[=:]", each)[0] for each in (line, usual))
    if name == its:
        return is_alike(line, usual, 0.5 if name in ("image", "hostNetwork", "apiVersion", "kind") else 0.9)
    return name[2:] not in flags and is_alike(name, its, 0.8) and is_alike(line, usual)


def mounted(text: str, paths: Iterable[str]) -> str | None:
    """The manifest with these files of the node at the same paths in its container, unless they are in a mount."""
    for path in paths:
        try:
            spec = pod_of(text)["spec"]
        except ManifestUnreadable:
            return None
        if len(spec["containers"]) > 1:
            return None
        mounts = [each for each in spec["containers"][0].get("volumeMounts") or () if isinstance(each, dict)]
        if any(_is_below(path, each.get("mountPath")) for each in mounts):
            continue
        volumes = {
            each.get("name"): each.get("hostPath") or {} for each in spec.get("volumes") or () if isinstance(each, dict)
        }
        unused = set(volumes) - {each.get("name") for each in mounts}
        name = next((each for each in volumes if each in unused and _is_below(path, volumes[each].get("path"))), "")
        place = volumes[name]["path"] if name else path
        if not name:
            name = re.sub(r"[^a-z0-9]+", "-", path.lower())[-63:].strip("-")
            text = _with_item(
                text, "volumes", ["- hostPath:", f"    path: {path}", "    type: File", f"  name: {name}"]
            )
        text = _with_item(text, "volumeMounts", [f"- mountPath: {place}", f"  name: {name}", "  readOnly: true"])
    return text or None


def _is_below(path: str, directory: object) -> bool:
    return isinstance(directory, str) and f"{path}/".startswith(directory.rstrip("/") + "/")


def _with_item(text: str, key: str, item: list[str]) -> str:
    """With a new first item in that list. Empty if the text has no such list in block style, or several."""
    lines = lines_of(text)
    found = [at for at, line in enumerate(lines[:-1]) if line.strip() == f"{key}:"]
    if len(found) != 1:
        return ""
    at = found[0] + 1
    return text_of([*lines[:at], *(" " * indent_of(lines[at]) + line for line in item), *lines[at:]])
