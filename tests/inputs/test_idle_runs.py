"""What a recovery costs that changes nothing, counted in inspections and tasks on replayed nodes."""

from __future__ import annotations

import json
import re
from collections import Counter
from pathlib import Path

from bench.pretended import fleet
from builders.ansible_playbook import ansible_playbook
from builders.replayed import replayed

WORKER = "n0000"
ONCE = {"m1": 1, "m2": 1, "m3": 1, WORKER: 1}


def play(folder: Path, playbook: str, *options: str, **variables_of_worker: str):
    """Return the run, its report, and how often each host was inspected."""
    log = folder / "inspected"
    inventory = replayed(folder, "echo @done", fleet(4), log=log)
    hosts = json.loads(inventory.read_text(encoding="utf-8"))
    hosts["all"]["children"]["workers"]["hosts"][WORKER] = variables_of_worker
    inventory.write_text(json.dumps(hosts), encoding="utf-8")
    # On a busy machine, an inspection would be too old to be used again.
    settings = json.dumps({"kuberevive_report_dir": str(folder), "survey_max_age": 600})
    done = ansible_playbook("-i", str(inventory), "-e", settings, f"playbooks/{playbook}.yml", *options)
    assert (folder / "report.json").exists(), done.stdout + done.stderr
    report = json.loads((folder / "report.json").read_text(encoding="utf-8"))
    probes = (line.split() for line in log.read_text(encoding="utf-8").splitlines())
    return done, report, Counter(host for host, *sections in probes if "host" in sections)


def test_a_preview_of_a_healthy_cluster_costs_each_further_host_one_task(tmp_path):
    done, report, inspected = play(tmp_path, "recover_power_loss", "--check")
    assert (done.returncode, report["state"], inspected) == (0, "healthy", ONCE), done.stdout
    recap = re.findall(r"^(\w+) +: ok=(\d+).*skipped=(\d+)", done.stdout, re.MULTILINE)
    tasks = {host: int(ok) + int(skipped) for host, ok, skipped in recap}
    assert (tasks["m2"], tasks["m3"], tasks[WORKER]) == (1, 1, 1)


def test_a_run_that_can_repair_nothing_asks_each_host_once(tmp_path):
    off = tmp_path / "off"
    off.write_text('#!/bin/sh\ngrep -c ^KR_SECTIONS= >>"$0.log"; echo "No route to host" >&2; exit 255\n', "utf-8")
    off.chmod(0o755)
    done, report, inspected = play(tmp_path, "recover_power_loss", ansible_ssh_executable=str(off))
    assert (done.returncode, report["done"]) == (2, []), done.stdout
    assert "host.unreachable" in {finding["code"] for finding in report["findings"]}
    assert "Start the test pods" in done.stdout
    inspected[WORKER] = sum(map(int, (tmp_path / "off.log").read_text(encoding="utf-8").split()))
    assert inspected == ONCE


def test_a_verdict_without_a_plan_inspects_all_hosts_although_one_has_a_wrong_variable(tmp_path):
    done, report, inspected = play(tmp_path, "verify", "--check", kuberevive_pki_dir="{{ misspelt }}")
    assert (done.returncode, inspected) == (2, {"m1": 1, "m2": 1, "m3": 1}), done.stdout
    assert [node["name"] for node in report["nodes"] if not node["reachable"]] == [WORKER]
    assert "'misspelt' is undefined" in json.dumps(report["findings"])
