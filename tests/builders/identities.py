"""Control plane nodes and workers whose CAs, service account keys and tokens come from different clusters."""

from __future__ import annotations

import base64
from dataclasses import dataclass, field, replace
from typing import Any

from cryptography import x509

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.accounts import AccountKey, Token
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert, described
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Finding,
    Node,
    Refusal,
    Step,
    facts_of,
)
from builders.diagnosed import diagnose
from builders.parsed import parsed_kubelet, parsed_pki
from builders.pki_master import CAS, NOW, PKI, Authority, Master

__all__ = ["CREATED", "Origin", "decided", "repaired", "with_cert", "with_pki"]

CREATED = 1000  # when the files of a cluster were written, in epoch seconds


def _cert(certificate: x509.Certificate, path: str, kind: str = "pair") -> Cert:
    return replace(described(Cert("ca", path, kind, "ok"), certificate), signed_by="ca", key_state="ok")


@dataclass
class Origin:
    """One run of kubeadm init."""

    account: str  # its service account key
    written: int = CREATED  # when that was
    days: float = 3000  # until its CAs expire
    cas: dict[str, Authority] = field(default_factory=lambda: {name: Authority(name) for name in CAS})

    def ca(self, name: str = "ca") -> Cert:
        """With its key."""
        cert = _cert(self.cas[name].sign("", ca=True, days=self.days, age=3650 - self.days), f"{CAS[name]}.crt", "ca")
        cert = replace(cert, key_path=f"{CAS[name]}.key", key_sha256=cert.public_sha256)
        return replace(cert, name=name, signed_by=name, mtime=CREATED)

    def token(self, written: int, stored: bool = False) -> Token:
        """Of a pod."""
        return Token(f"/pods/{written}/token", "shop/web", self.account, written, stored)

    def master(self, host: str, joined: Origin | None = None) -> Node:
        """joined: the cluster from which its kubelet has its certificate."""
        node = Master(self.cas, host=host).node()
        facts, data = facts_of(node, PkiFacts), base64.b64encode(self.ca().pem.encode()).decode()
        certs = (self.ca(c.name) if c.kind == "ca" else c for c in facts.certs if c.kind != "user_kubeconfig")
        trusting = tuple(replace(c, authority=data) if c.kind == "kubeconfig" else c for c in certs)
        keys = (("signs", f"{PKI}/sa.key"), ("takes", f"{PKI}/sa.pub"))
        accounts = tuple(AccountKey(role, path, self.account, mtime=self.written) for role, path in keys)
        pki = replace(facts, certs=trusting, accounts=accounts, signing_key=f"{PKI}/ca.key")
        return replace(node, pki=pki, kubelet=self.worker(host, joined).kubelet)

    def worker(self, host: str, joined: Origin | None = None, *tokens: Token) -> Node:
        """It trusts this CA."""
        ca, signer = self.ca(), (joined or self).cas["ca"]
        client = _cert(
            signer.sign(f"system:node:{host}", "system:nodes"), "/var/lib/kubelet/pki/kubelet-client-current.pem"
        )
        client = replace(client, signed_by="ca" if signer is self.cas["ca"] else "")
        kubelet = parsed_kubelet(host, "https://lb.example:6443", ca=ca, ca_public=(ca.public_sha256,), client=client)
        return Node(host, ("workers",), pki=parsed_pki(tokens=tokens), kubelet=kubelet, clock_skew=0.0)


def with_pki(node: Node, **facts: Any) -> Node:
    """The node with these facts of layer pki."""
    return replace(node, pki=replace(facts_of(node, PkiFacts), **facts))


def with_cert(node: Node, name: str, /, **fields: Any) -> Node:
    """The node with these fields of one certificate."""
    return with_pki(
        node, certs=tuple(replace(c, **fields) if c.name == name else c for c in facts_of(node, PkiFacts).certs)
    )


def decided(*nodes: Node, allow: str = "") -> tuple[dict[str, Finding], dict[str, Step], dict[str, Refusal]]:
    """The root causes of layer pki, its steps and its refusals, by CODE@HOST and KIND@HOST."""
    cluster = Cluster(nodes, NOW, frozenset(allow.split()))
    findings, outcomes = diagnose(cluster, ("pki",))
    assert not (failed := [o for o in outcomes if "check itself failed" in o.why]), failed
    steps, refusals = plan(cluster, findings)
    assert not [r for r in refusals if "could not be planned" in r.reason]
    return (
        {f.id: f for f in findings if not f.cause},
        {s.id: s for s in steps},
        {f"{r.kind}@{r.host}": r for r in refusals},
    )


def repaired(*nodes: Node, allow: str = "") -> tuple[list[str], list[str]]:
    """The steps that --check predicts in the phases of layer pki, and the findings that are left."""
    cluster, taken = Cluster(nodes, NOW, frozenset(allow.split())), []
    for phase in ("pki_identity", "pki_trust", "pki"):
        steps = [step for step in plan(cluster, diagnose(cluster, ("pki",))[0])[0] if step.phase == phase]
        cluster = predict(cluster, steps)
        taken += [step.id for step in steps]
    return taken, [finding.id for finding in diagnose(cluster, ("pki",))[0]]
