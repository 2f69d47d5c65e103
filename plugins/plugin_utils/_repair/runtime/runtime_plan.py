"""Repairs of layer runtime: when they are possible and what they would change."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, TypedDict

from ..._diagnose.common.failure_rules import search
from ..._diagnose.common.file_systems import FSCK, stopped_by_corruption
from ..._diagnose.common.named import values_of
from ..._diagnose.edits.components import RUNTIME
from ..._diagnose.host.witness import testimonies
from ..._diagnose.runtime.runtime import config_donors, is_masked, is_restorable
from ..._diagnose.runtime.runtime_data import corruption
from ..._diagnose.views.pace import daemon_of
from ..._inspect.pods.pods import Pods
from ..._inspect.records import FileFact
from ..._inspect.runtime.runtime import RuntimeFacts
from ...model import Cluster, Finding, Node, facts_of
from ..effects import with_running_runtime
from ..file_change import FileChange
from ..guards.etcd_start import unheld
from ..guards.runtime_database import plan_database
from ..primitives.change_lines.hand_written import is_hand_written, need_consent
from ..primitives.put_file.agreement import agreeing_peer
from ..primitives.put_file.default_texts import default_containerd
from ..primitives.put_file.remade import Remade, first_source, need_recreate, planned_file
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing, Visits, critical
from ..transfer.image_args import DatabaseArgs

__all__ = ["ConfigArgs"]

_NO_CRI = "runtime.cri_not_loaded"
_RUNTIMES = "default_runtime_name default_runtime default-runtime BinaryName"
# Where the images and containers are, and the addresses of Docker.
_PLACES = ("root", "snapshotter", "data-root", "graph", "storage-driver", "bip")
_DEFAULTS = {"/var/lib/containerd", "/var/lib/docker", "overlayfs", "overlay2"}
_CRI_ITEM = r"""["'](io\.containerd\.grpc\.v1\.)?cri["']\s*,?"""


class ConfigArgs(TypedDict):
    path: str
    content: str
    mode: str
    peer: str
    origin: str
    unit: str
    runtime: str


def _plan_config(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ConfigArgs]:
    mine = facts_of(node, RuntimeFacts)
    path = mine.config.path if mine.config else ""
    donors = config_donors(node, cluster)
    sh = {"unheld": unheld(node, cluster)}

    def args_for(content: str, mode: str, origin: str, peer: str = "") -> ConfigArgs:
        return ConfigArgs(
            path=path, content=content, mode=mode or "644", peer=peer, origin=origin, unit=mine.unit, runtime=mine.kind
        )

    if mine.config and mine.config_fault == "cri_off" and (not donors or is_hand_written(mine.config, ())):
        args = args_for(_with_cri(mine.config.content), mine.config.mode, "its own text")
        return Planned(f"turn on the CRI plugin in {path}", args, sh=sh)
    if not donors:
        remade = _without_donors(node, cluster, path)
        consent = need_recreate(cluster, {path: remade})
        return Planned(f"restore {path} from {remade.origin}", args_for(remade.text, "", remade.origin), consent, sh=sh)
    name, config = _of_donors(node, path, donors)
    if places := sorted(_places(mine.config) - _places(config)):
        raise Refuse(f"{path} has {', '.join(places)}, unlike that of {name}: correct it manually")
    theirs, own = _special_runtimes(config), _special_runtimes(mine.config)
    if lost := sorted(own - theirs):
        raise Refuse(f"{path} uses {', '.join(lost)}, which {name} does not have: correct it manually")
    # A node that works without these runtimes, or has another role, probably never had them.
    if (special := sorted(theirs - own)) and (mine.answers or cluster.node(name).is_master != node.is_master):
        raise Refuse(
            f"{path} of {name} uses {', '.join(special)}, which this node may not have: copy it manually if it has"
        )
    args = args_for(config.content, config.mode, name, name)
    consent = need_consent(cluster, mine.config, config.content, f"that of {name}")
    return Planned(f"restore {path} from {name}", args, consent, sh=sh)


def _without_donors(node: Node, cluster: Cluster, path: str) -> Remade:
    """Return the backup's file or a default, in place of a file that is torn. Refuse for one that has edits to lose."""
    mine = facts_of(node, RuntimeFacts)
    has_own_settings = _places(mine.config) or _special_runtimes(mine.config)
    defaults = () if has_own_settings else default_containerd(node, cluster)
    remade = None if is_hand_written(mine.config, ()) else first_source(node, cluster, path, defaults)
    if remade is None:
        raise Refuse(f"no other reachable node has a valid {path} for {mine.kind}: restore it manually")
    return remade


def _of_donors(node: Node, path: str, donors: tuple[Node, ...]) -> tuple[str, FileFact]:
    """Return a donor and its file. Refuse unless all donors of the same role (or, without any, all donors) agree."""
    alike = [each for each in donors if each.is_master == node.is_master] or donors
    name = agreeing_peer(path, {donor.name: facts_of(donor, RuntimeFacts).config_sha256 for donor in alike})
    facts = facts_of(alike[0], RuntimeFacts)
    if facts.config_secret or facts.config is None:
        raise Refuse(f"{path} of {name} contains credentials, which are not copied to other nodes: copy it manually")
    return name, facts.config


def _places(config: FileFact | None) -> set[str]:
    """Return the settings of _PLACES that differ from their defaults, as "KEY VALUE"."""
    text = config.content if config is not None else ""
    return {f"{key} {value}" for key in _PLACES for value in values_of(text, key) if value not in _DEFAULTS}


def _special_runtimes(config: FileFact | None) -> set[str]:
    """Return the runtimes other than runc and crun that the configuration names."""
    names = {each.rpartition("/")[2] for each in values_of(config.content if config else "", _RUNTIMES)}
    return names - {"runc", "crun", "io.containerd.runc.v2"}


def _with_cri(content: str) -> str:
    """Return the configuration without the CRI plugin in disabled_plugins."""
    names = re.compile(r"^(\s*disabled_plugins\s*=\s*\[)([^\]]*)\]", re.MULTILINE)
    return names.sub(lambda m: f"{m[1]}{re.sub(_CRI_ITEM, '', m[2]).strip(', ')}]", content)


def _effect_config(node: Node, args: ConfigArgs) -> Node:
    content = args["content"]
    config = FileFact(args["path"], "ok", len(content.encode()), args["mode"], content=content)
    return with_running_runtime(
        replace(node, runtime=replace(facts_of(node, RuntimeFacts), config=config, config_problem="", config_fault=""))
    )


def _by_its_configuration(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether runtime_config can bring the runtime up: the step restores the file and starts the unit."""
    return not _lacks_shim(node) and not is_masked(node) and is_restorable(node, cluster)


StepKind[ConfigArgs](
    "runtime_config",
    "runtime",
    10,
    _plan_config,
    _effect_config,
    answers=(Case("runtime.config_empty", when=critical), Case("runtime.down", when=_by_its_configuration)),
    apply="put_back_apply.py",
    restarts=Restarts("runtime"),
    free="replaces an empty or damaged configuration of the runtime, or turns its CRI plugin on",
    files=lambda args: [planned_file(args["path"], args["content"])],
    undo=Undoing("never", "the container runtime did not start with the earlier configuration"),
    doc="""Restore the configuration of the container runtime from another node.

Replaces an empty or invalid configuration with that of the nodes with the same container runtime and, if there are any,
the same role. Refused if theirs differ. Restarts the runtime if it uses the invalid one. A CRI plugin that is turned
off is turned on in the same file, if that has other settings or no other node has one.

A file that was edited by hand is corrected by M(kuberevive.cluster.config_revert), or else replaced with the consent
C(config.revert).

Refused if the file names a program or a file that the other node has and this node lacks.

If no node has a valid one, a file with NUL bytes comes from the backup, or containerd gets its defaults with the
kubelet's cgroup driver. That needs the consent C(config.recreate).

The old file is saved on the node.

A configuration with credentials is never copied to other nodes; the step is refused.
""",
).register()


def _effect_database(node: Node, args: object) -> Node:
    if node.kubelet is not None:
        node = replace(node, kubelet=replace(node.kubelet, needs=replace(node.kubelet.needs, errors=(), pods=Pods())))
    return with_running_runtime(replace(node, runtime=replace(facts_of(node, RuntimeFacts), crashes=())))


def _database_files(args: DatabaseArgs) -> Iterator[FileChange]:
    if args.get("records"):
        yield FileChange(f"{args['root']}/io.containerd.metadata.v1.bolt/meta.db", "is saved, and loses those records")
        if args["addresses"]:
            yield FileChange(args["addresses"], "the addresses of the removed sandboxes are moved to the run directory")
        if not args["shared"]:
            return
    says = f"is moved to {args['root']}/kuberevive-RUN"
    yield FileChange(f"{args['root']}/{args['part'] or 'io.containerd.*'}", says)
    if args["unit"] == "containerd" and args["addresses"]:
        yield FileChange(args["addresses"], "the records of the pods' addresses are moved there, too")


StepKind[DatabaseArgs](
    "runtime_database",
    "runtime",
    5,
    plan_database,
    _effect_database,
    answers=("runtime.database_corrupted",),
    apply="runtime_database_apply.py",
    limit=900,
    precheck="runtime_database.sh",
    alone=True,
    restarts=Restarts("kubelet"),
    visits=Visits(own=("kubelet",)),
    free="removes bad records of ended containers, or moves the runtime's corrupted database away while none runs",
    files=_database_files,
    undo=Undoing("never", "the earlier databases lack the containers of today"),
    doc="""Start containerd or Docker without a corrupted database.

If containerd opens its database, but its CRI plugin cannot load a record, the database is saved and only that record is
removed. Of two sandboxes or containers with one name, the running one stays, or else the newer one. Images stay, and
running containers go on. Refused if a record that has to go still runs. If containerd exits although no record is left
to remove, the rest of this repair needs the consent C(runtime.database_corrupted).

If containerd cannot read a database, all its data is moved to a subdirectory. Of Docker, only the file that it cannot
read: its database of networks or of volumes, its list of images, or its build cache. Then the lost images of
kube-system and of the node's pods are copied from other nodes that have them, and a pause container must run.

If only the unpacked layers of containerd are lost, it exports the images of its containers first, and imports them
again.

With containerd alone, the kubelet creates all pods of the node again, and their addresses are freed. What containers
had written outside of volumes is lost.

No database is moved while containers of the node are running, because the runtime would no longer know them. If no
other node of the same role has the images, or if there are containers that are not those of Kubernetes, this needs the
consent C(runtime.database_corrupted).
""",
).register()


def _plan_containers(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    if node.runtime is None or node.runtime.kind != "docker":
        lost = re.search(r"with Id '([0-9a-f]+)'", " ".join(line for found in findings for line in found.evidence))
        listing = f"crictl ps -a --pod {lost[1]}" if lost else "crictl ps -a"
        raise Refuse(f"only containers of Docker are removed: find them with {listing}, and remove them with crictl rm")
    return Planned("remove the exited containers whose sandbox or layer is lost")


def _container_files(args: object) -> Iterator[FileChange]:
    says = "the logs of the removed containers are moved to the run directory, also from another root of Docker"
    yield FileChange("/var/lib/docker/containers", says)


StepKind(
    "container_remove",
    "kubelet",
    3,
    _plan_containers,
    answers=("runtime.container_orphaned",),
    scripts="container_remove.sh",
    limit=300,
    free="removes exited containers of Kubernetes, as the kubelet would, and keeps their logs",
    files=_container_files,
    undo=Undoing("never", "the containers had exited, and their logs are in the run directory"),
    doc="""Remove exited containers whose sandbox or layer is lost.

If Docker has such a container, an old kubelet exits, or does not start its pod. Only containers of Kubernetes that have
exited are removed, as the garbage collection of the kubelet would do. Their logs are moved to the run directory.
""",
).register()


class _ShimArgs(Conditions):
    shim: str


def _plan_start(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[_ShimArgs]:
    facts = facts_of(node, RuntimeFacts)
    if "runtime" in stopped_by_corruption(node):
        raise Refuse(f"{facts.unit} exits because a file system is corrupted: {FSCK}")
    named = "" if facts.shim in ("none", "?") else facts.shim
    says: list[str] = []
    if facts.active != "active":
        says.append(f"start {facts.unit}")
    elif not facts.shim:
        if not facts.keeps_containers:
            raise Refuse(
                f"restarting {facts.unit} would stop all containers on {node.name}, "
                "because live-restore is not enabled: restart it"
                " manually, one node at a time"
            )
        says.append(f"restart {facts.unit}")
    if named and not (facts.shim_runs and facts.socket_there):
        says.append(f"{'restart' if facts.shim_unit and facts.shim_unit.active == 'active' else 'start'} {named}")
    args: _ShimArgs = {"shim": named, "unheld": unheld(node, cluster)}
    sh = {
        "unit": facts.unit,
        "runtime": facts.kind,
        "socket": "" if facts.shim else facts.socket,
        "keeps": facts.keeps_containers,
        "shim_socket": facts.socket,
        "lacks_cri": any(each.code == _NO_CRI for each in findings),
    }
    if facts.hangs or facts.active != "active":
        sh["daemon"] = daemon_of(node)
    return Planned(" and ".join(says), args, sh=sh)


def _effect_start(node: Node, args: _ShimArgs) -> Node:
    facts = facts_of(node, RuntimeFacts)
    shim = replace(facts.shim_unit, active="active", result="success") if facts.shim_unit else None
    runs = facts.shim_runs or bool(args.get("shim"))
    return with_running_runtime(replace(node, runtime=replace(facts, shim_unit=shim, shim_runs=runs, cri_error="")))


def _kernel_is_repaired(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether containerd lacked something of the kernel at its start that the kernel no longer lacks."""
    lacked = search(facts_of(node, RuntimeFacts).cri_error, "instances_exhausted", "watches_exhausted", "lacks_overlay")
    return (
        bool(lacked)
        and node.host is not None
        and not any(RUNTIME in each.victims for each in testimonies(cluster, node.name))
    )


def _by_a_start(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether runtime_start should start the runtime or cri-dockerd.

    Masked units are not changed, and runtime_database starts the runtime itself, but not cri-dockerd.
    """
    facts = facts_of(node, RuntimeFacts)
    if _lacks_shim(node):
        unit = facts.shim_unit
        return facts.shim != "none" and unit is not None and not unit.masked
    return facts.kind != "none" and not is_masked(node) and (corruption(node) is None or bool(facts.shim))


def _lacks_shim(node: Node) -> bool:
    """Return whether Docker itself is running, so that cri-dockerd is the one that is down."""
    facts = facts_of(node, RuntimeFacts)
    return bool(facts.shim) and facts.active in ("active", "")


def _start_files(args: Mapping[str, Any]) -> Iterator[FileChange]:
    if args["unit"] == "docker":
        yield FileChange("/var/run/docker.pid", "is moved to the run directory if it names another process")


StepKind[_ShimArgs](
    "runtime_start",
    "runtime",
    20,
    _plan_start,
    _effect_start,
    answers=(Case("runtime.down", when=_by_a_start), Case(_NO_CRI, when=_kernel_is_repaired)),
    scripts="runtime_start.sh",
    starts="runtime",
    restarts=Restarts("runtime", when=lambda args: not args["shim"]),
    free="starts the container runtime",
    files=_start_files,
    undo=Undoing("needless"),
    doc="""Start the container runtime.

Starts containerd, Docker or CRI-O and waits until it answers on its socket.

Restarts a containerd that runs without its CRI plugin, once the kernel has the limit or the module that it lacked.

Starts cri-dockerd if the kubelet uses Docker through it.

A running Docker is not restarted if that would stop all containers (without C(live-restore)).

A stale pid file of Docker is moved away first.
""",
).register()
