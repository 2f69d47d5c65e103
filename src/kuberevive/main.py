"""The entry point: from the arguments to the exit code.

Imports take most of the time of a short command. So Ansible is only loaded to read its options, and the code of the
collection only once the arguments are valid.
"""

from __future__ import annotations

import json
import locale
import os
import re
import sys
import time
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from kuberevive import process
from kuberevive.commands import COLLECTION, Command, UsageError, named, overview
from kuberevive.own_options import parser_of

__all__ = ["main"]

_WRONG = 2  # the exit code for wrong input, as in the playbooks


def main(argv: Sequence[str] | None = None) -> int:
    """Run the command. Return the last playbook's exit code, 2 for wrong input, or 128 plus a signal's number."""
    words = list(sys.argv[1:] if argv is None else argv)
    _prepare()
    if not words or words[0] in ("-h", "--help", "help"):
        _say(1 if words else 2, overview())
        return 0 if words else _WRONG
    if "--version" in words:
        _say(1, _versions())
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
    except AnsibleError as error:
        raise UsageError(f"Ansible cannot start: {error}") from None

    request = read(command, words)
    from kuberevive.running import run  # noqa: PLC0415

    return run(request, began)


def _versions() -> str:
    """Return the text of --version."""
    from ansible.release import __version__ as core_version  # noqa: PLC0415

    galaxy = (COLLECTION / "galaxy.yml").read_text(encoding="utf-8")
    (version,) = re.findall(r"(?m)^version: (.+)$", galaxy)  # as pyproject.toml reads it
    return f"kuberevive {version} (ansible-core {core_version}, Python {sys.version.split()[0]})"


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
