"""A script that fails, is late or is cut off proves nothing: not that a thing is whole, missing or dead."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace

import pytest
from builders.captured import captured
from builders.reading import each_failure
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import keys_read, pace_read, sections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.workloads import (
    layers_read,
    silent_read,
)

CLUSTER = captured("current", "healthy")
KNOWN = SimpleNamespace(cluster=CLUSTER, observed=CLUSTER)
IMAGE = "@value id sha256:1\nlayer 1 /layers/1 /blobs/1\n"


def test_the_reads_run_their_scripts_in_one_way():
    files = Path(sections.__file__).parent.rglob("*.py")
    assert [path.name for path in files if ".pipe(" in path.read_text(encoding="utf-8")] == ["sections.py"]


@each_failure
def test_a_master_whose_search_has_failed_may_still_have_the_lost_key(failure, reason):
    assert keys_read._read(Work(failure), KNOWN, ["m1"]) == {}


def test_a_finished_search_without_a_key_is_a_result():
    assert keys_read._read(Work(lambda *asked: "@done\n"), KNOWN, ["m1"]) == {"m1": {}}


def test_a_place_that_was_not_searched_is_noted_beside_the_keys_of_the_others():
    answer = "unsearched /home\nunsearched /srv\n@value key_1 AAAA /root/ca.key\n@done\n"
    found = keys_read._read(Work(lambda *asked: answer), KNOWN, ["m1"])["m1"]
    assert sorted(found.values()) == ["/home, /srv", "/root/ca.key"]


def test_half_a_word_is_no_proof_of_a_hang():
    assert pace_read._read(Work(lambda *asked: "@value kubelet bu"), KNOWN, "w1", ("kubelet",)) == {}


@each_failure
def test_an_image_that_was_not_read_is_neither_whole_nor_missing(failure, reason):
    damage = layers_read._compared(Work(failure), CLUSTER, "w1", "web:1")
    assert damage.is_there
    assert reason in damage.unread


@pytest.mark.parametrize("files", [(), ("bin/web",)])
def test_a_comparison_that_ends_early_keeps_the_damage_and_proves_no_health(files):
    answer = IMAGE + "".join(f"differs 1 {name}\n" for name in files) + "compared 1\n@late made no progress\n"
    damage = layers_read._compared(Work(lambda *asked: answer), CLUSTER, "w1", "web:1")
    assert [name for part in damage.parts for name in part.files] == list(files)
    assert damage.unread == "made no progress"


@pytest.mark.parametrize(("end", "source"), [("@done\n", "m1"), ("@late made no progress\n", "")])
def test_the_blob_of_a_peer_is_only_whole_if_the_peer_has_finished(monkeypatch, end, source):
    monkeypatch.setattr(layers_read, "layer_donors", lambda *asked: ["m1"])
    answers = {"w1": IMAGE + "damaged /blobs/1\n@done\n", "m1": IMAGE + end}
    damage = layers_read._compared(Work(lambda script, args, host: answers[host]), CLUSTER, "w1", "web:1")
    assert [part.host for part in damage.parts] == [source]


@pytest.mark.parametrize(
    ("answers", "count"),
    [
        ({"m1": "@done\n", "w1": "ip 10.0.0.9 answers\n@late made no progress\n"}, 1),
        ({"m1": "@rc 1\n", "w1": "ip 10.0.0.9 answers\n"}, 1),
        ({"m1": "@done\n", "w1": "@rc 1\n"}, 0),
        ({"m1": "@rc 1\n", "w1": "arp 10.0.0.9 answers\n"}, None),
    ],
)
def test_a_sign_of_life_counts_even_in_an_unfinished_answer(answers, count):
    signs = silent_read._signs(Work(lambda script, args, host: answers[host]), ["m1", "w1"], ("10.0.0.9",))
    assert (None if signs is None else len(signs)) == count
