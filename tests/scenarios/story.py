"""Reads tests/stories/NAME.yml: what is broken, and what must be found, done and true at the end."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from functools import cache
from pathlib import Path
from typing import Any

import yaml

__all__ = [
    "ENDS",
    "INHERITED",
    "NO_UNDO",
    "ROOT",
    "STORIES",
    "Story",
    "all_stories",
    "only_records",
    "plays_all",
    "plays_release",
    "read_story",
]

ROOT = Path(__file__).resolve().parents[2]
STORIES = ROOT / "tests" / "stories"
INHERITED = "KUBEREVIVE_INHERITED_LAB"
NO_UNDO = "KUBEREVIVE_NO_UNDO"  # set if another scenario of make test-release undoes the same repairs
ENDS = ("healthy", "refused", "partly")  # all repaired | nothing changed but by steps | what can be reached is repaired

# That a function or a workload fails may follow from any fault, as long as the finding names its cause.
SYMPTOMS = (
    *("node.pod_network_broken", "node.logs_unavailable", "node.canary_failed", "network.service_rules_missing"),
    *("workload.down", "workload.node_at_fault", "workload.needed_down"),
)


@dataclass(frozen=True)
class Story:
    """What one scenario says. Pairs are (finding code or step kind, host); host "one": any, but only one."""

    name: str
    says: str
    profile: str
    encryption: str = ""  # the provider that encrypts secrets at rest
    control_plane: str = "pods"  # or units: what runs its components
    layout: str = "kubeadm"  # the installer that the lab looks like
    topology: str = "3+1"  # masters and workers
    vm: tuple[str, ...] = ()  # nodes that are virtual machines
    database: int = 0  # MiB that etcd is filled to
    user: str = "root"  # whom the operator logs in as: root, ops or opspw
    backup: tuple[str, ...] | None = None  # faults after which backup.yml runs, before it breaks; all runs get the key
    healthy_first: bool = False  # a repair must leave the unbroken cluster alone; always so on another layout
    breaks: tuple[dict[str, Any], ...] = ()
    off: tuple[str, ...] = ()  # nodes that lose their power at the end and stay off
    # nodes that a fault gave another address: the operator has written it into the inventory
    moved: tuple[str, ...] = ()
    settle: int = 15  # seconds the broken cluster gets before it is looked at
    playbook: str = "recover-power-loss"
    allow: tuple[str, ...] = ()  # {m3} is the address of that node, if it has moved; {backup} the time of the backup
    # Consents that the repair must ask for at its end, each with the patterns of its list. A further run gets them.
    asks: dict[str, list[str]] = field(default_factory=dict)
    settings: dict[str, Any] = field(default_factory=dict)  # other variables that the operator sets
    finds: frozenset[tuple[str, str]] = frozenset()  # root causes: exactly these
    evidence: dict[str, str] = field(default_factory=dict)  # finding code -> words that its evidence has
    follows: tuple[str, ...] = ()  # patterns of codes that may be there too, each explained by a cause
    steps: frozenset[tuple[str, str]] = frozenset()
    # Steps that may come in addition, because a preview cannot know of them. Each mention of a host allows one step.
    also: tuple[tuple[str, str], ...] = ()
    fails: frozenset[tuple[str, str]] = frozenset()  # steps that are begun, and end with all as it was before
    fails_first: frozenset[tuple[str, str]] = frozenset()  # steps whose failure shows a cause that the run then repairs
    leaves: frozenset[tuple[str, str]] = frozenset()  # findings that are there at the end as well: a person's turn
    failing: tuple[str, ...] = ()  # functions that fail at the end, because of such a finding
    unknown: frozenset[tuple[str, str]] = frozenset()  # checks that must have no result at the end
    changes: tuple[str, ...] = ()  # patterns of the objects in the API whose content the repair must change
    refuses: dict[str, str] = field(default_factory=dict)  # finding code -> words of the reason
    ends: str = "healthy"
    prove: tuple[tuple[str, str], ...] = ()  # (host, sh that must succeed at the end)
    # (host, sh that succeeds once it is time): the repair is killed then, and begun anew
    interrupt: tuple[tuple[str, str], ...] = ()
    half_done: bool = False  # these interruptions are part of the fault: findings and steps are those after them
    # (host, sh that succeeds once it is time, sh that runs there then).
    # Without the second script, another operator starts the same playbook.
    meanwhile: tuple[tuple[str, str, str], ...] = ()
    rejects: dict[str, str] = field(default_factory=dict)  # snapshot on m1 that is tried first -> words of the reason
    kills: int = 0  # before the repair, so many others are killed at a moment nobody chose
    debug: bool = False  # the repair runs with every switch that makes Ansible talkative
    served: bool = False  # a client asks through the load balancer all the while, and none of its requests may fail
    unattended: bool = False  # the repair is a job on a machine beside the cluster, started by its timer
    # labs whose clusters the same job has: name, profile, fault; cut: its power is
    beside: tuple[dict[str, Any], ...] = ()
    shows: tuple[str, ...] = ()  # regular expressions that the screen of the repair matches
    canary: str = ""  # diagnosis: that runs with --tags canary | repair: all canary pods after it must succeed
    logins: bool = False  # wrong logins are tried as well
    known_to: str = ""  # from this node's address alone, the broken cluster's inventory is made
    kept: bool = False  # at the end, a kubeconfig and the logs are fetched as well
    removes: bool = False  # at the very end, the backups of the repair are removed with consent
    # Findings that only return after the undo when pods start again, each with the sh for m1 that restarts those pods.
    dormant: dict[str, str] = field(default_factory=dict)
    undo: bool = True  # false: the scenario itself changes what the repair has made, so no undo would touch that
    rebooted: tuple[str, ...] = ()  # at the very end, these nodes lose their power: the repair must have lasted
    rebooted_leaves: frozenset[tuple[str, str]] = frozenset()  # the warnings that only that power cut shows
    # Runs of check-reboot at the very end: before (sh for m1), limit, rc, finds (all codes), says (patterns of lines).
    # Also faults (injected first), and repair (the consents with which repair-reboot must then repair it all).
    # cut: the nodes that lose their power before. untouched: the consents with which repair-reboot must change nothing.
    # by_hand: node -> sh, the operator's edits before the repair.
    next_boot: tuple[dict[str, Any], ...] = ()
    # Playbook -> the most tasks, forks, ssh calls and API requests of one more run on the healthy cluster.
    budget: dict[str, dict[str, int]] = field(default_factory=dict)
    # Findings whose commands the operator types at the very end, each with the sh that must then succeed on its node.
    typed: dict[str, str] = field(default_factory=dict)
    must_fail: bool = False  # a scenario that claims something untrue
    traceless: bool = (
        False  # nothing of its faults outlasts the repair: its lab serves the next scenario of the same kind
    )
    everyday: bool = False  # make test plays it too; `like` does not pass this on
    each_release: bool = False  # make test-release plays it even if others cover the same; nor does `like` pass this on

    @property
    def nodes(self) -> tuple[str, ...]:
        """The lab's nodes of Kubernetes."""
        masters, workers = (int(word) for word in self.topology.split("+"))
        return (*(f"m{n + 1}" for n in range(masters)), *(f"w{n + 1}" for n in range(workers)))

    @property
    def masters(self) -> tuple[str, ...]:
        """Its control plane."""
        return tuple(n for n in self.nodes if n.startswith("m"))

    @property
    def members(self) -> tuple[str, ...]:
        """The machines that run etcd."""
        return ("e1", "e2", "e3") if self.layout.startswith("etcd-") else self.masters

    @property
    def on(self) -> tuple[str, ...]:
        """The machines that can be reached."""
        return tuple(n for n in dict.fromkeys((*self.nodes, *self.members)) if n not in self.off)

    @property
    def out(self) -> Path:
        """Everything the scenario leaves for a reader."""
        return ROOT / "tests" / "output" / self.name

    @property
    def kind(self) -> tuple[str, ...]:
        """What its lab is a copy of."""
        cluster = (self.profile, self.topology, self.control_plane, self.encryption, str(self.database), self.layout)
        return (*cluster, *self.vm)

    @property
    def load(self) -> int:
        """Return the load of its labs, in plain nodes. Cilium's agents compile at each start, and QEMU emulates."""
        per_node = 2 if self.layout == "cilium" else 1
        return per_node * len(self.nodes) * len(self.labs) + self.database // 256 + 4 * len(self.vm)

    @property
    def starts_healthy(self) -> bool:
        """Return whether a repair of the unbroken cluster comes first, which must leave it alone."""
        return self.healthy_first or self.layout != "kubeadm"

    @property
    def lab(self) -> str:
        """The name of its lab: its own, unless it takes over that of an earlier scenario."""
        return os.environ.get(INHERITED) or self.name

    @property
    def labs(self) -> tuple[str, ...]:
        """Names of all its labs, its own first."""
        return (self.lab, *(str(lab["name"]) for lab in self.beside))

    @property
    def inventory(self) -> Path:
        """The lab as the operator's inventory."""
        return self.out / "inventory.yml"

    @property
    def renews(self) -> bool:
        """Whether certificates of a living cluster are renewed, which no node and no member of etcd may notice."""
        return self.playbook == "renew-certificates" or self.kills > 0

    @property
    def is_undone(self) -> bool:
        """Return whether the scenario also undoes its run and repairs again. make test has no time for that."""
        return bool(self.steps) and self.undo and (not self.everyday or plays_all()) and not os.environ.get(NO_UNDO)

    @property
    def is_successful(self) -> bool:
        """Whether the repair's exit code is 0."""
        return self.ends == "healthy" and not self.fails

    @property
    def codes(self) -> frozenset[str]:
        """The codes of the root causes."""
        return frozenset(code for code, _ in self.finds)

    def placed(self, pairs: Iterable[tuple[str, str]]) -> frozenset[tuple[str, str]]:
        """Return the pairs with a single host replaced by "one" where the story says so: elections decide the host."""
        seen = frozenset(pairs)
        loose = {word for word, host in self.finds | self.steps if host == "one"}
        alone = {word for word in loose if sum(each == word for each, _ in seen) == 1}
        return frozenset((word, "one" if word in alone else host) for word, host in seen)

    def needless(self, steps: Iterable[tuple[str, str]]) -> list[tuple[str, str]]:
        """Return the steps that are left after each entry of `steps` and `also` has allowed one of them."""
        allowed, left = Counter((*self.steps, *self.also)), []
        for kind, host in steps:
            if entry := next((each for each in ((kind, host), (kind, "one")) if allowed[each]), None):
                allowed[entry] -= 1
            else:
                left.append((kind, host))
        return left

    def may_follow(self, code: str) -> bool:
        """Whether a finding of this code may be there as a consequence."""
        return any(fnmatchcase(code, pattern) for pattern in (*self.follows, *SYMPTOMS))


def _loaded(path: Path) -> Any:
    return yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)


def read_story(path: Path) -> Story:
    """Parse a scenario file, and reject unknown keys. `like: NAME` takes the defaults from that scenario."""
    raw: dict[str, Any] = _loaded(path)
    raw.setdefault("everyday", False)
    raw.setdefault("each_release", False)
    while like := raw.pop("like", ""):
        raw = {**_loaded(path.with_stem(like)), **raw}
    known = set(Story.__dataclass_fields__) - {"name"}
    if unknown := set(raw) - known:
        raise ValueError(f"{path}: unknown {', '.join(sorted(unknown))}; known: {', '.join(sorted(known))}")
    for pairs in ("finds", "steps", "fails", "fails_first", "leaves", "rebooted_leaves", "unknown"):
        raw[pairs] = frozenset((word, host) for word, hosts in raw.get(pairs, {}).items() for host in hosts)
    of_nodes = ("vm", "rebooted", "off", "moved")
    for parts in (
        *of_nodes,
        "breaks",
        "allow",
        "follows",
        "beside",
        "changes",
        "shows",
        "failing",
        "next_boot",
    ):
        raw[parts] = tuple(raw.get(parts, ()))
    if unknown := {key for fault in raw["breaks"] for key in fault} - {"fault", "at"}:
        raise ValueError(f"{path}: an item of breaks has the keys fault and at, not {', '.join(sorted(unknown))}")
    if not isinstance(also := raw.get("also", {}), dict):
        raise ValueError(f"{path}: also names the hosts of each kind, as in {{kubelet_start: [m1]}}")
    raw["also"] = tuple((kind, host) for kind, hosts in also.items() for host in hosts)
    raw["backup"] = tuple(raw["backup"]) if "backup" in raw else None
    raw["prove"] = tuple((str(p["at"]), str(p["sh"])) for p in raw.get("prove", ()))
    raw["interrupt"] = tuple((str(p["at"]), str(p["when"])) for p in raw.get("interrupt", ()))
    raw["meanwhile"] = tuple((str(p["at"]), str(p["when"]), str(p.get("sh", ""))) for p in raw.get("meanwhile", ()))
    story = Story(name=path.stem, **raw)
    if story.ends not in ENDS:
        raise ValueError(f"{path}: ends is one of {', '.join(ENDS)}, not {story.ends!r}")
    if story.traceless and (not story.is_successful or story.leaves or story.unattended):
        raise ValueError(f"{path}: only a scenario that ends healthy, without any finding or job, is traceless")
    return story


@cache
def all_stories() -> tuple[Story, ...]:
    """Every scenario of the repository."""
    return tuple(read_story(path) for path in sorted(STORIES.glob("*.yml"), key=lambda path: path.stem))


def plays_all() -> bool:
    """Return whether this is make test-all or make test-release, which play more than make test and record it."""
    return os.environ.get("KUBEREVIVE_SCENARIOS") in ("all", "release")


def plays_release() -> bool:
    """Return whether this is make test-release."""
    return os.environ.get("KUBEREVIVE_SCENARIOS") == "release"


def only_records() -> bool:
    """Return whether this is make record, which breaks and diagnoses, and repairs nothing."""
    return os.environ.get("KUBEREVIVE_SCENARIOS") == "record"
