"""Backup and total restore on a 1+1 lab. Prints a Markdown table; `run.py backup` calls it.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/backup.py RUNS PROFILE [MIB]

The backup is the whole playbook, less the time of its test restore. Both restores end at the same line: a Deployment
that is scaled through the new API server has its new pod ready on the worker. The playbook goes on to verify the
cluster meanwhile.
"""

from __future__ import annotations

import json
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from run import BIN, HERE, ROOT, inventory, lab, line, playbook, print_table, run, seconds, ssh_config

_PKI = "/etc/kubernetes/pki/etcd"
_ETCDCTL = (
    f"cd {_PKI}; /proc/$(pgrep -x etcd)/root/usr/local/bin/etcdctl --cacert ca.crt --cert server.crt --key server.key"
)
_KUBECTL = "kubectl --request-timeout=3s -n default"
_UNSERVED = f"""{_KUBECTL} scale deployment finish --replicas=0
while [ -n "$({_KUBECTL} get pods -l app=finish -o name)" ]; do sleep 0.5; done"""
_SERVES = f"""until {_KUBECTL} scale deployment finish --replicas=1 >/dev/null 2>&1; do sleep 0.5; done
until [ "$({_KUBECTL} get deployment finish -o jsonpath={{.status.readyReplicas}} 2>/dev/null)" = 1 ]; \
do sleep 0.5; done"""


def _memory(process: int) -> int:
    """MB of a process and all below it. What they share counts once."""
    total, left = 0, [process]
    while left:
        place = Path(f"/proc/{left.pop()}")
        try:
            left += [int(each) for task in place.glob("task/*/children") for each in task.read_text().split()]
            rows = (row.split() for row in (place / "smaps_rollup").read_text().splitlines())
            total += sum(int(row[1]) for row in rows if row[0] == "Pss:")
        except OSError:  # it has ended
            continue
    return total * 1024 // 1_000_000


class Bench:
    def __init__(self, folder: Path) -> None:
        self.folder, self.inventory, self.config = folder, inventory(folder, 2), ssh_config(folder)
        self.key, self.peak = folder / "key", 0
        run(["age-keygen", "-o", self.key])
        self.public = run(["age-keygen", "-y", self.key]).strip()
        self.where = ["-e", f"kuberevive_backup={folder}/backups", "-e", f"kuberevive_report_dir={folder}"]

    def on(self, script: str) -> str:
        return run(["ssh", "-F", self.config, "m1", script])

    def ours(self) -> float:
        """Seconds without the test restore."""
        argv = [BIN / "ansible-playbook", "-i", self.inventory, *self.where, "playbooks/backup.yml"]
        began = time.monotonic()
        with subprocess.Popen(
            [*argv, "-e", f"kuberevive_backup_recipients={self.public}"], cwd=ROOT, stdin=subprocess.DEVNULL
        ) as job:
            while job.poll() is None:
                self.peak = max(self.peak, _memory(job.pid))
                time.sleep(0.5)
        if job.returncode:
            raise SystemExit("the backup has failed")
        return time.monotonic() - began - json.loads((self.folder / "backup.json").read_text())["trial_seconds"]

    def by_hand(self) -> None:
        self.on(f"{_ETCDCTL} snapshot save /var/tmp/plain.db")
        copy = f"ssh -F {self.config} m1 cat /var/tmp/plain.db | age -r {self.public} -o {self.folder}/plain.age"
        run(["sh", "-c", f"{copy} && sync {self.folder}/plain.age"])
        self.on("rm /var/tmp/plain.db")

    def restore(self, is_ours: bool) -> float:
        """Seconds to the finish line, from a new backup: the worker has seen the revisions of the last restore."""
        self.on(_UNSERVED)
        self.ours()
        archive = max((self.folder / "backups").glob("*.age"))
        lab("break", "host.reinstalled")
        consent = f"kuberevive_allow=backup.restore={archive.name.removesuffix('.tar.age').rpartition('-')[2]}"
        more = (*self.where, "-e", f"kuberevive_backup_key={self.key}", "-e", consent)
        ours = partial(playbook, self.inventory, "restore_cluster.yml", self.folder, *more)
        with ThreadPoolExecutor() as pool:
            finish = pool.submit(seconds, lambda: run(["timeout", "900", "ssh", "-F", self.config, "m1", _SERVES]))
            ours() if is_ours else run([HERE / "oracle_restore.sh", self.config, archive, self.key])
            return finish.result()


def main() -> None:
    runs, size = int(sys.argv[1]), (sys.argv[3:] or ["1024"])[0]
    lab("down")  # one of an earlier bench may have other settings
    lab("up", "--profile", sys.argv[2], "--masters", "1", "--workers", "1")
    lab("ballast", "--database", size)
    took: dict[str, list[float]] = {"backup": [], "by hand": [], "restore": [], "script": []}
    with tempfile.TemporaryDirectory() as folder:
        bench = Bench(Path(folder))
        bench.on(f"{_KUBECTL} create deployment finish --replicas=0 --image registry.k8s.io/kuberevive/web:1")
        for _ in range(runs):
            took["backup"].append(bench.ours())
            took["by hand"].append(seconds(bench.by_hand))
        for _ in range(max(1, runs // 2)):
            took["restore"].append(bench.restore(is_ours=True))
            took["script"].append(bench.restore(is_ours=False))
    print_table(
        [
            line(f"backup of {size} MiB without its trial", took["backup"], took["by hand"], "etcdctl, ssh and age"),
            line("total restore of one master", took["restore"], took["script"], "oracle_restore.sh"),
        ]
    )
    print(f"\nPeak memory of all processes of a backup on the controller: {bench.peak} MB.")


if __name__ == "__main__":
    main()
