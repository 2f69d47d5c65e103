"""What a reviewer sees of a site's own playbook under --check --diff. Runs real Ansible on recorded nodes."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml
from builders.replayed import replayed

ROOT = Path(__file__).resolve().parents[2]
FSTAB = "//nas/share /mnt cifs user=bob,password=Hunter2 0 0\n/swap.img none swap sw 0 0\n"
CONSENT = "repair.apply=swap_off"
# Notes the step, and changes fstab as swap_off.sh would.
REPAIR = r"""printf '%s\n' "$sent" | sed -n 's/^KR_STEP=//p' >>"${0%/*}/log"
    run=$(printf '%s\n' "$sent" | sed -n 's/^KR_RUN=//p')
    sed -i "s|^/swap|# kuberevive $run: kubelet does not run with swap\n#&|" "${0%/*}/root/etc/fstab"
    printf '@changed\n@did did it\n@done\n'"""


def play(folder: Path, content: dict[str, Any], *arguments: str) -> str:
    """Run a play on m3, which has swap, with the short output of this repository's ansible.cfg."""
    inventory = replayed(folder, REPAIR)
    (folder / "root/etc").mkdir(parents=True)
    (folder / "root/etc/fstab").write_text(FSTAB, encoding="utf-8")
    (folder / "site.yml").write_text(yaml.safe_dump([{"hosts": "m3", "gather_facts": False, **content}]), "utf-8")
    argv = [sys.executable, "-m", "ansible", "playbook", "-i", str(inventory), str(folder / "site.yml"), *arguments]
    env = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    done = subprocess.run(
        argv, cwd=ROOT, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=600
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Hunter2" not in done.stdout + done.stderr
    return done.stdout


def assert_shows_fstab(output: str) -> None:
    lines = output.splitlines()
    assert {"--- before: m3:/etc/fstab", "-/swap.img none swap sw 0 0", "+#/swap.img none swap sw 0 0"} <= set(lines)
    assert " //nas/share /mnt cifs user=blanked,password=blanked 0 0" in lines
    assert "changed=1" in output.partition("PLAY RECAP")[2]


def test_a_role_shows_its_files_and_says_what_it_would_do(tmp_path: Path) -> None:
    content = {"roles": ["kuberevive.cluster.host"], "vars": {"kuberevive_allow": CONSENT}}
    output = play(tmp_path, content, "--check", "--diff")
    assert_shows_fstab(output)
    assert "m3: would disable swap" in output
    assert not (tmp_path / "log").exists()
    assert (tmp_path / "root/etc/fstab").read_text(encoding="utf-8") == FSTAB


def test_a_real_run_shows_the_same_diff_unless_the_task_has_no_log(tmp_path: Path) -> None:
    task = {"kuberevive.cluster.swap_off": {"allow": [CONSENT]}}
    predicted = {**task, "check_mode": True, "no_log": True}
    output = play(tmp_path, {"tasks": [predicted]}, "--diff")
    assert "fstab" not in output
    (tmp_path / "real").mkdir()
    output = play(tmp_path / "real", {"tasks": [task]}, "--diff")
    assert_shows_fstab(output)
    assert "m3: done: disable swap" in output
