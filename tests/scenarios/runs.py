"""Runs a playbook as an operator does: in the checkout, with its ansible.cfg, and keeps all it said."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from builders.report_schema import checked_report

from scenarios.backups import backup_settings, backup_time
from scenarios.nodes import node_address
from scenarios.story import ROOT, Story

__all__ = ["LIMIT", "Run", "command", "ends_backoff", "environment", "lab", "lab_up", "play", "recap", "report_of"]

LIMIT = 1500  # seconds for one run; every wait inside has its own, shorter limit
_RECAP = re.compile(r"^(\S+)\s+: (ok=\d+.*)$", re.MULTILINE)
_RESTARTS = ("kubelet_backoff_reset", "controller_restart")
_TALKATIVE = ("-vvvvv", "--diff")


@dataclass(frozen=True)
class Run:
    """One run of ansible-playbook."""

    rc: int
    text: str
    log: Path
    report: dict[str, Any]

    @property
    def changed(self) -> int:
        """Changed tasks over all hosts."""
        return sum(counts.get("changed", 0) for counts in recap(self.text).values())

    @property
    def findings(self) -> frozenset[tuple[str, str]]:
        """(code, host) of everything that is wrong in the run's last diagnosis."""
        return frozenset((f["code"], f["host"]) for f in self.report.get("findings", []))

    def steps(self, state: str) -> list[tuple[str, str]]:
        """(kind, host) of the steps that ended so, in order, without the restarts that have ended a back-off."""
        done = self.report.get("done", [])
        return [(s["kind"], s["host"]) for s in done if s["state"] == state and not ends_backoff(s)]

    @property
    def planned(self) -> list[tuple[str, str]]:
        """(kind, host) of the plan in the last diagnosis."""
        return [(s["kind"], s["host"]) for s in self.report.get("steps", [])]


def ends_backoff(step: dict[str, Any]) -> bool:
    """Tell whether a wait has made this step for no finding. Whether it is needed depends on the moment."""
    return step["state"] == "done" and not step["codes"] and step["kind"] in _RESTARTS


def recap(text: str) -> dict[str, dict[str, int]]:
    """Host -> its counts in the last PLAY RECAP."""
    tail = text.rpartition("PLAY RECAP")[2]
    return {
        host: {key: int(value) for key, _, value in (part.partition("=") for part in counts.split())}
        for host, counts in _RECAP.findall(tail)
    }


def play(
    story: Story,
    playbook: str | Path,
    name: str,
    *arguments: str,
    inventory: Path | None = None,
    debug: bool = False,
    env: dict[str, str] | None = None,
) -> Run:
    """Run a playbook against the scenario's lab; output and report stay in tests/output/<scenario>/<name>*."""
    folder = story.out / name
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "report.json").unlink(missing_ok=True)
    log = folder / "output.txt"
    with log.open("wb") as output:  # readable meanwhile, and if the run hangs
        done = subprocess.run(
            command(story, playbook, folder, *arguments, inventory=inventory, debug=debug),
            cwd=ROOT,
            env={**environment(debug), **(env or {})},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            timeout=LIMIT * 2 if story.vm else LIMIT,  # an emulated node needs half a minute for each inspection
            check=False,
        )
    report = folder / "report.json"
    data = checked_report(report) if report.exists() else {}
    return Run(done.returncode, log.read_text(encoding="utf-8", errors="replace"), log, data)


def report_of(story: Story, name: str) -> dict[str, Any]:
    """What the run of that name has left as report.json."""
    return checked_report(story.out / name / "report.json")


def command(
    story: Story,
    playbook: str | Path,
    folder: Path,
    *arguments: str,
    inventory: Path | None = None,
    debug: bool = False,
) -> list[str]:
    """What the operator types; the report goes into the folder."""
    addresses = {name: node_address(story, name) for name in story.moved}
    allow = [name.format_map({**addresses, "backup": backup_time(story)}) for name in story.allow]
    settings = {
        "kuberevive_report_dir": str(folder),
        "kuberevive_allow": [each for each in allow if each != "backup.restore="],
    }
    if story.layout in ("shop", "site"):  # for a fence command: "{{ lab_power }} {{ inventory_hostname }}"
        settings["lab_power"] = shlex.join([str(ROOT / "lab/lab"), "power", "--name", story.lab])
    if story.vm:  # emulation makes a node tens of times slower
        settings["kuberevive_time_factor"] = "3"
    settings |= {**backup_settings(story), **story.settings}
    argv = [str(ROOT / ".venv/bin/ansible-playbook"), "-i", str(inventory or story.inventory)]
    file = str(playbook) if isinstance(playbook, Path) else f"playbooks/{playbook}.yml"
    return [*argv, file, "-e", json.dumps(settings), *(_TALKATIVE if debug else ()), *arguments]


def environment(debug: bool = False) -> dict[str, str]:
    """The operator's: nothing of Molecule's own settings; a pattern without hosts must not pass for success.

    But for Ansible's own output: what changed is read from its recap.
    """
    kept = {key: value for key, value in os.environ.items() if not key.startswith(("ANSIBLE_", "MOLECULE_"))}
    kept.update(ANSIBLE_HOST_PATTERN_MISMATCH="error", ANSIBLE_NOCOLOR="1", LC_ALL="C.UTF-8")
    kept["ANSIBLE_STDOUT_CALLBACK"] = "ansible.builtin.default"
    if debug:
        kept["ANSIBLE_DEBUG"] = "1"
    return kept


def lab(*arguments: str, timeout: float = 900, accepted: tuple[int, ...] = (0,)) -> str:
    """One command of the lab's; its answer. accepted: the exit codes that are no error."""
    argv = [str(ROOT / "lab/lab"), *arguments]
    done = subprocess.run(argv, capture_output=True, text=True, errors="replace", timeout=timeout, check=False)
    if done.returncode not in accepted:
        raise RuntimeError(f"lab {' '.join(arguments)}: rc {done.returncode}\n{done.stdout}{done.stderr}")
    return done.stdout


def lab_up(story: Story, name: str = "") -> None:
    """A healthy cluster of its kind. name: of the lab, if it is not the story's."""
    masters, workers = story.topology.split("+")
    kind = [
        "--profile",
        story.profile,
        "--control-plane",
        story.control_plane,
        "--masters",
        masters,
        "--workers",
        workers,
    ]
    secrets = ["--encryption", story.encryption] if story.encryption else []
    machines = ["--vm", *story.vm] if story.vm else []
    lab("up", "--name", name or story.lab, *kind, *secrets, *machines, "--layout", story.layout, timeout=3600)
