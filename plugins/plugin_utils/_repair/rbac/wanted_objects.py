"""The objects of kubeadm to which the operator has limited their recreation. Pure."""

from __future__ import annotations

from ..._diagnose.views.rbac import JOIN_ACCESS, RbacView, short_list, view
from ..._typed.values import nearest
from ...model import Cluster, Node
from ..registry import Refuse

__all__ = ["ONLY_OBJECTS", "wanted_objects", "why_no_object"]

ONLY_OBJECTS = "kuberevive_rbac_objects"
_WHERE = f"objects ({ONLY_OBJECTS})"
_CONFIG = "ConfigMap kube-system/kubeadm-config"


def wanted_objects(seen: RbacView, cluster: Cluster) -> tuple[str, ...]:
    """Return the missing objects that the operator has named, or all. Refuse a name that this repair cannot serve."""
    words = cluster.settings.get(ONLY_OBJECTS)
    if not words:
        return seen.kubeadm
    for word in words:
        _check_name(word, seen)
    if closed := tuple(key for key in seen.closed if _is_named(key, cluster)):
        reason = f"{_WHERE} names {short_list(closed)}, which may have been deleted to keep new nodes or strangers out"
        raise Refuse(f"{reason}: to recreate that, allow {JOIN_ACCESS}")
    wanted = tuple(key for key in seen.kubeadm if _is_named(key, cluster))
    for key in wanted:
        role = _role_of(key, seen)
        # Whoever may create a role of that name would decide what the binding grants.
        if role in (*seen.kubeadm, *seen.closed) and role not in wanted:
            raise Refuse(f"{_WHERE} names {key}, whose {role} is missing, too: name both")
    return wanted


def why_no_object(node: Node, cluster: Cluster) -> str:
    """Say that the named objects exist, or return "" if one is still to be recreated."""
    seen = view(cluster)
    if isinstance(seen, str):
        raise Refuse(f"it is unknown whether these objects exist: {seen}")
    return "" if wanted_objects(seen, cluster) else "none of the named objects is missing"


def _names_object(word: str, key: str) -> bool:
    """Tell whether the operator's word names the object, with or without its kind and its namespace."""
    kind, __, place = key.lower().partition(" ")
    names = {place, place.rpartition("/")[2]}
    return "/".join(word.lower().split()) in {*names, *(f"{kind}{end}/{name}" for name in names for end in ("", "s"))}


def _is_named(key: str, cluster: Cluster) -> bool:
    return any(_names_object(word, key) for word in cluster.settings[ONLY_OBJECTS])


def _check_name(word: str, seen: RbacView) -> None:
    own = [*seen.defaults.kubeadm, *(f"ConfigMap {name}" for name in seen.defaults.config_maps)]
    if _names_object(word, _CONFIG):
        raise Refuse(f"{_WHERE} names {word!r}: leave it out, and use kubeadm_config for it")
    if any(_names_object(word, key) for key in own):
        return
    if any(_names_object(word, key) for key in seen.defaults.bootstrap):
        raise Refuse(f"{_WHERE} names {word!r}, which kube-apiserver recreates: leave it out, and use rbac_bootstrap")
    for key, why in seen.undecided.items():
        if _names_object(word, key):
            raise Refuse(f"{_WHERE} names {key}, which this cluster may not need: {why}")
    names = sorted({key.partition(" ")[2].rpartition("/")[2] for key in own if key != _CONFIG})
    meant = nearest(word, names)
    advice = f"did you mean {meant}?" if meant else f"write any of {', '.join(names)}"
    raise Refuse(f"{_WHERE} names {word!r}, which kubeadm is not known to have created in this cluster: {advice}")


def _role_of(key: str, seen: RbacView) -> str:
    """Return the key of the role that a binding grants, or "" for another object."""
    role = seen.defaults.kubeadm.get(key, {}).get("roleRef")
    if not role:
        return ""
    namespace = key.partition(" ")[2].rpartition("/")[0]
    return f"Role {namespace}/{role['name']}" if role["kind"] == "Role" else f"ClusterRole {role['name']}"
