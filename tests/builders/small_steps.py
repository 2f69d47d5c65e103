"""Runs a repair's sh without the watchdog, with stub programs and a kube-apiserver that answers from a table."""

from __future__ import annotations

import os
import shlex
import subprocess
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import joined
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from builders.confined import confined
from builders.probe_functions import tool
from builders.sh_files import sh_file

__all__ = ["AT_ONCE", "Machine"]

AT_ONCE = 'kr_wait() { shift 2; "$@" >/dev/null 2>&1; }'  # what would be waited for is asked once
_ADMIN = "users: [{name: a, user: {client-certificate: /a.crt, client-key: /a.key}}]\n"
_REVIEW = "POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
_CURL = """
method=GET url='' data=''
printf '%s\\n' "$*" >>"$0.arguments"
while [ $# -gt 0 ]; do
  case $1 in
    -X) method=$2; shift ;;
    --data) data=$2; case $data in @*) data=$(cat "${data#@}") ;; esac; shift ;;
    https://*) url=$1 ;;
  esac
  shift
done
key="$method /${url#https://*/}" key=${key%%\\?*}
before=$(grep -cxF -- "$key" "$0.keys" 2>/dev/null)
echo "$key" >>"$0.keys"
printf '%s %s\\n' "$key" "$data" >>"$0.asked"
code=404 body='{}'
case "$key ${before:-0}" in
"""


@dataclass
class Machine:
    """A directory of the test's own with the programs that come first in PATH."""

    root: Path
    shell: list[str]
    table: dict[str, list[tuple[int, str]]] = field(default_factory=dict)
    places: dict[str, Path] = field(default_factory=dict)  # paths of a node, and where they are here

    def __post_init__(self) -> None:
        (self.root / "admin.conf").write_text(_ADMIN)
        self.answers({"GET /readyz": [(200, "ok")], _REVIEW: [(201, '{"allowed":true}')]})

    def program(self, name: str, body: str) -> None:
        """In sh."""
        tool(self.root / "bin", name, body)

    def answers(self, table: dict[str, list[tuple[int, str]]]) -> None:
        """Set kube-apiserver's successive responses for each "METHOD PATH". The last response repeats."""
        self.table |= table
        arms = []
        for key, output in self.table.items():
            for number, (code, body) in enumerate(output):
                when = shlex.quote(f"{key} ") + ("*" if number == len(output) - 1 else str(number))
                arms.append(f"{when}) code={code} body={shlex.quote(body)} ;;\n")
        self.program("curl", f'{_CURL}{"".join(arms)}esac\nprintf \'%s\\n@code=%s\\n\' "$body" "$code"')

    def asked(self, *methods: str) -> list[str]:
        """What came with these methods: METHOD PATH DATA."""
        path = self.root / "bin" / "curl.asked"
        lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
        return [line for line in lines if line.startswith(methods) and not line.startswith(_REVIEW)]

    def no_room(self) -> None:
        """No place takes a backup."""
        for name in ("vault", "run", "shm"):
            (self.root / name).write_text("")

    def run(self, scripts: str, output: str = "", /, **args: Any) -> Answer:
        """said: sh between the last script and those before it. feed, among args: the data that follows the script."""
        if (feed := args.pop("feed", None)) is not None:
            (self.root / "fed").write_bytes(b"".join(feed))
            output += f"\nexec 5<{self.root}/fed; rm {self.root}/fed"
        api = {"address": "10.0.0.1", "port": "6443", "ca": "/ca.crt", "cert": "", "key": "", "ca_key": ""}
        values = {**api, "conf_dir": self.root, "admin_conf": self.root / "admin.conf", **args}
        head = [f"KR_ARG_{name.upper()}={shlex.quote(str(value))}" for name, value in values.items()]
        text = joined(scripts, ["KR_RUN=run1", "KR_STEP=try@m1", *head], str(args.get("runtime", "")))
        guard, last = (read_script(sh_file(name)) for name in ("watchdog.sh", scripts.rsplit(maxsplit=1)[-1]))
        text = text.replace(guard, "kr_step </dev/null").replace(last, f"{output}\n{last}")
        for path, here in self.places.items():
            text = text.replace(path, str(here))
        env = {**os.environ, "PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        done = subprocess.run(
            [*self.shell, "-s"],
            input=confined(text, self.root),
            env=env,
            capture_output=True,
            text=True,
            check=False,
            timeout=120,
        )
        return Answer(done.returncode, done.stdout, done.stderr)
