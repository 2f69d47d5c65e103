"""Plan of the repair holder_remove."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypedDict

from ..._diagnose.edits.components import COMPONENTS, RUNTIME, unit_of
from ..._diagnose.etcd.etcd_split import wrong_cluster
from ..._diagnose.holders.taken import RESOURCE_TAKEN, Taken, taken_on, title_of
from ...model import Cluster, Finding, Node
from ..consents import STOP_UNIT
from ..file_change import FileChange, moved_away
from ..guards.etcd_start import unheld_of_etcd, unheld_of_kubelet
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing

__all__ = ["HolderArgs", "RemovalArgs"]

_LEFTOVER = "host.remove_leftover"


class RemovalArgs(TypedDict):
    """One holder, and the users that wait for it."""

    title: str
    # A function of holder_remove.sh, without its prefix.
    removal: str
    # The process's ID, the path, the interface, the container or the unit.
    target: str
    # What the node must still find there: the start of the process, the state of the path, or the addresses.
    seen: str
    # Each resource as its user and its line for holders.sh.
    claims: list[list[str]]
    # The users' units, which systemd may have given up.
    units: list[str]


class HolderArgs(Conditions):
    """The arguments of holder_remove."""

    removals: list[RemovalArgs]


def _is_removable(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Tell whether a run may remove the holder. If the finding has a cause, the holder may be in the right."""
    own = (taken for taken in taken_on(cluster, node.name) if taken.claim.resource == finding.about)
    return not finding.cause and any(taken.removal for taken in own)


def _consent(taken: Taken) -> str:
    return STOP_UNIT.replace("UNIT", taken.holder.unit) if taken.removal == "stop_unit" else _LEFTOVER


def _change(taken: Taken) -> tuple[str, str, str]:
    """Return the title, the target and what was seen of it."""
    holder = taken.holder
    if taken.removal == "end_process":
        return f"end the leftover {holder.program} (PID {holder.pid})", str(holder.pid), holder.start_tick
    if taken.removal == "stop_unit":
        return f"stop and disable {holder.unit}", holder.unit, ""
    if taken.removal == "move_path":
        return f"move the leftover {holder.path} aside", holder.path, holder.state
    if taken.removal == "remove_addresses":
        addresses = " ".join(holder.addresses)
        return f"take the leftover address {addresses} off {taken.claim.name}", taken.claim.name, addresses
    return f"rename the leftover container {holder.container[:12]}", holder.container, holder.state


def _removals(node: Node, chosen: list[Taken]) -> list[RemovalArgs]:
    """Return one removal for each holder, which may hold several resources."""
    removals: dict[str, RemovalArgs] = {}
    for taken in chosen:
        title, target, seen = _change(taken)
        new = RemovalArgs(title=title, removal=taken.removal or "", target=target, seen=seen, claims=[], units=[])
        removal, user = removals.setdefault(title, new), taken.claim.user
        removal["claims"].append([user, taken.claim.resource])
        if user in COMPONENTS and (unit := unit_of(node, user)):
            removal["units"].append(unit)
    return list(removals.values())


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[HolderArgs]:
    """Plan the removals that have their consent. If none has, the planner asks for all."""
    named = {finding.about for finding in findings}
    due = [taken for taken in taken_on(cluster, node.name) if taken.removal and taken.claim.resource in named]
    if not due:
        raise Refuse("nothing that a run may remove holds a port, lock or path of this node")
    chosen = [taken for taken in due if _consent(taken) in cluster.allow] or due
    users = {taken.claim.user for taken in chosen}
    removals = _removals(node, chosen)
    args: HolderArgs = {"removals": removals}
    if users & {"kubelet", RUNTIME}:
        if not node.is_master and (why := wrong_cluster(cluster)):
            raise Refuse(f"{why}, so a kubelet that starts would stop its pods: restore etcd first", later=True)
        args["unheld"] = unheld_of_kubelet(node, cluster)
    elif "etcd" in users:
        args["unheld"] = unheld_of_etcd(node, cluster)
    titles = [removal["title"] for removal in removals]
    names = " and ".join(sorted(title_of(node, user) for user in users))
    consent = " ".join(dict.fromkeys(map(_consent, chosen)))
    return Planned(f"{'; '.join(titles)}, so that {names} can start", args, consent, covers=titles)


def _started(args: HolderArgs) -> set[str]:
    """Return the kubelet and the runtime, if the step lets them start."""
    return {user for removal in args["removals"] for user, __ in removal["claims"]} & {"kubelet", RUNTIME}


def _files(args: HolderArgs) -> Iterator[FileChange]:
    return moved_away(removal["target"] for removal in args["removals"] if removal["removal"] == "move_path")


StepKind[HolderArgs](
    "holder_remove",
    "host",
    28,  # before service_start
    _plan,
    answers=(Case(RESOURCE_TAKEN, when=_is_removable),),
    apply="holder_remove_apply.py",
    restarts=Restarts(_started),
    may_fail=True,
    is_partial=True,
    files=_files,
    undo=Undoing("if_named", "the holder would be in the way of the component again, at its next start at the latest"),
    doc="""Remove what holds a port, lock or path that a component needs.

With the consent C(host.remove_leftover), it removes a leftover that nobody owns. It ends a process of the same
component that neither a unit nor the kubelet's runtime runs. It moves an empty directory, an empty file, a dangling
link, or a socket or pid file without its process to the run directory. It renames a container of Docker that does not
run, and takes an address that no pod uses off a bridge of the pod network.

With the consent C(host.stop_unit=UNIT), it stops and disables another unit that listens on a standard port of
Kubernetes, unless that unit may have data that is in use.

The change is taken back unless the component gets past its error. An ended process cannot be brought back.
""",
).register()
