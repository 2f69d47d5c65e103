"""The options of a subcommand that Ansible does not know, and its help. Loads neither Ansible nor a check."""

from __future__ import annotations

import argparse
from typing import NoReturn

from kuberevive.commands import Command, UsageError

__all__ = ["parser_of", "refuse"]

_COMMON = """\
the most useful options of ansible-playbook (all others work, too):
  -i INVENTORY        an inventory file, or a directory from make-inventory
  --check             show what would be done, and change nothing
  -l HOSTS            change only these hosts
  -u USER, -b, -K     log in as this user; use sudo; ask for its password
  --private-key FILE  the SSH key
  -e NAME=VALUE       set a variable, such as kuberevive_time_factor=3
  -v                  print every task, and the report in full"""


def refuse(message: str) -> NoReturn:
    """Raise the error of a parser as a UsageError."""
    raise UsageError(f"{message} (see --help)")


def parser_of(command: Command) -> argparse.ArgumentParser:
    """Return the parser of the subcommand's own options."""
    parser = argparse.ArgumentParser(
        f"kuberevive {command.name}",
        "%(prog)s [[USER@]ADDRESS[:PORT] ... | -i INVENTORY] [OPTION ...]",
        f"{command.summary[0].upper()}{command.summary[1:]}.",
        _COMMON,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    parser.error = refuse  # type: ignore[method-assign]  # its own prints the usage, and exits
    parser.set_defaults(run=None, output=None, repair=False, evidence=None, example=False, save_evidence=False)
    add = parser.add_argument
    add("--allow", action="append", default=[], metavar="NAME", help="consent to a repair that the report names")
    yes = "switch the cluster off without asking" if command.name == "shutdown" else "never ask; this gives no consent"
    add("--yes", "-y", action="store_true", help=yes)
    add("--json", action="store_true", help="print the result as JSON, and all else to stderr")
    add("--accept-host-keys", action="store_true", help="trust SSH host keys that are not known yet")
    if command.name == "diagnose":
        add("--save-evidence", action="store_true", help="also save facts and logs as evidence-RUN.tar.gz")
        offline = parser.add_mutually_exclusive_group().add_argument
        offline("--evidence", metavar="FILE", help="diagnose such an archive instead of a cluster")
        offline("--example", action="store_true", help="diagnose the recording of a test cluster after a power cut")
    if command.name == "rollback":
        add("--run", metavar="ID", help="the run to undo, as kuberevive runs lists it")
    if command.name == "check-reboot":
        add("--repair", action="store_true", help="make what works now last; restarts nothing")
    if command.name == "shutdown":
        add("--within", metavar="TIME", help="be off by then, such as 120s; checks nothing, and needs --yes")
        add("--back-on", metavar="DAY", help="check the certificates for this day: 2027-03-01, or 14d")
        add("--force", action="store_true", help="skip the checks and the backup, and stop despite warnings")
    if command.output:
        what = ", or DIRECTORY/ to get the cluster's settings, too" if command.name == "make-inventory" else ""
        add("--output", "-o", metavar="FILE", help=f"the file to write{what}")
    return parser
