"""A real upsd, upsmon and dummy-ups on loopback. The command that would halt this machine is a stub."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from builders.ports import reserved_port
from builders.probe_functions import tool

__all__ = ["low_battery", "stubbed"]

_HOOKS = Path(__file__).resolve().parents[2] / "extras/ups"
# upsmon takes no other place for its PID file.
_OWN_PID_FILE = ("unshare", "--mount", "sh", "-c", '[ ! -d /run/nut ] || mount -t tmpfs none /run/nut; exec "$@"', "sh")
_SSH = """while [ $# -gt 2 ]; do shift; done
export NODE="${1#*@}"
[ "$NODE" != dead ] || exit 255
[ "$NODE" = own ] || set -- "$1" "$(printf '%s\\n' "$2" | sed 's,/proc/sys/kernel/hostname,,')"
exec sh -c "$2" """


def stubbed(folder: Path, kuberevive: str | None, nodes: str = "") -> dict[str, str]:
    """Return an environment with copies of the hooks, in which all that could power off is a stub that notes its call.

    `kuberevive` then runs that sh; None: only the caller's PATH has it. `nodes` is the list for the fallback. The stub
    of ssh runs its command here: the node "begun" is taking its steps, "own" is this machine, and "dead" is off.
    "planned" has steps without a deadline. "killed" and "unstarted" have the steps' files, but no unit that runs.
    """
    (folder / "calls").write_text("")
    (folder / "nodes").write_text(nodes)
    note = f'echo "${{0##*/}} $*" >>{folder}/calls'
    tool(folder / "bin", "shutdown", note)
    tool(folder / "bin", "logger", f'echo "$*" >>{folder}/syslog')
    tool(folder / "bin", "systemd-run", f'echo "$*" >{folder}/unit; until [ "$1" = /bin/sh ]; do shift; done; "$@"')
    tool(folder / ("bin" if kuberevive is None else "places"), "kuberevive", f"{note}\n{kuberevive or ''}")
    tool(folder / "places", "poweroff", f'echo "poweroff $NODE" >>{folder}/calls')
    tool(folder / "places", "sudo", 'shift; exec "$@"')
    tool(folder / "places", "ssh", _SSH)
    tool(folder / "places", "systemctl", "case $NODE in begun | planned) echo active ;; killed) echo failed ;; esac")
    for node, has_deadline in {"begun": "true", "planned": "''", "killed": "true", "unstarted": "true"}.items():
        (folder / node / "run1").mkdir(parents=True, exist_ok=True)
        (folder / node / "run1/steps").write_text(f"KR_ARG_HARD={has_deadline}\n")
    places = {"/run/systemd/system": str(folder), "/run/kuberevive/shutdown": f"{folder}/\\$NODE"}
    for name in ("kuberevive-ups", "doshutdown"):
        text = re.sub("^PLACES=.*", f"PLACES={folder}/places:/usr/bin:/bin", (_HOOKS / name).read_text(), flags=re.M)
        text = re.sub("^NODES=.*", f"NODES={folder}/nodes", text, flags=re.M)
        for path, here in places.items():
            text = text.replace(path, here)
        tool(folder / "bin", name, text)
    env = {"PATH": f"{folder}/bin:/usr/bin:/bin", "HOME": str(folder)}
    assert (
        subprocess.check_output(["sh", "-c", "command -v shutdown"], env=env, text=True) == f"{folder}/bin/shutdown\n"
    )
    return env


def low_battery(folder: Path, env: dict[str, str], arguments: str, seconds: float = 100) -> None:
    """Let the UPS run low, and return when upsmon's SHUTDOWNCMD, which is the hook with these arguments, has ended."""
    tool(folder / "bin", "wall", "cat >/dev/null")
    tool(folder, "command", f"PATH={env['PATH']} kuberevive-ups {arguments} >{folder}/said 2>&1\n: >{folder}/ended")
    with ExitStack() as stack:
        port = stack.enter_context(reserved_port())
        files = {
            "ups.dev": "ups.status: OL",
            "ups.conf": f"[ups]\ndriver = dummy-ups\nport = {folder}/ups.dev\npollinterval = 1",
            "upsd.conf": f"LISTEN 127.0.0.1 {port}",
            "upsd.users": "[watcher]\npassword = test\nupsmon primary",
            "upsmon.conf": f'MONITOR ups@127.0.0.1:{port} 1 watcher test primary\nSHUTDOWNCMD "{folder}/command"\n'
            "POLLFREQ 1\nPOLLFREQALERT 1\nFINALDELAY 0\nHOSTSYNC 0",
        }
        for name, text in files.items():
            (folder / name).write_text(f"{text}\n")
        places = dict.fromkeys(("NUT_CONFPATH", "NUT_STATEPATH", "NUT_ALTPIDPATH"), str(folder))
        log = stack.enter_context((folder / "nut.log").open("w"))

        def await_(is_there: object) -> None:
            end = time.monotonic() + seconds
            while not is_there():
                assert time.monotonic() < end, (folder / "nut.log").read_text()
                time.sleep(0.1)

        def start(sign: str, program: str, *words: str) -> None:
            argv = [*_OWN_PID_FILE, f"/lib/nut/{program}", "-DD", "-u", "root", *words]
            process = subprocess.Popen(argv, env=env | places, stdout=log, stderr=log, start_new_session=True)
            stack.callback(_end, process)
            await_(lambda: sign in (folder / "nut.log").read_text(errors="replace"))

        start("sock", "dummy-ups", "-a", "ups")
        start("Connected to UPS", "upsd")
        start("parse_status: [OL]", "upsmon")
        assert not (folder / "calls").read_text()
        time.sleep(1)  # the driver compares the seconds of the file's time
        (folder / "ups.dev").write_text("ups.status: OB LB\n")
        await_((folder / "ended").exists)


def _end(process: subprocess.Popen[bytes]) -> None:
    with suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
