"""Benches: ratios of medians, all contenders in one run on the same lab. `make bench`, or one by name.

    .venv/bin/python tests/bench/run.py [BENCH …] [--runs N] [--profile current]

look      processor time and programs that one inspection costs a node ÷ the probe of December 2026: see inspection.py
fleet     diagnose of 100 inventory hosts ÷ `ansible -m raw -a true` of the same hosts (forks 20), and peak memory
calendar  certificate-report of the same 100 hosts ÷ the same
healthy   recover-power-loss of a healthy 3+1 ÷ one `raw` of them
          (these three also ÷ one raw task that sends the probe's text)
functions  on a healthy 1+1: diagnose ÷ that of the last release; recover-power-loss ÷ one_pod.sh
reboot    check-reboot of a healthy 3+1 ÷ diagnose
recovery  recover-power-loss after incident.power_loss ÷ oracle.sh, and ÷ by_the_book.sh: see repairs.py
incident  the same recovery ÷ that of the last release
renewal   renew-certificates of a living 3+1 (pki.certs_near_expiry) ÷ oracle_renewal.sh, to the same finish line
dead_ends  recover-power-loss that can repair nothing ÷ diagnose of the same fault: see dead_ends.py
simulated  diagnose of up to 1,000 pretended hosts ÷ `raw` of them, in the controller's processor time; needs no lab
preview   recover-power-loss --check of 300 pretended hosts ÷ diagnose; needs no lab
commands  each command on 4 and on 40 pretended hosts ÷ diagnose; needs no lab: see commands.py
start     --help, --version and usage errors ÷ those of 2.0.0, in processor time; needs no lab: see start.py
output    what our callback and the reports cost ÷ a diagnosis of 100 pretended hosts, in processor time; needs no lab
judging   judge's evaluation and report of 1,000 broken workers ÷ of 100, in processor time; needs no lab
quorum    a lost quorum restored by us, by etcd-recovery and by oracle_quorum.sh: see quorum.py.
          Runs only by name, because it takes an hour
bulk      snapshots, copies and a member replacement at 200 MiB and 2 GiB ÷ etcdctl, ssh and a script: see bulk.py
backup    backup.yml and restore-cluster.yml at 1 GiB ÷ etcdctl, ssh and age, and ÷ a script: see backup.py
backup_reading  each reading of a synthetic backup on the control machine; needs no lab: see backup_reading.py
objects   diagnose with 5,000 Nodes, 3,000 ClusterRoles and 20,000 CSRs ÷ with a tenth of them: see many_objects.py
pods      diagnose with 5,000 healthy pods ÷ that of 1.3.0, and with ten times as many; pretended: see many_pods.py
encryption  which key opens which of 50,000 secrets ÷ `etcdctl get --prefix` of them into /dev/null;
          peak memory on both sides
The 100 hosts are aliases of the lab's four nodes, each with an SSH connection of its own. Prints a Markdown table.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
BIN = ROOT / ".venv" / "bin"
HERE = Path(__file__).resolve().parent
LAB = "bench"
LAST_RELEASE = "8d626b85"
# The sections named, all where none is.
_PROBE = (
    "import sys; "
    "from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.probe_script "
    "import LIMITS, assemble; "
    "print(assemble(sys.argv[1:] or LIMITS))"
)


def run(argv: Sequence[object], check: bool = True, env: dict[str, str] | None = None, stdin: str = "") -> str:
    """A command's output; its last lines when it fails."""
    parts = [str(word) for word in argv]
    done = subprocess.run(
        parts, cwd=ROOT, input=stdin, capture_output=True, text=True, check=False, env={**os.environ, **(env or {})}
    )
    if check and done.returncode:
        raise SystemExit(f"{' '.join(parts)}: rc {done.returncode}\n{(done.stdout + done.stderr)[-3000:]}")
    return done.stdout


def lab(*arguments: str) -> str:
    """The lab's command line, on this bench's own lab."""
    return run([ROOT / "lab" / "lab", *arguments, "--name", LAB])


def seconds(action: Callable[[], object]) -> float:
    """Wall time of one call."""
    start = time.monotonic()
    action()
    return time.monotonic() - start


def rounds(
    runs: int,
    contenders: dict[str, Callable[[], object]],
    here: dict[str, list[float]] | None = None,
    is_warm: bool = False,
) -> dict[str, list[float]]:
    """Time the contenders in turn (A B C A B C …) after a warm-up, so that noise hits all alike.

    here collects the controller's processor time.
    """
    took: dict[str, list[float]] = {name: [] for name in contenders}
    for number in range(int(is_warm), runs + 1):
        for name, action in contenders.items():
            before = _worked()
            needed = seconds(action)
            if number:
                took[name].append(needed)
                if here is not None:
                    here.setdefault(name, []).append(_worked() - before)
    return took


def _worked() -> float:
    """Processor seconds of all processes that were started here and have ended; those on the nodes are not of them."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def line(name: str, ours: list[float], other: list[float], what: str) -> str:
    """One row of the table."""
    a, b = statistics.median(ours), statistics.median(other)
    return f"| {name} | {a:.1f} s | {what} {b:.1f} s | {a / b:.2f} | {len(ours)} |"


def inventory(folder: Path, hosts: int) -> Path:
    """The lab's inventory, grown to that many hosts by aliases of its nodes."""
    data: dict[str, Any] = yaml.safe_load(lab("inventory"))
    groups = data["all"]["children"]
    real = [host for group in groups.values() for host in group["hosts"].values()]
    common = data["all"]["vars"]
    args = str(common["ansible_ssh_common_args"]).split(" ")
    common["ansible_ssh_common_args"] = " ".join(a for a in args if not a.startswith("-oControlPath"))
    missing = hosts - len(real)
    groups["workers"]["hosts"].update({f"x{n:03}": dict(real[n % len(real)]) for n in range(missing)})
    for group in groups.values():
        for name, host in group["hosts"].items():  # a delegated task must not take another host's connection
            host["ansible_control_path"] = str(folder / name)
    path = folder / f"inventory-{hosts}.yml"
    path.write_text(yaml.safe_dump(data), encoding="utf-8")
    return path


def playbook(
    path: Path, book: str, folder: Path, *more: str, check: bool = True, env: dict[str, str] | None = None
) -> str:
    """One ansible-playbook of ours."""
    options = ["-i", path, "-f", 20, "-e", f"kuberevive_report_dir={folder}", *more]
    return run([BIN / "ansible-playbook", *options, f"playbooks/{book}"], check=check, env=env)


def unpacked(commit: str, folder: Path) -> Path:
    """Unpack and compile an earlier commit in the folder, and return its root."""
    old = folder / commit
    run(["git", "archive", f"--prefix={commit}/", "-o", folder / "old.tar", commit])
    run(["tar", "-C", folder, "-xf", folder / "old.tar"])
    run([BIN / "python", "-m", "compileall", "-q", old / "plugins"])
    return old


def playbooks_of(commit: str, folder: Path) -> Callable[..., str]:
    """Return a function that runs a playbook of an earlier commit with an inventory."""
    old = unpacked(commit, folder)
    command = [BIN / "ansible-playbook", "-f", 20, "-e", f"kuberevive_report_dir={old}"]
    settings = {"ANSIBLE_CONFIG": f"{old}/ansible.cfg", "ANSIBLE_COLLECTIONS_PATH": f"{old}/collections"}
    return lambda path, book, check=True: run([*command, "-i", path, old / "playbooks" / book], check, settings)


def raw(path: Path, forks: int = 20) -> str:
    """The floor: one task that does nothing."""
    return run([BIN / "ansible", "-i", path, "-f", forks, "masters:workers", "-m", "ansible.builtin.raw", "-a", "true"])


def probe(folder: Path, sections: Sequence[str] = ()) -> Path:
    """The text of an inspection."""
    text = run([BIN / "python", "-c", _PROBE, *sections], env=_BUILDERS)
    (folder / "probe.sh").write_text(text, encoding="utf-8")
    return folder / "probe.sh"


def raw_probe(path: Path, folder: Path, text: Path, forks: int = 20) -> str:
    """What the nodes' answers cost without anybody reading them: the text of a probe, by a play of one raw task."""
    book = folder / "probe.yml"
    # Packed, because one argument of ssh has room for 128 KiB only.
    packed = "{{ lookup('ansible.builtin.pipe', 'gzip -c ' ~ text ~ ' | base64 -w 0') }}"
    task = {"ansible.builtin.raw": f"echo {packed} | base64 -d | gzip -d | sh -s"}
    play = {"hosts": "masters:workers", "gather_facts": False, "tasks": [task]}
    book.write_text(yaml.safe_dump([play]), encoding="utf-8")
    return run([BIN / "ansible-playbook", "-i", path, "-f", forks, book, "-e", f"text={text}"])


def _hundred(title: str, folder: Path, runs: int, ours: Callable[[Path], object], sections: Sequence[str]) -> list[str]:
    """An inspection of 100 hosts ÷ what sending it takes."""
    path = inventory(folder, 100)
    here: dict[str, list[float]] = {}
    contenders: dict[str, Callable[[], object]] = {
        "ours": lambda: ours(path),
        "raw": lambda: raw(path),
        "raw of the probe": partial(raw_probe, path, folder, probe(folder, sections)),
    }
    if not sections:
        contenders["raw of the frozen probe"] = partial(raw_probe, path, folder, HERE / "frozen_probe.txt")
    took = rounds(runs, contenders, here)
    peak = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024
    rows = [
        line(f"{title}, 100 hosts{which}", each["ours"], each[name], name)
        for which, each in (("", took), (", controller's processor time", here))
        for name in list(contenders)[1:]
    ]
    return [*rows, f"\nPeak memory of the largest process: {peak} MB.\n"]


def fleet(folder: Path, runs: int, profile: str) -> list[str]:
    """Everything of 100 hosts."""
    lab("up", "--profile", profile)
    return _hundred("diagnose", folder, runs, lambda path: playbook(path, "diagnose.yml", folder, check=False), ())


def calendar(folder: Path, runs: int, profile: str) -> list[str]:
    """Every certificate of 100 hosts; the yardstick sends the same two sections of the probe."""
    lab("up", "--profile", profile)
    title = "certificate-report"
    return _hundred(title, folder, runs, lambda path: _whole_calendar(path, folder), ("pki", "kubelet"))


def _whole_calendar(path: Path, folder: Path) -> None:
    """The playbook itself; a calendar that lacks a host or could not tell something would have been made too fast."""
    playbook(path, "certificate_report.yml", folder)
    made = json.loads((folder / "certificates.json").read_text(encoding="utf-8"))
    hosts = {row["node"] for row in made["certificates"]}
    if made["could_not_tell"] or len(hosts) != 100:
        raise SystemExit(f"the calendar has {len(hosts)} hosts and could not tell {made['could_not_tell']}")


def healthy(folder: Path, runs: int, profile: str) -> list[str]:
    """A second run on a healthy cluster."""
    lab("up", "--profile", profile)
    path = inventory(folder, 4)
    contenders: dict[str, Callable[[], object]] = {
        "recover": lambda: playbook(path, "recover_power_loss.yml", folder),
        "raw": lambda: raw(path),
        "raw of the probe": partial(raw_probe, path, folder, probe(folder)),
    }
    took = rounds(runs, contenders)
    title = "recover-power-loss, healthy 3+1"
    return [line(title, took["recover"], took[name], name) for name in ("raw", "raw of the probe")]


def functions(folder: Path, runs: int, profile: str) -> list[str]:
    """Time what the proof of a healthy cluster's functions costs."""
    lab("down")
    lab("up", "--profile", profile, "--masters", "1", "--workers", "1")
    path = inventory(folder, 2)
    contenders: dict[str, Callable[[], object]] = {
        "recover": partial(_proving, 9, path, "recover_power_loss.yml", folder),
        "script": partial(run, [HERE / "one_pod.sh", ssh_config(folder)]),
        "diagnose": partial(_proving, 5, path, "diagnose.yml", folder),
        "former": partial(playbooks_of(LAST_RELEASE, folder), path, "diagnose.yml"),
    }
    took = rounds(runs, contenders)
    lab("down")
    return [
        line("diagnose, healthy 1+1", took["diagnose"], took["former"], f"that of {LAST_RELEASE}"),
        line("recover-power-loss, healthy 1+1", took["recover"], took["script"], "one_pod.sh"),
    ]


def reboot(folder: Path, runs: int, profile: str) -> list[str]:
    """Time the question about the next boot against a diagnosis. The target is 1.5."""
    lab("up", "--profile", profile)
    path = inventory(folder, 4)
    took = rounds(runs, {book: partial(playbook, path, f"{book}.yml", folder) for book in ("check_reboot", "diagnose")})
    return [line("check-reboot, healthy 3+1", took["check_reboot"], took["diagnose"], "diagnose")]


def _proving(count: int, path: Path, book: str, folder: Path) -> None:
    """Run a playbook that must prove so many functions: one that leaves a test out would be too fast."""
    playbook(path, book, folder)
    rows = json.loads((folder / "report.json").read_text(encoding="utf-8"))["functions"]
    if sum(row["state"] == "works" for row in rows) < count:
        raise SystemExit(f"{book} proved fewer than {count} functions: {rows}")


def ssh_config(folder: Path) -> Path:
    """The same logins for the yardsticks."""
    data = yaml.safe_load(lab("inventory"))
    common = data["all"]["vars"]
    parts = [w[2:].split("=", 1) for w in common["ansible_ssh_common_args"].split(" ") if w.startswith("-o")]
    key = common["ansible_ssh_private_key_file"]
    lines = [f"IdentityFile {key}", "User root", "ControlMaster auto", "ControlPersist 60"]
    lines += [f"{key} {value}" for key, value in parts]
    for group in data["all"]["children"].values():
        for name, host in group["hosts"].items():
            lines += [f"Host {name}", f"  HostName {host['ansible_host']}"]
    path = folder / "ssh_config"
    path.write_text("\n".join(lines) + "\n", encoding="utf-8")
    return path


def judging(folder: Path, runs: int, profile: str) -> list[str]:
    """What the controller does with a thousand answers, without the nodes."""
    took: dict[int, list[float]] = {1000: [], 100: []}
    for _ in range(runs):
        for workers, each in took.items():
            each.append(float(run([BIN / "python", HERE / "diagnosing.py", workers], env=_BUILDERS).split()[0]))
    return [line("judge 1,000 broken workers, processor time", took[1000], took[100], "100 of them")]


def simulated(folder: Path, runs: int, profile: str) -> list[str]:
    """What hosts cost the controller alone: ssh is a program here that prints the answer of a captured node."""
    rows, former = [], playbooks_of(LAST_RELEASE, folder)
    for hosts in (100, 500, 1000):  # in this order: the peak is that of all processes so far
        path = pretended(folder, hosts)
        here: dict[str, list[float]] = {}
        contenders: dict[str, Callable[[], object]] = {
            "ours": partial(_without_findings, path),
            "raw": partial(raw, path),
            "former": partial(former, path, "diagnose.yml", check=False),
        }
        took = rounds(runs, contenders, here, is_warm=hosts > 100)
        peak = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024
        rows.append(line(f"diagnose, {hosts} pretended hosts ({peak} MB)", took["ours"], took["raw"], "raw"))
        rows.append(line("the same, processor time", here["ours"], here["raw"], "raw"))
        rows.append(line(f"that of {LAST_RELEASE}, processor time", here["former"], here["raw"], "raw"))
    return rows


def preview(folder: Path, runs: int, profile: str) -> list[str]:
    """What the preview of a recovery adds to a diagnosis of many healthy hosts."""
    path = pretended(folder, 300)
    here: dict[str, list[float]] = {}
    contenders: dict[str, Callable[[], object]] = {
        "check": partial(_without_findings, path, "recover_power_loss.yml", "--check"),
        "diagnose": partial(_without_findings, path),
    }
    took = rounds(runs, contenders, here, is_warm=True)
    return [
        line("recover-power-loss --check, 300 pretended hosts", took["check"], took["diagnose"], "diagnose"),
        line("the same, processor time", here["check"], here["diagnose"], "diagnose"),
    ]


def _without_findings(path: Path, book: str = "diagnose.yml", *more: str) -> None:
    """Run a playbook on pretended hosts. One that is unread would be too fast, and one with a finding too slow."""
    playbook(path, book, path.parent, *more, check=False)
    report = json.loads((path.parent / "report.json").read_text(encoding="utf-8"))
    if report["findings"] or not all(node["reachable"] for node in report["nodes"]):
        raise SystemExit(f"the pretended hosts are not healthy: {report['findings'][:3]}")


def output(folder: Path, runs: int, profile: str) -> list[str]:
    """What the progress lines and the reports add to a diagnosis of 100 pretended hosts, in processor time."""
    path = pretended(folder, 100)
    ours = partial(playbook, path, "diagnose.yml", path.parent, check=False)
    here: dict[str, list[float]] = {}
    rounds(runs, {"ours": ours, "default": partial(ours, env={"ANSIBLE_STDOUT_CALLBACK": "default"})}, here)
    written = [float(run([BIN / "python", HERE / "diagnosing.py", 100], env=_BUILDERS).split()[1]) for _ in range(runs)]
    title = "diagnose, 100 pretended hosts, processor time"
    return [
        line(f"{title}, with our callback", here["ours"], here["default"], "Ansible's default callback"),
        line("the reports of 100 broken workers, processor time", written, here["ours"], "the whole diagnosis"),
    ]


def pretended(folder: Path, hosts: int) -> Path:
    """The inventory of so many hosts that a captured answer stands for."""
    place = folder / f"pretended-{hosts}"
    place.mkdir(exist_ok=True)
    return Path(run([BIN / "python", HERE / "pretended.py", place, hosts], env=_BUILDERS).strip())


_BUILDERS = {"PYTHONPATH": f"{ROOT / 'collections'}:{ROOT / 'tests'}"}


def _exec(script: str) -> list[str]:
    """A script on the first master: its text, or the name of one that lies here."""
    text = (HERE / script).read_text(encoding="utf-8") if script.endswith(".sh") else script
    return [str(ROOT / "lab" / "lab"), "exec", "--name", LAB, "m1", "--", "sh", "-c", text]


def encryption(folder: Path, runs: int, profile: str) -> list[str]:
    """A large number of encrypted records."""
    lab("up", "--profile", profile, "--encryption", "aescbc")
    run(_exec("many_secrets.sh"))
    path = inventory(folder, 4)
    arguments = [BIN / "ansible-playbook", "-i", path, HERE / "proof.yml", "-e", "least=50000"]
    with subprocess.Popen(_exec("peak_memory.sh"), stdout=subprocess.DEVNULL):
        took = rounds(runs, {"proof": lambda: run(arguments), "etcdctl": lambda: run(_exec("list_secrets.sh"))})
        run(_exec("rm /run/watch"))
    here = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024
    there = int(run(_exec("cat /run/peak"))) // 1024
    row = line("key of 50,000 secrets", took["proof"], took["etcdctl"], "etcdctl get --prefix")
    return [row, f"\nPeak memory: largest process here {here} MB, the scan's processes on the node {there} MB.\n"]


def script(name: str, folder: Path, runs: int, profile: str, words: Sequence[str] = ()) -> list[str]:
    """A bench in a file of its own, which prints its tables itself."""
    argv: list[str | Path] = [BIN / "python", HERE / name, str(runs), profile, *words]
    subprocess.run(argv, env={**os.environ, **_BUILDERS}, check=True)
    return []


def objects(folder: Path, runs: int, profile: str) -> list[str]:
    """It has a smaller lab, and options of its own."""
    lab("down")
    argv: list[str | Path] = [BIN / "python", HERE / "many_objects.py", "--runs", str(runs), "--profile", profile]
    subprocess.run(argv, env={**os.environ, **_BUILDERS}, check=True)
    return []


def pods(folder: Path, runs: int, profile: str) -> list[str]:
    """It needs no lab, and prints a table of its own."""
    subprocess.run(
        [BIN / "python", HERE / "many_pods.py", "--runs", str(runs)], env={**os.environ, **_BUILDERS}, check=True
    )
    return []


def print_table(rows: Sequence[str]) -> None:
    """Of rows that line() has made."""
    print("\n| what | ours | yardstick | ratio | runs |\n|---|---|---|---|---|", *rows, sep="\n")


BENCHES: dict[str, Callable[[Path, int, str], list[str]]] = {
    "look": partial(script, "inspection.py"),
    "fleet": fleet,
    "calendar": calendar,
    "healthy": healthy,
    "functions": functions,
    "reboot": reboot,
    "simulated": simulated,
    "preview": preview,
    "commands": partial(script, "commands.py"),
    "start": partial(script, "start.py"),
    "output": output,
    "judging": judging,
    "recovery": partial(script, "repairs.py", words=["recovery"]),
    "incident": partial(script, "repairs.py", words=["incident"]),
    "renewal": partial(script, "repairs.py", words=["renewal"]),
    "dead_ends": partial(script, "dead_ends.py"),
    "quorum": partial(script, "quorum.py"),
    "encryption": encryption,
    "objects": objects,
    "pods": pods,
    "bulk": partial(script, "bulk.py"),
    "backup": partial(script, "backup.py"),
    "backup_reading": partial(script, "backup_reading.py"),
}


def main() -> None:
    """Run the named benches, all by default."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bench", nargs="*", choices=[[], *BENCHES], default=[])
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--profile", default="current")
    options = parser.parse_args()
    rows: list[str] = []
    with tempfile.TemporaryDirectory() as folder:
        for name in options.bench or [each for each in BENCHES if each != "quorum"]:
            rows += BENCHES[name](Path(folder), options.runs, options.profile)
    lab("down")
    if rows:
        print_table(rows)


if __name__ == "__main__":
    main()
