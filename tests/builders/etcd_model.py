"""An etcd cluster whose member m1 is lost, as a state machine that answers the commands of a repair.

A change of the member list needs a quorum, and the model asserts that no command of the repair takes one away.
"""

from __future__ import annotations

import json
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import coded

__all__ = ["EVENTS", "Killed", "Run", "World"]

# The events at a command: the controller or the answer is lost, before or after the effect; or a node fails.
EVENTS = ("killed before", "killed after", "request lost", "answer lost", "m1 fails", "m2 fails", "m3 fails")
_TIMEOUT = "curl: (28) Operation timed out\n@http=000"


class Killed(BaseException):
    """No handler of the repair runs, and nothing is sent any more."""


@dataclass(frozen=True)
class World:
    """What lasts from one run to the next. The members m2 … are voters with the IDs 2 …; m1 had the ID 1."""

    size: int
    entry: str = "1"  # the ID that the member list has for m1; empty: none
    is_learner: bool = False
    has_joined: bool = True  # that entry has a name and a client URL
    data: str = ""  # the ID for which m1 has usable data
    is_marked: bool = False  # its node has the note that this data is that of the replacement
    down: frozenset[str] = frozenset({"m1"})

    @property
    def voters(self) -> list[str]:
        """By name."""
        return ["m1"] * (bool(self.entry) and not self.is_learner) + [f"m{n}" for n in range(2, self.size + 1)]

    def runs(self, name: str) -> bool:
        """Whether that member answers."""
        return name not in self.down and (name != "m1" or self.entry == self.data != "")

    @property
    def has_quorum(self) -> bool:
        """Of the voters that answer."""
        return sum(map(self.runs, self.voters)) > len(self.voters) // 2

    @property
    def is_repaired(self) -> bool:
        """m1 is a voter again, and no note is left."""
        return "m1" in self.voters and self.runs("m1") and not self.is_marked

    def args(self) -> dict[str, Any]:
        """Of the step that a run plans for m1."""
        own = {"name": "m1", "peer_urls": ["https://m1:2380"], "client_urls": ["https://m1:2379"]}
        peer = {"peer": "m2", "peer_endpoint": "https://m2:2379", "peer_ca": "", "peer_cert": "", "peer_key": ""}
        return {**own, **peer, "entry": self.entry, "readd": self.data if self.is_marked else ""}


@dataclass
class Run:
    """One run of the repair, in which the event happens at the command with that number."""

    world: World
    number: int = -1
    event: str = ""
    commands: int = 0
    value: str = ""  # of the canary key
    is_killed: bool = False

    def answer(self, script: str, args: dict[str, Any], host: str) -> str:
        """As builders.work.Work wants it."""
        event = self.event if self.commands == self.number else ""
        self.commands += 1
        if event.endswith(" fails"):
            self.world = replace(self.world, down=self.world.down | {event.split()[0]})
        self.is_killed = self.is_killed or event == "killed before"
        if self.is_killed:
            raise Killed
        before = self.world
        replies = [] if event == "request lost" else self._do(script, args)
        assert self.world.has_quorum or not before.has_quorum, f"{args} has cost the quorum of {before}"
        self.is_killed = event == "killed after"
        if self.is_killed:
            raise Killed
        if script != "etcd_call":
            return "@failed no answer\n" if event.endswith(" lost") else ""
        replies = [_TIMEOUT] * len(args["urls"]) if event.endswith(" lost") else replies
        return "".join(f"@value reply_{n} {coded(reply)}\n" for n, reply in enumerate(replies)) + "@done\n"

    def _do(self, script: str, args: dict[str, Any]) -> list[str]:
        world = self.world
        if script == "etcd_call":
            return [self._request(url[8:10], args["path"], json.loads(args["body"])) for url in args["urls"]]
        if args.get("do") == "start":
            assert args["member_id"] == world.entry, "a member that is not listed would be a second cluster"
            assert world.data == world.entry or world.is_learner, "a voter must never start without its data"
            self.world = replace(world, data=world.entry, is_marked=True, has_joined=True, down=world.down - {"m1"})
        elif args.get("do") == "finish":
            assert "m1" in world.voters, "nothing would tell the next run that the replacement is unfinished"
            self.world = replace(world, is_marked=False)
        return []

    def _request(self, name: str, path: str, body: dict[str, Any]) -> str:
        world = self.world
        is_local = path.endswith(("/list", "/status", "/hashkv"))
        if not world.runs(name) or not (is_local or world.has_quorum):
            return _TIMEOUT
        if "/member/" in path and not self._change(path.rpartition("/")[2], body):
            return '{"message": "etcdserver: refused"}\n@http=400'
        self.value = body["value"] if path.endswith("/put") else self.value
        header = {"cluster_id": "1", "member_id": world.entry if name == "m1" else name[1], "revision": "7"}
        data = {
            "version": "3.5.9",
            "dbSize": "1",
            "hash": 7,
            "ID": "5",
            "succeeded": True,
            "kvs": [{"value": self.value}],
        }
        return (
            json.dumps({"header": header, **data, **({"members": self._listed()} if "/member/" in path else {})})
            + "\n@http=200"
        )

    def _change(self, verb: str, body: dict[str, Any]) -> bool:
        """Whether etcd accepts it."""
        world = self.world
        if verb == "remove":
            assert body["ID"] == world.entry != world.data, "only the entry of the lost member may be removed"
            self.world = replace(world, entry="", is_learner=False)
        elif verb == "add" and not world.entry:
            self.world = replace(world, entry="9", is_learner=self.adds_learner(body), has_joined=False)
        elif verb == "promote" and world.is_learner and world.data == world.entry == body["ID"]:
            self.world = replace(world, is_learner=False)  # also if it has failed just now
        return verb == "list" or self.world != world

    def adds_learner(self, body: dict[str, Any]) -> bool:
        """By the request."""
        return bool(body.get("isLearner"))

    def _listed(self) -> list[dict[str, Any]]:
        world = self.world
        listed = [
            {"ID": str(n), "name": f"m{n}", "peerURLs": [f"https://m{n}:2380"], "clientURLs": [f"https://m{n}:2379"]}
            for n in range(1, world.size + 1)
        ]
        own = listed[0] if world.has_joined else {"peerURLs": listed[0]["peerURLs"]}
        return [{**own, "ID": world.entry, "isLearner": world.is_learner}] * bool(world.entry) + listed[1:]
