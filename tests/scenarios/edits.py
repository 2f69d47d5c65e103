"""Makes plausible wrong edits, each on a new 1+1 cluster, and checks that the edit is named and taken back.

    PYTHONPATH=lab:tests .venv/bin/python -m scenarios.edits [--seed N] [--labs N] [NUMBER …]

The cluster is new each time, so that no backup of an earlier repair helps. Whether it works is decided without the
product. Prints a row for each edit, and the totals; docs/development/testing.md explains them.
"""

from __future__ import annotations

import random
import re
import shlex
from typing import Any

from scenarios.nodes import ask, succeeds
from scenarios.recovery import is_kept, on_a_lab, repaired
from scenarios.runs import play
from scenarios.seeded import Outcome, main
from scenarios.slips import TARGETS, Edit, Target, edited
from scenarios.story import Story

__all__ = ["COUNT", "outcome_of"]

COUNT = 40
# The kubelet reads manifests every 20 seconds, and a pod has 30 to end. If it never ends, the edit has not replaced it.
_REPLACED = 'for n in $(seq 55); do kill -0 "$old" 2>/dev/null || break; sleep 1; done'
# A new pod of a Deployment needs all six components.
_WORKS = """
k='kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=5s -n default'
end=$(($(date +%s) + {seconds}))
while [ "$(date +%s)" -lt "$end" ]; do
  $k get deployment {name} || echo '{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{
    selector: {{matchLabels: {{app: {name}}}}}, template: {{metadata: {{labels: {{app: {name}}}}}, spec: {{
    nodeSelector: {{kubernetes.io/hostname: {node}}}, tolerations: [{{operator: Exists}}],
    containers: [{{name: web, image: "registry.k8s.io/kuberevive/web:1"}}]}}}}}}}}' | sed '1i ---' | $k create -f -
  $k wait --for=condition=Available deployment/{name} --timeout=10s && exit
  sleep 2
done
exit 1
"""


def outcome_of(seed: int, number: int) -> Outcome:
    """Play one edit on a new cluster."""
    chance = random.Random(f"{seed}/{number}")
    target = TARGETS[number % len(TARGETS)]
    node = chance.choice(target.nodes)
    story = Story(f"edit-{seed}-{number}", "", "v1.34", topology="1+1")
    with on_a_lab(story) as data:
        edit = edited(target, ask(story, node, f"cat {target.path}"), chance)
        _make(story, node, target, edit)
        known = (number, f"{target.path} on {node}", edit.how)
        if _works(story, node, "after-the-edit", 60):
            return Outcome(*known, is_broken=False)
        seen = play(story, "diagnose", "diagnosis")
        first = next(iter(seen.report["findings"]), None)
        runs, __ = repaired(story)
        return Outcome(
            *known,
            is_broken=True,
            first=f"{first['code']} on {first['host']}: {first['summary']}" if first else "no finding",
            is_called_healthy=seen.rc == 0,
            is_named=bool(first and first["host"] == node and _names(first, target, edit)),
            is_repaired=not runs[-1].rc and _works(story, node, "after-the-repair", 90) and bool(is_kept(story, data)),
        )


def _make(story: Story, node: str, target: Target, edit: Edit) -> None:
    """In place, without a copy, and with the restart that makes it take effect."""
    write = f"printf %s {shlex.quote(edit.text)} >{target.path}"
    if "/manifests/" in target.path:
        ask(story, node, f"old=$(pgrep -x {target.component[:15]}) && {write} && {_REPLACED}")
    else:
        ask(story, node, f"{write} && systemctl daemon-reload")
        ask(story, node, f"timeout 30 systemctl restart {target.component}", rc=None)


def _works(story: Story, node: str, name: str, seconds: int) -> bool:
    return succeeds(story, "m1", _WORKS.format(node=node, name=name, seconds=seconds))


def _names(finding: dict[str, Any], target: Target, edit: Edit) -> bool:
    said = " ".join((finding["summary"], *finding["evidence"]))
    file = target.path.rpartition("/")[2]
    is_manifest = "/manifests/" in target.path and target.component in said and "manifest" in said
    lines = map(int, re.findall(rf"(?:\blines? |{re.escape(file)}:)(\d+)", said))
    # A key such as "name" is also a word of any sentence: it counts only where it is written as a key.
    keys = (
        rf"--{k}\b|\b{k}(:| ?=)|[`'\".]{k}[`'\"]" if k.isalpha() and k.islower() else re.escape(k) for k in edit.keys
    )
    has_key = any(re.search(key, said) for key in keys)
    return (file in said or is_manifest) and (has_key or not set(lines).isdisjoint(edit.lines))


if __name__ == "__main__":
    main(outcome_of, COUNT, __doc__)
