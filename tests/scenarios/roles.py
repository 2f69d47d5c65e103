"""Applies roles alone, each with the play that its README shows."""

from __future__ import annotations

import re
import time

from scenarios.bystanders import watching
from scenarios.nodes import succeeds
from scenarios.runs import lab, play
from scenarios.story import ROOT, Story

__all__ = ["apply_roles", "readme_play"]

# The lab's balancer only uses a restarted API server after its next health check, which may take six seconds.
_BALANCER_SECONDS = 10


def readme_play(role: str) -> str:
    """Return the play below "Use it alone" in the role's README, or "" if there is no such section."""
    readme = (ROOT / "roles" / role / "README.md").read_text(encoding="utf-8")
    found = re.search(r"^## Use it alone\n.*?^```yaml\n(.*?)^```", readme, re.MULTILINE | re.DOTALL)
    return found[1] if found else ""


def _works_soon(story: Story, node: str, script: str) -> bool:
    deadline = time.monotonic() + _BALANCER_SECONDS
    while not (works := succeeds(story, node, script)) and time.monotonic() < deadline:
        time.sleep(1)
    return works


def apply_roles(story: Story) -> None:
    """Inject each role's fault, and check that the role repairs it and is idempotent."""
    for each in story.roles:
        role, node = each["role"], each["at"]
        playbook = story.out / f"{role}.yml"
        playbook.write_text(readme_play(role), encoding="utf-8")
        lab("break", "--name", story.lab, each["fault"], "--on", node)
        assert not succeeds(story, node, each["works"]), f"{each['fault']} has broken nothing"
        with watching(story, playbook, f"{role}-1") as reports:
            first = play(story, playbook, f"{role}-1")
            reports.append(first.report)
        assert (first.rc, first.changed > 0) == (0, True), f"the role {role} has failed or done nothing:\n{first.text}"
        assert _works_soon(story, node, each["works"]), f"the role {role} has not repaired the fault:\n{first.text}"
        second = play(story, playbook, f"{role}-2")
        assert (second.rc, second.changed) == (0, 0), f"the role {role} is not idempotent:\n{second.text}"
