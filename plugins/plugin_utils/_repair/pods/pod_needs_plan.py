"""Plans and effects of the repairs that give a node what its pods need before their containers start."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..._diagnose.common.enumerations import briefly
from ..._diagnose.common.unfinished import OF_IMAGES
from ..._diagnose.kubelet.start_needs import lacks
from ..._diagnose.runtime.runtime_data import damaged_images
from ..._diagnose.upgrade.going_back import not_started
from ..._diagnose.upgrade.progress import FINISH
from ..._diagnose.views.backups import or_backup
from ..._diagnose.workloads.pod_needs import REFERENCE_PLUGINS, donors, image_donors, missing_files, missing_images
from ..._inspect.kubelet.kubelet import KubeletFacts, settings_in
from ..._inspect.runtime.runtimes import abilities
from ...model import Cluster, Finding, Node, facts_of
from ..effects import with_needs
from ..file_change import FileChange, copy_of
from ..files.kubelet_files import setting_files
from ..guards.etcd_start import unheld
from ..primitives.put_file.put_args import COPY_SECRET, CopyArgs
from ..primitives.restart_component.kubelet_start import plan_own_start
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing, Visits
from ..transfer.image_args import NeededArgs

__all__ = ["ImageCopyArgs", "NamedFileArgs"]

# Flags whose files may hold a password, a token or a key.
_SECRET = frozenset(
    (
        "--audit-webhook-config-file",
        "--authentication-token-webhook-config-file",
        "--authorization-webhook-config-file",
        "--token-auth-file",
        "--cloud-config",
        "admission kubeConfigFile",
    )
)


# Repairs that restart the kubelet come after all those that it needs to start (see kubelet_start.py).

# image_copy


class ImageCopyArgs(NeededArgs, Conditions):
    damaged: list[str]
    healthz: str


def _plan_images(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ImageCopyArgs]:
    kubelet, runtime = facts_of(node, KubeletFacts), node.runtime
    if runtime is None or not abilities(runtime.kind).handles_images:
        raise Refuse("images can only be copied between nodes with containerd, CRI-O or Docker")
    if not cluster.asks_next_boot:
        plan_own_start(node, cluster, ())  # the kubelet is restarted
    images = list(missing_images(node, cluster))
    damaged = list(damaged_images(node))
    names = briefly([*damaged, *images]) or "the images of kube-system"
    peers = image_donors(node, cluster)
    if not peers and not (damaged and runtime.kind == "containerd"):  # containerd may have the blobs
        raise Refuse(f"no other node with {runtime.kind} can be reached to copy {names} from")
    args: ImageCopyArgs = {
        "images": images,
        "damaged": damaged,
        "also": [pod.image for pod in kubelet.pods if pod.image],
        "peers": peers,
        "runtime": runtime.kind,
        "socket": runtime.socket,
        "healthz": kubelet.healthz_at,
        "kubelet_root": kubelet.root,
        "unheld": unheld(node, cluster),
    }
    removal = f"; write the damaged files of {briefly(damaged)} again, or else remove it first" if damaged else ""
    return Planned(f"copy {names} from another node{removal}", args)


def _is_wanted(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return False if copying the image would continue an upgrade unasked, or if an edit names a wrong image."""
    return (FINISH in cluster.allow or not not_started(node, cluster)) and not finding.cause.startswith("addon.")


def _effect_images(node: Node, args: ImageCopyArgs) -> Node:
    """Predict the node with its images, and without the log lines that a damaged image caused."""
    if args["damaged"]:
        if node.controllers is not None:
            each = tuple(replace(c, log_tail=()) for c in node.controllers.controllers)
            node = replace(node, controllers=replace(node.controllers, controllers=each))
        node = replace(node, etcd=node.etcd and replace(node.etcd, log_tail=()))
        node = replace(node, apiserver=node.apiserver and replace(node.apiserver, log_tail=()))
    if node.host is not None:
        left = tuple(each for each in node.host.unfinished if each.name not in OF_IMAGES)
        node = replace(node, host=replace(node.host, unfinished=left))
    node = replace(node, runtime=node.runtime and replace(node.runtime, lost_images=False))
    return with_needs(node, empty_pause="", absent_images=())


def _image_files(args: ImageCopyArgs) -> Iterator[FileChange]:
    says = "the kubelet's record of an interrupted pull of these images, if any, is moved to the run directory"
    yield FileChange(f"{args['kubelet_root']}/image_manager", says)


StepKind[ImageCopyArgs](
    "image_copy",
    "kubelet",
    62,
    _plan_images,
    _effect_images,
    answers=(
        Case("runtime.image_missing", when=_is_wanted),
        Case("runtime.copy_unfinished", when=_is_wanted),
        "runtime.image_damaged",
    ),
    apply="image_copy_apply.py",
    limit=600,
    needs=("runtime.down",),
    alone=True,
    restarts=Restarts("kubelet"),
    free="copies images of the control plane and of kube-system into the runtime",
    files=_image_files,
    undo=Undoing("never", "images are left in place"),
    doc="""Copy missing or damaged images of the control plane from another node.

Exports an image that the kubelet cannot pull from the container runtime of another node, and imports and pins it under
the same name. The other images of the static pods and of kube-system follow if missing: the kubelet only names them
once it has the pause image. Then a pause container must run.

Images are never renamed. The damaged files of an image are written again, as by M(kuberevive.cluster.layer_restore).
If none is found, the image is removed, with the files of its exited containers, when a copy with the same ID is on the
node; not while a container of it is running.

If containerd cannot import it because of snapshot directories that its database has forgotten, these are moved to
C(kuberevive-RUN) in its directory.

After an interrupted pull, a kubelet with C(KubeletEnsureSecretPulledImages) gives the image to no pod. Its record of
that pull is moved to the run directory, unless it names credentials.

Restarts the kubelet, because it would wait up to five minutes before it tried again.
""",
).register()


# network_plugin


def _copyable(node: Node) -> list[str]:
    """Return the missing CNI plugins that are reference plugins, which can be copied from another node."""
    return [name for name in facts_of(node, KubeletFacts).needs.missing_plugins if name in REFERENCE_PLUGINS]


def _plan_network(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[CopyArgs]:
    names, place = _copyable(node), facts_of(node, KubeletFacts).needs.programs[0][0]
    args: CopyArgs = {"paths": [f"{place}/{name}" for name in names], "peers": donors(node, cluster.nodes)}
    return Planned(f"copy {briefly(names)} to {place} from another node", args)


def _effect_network(node: Node, args: object) -> Node:
    needs, copied = facts_of(node, KubeletFacts).needs, _copyable(node)
    return with_needs(node, programs=tuple((place, (*there, *copied)) for place, there in needs.programs))


StepKind[CopyArgs](
    "network_plugin",
    "kubelet",
    2,
    _plan_network,
    _effect_network,
    answers=(Case("kubelet.network_plugin_missing", when=lambda finding, node, cluster: bool(_copyable(node))),),
    apply="put_back_apply.py",
    visits=Visits(own=("controllers",)),
    free="copies lost reference plugins of the runtime's pod network",
    files=lambda args: [FileChange(path, "is copied from another node") for path in args["paths"]],
    undo=Undoing("if_named", "new pods would get no network"),
    doc="""Copy missing programs of the network plugin from another node.

Only reference plugins of the CNI project, from a node with the same processor, and only if all nodes that are asked
have the same version. What Calico, Cilium or Flannel install themselves is left to M(kuberevive.cluster.network_pod).
""",
).register()


# pod_addresses


def _plan_addresses(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    runtime = node.runtime
    if runtime is None or not runtime.answers:
        raise Refuse("the container runtime must list its containers first")
    full = facts_of(node, KubeletFacts).needs.address_directories
    args = {"directories": full, "runtime": runtime.kind, "socket": runtime.socket}
    return Planned("free the IP addresses of pods that no longer exist", args)


def _address_files(args: Mapping[str, Any]) -> Iterator[FileChange]:
    for directory in args["directories"]:
        yield FileChange(directory, "the records of pods that no longer exist are moved to the run directory")


StepKind(
    "pod_addresses",
    "kubelet",
    1,
    _plan_addresses,
    lambda node, args: with_needs(node, reserved=()),
    answers=("kubelet.pod_addresses_exhausted",),
    scripts="pod_addresses.sh",
    limit=120,
    free="moves the network plugin's records of pods that no longer exist",
    files=_address_files,
    undo=Undoing("never", "other pods may have these addresses now"),
    doc="""Free IP addresses of pods that no longer exist.

The plugin host-local keeps a file for each address that it gave to a pod. After a power loss, those of the ended pods
stay. Files whose container is unknown to the container runtime are moved to the run directory, if they are older
than ten minutes.
""",
).register()


# named_file


class NamedFileArgs(CopyArgs):
    secret: list[str]
    cut: list[str]
    restart: bool
    healthz: str


def _plan_files(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[NamedFileArgs]:
    kubelet = facts_of(node, KubeletFacts)
    lost = missing_files(node, cluster)
    secret = [each for each in lost if each.flag in _SECRET]
    if secret and COPY_SECRET not in cluster.allow:
        names = briefly([f"{each.file.path} ({each.flag})" for each in secret])
        reason = f"{names} may contain a secret, which may be meant for another node only"
        raise Refuse(reason, COPY_SECRET, covers=[named.file.path for named in secret])
    paths = list(dict.fromkeys(each.file.path for each in lost))
    # If the kubelet lacks more, the later step that repairs that restarts it.
    can_start = all("named_file" in each.repairs for each in lacks(node, cluster, "kubelet"))
    restart = bool(kubelet.needs.errors) and kubelet.healthy and can_start and not cluster.asks_next_boot
    if restart:
        plan_own_start(node, cluster, ())
    args: NamedFileArgs = {
        "paths": paths,
        "peers": donors(node, cluster.masters),
        "restart": restart,
        "healthz": kubelet.healthz_at,
        "unheld": unheld(node, cluster),
        "secret": [each.file.path for each in secret],
        "cut": [each.file.path for each in lost if each.file.state == "torn"],
    }
    return Planned(f"copy {briefly(paths)} from the other control plane nodes{or_backup(cluster)}", args)


def _named_files(args: NamedFileArgs) -> Iterator[FileChange]:
    for path in args["paths"]:
        yield copy_of(path, [] if path in args["secret"] else args["peers"])


StepKind[NamedFileArgs](
    "named_file",
    "kubelet",
    4,
    _plan_files,
    lambda node, args: with_needs(node, files=()),
    answers=("kubelet.named_file_missing",),
    apply="put_back_apply.py",
    restarts=Restarts("kubelet", when=lambda args: args["restart"]),
    free="brings back a lost file of the control plane or the kubelet that has no secret",
    files=_named_files,
    undo=Undoing("if_named", "a component of the control plane would not start again"),
    doc="""Copy a missing or damaged configuration file from the other control plane nodes.

For example the audit policy, or the ca.crt of a worker. Refused unless all other control plane nodes have the same
file. A file that may contain a password, a token or a key needs the consent C(kubelet.copy_secret_file), and is
encrypted on the way.

Restarts the kubelet if the component does not run, because the kubelet would wait for minutes before it tried again.
""",
).register()


# kubelet_resolver


class _ResolverArgs(Conditions):
    value: str


def _plan_resolver(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[_ResolverArgs]:
    kubelet = facts_of(node, KubeletFacts)
    needs, config = kubelet.needs, kubelet.config
    if not needs.resolver_instead or needs.resolver == needs.resolver_instead:
        raise Refuse(
            f"/etc/resolv.conf has no name server that can replace {needs.resolver}: create that file,"
            " or start the service that does"
        )
    if config is None or not kubelet.config_kind_ok or settings_in(config.content).get("resolvConf") != needs.resolver:
        raise Refuse(f"{needs.resolver} is not set in the kubelet's configuration file, but by a flag: change it there")
    plan_own_start(node, cluster, ())
    args: _ResolverArgs = {"value": needs.resolver_instead, "unheld": unheld(node, cluster)}
    sh = {"path": config.path, "key": "resolvConf", "healthz": kubelet.healthz_at}
    return Planned(f"set resolvConf to {needs.resolver_instead} in {config.path}", args, sh=sh)


StepKind[_ResolverArgs](
    "kubelet_resolver",
    "kubelet",
    61,
    _plan_resolver,
    lambda node, args: with_needs(node, resolver=args["value"], resolver_state="ok"),
    answers=("kubelet.resolver_missing",),
    scripts="kubelet_setting.sh",
    limit=180,
    restarts=Restarts("kubelet"),
    free="corrects a setting of the kubelet that names a file which does not exist",
    files=setting_files,
    undo=Undoing("if_named", "no pod would start"),
    doc="""Let the kubelet give the name servers of /etc/resolv.conf to pods.

Changes C(resolvConf) in the kubelet's configuration file if the file that it names does not exist, and restarts the
kubelet.

If systemd-resolved is only stopped, it is started instead (M(kuberevive.cluster.service_start)).
""",
).register()
