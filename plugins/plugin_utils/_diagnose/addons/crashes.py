"""Find the error with which a pod of an add-on keeps ending, and the line or argument that the error names. Pure."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime

from ..._inspect.addons.addon_facts import AddonFacts, ApiObject, dig
from ..._inspect.packets.ip_text import is_within
from ..._inspect.text.logs import Line
from ..common.failure_rules import cleaned, first_of, match, search
from ..common.object_edits import Field
from ..workloads.workloads import Addon, Cause, Mounted, applied, changed_at
from . import corefile
from .corefile_errors import corrected
from .suspects import Down

__all__ = ["Crash", "crash_of", "error_of", "in_arguments", "in_files"]

# A quoted word, an address, or a file that could not be opened.
_VALUES = re.compile(
    r"""(?<!\w)["']([^"'\s]{2,})["']|(?<!\d)(\d+\.\d+\.\d+\.\d+(?:/\d+)?)|\b(?:open|l?stat) (/\S+): """
)
_POD_NETWORK = re.compile(r'("(?:IPv6)?Network": *"|clusterCIDR: *"?)([^"]+)')
_KEY = re.compile(r'\s*"?([\w.-]*)')
# The keys of a kubeconfig that logs in as the pod's service account -> the file that the kubelet mounts for it.
_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
_OF_ACCOUNT = {"tokenFile": f"{_ACCOUNT}/token", "certificate-authority": f"{_ACCOUNT}/ca.crt"}


@dataclass(frozen=True)
class Crash:
    """How a container has ended again and again."""

    down: Down
    container: str
    said: str
    at: datetime | None
    # False during the first back-off, if the kubelet has already deleted the log of the run before.
    is_lasting: bool

    @property
    def is_own(self) -> bool:
        """Tell whether the error is about the add-on or its host, and not about a server that it needs."""
        return not first_of(self.said, "server")

    @property
    def advice(self) -> str:
        """Return what the table of failures advises, or ""."""
        found = first_of(self.said, "addon", "addon_host") or match(self.said)
        return found.rule.advice if found else ""

    @property
    def subjects(self) -> list[str]:
        """Return the flags and values that the error names, the likeliest first."""
        found = match(self.said)
        named = [found.groups["subject"]] if found and "subject" in found.groups else []
        return [*named, *map("".join, _VALUES.findall(self.said))]


def crash_of(down: Down, facts: AddonFacts) -> Crash | None:
    """Return the error with which a container of the pod has ended twice, or None."""
    for status in _restarted(next(iter(facts.objects.get(down.path, ())), {})):
        if dig(status, "lastState", "terminated", "reason") == "OOMKilled":
            return Crash(down, status["name"], "killed for lack of memory", None, is_lasting=False)
        words = down.node.addons.words if down.node.addons else ()
        ends = [_fatal(each.lines) for each in words if (each.pod, each.container) == (down.pod.name, status["name"])]
        if ends and ends[0].text and len({re.sub(r"\d+", "", each.text) for each in ends}) == 1:
            is_first = search(dig(status, "state", "waiting", "message") or "", "first_back_off")
            return Crash(down, status["name"], ends[0].text, ends[0].at, len(ends) > 1 or not is_first)
    return None


def error_of(down: Down) -> str:
    """Return the last error in the pod's newest log, or ""."""
    words = down.node.addons.words if down.node.addons else ()
    return next((_fatal(each.lines).text for each in words if each.pod == down.pod.name), "")


def _restarted(pod: ApiObject) -> Iterator[ApiObject]:
    """Yield the status of each container that is down after a failure. A reboot ends one with the reason Unknown."""
    for key in ("initContainerStatuses", "containerStatuses"):
        for status in dig(pod, "status", key) or ():
            has_failed = dig(status, "lastState", "terminated", "reason") in ("Error", "OOMKilled")
            # A container that waits for something else, such as its image, is not down because of its last exit.
            is_looping = dig(status, "state", "waiting", "reason") in (None, "CrashLoopBackOff")
            if has_failed and is_looping and status.get("restartCount") and not status.get("ready"):
                yield status


def _fatal(lines: tuple[Line, ...]) -> Line:
    """Return the cleaned last line that is not routine. Before a fixed farewell, a warning is not routine."""
    told = [each for each in lines if not search(each.text, "farewell_of_addon")]
    has_farewell = len(told) < len(lines)
    grave = (e for e in told[::-1] if not search(e.text, "routine_of_addon") or (has_farewell and "[WARN" in e.text))
    last = next(grave, lines[-1] if has_farewell else Line(None, ""))
    return Line(last.at, cleaned(last.text))


def _has(text: str, word: str) -> bool:
    return bool(re.search(rf"(?<![\w.]){re.escape(word.lstrip('-'))}(?![\w.-])", text))


def in_files(addon: Addon, crash: Crash) -> Cause | None:
    """Return the line of a mounted ConfigMap that the error is about, or None."""
    if _is_about_own_flag(addon, crash):
        return None
    for file in addon.files:
        changed = changed_at(file.whole)
        is_read = not (changed and crash.at and changed > crash.at)
        if is_read and (at := _line(file, crash)) is not None:
            new = _as_applied(file, at, crash)
            if file.key == "Corefile":
                new = corrected(file.text, at, crash.said, new)
            else:
                new = new or _as_usual(file, at, crash, addon.facts.pod_network)
            return file.cause(addon, at + 1, f"makes it exit: {crash.said}", new)
    return None


def _command_line(addon: Addon, crash: Crash) -> Iterator[tuple[str, list[str]]]:
    """Yield the JSON pointer and the words of the crashed container's command, then those of its arguments."""
    for number, container in enumerate(addon.pod["containers"]):
        for key in ("command", "args") if container["name"] == crash.container else ():
            yield f"/spec/template/spec/containers/{number}/{key}", container.get(key) or []


def _is_about_own_flag(addon: Addon, crash: Crash) -> bool:
    """Tell whether the subject of the error is a flag on the container's command line."""
    words = (word for __, own in _command_line(addon, crash) for word in own)
    flags = {word.partition("=")[0].lstrip("-") for word in words if word.startswith("-")}
    return any(name in flags and f"-{name}" in crash.said for name in (each.lstrip("-") for each in crash.subjects[:1]))


def _line(file: Mounted, crash: Crash) -> int | None:
    """Return the index of the line that the error names by its number, by a rule, or by a value that only it has."""
    lines = [line.partition("#")[0] for line in file.text.splitlines()]
    named = [[at for at, line in enumerate(lines) if _has(line, word)] for word in crash.subjects]
    number = re.search(rf"{re.escape(file.key)}:(\d+)", crash.said)
    if not number and file.text.startswith("apiVersion:") and "kind: Config\n" not in file.text:
        number = search(crash.said, "yaml_line_named")
    if number and 0 < int(number[1]) <= len(lines):
        # A pod can still have an earlier version of the file, with other lines.
        is_same = not named or any(int(number[1]) - 1 in each for each in named) or search(crash.said, "addon_syntax")
        return int(number[1]) - 1 if is_same else None
    found = first_of(crash.said, "addon", "addon_host")
    if rule := found.rule if found else None:
        about = [at for at, line in enumerate(lines) if rule.about and re.search(rule.about, line)]
        named = [about] if rule.about or rule.kind == "addon_host" else named
    if (key := search(crash.said, "setting_of_addon")) and not (rule and rule.about):
        named.append([at for at, line in enumerate(lines) if _key(line).lower() == key["subject"].lower()])
    return next((each[0] for each in named if len(each) == 1), None)


def _key(line: str) -> str:
    return "".join(_KEY.findall(line)[:1])


def _as_applied(file: Mounted, at: int, crash: Crash) -> str:
    """Return the text with the lines around that index as `kubectl apply` set them, or "" if they are the same."""
    earlier = str(applied(file.whole, "data", file.key) or file.text)
    lines = earlier.split("\n")
    for tag, start, end, first, last in difflib.SequenceMatcher(None, file.text.split("\n"), lines).get_opcodes():
        if tag != "equal" and (start <= at < end or start == at):
            return corefile.replaced(file.text, start, end, *lines[first:last])
    return earlier if earlier != file.text and search(crash.said, "addon_syntax", "syntax_wrong") else ""


def _as_usual(file: Mounted, at: int, crash: Crash, network: str) -> str:
    """Return the text with the installer's default for that line, or "" if none is known."""
    line = file.text.split("\n")[at]
    if (path := _OF_ACCOUNT.get(_key(line))) and path not in line and _ACCOUNT in file.text:
        return corefile.replaced(file.text, at, at + 1, f"{line.partition(':')[0]}: {path}")
    if network and (found := _POD_NETWORK.search(line)) and found[2] in crash.said:
        own = _flannel_network(network, "IPv6" in found[1], crash) if "Network" in found[1] else network
        return corefile.replaced(file.text, at, at + 1, line.replace(found[0], found[1] + own)) if own else ""
    is_optional = _key(line) not in ("apiVersion", "kind", "kubeconfig") and not line.rstrip().endswith(":")
    is_setting = "KubeProxyConfiguration" in file.text and is_optional
    # Another mode would leave the rules of the present one behind.
    return corefile.replaced(file.text, at, at + 1) if is_setting and not search(crash.said, "addon_proxy_mode") else ""


def _flannel_network(networks: str, is_ipv6: bool, crash: Crash) -> str:
    """Return the cluster's pod network of that family, or "" if it does not contain the node's range either."""
    own = next((network for network in networks.split(",") if (":" in network) == is_ipv6), "")
    outside = search(crash.said, "flannel_range_outside")
    return own if own and (not outside or is_within(outside["address"], own)) else ""


def in_arguments(addon: Addon, crash: Crash) -> Cause | None:
    """Return the argument that the error names, or None. Only a flag that the program does not know is removed."""
    for pointer, words in _command_line(addon, crash):
        for at in (at for at, word in enumerate(words) if any(_has(word, each) for each in crash.subjects[:1])):
            has_value = "=" not in words[at] and not "".join(words[at + 1 : at + 2] or "-").startswith("-")
            rest = [*words[:at], *words[at + 1 + has_value :]]
            field = Field(pointer, words, rest or None)
            is_unknown = words[at].startswith("-") and search(crash.said, "flag_unknown")
            text = f"the argument {words[at]} of {addon.title} makes it exit: {crash.said}"
            return addon.cause(text, *([field] if is_unknown else []))
    return None
