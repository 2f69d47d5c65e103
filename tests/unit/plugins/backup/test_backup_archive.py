"""An archive is whole or is refused in one sentence, and a failed write leaves nothing."""

from __future__ import annotations

import io
import json
import random
import subprocess
import tarfile
import tracemalloc
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from itertools import islice
from pathlib import Path

import pyrage
import pytest
from builders.backups import CONTENTS, DATA, INDEX, Key, entry, stored, verified

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import keys, store
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.archive import packing
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.choice import chosen
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.backups import Traits
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Entry, Proof


@pytest.fixture
def key(tmp_path):
    return Key(tmp_path / "key")


@pytest.fixture
def place(tmp_path):
    return Directory(str(tmp_path / "my backups"))


def repacked(place, key, change):
    """Forge an archive, as anyone with the public key can. change gets [name, content] pairs, the index parsed."""
    path = Path(place.location, stored(place, key))
    with tarfile.open(fileobj=io.BytesIO(pyrage.decrypt(path.read_bytes(), [key.identity]))) as tar:
        members = [[each.name, tar.extractfile(each).read()] for each in tar]
    members[0][1] = json.loads(members[0][1])
    change(members)
    plain = io.BytesIO()
    with tarfile.open(fileobj=plain, mode="w") as tar:
        for name, content in members:
            data = content if isinstance(content, bytes) else json.dumps(content).encode()
            info = tarfile.TarInfo(name)
            info.size = len(data)
            tar.addfile(info, io.BytesIO(data))
    path.write_bytes(pyrage.encrypt(plain.getvalue(), [key.recipient]))
    return path.name


def test_what_was_stored_comes_back_and_is_its_owners_alone(place, key):
    name = stored(place, key)
    assert verified(place, name, key) == (INDEX, CONTENTS)
    assert INDEX.machines[0].file("/etc/kubernetes/pki/ca.key").path == "/etc/kubernetes/ssl/ca.key"
    folder = Path(place.location)
    assert {each.stat().st_mode & 0o077 for each in (folder, *folder.iterdir())} == {0}
    assert all(b"the key" not in each.read_bytes() for each in folder.iterdir())


@pytest.mark.needs("age")
def test_age_and_tar_open_it(place, key, tmp_path):
    plain = subprocess.check_output(["age", "-d", "-i", key.path, Path(place.location, stored(place, key))])
    subprocess.run(["tar", "-xf", "-", "-C", tmp_path], input=plain, check=True)
    assert (tmp_path / "etcd/snapshot.db").read_bytes() == DATA
    assert (tmp_path / "nodes/m1/etc/kubernetes/ssl/ca.key").read_bytes() == b"the key"


def test_every_cut_and_every_changed_byte_is_noticed(place, key):
    path = Path(place.location, stored(place, key))
    whole, chance = path.read_bytes(), random.Random(58)
    ends = [
        whole.index(b"\n", whole.index(b"---")) + 17 + number * 65552 for number in range(5)
    ]  # of the blocks of age
    damaged = [whole[:at] for at in (0, len(whole) - 1, *ends, *chance.sample(range(len(whole)), 15))] + [whole + b"x"]
    damaged += [whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :] for at in chance.sample(range(len(whole)), 15)]
    for data in damaged:
        path.write_bytes(data)
        with pytest.raises(BackupError, match="is cut off"):
            verified(place, path.name, key)


def test_a_wrong_key_is_called_so(place, key, tmp_path):
    with pytest.raises(BackupError, match="was not encrypted for this key"):
        verified(place, stored(place, key), Key(tmp_path / "other"))


def _with_entry(**fields):
    return lambda members: members[0][1]["machines"][0]["entries"].append(fields)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda members: members[0][1].update(format=2, machines="other"), "has format 2.*use a newer version"),
        (lambda members: members[0][1].update(machines=[{"name": 7}]), "its index cannot be read"),
        (lambda members: members[0][1].update(made="2026-01-02"), "its index cannot be read"),
        (lambda members: members.pop(0), "does not begin with index.json"),
        (lambda members: members.pop(), "lacks etcd/snapshot.db"),
        (lambda members: members.append(["../../etc/passwd", b"x"]), "leaves its directory"),
        (lambda members: members.append(list(members[-1])), "not as in its index"),
        (lambda members: members[1].__setitem__(1, b"the kez"), "does not match its checksum"),
        (_with_entry(path="/etc/kubernetes/../../root/x"), "leaves its directory"),
        (_with_entry(path="etc/x"), "leaves its directory"),
        (_with_entry(path="/etc/a\nfile|600"), "leaves its directory"),
        (_with_entry(path="/etc/kubernetes/pki/x"), "leaves its directory"),
        (_with_entry(path="/etc/x", kind="link", target="../root/.ssh"), "leaves its directory"),
        (_with_entry(path="/etc/x", mode="4755"), "is not valid"),
        (_with_entry(path="/etc/x", owner="--reference=/x:y"), "is not valid"),
        (lambda members: members[0][1]["machines"][0].update(units=["a; reboot"]), "is not valid"),
    ],
)
def test_an_archive_that_was_put_together_wrongly_is_refused(place, key, change, words):
    with pytest.raises(BackupError, match=words):
        verified(place, repacked(place, key, change), key)


@pytest.mark.parametrize("chunks_read", [0, 1, 2])
def test_a_member_that_was_only_begun_is_verified_with_the_rest(place, key, chunks_read):
    name = repacked(place, key, lambda members: members[-1].__setitem__(1, DATA[::-1]))
    with store.opened(place, name, key.path) as unpacker:
        chunks = unpacker.member(INDEX.snapshot)
        with suppress(BackupError):  # even if its reader has ignored the error
            list(islice(chunks, chunks_read))
        with pytest.raises(BackupError, match=r"etcd/snapshot\.db"):
            unpacker.verify()


def test_fields_of_a_later_release_are_ignored(place, key):
    assert verified(place, repacked(place, key, lambda members: members[0][1].update(later=[1])), key)[0] == INDEX


@pytest.mark.parametrize("data", [DATA[:-1], DATA[::-1]], ids=["cut", "changed"])
def test_a_snapshot_that_arrives_damaged_leaves_no_file(place, key, data):
    earlier = stored(place, key, replace(INDEX, made=INDEX.made - timedelta(days=1)))
    before = place.sizes()
    with (
        pytest.raises(BackupError, match="cut off or changed"),
        place.writing(INDEX.name) as sink,
        packing(sink, [key.recipient], INDEX, CONTENTS) as packer,
    ):
        packer.add(INDEX.snapshot, [data])
    assert (place.sizes(), [each.name for each in store.receipts(place)]) == (before, [earlier])


def test_a_full_disk_is_named_and_loses_nothing(tmp_path, key):
    disk = tmp_path / "disk"
    disk.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "none", disk], check=True)
    try:
        place = Directory(str(disk))
        stored(place, key)
        before = place.sizes()
        with pytest.raises(BackupError, match=r"could not be written to \(No space left on device\)"):
            stored(place, key, replace(INDEX, made=INDEX.made + timedelta(days=1)), DATA * 40)
        assert place.sizes() == before
    finally:
        subprocess.run(["umount", disk], check=True)


def test_a_large_snapshot_needs_little_memory(place, key):
    name = stored(place, key, data=DATA * 256)
    tracemalloc.start()
    try:
        verified(place, name, key)
        assert tracemalloc.get_traced_memory()[1] < 12 << 20
    finally:
        tracemalloc.stop()


def test_the_newest_proven_backup_of_this_cluster_is_chosen(place, key):
    def on(day, **more):
        return stored(place, key, replace(INDEX, made=INDEX.made + timedelta(days=day), **more))

    def choice(*authorities):
        return chosen(store.receipts(place), Traits(authorities, ["m1"]), place.location)[0]

    ours = [on(0), on(1), on(2, proof=Proof(("no",)))]
    other = on(3, cluster="d" * 64)
    Path(place.location, f".{INDEX.name}.7.part").write_bytes(b"of a killed run")
    assert (choice("c" * 64), choice("d" * 64)) == (ours[1], other)
    with pytest.raises(BackupError, match="all of other clusters"):
        choice("e" * 64)
    with pytest.raises(BackupError, match="several clusters"):
        choice()


def test_an_archive_that_does_not_fit_its_receipt_is_not_called_proven(place, key):
    path = Path(place.location, stored(place, key))
    path.write_bytes(path.read_bytes()[:100])
    assert [(each.is_proven, each.proof) for each in store.receipts(place)] == [(False, None)]


@pytest.mark.needs("ssh-keygen")
def test_public_keys_as_people_give_them(tmp_path, key, place):
    subprocess.run(
        ["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "ops at home", "-f", tmp_path / "id"], check=True
    )
    line = (tmp_path / "id.pub").read_text()
    (tmp_path / "team").write_text(f"\ufeff# ours\r\n{key.recipient}\r\n\r\n{line}")
    for given in ([str(tmp_path / "team")], f"{key.recipient} {line}", [line, str(key.recipient)] * 2):
        assert len(keys.recipients(given)) == 2
    key.recipient, key.path = keys.recipients([line])[0], str(tmp_path / "id")
    assert verified(place, stored(place, key), key)[0] == INDEX


def test_keys_that_cannot_be_right_are_refused_and_never_shown(key):
    for given, words in (
        ([], "offers to make a key"),
        ([key.path], "contains a private key"),
        ([str(key.identity)], "contains a private key"),
        ([str(key.recipient)[:-1]], "not a valid public key"),
        ([str(key.recipient), "/no/such/file"], "/no/such/file .* neither a public key nor a file"),
    ):
        with pytest.raises(BackupError, match=words) as error:
            keys.recipients(given)
        assert str(key.identity) not in str(error.value)
    with pytest.raises(BackupError, match="not the key itself"):
        keys.identities(str(key.identity))


def test_links_lead_to_files_and_never_in_a_circle():
    links = (Entry("/a", "link", target="/b"), Entry("/b", "link", target="a"), Entry("/c/d", "link", target="../e"))
    machine = replace(INDEX.machines[0], entries=(*links, entry("/e")))
    assert (machine.file("/a"), machine.file("/c/d").path) == (None, "/e")
