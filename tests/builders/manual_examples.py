"""Finds the calls of the command in a page of the manual, and tries them without a host."""

from __future__ import annotations

import re
import shlex

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import preflight
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.rerun import own_variables
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import VARIABLES, listed, wrong
from kuberevive.arguments import read
from kuberevive.commands import UsageError, named

__all__ = ["examples_of", "objections"]

_GROUPS = {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}
_PLACEHOLDERS = {
    "ADDRESS": "192.0.2.11",
    "HOST": "m1",
    "INVENTORY": "hosts.ini",
    "OBJECT": "node/w1",
    "PATH": "/srv/etcd.db",
    "RUN": "20260102T030405Z-1f2e3d4c",
    "TIME": "20260102T030405Z",
}


def _commands_of(text: str) -> list[list[str]]:
    """The arguments of each line that calls the command."""
    lines = re.findall(r"^ *kuberevive (\w.*)$", text.replace("\\\n", ""), re.MULTILINE)
    return [shlex.split(line, comments=True) for line in lines]


def examples_of(text: str) -> list[list[str]]:
    """Return the arguments of each call in a code block or a sentence, with values for its placeholders.

    A sentence that only names a subcommand gets an inventory, and one that only names consents gets `recover`.
    """
    quoted = [shlex.split(call) for call in re.findall(r"`kuberevive\s+(\w[^`]*)`", text)]
    consents = re.findall(r"`--allow\s+(\w+\.[^`]*)`", text)
    quoted += [["recover", "-i", "hosts.ini", "--allow", names] for names in consents]
    calls = [*_commands_of(text), *(words if words[1:] else [*words, "-i", "hosts.ini"] for words in quoted)]
    placeholder = re.compile(rf"\b(?:{'|'.join(_PLACEHOLDERS)})\b")
    return [[placeholder.sub(lambda found: _PLACEHOLDERS[found[0]], word) for word in words] for words in calls]


def objections(words: list[str]) -> list[str]:
    """Return what the parser and the checks of consents and variables have against a call. No host is contacted."""
    try:
        request = read(named(words[0]), words[1:])
    except UsageError as error:
        return [str(error)]
    variables = dict(pair for each in request.options.get("extra_vars", []) for pair in own_variables(each).items())
    return [
        *preflight._consents(request.own.allow or listed(variables.get("kuberevive_allow")), _GROUPS),
        *(f"{name} is unknown" for name in variables if name not in VARIABLES),
        *(problem for name, value in variables.items() if (problem := wrong(name, value))),
    ]
