"""Changes the etcd member list, one member at a time: through a healthy member, and only after verifying the quorum."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence

from ...._diagnose.etcd import etcd_replacement as decide
from ...._diagnose.views.etcd_membership import entry_of, namesake
from ...._inspect.etcd import etcd_gateway as gateway
from ...._inspect.etcd.etcd_gateway import hex_id
from ...._inspect.text.versions import numbers_of
from ...._transport.waiting import scaled, wait
from ...clients.etcd_args import MemberArgs
from ...clients.etcd_client import CANARY, EtcdClient, ScriptFailed, did, snapshot
from ...clients.etcd_progress import EtcdProgress
from ...step_report import StepResult
from ...work import StepRefused, Work

__all__ = ["EtcdMembers", "refuse_if_cloned"]


def refuse_if_cloned(etcd: EtcdClient, args: MemberArgs) -> None:
    """Refuse to move a member while a process answers at its old address."""
    if there := ", ".join(etcd.answering([url for url in args["old_urls"] if url not in args["peer_urls"]])):
        raise StepRefused("alive", f"a process still answers at {there}: this machine may be a clone of that one")


class EtcdMembers(EtcdClient):
    """Changes the member list through the step's peer."""

    args: MemberArgs
    # what the last comparison of the members has shown
    _proven = ""

    def __init__(self, work: Work, args: MemberArgs) -> None:
        """Refuse a play without serial: 1, because members must be changed one at a time (T13)."""
        super().__init__(work, args)
        if len(work.batch) > 1:
            named = ", ".join(work.batch)
            raise StepRefused(
                "serial",
                f"this play runs on {named} at once, but etcd members must be changed one at a time (serial: 1)",
            )

    def is_promoted(self) -> bool:
        """Return whether the peer lists the member that an earlier run added as a voter; False if it is silent."""
        if not self.args.get("readd"):
            return False
        entry = entry_of(self.args["peer_urls"], gateway.members(self.ask_peer("/v3/cluster/member/list")))
        return entry is not None and entry.id == self.args["readd"] and not entry.learner

    def gate(self) -> None:
        """Wait for a quorum: the cluster may still be starting after its kubelets were started."""
        why = wait(180, self._why_unsafe, self.progress())
        if why:
            raise StepRefused(
                "quorum", f"etcd was not ready for this change within {scaled(180)} s, queried on {self.peer}: {why}"
            )

    def _why_unsafe(self, without: Sequence[str] = ()) -> str:
        """Return why the member must not be removed now, or "".

        without has the peer URLs of that member; the default is the step's own.
        """
        gone = without or self.args["peer_urls"]
        first = self.reads([self.args["peer_endpoint"]])[0]
        if not first.ok:
            return f"a linearizable read failed: {first.why}"
        listed = self.members()
        why = decide.gate(listed, gone, self.healthy(listed, gone))
        if why:
            return why
        alarms = self.ask_peer("/v3/maintenance/alarm", '{"action":"GET"}', 10)
        corrupt = [str(a.get("memberID")) for a in alarms.data.get("alarms") or () if a.get("alarm") == "CORRUPT"]
        if corrupt:
            which = f"etcd has raised the CORRUPT alarm for member {', '.join(corrupt)}"
            raise StepRefused("corrupt", f"{which}: an operator must decide which data is right")
        return "" if alarms.ok or alarms.http == 404 else f"the etcd alarms could not be read: {alarms.why}"

    def readd(self) -> Iterator[StepResult]:
        """Remove the lost member and add it again as a learner, so that the quorum is never at risk."""
        with self.list_locked(self.db_size()):
            if not self.args.get("readd"):
                self._require_same_data()
            change = self._change()
            if change.remove:
                yield did(True, self._remove(change.remove))
            if change.add:
                yield did(True, self._add())

    def _change(self) -> decide.Change:
        """Return the required change of the member list. Refuse if it is unsafe, or another run has interfered."""
        why = self._why_unsafe()
        if why:
            raise StepRefused("quorum", why)
        status = gateway.status(self.ask_peer("/v3/maintenance/status"))
        if status is None or numbers_of(status.version) < (3, 4):
            raise StepRefused(
                "version", f"etcd {status.version if status else '?'} does not support learners, which need version 3.4"
            )
        listed = self.members()
        entry = entry_of(self.args["peer_urls"], listed)
        other = namesake(self.args["name"], self.args["client_urls"], listed) if entry is None else None
        if other is not None:
            where = ", ".join(other.peer_urls)
            raise StepRefused(
                "namesake",
                f"the etcd member list has {other.name} with the peer URL {where}, "
                "which differs from that in its manifest",
            )
        readd = str(self.args.get("readd") or "")
        change = decide.next_change(entry, readd)
        why = decide.foreign(entry, change, str(self.args.get("entry") or ""), readd)
        if why:
            raise StepRefused("changed", why)
        return change

    def _require_same_data(self) -> None:
        """Refuse unless the remaining members have the same data.

        Otherwise the member to be replaced may have the right data, and fail to start because of theirs.
        """
        others = [m for m in self.members() if m.client_urls and not set(m.peer_urls) & set(self.args["peer_urls"])]
        if len(others) > 1 and (why := wait(30, lambda: self._uncompared(others))):
            raise StepRefused(
                "not_compared", f"the data of the other etcd members could not be compared, because {why}: run again"
            )

    def _uncompared(self, others: Sequence[gateway.Member]) -> str:
        """Return why the serving members could not be compared, or "". Refuse if their data differs."""
        urls = [m.client_urls[0] for m in others]
        states = [gateway.status(answer) for answer in self.ask(urls, "/v3/maintenance/status")]
        silent = [m for m, state in zip(others, states, strict=True) if state is None]
        if silent and self.healthy(silent, ()):
            return "a member that serves did not tell its revision"
        hashes = self._hashes(urls, states)
        if gateway.difference(hashes):
            raise StepRefused(
                "differ", "the data of the other etcd members differs: an operator must decide which is right"
            )
        return "" if any(answer.http == 404 for answer in hashes) else gateway.unproven(hashes)

    def added(self) -> dict[str, str]:
        """Return the ID of the added member, and its --initial-cluster."""
        listed = self.members()
        entry = entry_of(self.args["peer_urls"], listed)
        if entry is None:
            raise ScriptFailed(f"the new member is not in the etcd member list of {self.peer}")
        cluster = decide.initial_cluster(listed, self.args["name"], self.args["peer_urls"])
        return {"member_id": entry.id, "initial_cluster": cluster}

    def _remove(self, member: str) -> str:
        # Without a quorum, this request hangs until its time limit. Afterwards, the list shows whether the member was
        # removed.
        answer = self.ask_peer("/v3/cluster/member/remove", json.dumps({"ID": member}), 20)
        if any(m.id == member for m in self.members()):
            raise StepRefused("remove", f"etcd member {hex_id(member)} could not be removed: {answer.why}")
        return f"removed the lost etcd member {hex_id(member)}"

    def _add(self) -> str:
        body = json.dumps({"peerURLs": list(self.args["peer_urls"]), "isLearner": True})

        def attempt() -> str:
            if entry_of(self.args["peer_urls"], self.members()) is not None:
                return ""
            answer = self.ask_peer("/v3/cluster/member/add", body, 15)
            return "" if answer.ok else answer.why

        why = wait(60, attempt)
        if why:
            raise ScriptFailed(
                f"etcd did not accept the new member within {scaled(60)} s: {why}; run again to continue"
            )
        return f"added etcd member {self.args['name']} as a learner"

    def movable(self) -> gateway.Member:
        """Return the entry of a member whose address has changed. Refuse if it is ambiguous, or the old URL answers.

        The entry is at old_urls, or at peer_urls after an interrupted run.
        """
        urls = [*self.args["old_urls"], *self.args["peer_urls"]]
        entries = [m for m in self.members() if set(m.peer_urls) & set(urls)]
        if [m.name for m in entries] != [self.args["name"]] or entries[0].learner:
            raise StepRefused(
                "no_entry", f"{self.args['name']} is not the only, voting etcd member at {' and '.join(urls)}"
            )
        refuse_if_cloned(self, self.args)
        return entries[0]

    def move(self) -> StepResult:
        """Give the member its new peer URLs. The member keeps its ID, so the quorum stays what it is."""
        wanted = list(self.args["peer_urls"])
        with self.list_locked():
            entry = self.movable()
            if set(entry.peer_urls) == set(wanted):
                return did(False, f"etcd member {entry.name} already has its new peer URL")
            if why := self._why_unsafe(entry.peer_urls):
                raise StepRefused("quorum", why)
            if why := self.set_peer_urls(entry.id, wanted):
                raise ScriptFailed(f"the peer URL of etcd member {entry.name} could not be changed: {why}")
        return did(True, f"changed the peer URL of etcd member {entry.name} to {', '.join(wanted)}")

    def set_peer_urls(self, member: str, urls: list[str]) -> str:
        """Set the member's peer URLs; the caller has locked the list. Return "" on success, else the error."""
        answer = self.ask_peer("/v3/cluster/member/update", json.dumps({"ID": member, "peerURLs": urls}), 20)
        return "" if any(m.id == member and set(m.peer_urls) == set(urls) for m in self.members()) else answer.why

    def promote(self) -> StepResult:
        """Promote the learner to a voting member, once it is in sync with the leader."""
        entry = entry_of(self.args["peer_urls"], self.members())
        if entry is None:
            raise StepRefused(
                "no_entry", f"the etcd member list of {self.peer} has no member at {', '.join(self.args['peer_urls'])}"
            )
        if not entry.learner:
            return did(False, f"etcd member {entry.name} is already a voting member")
        member = entry.id
        progress = EtcdProgress(self.work, self.work.host, str(self.args.get("data_dir") or ""), self.db_size())
        if why := wait(120, lambda: self._try_promote(member), progress):
            stalled = f"is not in sync with the leader, and has made no progress for {scaled(120)} s"
            return StepResult(failed=f"the new etcd member {hex_id(member)} {stalled}: {why}{progress.restarts}")
        return did(True, f"promoted etcd member {self.args['name']} to a voting member")

    def _try_promote(self, member: str) -> str:
        """Try to promote the learner through the peer, then through the leader. Return the error, or ""."""
        body = json.dumps({"ID": member})
        answer = self.ask_peer("/v3/cluster/member/promote", body, 10)
        if answer.ok:
            return ""
        listed = self.members()
        if any(m.id == member and not m.learner for m in listed):
            return ""
        status = gateway.status(self.ask_peer("/v3/maintenance/status"))
        leader = next((m for m in listed if status and m.id == status.leader and m.client_urls), None)
        if "in sync" not in answer.error and leader is not None:
            again = self.ask([leader.client_urls[0]], "/v3/cluster/member/promote", body, 10)[0]
            return "" if again.ok else again.error
        return answer.why

    def prove(self) -> StepResult:
        """Verify that all members vote and have the same data, and that the new member can write and read."""
        why = wait(60, self._differs)
        if why:
            return StepResult(
                failed=f"the etcd members were not proven to have the same data within {scaled(60)} s: {why}"
            )
        why = self._canary()
        if why:
            return StepResult(
                failed=f"a value could not be written and read through etcd member {self.args['name']}: {why}"
            )
        return did(False, f"{self._proven}; a value was written and read through {self.args['name']}")

    def _differs(self) -> str:
        """Return why the members are not proven to have the same data, or ""."""
        listed = self.members()
        waiting = [m.title for m in listed if m.learner or not m.client_urls]
        if waiting:
            return f"not a voting member yet: {', '.join(waiting)}"
        urls = [m.client_urls[0] for m in listed]
        states = [gateway.status(answer) for answer in self.ask(urls, "/v3/maintenance/status")]
        answered = [s for s in states if s is not None]
        own = entry_of(self.args["peer_urls"], listed)
        if own is None or own.id not in {s.member_id for s in answered}:  # its URL may be that of a load balancer
            return f"{self.args['name']} does not answer"
        if len({s.cluster_id for s in answered}) != 1:
            return "their cluster IDs differ"
        lowest = min(s.revision for s in answered)
        hashes = self._hashes(urls, states)
        silent = ", ".join(m.name for m, state in zip(listed, states, strict=True) if state is None)
        but = f" (not compared, because they do not answer: {silent})" if silent else ""
        self._proven = f"all etcd members have the same data{but}"
        if any(answer.http == 404 for answer in hashes):
            self._proven = (
                f"the revisions of the etcd members are close, and this version has no hashes to compare{but}"
            )
            return "" if max(s.revision for s in answered) - lowest < 1000 else "their revisions differ by 1000 or more"
        if found := gateway.difference(hashes):
            return f"their data at revision {lowest} differs: {found}"
        return gateway.unproven(hashes)

    def _hashes(self, urls: Sequence[str], states: Sequence[gateway.Status | None]) -> list[gateway.Reply]:
        """Ask each member that reported a status for its data hash at the lowest revision among them."""
        answered = [(url, state.revision) for url, state in zip(urls, states, strict=True) if state is not None]
        lowest = min((revision for __, revision in answered), default=0)
        size = max((state.db_size for state in states if state is not None), default=0)
        return self.hashes([url for url, __ in answered], lowest, size)

    def _canary(self) -> str:
        """Write, read and delete the canary through the new member. Return the problem, or ""."""
        listed = self.members()
        entry = entry_of(self.args["peer_urls"], listed)
        if entry is None or not entry.client_urls:
            return "it is not in the member list"
        url = [entry.client_urls[0]]
        value = gateway.coded(self.work.store.run_id)
        put = self.ask(url, "/v3/kv/put", json.dumps({"key": gateway.coded(CANARY), "value": value}), 8)[0]
        got = self.reads([self.args["peer_endpoint"]])[0]
        own = self.reads(url)[0]
        self.ask(url, "/v3/kv/deleterange", json.dumps({"key": gateway.coded(CANARY)}), 8)
        if not put.ok:
            return put.why
        # any member may answer behind a load balancer
        shared = any(set(url) & set(m.client_urls) for m in listed if m.id != entry.id)
        if own.ok and not shared and gateway.answered_by(own) != entry.id:
            return f"member {gateway.answered_by(own)} answers at {url[0]}"
        read = [str(kv.get("value")) for answer in (got, own) for kv in answer.data.get("kvs") or ()]
        return "" if read == [value, value] else "the value that was read differs"

    def remove_stale(self) -> Iterator[StepResult]:
        """Remove entries without a host: only if nothing answers at their URLs and the other members have a quorum."""
        for entry in [m for m in self.members() if m.id in set(self.args["ids"])]:
            urls = [*entry.client_urls, *entry.peer_urls]
            if self.answering(urls):
                raise StepRefused(
                    "alive",
                    f"etcd member {hex_id(entry.id)} is not removed, because a process answers at {', '.join(urls)}",
                )
            yield snapshot(self.work, self.args)
            with self.list_locked():
                why = self._why_unsafe(entry.peer_urls)
                if why:
                    raise StepRefused("quorum", why)
                removed = self._remove(entry.id)
            yield did(True, removed)
