"""The quorum is not restored while the inventory lacks an etcd member. Only in the first shard of make test-all."""

from __future__ import annotations

from dataclasses import replace

import yaml

from scenarios.nodes import ask
from scenarios.recovery import is_kept, on_a_lab, repaired
from scenarios.runs import Run, lab, play
from scenarios.shards import is_first_shard_of_all
from scenarios.story import Story

__test__ = is_first_shard_of_all()

_UNTIL_ETCD_LISTENS = "timeout 180 sh -c 'until ss -Hltn | grep -q :2380; do sleep 1; done'"


def refusal(run: Run) -> str:
    return " ".join(each["reason"] for each in run.report["refused"] if each["kind"] == "etcd_quorum_restore")


def test_a_member_that_is_off_and_not_in_the_inventory_may_have_newer_data() -> None:
    story = Story("forgotten-member", "", "legacy")
    allowed = replace(story, allow=("etcd.quorum_restore=m1",))
    with on_a_lab(story) as data:
        whole = story.inventory.read_text(encoding="utf-8")
        hosts = yaml.safe_load(whole)
        forgotten = hosts["all"]["children"]["masters"]["hosts"].pop("m3")["ansible_host"]
        story.inventory.write_text(yaml.safe_dump(hosts), encoding="utf-8")
        named = f"also has a member at https://{forgotten}:2380"
        lab("break", "--name", story.lab, "etcd.quorum_lost", "--on", "m2")
        lab("cut", "--name", story.lab, "m3")
        run = play(allowed, "diagnose", "survivor-running")
        assert named in refusal(run), run.log

        lab("cut", "--name", story.lab, "m1")
        lab("start", "--name", story.lab, "m1")
        ask(story, "m1", _UNTIL_ETCD_LISTENS)
        run = play(allowed, story.playbook, "survivor-restarted", "-e", "kuberevive_settle_seconds=5")
        assert named in refusal(run), run.log
        assert "etcd_quorum_restore" not in [step["kind"] for step in run.report["done"]], run.log

        story.inventory.write_text(whole, encoding="utf-8")
        lab("start", "--name", story.lab, "m3")
        runs, consents = repaired(story)
        assert (runs[-1].rc, is_kept(story, data)) == (0, True), runs[-1].log
        assert not any(each.startswith("etcd.quorum_restore") for each in consents)
