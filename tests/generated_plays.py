"""Writes the playbooks that repair, from the table of phases in plugins/plugin_utils/_repair/phases.py."""

from __future__ import annotations

import textwrap
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import (
    OF_NEXT_BOOT,
    PHASE,
    PLAYBOOKS,
    Playbook,
    Turn,
)

__all__ = ["plays"]

_ROOT = Path(__file__).resolve().parents[1]
_HEAD = "---\n# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.\n"
_NEXT_BOOT = Playbook(
    "Makes what works now last beyond the next boot: repairs what check-reboot.yml finds, and restarts nothing. "
    "Exit code 0: every node would come back; 2: one would not, or that could not be determined.",
    (),
    (("survey_next_boot", "judges each node as it will be after its next boot"),),
)
_NEXT_BOOT_PLAY = f"""\
- name: Repair what the next boot will use
  hosts: >-
    {{{{ {[f"kr_{name}" for name in OF_NEXT_BOOT]} | select('in', groups)
       | map('extract', groups) | flatten | unique }}}}
  gather_facts: false
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: repair_reboot
        rolespec_validate: false
      vars:
        survey_phases: [{", ".join(OF_NEXT_BOOT)}]
"""


def plays() -> dict[Path, str]:
    """Map each generated playbook to its expected content."""
    made = {name: _playbook(book, [_play(turn) for turn in book.turns]) for name, book in PLAYBOOKS.items()}
    made["repair_reboot"] = _playbook(_NEXT_BOOT, [_NEXT_BOOT_PLAY])
    return {_ROOT / "playbooks" / f"{name}.yml": text for name, text in made.items()}


def _playbook(book: Playbook, middle: list[str]) -> str:
    first = _imported("Diagnose every node and plan the repairs", "plan", book)
    return _HEAD + _comment(book.about) + "\n".join([first, *middle, _imported("Verify and report", "verify", book)])


def _imported(title: str, playbook: str, book: Playbook) -> str:
    switches = "".join(f"    {name}: true # {does}\n" for name, does in book.switches)
    variables = f"  vars:\n{switches}" if switches else ""
    return f"- name: {title}\n  ansible.builtin.import_playbook: kuberevive.cluster.{playbook}\n{variables}"


def _play(turn: Turn) -> str:
    phase = PHASE[turn.phase]
    condition = f" if 'kr_{turn.only_with}' in groups else []" if turn.only_with else ""
    lines = [
        f'- name: "{turn.title or phase.title}"',
        f"""  hosts: "{{{{ groups['kr_{turn.hosts or phase.name}'] | default([]){condition} }}}}\"""",
        *(["  serial: 1"] if phase.is_serial else []),
        "  gather_facts: false",
        f"  tags: [{phase.tag or phase.role}]",
        "  tasks:",
        "    - name: Run the due repairs",
        "      ansible.builtin.import_role:",
        f"        name: kuberevive.cluster.{phase.role}",
        *([f"        tasks_from: {phase.tasks_from}"] if phase.tasks_from != "main" else []),
        "        rolespec_validate: false",  # the preflight has validated the variables
    ]
    return _comment(turn.why) + "".join(f"{line}\n" for line in lines)


def _comment(text: str) -> str:
    return "".join(f"# {line}\n" for line in textwrap.wrap(text, 140, break_on_hyphens=False))
