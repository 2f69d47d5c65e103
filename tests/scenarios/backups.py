"""The backup of a scenario: its key, its place and its time."""

from __future__ import annotations

import subprocess
from pathlib import Path

from scenarios.story import Story

__all__ = ["RUNNING", "archives", "backup_settings", "backup_time", "make_key"]

# Process and start time of each container of the lab's workload.
RUNNING = "for pid in $(pgrep -x web); do cut -d' ' -f1,22 /proc/$pid/stat; done"


def make_key(story: Story) -> None:
    """As the manual says."""
    subprocess.run(["age-keygen", "-o", story.out / "backup.key"], check=True, capture_output=True)
    (story.out / "backup.pub").write_bytes(subprocess.check_output(["age-keygen", "-y", story.out / "backup.key"]))


def archives(story: Story) -> list[Path]:
    """The oldest first."""
    return sorted((story.out / "backups").glob("*.tar.age"))


def backup_time(story: Story) -> str:
    """Of the first one, as the consent has it; empty: there is none yet."""
    return next((path.name.removesuffix(".tar.age").rpartition("-")[2] for path in archives(story)), "")


def backup_settings(story: Story) -> dict[str, str]:
    """The key is only given once there is a backup: making one needs none."""
    if story.backup is None:
        return {}
    place = {
        "kuberevive_backup": str(story.out / "backups"),
        "kuberevive_backup_recipients": str(story.out / "backup.pub"),
    }
    return {**place, **({"kuberevive_backup_key": str(story.out / "backup.key")} if archives(story) else {})}
