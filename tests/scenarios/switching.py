"""A lab's shop with a real PostgreSQL, and the means to switch that lab off and on. For a test and for a bench."""

from __future__ import annotations

import hashlib
import io
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from builders.probe_functions import tool

from kr_lab import power
from kr_lab.cluster import kubectl
from kr_lab.inventory import inventory
from kr_lab.node import is_on, node_sh, try_sh
from kr_lab.shop import judge
from kr_lab.state import Lab, Node

ROOT = Path(__file__).resolve().parents[2]
_BIN = Path("/usr/lib/postgresql/15/bin")
_IMAGE = "registry.k8s.io/kuberevive/postgres:15"
_PSQL = "psql -h /tmp -U postgres -Atq"
# The client keeps its connection, commits five rows a second, and notes each row that the server has acknowledged.
_OBJECTS = f"""
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: postgres, namespace: shop}}
spec:
  serviceName: postgres
  selector: {{matchLabels: {{app: postgres}}}}
  template:
    metadata: {{labels: {{app: postgres}}}}
    spec:
      securityContext: {{runAsUser: 999}}
      initContainers:
        - name: own
          image: {_IMAGE}
          securityContext: {{runAsUser: 0}}
          command: [chown, "999", /data]
          volumeMounts: [{{name: data, mountPath: /data}}]
      containers:
        - name: postgres
          image: {_IMAGE}
          command: [sh, -c, "[ -s /data/pg/PG_VERSION ] || initdb -N -D /data/pg; exec postgres -D /data/pg -k /tmp"]
          volumeMounts: &mounts [{{name: data, mountPath: /data}}, {{name: socket, mountPath: /tmp}}]
        - name: client
          image: {_IMAGE}
          command:
            - sh
            - -c
            - |
              trap 'kill $!; exit' TERM INT
              while :; do
                printf '%s\\n' 'create table if not exists t (id serial);' \\
                  'insert into t default values returning id \\watch 0.2' | {_PSQL} >>/data/acknowledged &
                wait
                sleep 1 & wait
              done
          volumeMounts: *mounts
      volumes: [{{name: socket, emptyDir: {{}}}}]
  volumeClaimTemplates:
    - metadata: {{name: data}}
      spec: {{accessModes: [ReadWriteOnce], storageClassName: san, resources: {{requests: {{storage: 1Gi}}}}}}
"""


@dataclass(frozen=True)
class Stopped:
    """How the two databases have ended."""

    is_postgres_clean: bool
    is_writer_clean: bool


def _add(archive: tarfile.TarFile, name: str, content: bytes) -> None:
    entry = tarfile.TarInfo(name)
    entry.size = len(content)
    archive.addfile(entry, io.BytesIO(content))


def _write_image(target: Path) -> None:
    """Pack this machine's PostgreSQL. Like the usual image, it names SIGINT as its stop signal."""
    programs = [*(_BIN / name for name in ("postgres", "initdb", "psql")), "/bin/sh", "/bin/sleep", "/bin/chown"]
    libraries = set(re.findall(r"\s(/\S+) \(0x", subprocess.check_output(["ldd", *programs], text=True)))
    plugins = (_BIN.with_name("lib") / name for name in ("plpgsql.so", "dict_snowball.so"))
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as files:
        for path in (*programs, *libraries, *plugins, "/usr/share/postgresql/15", "/usr/share/zoneinfo/UTC"):
            if Path(path).exists():
                files.add(path, filter=lambda entry: None if "/man" in entry.name else entry)
        _add(files, "etc/passwd", b"postgres:x:999:999::/data:/bin/sh\n")
    digest = hashlib.sha256(layer.getvalue()).hexdigest()
    config = {
        "architecture": "amd64",
        "os": "linux",
        "config": {"Env": [f"PATH={_BIN}:/bin"], "StopSignal": "SIGINT"},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
    }
    with tarfile.open(target, "w") as archive:
        _add(archive, "layer.tar", layer.getvalue())
        _add(archive, "config.json", json.dumps(config).encode())
        manifest = [{"Config": "config.json", "RepoTags": [_IMAGE], "Layers": ["layer.tar"]}]
        _add(archive, "manifest.json", json.dumps(manifest).encode())


def add_postgres(lab: Lab) -> None:
    """Start PostgreSQL on the shared storage, unless it is there, and wait until the shop serves."""
    if not any(lab.san.glob("volumes/*/pg")):
        with tempfile.TemporaryDirectory() as folder:
            _write_image(Path(folder, "image.tar"))
            for node in lab.nodes[lab.masters :]:
                shutil.copy(Path(folder, "image.tar"), lab.root(node) / "root")
                node_sh(lab, node, "ctr -n k8s.io images import /root/image.tar && rm /root/image.tar && sync -f /")
        kubectl(lab, "apply", "-f", "-", stdin=_OBJECTS)
    await_shop(lab)


def until(condition: Callable[[], object], seconds: float, what: str) -> None:
    """Poll until the condition holds."""
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, f"waited {seconds} s for {what}"
        time.sleep(0.25)


def _acknowledged(lab: Lab) -> list[str]:
    return [word for path in lab.san.glob("volumes/*/acknowledged") for word in path.read_text().split()]


def await_shop(lab: Lab, seconds: float = 900) -> int:
    """Wait until PostgreSQL commits and the shop serves. Return the ledger's lost lines."""
    before = len(_acknowledged(lab))
    until(lambda: len(_acknowledged(lab)) > before, seconds, "a commit of PostgreSQL")
    verdict = judge(lab, seconds)
    assert not verdict.down, verdict.text()
    assert not verdict.second_writers, verdict.text()
    return verdict.lost


def lost_rows(lab: Lab) -> int:
    """Count the rows that PostgreSQL has acknowledged, and now lacks."""
    acknowledged = _acknowledged(lab)
    query = ("-n", "shop", "exec", "postgres-0", "-c", "client", "--", *_PSQL.split(), "-c", "select id from t")
    reused = len(acknowledged) - len(set(acknowledged))
    return len(set(acknowledged) - set(kubectl(lab, *query).split())) + reused


def is_shut_down(data: Path) -> bool:
    """Tell whether the PostgreSQL server with this data directory has stopped cleanly, as a primary or as a replica."""
    control = subprocess.check_output([_BIN / "pg_controldata", data], text=True, env={"LC_ALL": "C"})
    return bool(re.search(r"cluster state: +shut down( in recovery)?\n", control))


def stopped(lab: Lab) -> Stopped:
    """Read from the shared storage how the databases have ended."""
    (data,) = lab.san.glob("volumes/*/pg")
    (ledger,) = lab.san.glob("volumes/*/ledger")
    return Stopped(is_shut_down(data), ledger.read_text().endswith(" stop\n"))


def command(lab: Lab, *words: str) -> list[str]:
    """Return the arguments of `kuberevive shutdown` for this lab. Its inventory reaches each node by SSH."""
    path = lab.home / "hosts.yml"
    path.write_text(inventory(lab, "root"))
    return [sys.executable, "-m", "kuberevive", "shutdown", "-i", str(path), *words]


def launch(lab: Lab, argv: Sequence[str]) -> subprocess.Popen[str]:
    """Start a command in a session of its own, with its output in a pipe."""
    env = {**os.environ, "PYTHONPATH": f"{ROOT / 'collections'}:{ROOT / 'src'}", "COLUMNS": "1000"}
    pipes = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.Popen(argv, cwd=lab.home, env=env, text=True, start_new_session=True, **pipes)


def init_of(lab: Lab, node: Node) -> Path:
    """Return the directory in /proc of a node's first process, which is gone once the node is off."""
    inspect = ["podman", "inspect", "-f", "{{.State.Pid}}", lab.container(node)]
    return Path("/proc", subprocess.check_output(inspect, text=True).strip())


def run(lab, *words):
    """Run a shutdown, and return its exit code and its output."""
    process = launch(lab, command(lab, *words))
    said = process.communicate()[0]
    print(said)
    return process.returncode, said


def switched_off(lab, nodes, seconds):
    """Return a function that waits until these nodes are off, and fails if that takes longer from now."""
    inits, end = [init_of(lab, node) for node in nodes], time.monotonic() + seconds

    def wait():
        until(lambda: not any(init.exists() for init in inits), end - time.monotonic(), "the nodes to be off")

    return wait


def killed_before(lab, step, *words):
    """Start a shutdown whose ssh loses the release of that step, and kill the controller when it has come that far."""
    tool(lab.home / "bin", "ssh", f'sed "/^KR_ARG_STEP={step.name}$/Q" | ssh "$@"')
    process = launch(lab, command(lab, "-e", f"ansible_ssh_executable={lab.home}/bin/ssh", *words))
    for line in process.stdout:
        print(line, end="")
        if f" s: {step.title}" in line:
            break
    assert process.poll() is None
    left = [process.pid]
    while left:  # Ansible's workers have sessions of their own
        with suppress(OSError):
            os.kill(pid := left.pop(), signal.SIGSTOP)
            lists = Path(f"/proc/{pid}").glob("task/*/children")
            left += [int(child) for path in lists for child in path.read_text().split()]
            os.kill(pid, signal.SIGKILL)
    process.wait()


def plain_poweroff(lab: Lab, node: Node) -> None:
    """Run poweroff in a node that is on."""
    assert is_on(lab, node)
    try_sh(lab, node, "poweroff")


def switch_on(lab: Lab) -> None:
    """Cut what is still on, so that nothing unwritten survives, and give the power back."""
    power.cut(lab, lab.nodes)
    power.start(lab, lab.nodes)
