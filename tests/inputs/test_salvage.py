"""Real databases and logs of etcd 3.4, 3.5 and 3.6 with seeded damage. No cluster: each etcd runs on this machine."""

from __future__ import annotations

import random
import re
import struct
import time
import tracemalloc
from contextlib import suppress
from dataclasses import dataclass
from types import SimpleNamespace

import pytest
from builders.probe_functions import probe_section
from builders.real_etcd import Etcd, files_of, restored, running

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage import log as wal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.salvage import examine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.stream import Unsalvageable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

PAGE = 4096
EVENT, ENDED = b"/registry/events/shop/e", b"/registry/events/shop/ended"
# By default, the clock decides what a transaction contains, so each run would test another database.
COMMIT_BY_COUNT = ("--backend-batch-interval=1h", "--backend-batch-limit=40")


@dataclass(frozen=True)
class Member:
    version: str
    etcd: Etcd
    database: bytes
    log: bytes
    earlier: bytes  # its database, some hundred changes before


@pytest.fixture(
    scope="module", params=["3.5", *(pytest.param(each, marks=pytest.mark.release) for each in ("3.4", "3.6"))]
)
def member(request, tmp_path_factory) -> Member:
    data, chance = tmp_path_factory.mktemp("member") / "data", random.Random(59)
    with running(request.param, data, *COMMIT_BY_COUNT) as etcd:
        etcd.churn(chance, 1500)
        assert "header" in etcd.ask("kv/compaction", revision=etcd.revision - 100, physical=True)
        etcd.churn(chance, 200)
    earlier, history = (data / "member/snap/db").read_bytes(), etcd.history
    with running(request.param, data, *COMMIT_BY_COUNT) as etcd:
        etcd.history = history
        for lease, key in ((7, EVENT), (8, ENDED)):
            etcd.ask("lease/grant", ID=lease, TTL=9000)
            etcd.write(key, b"{}", lease=lease)
        etcd.ask("lease/revoke", ID=8)
        etcd.history[ENDED].append((etcd.revision + 1, None))
        etcd.churn(chance, 300)
        etcd.write(b"/registry/configmaps/shop/last", b"{}")  # 3.4 does not store the index of a request that fails
        assert etcd.objects() == etcd.expected
    (log,) = (data / "member/wal").glob("*.wal")
    written = log.read_bytes().rstrip(b"\0") + bytes(PAGE)
    return Member(request.param, etcd, (data / "member/snap/db").read_bytes(), written, earlier)


def saved(database, *logs):
    remains, found = examine(files_of(database, *logs)), {}
    remains.files.read(lambda stream: found.update(remains.values(stream)))
    return found, remains.summary()


def tree_of(database):
    """Return the branches of the bucket "key", and each leaf's page count and revisions, without using the product."""
    meta = max((struct.unpack_from("<QQQQQ", database, at + 32) for at in (0, PAGE)), key=lambda each: each[4])
    top = database[meta[0] * PAGE :]
    entries = ((at + struct.unpack_from("<I", top, at + 4)[0]) for at in range(16, 16 + 16 * top[10], 16))
    left = [next(struct.unpack_from("<Q", top, at + 3)[0] for at in entries if top[at : at + 3] == b"key")]
    branches, leaves = [], {}
    while left:
        base = (page := left.pop()) * PAGE
        _, kind, count, more = struct.unpack_from("<QHHI", database, base)
        heads = range(base + 16, base + 16 + 16 * count, 16)
        if kind == 1:
            branches.append(page)
            left += [struct.unpack_from("<Q", database, at + 8)[0] for at in heads]
        else:
            keys = (at + struct.unpack_from("<I", database, at + 4)[0] for at in heads)
            leaves[page] = (1 + more, {struct.unpack_from(">Q", database, at)[0] for at in keys})
    return branches, leaves


def destroyed(database, pages, fill=lambda: bytes(PAGE)):
    data = bytearray(database)
    for page in pages:
        data[page * PAGE : (page + 1) * PAGE] = fill()
    return bytes(data)


def invented(member, found):
    return [key for key, value in found.items() if value not in (each for _, each in member.etcd.history.get(key, ()))]


@pytest.mark.release
def test_a_whole_database_loses_nothing(member):
    for logs in ((), (member.log,)):
        found, summary = saved(member.database, *logs)
        assert found == member.etcd.expected
        assert (summary.is_damaged, summary.from_log, summary.has_log_end) == (False, 0, bool(logs))
        assert (summary.revision, summary.objects) == (member.etcd.revision, len(found))


def test_the_log_brings_an_earlier_database_up_to_date(member):
    found, summary = saved(member.earlier, member.log)
    assert found == member.etcd.expected != saved(member.earlier)[0]
    assert (summary.gaps, summary.has_log_end, summary.revision) == (0, True, member.etcd.revision)


@pytest.mark.release
@pytest.mark.parametrize("seed", range(6))
def test_with_a_hundredth_of_the_leaves_destroyed_all_else_comes_back(member, seed):
    chance, (_, leaves) = random.Random(seed), tree_of(member.database)
    pages = chance.sample(sorted(leaves), -(-len(leaves) // 100))
    fills = (
        lambda: bytes(PAGE),
        lambda: chance.randbytes(PAGE),
        lambda: member.database[chance.choice(list(leaves)) * PAGE :][:PAGE],
    )
    database, gone = (
        destroyed(member.database, pages, fills[seed % 3]),
        set().union(*(leaves[page][1] for page in pages)),
    )
    intact = {key: own[-1][1] for key, own in member.etcd.history.items() if own[-1][0] not in gone}
    found, summary = saved(database)
    assert {key: found.get(key) for key in intact} == intact  # what was deleted stays so, too
    assert invented(member, found) == []
    assert found == member.etcd.expected or summary.gaps > 0
    found, summary = saved(database, member.log)
    assert found == member.etcd.expected


def test_a_value_with_a_page_of_zeros_is_named_and_not_used(member):
    value, key = max((value, key) for key, value in member.etcd.expected.items() if len(value) > 2 * PAGE + 500)
    copies = [found.start() // PAGE + 1 for found in re.finditer(re.escape(value[:40]), member.database)]
    found, summary = saved(destroyed(member.database, copies))
    assert (found.get(key) != value, invented(member, found)) == (True, [])
    assert key.decode().removeprefix("/registry/") in (*summary.lost, *summary.older)


def test_a_log_that_ends_early_does_not_cover_a_later_gap(member):
    value = max(own[-1] for own in member.etcd.history.values() if len(own[-1][1] or b"") > 2 * PAGE)[1]
    copies = [found.start() // PAGE + 1 for found in re.finditer(re.escape(value[:40]), member.database)]
    found, summary = saved(destroyed(member.database, copies), member.log[: len(member.log) // 2])
    assert (value in found.values(), summary.gaps > 0) == (False, True)


def test_a_large_value_without_a_copy_in_the_log_is_named_as_unverified(tmp_path):
    chance = random.Random(2)
    release = chance.randbytes(14000)
    with running("3.5", tmp_path / "data") as etcd:
        for name, data in ((b"small", b"x" * 3000), (b"release", release)):
            secret = coded(1, coded(1, name)) + coded(2, coded(1, b"data") + coded(2, data))
            value = b"k8s\0" + coded(1, coded(1, b"v1") + coded(2, b"Secret")) + coded(2, secret)
            etcd.write(b"/registry/secrets/shop/" + name, value)
    database = (tmp_path / "data/member/snap/db").read_bytes()
    log = next((tmp_path / "data/member/wal").glob("*.wal")).read_bytes().rstrip(b"\0") + bytes(PAGE)
    pages = [found.start() // PAGE + 1 for found in re.finditer(re.escape(release[:40]), database)]
    damaged = destroyed(database, pages, lambda: chance.randbytes(PAGE))
    assert saved(damaged)[1].unverified == ("secrets/shop/release",)
    assert saved(database, log)[1].unverified == ()
    found, summary = saved(damaged, log)
    assert (found == etcd.expected, summary.unverified) == (True, ())


@pytest.mark.release
def test_the_previous_tree_does_not_hide_what_only_the_damaged_last_transaction_had(tmp_path):
    value = b"k8s:enc:" + random.Random(1).randbytes(9000)
    with running("3.6", tmp_path / "data", "--backend-batch-interval=1h") as etcd:
        etcd.churn(random.Random(2), 100)
        assert "hash" in etcd.ask("maintenance/hash")  # commits: the next two writes are the last transaction
        etcd.write(b"/registry/secrets/shop/damaged", value)
        etcd.write(b"/registry/configmaps/shop/last", b"{}")
    database = (tmp_path / "data/member/snap/db").read_bytes()
    log = next((tmp_path / "data/member/wal").glob("*.wal")).read_bytes().rstrip(b"\0")
    found, summary = saved(destroyed(database, [database.index(value) // PAGE + 1]), log[: len(log) // 2])
    assert (summary.gaps, summary.lost) == (1, ("secrets/shop/damaged",))
    assert b"/registry/configmaps/shop/last" in found


def test_the_log_replaces_garbage_that_no_key_and_no_parser_shows(member):
    value = max(value for value in member.etcd.expected.values() if len(value) > 2 * PAGE + 500)
    copies = [found.start() // PAGE + 1 for found in re.finditer(re.escape(value), member.database)]
    found, summary = saved(destroyed(member.database, copies, lambda: b"x" * PAGE), member.log)
    assert found == member.etcd.expected
    assert (summary.is_damaged, summary.gaps) == (True, 0)


@pytest.mark.parametrize("what", ["a branch", "the root", "both meta pages"])
def test_what_is_cut_off_comes_back_and_deleted_objects_only_with_their_names(member, what):
    branches, _ = tree_of(member.database)
    found, summary = saved(
        destroyed(member.database, {"a branch": branches[-1:], "the root": branches[:1]}.get(what, (0, 1)))
    )
    assert {key: found.get(key) for key in member.etcd.expected} == member.etcd.expected
    back = {key.decode().removeprefix("/registry/") for key in set(found) - set(member.etcd.expected)}
    assert back <= set(summary.doubtful) or summary.doubtful[-1].endswith(" more")
    assert (summary.is_damaged, invented(member, found)) == (True, [])


def test_damage_in_the_log_is_stepped_over_and_reported(member):
    at = len(member.log) - 200_000
    found, summary = saved(member.earlier, member.log[:at] + bytes(3000) + member.log[at + 3000 :])
    wrong = [key for key in {*found, *member.etcd.expected} if found.get(key) != member.etcd.expected.get(key)]
    assert (len(wrong) <= 8, invented(member, found), summary.gaps, summary.has_log_end) == (True, [], 1, False)


def test_etcd_serves_the_fresh_database(member, tmp_path):
    _, leaves = tree_of(member.database)
    remains = examine(files_of(destroyed(member.database, sorted(leaves)[::50]), member.log))

    def store(size, chunks):
        assert (tmp_path / "fresh.db").write_bytes(b"".join(chunks)) == size

    remains.write(10**9, store)
    with running(member.version, restored(member.version, tmp_path / "fresh.db", tmp_path / "data")) as etcd:
        assert etcd.objects() == member.etcd.expected
        assert int(etcd.ask("lease/timetolive", ID=7, keys=True)["grantedTTL"]) == 9000
        assert "compacted" in str(etcd.ask("kv/range", key="AA==", revision=member.etcd.revision))
        assert "header" in etcd.ask("kv/deleterange", key="Lw==", range_end="MA==")
        assert etcd.write(b"/new", b"x")
        assert "header" in etcd.ask("kv/compaction", revision=etcd.revision, physical=True)
        assert (etcd.objects(), etcd.revision > 10**9) == ({b"/new": b"x"}, True)


def test_files_that_change_between_two_passes_are_noticed(member):
    remains = examine(files_of(member.database))
    remains.files = files_of(member.earlier.ljust(len(member.database), b"\0"))
    with pytest.raises(Unsalvageable, match="have changed"):
        remains.write(0, lambda size, chunks: list(chunks))


@pytest.mark.release
def test_any_bytes_give_a_result_or_one_sentence_in_bounded_time_and_memory(member):
    chance, (branches, leaves) = random.Random(member.version), tree_of(member.earlier)
    log = member.log[:300_000]
    heads = [page * PAGE for page in (0, 1, *branches * 20, *leaves)]
    tracemalloc.start()
    try:
        for _ in range(6):
            database, cut = bytearray(member.earlier[: max(heads) + PAGE]), bytearray(log)
            for _ in range(chance.choice((3, 300))):
                junk = chance.choice(
                    (b"\xff" * 4, bytes(4), chance.randbytes(4), struct.pack("<I", chance.choice(branches)))
                )
                at = chance.choice(heads) + 4 * chance.randrange(24)
                database[at : at + 4] = junk
                at = chance.randrange(len(cut))
                cut[at : at + 4] = junk
            began = time.process_time()
            with suppress(Unsalvageable):
                examine(
                    files_of(
                        bytes(database[: chance.choice((None, None, chance.randrange(len(database))))]), bytes(cut)
                    )
                ).write(0, lambda size, chunks: list(chunks))
            assert time.process_time() - began < 20
        assert tracemalloc.get_traced_memory()[1] < 12 * len(member.earlier)
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize(
    "data", [b"", bytes(1 << 16), b"\xff" * 70_000, b"text\n" * 9000], ids=["empty", "zeros", "ones", "text"]
)
def test_another_file_is_called_so(data):
    with pytest.raises(Unsalvageable, match="no database of etcd"):
        examine(files_of(data, data))


def test_pages_that_all_claim_the_rest_of_the_file_end_soon():
    pages = (struct.pack("<QHHI", page, 2, 0, 4000).ljust(PAGE, b"\0") for page in range(4000))
    with pytest.raises(Unsalvageable, match="overlap"):
        examine(files_of(b"".join(pages)))


@pytest.mark.release
@pytest.mark.parametrize("seed", range(5))
def test_a_database_that_ends_at_any_page_gives_no_invented_value(member, seed):
    pages = len(member.database.rstrip(b"\0")) // PAGE
    found, _ = saved(member.database[: random.Random(seed).randrange(pages // 2, pages) * PAGE])
    assert [key for key, value in found.items() if value not in dict(member.etcd.history[key]).values()] == []


def test_the_probe_reads_the_same_index_from_a_whole_database_as_from_its_log(member, tmp_path):
    (tmp_path / "db").write_bytes(member.database)
    (tmp_path / "0.wal").write_bytes(member.log)
    script = f'cd {tmp_path}; kr_val index "$(kr_etcd_index db)"; kr_val end "$(kr_etcd_position .)"'
    read = probe_section(["sh"], script)
    assert read.number("index") == int(read.value("end").split()[2]) > 2000


def test_the_empty_rest_of_a_torn_log_is_not_searched(member, monkeypatch):
    frame, searched = wal._FRAME, []

    def search(data, begin, end=None):
        searched.append(len(data[begin:end]))
        return frame.search(data, begin, end or len(data))

    monkeypatch.setattr(wal, "_FRAME", SimpleNamespace(search=search))
    assert saved(member.database, member.log + b"torn" + bytes(1 << 20))[0] == member.etcd.expected
    assert 0 < sum(searched) < 2 * PAGE
