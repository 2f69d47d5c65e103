"""The repairs that are applied while the kubelet is stopped, and its start."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..._diagnose.file_owners import logs_in_as_admin
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import LAYERS, Cluster, Finding, Node, facts_of
from ..registry import Case, StepKind, Undoing, critical, register
from .certificates.kubelet_credential import effect_credential
from .host_name import effect_host_name
from .kubelet import effect_admin, effect_config, effect_kubeconfig, effect_start, plan_admin
from .kubelet_checkpoint import effect_checkpoint
from .kubelet_flags import effect_flags
from .kubelet_flags_file import effect_flags_file
from .kubelet_start import by_credential, moved, plan_own_start, together

__all__: list[str] = []


def _is_in_use(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether the kubelet logs in with the admin credential, and so needs another one first."""
    return logs_in_as_admin(node)


def _has_unit(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return facts_of(node, KubeletFacts).load != "not-found"


def _exits(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return not facts_of(node, KubeletFacts).healthy


def _ends_apiserver(args: Mapping[str, Any]) -> bool:
    return bool(args["dead_etcd"])


_CONFIG, _CHECKPOINT = moved("path"), moved("paths")
_CREDENTIAL = together("kubelet_credential")
register(
    StepKind(
        "kubelet_flags",
        "kubelet",
        6,
        together("kubelet_flags"),
        effect_flags,
        answers=("kubelet.flag_rejected",),
        scripts="kubelet_lib.sh kubelet_flags.sh",
        touches=LAYERS,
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
        together("kubelet_cgroup"),
        effect_flags,
        answers=("kubelet.cgroup_outdated", Case("kubelet.cgroup_driver", when=_exits)),
        scripts="kubelet_lib.sh kubelet_driver.sh kubelet_setting.sh",
        touches=LAYERS,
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
        together("host_name"),
        effect_host_name,
        answers=("kubelet.host_name_changed",),
        scripts="kubelet_lib.sh host_name.sh",
        touches=LAYERS,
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
        together("kubelet_config"),
        effect_config,
        answers=(Case("kubelet.config_missing", when=critical),),
        scripts="named.sh kubelet_lib.sh kubelet_config.sh",
        touches=LAYERS,
        moves=_CONFIG,
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would not start", stops=True),  # without its staticPodPath
        doc="""Restore the kubelet's configuration file from another node.

Copies a missing, empty, damaged or cut off configuration file from a node with the same kubelet version, preferably one
with the same role.

A file is not copied if it has settings that are specific to its host, or names a file that this node lacks.
One that was edited by hand is corrected by
M(kuberevive.cluster.config_revert), or else replaced with the consent C(config.revert).

Stops the kubelet before the file is changed,
and starts it again if it was running; otherwise, use M(kuberevive.cluster.kubelet_start).
""",
    )
)
register(
    StepKind(
        "kubelet_flags_file",
        "kubelet",
        12,
        together("kubelet_flags_file"),
        effect_flags_file,
        answers=("kubelet.config_missing",),
        moves=_CONFIG,
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would start without some of its flags"),
        doc="""Recreate the kubelet's kubeadm-flags.env from those of other nodes.

Only if these have the same version and container runtime, only have flags that kubeadm writes, and differ in nothing
but their names and addresses. A flag that only this node had is lost. If its certificate has another name than the
machine, C(--hostname-override) is set to that.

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
        together("kubelet_kubeconfig"),
        effect_kubeconfig,
        answers=("kubelet.kubeconfig_missing",),
        scripts="kubelet_lib.sh kubelet_kubeconfig.sh",
        touches=LAYERS,
        moves=_CONFIG,
        then="kubelet_start",
        undo=Undoing("if_named", "the kubelet would not start"),
        doc="""Recreate the kubelet's kubeconfig.

Recreates a missing, empty or damaged kubelet.conf from public data - the server and CA from the kubeconfig of another
node, and the path of the node's own certificate.

Refused if the other node has a different CA. A file that was edited by hand is only replaced with the consent
C(config.revert).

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
            "kubelet.client_cert_not_yet_valid",
            "kubelet.client_cert_empty",
            "kubelet.client_cert_untrusted",
            "kubelet.client_cert_near_expiry",
            Case("kubelet.embedded_admin_credential", when=_is_in_use),
        ),
        signs=True,
        moves=by_credential,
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
        together("kubelet_checkpoint"),
        effect_checkpoint,
        answers=("kubelet.checkpoint_broken",),
        scripts="kubelet_lib.sh kubelet_checkpoint.sh",
        touches=LAYERS,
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
        urgent="after_change",
        needs=("runtime.down",),
        starts="kubelet",
        undo=Undoing("if_named", "the kubelet would not start after the next boot"),
        doc="""Enable and start the kubelet.

Enables and starts the unit, and waits up to 60 seconds until the kubelet is healthy, or has exited three times.

If etcd is down on a control plane node and kube-apiserver is still running, kube-apiserver is stopped first, because
it would keep the kubelet from starting etcd.

Refused if the unit is masked, or if the kubelet would start etcd without its data as a new cluster.
""",
    )
)
