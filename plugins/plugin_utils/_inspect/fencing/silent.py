"""What the API has of nodes whose kubelets are silent, as nodes_held.sh lists it."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple
from urllib.parse import parse_qs, parse_qsl

from ..addons.addon_facts import ApiObject
from ..applications.objects import is_pinned_to
from ..lists import Listed, read_lists, why_unread
from .power import Power
from .running import Running

__all__ = ["OUT_OF_SERVICE", "HeldPod", "HeldVolume", "Sign", "SilentNode", "parse"]

OUT_OF_SERVICE = "node.kubernetes.io/out-of-service"
_Row = dict[str, list[str]]
_SHARED_LISTS = 6  # those before the two lists of each node
_TOLERATION = ("key", "operator", "effect", "seconds")  # in the order of the API
_OWN_TO_POD = {"name", "configMap", "secret", "projected", "downwardAPI", "emptyDir", "gitRepo", "image", "csi"}
# The types of volume that many nodes mount at once.
_FILE_SHARES = {"nfs", "cephfs", "glusterfs", "azureFile"}
_FENCING_GROUP = re.compile(r"remediation\.medik8s\.io|poison-pill\.medik8s\.io")
_FENCING_IMAGE = re.compile(
    r"node-healthcheck|(self-node|fence-agents|machine-deletion)-remediation|poison-pill|kube-fencing|fencing-agent"
    r"|(piraeus|linstor)-ha-controller|/(stork|podmon)[:@]"
)


class HeldVolume(NamedTuple):
    """A bound PersistentVolume."""

    name: str
    # NAMESPACE/NAME
    claim: str
    # No other node can have it.
    is_local: bool = False
    # It is a directory of whichever node its pod runs on.
    is_host_path: bool = False
    # Kubernetes lets a pod on another node use it while the silent node still has it.
    is_shared: bool = False


class HeldPod(NamedTuple):
    """A pod that has not ended, and is not static."""

    # NAMESPACE/NAME
    name: str
    uid: str
    # The kind of its controller; empty for a bare pod.
    owner: str = ""
    is_terminating: bool = False
    volumes: tuple[HeldVolume, ...] = ()
    # It has a claim, or mounts shared storage without one.
    has_storage: bool = False
    host_paths: tuple[str, ...] = ()
    # It tolerates the out-of-service taint for ever.
    is_tolerant: bool = False
    # Its Deployment has the strategy Recreate, and so waits for its end.
    is_awaited: bool = False
    # A successor on another node gets all its storage while this pod still exists.
    shares_storage: bool = False
    # Its specification lets it run on this node only.
    is_pinned: bool = False


class Sign(NamedTuple):
    """Something that has answered at the address of a silent node."""

    text: str
    # A cloud's network or a router may answer ARP for a machine that is off.
    is_arp: bool = False


@dataclass(frozen=True)
class SilentNode:
    """A Node whose kubelet does not report, and what is known of its machine."""

    # Why the API could not be read; all else is empty then.
    unread: str = ""
    # As the kubelet last reported them.
    boot: str = ""
    system_uuid: str = ""
    version: str = ""
    # The value of its out-of-service taint; None without that taint.
    taint: str | None = None
    pods: tuple[HeldPod, ...] = ()
    # The name of each VolumeAttachment -> its PersistentVolume.
    attachments: dict[str, str] = field(default_factory=dict)
    # Those of the attached volumes that other nodes can attach, too.
    shared: tuple[str, ...] = ()
    # The claimed volumes that no other node can have.
    local: tuple[HeldVolume, ...] = ()
    # The installed programs that fence nodes or free their pods.
    operators: tuple[str, ...] = ()
    # The rest is only read if the node holds something.
    # The addresses at which other nodes have looked for the machine.
    addresses: tuple[str, ...] = ()
    # None: no node could look.
    signs: tuple[Sign, ...] | None = None
    power: Power = field(default_factory=Power)
    # None: the host does not answer over SSH.
    running: Running | None = None


def parse(text: str, names: Sequence[str], others: frozenset[str]) -> dict[str, SilentNode]:
    """Parse the lists for these Nodes. `others` has the names of all Nodes."""
    lists = read_lists(text, _SHARED_LISTS + 2 * len(names))
    attachments, volumes, deployments, daemonsets, groups, longhorn = map(_rows, lists[:_SHARED_LISTS])
    shared_why = why_unread(lists[:5]) or ("" if lists[5].code == 404 else lists[5].why)
    operators = tuple(dict.fromkeys(_operators([*deployments, *daemonsets], groups, longhorn)))
    recreating = {_name(row) for row in deployments if row.get("strategy") == ["Recreate"]}
    found = {}
    for number, name in enumerate(names):
        node_list, pod_list = lists[_SHARED_LISTS + 2 * number :][:2]
        if why := shared_why or why_unread((node_list, pod_list)) or ("" if node_list.lines else "no such Node"):
            found[name] = SilentNode(why)
            continue
        node = _rows(node_list)[0]
        own, foreign = {name, *node.get("hostname", ())}, others - {name}
        attached = {
            _one(row, "name"): _one(row, "volume") or _one(row, "name")
            for row in attachments
            if row.get("node") == [name]
        }
        held = [_volume(row, own, foreign, attached.values()) for row in volumes]
        by_claim = {volume.claim: volume for volume in held}
        pods = (_pod(line.partition(" ")[2], by_claim, recreating, name, own) for line in pod_list.lines)
        found[name] = SilentNode(
            boot=_one(node, "boot"),
            system_uuid=_one(node, "uuid"),
            version=_one(node, "version"),
            taint=_one(node, "value") if OUT_OF_SERVICE in node.get("taint", ()) else None,
            pods=tuple(pod for pod in pods if pod is not None),
            attachments=attached,
            shared=tuple(volume.name for volume in held if volume.is_shared and volume.name in attached.values()),
            local=tuple(volume for volume in by_claim.values() if volume.is_local and volume.claim != "/"),
            operators=operators,
        )
    return found


def _rows(listed: Listed) -> list[_Row]:
    return [parse_qs(line.partition(" ")[2]) for line in listed.lines]


def _one(row: _Row, name: str) -> str:
    return row.get(name, [""])[0]


def _name(row: _Row) -> str:
    return f"{_one(row, 'space')}/{_one(row, 'name')}"


def _operators(workloads: list[_Row], groups: list[_Row], longhorn: list[_Row]) -> Iterator[str]:
    """Yield the fencing operators, known by their images, their API groups or their settings."""
    for row in workloads:
        if row.get("replicas") != ["0"] and any(map(_FENCING_IMAGE.search, row.get("image", ()))):
            yield _name(row)
    yield from (_one(row, "group") for row in groups if _FENCING_GROUP.search(_one(row, "group")))
    if any(_one(row, "value").startswith("delete-") for row in longhorn):
        yield "Longhorn, by its setting node-down-pod-deletion-policy"


def _volume(row: _Row, own_names: set[str], other_nodes: frozenset[str], attached: Collection[str]) -> HeldVolume:
    places = set(row.get("place", ()))
    is_local = bool(places & own_names and not places & other_nodes) or bool("local" in row and len(places) == 1)
    claim = f"{_one(row, 'space')}/{_one(row, 'claim')}"
    name, modes = _one(row, "name"), set(row.get("mode", ()))
    is_for_many = "ReadWriteMany" in modes or modes == {"ReadOnlyMany"}
    # ReadWriteOnce is enforced by the attachment. NFS, and a CSI driver such as that of NFS, attach nothing.
    needs_no_attachment = ("driver" in row or "nfs" in row) and name not in attached and "ReadWriteOnce" in modes
    is_shared = (is_for_many or needs_no_attachment) and not is_local and "path" not in row
    return HeldVolume(name, claim, is_local, not is_local and "path" in row, is_shared)


def _pod(
    query: str, by_claim: dict[str, HeldVolume], recreating: set[str], node: str, own_names: set[str]
) -> HeldPod | None:
    row = parse_qs(query)
    if _one(row, "phase") in ("Succeeded", "Failed") or _one(row, "owner") == "Node" or "mirror" in row:
        return None
    space, owner = _one(row, "space"), _one(row, "owner")
    claims = [f"{space}/{claim}" for claim in row.get("claim", ())]
    storage = set(row.get("type", ())) - _OWN_TO_POD - {"hostPath", "ephemeral"}
    shares_claims = all(claim in by_claim and by_claim[claim].is_shared for claim in claims)
    return HeldPod(
        name=_name(row),
        uid=_one(row, "uid"),
        owner=owner,
        is_terminating="deleted" in row,
        volumes=tuple(by_claim[claim] for claim in claims if claim in by_claim),
        has_storage=bool(storage),
        host_paths=tuple(row.get("path", ())),
        is_tolerant=any(map(_tolerates, _tolerations(query))),
        is_awaited=owner == "ReplicaSet" and f"{space}/{_one(row, 'parent').rpartition('-')[0]}" in recreating,
        shares_storage=shares_claims and storage <= {"persistentVolumeClaim", *_FILE_SHARES},
        is_pinned=is_pinned_to(_placement(query, node), own_names),
    )


def _placement(query: str, node: str) -> ApiObject:
    """Put the fields that say where a pod may run back into the shape of a pod."""
    row = parse_qs(query)
    terms: list[list[ApiObject]] = []
    for name, value in parse_qsl(query):  # in the order of the API
        if name == "term":  # a term with both kinds of rule counts as two, which pins less
            terms.append([])
        elif name == "subject":
            terms[-1].append({"key": value, "operator": "", "values": []})
        elif name == "rule":
            terms[-1][-1]["operator"] = value
        elif name == "among":
            terms[-1][-1]["values"].append(value)
    required = {"nodeSelectorTerms": [{"matchExpressions": rules} for rules in terms]}
    return {
        "metadata": {"managedFields": [{"fieldsV1": {"f:spec": row.get("written", [])}}]},
        "spec": {
            "nodeName": node,
            "nodeSelector": {"kubernetes.io/hostname": _one(row, "selected")},
            "affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}},
        },
    }


def _tolerations(query: str) -> list[dict[str, str]]:
    """Group the fields of a pod's tolerations. A toleration begins where the order of the fields begins again."""
    found: list[dict[str, str]] = []
    last = len(_TOLERATION)
    for name, value in parse_qsl(query):
        if name in _TOLERATION:
            if _TOLERATION.index(name) <= last:
                found.append({})
            found[-1][name], last = value, _TOLERATION.index(name)
    return found


def _tolerates(toleration: dict[str, str]) -> bool:
    is_named = toleration.get("key", OUT_OF_SERVICE) == OUT_OF_SERVICE and toleration.get("operator") == "Exists"
    return is_named and toleration.get("effect", "NoExecute") == "NoExecute" and "seconds" not in toleration
