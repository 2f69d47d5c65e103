"""Directories and buckets that are shared, locked, or strict about parts."""

from __future__ import annotations

import errno
import itertools
import os
import random
import re
import threading
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from unittest.mock import Mock

import pytest
from builders.backups import INDEX, Key, stored
from builders.strict_bucket import StrictBucket

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import store
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError, NameTaken
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.backups_text import listing


@pytest.fixture
def server():
    with StrictBucket() as mock:
        threading.Thread(target=mock.serve_forever, args=(0.01,)).start()
        yield mock
        mock.shutdown()


@pytest.fixture
def bucket(server, monkeypatch):
    settings = dict.fromkeys(("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_DEFAULT_REGION"), "test")
    settings |= dict.fromkeys(("AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"), os.devnull)
    for name, value in {**settings, "AWS_EC2_METADATA_DISABLED": "true", "no_proxy": "127.0.0.1"}.items():
        monkeypatch.setenv(name, value)
    return store.located("s3://backups", f"http://127.0.0.1:{server.server_port}")[0]


@pytest.mark.slow
@pytest.mark.parametrize("writes", [(0,), (16 << 20,), (17_000_001, 18_000_002, 5), (1, 34 << 20)])
def test_parts_are_equal_and_have_a_checksum(server, bucket, writes):
    chunks = [random.Random(size).randbytes(size) for size in writes]
    with bucket.writing("file") as sink:
        for chunk in chunks:
            sink.write(chunk)
    assert hash(server.objects["file"]) == hash(b"".join(chunks))


def test_the_write_check_sends_a_part_and_leaves_nothing_to_lock(server, bucket):
    store.check_writable(bucket)
    server.denied = {("PUT", "kuberevive-test")}
    with pytest.raises(BackupError, match="AccessDenied"):
        store.check_writable(bucket)
    assert (server.objects, server.uploads) == ({}, {})


def test_a_locked_backup_keeps_its_receipt_and_does_not_stop_the_removal_of_others(server, bucket, tmp_path):
    key = Key(tmp_path / "key")
    names = [stored(bucket, key, replace(INDEX, made=INDEX.made + timedelta(days=day))) for day in range(3)]
    server.denied = {("DELETE", names[0])}
    removed, versions, locked = store.prune(bucket, store.receipts(bucket))
    assert (removed, "lifecycle rule" in versions, "1 older backup could not" in locked) == (
        "Removed 2 older backups.",
        True,
        True,
    )
    assert [(each.name, each.is_proven) for each in store.receipts(bucket)] == [(names[0], True)]


@pytest.mark.parametrize("kind", ["directory", "no hard links", "honoured", "ignored", "rejected"])
def test_two_backups_of_the_same_second_are_both_kept(server, bucket, tmp_path, monkeypatch, kind):
    server.condition = kind
    place = Directory(str(tmp_path)) if kind in ("directory", "no hard links") else bucket
    if kind == "no hard links":
        monkeypatch.setattr(os, "link", Mock(side_effect=PermissionError))

    def overtaken(sink, index):
        sink.write(b"clone")
        if index == INDEX:
            store.put_backup(place, INDEX, lambda other, _: other.write(b"production"))

    later = store.put_backup(place, INDEX, overtaken)
    found = [(receipt.name, receipt.size, receipt.is_proven) for receipt in store.receipts(place)]
    assert (found, server.uploads) == ([(INDEX.name, len("production"), True), (later.name, len("clone"), True)], {})


@pytest.mark.parametrize("error", [KeyboardInterrupt(), OSError(errno.ENOSPC, "No space left on device")])
@pytest.mark.parametrize(("call", "number"), [("fsync", 0), ("link", 0), ("fsync", 2), ("link", 1)])
def test_an_archive_and_its_receipt_are_stored_together_or_not_at_all(tmp_path, monkeypatch, error, call, number):
    real, calls = getattr(os, call), itertools.count()

    def failing(*args):
        if next(calls) == number:
            monkeypatch.setattr(Path, "rename", Mock(side_effect=error))
            raise error
        return real(*args)

    monkeypatch.setattr(os, call, failing)
    with pytest.raises((KeyboardInterrupt, BackupError)):
        store.put_backup(Directory(str(tmp_path)), INDEX, lambda sink, _: sink.write(b"data"))
    assert not list(tmp_path.iterdir())


def test_the_list_tells_a_cut_archive_and_an_earlier_proof_from_a_proven_one(tmp_path):
    place, key = Directory(str(tmp_path / "backups")), Key(tmp_path / "key")
    proofs = (replace(INDEX.proof, kinds=0), INDEX.proof, INDEX.proof)
    names = [stored(place, key, replace(INDEX, proof=proof)) for proof in proofs]
    os.truncate(tmp_path / "backups" / names[1], 100)
    rows = [line for line in listing(store.receipts(place), "", INDEX.made) if line.endswith(".age")]
    assert [re.split(" {2,}", row)[3] for row in rows] == ["etcd proven", "damaged", "proven"]


@pytest.mark.parametrize("size", [0, 100])
def test_the_list_tells_a_cut_receipt_from_a_missing_one(tmp_path, size):
    place, key = Directory(str(tmp_path / "backups")), Key(tmp_path / "key")
    stored(place, key, INDEX)
    (receipt,) = (tmp_path / "backups").glob("*.json")
    os.truncate(receipt, size)
    assert "receipt unreadable" in listing(store.receipts(place), "", INDEX.made)[-1]
    receipt.unlink()
    assert "no receipt" in listing(store.receipts(place), "", INDEX.made)[-1]


def test_an_object_that_appears_after_the_last_listing_is_not_replaced(server, bucket, monkeypatch):
    server.objects["file"] = b"production"
    monkeypatch.setattr(bucket, "sizes", dict)
    with pytest.raises(NameTaken), bucket.writing("file") as sink:
        sink.write(b"clone")
    assert server.objects == {"file": b"production"}


def test_a_backup_that_another_run_removes_meanwhile_is_left_out(tmp_path, monkeypatch):
    place = Directory(str(tmp_path / "backups"))
    stored(place, Key(tmp_path / "key"))
    before = place.sizes()
    store.prune(place, store.receipts(place))
    monkeypatch.setattr(place, "sizes", Mock(side_effect=[before, {}]))
    assert store.receipts(place) == []
