"""Archives and receipts that the releases have written (tests/fixtures/archives) open whole."""

from __future__ import annotations

import json
import tarfile
from pathlib import Path

import pyrage
import pytest
from builders.backups import INDEX, Key, verified

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.index import as_json, receipt_of

ARCHIVES = Path(__file__).resolve().parents[2] / "fixtures" / "archives"
each_release = pytest.mark.parametrize("release", sorted(path.name for path in ARCHIVES.iterdir() if path.is_dir()))


def values(document, place=()):
    """Return each value of a JSON document with the keys that lead to it."""
    if not isinstance(document, (dict, list)):
        return {(place, document)}
    parts = document.items() if isinstance(document, dict) else enumerate(document)
    return {each for key, part in parts for each in values(part, (*place, key))}


def opened(release, directory):
    """Return the index and the files of a release's archive, after reading the archive to its end."""
    key = Key(directory / "key")
    plain = (ARCHIVES / release / "backup.tar").read_bytes()
    (directory / INDEX.name).write_bytes(pyrage.encrypt(plain, [key.recipient]))
    index, files = verified(Directory(str(directory)), INDEX.name, key)
    return index, files["m1"]


def receipt(release):
    return receipt_of((ARCHIVES / release / "receipt.json").read_bytes())


@each_release
def test_each_file_and_each_value_of_the_index_is_read(release, tmp_path):
    index, files = opened(release, tmp_path)
    with tarfile.open(ARCHIVES / release / "backup.tar") as tar:
        members = {each.name: tar.extractfile(each).read() for each in tar}
    assert values(json.loads(members["index.json"])) <= values(json.loads(as_json(index)))
    assert files == {name.removeprefix("nodes/m1"): data for name, data in members.items() if name.startswith("nodes/")}
    assert files["/etc/kubernetes/ssl/ca.key"] == b"the key"
    assert (index.stamp, index.proof.revision) == ("20260102T030405Z", 900)
    assert index.machines[0].addresses == (("eth0", "192.0.2.11"),)


@each_release
def test_each_value_of_the_receipt_is_read(release):
    written, read = json.loads((ARCHIVES / release / "receipt.json").read_bytes()), receipt(release)
    assert values(written) <= values(json.loads(as_json(read)))
    assert (read.is_proven, read.cluster, read.proof.own) == (True, "c" * 12, 40)


@pytest.mark.parametrize(
    ("release", "lacks", "fingerprints"),
    [
        ("1.1.0", None, ()),
        ("1.2.0", ("/etc/haproxy/large.map, which is larger than 1 MiB",), ("0123456789abcdef",)),
        ("2.0.0", ("/etc/haproxy/large.map, which is larger than 1 MiB",), ("0123456789abcdef",)),
    ],
)
def test_what_a_release_did_not_record_stays_unknown(release, lacks, fingerprints, tmp_path):
    index, _ = opened(release, tmp_path)
    assert (index.machines[0].lacks, receipt(release).fingerprints) == (lacks, fingerprints)
    assert index.proof.kinds == receipt(release).proof.kinds == (60 if release == "2.0.0" else 0)
