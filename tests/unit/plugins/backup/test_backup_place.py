"""The place of a backup on a node lasts as long as its controller, and one backup waits for the other."""

from __future__ import annotations

import multiprocessing
import time
from unittest.mock import Mock

import pytest
from builders.backup_node import BackupNode
from builders.backups import DATA, INDEX, Key, stored
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.action import backup as action
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.store import opened
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.backup.backup_place import kept_place

PLACE = "/var/lib/kuberevive/.backup-run1"
FORK = multiprocessing.get_context("fork")


def soon(condition):
    until = time.monotonic() + 60
    while not condition() and time.monotonic() < until:
        time.sleep(0.05)
    return condition()


def hold(node):
    with kept_place(node, ["m1"]) as place:
        node.pipe("backup_test_restore.sh", {"do": "begin", "place": place})
        node.here(f"{place}/snapshot").touch()
        time.sleep(600)


@pytest.fixture
def controller(tmp_path, shell):
    process = FORK.Process(target=hold, args=(BackupNode(tmp_path, shell=shell),))
    process.start()
    assert soon((tmp_path / "vault/.backup-run1/snapshot").exists)
    yield process
    process.kill()
    process.join()


def test_the_node_cleans_up_after_a_killed_controller(controller, tmp_path):
    controller.kill()
    assert soon(lambda: not list((tmp_path / "vault").iterdir()))


def test_a_second_backup_waits_and_removes_nothing(controller, tmp_path):
    second, was_there = BackupNode(tmp_path, run="run2", edits={"kr_wait 3 ": "kr_wait 0 "}), []

    def waits(layer, text):
        time.sleep(0.3)
        was_there.append((tmp_path / "vault/.backup-run1/snapshot").exists())
        controller.kill()

    second.say = waits
    with kept_place(second, ["m1"]):
        assert ([path.name for path in (tmp_path / "vault").iterdir()], was_there) == ([".backup-run2"], [True])
    assert not list((tmp_path / "vault").iterdir())


def test_the_node_cleans_up_when_the_connection_falls_silent(tmp_path):
    node, seen = BackupNode(tmp_path), []

    def silence():
        seen.append(soon(node.here(f"{PLACE}/keeper").exists))
        seen.append(soon(lambda: not node.here(PLACE).exists()))
        yield b""

    node.pipe("backup_work.sh", {"do": "keep", "place": PLACE}, 2, feed=silence())
    assert seen == [True, True]


def test_a_node_without_room_says_so(tmp_path):
    (tmp_path / "vault").touch()
    node = BackupNode(tmp_path, edits={"kr_wait 3 ": "kr_wait 0 "})
    with pytest.raises(BackupError, match=r"m1: .* free some space first"), kept_place(node, ["m1"]):
        pass


def test_verify_reads_the_snapshot_to_its_end_while_the_place_is_kept(tmp_path, monkeypatch):
    key, place, node = Key(tmp_path / "key"), Directory(str(tmp_path / "backups")), BackupNode(tmp_path)
    name = stored(place, key, data=DATA * 8)  # more than the pipe holds
    node._open, node._cluster, node._task = dict, lambda: captured("current", "healthy"), Mock(check_mode=False)
    monkeypatch.setattr(action, "unpacked", lambda _: opened(place, name, key.path))
    monkeypatch.setattr(action, "stage", lambda _, unpacker, blob, *__: b"".join(unpacker.member(blob)))
    monkeypatch.setattr(action, "proof_of", lambda *_: INDEX.proof)
    monkeypatch.setattr(action, "_tell", list)
    process = FORK.Process(target=action.ActionModule._verify, args=(node,))
    process.start()
    process.join(30)
    code = process.exitcode
    process.kill()
    assert code == 0
