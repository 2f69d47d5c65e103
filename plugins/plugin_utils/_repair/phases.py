"""The phases of a repair in their order, and which playbook runs which. `make generated` writes the plays."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["AFTER_KEYS", "OF_NEXT_BOOT", "PHASE", "PHASES", "PLAYBOOKS", "RECOVERY", "Phase", "Playbook", "Turn"]


@dataclass(frozen=True)
class Phase:
    """The repairs of a layer, or of a part of a layer that must come earlier or later than the rest."""

    name: str
    # The name of its play.
    title: str
    # The role that runs the phase, and the role's entry point.
    role: str
    tasks_from: str = "main"
    # The tag of its play; by default the name of the role.
    tag: str = ""
    # Code prefixes of the findings that bring a host into the phase; by default the phase's name.
    codes: tuple[str, ...] = ()
    # The playbook that runs the phase and the fewest others; by default the recovery.
    playbook: str = ""
    # The play works on one host at a time.
    is_serial: bool = False
    # No step leads a worker into the phase.
    is_of_masters: bool = False
    # Its steps may also run late, after the canaries. Changes of etcd or of keys are only safe in their own turn.
    is_repeatable: bool = False
    # Its steps may start a kubelet.
    starts_kubelets: bool = False


@dataclass(frozen=True)
class Turn:
    """One play of a playbook."""

    phase: str
    # The name of the play, if it is not that of the phase.
    title: str = ""
    # Why the play has this place.
    why: str = ""
    # The play visits the group kr_<hosts>; by default the hosts of the phase.
    hosts: str = ""
    # The play is skipped unless this other phase has hosts.
    only_with: str = ""


@dataclass(frozen=True)
class Playbook:
    """A playbook that plans, runs some phases, and verifies."""

    about: str
    turns: tuple[Turn, ...]
    # Variables that are set to true for the plan and the verification -> what they do.
    switches: tuple[tuple[str, str], ...] = ()


_TABLE = (
    Phase("shutdown", "End a shutdown that has lost its controller", "host", "shutdown", tag="shutdown"),
    Phase("rebuild", "Rebuild nodes that were reset or installed again", "host", "rebuild", tag="rebuild"),
    Phase(
        "etcd_hold",
        "Keep etcd members and pods without their data from starting",
        "etcd",
        "hold",
        codes=("etcd.",),
        playbook="repair-etcd-member",
    ),
    Phase(
        "host",
        "Free disk space, disable swap, start services",
        "host",
        codes=("host.", "network."),
        playbook="free-disk-space",
        is_repeatable=True,
    ),
    Phase("runtime", "Repair container runtimes", "runtime", is_repeatable=True),
    Phase(
        "pki_identity",
        "Restore the CAs and service account keys of the cluster",
        "pki",
        "identity",
        codes=("pki.ca_", "pki.account_key_differs", "pki.shared_key_damaged"),
    ),
    Phase("pki_trust", "Give all nodes the current CA certificates", "pki", "trust", codes=("pki.ca_copy_",)),
    Phase(
        "pki",
        "Renew control plane certificates",
        "pki",
        playbook="renew-certificates",
        is_of_masters=True,
    ),
    Phase(
        "kubelet",
        "Repair and start kubelets",
        "kubelet",
        playbook="repair-kubelet",
        is_repeatable=True,
        starts_kubelets=True,
    ),
    Phase(
        "etcd",
        "Repair etcd members, one at a time",
        "etcd",
        playbook="repair-etcd-member",
        is_serial=True,
        is_of_masters=True,
    ),
    Phase(
        "apiserver_encryption",
        "Repair encryption at rest, one API server at a time",
        "apiserver",
        "encryption",
        tag="encryption",
        codes=("apiserver.encryption_",),
        playbook="sync-encryption-config",
    ),
    Phase(
        "apiserver",
        "Repair API servers, one at a time",
        "apiserver",
        is_of_masters=True,
        is_repeatable=True,
    ),
    Phase(
        "rbac",
        "Recreate default roles and bindings",
        "rbac",
        codes=(
            "rbac.",
            "apiserver.extension_auth_config",
            "apiserver.aggregated_api_down",
            "apiserver.admission_blocks",
        ),
        playbook="recreate-rbac",
        is_of_masters=True,
        is_repeatable=True,
    ),
    Phase(
        "controllers",
        "Repair schedulers and controller managers",
        "controllers",
        codes=("controllers.", "node."),
        is_repeatable=True,
        starts_kubelets=True,
    ),
    Phase(
        "kubelet_serving",
        "Approve serving certificates of kubelets",
        "kubelet",
        "serving",
        codes=("kubelet.serving_csr_",),
        playbook="repair-kubelet",
        is_repeatable=True,
        starts_kubelets=True,
    ),
    Phase(
        "upgrade",
        "Finish an upgrade that has stopped, one control plane node at a time",
        "apiserver",
        "upgrade",
        tag="upgrade",
        codes=("kubelet.upgrade_", "kubelet.manifests_outdated"),
        is_serial=True,
        is_of_masters=True,
    ),
)
PHASE = {phase.name: phase for phase in _TABLE}
PHASES = tuple(PHASE)
# The phases in which any host may need a repair after a change of keys, because the old keys signed its credentials.
AFTER_KEYS = ("pki_trust", "pki", "kubelet", "etcd", "apiserver", "rbac", "controllers")
# The phases that repair-reboot.yml runs, all in one play, because none of their steps restarts anything there.
OF_NEXT_BOOT = ("host", "pki_identity", "pki_trust", "pki", "kubelet", "controllers")

_HOLD = Turn(
    "etcd_hold",
    why="Before anything is started, because a surviving member that starts again could fill an empty one and form a "
    "quorum with it.",
)
# A recovery runs each phase, and after some of them an earlier one again.
_AGAIN = {
    "host": Turn("etcd_hold", "Keep etcd members on previously full disks from starting"),
    "etcd": Turn("etcd", "Add the etcd members that a restore has left behind", hosts="etcd_again"),
}
RECOVERY = tuple(
    turn for name in PHASES for turn in (_HOLD if name == _HOLD.phase else Turn(name), _AGAIN.get(name)) if turn
)

PLAYBOOKS = {
    "recover_power_loss": Playbook(
        "Repairs a cluster that did not come back after a power loss: all repairs, in order of dependency, verified at "
        "the end. --check prints the steps without running them. The exit code describes the state of the cluster.",
        RECOVERY,
        (
            ("kuberevive_etcd_compare", "however long ago the power loss was"),
            ("survey_is_recovery", "always ends with the canaries, and repairs what they reveal"),
        ),
    ),
    "free_disk_space": Playbook(
        "Repairs the machines themselves: full disks, swap, disabled services and damaged units, and with consent "
        "clocks, kernel settings, firewalls and lost addresses.",
        (
            Turn("host"),
            Turn(
                "controllers",
                why="Controllers stay in CrashLoopBackOff, and kubelets keep DiskPressure, for minutes after the disk "
                "has room again.",
            ),
        ),
    ),
    "renew_certificates": Playbook(
        "Renews certificates that have expired or expire soon, restarts what does not reload them, and approves "
        "serving CSRs of kubelets.",
        (
            Turn(
                "etcd_hold",
                why="With a valid certificate, an empty member could start, or be filled by a surviving one.",
                only_with="pki",
            ),
            Turn("pki"),
            Turn("kubelet", "Renew kubelet certificates"),
            Turn("apiserver"),
            Turn("controllers"),
            Turn("kubelet_serving"),
        ),
        (
            ("survey_leaves_calendar", "for the metrics of kuberevive-run"),
            ("survey_is_renewal", "an application that was down before does not fail the run"),
        ),
    ),
    "repair_kubelet": Playbook(
        "Repairs kubelets that do not run: credentials, configuration, start. Also restores static pod manifests and "
        "missing images.",
        (_HOLD, Turn("kubelet"), Turn("kubelet_serving")),
    ),
    "repair_etcd_member": Playbook(
        "Repairs lost, removed or stuck etcd members, one at a time, after verifying the quorum.",
        (_HOLD, Turn("kubelet"), Turn("etcd"), _AGAIN["etcd"], Turn("apiserver")),
    ),
    "sync_encryption_config": Playbook(
        "Repairs encryption at rest: finds the configuration that decrypts the records in etcd, and installs it where "
        "it is missing.",
        (Turn("apiserver_encryption"), Turn("apiserver")),
    ),
    "fix_apiserver_probes": Playbook(
        "Repairs probes that fail although the API server is healthy, for example because anonymous requests are "
        "disabled.",
        (Turn("apiserver"), Turn("controllers")),
    ),
    "recreate_rbac": Playbook(
        "Recreates deleted default roles and bindings. Symptom: all pods are Running, but nothing is scheduled or "
        "updated. Also repairs admission webhooks, controllers, CoreDNS, kube-proxy, Node objects and the network "
        "plugin.",
        (Turn("rbac"), Turn("controllers")),
    ),
}
