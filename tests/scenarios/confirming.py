"""The commands under "How to confirm it" in the runbooks: where each one runs, whether it may, and how it is judged."""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Literal

from scenarios.story import ROOT

__all__ = ["Confirmation", "confirmations", "confirmations_in", "failure_of", "filled", "objection_to", "script_for"]

Machine = Literal["control plane", "any node", "unnamed"]

_SECTION = re.compile(r"^## How to confirm it\n(.*?)(?=^## |\Z)", re.MULTILINE | re.DOTALL)
_BLOCK = re.compile(r"^```sh\n(.*?)^```", re.MULTILINE | re.DOTALL)
_MACHINE = re.compile(r"\bon (?:an?|the|that|each|another|the other) (control plane )?nodes?\b", re.IGNORECASE)
# A program -> the words after it with which it only reads. A command with any other program is never run.
_ANY = r".*"
_READERS = {
    **dict.fromkeys(("base64", "cat", "cd", "cut", "df", "du", "export", "findmnt", "free", "getent", "grep"), _ANY),
    **dict.fromkeys(("head", "ls", "lsblk", "lslocks", "od", "ps", "readlink", "sha256sum", "stat", "tail"), _ANY),
    **dict.fromkeys(("uname", "uptime", "vmstat", "wc"), _ANY),
    **dict.fromkeys(("containerd", "kubelet", "runc"), r"--version"),
    **dict.fromkeys(("hostname", "timedatectl", "done"), r""),
    "crictl": r"(ps|pods|images|info|version)\b.*",
    "ctr": r"(-n \S+ )?(version|\w+ (ls|list))\b.*",
    "curl": r"((-s|-sS|-f|--cacert \S+|https?://\S+) ?)+",
    "date": r"-u",
    "etcdctl": r"(alarm list|endpoint (status|health|hashkv)|member list)\b.*",
    "etcdutl": r"snapshot status .*",
    "find": r"(?!.*-(delete|exec|ok|fprint|fls)).*",
    "for": r"\w+ in .*",
    "ip": r"(-\w+ )*(address|link|route|route get \S+)",
    "iptables": r"(-t \w+ )?-S( \w+)?",
    "journalctl": r"(?!.*--(vacuum|rotate|flush|sync|relinquish|setup-keys)).*",
    "kubeadm": r"(certs check-expiration|version)\b.*",
    "kubectl": r"((-n|--kubeconfig) \S+ )*(get|describe|logs|version|auth can-i|config view)\b.*",
    "openssl": r"x509 -noout\b(?!.* -out\b).*",
    "sort": r"(-[hnru]+)?",
    "ss": r"-[Halntup]+( sport = :\d+)?",
    "swapon": r"--show",
    "sysctl": r"[a-z][\w. -]*(?<! -w)",
    "systemctl": r"(cat|is-active|is-enabled|list-units|show|status)\b.*",
}
_INNER = re.compile(r"\$\(([^()]*)\)")
_PLACEHOLDER = re.compile(r"(?<![\w$:,=-])[A-Z]{3,}(?![\w:,=-])")
_LITERALS = ("FORWARD", "INPUT", "OUTPUT", "XFS")  # capitals that stand for themselves
_DESTINATION = re.compile(r"\b\d+(?:\.\d+){3}\b|(?<=://)[^/:\s]+|(?<=getent hosts )\S+")
# For grep, "no line" is an answer, and so is "inactive" for systemctl. As on a terminal, the input stays open.
_PRELUDE = """set -e -o pipefail
grep() { command grep "$@" || [ $? = 1 ]; }
systemctl() { command systemctl "$@" || { [ $? -ge 3 ] && [ "$1" = is-active ]; }; }
"""
_TIMED_OUT, _PIPE_CLOSED = 124, 141
_EMPTY_LIST = re.compile(r"No resources found.*")  # kubectl's answer goes to the standard error


@dataclass(frozen=True)
class Confirmation:
    """One command of a runbook."""

    page: str
    command: str
    machine: Machine
    # The lines of its block that have changed the directory or the environment before it.
    before: tuple[str, ...] = ()


def confirmations() -> list[Confirmation]:
    """Return the commands of all runbooks."""
    pages = sorted((ROOT / "docs" / "runbooks").glob("*.md"))
    return [found for page in pages for found in confirmations_in(page.stem, page.read_text(encoding="utf-8"))]


def confirmations_in(page: str, text: str) -> Iterator[Confirmation]:
    """Yield the commands of one runbook, except those of kuberevive itself, which the scenarios run."""
    section = _SECTION.search(text)
    pieces = _BLOCK.split(section[1] if section else "")
    for prose, block in zip(pieces[::2], [*pieces[1::2], ""], strict=True):
        yield from _in_sentences(page, prose)
        introduction = prose.rstrip().rpartition("\n")[2]
        before: tuple[str, ...] = ()
        for line in block.replace("\\\n", "").splitlines():
            command, __, comment = (part.strip() for part in line.partition(" # "))
            if not command or command.startswith(("#", "kuberevive ")):
                continue
            own = comment if _MACHINE.match(comment) else ""
            yield Confirmation(page, command, _machine(own or introduction, command), before)
            if command.startswith(("cd ", "export ")):
                before += (command,)


def _in_sentences(page: str, prose: str) -> Iterator[Confirmation]:
    """Yield the commands that a sentence quotes together with their machine. Others are only mentioned."""
    for sentence in re.split(r"(?<=\.) |\n", prose):
        for command in re.findall(r"`([^`]+)`", sentence) if _MACHINE.search(sentence) else ():
            program, __, words = command.partition(" ")
            if words and program in _READERS:
                yield Confirmation(page, command, _machine(sentence, command))


def _machine(text: str, command: str) -> Machine:
    """Return the machine that the text names last. The index of the runbooks sends kubectl to where it has a login."""
    if command.startswith("kubectl "):
        return "control plane"
    if named := _MACHINE.findall(text):
        return "control plane" if named[-1] else "any node"
    return "unnamed"


def filled(command: str, values: Mapping[str, str]) -> str:
    """Return the command with these values in place of its placeholders and examples."""
    for name, value in values.items():
        command = re.sub(rf"(?<![\w$.-]){re.escape(name)}(?![\w=:.-])|(?<=://){re.escape(name)}\b", value, command)
    return command


def objection_to(command: str, destinations: Collection[str]) -> str:
    """Return why a filled command must not be run, or "". destinations: the names and addresses of the lab."""
    if left := [name for name in _PLACEHOLDER.findall(command) if name not in _LITERALS]:
        return f"the test has no value for {left[0]}"
    if foreign := [name for name in _DESTINATION.findall(command) if name not in ("127.0.0.1", *destinations)]:
        return f"{foreign[0]} is not in the lab"
    outer = _INNER.sub("", command)
    if "$(" in outer or "`" in command:
        return "the commands inside it are not understood"
    for program, *words in _simple_commands(" ; ".join((outer, *_INNER.findall(command)))):
        is_redirected = any(set(word) <= set("<>&") for word in words)
        if is_redirected or program not in _READERS or not re.fullmatch(_READERS[program], " ".join(words)):
            return f"it is not known that this only reads: {shlex.join((program, *words))}"
    return ""


def _simple_commands(command: str) -> list[list[str]]:
    """Split a line into the words of each command of its lists, pipes and loops."""
    lexer = shlex.shlex(command, posix=True, punctuation_chars=";|&<>")
    lexer.whitespace_split = True
    found: list[list[str]] = [[]]
    for word in lexer:
        if word in (";", "|", "&&", "||"):
            found.append([])
        elif found[-1] or word != "do":
            found[-1].append(word)
    return [words for words in found if words]


def script_for(lines: Collection[str], seconds: int) -> str:
    """Return a command for sh that runs the lines in bash, and fails if any part of them fails or takes too long."""
    script = _PRELUDE + f"exec < <(exec sleep {seconds + 1} 2>&-)\n" + "\n".join(lines)
    return shlex.join(("timeout", str(seconds), "bash", "-c", script))


def failure_of(exit_code: int, errors: str) -> str:
    """Return why a command of script_for has given no answer, or ""."""
    if exit_code == _TIMED_OUT:
        return "it hangs"
    complaint = _EMPTY_LIST.sub("", errors).strip()
    if complaint or exit_code not in (0, _PIPE_CLOSED):
        return f"exit code {exit_code}: {complaint}"
    return ""
