"""`ansible-playbook` for tests that play many small plays.

Most of its time goes into loading Ansible and the collection. Here one process per test worker has both loaded, and
each call is a fork of it: a process of its own with its own environment, temporary directory and exit code, as if it
had been started anew.
"""

from __future__ import annotations

import atexit
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import IO, Any

__all__ = ["ansible_playbook"]

ROOT = Path(__file__).resolve().parents[2]
_COLLECTION = "ansible_collections.kuberevive.cluster.plugins"
_LOADED = ("action.step", "action.judge", "action.node_info", "action.preflight", "action.expiry_calendar")
_LIMIT = 600  # seconds
_server: list[subprocess.Popen[str]] = []


def ansible_playbook(*arguments: str, env: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    """Run ansible-playbook in the repository root, with our environment less Ansible's variables, plus env."""
    with tempfile.TemporaryDirectory() as folder:
        out, err = Path(folder, "out"), Path(folder, "err")
        own = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")}
        call = {"arguments": arguments, "env": {**own, **_FIXED, **(env or {})}, "out": str(out), "err": str(err)}
        server = _started()
        _pipe(server.stdin).write(json.dumps(call) + "\n")
        _pipe(server.stdin).flush()
        rc = int(_pipe(server.stdout).readline())
        return subprocess.CompletedProcess(arguments, rc, out.read_text("utf-8"), err.read_text("utf-8"))


# Read once, when Ansible is loaded. Its own output has the results that the tests read.
_FIXED = {"ANSIBLE_NOCOLOR": "1", "LC_ALL": "C.UTF-8", "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"}


def _pipe(pipe: IO[str] | None) -> IO[str]:
    assert pipe is not None
    return pipe


def _started() -> subprocess.Popen[str]:
    if not _server:
        env = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")} | _FIXED
        process = subprocess.Popen(
            [sys.executable, __file__], cwd=ROOT, env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        atexit.register(_pipe(process.stdin).close)  # it ends with its input
        _server.append(process)
    return _server[0]


def _serve() -> None:
    """Load everything, then fork for each line of the input."""
    import importlib

    from ansible import cli
    from ansible.cli.playbook import PlaybookCLI
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader([])
    cli.init_plugin_loader = lambda path: None
    for name in _LOADED:
        importlib.import_module(f"{_COLLECTION}.{name}")
    for line in sys.stdin:
        call = json.loads(line)
        pid = os.fork()
        if not pid:
            _play(PlaybookCLI, **call)
        print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), flush=True)


def _play(command: Any, arguments: list[str], env: dict[str, str], out: str, err: str) -> None:
    """In the fork: what is a process's own is made anew."""
    from ansible import constants

    atexit._clear()
    signal.alarm(_LIMIT)
    os.environ.clear()
    os.environ.update(env)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    for number, path in enumerate((out, err), 1):
        os.dup2(os.open(path, os.O_WRONLY | os.O_CREAT), number)
    place = Path(constants.DEFAULT_LOCAL_TMP).parent
    constants.DEFAULT_LOCAL_TMP = tempfile.mkdtemp(prefix=f"ansible-local-{os.getpid()}", dir=place)
    atexit.register(shutil.rmtree, constants.DEFAULT_LOCAL_TMP)
    rc = 1
    try:
        command.cli_executor(["ansible-playbook", *arguments])
    except SystemExit as end:
        rc = int(end.code or 0)
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
        atexit._run_exitfuncs()
        os._exit(rc)


if __name__ == "__main__":
    _serve()
