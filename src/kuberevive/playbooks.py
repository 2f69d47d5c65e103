"""Starts the playbooks for one call of the command, and reads what they found."""

from __future__ import annotations

import getpass
import json
import os
import sys
import threading
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible import constants

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import is_bound
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import call
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.rerun import assignment
from kuberevive import process
from kuberevive.addresses import login
from kuberevive.arguments import Request
from kuberevive.environment import environment

__all__ = ["LISTING", "Playbooks", "Result"]

LISTING = ("listhosts", "listtasks", "listtags", "syntax")  # options with which Ansible runs nothing
# These options apply to the requested playbook, not to the search for the nodes.
_SELECTING = (*LISTING, "check", "diff", "subset", "tags", "skip_tags", "start_at_task", "step")
_CRASHED = 250  # Ansible's exit code for an unexpected exception
_PASSWORDS = (
    ("ask_pass", "connection_password_file", "SSH password: "),
    ("become_ask_pass", "become_password_file", "Password for sudo: "),
    ("ask_vault_pass", "vault_password_files", "Vault password: "),
)


@dataclass(frozen=True)
class Result:
    """The exit code of a playbook, and what the callback `results` wrote."""

    exit_code: int
    # The content of report.json or certificates.json; empty if neither was written.
    report: dict[str, Any] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)
    # What each action returned on each host.
    actions: dict[str, dict[str, Any]] = field(default_factory=dict)
    # The repair kinds that had their turn.
    kinds: list[str] = field(default_factory=list)
    # An option, a variable or the inventory was rejected.
    has_wrong_input: bool = False

    @property
    def outcome(self) -> str:
        """Return how the command has ended, in one word for scripts (docs/scripts.md)."""
        if not self.exit_code:
            return "ok"
        if self.has_wrong_input:
            return "wrong_input"
        of_report = str(self.report.get("outcome", "ok"))
        return "failed" if of_report == "ok" else of_report


class Playbooks:
    """Runs the playbooks of one request. directory must be private, and used by this call only."""

    def __init__(self, request: Request, directory: Path, began: float = 0) -> None:
        self._request, self._directory, self._began = request, directory, began
        self._options = dict(request.options)
        self._passwords: dict[str, str] = {}
        self._runs = 0
        self._ask_for_passwords()

    def find_nodes(self) -> Result:
        """Write an inventory from the addresses: a temporary one, or the requested file for make-inventory."""
        given = login(self._request.addresses)
        if given.user:
            self._options["remote_user"] = given.user
        options = {**self._options, "inventory": f"{','.join(given.hosts)},"}
        values = {"ansible_port": given.port} if given.port else {}
        if self._request.command.name == "make-inventory":
            return self._run("make-inventory", options, {**values, **self._values()}, ())
        self._options["inventory"] = path = str(self._directory / "hosts.yml")
        options = {name: value for name, value in options.items() if name not in _SELECTING}
        return self._run("make-inventory", options, {**values, "kuberevive_inventory": path}, ())

    def run(self, allow: Sequence[str], *, check: bool = False, **more: Sequence[str]) -> Result:
        """Run the requested playbook with these consents and further variables."""
        options = {**self._options, "check": True} if check else self._options
        values = {**self._values(), **more}
        return self._run(self._request.command.playbook, options, values, allow, is_preview=check)

    def _values(self) -> dict[str, Any]:
        own = self._request.own
        found = {"kuberevive_run": own.run, self._request.command.output: own.output}
        found["kuberevive_save_evidence"] = "true" if own.save_evidence else None
        if self._request.command.name == "shutdown":
            found |= {"kuberevive_shutdown_within": own.within, "kuberevive_shutdown_back_on": own.back_on}
            found["kuberevive_shutdown_confirm"] = "true" if own.yes else None
            found["kuberevive_shutdown_force"] = "true" if own.force else None
        return {name: value for name, value in found.items() if value is not None}

    def _run(
        self,
        playbook: str,
        options: dict[str, Any],
        values: dict[str, Any],
        allow: Sequence[str],
        is_preview: bool = False,
    ) -> Result:
        request = self._request
        self._runs += 1
        results = self._directory / f"{self._runs}.json"
        # A suggested command asks again instead of repeating the answers, which can be too long for an argument.
        repeated = [each for each in allow if not is_bound(each) or each in request.own.allow]
        extra_vars = [assignment(name, value) for name, value in values.items()]
        if allow:
            consents = self._directory / f"{self._runs}.allow.yml"
            consents.write_text(f"kuberevive_allow: !unsafe {json.dumps(list(allow), ensure_ascii=False)}", "utf-8")
            extra_vars.append(f"@{consents}")
        typed = {**request.options, "args": [request.command.playbook], "allow": repeated}
        given = environment(os.environ, constants.CONFIG_FILE, request.own.accept_host_keys)
        called = call.Call(
            "kuberevive", request.addresses, typed, str(results), self._began, is_preview, process.launcher()
        )
        given[call.VARIABLE] = called.encoded()
        argv = [
            # pipx and uv keep ansible-playbook off the PATH. -P prevents imports from the current directory.
            *(sys.executable, "-P", "-m", "ansible", "playbook", f"kuberevive.cluster.{playbook.replace('-', '_')}"),
            *request.words(options),
            *request.words({name: self._pipe(name, password) for name, password in self._passwords.items()}),
            *request.words({"extra_vars": extra_vars}),
        ]
        code = process.run(argv, given, 2 if request.own.json else 1)
        if not results.exists() or not results.stat().st_size:
            # Before its first task, Ansible only reads what it was given.
            is_rejected = not results.exists() and code not in (0, _CRASHED)
            errors = ["Ansible ended early; its output says why"] if code else []
            return Result(code, errors=errors, has_wrong_input=is_rejected)
        return Result(code, **json.loads(results.read_text(encoding="utf-8")))

    def _ask_for_passwords(self) -> None:
        """Ask for the passwords once, where Ansible would ask for each playbook."""
        for flag, file, prompt in _PASSWORDS:
            if self._options.get(file) == "-":
                self._passwords[file] = sys.stdin.read()
                del self._options[file]
            elif self._options.get(flag) and os.isatty(0):
                password = getpass.getpass(prompt)
                # Ansible strips what it reads from a file, and refuses an empty one. For those, it has to ask itself.
                if password and password == password.strip():
                    self._passwords[file] = password
                    del self._options[flag]

    def _pipe(self, name: str, password: str) -> str:
        """Return the path of a FIFO from which Ansible can read the password once, so that it stays off the disk."""
        path = self._directory / f"{self._runs}.{name}"
        os.mkfifo(path, 0o600)

        def serve() -> None:
            with suppress(OSError):
                path.write_text(password, encoding="utf-8")

        threading.Thread(target=serve, daemon=True).start()
        return str(path)
