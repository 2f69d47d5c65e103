"""Times a diagnosis of 50 pretended hosts with 5,000 healthy pods against 1.3.0, and with ten times as many pods.

The control plane node's part is real: its script asks a TLS server on the loopback address, whose tables are ready
beforehand. Exits with 1 if a target is missed.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/many_pods.py [--runs 3]
"""

from __future__ import annotations

import argparse
import json
import os
import shlex
import statistics
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cache, partial
from http.server import BaseHTTPRequestHandler
from pathlib import Path

from bench.many_objects import watched
from bench.run import BIN, HERE, line, playbook, playbooks_of, print_table, rounds, run
from builders.applications import Site
from builders.tls_api import Authority, tls_server

_YARDSTICK = "8d626b85"  # 1.3.0, which reads no workload in a diagnosis
_HOSTS, _FEW, _MANY = 50, 5_000, 50_000
_MOST = 1.3
_REPLAYED = 'cat "${0%/*}/workloads.txt"'


def _site(pods: int) -> Site:
    """Of each hundred pods, 80 are in Deployments of four, 15 in StatefulSets of three, and 5 are bare."""
    site = Site()
    for team in range(pods // 100):
        for number in range(20):
            site.workload("Deployment", f"team-{team}/service-{team}-{number}", *[{}] * 4, real_names=True)
        for number in range(5):
            site.workload("StatefulSet", f"team-{team}/database-{team}-{number}", *[{}] * 3)
            site.pod(f"team-{team}/tool-{team}-{number}")
    return site


@contextmanager
def _fleet(folder: Path, pods: int) -> Iterator[Path]:
    """Yield the inventory of hosts whose API server has so many pods."""
    folder.mkdir()
    inventory = Path(run([BIN / "python", HERE / "pretended.py", folder, _HOSTS]).strip())
    table = cache(_site(pods).table)

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def log_message(self, format: str, *args: object) -> None:
            """Quiet."""

        def do_GET(self) -> None:
            body = table(self.path).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    ca = Authority("bench")
    (folder / "ca.crt").write_text(ca.pem)
    (folder / "pair.pem").write_text("".join(ca.sign("kube-apiserver", "127.0.0.1")))
    user = {"client-certificate": str(folder / "pair.pem"), "client-key": str(folder / "pair.pem")}
    (folder / "admin.conf").write_text(json.dumps({"users": [{"name": "a", "user": user}]}))
    with tls_server(Handler, ("127.0.0.1", 0), folder / "pair.pem", folder / "ca.crt") as port:
        here = {"ADDRESS": "127.0.0.1", "AT": "127.0.0.1", "PORT": port, "CA": folder / "ca.crt"}
        edits = [f"s|^KR_ARG_{name}=.*|KR_ARG_{name}={value}|" for name, value in here.items()]
        edits.append(f"s|/etc/kubernetes|{folder}|g")
        ssh = (folder / "ssh").read_text()
        (folder / "ssh").write_text(ssh.replace(_REPLAYED, f'sed {shlex.quote(";".join(edits))} <<<"$sent" | sh -s'))
        yield inventory


def _diagnose(inventory: Path, pods: int) -> None:
    playbook(inventory, "diagnose.yml", inventory.parent, check=False)
    report = json.loads((inventory.parent / "report.json").read_text(encoding="utf-8"))
    if report["findings"] or report["workloads"]["ready"] != pods * 30 // 100:
        raise SystemExit(f"the pretended cluster is not healthy: {report['workloads']}, {report['findings'][:3]}")


def _peak(inventory: Path) -> float:
    """Return the MB of all processes of one diagnosis, those of the node included."""
    options = ["-i", inventory, "-f", 20, "-e", f"kuberevive_report_dir={inventory.parent}"]
    mark = str(os.getpid())
    return watched(
        [BIN / "ansible-playbook", *options, "playbooks/diagnose.yml"], mark, env={"KUBEREVIVE_BENCH": mark}
    )[1]


def main() -> int:
    """Prints a Markdown table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    runs = parser.parse_args().runs
    run([BIN / "python", "-m", "compileall", "-q", "plugins"])  # as playbooks_of does for the yardstick
    with tempfile.TemporaryDirectory() as scratch, ExitStack() as servers:
        few, many = (servers.enter_context(_fleet(Path(scratch) / str(pods), pods)) for pods in (_FEW, _MANY))
        contenders: dict[str, Callable[[], object]] = {
            "former": partial(playbooks_of(_YARDSTICK, Path(scratch)), few, "diagnose.yml", check=False),
            "few": partial(_diagnose, few, _FEW),
            "many": partial(_diagnose, many, _MANY),
        }
        worked: dict[str, list[float]] = {}
        took = rounds(runs, contenders, worked)
        peaks = _peak(few), _peak(many)
    print_table(
        [
            line(f"{_FEW:,} pods", took["few"], took["former"], "1.3.0"),
            line("the same, processor time", worked["few"], worked["former"], "1.3.0"),
            line(f"{_MANY:,} pods", took["many"], took["few"], "a tenth"),
            line("the same, processor time", worked["many"], worked["few"], "a tenth"),
            f"| the same, memory | {peaks[1]:.0f} MB | a tenth {peaks[0]:.0f} MB | {peaks[1] / peaks[0]:.2f} | 1 |",
        ]
    )
    former, small, large = (statistics.median(worked[name]) for name in contenders)
    return 0 if small <= _MOST * former and max(large / small, peaks[1] / peaks[0]) <= _MANY / _FEW else 1


if __name__ == "__main__":
    raise SystemExit(main())
