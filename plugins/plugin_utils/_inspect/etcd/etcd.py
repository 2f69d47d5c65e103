"""Facts of layer etcd: the manifest, the data on disk, the process, and what the member itself answers."""

from __future__ import annotations

import posixpath
import re
from dataclasses import dataclass, field, replace
from typing import Any

from ..edits.ending import Ending, ending_of
from ..host.units import Unit, held_by, unit_of
from ..network.connections import Unreached, unreached
from ..records import FileFact, Section
from ..text.flags import flag_values, flags_of
from ..text.logs import last_log_lines, written_at
from ..text.manifests import ManifestUnreadable, command_line, component_of, pod_of
from ..text.paths import is_below, is_inside
from ..text.scalars import integer
from . import etcd_gateway
from .etcd_content import Newest, Position, Resource, hash_errors, hashes, newest_objects, position, resources, used
from .etcd_gateway import Member, Status
from .etcd_log import Blocked, blocked, log_words, once_each, user_of
from .etcd_metrics import Fsyncs, read_fsyncs
from .etcd_snapshots import Snapshot, as_noted, failed_to_restore, snapshots
from .etcd_unseen import OtherData, Unseen, unseen

__all__ = ["EtcdFacts", "Member", "Status", "data_dir_of", "parse", "wal_of"]

_OWN_LINE = re.compile(r"""^ *- *["']?--initial-cluster=""", re.MULTILINE)  # as etcd_member.sh rewrites it
_NO_PLACE = ": no hostPath"
_LOGIN = re.compile("CommonName of client sending|user name is empty")  # with --client-cert-auth, and without
_QUOTA = 2 << 30  # etcd's default
# Seconds within which a failing member logs its error again (systemd restarts it within seconds, the kubelet within
# 300). If a process runs, any older error is from an earlier process.
_UNIT_AGAIN, _POD_AGAIN = 120, 600


@dataclass(frozen=True)
class EtcdFacts:
    """The etcd member of one node, as a static pod or a systemd unit."""

    # a manifest (or unit) for etcd is here, or was moved away by this project
    present: bool
    # with content (it holds no secret)
    manifest: FileFact | None = None
    # where a run moved the manifest (of a unit: the drop-in that keeps it from starting), or empty
    manifest_held: str = ""
    # the manifest is YAML of kind Pod
    parses: bool = False
    # --name
    name: str = ""
    # on the node, whatever the pod calls it
    data_dir: str = ""
    # --data-dir: the path as the process knows it
    data_flag: str = ""
    # no volume of the pod contains it, so the data ends with each container
    data_unmounted: bool = False
    # on the node
    wal_dir: str = ""
    # where links lead from <data_dir>/member, if anywhere else
    data_real: str = ""
    # a link on the way that leads nowhere: "PATH -> TARGET"
    dangling: str = ""
    # --initial-advertise-peer-urls
    peer_urls: tuple[str, ...] = ()
    # --advertise-client-urls
    client_urls: tuple[str, ...] = ()
    # entries name=url
    initial_cluster: tuple[str, ...] = ()
    # --initial-cluster stands on a line of its own, so that it can be changed without touching the rest
    rejoinable: bool = True
    # existing | new | "" (absent)
    initial_state: str = ""
    cert_file: str = ""
    key_file: str = ""
    ca_file: str = ""
    # <data_dir>/member exists
    data_there: bool = False
    wal_files: int = 0
    # None: not readable, or the member reads with a quorum
    wal_end: Position | None = None
    # bytes of member/snap/db; 0: missing
    db_size: int = 0
    # index of the last raft entry in the database; only read if the member's first write times out
    db_index: int = 0
    # revision of the last change in the database; 0: not reported, or the member reads with a quorum
    db_revision: int = 0
    # an earlier run could not restore the database
    db_damaged: bool = False
    # newest of db and wal, epoch seconds
    data_mtime: int = 0
    # something listens on its client port; None: not inspected
    listening: bool | None = None
    # None: no answer, or not understood
    status: Status | None = None
    # by this member's list
    members: tuple[Member, ...] = ()
    # a linearizable read through this member worked; None: not asked
    linearizable: bool | None = None
    # keys under /registry, None: not reported
    objects: int | None = None
    # last lines of the newest container log
    log_tail: tuple[str, ...] = ()
    # curl | "" (no tool: could not tell)
    asked_with: str = ""
    # the client URL it was asked at
    endpoint: str = ""
    # it answers, but does not accept JSON requests
    gateway_off: bool = False
    # it answers, but authentication is enabled, and the gateway takes no certificate for that
    needs_login: bool = False
    # why it did not answer: curl's message
    ask_error: str = ""
    # why the data directory could not be inspected (it may be full of data), or empty
    data_unreadable: str = ""
    # bytes of pages in use in snap/db (the file grows in steps of 16 MiB); -1: not reported
    db_used: int = -1
    # bytes of a page of that file; 0: not reported
    db_page: int = 0
    # where manifests are held on this node
    held_dir: str = ""
    manifests_dir: str = ""
    # path, in the manifests directory or moved away
    apiserver_manifest: str = ""
    # where a run moved kube-apiserver's manifest, or empty
    apiserver_held: str = ""
    # ID of the new member that a run has begun to start here, or empty
    readd: str = ""
    # what the member was judged to be when its manifest was moved away, while its data is still that
    held_state: str = ""
    # the evidence at that time
    held_line: str = ""
    # systemd unit, if etcd is not a static pod
    unit: str = ""
    # what systemd says of that unit
    service: Unit | None = None
    # of a unit: the files that say how it joins (--initial-cluster)
    join_files: tuple[str, ...] = ()
    # configuration files of the unit that are empty
    empty_files: tuple[str, ...] = ()
    # if kube-apiserver is not a static pod
    apiserver_unit: str = ""
    # when the newest log was written, epoch seconds
    log_mtime: int = 0
    # last lines of the log before it: only if the newest is short
    log_previous: tuple[str, ...] = ()
    # what blocks it, according to its log
    blocked: Blocked = field(default_factory=Blocked)
    # hash of the member's own data; only asked under the CORRUPT alarm
    data_hash: str = ""
    # the member list from the peer URL, while the member waits for a quorum and answers no client
    last_members: tuple[etcd_gateway.Member, ...] = ()
    # (member ID, hash) of all members at one revision; the leader reports them
    hashes: tuple[tuple[str, str], ...] = ()
    # (member ID, reason) of the members that sent the leader no hash
    hash_errors: tuple[tuple[str, str], ...] = ()
    # the size of each resource; the leader reports them, under the NOSPACE alarm
    resources: tuple[Resource, ...] = ()
    # the objects created last; only read in a cluster of one, if there are several control plane nodes
    newest: Newest | None = None
    # bytes that its database may not exceed
    quota: int = _QUOTA
    # None: no process runs, or it runs on what data_dir shows
    other_data: OtherData | None = None
    unseen: Unseen = field(default_factory=Unseen)
    # Backups on this node, the newest first; only looked for if it does not read with a quorum, or is new.
    snapshots: tuple[Snapshot, ...] = ()
    # the operator has named the snapshot
    snapshot_named: bool = False
    # the run and the source file, if etcd_restore.sh made the data
    restored: str = ""
    # epoch seconds of that restore, if clients may have seen later revisions than the data had
    rewound: int = 0
    # other members to which it has no connection, and none could be made
    unreached: tuple[Unreached, ...] = ()
    # as the first inspection of a run found them; None: not reported
    fsyncs: Fsyncs | None = None
    ending: Ending = field(default_factory=Ending)

    @property
    def known_members(self) -> tuple[Member, ...]:
        """Return the member list from the client URL or, without a quorum, from the peer URL."""
        return self.members or self.last_members

    @property
    def closed(self) -> str:
        """Return why a member that answers cannot be queried, or ""."""
        if self.needs_login:
            return (
                "etcd has authentication enabled (etcdctl auth enable), "
                "and its JSON gateway accepts no certificate as a login"
            )
        return "etcd does not accept JSON requests (--enable-grpc-gateway=false)" if self.gateway_off else ""

    @property
    def own_wal(self) -> bool:
        """Return whether the WAL is outside the data directory (--wal-dir)."""
        return bool(self.wal_dir) and self.wal_dir != f"{self.data_dir}/member/wal"

    @property
    def here(self) -> bool:
        """Return whether this node has a manifest or a unit for etcd."""
        return self.manifest is not None or bool(self.unit)

    @property
    def has_restored(self) -> bool:
        """Return whether the member's data was restored from the snapshot that the operator names."""
        return self.snapshot_named and self.restored.partition(" ")[2] in map(as_noted, self.snapshots)

    @property
    def source(self) -> str:
        """Return the path of the manifest, or "unit NAME"."""
        return self.manifest.path if self.manifest is not None else f"unit {self.unit}"


def parse(section: Section) -> EtcdFacts:
    """Build the etcd facts from the records of the probe's section."""
    manifest = section.file(section.value("manifest")) if section.value("manifest") else None
    unit = section.value("unit")
    if manifest is None and not unit:
        return EtcdFacts(present=False)
    service = unit_of(section, "etcd")
    held = section.value("held_dir")
    apiserver = section.value("apiserver_manifest")
    facts = EtcdFacts(
        present=True,
        manifest=manifest,
        manifest_held=manifest.path if manifest and is_inside(manifest.path, held) else held_by(service),
        held_dir=held,
        manifests_dir=section.value("manifests_dir"),
        apiserver_manifest=apiserver,
        apiserver_held=apiserver if is_inside(apiserver, held) else held_by(unit_of(section, "kube-apiserver")),
        readd=section.value("readd"),
        unit=unit,
        service=service,
        join_files=section.all("told_by"),
        empty_files=section.all("empty_file"),
        apiserver_unit=section.value("apiserver_unit"),
        listening={"yes": True, "no": False}.get(section.value("listening")),
        unreached=unreached(section),
        snapshots=snapshots(section),
        snapshot_named=bool(section.value("snapshot_named")),
        restored=section.value("restored"),
        rewound=section.number("rewound"),
        ending=ending_of(section, "words", bool(unit)),
    )
    facts = _with_unit_flags(facts, section) if manifest is None else _with_flags(facts)
    facts = replace(facts, blocked=blocked(section, facts.blocked.user))
    return _with_answers(_with_hold_note(_with_data(facts, section), section), section)


def data_dir_of(manifest: str) -> str:
    """Return the node's data directory of etcd, given the text of its manifest."""
    return _with_flags(EtcdFacts(True, FileFact("", "ok", content=manifest))).data_dir


def wal_of(manifest: str) -> str:
    """Return the node's directory with the write-ahead log, given the text of an etcd manifest."""
    facts = _with_flags(EtcdFacts(True, FileFact("", "ok", content=manifest)))
    return facts.wal_dir or f"{facts.data_dir}/member/wal"


def _with_flags(facts: EtcdFacts) -> EtcdFacts:
    """Add the settings from the static pod manifest, if that parses."""
    try:
        pod = pod_of(facts.manifest.content if facts.manifest else "")
        container = component_of(pod, "etcd")
        environment = {each.get("name"): str(each.get("value", "")) for each in container.get("env") or ()}
        flags = {
            "quota-backend-bytes": environment.get("ETCD_QUOTA_BACKEND_BYTES", ""),
            **flag_values(flags_of(command_line(container))),
        }
    except ManifestUnreadable:
        return facts
    configured = _with_values(facts, flags)
    return replace(
        configured,
        parses=True,
        data_unmounted=_is_unmounted(pod, container, configured.data_dir),
        blocked=Blocked(user=user_of(pod, container)),
        rejoinable=_OWN_LINE.search(facts.manifest.content if facts.manifest else "") is not None,
        data_dir=_path_on_node(pod, container, configured.data_dir),
        wal_dir=_path_on_node(pod, container, configured.wal_dir),
    )


def _with_unit_flags(facts: EtcdFacts, section: Section) -> EtcdFacts:
    """Add the settings from the flags of the systemd unit."""
    flags = flag_values(section.all("flag"))
    return replace(
        _with_values(facts, flags),
        parses=all(flags.get(flag) for flag in ("name", "data-dir", "initial-cluster")),
        rejoinable=len(facts.join_files) == 1,
    )


def _with_values(facts: EtcdFacts, flags: dict[str, str]) -> EtcdFacts:
    """Add the values of etcd's flags to the facts."""
    return replace(
        facts,
        name=flags.get("name", ""),
        data_dir=flags.get("data-dir", ""),
        data_flag=flags.get("data-dir", ""),
        wal_dir=flags.get("wal-dir", ""),
        peer_urls=_list(flags.get("initial-advertise-peer-urls", "")),
        client_urls=_list(flags.get("advertise-client-urls", "")),
        initial_cluster=_list(flags.get("initial-cluster", "")),
        initial_state=flags.get("initial-cluster-state", ""),
        cert_file=flags.get("cert-file", ""),
        key_file=flags.get("key-file", ""),
        ca_file=flags.get("trusted-ca-file", ""),
        quota=max(0, integer(flags.get("quota-backend-bytes", "")) or 0) or _QUOTA,
    )


def _is_unmounted(pod: dict[str, Any], container: dict[str, Any], path: str) -> bool:
    """Return whether the path is in no lasting volume of the container.

    An emptyDir ends with its pod, so it does not count. A relative path begins at the root of the container.
    """
    empty = {v.get("name") for v in pod["spec"].get("volumes") or () if "emptyDir" in v}
    mounts = container.get("volumeMounts") or ()
    kept = tuple(str(m.get("mountPath", "")).rstrip("/") + "/" for m in mounts if m.get("name") not in empty)
    return bool(mounts and path) and not f"{posixpath.normpath(posixpath.join('/', path))}/".startswith(kept)


def _path_on_node(pod: dict[str, Any], container: dict[str, Any], path: str) -> str:
    """Translate a path of the container to the node; append ": no hostPath" if its volume is no plain hostPath."""
    sources = {v.get("name"): (v.get("hostPath") or {}).get("path", "") for v in pod["spec"].get("volumes") or []}
    mounts = {str(m.get("mountPath", "")).rstrip("/"): m for m in container.get("volumeMounts") or []}
    place = max((p for p in mounts if is_below(path, p)), key=len, default="")
    if not place:
        return path
    source = str(sources.get(mounts[place].get("name")) or "").rstrip("/")
    if not source or mounts[place].get("subPath"):
        return f"{path}{_NO_PLACE}"
    return source + path[len(place) :]


def _list(text: str) -> tuple[str, ...]:
    return tuple(part for part in text.split(",") if part)


def _with_data(facts: EtcdFacts, section: Section) -> EtcdFacts:
    """Add the state of the data directory, the WAL and the database to the facts."""
    states = [section.value(key, "not inspected") for key in ("data_state", "member_state", "wal_state")]
    unreadable = next((s for s in states if s not in ("ok", "missing")), "")
    directory = section.value("data_dir", facts.data_dir)
    wal = section.value("wal_dir", f"{directory}/member/wal")
    db = section.file(f"{directory}/member/snap/db")
    db_used, db_page = used(section.value("db_meta"))
    times = [
        f.mtime for path, f in section.files.items() if is_inside(path, f"{directory}/member") or is_inside(path, wal)
    ]
    not_looked_at = _not_looked_at(facts, directory, wal)
    other_data, found = unseen(section)
    return replace(
        facts,
        other_data=None if not_looked_at else other_data,
        unseen=found,
        data_dir=directory,
        wal_dir=wal,
        data_real=section.value("data_real"),
        dangling=section.value("dangling"),
        data_there=states[1] == "ok",
        data_unreadable=not_looked_at or unreadable,
        wal_files=section.number("wal_files"),
        wal_end=position(section.value("position")),
        db_size=db.size,
        db_used=db_used,
        db_page=db_page,
        db_index=section.number("db_index"),
        db_revision=section.number("db_revision"),
        db_damaged=failed_to_restore(section, db),
        data_mtime=max(times, default=0),
    )


def _not_looked_at(facts: EtcdFacts, directory: str, wal: str) -> str:
    """Return why the probe has not inspected the real data directory, or "".

    The probe parses the manifest in a simpler way, and may arrive at another path.
    """
    if facts.data_unmounted:
        return f"no hostPath in the manifest contains {facts.data_flag}"
    for configured, seen in ((facts.data_dir, directory), (facts.wal_dir, wal)):
        if configured.endswith(_NO_PLACE):
            return f"no hostPath in the manifest contains {configured.removesuffix(_NO_PLACE)}"
        if configured and configured.rstrip("/") != seen.rstrip("/"):
            return f"the data is in {configured}, which was not inspected"
    return ""


def _with_hold_note(facts: EtcdFacts, section: Section) -> EtcdFacts:
    """Add the state and evidence that a hold noted, if the data has not changed since.

    The note has: state, WAL files, bytes of the database, time, evidence. The state "restoring" also counts with
    changed data, because an undo puts the earlier data back.
    """
    parts = section.value("held_why").split(" ", 4)
    if len(parts) != 5 or not parts[3].isdigit() or not facts.manifest_held:
        return facts
    state, wal_files, db_size, at, line = parts
    logs = facts.own_wal or wal_files == str(facts.wal_files)  # a hold counts those below the data directory
    same = logs and db_size == str(facts.db_size) and facts.data_mtime <= int(at)
    return replace(facts, held_state=state, held_line=line) if same or state == "restoring" else facts


def _with_answers(facts: EtcdFacts, section: Section) -> EtcdFacts:
    """Add the member's log lines and the answers of its gateway."""
    newest = log_words(section.outputs.get("log_0"))
    previous = log_words(section.outputs.get("log_1"))
    if facts.listening and _log_time(section, 0) - _log_time(section, 1) > _POD_AGAIN:
        previous = ()
    facts = replace(
        facts,
        asked_with=section.value("asked_with"),
        cert_file=section.value("asked_cert", facts.cert_file),
        key_file=section.value("asked_key", facts.key_file),
        endpoint=section.value("endpoint"),
        log_tail=newest,
        log_mtime=_log_time(section, 0),
        log_previous=previous if len(newest) < 30 else (),
    )
    if facts.unit:
        log = last_log_lines(section, "etcd")
        # A unit's journal spans processes.
        since = log.written - _UNIT_AGAIN if facts.listening else 0
        tail = once_each(line.text for line in log.lines if line.at is None or line.at.timestamp() >= since)
        facts = replace(facts, log_tail=tail, log_mtime=log.written, log_previous=())
    first = _reply(section, "status")
    if first is None:
        return facts
    status = etcd_gateway.status(first)
    read = _reply(section, "linearizable")
    members = etcd_gateway.members(listed) if (listed := _reply(section, "members")) else ()
    objects = _reply(section, "objects")
    needs_login = any(each and _LOGIN.search(each.error) for each in (first, read))
    return replace(
        facts,
        listening=True if first.http > 0 else facts.listening,
        status=status,
        quota=status.quota if status is not None and status.quota else facts.quota,
        gateway_off=first.http == 404,
        needs_login=needs_login,
        ask_error=first.error or (read.error if read else ""),
        members=members,
        last_members=etcd_gateway.peer_members(told.text) if (told := section.outputs.get("peer_members")) else (),
        linearizable=read.ok if read and not needs_login and read.http != 404 else _healthy(section),
        objects=etcd_gateway.count(objects) if objects else None,
        data_hash=etcd_gateway.hash_of(own) if (own := _reply(section, "hash")) else "",
        hashes=hashes(section),
        hash_errors=hash_errors(section),
        newest=newest_objects(section),
        resources=resources(section.all("largest")),
        fsyncs=read_fsyncs(section.outputs["answers"].text),
    )


def _healthy(section: Section) -> bool | None:
    """Return whether /health, which needs a quorum, succeeded. Only asked if the member rejects JSON requests."""
    reply = _reply(section, "health")
    said = str(reply.data.get("health", "")) if reply else ""
    return said == "true" if said else None


def _reply(section: Section, name: str) -> etcd_gateway.Reply | None:
    """Return etcd's reply to the request `name`, or None if the probe has none."""
    output = section.outputs.get("answers" if name in _ASKED else name)
    if output is None:
        return None
    if name not in _ASKED:
        return etcd_gateway.reply(output.text)
    texts = etcd_gateway.split(output.text)
    number = _ASKED.index(name)
    return etcd_gateway.reply(texts[number]) if number < len(texts) else None


_ASKED = ("status", "members", "linearizable", "objects")  # in this order, see kr_etcd_ask of etcd.sh


def _log_time(section: Section, number: int) -> int:
    return written_at(section, section.value(f"log_file_{number}"), f"log_{number}")
