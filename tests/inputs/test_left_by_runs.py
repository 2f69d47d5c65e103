"""What the command leaves on the control machine if it is interrupted, or cannot write its reports."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from builders.job_place import ROOT, until
from builders.replayed import replayed


def start(folder: Path, *words: object) -> subprocess.Popen[str]:
    """Start the command, with its current and temporary directories in folder/own."""
    own = folder / "own"
    own.mkdir(exist_ok=True)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"PYTHONPATH": f"{ROOT}/src:{ROOT}/collections", "TMPDIR": str(own), "ANSIBLE_LOCAL_TEMP": str(own)}
    return subprocess.Popen(
        [sys.executable, "-m", "kuberevive", *map(str, words)],
        cwd=own,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )


def hang_at(folder: Path, text: str) -> Path:
    """Make the fake ssh hang at a script with this text. Return the file that then gets its process id."""
    ssh, hanging = folder / "ssh", folder / "hanging"
    hang = f'sent=$(cat)\ncase $sent in *"{text}"*) echo $$ >{hanging}; exec sleep 300 ;; esac\n'
    ssh.write_text(ssh.read_text().replace("sent=$(cat)\n", hang))
    return hanging


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_during_the_inspection_leaves_nothing(tmp_path: Path, number: int) -> None:
    inventory = replayed(tmp_path, "echo @done")
    hanging = hang_at(tmp_path, "KR_SECTIONS=")
    command = start(tmp_path, "diagnose", "-i", inventory)
    process = until(lambda: hanging.exists() and hanging.read_text().strip(), "the inspection")
    if number == signal.SIGHUP:  # a closed terminal reaches all processes of the job
        os.killpg(command.pid, number)
    else:
        command.send_signal(number)
    errors = command.communicate(timeout=120)[1]
    assert command.returncode == 128 + number
    assert "kuberevive: interrupted" in errors
    assert os.listdir(tmp_path / "own") == []
    until(lambda: not Path(f"/proc/{process}/cwd").exists(), "the end of ssh", 20)


def test_a_signal_while_logs_are_collected_leaves_only_the_reports(tmp_path: Path) -> None:
    inventory = replayed(tmp_path, "echo @done")
    hanging = hang_at(tmp_path, "KR_ARG_BYTES=")
    ssh = tmp_path / "ssh"
    # One node delivers a log before the others hang.
    log = "echo '@value kubelet H4sIAAAAAAAAAwMAAAAAAAAAAAA='; echo @done; exit"
    ssh.write_text(ssh.read_text().replace("echo $$ >", f"! mkdir {tmp_path}/first || {{ {log}; }}; echo $$ >"))
    command = start(tmp_path, "evidence", "-i", inventory)
    until(lambda: hanging.exists() and list((tmp_path / "own").rglob("kubelet.log")), "the first log")
    command.terminate()
    command.communicate(timeout=120)
    assert [name for name in os.listdir(tmp_path / "own") if "evidence" in name or "ansible" in name] == []


def test_json_has_the_report_and_says_what_could_not_be_written(tmp_path: Path) -> None:
    inventory = replayed(tmp_path, "echo @done")
    (tmp_path / "file").touch()
    unwritable = f"-ekuberevive_report_dir={tmp_path}/file/reports"
    output, messages = start(
        tmp_path, "diagnose", "-i", inventory, "--json", "--save-evidence", unwritable
    ).communicate()
    outcome = json.loads(output)
    assert outcome["state"] == "broken"
    assert outcome["findings"]
    errors = " ".join(outcome["errors"])
    for sentence in ("no report could be written", "the evidence could not be written", "certificates.json could not"):
        assert sentence in errors
        assert sentence in " ".join(messages.split())
