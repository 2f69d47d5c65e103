"""The inventory of a broken cluster, from the address of one of its nodes."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml

from scenarios.nodes import node_address
from scenarios.runs import play
from scenarios.story import Story

pytestmark = pytest.mark.only.with_args(lambda story: story.known_to)


def test_one_address_is_enough(story: Story, tmp_path: Path) -> None:
    login = yaml.safe_load(story.inventory.read_text(encoding="utf-8"))["all"]["vars"]
    path = tmp_path / "made.yml"
    run = play(
        story,
        "make-inventory",
        "inventory",
        *("-e", json.dumps({**login, "kuberevive_inventory": str(path)})),
        inventory=Path(f"{node_address(story, story.known_to)},"),
    )
    assert run.rc == 0, run.text
    children = yaml.safe_load(path.read_text(encoding="utf-8"))["all"]["children"]
    found = {name: host["ansible_host"] for group in children.values() for name, host in group["hosts"].items()}
    workers = set(children["workers"]["hosts"])
    # A worker that only etcd's records tell of has no name there.
    assert set(found.values()) == {node_address(story, name) for name in story.nodes}
    assert set(found) - workers == set(story.masters)
