"""Build the commands that a run suggests.

They take the form that the operator used: `kuberevive`, a playbook's path, or its name in the collection.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import sys
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible import context

from .._backup.keys import is_private_key
from .._inspect.fencing.power import FENCE_COMMAND
from .._inspect.site_checks.definitions import is_checks_variable
from .._repair.phases import PHASE
from .._repair.registry import KINDS
from . import call
from .variables import is_setting

__all__ = [
    "DEFAULT",
    "allowing",
    "another",
    "argument_list",
    "assignment",
    "is_of_playbook",
    "mention",
    "own_variables",
    "playbook_for",
    "repair_command",
    "with_values",
]

_COLLECTION = "kuberevive.cluster."
_REPAIR = "recover-power-loss.yml"
DEFAULT = ("ansible-playbook", "-i inventory/my.yml", f"playbooks/{_REPAIR}")
# The playbooks whose plan recover-power-loss does not carry out -> the one that does.
_OWN_REPAIRS = {"restore-etcd": "restore-etcd", "check-reboot": "repair-reboot", "repair-reboot": "repair-reboot"}
# Options of ansible-playbook that decide which nodes are reached, and how. Of -e, only our own variables are repeated:
# the others may be secrets.
_WITH_VALUE = {
    "subset": "-l",
    "remote_user": "-u",
    "private_key_file": "--private-key",
    "connection": "-c",
    "ssh_common_args": "--ssh-common-args",
    "ssh_extra_args": "--ssh-extra-args",
    "become_method": "--become-method",
    "become_user": "--become-user",
    "connection_password_file": "--connection-password-file",
    "become_password_file": "--become-password-file",
}
_USUAL = {"connection": ("ssh", "smart"), "become_method": ("sudo",), "become_user": ("root",)}
_FLAGS = {"become": "-b", "become_ask_pass": "-K", "ask_pass": "-k", "ask_vault_pass": "-J"}
_SEVERAL = {"vault_ids": "--vault-id", "vault_password_files": "--vault-password-file"}
_OWN_OPTIONS = {"kuberevive_allow": "--allow", "kuberevive_run": "--run", "kuberevive_kubeconfig": "--output"}
_ANSIBLE = DEFAULT[0]


def repair_command(options: Mapping[str, Any]) -> tuple[str, ...]:
    """Build the command that repairs everything on the same nodes, from ansible-playbook's parsed options."""
    called = call.current()
    options = called.options if called else options
    words = [f"-i {shlex.quote(_relative_path(str(source)))}" for source in options.get("inventory") or ()]
    words += [
        _option(option, str(options[name]))
        for name, option in _WITH_VALUE.items()
        if options.get(name) and options[name] not in _USUAL.get(name, ())
    ]
    words += [option for name, option in _FLAGS.items() if options.get(name)]
    words += [f"{o} {shlex.quote(str(each))}" for name, o in _SEVERAL.items() for each in options.get(name) or ()]
    for given in map(str, options.get("extra_vars") or ()):
        words += [f"-e {shlex.quote(each)}" for each in _ours(given)]
    books = options.get("args") or ()
    if called:
        name = call.subcommand(_repairing(options["args"][0]))
        again = (f"{called.program} {name}", *map(shlex.quote, called.addresses), *words)
        return allowing(again, options["allow"]) if options.get("allow") else again
    books = DEFAULT[-1:] if isinstance(books, str) else books  # an ad hoc command has a pattern of hosts there
    return (_ANSIBLE, *words, *dict.fromkeys(shlex.quote(_repair_playbook(str(book))) for book in books))


def another(again: Collection[str], playbook: str, **values: str | Collection[str]) -> tuple[str, ...]:
    """Return the command for another of our playbooks on the same nodes, without this run's consents.

    again: from repair_command. For example: another(again, "rollback", kuberevive_run=run).
    """
    first, *words = (word for word in again if not _sets(word, "kuberevive_allow"))
    name = mention(playbook, again)
    command = (first, *(word for word in words if word.startswith("-")), name) if first == _ANSIBLE else (name, *words)
    return with_values(command, values)


def argument_list(command: Collection[str]) -> list[str]:
    """Return the command for exec. Its program is the one that runs now, which need not be on the PATH."""
    argv = shlex.split(" ".join(command))
    called = call.current()
    if called and called.launcher and argv[:1] == [called.program]:
        return [*called.launcher, *argv[1:]]
    if argv[:1] == [_ANSIBLE] and Path(sys.argv[0]).name == _ANSIBLE:
        return [os.path.abspath(sys.argv[0]), *argv[1:]]
    return argv


def is_of_playbook(again: Collection[str]) -> bool:
    """Tell whether the command is ansible-playbook, which lacks the options of `kuberevive`."""
    return next(iter(again)) == _ANSIBLE


def mention(playbook: str, again: Collection[str] = ()) -> str:
    """Return how the operator would call a playbook such as "runs", without options, for use in a sentence."""
    first, *words = again or repair_command(context.CLIARGS)
    if first != _ANSIBLE:
        return f"{first.rpartition(' ')[0]} {call.subcommand(playbook)}"
    book = next((Path(shlex.split(word)[0]) for word in words if not word.startswith("-")), Path(DEFAULT[-1]))
    if book.name == _REPAIR or (f"{_repairing(book.name)}.yml" != _REPAIR and book.suffix == ".yml"):
        if book.is_symlink() and not book.with_name(f"{playbook}.yml").exists():  # the root of a checkout has two links
            book = Path(_relative_path(str(book.resolve())))
        return shlex.quote(str(book.with_name(f"{playbook}.yml")))
    return _COLLECTION + playbook.replace("-", "_")


def playbook_for(kind: str) -> str:
    """Return the playbook that runs this kind of repair and the fewest others, or "" for an unknown kind."""
    if kind not in KINDS:
        return ""
    # The steps that put edits back may come in any later phase.
    own = {"apiserver_probes": "fix-apiserver-probes", "manifest_edits": "", "kubelet_edits": ""}
    name = own.get(kind, PHASE[KINDS[kind].phase].playbook)
    return f"playbooks/{name}.yml" if name else f"playbooks/{_REPAIR}"


def allowing(command: Collection[str], names: Collection[str]) -> tuple[str, ...]:
    """Return the command with its consents set to these names."""
    return with_values(command, {"kuberevive_allow": sorted(names)})


def assignment(name: str, value: str | Collection[str]) -> str:
    """Return the shortest -e argument that sets the variable.

    A value with braces is marked !unsafe: it may come from a node, and Ansible would evaluate {{ }} in it.
    """
    items = [value] if isinstance(value, str) else list(value)
    if all(re.fullmatch(r"[\w.:/=@+~-]+", each) for each in items):
        return f"{name}={','.join(items)}"
    text = json.dumps(value if isinstance(value, str) else items, ensure_ascii=False)
    may_be_template = "{" in text or "#jinja2:" in text
    return f'{{"{name}": {"!unsafe " if may_be_template else ""}{text}}}'


def own_variables(given: str) -> dict[str, Any]:
    """Extract the kuberevive_* variables from one -e argument. The others, and a fence command, may have passwords."""
    try:
        pairs = (word.partition("=")[::2] for word in shlex.split("" if given.startswith("{") else given))
        found = yaml.safe_load(given).items() if given.startswith("{") else pairs
    except (ValueError, AttributeError, yaml.YAMLError):
        return {}  # Ansible may understand more than this does
    return {name: value for name, value in found if str(name).startswith("kuberevive_") and name != FENCE_COMMAND}


def with_values(command: Collection[str], values: Mapping[str, str | Collection[str]]) -> tuple[str, ...]:
    """Return the command with these variables set, replacing their earlier values."""
    words = [word for word in command if not any(_sets(word, name) for name in values)]
    for name, value in values.items():
        given = assignment(name, value)
        if words[0] != _ANSIBLE and name in _OWN_OPTIONS and not given.startswith("{"):
            words.append(f"{_OWN_OPTIONS[name]} {shlex.quote(given.partition('=')[2])}")
        else:
            words.append(f"-e {shlex.quote(given)}")
    return tuple(words)


def _option(option: str, value: str) -> str:
    """Format an option with its value, using "=" if the value would be mistaken for the next option."""
    return f"{option}{'=' if value.startswith('-') and ' ' not in value else ' '}{shlex.quote(value)}"


def _sets(word: str, name: str) -> bool:
    """Tell whether this word of a command sets the variable."""
    return word.startswith((f"-e {name}=", f"-e '{name}=", f'-e \'{{"{name}"', f"{_OWN_OPTIONS.get(name, name)} "))


def _ours(given: str) -> list[str]:
    """Split one -e argument into one for each of our settings in it. An @file is kept as it is.

    A placeholder stands for what may be a secret, so that the command does not silently run without that setting.
    """
    if given.startswith("@"):
        return [given]
    repeated = []
    for name, value in own_variables(given).items():
        has_key = is_private_key(str(value))
        if is_checks_variable(name) and value:
            repeated.append("@CHECKFILE")
        elif has_key and name == "kuberevive_backup_key":
            repeated.append(f"{name}=KEYFILE")
        elif has_key or not is_setting(name):
            continue
        elif given.startswith("{"):
            repeated.append(json.dumps({name: value}, default=str))
        else:
            repeated.append(f"{name}={shlex.quote(value)}")
    return repeated


def _repairing(book: str) -> str:
    """Return the name of the playbook that makes the repairs which this one plans."""
    name = book.removesuffix(".yml").replace("_", "-")
    return next((repairing for own, repairing in _OWN_REPAIRS.items() if name.endswith(own)), "recover-power-loss")


def _relative_path(source: str) -> str:
    """Make a path below the working directory relative again; ansible-playbook makes inventory paths absolute."""
    relative = os.path.relpath(source) if source.startswith("/") else source
    return source if relative.startswith("..") else relative


def _repair_playbook(book: str) -> str:
    """Map one of our playbooks to the one that makes its repairs. Keep restore-etcd and the operator's own."""
    name = _repairing(book)
    if name == "restore-etcd":
        return book
    if book.startswith(_COLLECTION):
        return _COLLECTION + name.replace("-", "_")
    beside = Path(book).with_name(f"{name}.yml")
    return str(beside) if beside.exists() else book
