"""What the command makes of its arguments and of the operator's own configuration."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from configparser import ConfigParser
from pathlib import Path

import pytest
import yaml

from kuberevive import process
from kuberevive.addresses import Login, login
from kuberevive.arguments import read
from kuberevive.commands import COMMANDS, UsageError, named
from kuberevive.environment import SETTINGS, environment
from kuberevive.main import main

ROOT = Path(__file__).resolve().parents[3]


def test_each_playbook_has_a_command_and_those_that_repair_ask() -> None:
    books = {path.stem: path.read_text("utf-8") for path in (ROOT / "playbooks").iterdir() if "_" not in path.stem}
    assert {each.playbook for each in COMMANDS.values()} == set(books)
    repairing = {name for name, text in books.items() if "import_playbook" in text}
    assert {each.playbook for each in COMMANDS.values() if each.repairs} == repairing


def imported(words: str, folder: Path) -> set[str]:
    """Return the parts of the names of all modules that the command loads, in a folder without an inventory."""
    env = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    env["PYTHONPATH"] = f"{ROOT}/src:{ROOT}/collections"
    argv = [sys.executable, "-X", "importtime", "-m", "kuberevive", *words.split()]
    lines = subprocess.run(argv, env=env, cwd=folder, capture_output=True, text=True, check=False).stderr.splitlines()
    assert not any(line.startswith("Traceback") for line in lines)
    modules = {line.rpartition("|")[2].strip() for line in lines if line.startswith("import time:")}
    assert "kuberevive.commands" in modules
    return {part for module in modules for part in module.split(".")}


OF_A_RUN = {"_inspect", "model", "_diagnose", "_repair", "_report", "running"}
OF_ANSIBLE = {"cli", "jinja2", "yaml", "cryptography"}


@pytest.mark.parametrize("words", ["", "--help", "recover --help", "--schema", "diagnos", "rollback --run"])
def test_the_help_loads_neither_ansible_nor_the_code_of_a_run(words: str, tmp_path: Path) -> None:
    assert imported(words, tmp_path) & {"ansible", "dataclasses", *OF_ANSIBLE, *OF_A_RUN} == set()


def test_the_version_loads_only_that_of_ansible(tmp_path: Path, capfd: pytest.CaptureFixture[str]) -> None:
    assert imported("--version", tmp_path) & {*OF_ANSIBLE, *OF_A_RUN} == set()
    assert main(["--version"]) == 0
    version = yaml.safe_load((ROOT / "galaxy.yml").read_text("utf-8"))["version"]
    assert capfd.readouterr().out.startswith(f"kuberevive {version} (ansible-core 2.")


@pytest.mark.slow
@pytest.mark.parametrize("words", ["diagnose --nope", "diagnose -i nowhere.ini"])
def test_an_error_in_the_options_of_ansible_loads_no_code_of_a_run(words: str, tmp_path: Path) -> None:
    assert imported(words, tmp_path) & OF_A_RUN == set()


@pytest.mark.parametrize("word", ["recover", "recover-power-loss.yml", "kuberevive.cluster.recover_power_loss"])
def test_any_name_of_a_playbook(word: str) -> None:
    assert named(word).playbook == "recover-power-loss"


@pytest.mark.parametrize(
    ("address", "user", "host", "port"),
    [
        ("root@192.0.2.11", "root", "192.0.2.11", ""),
        ("192.0.2.11,", "", "192.0.2.11", ""),
        ("ssh://me@example.org@m1.example.org:2222", "me@example.org", "m1.example.org", "2222"),
        ("2001:db8::22", "", "2001:db8::22", ""),
        ("root@[2001:db8::1]:22", "root", "2001:db8::1", "22"),
    ],
)
def test_an_address(address: str, user: str, host: str, port: str) -> None:
    assert login([address]) == Login((host,), user, port)


@pytest.mark.parametrize("address", ["", "root@", "@m1", "m1:0", "m1:65536", "m1:ssh", "a@-x", "m[1:3]", "[m1]", "a b"])
def test_no_address(address: str) -> None:
    with pytest.raises(UsageError, match="is not an address"):
        login([address])


def test_options_of_ansible_are_passed_on_wherever_they_stand() -> None:
    words = [
        "-u",
        "m1",
        "m1",
        "-bvv",
        "--allow",
        "a,b",
        "m2",
        "--ssh-common-args",
        "-o A=b",
        "-e",
        "kuberevive_allow=c",
    ]
    request = read(named("recover"), [*words, "-t", "pki", "--allow=d"])
    assert (request.addresses, request.own.allow) == (["m1", "m2"], ["c", "a", "b", "d"])
    assert sorted(request.words(request.options)) == [
        *("--become", "--extra-vars=kuberevive_allow=c", "--ssh-common-args=-o A=b", "--tags=pki", "--user=m1"),
        *("--verbose", "--verbose"),
    ]


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        ("diagnos m1", "did you mean diagnose?"),
        ("-i x diagnose", "the command comes first"),
        ("diagnose -i /nowhere.ini", "the inventory /nowhere.ini does not exist"),
        ("diagnose m1 -i m2,", "not both"),
        (f"diagnose {__file__}", "is a file"),
        ("diagnose a@m1 b@m2", "the same user and port"),
        ("diagnose root:hunter2@m1", "cannot contain a password"),
        ("recover m1 --alow x", "unrecognized arguments: --alow"),
        ("rollback m1", "--run ID"),
    ],
)
def test_wrong_input(capfd: pytest.CaptureFixture[str], words: str, sentence: str) -> None:
    assert main([*words.split(), "--json"]) == 2
    out, err = capfd.readouterr()
    assert sentence in err
    assert sentence in json.loads(out)["errors"][0]
    assert json.loads(out)["outcome"] == "wrong_input"
    assert "hunter2" not in out + err


def test_the_settings_are_those_of_a_checkout() -> None:
    file = ConfigParser()
    file.read(ROOT / "ansible.cfg")
    ours = {**file["defaults"], **file["ssh_connection"]}
    for key, __, value in SETTINGS:
        assert ours[key].removesuffix(" -o ConnectTimeout=10") == value  # Ansible's default, and -T has to change it


def test_the_operators_own_settings_stay(tmp_path: Path) -> None:
    (tmp_path / "a.cfg").write_text("[defaults]\nforks = 3\n[ssh_connection]\nssh_args = -F mine\n", encoding="utf-8")
    found = environment({"ANSIBLE_STDOUT_CALLBACK": "minimal"}, str(tmp_path / "a.cfg"), False)
    assert not {"ANSIBLE_FORKS", "ANSIBLE_SSH_ARGS"} & set(found)
    assert (found["ANSIBLE_STDOUT_CALLBACK"], found["ANSIBLE_PIPELINING"]) == ("minimal", "True")
    accepting = environment({}, str(tmp_path / "a.cfg"), True)
    assert accepting["ANSIBLE_SSH_ARGS"] == "-o StrictHostKeyChecking=accept-new -F mine"


def test_a_run_outlives_the_reader_of_its_output() -> None:
    reader, writer = os.pipe()
    os.close(reader)
    assert process.run(["sh", "-c", "head -c 300000 /dev/zero && exit 7"], os.environ, writer) == 7
    os.close(writer)


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_reaches_the_run_which_is_waited_for(number: int) -> None:
    child = "trap 'sleep 0.2; echo cleaned; exit 99' INT TERM; echo started; while sleep 0.1; do :; done"
    code = "import os, signal, sys; from kuberevive import process; signal.signal(2, signal.default_int_handler)\n"
    code += "try: process.run(['sh', '-c', sys.argv[1]], os.environ, 1)\n"
    code += "except process.Interrupted as end: sys.exit(end.exit_code)"
    argv = [sys.executable, "-c", code, child]
    with subprocess.Popen(argv, cwd=ROOT / "src", stdout=subprocess.PIPE, start_new_session=True) as command:
        assert command.stdout.readline() == b"started\n"
        command.send_signal(number)
        assert (command.stdout.read(), command.wait()) == (b"cleaned\n", 128 + number)
