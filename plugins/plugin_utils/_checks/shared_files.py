"""Checks of layer pki: CAs and service account keys shared by all masters, and files shared with other static pods."""

from __future__ import annotations

from datetime import datetime, timezone

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks.engine import (
    CouldNotTell,
    Found,
    NotApplicable,
    Ok,
    Verdict,
    check,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pki import AccountKey, PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.certificate_names import odd_cas
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.certificates import age, managed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.file_owners import mount_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of

__all__: list[str] = []


@check("pki.ca_differs", on="masters", needs=("pki",))
def ca_differs(node: Node, cluster: Cluster) -> Verdict:
    """The CA, front-proxy CA or etcd CA of a control plane node differs from that of most others.

    Repair: reported only; restore the CA that the others have. (A CA is never replaced, and no ConfigMap is deleted because
    of it.)
    """
    if differing := odd_cas(node, cluster):
        return Found(
            "critical",
            f"{node.name} has a different CA than most control plane nodes: {', '.join(differing)}",
            tuple(differing.values()),
        )
    if cut := _cut_off(node):
        return cut
    has_others = any(m.name != node.name and m.pki is not None for m in cluster.masters)
    return Ok() if has_others else NotApplicable("there is no other control plane node to compare with")


def _cut_off(node: Node) -> CouldNotTell | None:
    state = node.sections.get("pki", "ok")
    return CouldNotTell(f"the inspection of the certificates did not finish: {state}") if state != "ok" else None


def _keys(node: Node, role: str) -> tuple[AccountKey, ...]:
    return tuple(k for k in (node.pki.accounts if node.pki is not None else ()) if k.role == role)


@check("pki.account_key_differs", on="masters", needs=("pki",))
def account_key_differs(node: Node, cluster: Cluster) -> Verdict:
    """Service account tokens that a control plane node signs (sa.key) are rejected by its own API server or by most others
    (sa.pub).

    Repair: reported only.
    """
    if not facts_of(node, PkiFacts).openssl:
        return CouldNotTell("there is no openssl on the node to read the service account keys")
    signs = _keys(node, "signs")
    if cut := _cut_off(node):
        return cut
    if not signs:
        return NotApplicable("no component on this node uses a service account key")
    if dumb := [k.path for k in signs if not k.public_sha256]:
        return CouldNotTell(f"no single key could be read from {', '.join(dumb)}")
    takers = {
        m.name: frozenset(k.public_sha256 for k in _keys(m, "takes")) for m in cluster.masters if _keys(m, "takes")
    }
    known = {name: held for name, held in takers.items() if "" not in held}
    refusing = [name for name, held in known.items() if any(k.public_sha256 not in held for k in signs)]
    others = [name for name in refusing if name != node.name]
    if node.name in refusing or 2 * len(others) > len([n for n in known if n != node.name]) > 0:
        return Found(
            "critical",
            f"service account tokens signed by {node.name} are rejected by the API servers of {', '.join(refusing)}",
            tuple(
                f"{path}: the API servers of {', '.join(refusing)} do not have its public key"
                for path in dict.fromkeys(k.path for k in signs)
            ),
        )
    return Ok() if known else CouldNotTell("it is unknown which service account keys the API servers accept")


@check("pki.loaded_before_renewal", on="masters", needs=("pki", "kubelet"))
def loaded_before_renewal(node: Node, cluster: Cluster) -> Verdict:
    """An additional static pod, for example kube-vip, uses a kubeconfig or certificate that was renewed after the pod started.

    Repair: reported only, with the times; the pod is not restarted.
    """
    if cut := _cut_off(node):
        return cut
    pods = [p for p in (node.kubelet.pods if node.kubelet is not None else ()) if p.began]
    old = []
    for pod in pods:
        newer = [c for c in managed(node) if c.state == "ok" and c.mtime > pod.began + 2 and mount_of(pod, c.path)]
        if newer:
            last = max(c.mtime for c in newer)
            renewed = age(datetime.fromtimestamp(last, timezone.utc), cluster.now)
            began = age(datetime.fromtimestamp(pod.began, timezone.utc), cluster.now)
            line = f"{pod.pod} has been running since {began}; {', '.join(c.path for c in newer)} modified {renewed}"
            old.append((pod.pod, line))
    if not old:
        return Ok() if pods else NotApplicable("no additional static pod runs on this node")
    return Found(
        "warning",
        f"{', '.join(name for name, _ in old)} may still use the old certificates: restart when convenient",
        tuple(line for _, line in old),
    )
