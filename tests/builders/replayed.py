"""Replays captured nodes for ansible-playbook: a fake ssh answers each inspection, with times moved to today."""

from __future__ import annotations

import json
import shlex
from datetime import datetime, timezone
from functools import cache
from pathlib import Path

from builders.authority import Signer
from builders.captured import FIXTURES, answers
from builders.records import Answer, Answers
from builders.wire import sent

__all__ = ["ADDRESSES", "of_today", "replayed"]

ADDRESSES = {"m1": "10.77.1.11", "m2": "10.77.1.12", "m3": "10.77.1.13", "w1": "10.77.1.21"}

_SSH = r"""
case $* in *"/bin/sh -s"*) ;; *) exit 0 ;; esac # raw leaves its input open
sent=$(cat)
for host; do [ ! -f "${0%/*}/nodes/$host.txt" ] || break; done
case $sent in
  *KR_LOCK=* | *"kr_prune() {"*) echo @done ;; # nobody else repairs these nodes, and they keep no backups
  *"/apis/apps/v1/statefulsets?"*) cat "${0%/*}/workloads.txt" ;;
  *"kr_read_lists() {"*) echo @done ;; # no list of pods was captured
  *"kr_is_booting() {"* | *"kr_cgroup_dirs() {"*) echo @done ;; # nothing advances or waits on a captured node
  *"kr_view_rows() ("* | *"kr_silent=' '"* | *"kr_own_request() {"*) echo @done ;; # no views and no experiments
  *"kr_linked_starts() {"*) echo @done ;; # no containers were captured
  *"stops_with /"*) echo "pod 1-a"; echo @done ;; # one application has its directory, and no pod runs
  *"KR_ARG_FINDER="*) printf '@value paths =\n@done\n' ;; # --diff sees only the files below root/
  *"kr_preview_file() {"*) sed "s#^KR_ARG_PATH=#&${0%/*}/root#" <<<"$sent" | sh -s ;;
  *KR_SECTIONS=next_kubelet:*) cat "${0%/*}/next_kubelet.txt" ;;
  *"kr_step() {"*) REPAIR ;;
  *) TZ=UTC printf -v now '%(%FT%T)T.000000Z' -1
    [ -z "$log" ] || echo "$host $(sed -n "/^KR_SECTIONS=/{s/^KR_SECTIONS=//;s/[:0-9']//g;p;q}" <<<"$sent")" >>"$log"
    time=$(date -d "$clock" +%s.%N)
    sed -e "1{/^#/d}" -e "s/\(val\tnode_time\t\).*/\1$time/; s/@NOW@/$now/" "${0%/*}/nodes/$host.txt" ;;
esac
"""
# Nothing has changed since the kubelet started.
_NEXT_KUBELET = """@kuberevive 1
@uid 0
@kubelet yes
next_kubelet|blob\trows.units\tplain\teA==
next_kubelet|blob\ttimes\tplain\tMSAxIC9ldGM=
next_kubelet|end=0
@end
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
    folder: Path,
    repair: str,
    situation: str | Answers = "power-loss",
    *,
    today: bool = True,
    clock: str = "now",
    log: Path | None = None,
) -> Path:
    """The inventory of the cluster in that situation. repair: sh that answers a step; its text is in $sent.

    situation: its name, or the answers themselves. In these, @NOW@ becomes the time of the inspection.
    today: False keeps the captured certificates, for a test that sets the clock back.
    clock: the time on all nodes, as `date -d` takes it.
    log: a file that gets the host and the layers of each inspection.
    """
    head = f"#!/bin/bash\nclock={shlex.quote(clock)} log={shlex.quote(str(log or ''))}"
    (folder / "ssh").write_text(head + _SSH.replace("REPAIR", repair), encoding="utf-8")
    (folder / "ssh").chmod(0o755)
    (folder / "workloads.txt").write_text("@code=200\n" * 50 + "@done\n", encoding="utf-8")  # none was captured
    (folder / "next_kubelet.txt").write_text(sent(_NEXT_KUBELET), encoding="utf-8")
    (folder / "nodes").mkdir(exist_ok=True)
    given = situation if isinstance(situation, tuple) else of_today(situation) if today else _files(situation)
    for answer in given:
        (folder / "nodes" / f"{answer.name}.txt").write_text(sent(answer.text), encoding="utf-8")
    for name, address in ADDRESSES.items():
        (folder / "nodes" / f"{address}.txt").symlink_to(f"{name}.txt")
    groups = {role: {"hosts": {a.name: None for a in given if role in a.groups}} for role in ("masters", "workers")}
    inventory = {"all": {"children": groups, "vars": {"ansible_ssh_executable": str(folder / "ssh")}}}
    (folder / "hosts.json").write_text(json.dumps(inventory), encoding="utf-8")
    return folder / "hosts.json"
