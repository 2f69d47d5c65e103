"""The rules that an add-on lacks, by the requests that the API server denies it, and the edits that add them. Pure."""

from __future__ import annotations

import json
import re
import zlib
from dataclasses import replace
from typing import Any

from ..._inspect.rbac.grants import Grant
from ...model import Cluster
from ..common.object_edits import Field, ObjectEdit
from ..logs.denials import all_grants, edited_defaults
from ..logs.errors import Forbidden
from ..logs.logged_errors import errors_of
from ..workloads.workloads import Addon, Cause

__all__ = ["denials", "missing_rules"]

_GROUP = "rbac.authorization.k8s.io"
_READING = ("get", "list", "watch")
# A pod writes its own log, so a denial in it may be made up. These resources would lead to secrets or to other rights.
_NEVER = re.compile(r"secrets|.*/(?:proxy|exec|attach|portforward|log|token)")
# All that an add-on may be given to write: what it reports about itself.
_WRITABLE = re.compile(r"events|leases|(?:nodes|pods|services)/status")
_WRITING = ("create", "update", "patch")
# Each pod of an add-on asks for another one of these.
_OF_EACH_POD = ("pods", "nodes")


def _account(addon: Addon) -> str:
    return str(addon.pod.get("serviceAccountName") or "default")


def denials(addon: Addon, cluster: Cluster) -> dict[Forbidden, str]:
    """Map each request that the add-on's own service account is denied to the add-on's words about it."""
    user = f"system:serviceaccount:{addon.space}:{_account(addon)}"
    found = ((each.error, each) for each in errors_of(cluster, addon.name))
    return {
        e: f"{each.pod} on {each.host}: {each.said}" for e, each in found if isinstance(e, Forbidden) if e.user == user
    }


def missing_rules(addon: Addon, cluster: Cluster) -> Cause:
    """Return what the add-on may not do, with the edits that allow its account exactly that, if they are harmless."""
    denied = denials(addon, cluster)
    text = f"its service account {_account(addon)} may not {' or '.join(sorted(set(map(str, denied))))}"
    if edited := dict.fromkeys(why for request in denied for why in edited_defaults(request, cluster)):
        text += f", because {' and '.join(edited)}"
    said = tuple(denied.values())[:3]
    if why := _why_not(addon, list(denied)):
        return Cause(text, ObjectEdit(addon.path), (*said, f"no rule is added, because {why}"))
    scopes = sorted({each.namespace for each in denied})
    edits = [e for scope in scopes for e in _edits(addon, cluster, [d for d in denied if d.namespace == scope])]
    # A pod that has exited would wait for its back-off, and one that runs for that of its client.
    *others, last = edits
    last = replace(last, awaits=addon.name) if addon.counts[0] else replace(last, restarts=addon.name)
    return Cause(text, last, said, tuple(others))


def _why_not(addon: Addon, denied: list[Forbidden]) -> str:
    """Return why these requests must not be allowed on the word of a log, or ""."""
    if _account(addon) == "default":
        return f"all other pods of {addon.space} without an account of their own would get it, too"
    if addon.resource == "deployments" and addon.space != "kube-system":
        return "an application may have the name of an add-on"
    risky = (each for each in denied if not _is_harmless(each))
    return next((f"the right to {each} reaches beyond the add-on: apply its own manifest again" for each in risky), "")


def _is_harmless(denied: Forbidden) -> bool:
    if denied.verb in _READING:
        return not _NEVER.fullmatch(denied.resource)
    return denied.verb in _WRITING and bool(_WRITABLE.fullmatch(denied.resource))


def _rules(denied: list[Forbidden]) -> list[dict[str, list[str]]]:
    """Return the rules for these requests. A list that only begins a watch is of no use without that watch."""
    verbs: dict[tuple[str, str, str], set[str]] = {}
    for each in denied:
        is_any = each.verb == "create" or each.resource.startswith(_OF_EACH_POD) or each.resource == "events"
        own = verbs.setdefault((each.group, each.resource, "" if is_any else each.name), set())
        own |= {each.verb, "watch"} if each.is_for_watch and each.verb == "list" else {each.verb}
    return [
        {
            "apiGroups": [group],
            "resources": [resource],
            **({"resourceNames": [name]} if name else {}),
            "verbs": sorted(own),
        }
        for (group, resource, name), own in sorted(verbs.items())
    ]


def _edits(addon: Addon, cluster: Cluster, denied: list[Forbidden]) -> list[ObjectEdit]:
    """Return the edits for the denials of one scope. A role is only changed if nobody else is bound to it."""
    scope, rules = denied[0].namespace, _rules(denied)
    kind = "Role" if scope else "ClusterRole"
    if own := _own_grant(cluster, denied[0].user, kind, scope):
        name = own.role.partition(" ")[2].removeprefix(f"{scope}/")
        if not own.rules:
            return [_new(kind, scope, name, rules=rules)]
        old = json.loads(own.rules)
        return [ObjectEdit(_path(kind, scope, name), (Field("/rules", old, [*(old or ()), *rules]),))]
    name = f"kuberevive:{addon.space}:{_account(addon)}"
    if scope not in ("", "kube-system"):  # the roles of this namespace are unread, so an earlier one may have the name
        name += f":{zlib.crc32(json.dumps(rules).encode()):08x}"
    subject = {"kind": "ServiceAccount", "name": _account(addon), "namespace": addon.space}
    role = {"apiGroup": _GROUP, "kind": kind, "name": name}
    return [_new(kind, scope, name, rules=rules), _new(f"{kind}Binding", scope, name, roleRef=role, subjects=[subject])]


def _own_grant(cluster: Cluster, user: str, kind: str, scope: str) -> Grant | None:
    """Return a binding of that scope whose role no other binding and no other subject has, or None."""
    grants = all_grants(cluster)
    for each in (each for each in grants if each.subjects == (f"User {user}",) and not each.is_aggregated):
        is_in_scope = each.binding.startswith(f"RoleBinding {scope}/" if scope else "ClusterRoleBinding ")
        if is_in_scope and each.role.startswith(f"{kind} ") and sum(other.role == each.role for other in grants) == 1:
            return each
    return None


def _path(kind: str, scope: str, name: str) -> str:
    return f"/apis/{_GROUP}/v1/{f'namespaces/{scope}/' if scope else ''}{kind.lower()}s/{name}"


def _new(kind: str, scope: str, name: str, **content: Any) -> ObjectEdit:
    whole = {"apiVersion": f"{_GROUP}/v1", "kind": kind, "metadata": {"name": name}, **content}
    return ObjectEdit(_path(kind, scope, name), creates=whole)
