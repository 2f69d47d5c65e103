"""Repair kubelet_start, and the repairs of a stopped kubelet that are only applied if it can start afterwards."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.apiserver import loopback
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.etcd_start import (
    start_args,
    start_problem,
    unheld,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.host_name import (
    effect_host_name,
    plan_host_name,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.kubelet import (
    effect_admin,
    effect_config,
    effect_kubeconfig,
    effect_start,
    plan_admin,
    plan_config,
    plan_kubeconfig,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.kubelet_checkpoint import (
    effect_checkpoint,
    plan_checkpoint,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.kubelet_credential import (
    effect_credential,
    plan_credential,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.kubelet_flags import (
    effect_flags,
    plan_cgroup,
    plan_flags,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import (
    LATER,
    Case,
    Plan,
    Planned,
    Refuse,
    StepKind,
    Undoing,
    critical,
    guarded,
    register,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.file_owners import logs_in_as_admin
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.kubelet_exit import (
    needed_to_start,
    rejected_setting,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_gates import clock_problem
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_names import may_be_taken, reported_names
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, facts_of

__all__ = ["NO_RESTART", "plan_own_start", "plan_start"]

NO_RESTART = "the kubelet is running, but could not start again after this repair"


def plan_start(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    """Last in the phase; refused if a repair that the start needs is refused."""
    kubelet = facts_of(node, KubeletFacts)
    if kubelet.load == "masked":
        raise Refuse("kubelet.service is masked, so it is not started: run systemctl unmask kubelet to allow it")
    if kubelet.standalone:
        raise Refuse(
            "the kubelet would start without the cluster, and stop all pods: restore its drop-in 10-kubeadm.conf first"
        )
    if node.is_master and node.etcd is None:
        why = node.sections.get("etcd", "not requested")
        raise Refuse(f"the kubelet would start etcd, whose data could not be inspected ({why}); {LATER}")
    if problem := start_problem(node, cluster):
        raise Refuse(problem)
    if setting := rejected_setting(kubelet):
        raise Refuse(f"the kubelet exits immediately with its configuration: {setting}. Correct it first")
    for kind in needed_to_start(node, cluster):
        try:
            if kind == "kubelet_credential" and (why := clock_problem(node, cluster)):
                raise Refuse(why)
            _STOPPED[kind](node, cluster, ())
        except Refuse as no:
            reason = f"the kubelet cannot start before {kind} is applied, which is refused: {no.reason}"
            raise Refuse(reason, no.consent) from None
    disabled = kubelet.enabled == "disabled"
    args = {"manifests": kubelet.manifests, "healthz": kubelet.healthz_at, "dead_etcd": _dead_etcd(node)}
    args |= start_args(node, cluster)
    title = "enable and start the kubelet" if disabled else "start the kubelet"
    if args["etcd_overdue"]:
        title = "stop the kube-apiserver that keeps the kubelet from starting etcd, and restart the kubelet"
    return Planned(title, args)


def _dead_etcd(node: Node) -> str:
    """The client port of this node's etcd, if etcd is known to be down and an API server without other endpoints still runs.

    That API server would block the kubelet. Also empty if this is unknown.
    """
    etcd, api = node.etcd, node.apiserver
    if etcd is None or etcd.manifest is None or etcd.listening is not False or api is None or not api.started:
        return ""
    port = etcd.endpoint.rstrip("/").rpartition(":")[2]
    own = {*etcd.client_urls, etcd.endpoint}
    alone = all(server.rstrip("/") in own or loopback(server) for server in api.etcd_servers)
    return port if alone and len(api.etcd_servers) == 1 and port.isdigit() else ""


def plan_own_start(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    """plan_start, but never under another host's name: two such kubelets would overwrite each other's pods and status."""
    for name in reported_names(node):
        if why := may_be_taken(node, name, cluster):
            raise Refuse(f"the kubelet would register as {name}, but {why}")
    return plan_start(node, cluster, findings)


def _moved(key: str) -> Callable[[Node, Mapping[str, Any]], list[str]]:
    """The files that a step moves or overwrites: the paths in that argument."""
    return lambda node, args: [str(p) for p in (args[key] if isinstance(args[key], list) else [args[key]])]


def _by_credential(node: Node, args: Mapping[str, Any]) -> list[str]:
    """Leaked credentials, the link to the certificate, and the kubeconfig if it does not refer to that link yet."""
    kubelet = facts_of(node, KubeletFacts)
    renamed = [str(args["kubeconfig"])] if kubelet.kubeconfig_cert not in ("", kubelet.current_pem) else []
    return [*_moved("admin_paths")(node, args), kubelet.current_pem, *renamed]


_CONFIG, _CHECKPOINT = _moved("path"), _moved("paths")
# Repairs that are applied while the kubelet is stopped.
_STOPPED: dict[str, Plan] = {
    "kubelet_flags": plan_flags,
    "kubelet_cgroup": plan_cgroup,
    "host_name": plan_host_name,
    "kubelet_config": guarded(plan_config, _CONFIG),
    "kubelet_kubeconfig": guarded(plan_kubeconfig, _CONFIG),
    "kubelet_credential": guarded(plan_credential, _by_credential),
    "kubelet_checkpoint": guarded(plan_checkpoint, _CHECKPOINT),
}


def _together(own: str) -> Plan:
    """Refused if the kubelet could not start afterwards: a running kubelet is not stopped, a stopped one not partially repaired."""

    def decide(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
        decided = _STOPPED[own](node, cluster, findings)
        try:
            plan_own_start(node, cluster, ())
        except Refuse as no:
            why = (
                NO_RESTART if facts_of(node, KubeletFacts).healthy else "the kubelet could not start after this repair"
            )
            raise Refuse(f"{why}: {no.reason}", no.consent) from None
        return replace(decided, args={**decided.args, "unheld": unheld(node, cluster)})

    return decide


def _used(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """The kubelet uses this credential, so it needs another one first."""
    return logs_in_as_admin(node)


def _has_unit(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return facts_of(node, KubeletFacts).load != "not-found"


def _exits(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return not facts_of(node, KubeletFacts).healthy


def _ends_apiserver(args: Mapping[str, Any]) -> bool:
    return bool(args["dead_etcd"])


_CREDENTIAL = _together("kubelet_credential")
register(
    StepKind(
        "kubelet_flags",
        "kubelet",
        6,
        _together("kubelet_flags"),
        effect_flags,
        answers=("kubelet.flag_rejected",),
        scripts="kubelet_lib.sh kubelet_flags.sh",
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would not start"),
        doc="""Remove flags that a kubelet does not have any more.

After an upgrade, a kubelet does not start with a flag that was removed. Those that had no effect any more, for example
C(--network-plugin) or C(--pod-infra-container-image), are removed from the environment files of its unit. Others are
only reported.

M(kuberevive.cluster.kubelet_start) starts the kubelet afterwards.
""",
    )
)
register(
    StepKind(
        "kubelet_cgroup",
        "kubelet",
        7,
        _together("kubelet_cgroup"),
        effect_flags,
        answers=("kubelet.cgroup_outdated", Case("kubelet.cgroup_driver", when=_exits)),
        scripts="kubelet_lib.sh kubelet_driver.sh kubelet_setting.sh",
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would not start"),
        doc="""Let the kubelet run with the cgroups of the machine.

On a machine with cgroup v1, sets C(failCgroupV1) to C(false) in its configuration file. Needs the consent
C(kubelet.cgroup_outdated), because a future version will not support cgroup v1 at all.

With Docker, sets its cgroup driver to that of Docker, if it does not start because they differ.
""",
    )
)
register(
    StepKind(
        "host_name",
        "kubelet",
        8,
        _together("host_name"),
        effect_host_name,
        answers=("kubelet.host_name_changed",),
        scripts="kubelet_lib.sh host_name.sh",
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet's certificate is for the present name"),
        doc="""Restore the host name under which a node joined the cluster.

Uses the name in the kubelet's client certificate, now and after a reboot. Refused if another host may have this name.

Stops the kubelet first, and starts it again if it was running; otherwise, use M(kuberevive.cluster.kubelet_start).
""",
    )
)
register(
    StepKind(
        "kubelet_config",
        "kubelet",
        10,
        _together("kubelet_config"),
        effect_config,
        answers=(Case("kubelet.config_missing", when=critical),),
        scripts="kubelet_lib.sh kubelet_config.sh",
        moves=_CONFIG,
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would not start"),
        doc="""Restore the kubelet's configuration file from another node.

Copies a missing, empty, damaged or cut off configuration file from a node with the same kubelet version, preferably one with
the same role.

A file with settings that are specific to its host is not copied.

Stops the kubelet before the file is changed,
and starts it again if it was running; otherwise, use M(kuberevive.cluster.kubelet_start).
""",
    )
)
register(
    StepKind(
        "kubelet_kubeconfig",
        "kubelet",
        20,
        _together("kubelet_kubeconfig"),
        effect_kubeconfig,
        answers=("kubelet.kubeconfig_missing",),
        scripts="kubelet_lib.sh kubelet_kubeconfig.sh",
        moves=_CONFIG,
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would not start"),
        doc="""Recreate the kubelet's kubeconfig.

Recreates a missing, empty or damaged kubelet.conf from public data - the server and CA from the kubeconfig of another
node, and the path of the node's own certificate.

Refused if the other node has a different CA.

Stops the kubelet before the file is changed,
and starts it again if it was running; otherwise, use M(kuberevive.cluster.kubelet_start).
""",
    )
)
register(
    StepKind(
        "kubelet_credential",
        "kubelet",
        30,
        _CREDENTIAL,
        effect_credential,
        answers=(
            "kubelet.client_cert_expired",
            "kubelet.client_cert_empty",
            "kubelet.client_cert_untrusted",
            "kubelet.client_cert_near_expiry",
            Case("kubelet.embedded_admin_credential", when=_used),
        ),
        signs=True,
        moves=_by_credential,
        then="kubelet_start",
        undo=Undoing("never", "the cluster did not accept the earlier credentials"),
        doc="""Issue a new client certificate for a kubelet.

The node generates a key, which never leaves it, and a CSR. A control plane node with the CA key signs the CSR if it is
only for that node. The node verifies the certificate and configures the kubelet to use it.

If the node has an older certificate that is still valid, that one is used.
""",
    )
)
register(
    StepKind(
        "kubelet_admin_credential",
        "kubelet",
        40,
        plan_admin,
        effect_admin,
        answers=("kubelet.embedded_admin_credential",),
        scripts="kubelet_lib.sh kubelet_admin_credential.sh",
        moves=_CHECKPOINT,
        undo=Undoing("never", "it removed an administrator's key from the files of a kubelet"),
        doc="""Move cluster-admin credentials out of the kubelet's files.

Moves certificates of C(system:masters) or C(kubeadm:cluster-admins) and their keys from the kubelet's certificate
directory to the backup directory of the run on that node.

They are listed in the result. Treat them as leaked.
""",
    )
)
register(
    StepKind(
        "kubelet_checkpoint",
        "kubelet",
        50,
        _together("kubelet_checkpoint"),
        effect_checkpoint,
        answers=("kubelet.checkpoint_broken",),
        scripts="kubelet_lib.sh kubelet_checkpoint.sh",
        moves=_CHECKPOINT,
        then="kubelet_start",
        undo=Undoing("never", "the kubelet could not read the earlier file"),
        doc="""Move damaged state files of the kubelet away.

The kubelet does not start with these files, and recreates them by itself. If they may contain the devices, CPUs or
memory of running pods, this needs the consent C(kubelet.checkpoint_broken).

The files are moved to the backup directory of the run on that node.
""",
    )
)
# Never stops two API servers at once. It checks which ports are in use, hence api.sh.
register(
    StepKind(
        "kubelet_start",
        "kubelet",
        90,
        plan_own_start,
        effect_start,
        answers=(Case("kubelet.down", when=_has_unit), "etcd.start_overdue"),
        scripts="api.sh kubelet_lib.sh kubelet_start.sh",
        alone=_ends_apiserver,
        undo=Undoing("if_named", "the kubelet would not start after the next boot"),
        doc="""Enable and start the kubelet.

Enables and starts the unit, and waits up to 60 seconds until the kubelet is healthy.

If etcd is down on a control plane node and kube-apiserver is still running, kube-apiserver is stopped first, because
it would keep the kubelet from starting etcd.

Refused if the unit is masked, or if the kubelet would start etcd without its data as a new cluster.
""",
    )
)
