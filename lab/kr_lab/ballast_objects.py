"""Ballast for the API server: as many Nodes, ClusterRoles and signing requests as a large cluster has."""

from __future__ import annotations

import base64
import hashlib
import http.client
import json
import ssl
import tempfile
import time
from collections.abc import Callable
from datetime import datetime, timezone
from typing import Any

import yaml
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from kr_lab.host import LabError, each, step
from kr_lab.state import Lab

__all__ = ["admin_credential", "fill_objects"]

_WRITERS = 8  # etcd commits concurrent writes together
_IMAGES = 30  # a kubelet reports up to 50, and they are most of a Node's size
_REQUESTS_A_DAY = 96  # an unapproved kubelet sends a request every 15 minutes, and each is kept for a day
_UNUSED = range(150, 250)  # addresses in the lab's own subnet that no machine has; the nodes share them
_Object = dict[str, Any]


class _Client:
    """One connection to the first API server."""

    def __init__(self, lab: Lab, credential: ssl.SSLContext) -> None:
        self._connection = http.client.HTTPSConnection(lab.nodes[0].ip, 6443, context=credential, timeout=120)

    def create(self, path: str, body: _Object, node: str = "") -> None:
        """Create an object unless it exists, so that ballast can be topped up. With node, impersonate its kubelet."""
        data = json.dumps(body).encode()
        headers = [("Content-Type", "application/json"), ("Content-Length", str(len(data)))]
        if node:
            headers += [("Impersonate-User", f"system:node:{node}"), ("Impersonate-Group", "system:nodes")]
        for _ in range(30):  # retry while the API server is busy
            self._connection.putrequest("POST", path)
            for header in headers:
                self._connection.putheader(*header)
            self._connection.endheaders(data)
            response = self._connection.getresponse()
            answer = response.read()
            if response.status in (201, 409):
                return
            if response.status != 429 and response.status < 500:
                break
            time.sleep(1)
        raise LabError(f"the API server does not take the ballast: HTTP {response.status} {answer[:300]!r}")


def admin_credential(lab: Lab) -> ssl.SSLContext:
    """Return a TLS context with the client certificate of the first node's admin.conf."""
    kubernetes = lab.root(lab.nodes[0]) / "etc/kubernetes"
    user = yaml.safe_load((kubernetes / "admin.conf").read_text(encoding="utf-8"))["users"][0]["user"]
    context = ssl.create_default_context(cafile=kubernetes / "pki/ca.crt")
    with tempfile.NamedTemporaryFile() as pair:  # ssl reads a key only from a file
        pair.write(b"".join(base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key")))
        pair.flush()
        context.load_cert_chain(pair.name)
    return context


def _name(number: int) -> str:
    return f"ballast-{number:05}.eu-central-1.compute.internal"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def _node_object(number: int, lab: Lab, now: datetime) -> _Object:
    """Return a Node that is already marked unreachable, so that the controller manager has no work with it.

    Its OS is not Linux, or it would get a kube-proxy pod.
    """
    name, at = _name(number), f"{now:%Y-%m-%dT%H:%M:%SZ}"
    address = f"{lab.nodes[0].ip.rpartition('.')[0]}.{_UNUSED[number % len(_UNUSED)]}"
    labels = {"kubernetes.io/hostname": name, "node.kubernetes.io/instance-type": "large"}
    labels |= {f"{beta}kubernetes.io/os": "ballast" for beta in ("", "beta.")}
    silent = {"status": "Unknown", "reason": "NodeStatusUnknown", "message": "Kubelet stopped posting node status."}
    silent |= {"lastHeartbeatTime": at, "lastTransitionTime": at}
    room = {"cpu": "16", "memory": "64Gi", "ephemeral-storage": "200Gi", "pods": "110"}
    images = [f"registry.example/team/service-{each}" for each in range(_IMAGES)]
    taint = {"key": "node.kubernetes.io/unreachable", "timeAdded": at}
    return {
        "metadata": {"name": name, "labels": labels},
        "spec": {"taints": [{**taint, "effect": effect} for effect in ("NoSchedule", "NoExecute")]},
        "status": {
            "capacity": room,
            "allocatable": room,
            "conditions": [
                {"type": kind, **silent} for kind in ("MemoryPressure", "DiskPressure", "PIDPressure", "Ready")
            ],
            "addresses": [{"type": "InternalIP", "address": address}, {"type": "Hostname", "address": name}],
            "nodeInfo": {
                "machineID": _digest(name)[:32],
                "kubeletVersion": f"v{lab.kubernetes}",
                "osImage": "Debian 12",
            },
            "images": [{"names": [f"{i}@sha256:{_digest(i)}", f"{i}:v1.2.3"], "sizeBytes": 10**8} for i in images],
        },
    }


def _node(client: _Client, number: int, lab: Lab) -> None:
    now, name = datetime.now(timezone.utc), _name(number)
    client.create("/api/v1/nodes", _node_object(number, lab, now))
    held = {"holderIdentity": name, "leaseDurationSeconds": 40, "renewTime": f"{now:%Y-%m-%dT%H:%M:%S.%fZ}"}
    leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
    client.create(leases, {"metadata": {"name": name}, "spec": held})


def _cluster_role(client: _Client, number: int) -> None:
    """Create a ClusterRole like those of an operator for custom resources. Its name sorts before the system roles."""
    verbs = ["get", "list", "watch", "create", "update", "patch", "delete"]
    rules = [
        {"apiGroups": [f"g{each}.ballast.example"], "resources": ["things", "things/status"], "verbs": verbs}
        for each in range(8)
    ]
    role = {"metadata": {"name": f"ballast-{number:05}"}, "rules": rules}
    client.create("/apis/rbac.authorization.k8s.io/v1/clusterroles", role)


def _request(client: _Client, number: int) -> None:
    node = _name(number // _REQUESTS_A_DAY)
    subject = {NameOID.ORGANIZATION_NAME: "system:nodes", NameOID.COMMON_NAME: f"system:node:{node}"}
    request = (
        x509.CertificateSigningRequestBuilder()
        .subject_name(x509.Name([x509.NameAttribute(*part) for part in subject.items()]))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(node)]), critical=False)
        .sign(ec.generate_private_key(ec.SECP256R1()), hashes.SHA256())
    )
    spec = {
        "request": base64.b64encode(request.public_bytes(serialization.Encoding.PEM)).decode(),
        "signerName": "kubernetes.io/kubelet-serving",
        "usages": ["digital signature", "server auth"],
    }
    path = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    client.create(path, {"metadata": {"name": f"csr-ballast-{number:06}"}, "spec": spec}, node)


def fill_objects(lab: Lab, nodes: int, cluster_roles: int, requests: int) -> None:
    """Create Nodes, ClusterRoles and signing requests up to these counts, besides the cluster's own."""

    def fill(what: str, count: int, make: Callable[[_Client, int], None]) -> None:
        def write(first: int) -> None:
            client = _Client(lab, credential)
            for number in range(first, count, _WRITERS):
                make(client, number)

        if count:
            with step(f"{count} {what}"):
                each(write, range(_WRITERS))

    credential = admin_credential(lab)
    fill("ClusterRoles", cluster_roles, _cluster_role)
    fill("Nodes with leases", nodes, lambda client, number: _node(client, number, lab))
    fill("pending signing requests", requests, _request)
