"""The entry point: from the arguments to the exit code."""

from __future__ import annotations

import json
import locale
import os
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml
from ansible.release import __version__ as core_version

from kuberevive import process
from kuberevive.commands import COLLECTION, Command, UsageError, named, overview
from kuberevive.own_options import parser_of

__all__ = ["main"]

_WRONG = 2  # the exit code for wrong input, as in the playbooks
_UNKNOWN_KEY = (
    "The SSH host key of a node is unknown or has changed. Log in to it once with ssh and compare\n"
    "the fingerprint, or add --accept-host-keys to trust unknown keys as they are now."
)
# What --json adds to the report, as (output key, action, key in the action's result).
_MORE = (
    ("runs", "run_info", "runs"),
    ("undo", "run_undo", "lines"),
    ("backups", "backup", "backups"),
    ("files", "backup", "path"),
    ("files", "cluster_nodes", "path"),
    ("files", "evidence", "path"),
    ("files", "kubeconfig_fetch", "path"),
)


def main(argv: Sequence[str] | None = None) -> int:
    """Run the command. Return the last playbook's exit code, 2 for wrong input, or 128 plus a signal's number."""
    words = list(sys.argv[1:] if argv is None else argv)
    _prepare()
    if not words or words[0] in ("-h", "--help", "help"):
        _say(1 if words else 2, overview())
        return 0 if words else _WRONG
    if "--version" in words:
        version = yaml.safe_load((COLLECTION / "galaxy.yml").read_text(encoding="utf-8"))["version"]
        _say(1, f"kuberevive {version} (ansible-core {core_version}, Python {sys.version.split()[0]})")
        return 0
    if words == ["--schema"]:
        docs = (COLLECTION / "plugins").resolve().with_name("docs")  # a checkout only has links in its collection
        process.write(1, (docs / "report.schema.json").read_bytes())
        return 0
    try:
        with process.interruptible():
            outcome = _run(named(words[0]), words[1:])
    except (UsageError, OSError) as error:
        _say(2, f"kuberevive: {error}")
        outcome = {"exit_code": _WRONG, "errors": [str(error)]}
        outcome["outcome"] = "wrong_input" if isinstance(error, UsageError) else "failed"
    except process.Interrupted as end:
        _say(2, "\nkuberevive: interrupted")
        if end.child:
            _remove_notes(end.child)
        outcome = {"exit_code": end.exit_code, "errors": ["interrupted"], "outcome": "interrupted"}
    if "--json" in words:
        _say(1, json.dumps(outcome, indent=2, sort_keys=True))
    return int(outcome["exit_code"])


def _run(command: Command, words: Sequence[str]) -> dict[str, Any]:
    """Run a subcommand, and return the outcome that --json prints."""
    began = time.time()
    parser_of(command).parse_known_args(words)  # --help ends here, before the slow imports
    from ansible.errors import AnsibleError  # noqa: PLC0415

    try:  # not earlier, because importing Ansible checks the locale and reads its configuration
        from kuberevive.arguments import read  # noqa: PLC0415
        from kuberevive.backup_key import offer_key  # noqa: PLC0415
        from kuberevive.configured import with_inventory_of_address  # noqa: PLC0415
        from kuberevive.dialogue import Terminal, repair  # noqa: PLC0415
        from kuberevive.playbooks import LISTING, Playbooks  # noqa: PLC0415
        from kuberevive.shutdown import shut_down  # noqa: PLC0415
    except AnsibleError as error:
        raise UsageError(f"Ansible cannot start: {error}") from None

    request = read(command, words)
    command, own = request.command, request.own  # --repair selects another playbook
    if own.evidence is not None or own.example:
        from kuberevive.evidence import diagnose_archive  # noqa: PLC0415  # loads all checks, which takes a second

        return diagnose_archive(request)
    is_preview = any(request.options.get(name) for name in ("check", *LISTING))
    may_ask, terminal = os.isatty(0) and not own.yes and not is_preview, Terminal(2 if own.json else 1)
    with tempfile.TemporaryDirectory(prefix="kuberevive-") as directory:
        configured = with_inventory_of_address(request) if request.addresses else None
        playbooks = Playbooks(configured or request, Path(directory), began)
        found = playbooks.find_nodes() if request.addresses and not configured else None
        if found and (found.exit_code or command.name == "make-inventory"):
            result = found
        elif command.name == "shutdown":
            result = shut_down(playbooks, terminal, may_ask=may_ask)
        elif command.repairs and may_ask:
            has_tags = any(set(request.options.get(name) or ()) - {"all"} for name in ("tags", "skip_tags"))
            has_canaries = command.playbook == "recover-power-loss"
            result = repair(playbooks.run, own.allow, terminal, has_canaries=has_canaries, has_tags=has_tags)
        else:
            result = playbooks.run(own.allow)
            if may_ask and (public := offer_key(result, terminal)):
                result = playbooks.run(own.allow, kuberevive_backup_recipients=[public])
    if "Host key verification failed" in str(result):
        _say(2, _UNKNOWN_KEY)
    outcome = {**result.report, "exit_code": result.exit_code, "errors": result.errors, "outcome": result.outcome}
    for name, action, key in _MORE:
        if values := {host: each[key] for host, each in result.actions.get(action, {}).items() if key in each}:
            outcome[name] = sorted(set(values.values()) - {""}) if name == "files" else values
    return outcome


def _remove_notes(child: int) -> None:
    """Remove the facts that an interrupted ansible-playbook has left in its temporary directory."""
    # Not earlier, for the same reason as in _run.
    from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import interrupted  # noqa: PLC0415

    interrupted.remove_notes(child)


def _prepare() -> None:
    """Open any closed standard stream and choose a UTF-8 locale. Ansible refuses to start otherwise."""
    for descriptor, name in enumerate(("stdin", "stdout", "stderr")):
        if getattr(sys, name) is None:
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
            os.set_inheritable(descriptor, True)
            setattr(sys, name, os.fdopen(descriptor, "w" if descriptor else "r", encoding="utf-8"))
    for name in ("", "C.UTF-8", "en_US.UTF-8"):
        with suppress(locale.Error):
            locale.setlocale(locale.LC_ALL, name)
            if (locale.getlocale()[1] or "").lower().replace("-", "") == "utf8":
                os.environ.update({"LC_ALL": name} if name else {})
                break


def _say(descriptor: int, text: str) -> None:
    process.write(descriptor, f"{text}\n".encode(errors="replace"))
