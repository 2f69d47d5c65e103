"""Reads the command line with the parser of ansible-playbook itself, so that every option of it can be passed on."""

from __future__ import annotations

import argparse
import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible import constants
from ansible.cli.playbook import PlaybookCLI

from kuberevive.addresses import login
from kuberevive.commands import Command, UsageError, named
from kuberevive.own_options import parser_of, refuse
from kuberevive_run.directory import inventory_of

__all__ = ["Request", "has_default_inventory", "read"]


@dataclass(frozen=True)
class Request:
    """What the operator has asked for."""

    command: Command
    # The options that Ansible does not know.
    own: argparse.Namespace
    addresses: list[str]
    # The Ansible options that were given, by their argparse names.
    options: dict[str, Any]
    # The long flag of each Ansible option.
    flags: dict[str, str]

    def words(self, options: Mapping[str, Any]) -> Iterator[str]:
        """Yield the ansible-playbook arguments for these options."""
        for name, value in options.items():
            if value is True or name == "verbosity":
                yield from [self.flags[name]] * value
            elif value is not None:
                yield from (f"{self.flags[name]}={each}" for each in (value if isinstance(value, list) else [value]))


def read(command: Command, words: Sequence[str]) -> Request:
    """Parse a subcommand's arguments, or raise UsageError. With --help, print the help and exit."""
    ours = parser_of(command)
    own, rest = ours.parse_known_args(words)
    command = named("repair-reboot") if own.repair else command
    cli = PlaybookCLI(["ansible-playbook"])
    cli.init_parser()
    cli.parser.error = refuse
    flags = {}
    for action in cli.parser._actions:
        action.default = None  # so that only what was given is passed on
        if action.option_strings:
            flags[action.dest] = next(each for each in action.option_strings if each.startswith("--"))
        else:
            action.nargs, action.required = "*", False  # addresses stand where it expects playbooks
    options = {name: value for name, value in vars(cli.parser.parse_intermixed_args(rest)).items() if value is not None}
    addresses = [str(each) for each in options.pop("args", ())]
    if "inventory" in options:
        options["inventory"] = [inventory_of(each) for each in options["inventory"]]
    if own.evidence is not None or own.example:  # an archive needs no nodes
        return Request(command, own, addresses, options, flags)
    if command.name == "list-backups" and not addresses and not has_default_inventory():
        options.setdefault("inventory", ["localhost,"])  # the playbook connects to no host
    _check_nodes(command, addresses, options.get("inventory", []))
    own.allow = _consents(own.allow, options.get("extra_vars", []))
    if command.name == "rollback" and own.run is None and "extra_vars" not in options:
        raise UsageError("name the run with --run ID: kuberevive runs lists them")
    if command.name == "shutdown" and own.within is not None:
        _check_deadline(own.within, addresses)
    return Request(command, own, addresses, options, flags)


def _check_deadline(within: str, addresses: Sequence[str]) -> None:
    if not within.strip():  # as from an unset variable of a script
        raise UsageError("--within needs a time, such as 120s")
    if addresses:
        raise UsageError(
            "--within needs an inventory (-i), because the search for the nodes may take all the time: "
            "kuberevive make-inventory writes one"
        )


def _consents(allowed: Sequence[str], extra_vars: Sequence[str]) -> list[str]:
    """Return the consents of --allow, if any, plus those of -e, which our own final -e would otherwise override."""
    if not allowed:
        return []
    # Not earlier, because they load the model of a cluster, which a usage error need not wait for.
    from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import rerun, variables  # noqa: PLC0415

    earlier = {name: value for each in extra_vars for name, value in rerun.own_variables(each).items()}
    try:
        return [name for each in (earlier.get("kuberevive_allow"), *allowed) for name in variables.consents_in(each)]
    except ValueError as error:
        raise UsageError(f"kuberevive_allow must be {error}") from None


def has_default_inventory() -> bool:
    """Tell whether ansible.cfg or the environment names an inventory that exists."""
    return any("," in each or os.path.exists(each) for each in constants.DEFAULT_HOST_LIST)


def _check_nodes(command: Command, addresses: Sequence[str], inventories: Sequence[str]) -> None:
    """Require either valid addresses or an existing inventory. Ansible would only warn, and run without hosts."""
    if file := next((each for each in addresses if os.path.isfile(each)), ""):
        if file.endswith("gz"):
            raise UsageError(f"{file} is a file: if it has evidence, write kuberevive diagnose --evidence {file}")
        raise UsageError(f"{file} is a file: if it is the inventory, write -i {file}")
    if addresses and inventories:
        raise UsageError(f"give an address ({addresses[0]}) or an inventory (-i), not both")
    if addresses and command.name == "schedule-renewal":
        raise UsageError("schedule-renewal needs an inventory with the group control: -i FILE")
    if addresses:
        login(addresses)
    elif missing := [each for each in inventories if "," not in each and not os.path.exists(each)]:
        raise UsageError(f"the inventory {missing[0]} does not exist: correct the path, or give an address without -i")
    elif not inventories and not has_default_inventory():
        raise UsageError(f"name a control plane node or an inventory: kuberevive {command.name} root@HOST, or -i FILE")
