"""Replays captured nodes for ansible-playbook: a fake ssh answers each inspection, with times moved to today."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from datetime import datetime, timezone
from functools import cache
from pathlib import Path

from builders.authority import Signer
from builders.captured import FIXTURES, answers
from builders.records import Answer, Answers
from builders.wire import sent

__all__ = ["ADDRESSES", "of_today", "replayed"]

ADDRESSES = {"m1": "10.77.1.11", "m2": "10.77.1.12", "m3": "10.77.1.13", "w1": "10.77.1.21"}

_SSH = r"""#!/bin/bash
case $* in *"/bin/sh -s"*) ;; *) exit 0 ;; esac # raw leaves its input open
sent=$(cat)
for host; do [ ! -f "${0%/*}/nodes/$host.txt" ] || break; done
case $sent in
  *KR_LOCK=* | *"kr_prune() {"*) echo @done ;; # nobody else repairs these nodes, and they keep no backups
  *"kr_read_lists() {"*) echo @done ;; # no list of pods was captured
  *"kr_is_booting() {"*) echo @done ;; # nothing advances on a captured node
  *"kr_step() {"*) REPAIR ;;
  *) sed -e 1d -e "s/\(val\tnode_time\t\).*/\1$(date +%s.%N)/" "${0%/*}/nodes/$host.txt" ;;
esac
"""


def _files(situation: str) -> Answers:
    return tuple(
        Answer(name, groups, at, (FIXTURES / "current" / situation / f"{name}.txt").read_text(encoding="utf-8"))
        for name, groups, at, __ in answers("current", situation)
    )


@cache
def of_today(situation: str) -> Answers:
    """The captured files, with certificates that have as much time left today as they had then."""
    given = _files(situation)
    return Signer(later=datetime.now(timezone.utc) - given[-1].at).signed(given)


def replayed(
    folder: Path, repair: str, situation: str = "power-loss", workers: Sequence[str] = ("w1",), *, today: bool = True
) -> Path:
    """The inventory of the cluster in that situation. repair: sh that answers a step; its text is in $sent.

    workers: names of any number that answer as the captured one does.
    today: False keeps the captured certificates, for a test that sets the clock back.
    """
    (folder / "ssh").write_text(_SSH.replace("REPAIR", repair), encoding="utf-8")
    (folder / "ssh").chmod(0o755)
    (folder / "nodes").mkdir(exist_ok=True)
    for answer in of_today(situation) if today else _files(situation):
        text = sent(answer.text)
        for name in workers if answer.name == "w1" else (answer.name,):
            own = text if name == answer.name else re.sub(r"\bw1\b", name, text)
            (folder / "nodes" / f"{name}.txt").write_text(own, encoding="utf-8")
    for name, address in ADDRESSES.items():
        (folder / "nodes" / f"{address}.txt").symlink_to(f"{name}.txt")
    groups = {"masters": {"hosts": dict.fromkeys(("m1", "m2", "m3"))}, "workers": {"hosts": dict.fromkeys(workers)}}
    inventory = {"all": {"children": groups, "vars": {"ansible_ssh_executable": str(folder / "ssh")}}}
    (folder / "hosts.json").write_text(json.dumps(inventory), encoding="utf-8")
    return folder / "hosts.json"
