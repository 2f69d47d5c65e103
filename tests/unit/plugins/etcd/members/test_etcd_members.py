"""Member list changes against a fake etcd: it matters which member answered, and two runs never overlap."""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from types import MethodType
from typing import Any

import pytest
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd import etcd_replacement
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import Member, Reply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.etcd_client import (
    EtcdClient,
    ScriptFailed,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd import etcd_quota
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.members import (
    etcd_member_replace_apply as etcd_member_replace,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.members.etcd_members import EtcdMembers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

BALANCER = "https://etcd.example.com:2379"


@dataclass
class Etcd:
    """Members, what they answer, and one key."""

    listed: list[Member]
    healthy: set[str]
    balancer: str = ""  # ID of the member behind the one URL that all give out
    lock: str = ""
    leases: set[str] = field(default_factory=set)
    calls: list[str] = field(default_factory=list)
    hashes: dict[str, int] = field(default_factory=dict)  # by member
    late: str = ""  # IDs of the members whose hashes do not come
    hash_at: str = ":2379/v3/maintenance/hashkv"

    def answer(self, url: str, path: str, body: dict[str, Any]) -> Reply:
        who = self.balancer if url == BALANCER else url.partition("//m")[2].partition(":")[0]
        self.calls.append(path)
        if who not in self.healthy:
            return Reply(0, {}, "curl: (7) Connection refused")
        header = {"cluster_id": "1", "member_id": who}
        if path.endswith("hashkv"):
            if not f"{url}{path}".endswith(self.hash_at):
                return Reply(404, {}, "Not Found")
            if who in self.late:
                return Reply(0, {}, "curl: (28) Operation timed out")
            return Reply(200, {"header": header, "hash": self.hashes.get(who, 7)})
        return Reply(200, {"header": header, **self.reply(path, body)})

    def reply(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        if path.endswith("member/list"):
            return {"members": [_plain(m) for m in self.listed]}
        if path.endswith("lease/grant"):
            self.leases.add(str(len(self.calls)))
            return {"ID": str(len(self.calls))}
        if path.endswith("lease/revoke"):
            self.leases.discard(body["ID"])
            self.lock = "" if self.lock == body["ID"] else self.lock
        if path.endswith("/txn"):
            if self.lock:
                kv = {"value": base64.b64encode(b"run9 for m3").decode()}
                return {"responses": [{"response_range": {"kvs": [kv]}}]}
            self.lock = body["success"][0]["request_put"]["lease"]
            return {"succeeded": True}
        if path.endswith("member/remove"):
            assert self.lock, "not without the lock"
            self.listed = [m for m in self.listed if m.id != body["ID"]]
        if path.endswith("member/update"):
            assert self.lock, "not without the lock"
            self.listed = [
                replace(m, peer_urls=tuple(body["peerURLs"])) if m.id == body["ID"] else m for m in self.listed
            ]
        if path.endswith("member/add"):
            assert self.lock, "not without the lock"
            self.listed.append(Member("99", "", tuple(body["peerURLs"]), (), learner=True))
        return {"version": "3.5.9", "dbSize": "4096"} if path.endswith("status") else {}


def _plain(m: Member) -> dict[str, Any]:
    return {"ID": m.id, "name": m.name, "peerURLs": m.peer_urls, "clientURLs": m.client_urls, "isLearner": m.learner}


def member(number: int, shared: bool = False, learner: bool = False) -> Member:
    client = BALANCER if shared else f"https://m{number}:2379"
    return Member(str(number), f"m{number}", (f"https://m{number}:2380",), (client,), learner)


def peer(etcd: Etcd, args: dict[str, Any]) -> EtcdMembers:
    """The list by way of a peer whose gateway is that etcd's."""

    def ask(self: Any, urls: Sequence[str], path: str, body: str = "{}", limit: int = 6) -> list[Reply]:
        return [etcd.answer(url, path, json.loads(body)) for url in urls]

    made = EtcdMembers(Work(lambda *arguments: ""), args)
    made.ask = MethodType(ask, made)  # type: ignore[method-assign]  # a test double
    return made


ARGS = {
    "peer": "m2",
    "peer_endpoint": "https://m2:2379",
    "peer_urls": ["https://m1:2380"],
    "client_urls": ["https://m1:2379"],
    "name": "m1",
    "entry": "1",
}


@pytest.fixture(autouse=True)
def no_patience(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "sleep", lambda seconds: None)
    ticks = iter(range(100000))
    monkeypatch.setattr(time, "monotonic", lambda: float(next(ticks)))


@pytest.mark.parametrize("voters", range(1, 10))
@pytest.mark.parametrize("learners", [0, 1])
@pytest.mark.parametrize("shared", [False, True], ids=["own-urls", "one-url"])
def test_a_voter_counts_only_when_it_answered_itself(voters: int, learners: int, shared: bool) -> None:
    """A14: behind one URL for all, one healthy member is one, whoever was asked."""
    for up in range(voters):
        listed = [member(n, shared) for n in range(1, voters + 1)]
        listed += [member(20 + n, shared, learner=True) for n in range(learners)]
        working = {str(n) for n in range(2, 2 + up)} | {str(20 + n) for n in range(learners)}
        healthy = peer(Etcd(listed, working, balancer="2"), ARGS).healthy(listed, ARGS["peer_urls"])
        assert healthy == ({"2"} & working if shared else {str(n) for n in range(2, 2 + up)})
        is_open = etcd_replacement.gate(listed, ARGS["peer_urls"], healthy) == ""
        assert is_open is (len(healthy) >= voters // 2 + 1 and not learners)


def test_a_member_is_replaced_under_the_lock_which_is_given_up() -> None:
    etcd = Etcd([member(1), member(2), member(3)], {"2", "3"})
    asked = peer(etcd, ARGS)
    lines = [line for part in asked.readd() for line in part.lines]
    assert lines == ["removed the lost etcd member 1", "added etcd member m1 as a learner"]
    assert asked.added() == {
        "member_id": "99",
        "initial_cluster": "m2=https://m2:2380,m3=https://m3:2380,m1=https://m1:2380",
    }
    assert [m.id for m in etcd.listed] == ["2", "3", "99"]
    assert (etcd.lock, etcd.leases) == ("", set())


MOVED = {**ARGS, "old_urls": ["https://m1:2380"], "peer_urls": ["https://m7:2380"]}


def test_a_member_that_is_moved_keeps_its_id() -> None:
    etcd = Etcd([member(1), member(2), member(3)], {"2", "3"})
    assert [peer(etcd, MOVED).move().changed for _ in range(2)] == [True, False]
    assert etcd.listed == [replace(member(1), peer_urls=("https://m7:2380",)), member(2), member(3)]
    assert (etcd.lock, etcd.leases) == ("", set())


@pytest.mark.parametrize(
    ("listed", "healthy", "reason"),
    [
        ((1, 2, 3), "123", "may be a clone"),
        ((1, 2, 3), "2", "1 of 3 voters are healthy"),
        ((2, 3), "23", "is not the only, voting etcd member"),
        ((1, 2, 3, 7), "237", "is not the only, voting etcd member"),
        ((2, 3, 7), "237", "is not the only, voting etcd member"),
    ],
)
def test_when_a_member_is_not_moved(listed: tuple[int, ...], healthy: str, reason: str) -> None:
    etcd = Etcd([member(n) for n in listed], set(healthy))
    with pytest.raises(StepRefused, match=reason):
        peer(etcd, MOVED).move()
    assert etcd.listed == [member(n) for n in listed]


def test_beside_members_whose_data_differs_none_is_removed() -> None:
    """etcd compares its data with its peers' at its start, and a good one does not start beside a corrupt one."""
    etcd = Etcd([member(1), member(2), member(3)], {"2", "3"}, hashes={"3": 8})
    with pytest.raises(StepRefused, match="the data of the other etcd members differs"):
        list(peer(etcd, ARGS).readd())
    assert [m.id for m in etcd.listed] == ["1", "2", "3"]


@pytest.mark.parametrize(("hashes", "problem"), [({}, ""), ({"3": 8}, "their data at revision 0 differs")])
def test_a_replacement_is_proven_by_equal_data(hashes: dict[str, int], problem: str) -> None:
    etcd = Etcd([member(1), member(2), member(3)], {"1", "2", "3"}, hashes=hashes)
    told = peer(etcd, ARGS)._differs()
    assert told.startswith(problem) if problem else told == ""


@pytest.mark.parametrize("hash_at", [":2379/v3/maintenance/hashkv", ":2380/members/hashkv"])
@pytest.mark.parametrize("late", ["3", "2 3"])
def test_a_late_hash_is_neither_the_same_nor_another(late: str, hash_at: str) -> None:
    etcd = Etcd([member(1), member(2), member(3)], {"1", "2", "3"}, late=late, hash_at=hash_at)
    with pytest.raises(StepRefused, match=r"could not be compared, because a member sent no hash: curl: \(28\)"):
        list(peer(etcd, ARGS).readd())
    assert [m.id for m in etcd.listed] == ["1", "2", "3"]
    assert peer(etcd, ARGS)._differs() == "a member sent no hash: curl: (28) Operation timed out"


def test_while_another_run_changes_members_nothing_is_changed() -> None:
    etcd = Etcd([member(1), member(2), member(3)], {"2", "3"}, lock="other")
    with pytest.raises(StepRefused, match="another run is changing the etcd members: run9 for m3"):
        list(peer(etcd, ARGS).readd())
    assert ([m.id for m in etcd.listed], etcd.lock, etcd.leases) == (["1", "2", "3"], "other", set())


def test_of_two_runs_on_different_hosts_the_second_finds_the_gate_closed() -> None:
    etcd = Etcd([member(n) for n in range(1, 6)], {"3", "4", "5"})
    args = {**ARGS, "peer_endpoint": "https://m3:2379"}
    list(peer(etcd, args).readd())
    second = {**args, "name": "m2", "peer_urls": ["https://m2:2380"], "client_urls": ["https://m2:2379"], "entry": "2"}
    with pytest.raises(StepRefused, match=r"another etcd member is being added: \(no name\) 63"):
        list(peer(etcd, second).readd())
    assert [m.id for m in etcd.listed] == ["2", "3", "4", "5", "99"]


@pytest.mark.parametrize(
    ("entry", "judged", "mark", "removed"),
    [
        (member(1), "1", "", True),
        (member(1), "", "", True),  # nobody could say then; a voter that is lost is what was judged
        (member(1, learner=True), "1", "", True),  # was seen as what it is: a learner that has lost its data
        (member(1, learner=True), "8", "", False),  # another run has added it since
        (member(1, learner=True), "", "", False),
        (member(1), "8", "", False),
    ],
)
def test_a_learner_that_another_run_has_added_is_never_removed(
    entry: Member, judged: str, mark: str, removed: bool
) -> None:
    etcd = Etcd([entry, member(2), member(3)], {"2", "3"})
    args = {**ARGS, "entry": judged, "readd": mark}
    if removed:
        list(peer(etcd, args).readd())
    else:
        with pytest.raises(StepRefused, match="another run may have added member 1"):
            list(peer(etcd, args).readd())
        assert (etcd.lock, etcd.leases) == ("", set())
    assert ("1" not in {m.id for m in etcd.listed}) is removed


def test_a_replacement_asks_the_quorum_first_and_starts_the_member_only_when_it_is_in_the_list(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    etcd = Etcd([member(1), member(2), member(3)], {"2", "3"})
    monkeypatch.setattr(
        EtcdClient, "ask", lambda self, urls, path, body="{}", limit=6: peer(etcd, ARGS).ask(urls, path, body)
    )
    done: list[str] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        done.append(f"{args.get('do') or script}@{host}")
        return "@refused no_room it does not fit\n" if args.get("do") == "start" else ""

    args = {**ARGS, "peer_ca": "", "peer_cert": "", "peer_key": ""}
    with pytest.raises(StepRefused, match="it does not fit"):
        list(etcd_member_replace.apply(Work(node), planned("etcd_member_replace", args)))
    assert done == ["room@m1", "etcd_snapshot@m2", "start@m1"]
    assert [m.id for m in etcd.listed] == ["2", "3", "99"]


def test_of_a_batch_of_many_hosts_none_is_worked_on() -> None:
    work = Work(lambda *arguments: "")
    work._vars = {"ansible_play_batch": ["m1", "m2"]}
    with pytest.raises(StepRefused, match="this play runs on m1, m2 at once"):
        EtcdMembers(work, ARGS)


@pytest.mark.parametrize("shared", [False, True], ids=["own-urls", "one-url"])
@pytest.mark.parametrize(
    ("up", "returns", "restarted"),
    [
        ("123", True, ["m1", "m2", "m3"]),
        ("13", True, []),  # without m1 only m3 would be left
        ("123", False, ["m1"]),  # the balancer would answer for it
    ],
)
def test_a_quota_is_only_raised_while_every_member_answers_itself(
    monkeypatch: pytest.MonkeyPatch, shared: bool, up: str, returns: bool, restarted: list[str]
) -> None:
    etcd = Etcd([member(n, shared) for n in (1, 2, 3)], set(up), balancer="3")

    def ask(self: EtcdClient, urls: Sequence[str], path: str, body: str = "{}", limit: int = 6) -> list[Reply]:
        own = [f"https://{self.peer}:2379" if "127.0.0.1" in url else url for url in urls]
        return [etcd.answer(url, path, json.loads(body)) for url in own]

    monkeypatch.setattr(EtcdClient, "ask", ask)
    done: list[str] = []

    def node(script: str, args: dict[str, Any], host: str) -> str:
        done.append(host)
        if not returns:
            etcd.healthy.discard(host[1:])
        return ""

    places = [{"peer": f"m{n}", "peer_endpoint": "https://127.0.0.1:2379"} for n in (1, 2, 3)]
    manifests = [["/etcd.yaml", [f"https://{place['peer']}:2380"], place] for place in places]
    steps = etcd_quota._raise(EtcdClient(Work(node), places[2]), manifests, 4 << 30, "3")
    with pytest.raises(ScriptFailed, match=r"still rejects writes|while all members answer|others were left alone"):
        list(steps)
    assert done == restarted


@pytest.mark.parametrize(("place", "found"), [(":2380/members/hashkv", [7, 8]), ("nowhere", [404, 404])])
def test_etcd_3_4_is_asked_for_its_hashes_at_its_peer_urls(place: str, found: list[int]) -> None:
    etcd = Etcd([member(n) for n in (3, 1, 2)], {"2", "3"}, hashes={"3": 8}, hash_at=place)
    answers = peer(etcd, ARGS).hashes(["https://m2:2379", "https://m3:2379"], 9, 5)
    assert [answer.data.get("hash", answer.http) for answer in answers] == found


@pytest.mark.parametrize(("size", "before"), [(5, []), (2 << 30, ["hash", "hash"])])
def test_large_members_read_their_disks_before_a_hash_blocks_writes(size: int, before: list[str]) -> None:
    etcd = Etcd([member(n) for n in (1, 2)], {"1", "2"})
    answers = peer(etcd, ARGS).hashes(["https://m1:2379", "https://m2:2379"], 9, size)
    assert [answer.data["hash"] for answer in answers] == [7, 7]
    assert [path.rpartition("/")[2] for path in etcd.calls] == [*before, "hashkv", "hashkv"]
