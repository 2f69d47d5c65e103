"""A real upsd, upsmon and dummy-ups on loopback. The command that would halt this machine is a stub."""

from __future__ import annotations

import os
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


def stubbed(folder: Path, kuberevive: str) -> dict[str, str]:
    """Return an environment in which `shutdown` and `kuberevive` note their calls. The second then runs that sh."""
    (folder / "calls").write_text("")
    for name, body in {"shutdown": "", "kuberevive": kuberevive}.items():
        tool(folder / "bin", name, f'echo "{name} $*" >>{folder}/calls\n{body}')
    env = {"PATH": f"{folder}/bin:{_HOOKS}:/usr/bin:/bin", "HOME": str(folder)}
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
