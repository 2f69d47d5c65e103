# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Records a node's SSH host key in a separate known_hosts file (trust on first use)."""

from __future__ import annotations

import shlex
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.store import RunStore

_PATIENCE = 10  # seconds for one node


class ActionModule(ActionBase):
    """See plugins/modules/host_keys.py."""

    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Record the node's host key, unless this file or the operator's known_hosts already has a key for the node."""
        check_options("host_keys", self._task.args)
        variables = task_vars or {}
        path = Path(str(self._task.args["path"])).expanduser().absolute()
        given, extra = (
            str(self._templar.template(variables.get(f"ansible_{each}")) or context.CLIARGS.get(each) or "")
            for each in ("ssh_common_args", "ssh_extra_args")
        )
        option = shlex.quote(f"UserKnownHostsFile=~/.ssh/known_hosts {shlex.quote(str(path))}")
        result = {"changed": False, "ssh_common_args": f"{given} -o {option}".strip()}
        host = str(self._templar.template(variables.get("ansible_host") or variables.get("inventory_hostname")))
        port = str(self._templar.template(variables.get("ansible_port") or 22))
        place = host if port == "22" else f"[{host}]:{port}"
        if _ran(["ssh-keygen", "-F", place]) or (path.exists() and _ran(["ssh-keygen", "-F", place, "-f", str(path)])):
            return {**result, "msg": f"{place} has a known host key"}
        keys = _key_of(host, ["-p", port, *shlex.split(given), *shlex.split(extra)])
        if not keys:
            return {**result, "msg": f"no SSH server answers at {place}"}
        if not self._task.check_mode:
            with RunStore.of_this_run().locked("host_keys"):
                path.parent.mkdir(parents=True, exist_ok=True)
                with path.open("a", encoding="utf-8") as file:
                    file.write(keys)
        shown = ", ".join(
            " ".join((line.split()[1], line.split()[-1]))
            for line in _ran(["ssh-keygen", "-lf", "-"], keys).splitlines()
        )
        return {**result, "changed": True, "msg": f"host key accepted: {shown}"}


def _key_of(host: str, options: list[str]) -> str:
    """Return the host's known_hosts lines. Unlike ssh-keyscan, ssh gets through a bastion; the login may fail."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "known_hosts"
        own = {
            "BatchMode": "yes",
            "ConnectTimeout": _PATIENCE,
            "GlobalKnownHostsFile": "/dev/null",
            "HashKnownHosts": "no",
            "StrictHostKeyChecking": "accept-new",
            "UserKnownHostsFile": path,
        }
        _ran(
            [
                "ssh",
                *(word for name, value in own.items() for word in ("-o", f"{name}={value}")),
                *options,
                host,
                "exit",
            ]
        )
        return path.read_text(encoding="utf-8") if path.exists() else ""


def _ran(argv: list[str], stdin: str = "") -> str:
    """Run a program and return its output, or "" if its exit code is not 0."""
    try:
        done = subprocess.run(
            argv, input=stdin, capture_output=True, text=True, errors="replace", timeout=_PATIENCE * 3, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise AnsibleError(f"{argv[0]} could not be run on this machine: {error}") from None
    return done.stdout if done.returncode == 0 else ""
