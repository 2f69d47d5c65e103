"""Restores a lost quorum of etcd in turn with Kuberevive, etcd-recovery (github.com/vmware/etcd-recovery) and an
oracle, each on a fresh copy of the lab with the same fault. Prints a Markdown table; `run.py quorum` calls it.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/quorum.py RUNS PROFILE [CASE…]   (numbers from 1)

You must provide etcd-recovery, etcd-diagnosis, and crictl where the nodes lack it, in $KUBEREVIVE_PEER (default:
~/.cache/kuberevive/peer). A missing program is not measured, and the table says so.
"""

from __future__ import annotations

import json
import os
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml
from bench.run import BIN, HERE, ROOT, inventory, lab, run, ssh_config
from bench.terminal import Ended, answered

PEER = Path(os.environ.get("KUBEREVIVE_PEER") or Path.home() / ".cache/kuberevive/peer")
MASTERS = ("m1", "m2", "m3")
_LIMIT = 1200  # seconds for the peer: it waits up to ten minutes for each start of etcd
_WELL = 600
_CONSENT = re.compile(r"etcd\.(quorum|snapshot)_restore=(\w+)(:/.*)?")
_INDEX = re.compile(r"Member \((\w+): .*Commit index: (\d+)")
_BEST = re.compile(r"^- (\w+): ", re.MULTILINE)


@dataclass(frozen=True)
class Case:
    """A fault, the member with the best data, and the number of ConfigMaps order-N that the fault writes first."""

    title: str
    fault: str
    best: str
    intact: str  # the member whose log and database can both be read: etcd-recovery considers no other
    written: int = 0


CASES = (
    Case("two of three lost", "etcd.quorum_lost", "m1", "m1"),
    Case("three damaged in different ways", "incident.etcd_data_damaged", "m2", ""),
    Case("one rolled back, two lost", "incident.etcd_rolled_back", "m2", "m1", 20),
)


@dataclass
class Try:
    """What one contender did in one case."""

    source: str = "none"
    revision: str = ""  # of the source's database before the repair
    did: int = 0  # commands that a person types, and questions that they answer
    seconds: float = 0
    kept: str = ""
    failed: str = ""
    notes: list[str] = field(default_factory=list)


Contender = Callable[[Case, Path, Path, Try], None]


def ours(case: Case, path: Path, folder: Path, made: Try) -> None:
    """The first run repairs what it may and names the source; the second has the consent that the first asked for."""
    allow: list[str] = []
    for _ in range(4):  # a source that turns out to be damaged is followed by another one
        settings = json.dumps({"kuberevive_report_dir": str(folder), "kuberevive_allow": allow})
        (folder / "report.json").unlink(missing_ok=True)
        made.did += 1
        start = time.monotonic()
        run([BIN / "ansible-playbook", "-i", path, "playbooks/recover_power_loss.yml", "-e", settings], check=False)
        report = folder / "report.json"
        told: dict[str, Any] = json.loads(report.read_text(encoding="utf-8")) if report.exists() else {}
        asked = [each for each in told.get("refused", ()) if _CONSENT.fullmatch(each["consent"])]
        if not asked:
            break
        made.notes.append(f"asked for consent after {time.monotonic() - start:.0f} s")
        allow = [asked[0]["consent"]]
    if not allow:
        raise Ended("asked for no consent to restore etcd")
    made.source = allow[0].partition("=")[2].partition(":")[0]


def peer(case: Case, path: Path, folder: Path, made: Try) -> None:
    """As its README says: stop etcd and keep its data on each node by hand, hosts.json, select, repair."""
    config, home = folder / "ssh_config", folder / "peer"
    for node in MASTERS:
        for command in (_STOP, _KEEP):
            made.did += 1
            run(["ssh", "-F", config, node, command])
    made.did += 1  # hosts.json
    env = {"HOME": str(home), "TERM": "xterm"}
    tool = str(PEER / "etcd-recovery")
    made.did += 1
    if (PEER / "etcd-diagnosis").exists():
        told, asked = answered([tool, "select", "-v"], {}, home, env, _LIMIT)
        made.notes += [f"{node} {index}" for node, index in _INDEX.findall(told)]
        best = _BEST.findall(told)
        if not best:
            raise Ended("names no member: none has both a readable log and a readable database")
        made.source = best[0]
    else:
        made.notes.append("chosen by its rule, since etcd-diagnosis is missing")
        made.source = case.intact
    answers = {
        "Select the member": ("\x1b[B" * MASTERS.index(made.source) + "\r", "Selected "),
        "The data directory": ("\r", "Selected "),
    }
    made.did += 1
    _, asked = answered([tool, "repair", "-v"], answers, home, env, _LIMIT)
    made.did += asked


# Without an API server, a kubelet that was just started neither stops the pod of a removed manifest nor starts it when
# the manifest is back. etcd-recovery's README does not say so; the bench assumes that the operator knows.
_STOP = """mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
timeout 120 sh -c 'while crictl pods --name ^etcd- --state ready -q | xargs -r crictl stopp; pgrep -x etcd; \
do sleep 0.5; done' >/dev/null
systemctl restart kubelet
"""
_KEEP = "cp -a /var/lib/etcd /root/etcd-data"


def _prepare(path: Path, config: Path, home: Path) -> None:
    """Set up what an operator has before a failure: known hosts, and crictl configured for containerd."""
    inventoried = yaml.safe_load(path.read_text(encoding="utf-8"))["all"]
    (home / ".ssh").mkdir(parents=True, exist_ok=True)
    common = inventoried["vars"]
    known = re.search(r"UserKnownHostsFile=(\S+)", common["ansible_ssh_common_args"])
    if known:
        (home / ".ssh/known_hosts").write_text(Path(known[1]).read_text(encoding="utf-8"), encoding="utf-8")
    login = {
        "username": "root",
        "private_key": common["ansible_ssh_private_key_file"],
        "backedup_manifest": "/root/etcd.yaml",
    }
    masters = inventoried["children"]["masters"]["hosts"]
    hosts = [{"name": name, "host": masters[name]["ansible_host"], **login} for name in MASTERS]
    (home / "hosts.json").write_text(json.dumps(hosts, indent=1), encoding="utf-8")
    if (PEER / "etcd-diagnosis").exists() and not (home / "etcd-diagnosis").exists():
        (home / "etcd-diagnosis").symlink_to(PEER / "etcd-diagnosis")
    for node in MASTERS:
        if (PEER / "crictl").exists():
            run(["scp", "-q", "-F", config, PEER / "crictl", f"{node}:/usr/local/bin/crictl"])
        endpoint = "runtime-endpoint: unix:///run/containerd/containerd.sock\ntimeout: 10"
        run(["ssh", "-F", config, node, f"echo '{endpoint}' >/etc/crictl.yaml; sync; crictl ps"])


def oracle(case: Case, path: Path, folder: Path, made: Try) -> None:
    """Knows the source and the order."""
    made.source, made.did = case.best, 1
    others = [node for node in MASTERS if node != case.best]
    run([HERE / "oracle_quorum.sh", folder / "ssh_config", case.best, *others])


CONTENDERS: dict[str, tuple[Contender, str]] = {
    "Kuberevive": (ours, "the data of all members is kept on their nodes"),
    "etcd-recovery": (peer, "only the copies that were made by hand"),
    "oracle": (oracle, "none"),
}


def attempt(case: Case, repair: Contender, profile: str, folder: Path) -> Try:
    """One contender on a fresh copy of the lab; a failure is a result."""
    made = Try()
    if repair is peer and not (PEER / "etcd-recovery").exists():
        return Try(failed="not measured: etcd-recovery is missing")
    if repair is peer and not case.intact and not (PEER / "etcd-diagnosis").exists():
        return Try(failed="not run: it needs a member with both a readable log and a readable database")
    lab("down")
    lab("up", "--profile", profile)
    before = json.loads(lab("snapshot-data"))
    path = inventory(folder, 4)
    config = ssh_config(folder)
    if repair is peer:
        _prepare(path, config, folder / "peer")
    lab("break", case.fault)
    time.sleep(30)  # until each member has said what is wrong with its data
    known = revisions(config)
    start = time.monotonic()
    try:
        repair(case, path, folder, made)
        made.notes.append(f"exited after {time.monotonic() - start:.0f} s")
        run([HERE / "wait_well.sh", config, _WELL])
        made.seconds = time.monotonic() - start
        made.kept = kept(before, json.loads(lab("snapshot-data")), case.written)
    except (Ended, SystemExit) as error:
        print(error, file=sys.stderr)
        lines = [line for line in str(error).splitlines() if line.strip()]
        made.failed = lines[-1][:160] if lines else "failed"
    made.revision = known.get(made.source, "")
    return made


def kept(before: dict[str, Any], after: dict[str, Any], written: int) -> str:
    """How many objects are there with their UID and content, of all that were."""
    there = sum(after.get(name) == each for name, each in before.items())
    orders = sum(name.startswith("ConfigMap/shop/order-") for name in after)
    return f"{there + orders} of {len(before) + written}"


def revisions(config: Path) -> dict[str, str]:
    """Revision of each member's database file, read by the same code for all."""
    text = (ROOT / "plugins/plugin_utils/_sh/etcd_files.sh").read_text(encoding="utf-8")
    script = f'kr_limit() {{ shift; "$@"; }}\n{text}\nkr_etcd_revision /var/lib/etcd/member/snap/db'
    return {node: run(["ssh", "-F", config, node, script], check=False).strip() for node in MASTERS}


def row(case: Case, name: str, tries: list[Try], yardstick: float, undo: str) -> str:
    """One line of the table."""
    first = next((each for each in tries if each.failed), tries[0])
    revision = f" (revision {first.revision})" if first.revision else ""
    source = "; ".join([first.source + revision, *first.notes])
    if first.failed:
        return f"| {case.title} | {name} | {source} | – | – | {first.did} | {first.failed.replace('|', '/')} |"
    took = statistics.median(each.seconds for each in tries)
    ratio = f"{took:.0f} s ({took / yardstick:.2f})" if yardstick else f"{took:.0f} s"
    return f"| {case.title} | {name} | {source} | {first.kept} | {ratio} | {first.did} | {undo} |"


def main() -> None:
    """All cases, all contenders in turn."""
    runs, profile = int(sys.argv[1]), sys.argv[2]
    print(
        "\n| case | with | source | objects kept | time (÷ oracle) | typed or answered | way back, or why it failed |"
    )
    print("|---|---|---|---|---|---|---|", flush=True)
    for case in [CASES[int(number) - 1] for number in sys.argv[3:]] or CASES:
        tries: dict[str, list[Try]] = {name: [] for name in CONTENDERS}
        for _ in range(runs):
            for name, (repair, _) in CONTENDERS.items():
                with tempfile.TemporaryDirectory() as folder:
                    tries[name].append(attempt(case, repair, profile, Path(folder)))
                print(f"{case.title}, {name}: {tries[name][-1]}", file=sys.stderr, flush=True)
        known = [each.seconds for each in tries["oracle"] if not each.failed]
        yardstick = statistics.median(known) if known else 0
        for name, (_, undo) in CONTENDERS.items():
            print(row(case, name, tries[name], yardstick, undo), flush=True)


if __name__ == "__main__":
    main()
