"""A step's text whose own places lie below a directory of the test, and a look at whatever a shell is given."""

from __future__ import annotations

import re
import shlex
import subprocess
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import with_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import SHARED
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from builders.sh_files import sh_file

__all__ = ["abroad", "confined", "step", "without_processes"]

_PLACES = {"/var/lib/kuberevive": "vault", "/run/kuberevive": "run", "/dev/shm/kuberevive": "shm"}
_ABROAD = re.compile(rf"(?<![\w.-])({'|'.join(_PLACES)})(?![\w.-])")  # behind a directory of the test they are its own
# The probe, which writes nothing.
_READERS = "<|! -d |' problem ' |stat -c %Y |kr_host_marks |kr_host_armed |kr_churn_steps |kr_replaced_by_runs "
_READ = re.compile(rf"({_READERS})({'|'.join(_PLACES)})(?![\w.-])")


def without_processes(text: str) -> str:
    """Return a script that finds no component in the real /proc, where other tests run an etcd or a kubelet."""
    return text.replace(" /dev/null /proc/[0-9]*/comm", " /dev/null")


def confined(text: str, home: Path, *, sees_processes: bool = False) -> str:
    """The same text; backups go below home/vault, locks below home/run.

    sees_processes: for a test that starts components, and tells them from those of other tests.
    """
    text = text if sees_processes else without_processes(text)
    return _ABROAD.sub(lambda found: f"{home}/{_PLACES[found[1]]}", text)


def abroad(text: str) -> str:
    """The first place in it where a step would write on the machine that runs the tests; empty: there is none."""
    found = _ABROAD.search(_READ.sub("", text))
    return found[1] if found else ""


def step(shell: list[str], home: Path, scripts: str, run: str = "run2", kind: str = "run_undo", **args: str) -> Answer:
    """What these scripts of a repair answer, without their guard."""
    head = [f"KR_RUN={run} KR_STEP={kind}@here", *(f"KR_ARG_{key.upper()}={shlex.quote(v)}" for key, v in args.items())]
    text = "\n".join([*head, *(read_script(sh_file(name)) for name in (*SHARED, *with_needs(scripts)))])
    done = subprocess.run(
        [*shell, "-s"], input=confined(text, home), capture_output=True, text=True, check=False, timeout=60
    )
    return Answer(done.returncode, f"{done.stdout}\n@done", done.stderr)
