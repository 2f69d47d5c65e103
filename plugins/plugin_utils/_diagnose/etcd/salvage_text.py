"""Describes for the operator what a salvage saves and loses, the objects of applications first. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ..._inspect.etcd.salvage import RETAINED, Salvage
from ..common.sizes import counted

__all__ = ["applications_first", "lost", "precautions", "risks", "saved"]

_KINDS = 6
_NAMES = 10
# The resources whose loss an operator feels most, in that order.
_FIRST = (
    *("persistentvolumes", "persistentvolumeclaims", "statefulsets", "deployments", "secrets", "configmaps"),
    *("daemonsets", "cronjobs", "services", "ingress", "namespaces"),
)
# The resources that Kubernetes mostly creates for itself.
_HOUSEKEEPING = frozenset(
    (
        *("apiregistration.k8s.io/apiservices", "certificatesigningrequests", "clusterrolebindings", "clusterroles"),
        *("controllerrevisions", "csinodes", "endpoints", "endpointslices", "events", "flowschemas", "ipaddresses"),
        *("leases", "masterleases", "peerserverleases", "priorityclasses", "prioritylevelconfigurations", "ranges"),
        *("replicasets", "rolebindings", "roles", "serviceaccounts", "servicecidrs"),
    )
)
_OWN_NAMESPACES = ("kube-system", "kube-public", "kube-node-lease")


def applications_first(name: str) -> tuple[bool, int]:
    """Return the sort key of a resource or an object. Kubernetes' own come last.

    An object is RESOURCE/NAMESPACE/NAME, or "Kind NAMESPACE/NAME" if only a reference to it is left.
    """
    parts = re.sub(r"^([A-Z]\w*) ", lambda found: f"{found[1].lower()}s/", name).split("/")
    kind = "/".join(parts[:2]) if "." in parts[0] else parts[0]
    is_own = kind in _HOUSEKEEPING or any(part in _OWN_NAMESPACES for part in parts[1:3])
    return is_own, _FIRST.index(kind) if kind in _FIRST else len(_FIRST)


def _some(names: Sequence[str]) -> str:
    """Join the first names, and refer to report.json for the rest."""
    return ", ".join(names[:_NAMES]) + (", and others (see report.json)" if len(names) > _NAMES else "")


def _in_order(names: Sequence[str]) -> list[str]:
    """Sort the names of objects. The count at the end of a list that was cut off stays there."""
    return sorted(names, key=lambda name: (name[:1].isdigit(), applications_first(name)))


def saved(found: Salvage) -> str:
    """Say how many objects are saved, with the numbers of the kinds that matter most to applications."""
    kinds = [kind for kind in sorted(found.kinds, key=applications_first) if kind not in _HOUSEKEEPING][:_KINDS]
    among = ", ".join(f"{kind}: {found.kinds[kind]}" for kind in kinds)
    logged = f"; {counted(range(found.from_log), 'change')} from the write-ahead log" if found.from_log else ""
    return f"{found.objects} objects are saved{among and f' (among them {among})'}{logged}"


def lost(found: Salvage) -> Iterator[str]:
    """Yield sentences on what is lost or outdated. The objects that are known by name come first."""
    for names, words in (
        (found.lost, "these objects, unless they had been deleted"),
        (found.older, "the last changes of these objects, which return to an earlier state"),
    ):
        if names:
            yield f"{words}: {_some(_in_order(names))}"
    if found.gaps:
        known = f", among them {found.lost_changes} recent ones" if found.lost_changes else ""
        yield (
            f"changes in {counted(range(found.gaps), 'destroyed place')}, from revision {found.first_gap} on{known}: "
            "objects that were last changed then are missing or in an earlier state, also some that cannot be named"
        )
    if found.left_out:
        yield (
            f"{counted(range(found.left_out), 'request')} in the write-ahead log: not known to be committed, or not "
            "understood"
        )


def precautions(found: Salvage) -> Iterator[str]:
    """Yield sentences on what the salvage changes, so that Kubernetes deletes nothing."""
    if found.volumes:
        yield f"volumes whose claim is lost get the reclaim policy Retain: {_some(found.volumes)}"
    if found.retained:
        yield (
            f"{found.retained} volumes get the policy Retain as a precaution, and their earlier policy as the label"
            f" {RETAINED}: set it back when you have checked their claims"
        )
    if found.orphans:
        yield f"{found.orphans} objects no longer name their lost owner, so that they are not deleted"


def risks(found: Salvage) -> Iterator[str]:
    """Yield sentences on what Kubernetes may delete afterwards, and on saved objects that may be wrong."""
    if found.unread:
        why = "; ".join(found.key_problems) or "no key on the control plane nodes fits, or their form is unknown"
        risk = (
            " Kubernetes deletes those whose owner or claim is lost, a volume with its data, and" if found.gaps else ""
        )
        yield (
            f"{found.unread} objects could not be read ({why}), so{risk} a damaged one makes every list of its"
            f" resource fail: {_some(found.closed)}"
        )
    if found.stranded:
        yield (
            "Kubernetes deletes these pods unless their lost Node object is back within a minute, and nothing replaces"
            f" them: {_some(found.stranded)}"
        )
    if found.doubtful:
        yield f"these objects come back although they may have been deleted: {_some(_in_order(found.doubtful))}"
    if found.unverified:
        yield f"these large values are unverified, because no checksum covers them: {_some(found.unverified)}"
