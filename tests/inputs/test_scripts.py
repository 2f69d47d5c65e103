"""What docs/scripts.md promises: argument lists that exec can run, and an outcome for every end of the command."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from builders.records import each
from builders.replayed import of_today, replayed

ROOT = Path(__file__).resolve().parents[2]
SWAP_OFF = "repair.apply=swap_off"


@pytest.fixture
def run(tmp_path):
    """Run an argument list as a script would, with neither kuberevive nor ansible-playbook on the PATH."""
    command = tmp_path / "not on the path" / "kuberevive"
    command.parent.mkdir()
    command.write_text(f"#!{sys.executable}\nimport sys\nfrom kuberevive.main import main\nsys.exit(main())\n")
    command.chmod(0o755)
    env = {"PATH": "/usr/bin:/bin", "HOME": str(tmp_path), "PWD": str(tmp_path), "LC_ALL": "C.UTF-8"}
    env["PYTHONPATH"] = f"{ROOT}/src:{ROOT}/collections"

    def running(*argv, **more):
        return subprocess.run(argv, cwd=tmp_path, env=env | more, input="", capture_output=True, text=True, check=False)

    running.command = str(command)
    return running


def answer_of(done):
    answer = json.loads(done.stdout)
    assert answer["exit_code"] == done.returncode
    return answer


def with_swap_after_a_boot(folder):
    """Return the inventory of healthy nodes, one of which has swap in its fstab. That repair needs a consent."""
    answers = each(of_today("healthy"), lambda answer: answer.with_values("host", fstab_swap="/swap.img"), "m3")
    return replayed(folder, "echo @done", answers)


def swap_steps(report):
    return [step for step in report["done"] if step["kind"] == "swap_off"]


@pytest.mark.slow
def test_the_example_of_the_manual_makes_its_one_repair_with_a_bound_consent(run, tmp_path):
    hosts = with_swap_after_a_boot(tmp_path)
    example = re.search(r"```python\n(.*?)```", (ROOT / "docs/scripts.md").read_text(), re.DOTALL)[1]
    example = example.replace('"kuberevive"', repr(run.command)).replace('"hosts.ini"', repr(hosts.name))
    # A preview ends sooner than a recovery of recorded nodes, which never heal.
    done = run(sys.executable, "-c", example.replace('choice["argv"]', '[*choice["argv"], "--check"]'))
    assert done.stdout == "repair_pending\n", done.stderr
    (step,) = swap_steps(json.loads((tmp_path / "report.json").read_text()))
    assert (step["consent"], step["given_consent"]) == ("", SWAP_OFF)
    assert step["given_bound_consent"].startswith(f"{SWAP_OFF}@m3:")


@pytest.mark.release
def test_the_argument_list_of_a_playbook_runs_as_it_is(run, tmp_path):
    hosts = with_swap_after_a_boot(tmp_path).rename(tmp_path / "it's $(my) hosts.json")
    reports = tmp_path / "my reports"
    variables = json.dumps({"kuberevive_report_dir": str(reports)})
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    run(program, "-i", str(hosts), "kuberevive.cluster.diagnose", "-e", variables)
    (refusal,) = json.loads((reports / "report.json").read_text())["refused"]
    (choice,) = (choice for choice in refusal["choices"] if choice["is_proposed"])
    done = run(*choice["argv"], "--check")
    (step,) = swap_steps(json.loads((reports / "report.json").read_text()))
    assert step["given_bound_consent"] == refusal["bound_consent"] != SWAP_OFF, done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    "words",
    [
        "diagnose -e kuberevive_time_factor=soon",
        pytest.param("recover --allow etcd.everything", marks=pytest.mark.release),
        "diagnose -e @missing.yml",
        pytest.param("diagnose --limit nobody", marks=pytest.mark.release),
        pytest.param("rollback --run 20260102T030405Z-1f2e3d4c", marks=pytest.mark.release),
        pytest.param("shutdown --within soon --yes", marks=pytest.mark.release),
    ],
)
def test_wrong_input_is_no_broken_cluster(run, tmp_path, words):
    hosts = replayed(tmp_path, "echo @done", "healthy")
    answer = answer_of(run(run.command, *words.split(), "-i", str(hosts), "--json"))
    assert (answer["outcome"], bool(answer["exit_code"]), bool(answer["errors"])) == ("wrong_input", True, True)


@pytest.mark.release
@pytest.mark.parametrize("subcommand", ["diagnose", "certificate-report"])
def test_a_login_that_fails_everywhere_proves_nothing(run, tmp_path, subcommand):
    hosts = replayed(tmp_path, "echo @done", "healthy")
    (tmp_path / "ssh").write_text("#!/bin/sh\necho 'root@m1: Permission denied (publickey).' >&2\nexit 255\n")
    answer = answer_of(run(run.command, subcommand, "-i", str(hosts), "--json"))
    assert (answer["outcome"], answer["exit_code"]) == ("unproven", 2)
