"""Checks of layer runtime: the container runtime runs, answers, and reads the configuration it was given."""

from __future__ import annotations

from ..._inspect.excerpt import excerpt
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.runtime.runtime import CRICTL, RuntimeFacts
from ..._inspect.runtime.runtimes import abilities
from ...model import Cluster, Node, facts_of
from ..common.advice import GET_IMAGE, Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..common.failure_rules import match, match_last_line, search
from ..common.file_systems import stopped_by_corruption
from ..edits.failure import RUNTIME, failure_of
from ..edits.failures import with_reason
from ..views.pace import daemon_of, why_slow
from .runtime import config_donors, config_problem, is_off
from .runtime_data import corruption, damaged_images, without_layer

__all__: list[str] = []


@check(
    "runtime.down",
    headline="the container runtime is down",
    on="kubelets",
    needs=("runtime",),
    at_boot="may_pass",
    vital="it is unknown whether the container runtime answers; without it, no container starts on this node",
    covered_by="node.not_ready",
    explained_by=(
        "runtime.database_corrupted",
        "host.unit_damaged",
        "runtime.config_empty",
        "runtime.cri_not_loaded",
        "host.readonly_root",
        "host.disk_full",
        "host.inodes_exhausted",
    ),
    runbooks=("containerd-sock-connection-refused",),
)
def _down(node: Node, cluster: Cluster) -> Verdict:
    """containerd, CRI-O, Docker or cri-dockerd does not run or answer.

    Repair: `runtime_start`: starts it; a running Docker is restarted only if its containers keep running
    (`live-restore`).
    """
    facts = facts_of(node, RuntimeFacts)
    if facts.kind == "none":
        return Found(
            "critical", "no container runtime was found on this node", ("no unit of containerd, Docker or CRI-O",)
        )
    if facts.kind == "unknown":
        return CouldNotTell(_unknown(facts))
    state = f"systemctl is-active {facts.unit}: {facts.active or 'no answer'}"
    evidence = (state, *(crash.said for crash in facts.crashes), *facts.log_tail[-4:])
    cause = f"host.service_disabled@{node.name}" if is_off(node) else ""
    if "runtime" in stopped_by_corruption(node):
        cause = f"host.filesystem_corrupted@{node.name}"
    if facts.active not in ("active", ""):
        summary = f"{facts.unit} is not running ({facts.active}), so no container can start"
        settling = facts.active in ("activating", "reloading")
        return with_reason(Found("critical", summary, evidence, settling=settling, cause=cause), node, cluster, RUNTIME)
    if facts.shim:
        shim = _shim(facts)
        if shim is not None:
            return shim
    elif not facts.socket_there:
        summary = f"{facts.unit} has no socket at {facts.socket}, where the kubelet expects it"
        kubelet = failure_of(cluster, node, "kubelet")
        if kubelet is not None and kubelet.is_own and kubelet.rule is not None and kubelet.rule.check == "socket":
            cause = cause or f"kubelet.down@{node.name}"
        return Found("critical", summary, evidence, cause=cause, quoted=(facts.socket,))
    if slow := why_slow(node, daemon_of(node)):
        return CouldNotTell(slow)
    if facts.hangs:
        summary = f"{facts.unit} hangs: it is running, but does not answer on {facts.socket}"
        silence = "it has neither listed its containers nor told its version in time"
        return Found("critical", summary, (state, silence), settling=True, quoted=(facts.socket,))
    if facts.answers is False:
        summary = f"{facts.unit} is running, but answers with an error on {facts.socket}"
        return Found("critical", summary, (state, facts.ask_error), settling=True, quoted=(facts.socket,))
    if facts.answers is None:
        return CouldNotTell(f"{facts.unit} could not be queried: no client on the node, or no answer in time")
    return Ok()


@check(
    "runtime.database_corrupted",
    headline="the database of the container runtime is corrupted",
    on="kubelets",
    needs=("runtime",),
    at_boot="stays",
    explained_by=("host.disk_full", "host.readonly_root"),
    runbooks=("containerd-sock-connection-refused",),
    advice=Advice(
        "if the runtime's log names a sandbox or a container, remove only that record, as the runbook shows. Otherwise "
        "save the images that no registry has, stop the runtime, and move the database that its log names aside"
    ),
)
def _database(node: Node, cluster: Cluster) -> Verdict:
    """A database of containerd or Docker is corrupted, lists layers of containerd that were deleted, or has a record
    that containerd's CRI plugin cannot load.

    Repair: `runtime_database`: removes such a record. Otherwise moves the database away, and copies lost images from
    another node. Pods are created again by the kubelet.
    """
    found = corruption(node)
    if found is None:
        return Ok()
    if found.has_lost_layers:
        summary = (
            f"no pod starts on {node.name}: the unpacked layers of containerd's images are gone, "
            "but its databases still list them"
        )
        return Found("critical", summary, (found.crash.said,))
    does = "is running without its interface for the kubelet (CRI)" if found.is_running else "does not run"
    if not found.is_running and search(found.crash.said, "runtime_plugin_failed"):
        does = "is running without its services"
    if search(found.crash.said, "runtime_request_panics"):
        does = "starts no container"
    root = facts_of(node, RuntimeFacts).roots.get(found.crash.unit)
    evidence = (found.crash.said, *([f"in {root}/{found.part}"] if root else []))
    return Found("critical", f"{found.crash.unit} {does}, because {found.what} is corrupted", evidence)


@check(
    "runtime.image_damaged",
    headline="an image that Kubernetes needs is damaged",
    on="kubelets",
    needs=("runtime",),
    at_boot="stays",
    explained_by=("runtime.down", "host.disk_full"),
    runbooks=("failed-to-create-pod-sandbox",),
    advice=GET_IMAGE,
)
def _image(node: Node, cluster: Cluster) -> Verdict:
    """The pause image or that of a control plane component has an empty program, or has lost a layer.

    Repair: `image_copy`: replaces it with the image of the same ID from another node.
    """
    damaged = damaged_images(node)
    if not damaged:
        return Ok()
    summary = f"{' and '.join(damaged)} {'is' if len(damaged) == 1 else 'are'} damaged, or for another processor"
    return Found("critical", summary, tuple(excerpt(line) for line in damaged.values()))


@check(
    "runtime.container_orphaned",
    headline="a container has lost its sandbox or its files",
    layer="kubelet",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("runtime.down",),
    runbooks=("containerd-sock-connection-refused",),
    advice=Advice(
        "remove the exited container that the problem names; the kubelet then makes a new one", "{list_containers}"
    ),
)
def _orphaned(node: Node, cluster: Cluster) -> Verdict:
    """A container has lost its sandbox, so the kubelet exits, or its layer, so its pod does not start.

    Repair: `container_remove`: removes such containers of Docker if they have exited, and keeps their logs.
    """
    kubelet = facts_of(node, KubeletFacts)
    if kubelet.healthy and (said := without_layer(node)):
        summary = "pods do not start, because Docker has lost the layers of their earlier containers"
        return Found("critical", summary, tuple(excerpt(line) for line in said[:3]))
    if kubelet.healthy or not match_last_line("sandbox_lost", kubelet.log_tail):
        return Ok()
    summary = "the kubelet exits, because the runtime has a container whose sandbox is lost"
    return Found(
        "critical",
        summary,
        kubelet.log_tail[-1:],
    )


def _unknown(facts: RuntimeFacts) -> str:
    """Say why the node's runtime could not be identified."""
    if facts.socket:
        return f"no unit of a container runtime is configured to serve {facts.socket}, which the kubelet uses"
    return "several container runtimes are installed, and it is unknown which one the kubelet uses"


def _shim(facts: RuntimeFacts) -> Verdict | None:
    """Return a verdict if cri-dockerd keeps the kubelet from Docker or cannot be judged, else None.

    Docker itself is never restarted for a fault of cri-dockerd.
    """
    name, unit = facts.shim, facts.shim_unit
    if facts.socket_there and (facts.shim_runs or name == "none"):
        return None
    if name == "none":
        summary = (
            f"the kubelet expects cri-dockerd at {facts.socket}, "
            "but this node has neither that socket nor a unit for it"
        )
        return Found("critical", summary, ("no unit that runs cri-dockerd",), quoted=(facts.socket,))
    if name == "?":
        return CouldNotTell(f"several units run cri-dockerd, and it is unknown which of them serves {facts.socket}")
    if unit is None:
        return CouldNotTell(f"systemctl did not report {name}, which connects the kubelet to Docker")
    if unit.active != "active":
        summary = f"{name} is not running ({unit.active}), so the kubelet cannot reach Docker"
        settling = unit.active in ("activating", "reloading")
        return Found("critical", summary, (unit.status, *facts.shim_log[-4:]), settling=settling)
    if not facts.socket_there:
        summary = f"{name} has no socket at {facts.socket}, where the kubelet expects it"
        return Found("critical", summary, (unit.status,))
    return None


@check(
    "runtime.config_empty",
    headline="the configuration of the container runtime is empty or unusable",
    needs=("runtime",),
    at_boot="stays",
    runbooks=("containerd-sock-connection-refused",),
    advice=Advice(
        "put {runtime_config} back from a backup, or from a node with the same runtime and settings",
        "ls -l {runtime_config}*",
    ),
)
def _config(node: Node, cluster: Cluster) -> Verdict:
    """The runtime's configuration is empty or damaged, or CRI does not start with it, as with some of version 1 in
    containerd 2.

    Repair: `runtime_config`: copies it from another node with the same runtime.
    """
    facts = facts_of(node, RuntimeFacts)
    if facts.config is None:
        return NotApplicable("no container runtime")
    if facts.config_secret:
        return Ok() if facts.answers else CouldNotTell(f"{facts.config.path} contains credentials, so it was not read")
    problem = config_problem(node, cluster)
    if not problem:
        return Ok()
    donors = config_donors(node, cluster)
    able = abilities(facts.kind)
    usual = f"{able.title} does not start with it"
    if able.takes_empty_config and facts.active == "active" and facts.config_fault != "syntax":
        usual = f"{able.title} silently uses its defaults"
    if facts.config_fault in ("cri_off", "cri_refused"):
        usual = "the kubelet cannot start containers"
    others = (f"it is valid on {briefly([other.name for other in donors])}",) if donors else ()
    if not donors and facts.config.state == "empty" and able.takes_empty_config:
        # No node has a different one: an empty file may be normal in this cluster.
        return Found("info", f"{facts.config.path} is empty on every node that could be compared", _config_state(facts))
    found = Found(
        "critical",
        f"{facts.config.path}: {problem}; {usual}",
        (*_config_state(facts), *others),
        quoted=(facts.config.path,),
    )
    return with_reason(found, node, cluster, RUNTIME, only_own=True)


@check(
    "runtime.crictl_config_damaged",
    headline="the configuration of crictl is damaged",
    needs=("runtime",),
    at_boot="stays",
)
def _client(node: Node, cluster: Cluster) -> Verdict:
    """`/etc/crictl.yaml` is damaged, so crictl fails, and kubeadm before 1.32.

    Repair: reported only: without the file, crictl tries the usual sockets.
    """
    problem = facts_of(node, RuntimeFacts).crictl_problem
    if not problem:
        return Ok()
    return Found("warning", f"{CRICTL} {problem}, so crictl fails", (f"mv {CRICTL} {CRICTL}.damaged",))


@check(
    "runtime.cri_not_loaded",
    headline="containerd runs without its interface for the kubelet",
    needs=("runtime",),
    at_boot="may_pass",
    explained_by=("host.disk_full",),
    runbooks=("containerd-sock-connection-refused",),
)
def _interface(node: Node, cluster: Cluster) -> Verdict:
    """containerd runs without CRI, although its configuration is right: for example, inotify instances or its
    snapshotter's file system are missing.

    Repair: `runtime_start`, once the kernel has what containerd lacked; otherwise reported with containerd's reason.
    """
    facts = facts_of(node, RuntimeFacts)
    if facts.cri_unread:
        return CouldNotTell(f"the journal of containerd could not be read: {facts.cri_unread}")
    if not facts.cri_error or search(facts.cri_error, "runtime_database_damaged", "runtime_record_damaged"):
        return Ok()
    found = match(facts.cri_error)
    advice = f": {found.rule.advice}" if found else ""
    summary = f"containerd is running without its interface for the kubelet (CRI){advice}"
    return Found("critical", summary, (excerpt(facts.cri_error),))


def _config_state(facts: RuntimeFacts) -> tuple[str, ...]:
    config = facts.config
    return (f"{config.path}: {config.size} bytes, {config.state}",) if config else ()
