"""What an operator sees of a run: `ansible-playbook` with this repository's ansible.cfg, on nodes as they once were."""

from __future__ import annotations

import base64
import gzip
import json
import os
import re
import signal
import subprocess
import sys
import tarfile
import time
from pathlib import Path

import pytest
import yaml
from builders.captured import FIXTURES
from builders.replayed import replayed

ROOT = Path(__file__).resolve().parents[2]
# A repair succeeds, but where a service is to be enabled.
REPAIR = r"""case $sent in
    *"KR_STEP=service_start@"*) printf '@backup /var/lib/kuberevive/1\n@failed no such unit\n' ;;
    *) printf '@changed\n@did did it\n@done\n' ;;
  esac"""
# Until the test removes the file: Ansible's worker survives a killed run, and would record the step as done.
HANGS = """case $sent in *KR_STEP=disk_space@*)
    touch {0}/begun; timeout --foreground 300 sh -c 'while [ -e {0}/begun ]; do sleep 0.2; done' ;;
  esac; echo @done"""
# What ansible-core 2.16 and 2.22 say about their own code.
OF_ANSIBLE = re.compile(
    r"\[DEPRECATION WARNING\]: Using a mapping for `action`.*?ansible\.cfg\.\n|\S+/_ssh_agent\.py:\d+: "
    r"Cryptography[^\n]*\n[^\n]*\n",
    re.DOTALL,
)
OTHERS = [
    {"name": "Own", "ansible.builtin.debug": {"msg": "hello"}},
    {"name": "Swap", "kuberevive.cluster.swap_off": {}},
]


def play(
    folder: Path,
    playbook: str,
    *arguments: str,
    repair: str = REPAIR,
    stop_at: str = "",
    by: signal.Signals = signal.SIGINT,
) -> tuple[int, list[str]]:
    """Exit code and lines. stop_at: the run gets the signal, by default Ctrl-C, as soon as that file is there."""
    inventory = replayed(folder, repair)
    task = [{"hosts": "m3", "gather_facts": False, "tasks": OTHERS}]
    (folder / "own.yml").write_text(yaml.safe_dump(task), encoding="utf-8")
    settings = json.dumps({"kuberevive_report_dir": str(folder), "kuberevive_settle_seconds": 1})
    argv = [sys.executable, "-m", "ansible", "playbook", "-i", str(inventory), "-e", settings]
    env = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", "COLUMNS"))}
    with subprocess.Popen(
        [*argv, str(folder / playbook) if playbook == "own.yml" else f"playbooks/{playbook}.yml", *arguments],
        cwd=ROOT,
        env={**env, "LC_ALL": "C.UTF-8"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as process:
        if stop_at:
            while not (folder / stop_at).exists() and process.poll() is None:
                time.sleep(0.1)
            os.killpg(process.pid, by)
        try:
            out, errors = process.communicate(timeout=600)
        finally:
            process.kill()  # Ansible never ends once its output is closed
    assert not OF_ANSIBLE.sub("", errors) or stop_at, errors
    return process.returncode, out.splitlines()


def test_a_diagnosis_is_its_report(tmp_path: Path) -> None:
    rc, lines = play(tmp_path, "diagnose")
    report = (FIXTURES.parent / "report" / "current-power-loss.txt").read_text(encoding="utf-8").splitlines()
    assert rc == 2
    assert lines[0] == "inspect      inspecting the nodes"
    first = lines[2 : lines.index("", 2)]
    assert first[:9] == report[1:10], "the state, and a line for each problem"
    assert first[-1].endswith("playbooks/recover-power-loss.yml")
    assert lines[-1] == report[-1], "the verdict, and not a failed task"
    wide = [line for line in lines[len(first) + 2 : -1] if len(line) > 80]
    assert [line for line in wide if line.split() != [f"{tmp_path}/report.html,"]] == [], "only a path may be wider"


def test_a_repair_is_one_line_a_node(tmp_path: Path) -> None:
    rc, lines = play(tmp_path, "free-disk-space")
    lines = [re.sub(r" \([\d.]+ s\)$", "", line) for line in lines]  # on a busy machine they take a second
    seen = [line for line in lines if line.startswith("host  ")]
    assert rc == 2
    assert sorted(seen) == [
        "host         m2: done: free about 2.4 GiB on / (/var/log/vmware-1.log,",
        "host         m3: done: disable swap (/swap.img) until the next boot",
        "host         w1: failed: enable kubelet: no such unit; saved files:",
    ]
    assert lines[lines.index(seen[-1]) + 1].strip() == "/var/lib/kuberevive/1"
    assert [line for line in lines if line.startswith("Verdict: ")] == lines[-1:]
    assert sum("is 100 % full" in line for line in lines) == 1
    assert not any(word in line for line in lines for word in ("TASK", "PLAY", "fatal", "skipping"))


def test_the_logs_of_the_night_are_kept_before_the_first_repair(tmp_path: Path) -> None:
    log = base64.b64encode(gzip.compress(b"the reason\n")).decode()
    repair = f"""case $sent in
      *KR_STEP=evidence@*) [ ! -e {tmp_path}/repaired ] && printf '@value %s\\n' "kubelet {log}" "cut {log[:16]}" ;;
      *) : >{tmp_path}/repaired ;;
    esac; echo @done"""
    _, lines = play(tmp_path, "free-disk-space", repair=repair)
    (archive,) = tmp_path.glob("evidence-*.tar.gz")
    with tarfile.open(archive) as packed:
        logs = {name for name in packed.getnames() if name.endswith("kubelet.log")}
        assert {member.mode for member in packed if member.isfile()} == {0o600}
    assert {path.stat().st_mode & 0o777 for path in (archive, *tmp_path.glob("report.*"))} == {0o600}
    assert {Path(name).parts[1] for name in logs} == {"m1", "m2", "m3", "w1"}
    assert any("saved the logs and facts of the nodes" in line for line in lines)
    assert archive.name in (tmp_path / "report.html").read_text(encoding="utf-8")
    (tmp_path / "again").mkdir()
    play(tmp_path / "again", "free-disk-space", "--check", repair=repair)
    assert not list((tmp_path / "again").glob("evidence-*"))


def test_an_interrupted_run_says_what_was_half_done_and_how_to_go_on(tmp_path: Path) -> None:
    repair = HANGS.format(tmp_path)
    rc, lines = play(tmp_path, "free-disk-space", "--limit", "m2", repair=repair, stop_at="begun")
    (tmp_path / "begun").unlink()
    assert rc not in (0, 2)
    assert lines[-4:] == [
        "Interrupted during a repair of m2 (Run step disk_space).",
        "The nodes end the running script by themselves. Run the same command again to",
        "  continue: it first inspects every node, and it tests a change that was to be",
        "  taken back unless it helps.",
    ]


def test_what_a_killed_run_left_is_told_once_by_the_next(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    first, second, third = (tmp_path / name for name in ("first", "second", "third"))
    for folder in (first, second, third):
        folder.mkdir()
    repair = HANGS.format(first)
    play(first, "free-disk-space", "--limit", "m2", repair=repair, stop_at="begun", by=signal.SIGKILL)
    _, lines = play(second, "diagnose")
    (first / "begun").unlink()
    assert re.fullmatch(r"An earlier run \(\w+-\w+\) was killed. What it did:", lines[0])
    assert lines[1].startswith("  m2: interrupted: free about 2.4 GiB on /")
    assert play(third, "diagnose")[1][0] == "inspect      inspecting the nodes"


def test_bad_input_is_one_sentence(tmp_path: Path) -> None:
    rc, lines = play(tmp_path, "diagnose", "-e", '{"kuberevive_allow": ["all"]}')
    assert (rc, lines[0]) == (2, "localhost: Nothing was done: kuberevive_allow contains the unknown name 'all';")


@pytest.mark.parametrize(("playbook", "arguments"), [("own.yml", ()), ("diagnose", ("-v",))])
def test_other_tasks_and_those_of_a_verbose_run_are_printed_by_ansible(
    tmp_path: Path, playbook: str, arguments: tuple[str, ...]
) -> None:
    text = "\n".join(play(tmp_path, playbook, *arguments)[1])
    assert "\nTASK [" in text
    assert "\nPLAY RECAP" in text
    assert ("hello" in text) == (playbook == "own.yml")


def test_diff_shows_what_check_mode_predicts(tmp_path: Path) -> None:
    (tmp_path / "root/etc").mkdir(parents=True)
    (tmp_path / "root/etc/fstab").write_text("/swap.img none swap sw 0 0\n", encoding="utf-8")
    _, lines = play(
        tmp_path,
        "recover-power-loss",
        "--check",
        "--diff",
        "--tags",
        "host",
        "-e",
        "kuberevive_allow=repair.apply=swap_off",
    )
    repairs = "\n".join(lines).partition("A run would make these repairs:\n")[2].partition("\n\n")[0]
    assert re.findall(r"^ - (\w+: \w+)", repairs, re.MULTILINE) == ["m2: free", "m3: disable", "w1: enable"]
    assert sum("is 100 % full" in line for line in lines if not line.startswith("-")) == 1
    assert lines[-1].startswith("Verdict: predicted: ")
    assert {"--- before: m3:/etc/fstab", "-/swap.img none swap sw 0 0", "+#/swap.img none swap sw 0 0"} <= set(lines)
    assert [line for line in lines if ": would " in line] == []  # the report lists the repairs


def test_the_runs_of_all_nodes_are_one_table_that_knows_of_expired_backups(tmp_path: Path) -> None:
    journal = base64.b64encode(b"t\tcerts_renew@m1\tput /a.crt\n").decode()
    files = base64.b64encode(b"new\told\tnew\texpired\t/a.crt\n").decode()
    repair = f"""case $sent in
      *KR_ARG_DO=list*) echo "@value 20261220T031500Z-0a1b2c3d 256 {journal}" ;;
      *KR_ARG_DO=tell*) echo "@value journal {journal}"; echo "@value files {files}" ;;
    esac; echo @done"""
    rc, lines = play(tmp_path, "runs", repair=repair)
    assert (rc, lines[1]) == (0, "Run 20261220T031500Z-0a1b2c3d: started 2026-12-20 03:15 UTC, saved files 1 MiB")
    assert lines[3].startswith("  m1, m2, m3, w1  cannot be undone  renew ")
    assert sum("Run " in line for line in lines) == 1
