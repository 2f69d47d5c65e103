"""The bundle of make dist repairs the machine that it runs on: the only control plane node of an offline cluster.

Only in make test-all, in its first shard. The commands are those of extras/dist/README.md.
"""

from __future__ import annotations

import json
import subprocess

from scenarios.nodes import ask, forget, succeeds
from scenarios.runs import lab
from scenarios.shards import is_first_shard_of_all
from scenarios.story import ROOT, Story

__test__ = is_first_shard_of_all()

_INVENTORY = "{all: {children: {masters: {hosts: {m1: {ansible_connection: local}}}, workers: {hosts: {}}}}}"
_PLAY = "cd kuberevive-*-py*/ && venv/bin/ansible-playbook -i my.yml kuberevive.cluster.{} </dev/null"


def test_a_control_plane_node_without_a_network_repairs_itself() -> None:
    subprocess.run(["extras/dist/make.sh"], cwd=ROOT, check=True)
    (bundle,) = (ROOT / "build/dist").glob("kuberevive-*-py*.tar.gz")
    story = Story("bundle", "", "current", topology="1+0")
    name = ("--name", story.lab)
    try:
        lab("up", *name, "--masters", "1", "--workers", "0", timeout=3600)
        story.out.mkdir(parents=True, exist_ok=True)
        story.inventory.write_text(lab("inventory", *name), encoding="utf-8")
        data = lab("snapshot-data", *name)
        lab("break", *name, "pki.certs_expired", "--on", "m1")
        forget(story)
        with bundle.open("rb") as archive:
            subprocess.run([ROOT / "lab/lab", "ssh", *name, "m1", "--", "tar -xzf -"], stdin=archive, check=True)
        ask(story, "m1", "ip route replace unreachable default")

        assert not succeeds(
            story, "m1", "cp -r kuberevive-*-py*/ torn && truncate -s0 torn/wheels/kuberevive* && torn/install.sh"
        )
        assert not succeeds(story, "m1", "ls torn/venv")
        ask(
            story,
            "m1",
            f"cd kuberevive-*-py*/ && ./install.sh && echo '{_INVENTORY}' >my.yml && venv/bin/kuberevive-run --help",
        )
        assert "pki.cert_expired" in ask(
            story, "m1", "cd kuberevive-*-py*/ && venv/bin/kuberevive diagnose -i my.yml", rc=2
        )
        ask(story, "m1", _PLAY.format("recover_power_loss"))
        ask(story, "m1", _PLAY.format("recover_power_loss"))
        assert json.loads(ask(story, "m1", "cat kuberevive-*-py*/report.json"))["done"] == []
        assert lab("snapshot-data", *name) == data
    finally:
        lab("down", *name)
