"""Lines that nearly every control plane manifest has: the fallback if nothing shows what worked before. Pure."""

from __future__ import annotations

from ..._diagnose.views.static_pods import own_manifests
from ...model import Node

__all__ = ["usual_flags", "usual_lines"]

# A flag is listed without a value if the value differs between clusters: only the flag's spelling is known.
_CONTROLLER = (
    "authentication-kubeconfig={own} authorization-kubeconfig={own} kubeconfig={own} bind-address=127.0.0.1 "
    "leader-elect=true"
)
_FLAGS = {
    "etcd": """
        advertise-client-urls=https://{host}:2379 listen-client-urls=https://127.0.0.1:2379,https://{host}:2379
        initial-advertise-peer-urls=https://{host}:2380 listen-peer-urls=https://{host}:2380
        listen-metrics-urls=http://127.0.0.1:2381 cert-file={pki}/etcd/server.crt key-file={pki}/etcd/server.key
        trusted-ca-file={pki}/etcd/ca.crt client-cert-auth=true peer-cert-file={pki}/etcd/peer.crt
        peer-key-file={pki}/etcd/peer.key peer-trusted-ca-file={pki}/etcd/ca.crt peer-client-cert-auth=true
        snapshot-count=10000 data-dir name initial-cluster quota-backend-bytes""",
    "kube-apiserver": """
        advertise-address={address} secure-port=6443 allow-privileged=true authorization-mode=Node,RBAC
        client-ca-file={pki}/ca.crt enable-admission-plugins=NodeRestriction enable-bootstrap-token-auth=true
        etcd-servers={etcd} etcd-cafile={pki}/etcd/ca.crt etcd-certfile={pki}/apiserver-etcd-client.crt
        etcd-keyfile={pki}/apiserver-etcd-client.key kubelet-client-certificate={pki}/apiserver-kubelet-client.crt
        kubelet-client-key={pki}/apiserver-kubelet-client.key
        kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname
        proxy-client-cert-file={pki}/front-proxy-client.crt proxy-client-key-file={pki}/front-proxy-client.key
        requestheader-client-ca-file={pki}/front-proxy-ca.crt service-account-key-file={pki}/sa.pub
        service-account-signing-key-file={pki}/sa.key tls-cert-file={pki}/apiserver.crt
        tls-private-key-file={pki}/apiserver.key service-account-issuer service-cluster-ip-range
        requestheader-allowed-names requestheader-extra-headers-prefix requestheader-group-headers
        requestheader-username-headers anonymous-auth encryption-provider-config audit-policy-file audit-log-path""",
    "kube-controller-manager": f"""
        {_CONTROLLER} client-ca-file={{pki}}/ca.crt cluster-signing-cert-file={{pki}}/ca.crt
        cluster-signing-key-file={{pki}}/ca.key root-ca-file={{pki}}/ca.crt
        requestheader-client-ca-file={{pki}}/front-proxy-ca.crt use-service-account-credentials=true
        service-account-private-key-file={{pki}}/sa.key controllers=*,bootstrapsigner,tokencleaner allocate-node-cidrs
        cluster-cidr cluster-name service-cluster-ip-range""",
    "kube-scheduler": _CONTROLLER,
}


def usual_flags(node: Node, component: str) -> dict[str, str]:
    """Map each usual flag, with its dashes, to its value on this node, or to "" if the value is unknown."""
    values, found = _values(node, component), {}
    for word in _FLAGS.get(component, "").split():
        name, __, value = word.partition("=")
        try:
            found[f"--{name}"] = value.format_map(values)
        except KeyError:
            found[f"--{name}"] = ""
    return found


def usual_lines(node: Node, component: str) -> list[str]:
    """Return the manifest's usual lines other than flags, without their indentation."""
    values = _values(node, component)
    paths = [values.get("pki", "") + ("/etcd" if component == "etcd" else ""), values.get("own", "")]
    others = (pod.image for name, pod in own_manifests(node).items() if name not in ("etcd", component))
    images = {f"{image.rpartition('/')[0]}/{component}:{image.rpartition(':')[2]}" for image in others}
    return [
        *("apiVersion: v1", "kind: Pod", "hostNetwork: true", "imagePullPolicy: IfNotPresent", f"- {component}"),
        *("metadata:", "spec:", "containers:", "- command:", "volumeMounts:", "volumes:"),
        *(f"{key}: {path}" for path in paths if path.count("/") > 1 for key in ("path", "- mountPath")),
        *(f"image: {image}" for image in images if len(images) == 1 and component != "etcd"),
    ]


def _values(node: Node, component: str) -> dict[str, str]:
    """Return this node's values for the placeholders of _FLAGS: its paths, and the address in its certificates."""
    if node.pki is None:
        return {}
    certs = {cert.name: cert for cert in node.pki.certs if cert.state == "ok"}
    own = {address for __, address in node.kubelet.addresses} if node.kubelet is not None else set()
    names = {name.removeprefix("IP:") for cert in certs.values() for name in cert.sans}
    values = (
        {"pki": f"{node.pki.conf_dir}/pki"}
        if any(f"{node.pki.conf_dir}/pki/" in c.path for c in certs.values())
        else {}
    )
    if node.etcd is not None and node.etcd.here:
        values["etcd"] = "https://127.0.0.1:2379"
    if component in ("kube-controller-manager", "kube-scheduler"):
        values["own"] = f"{node.pki.conf_dir}/{component.removeprefix('kube-')}.conf"
    if len(addresses := sorted((own & names) - {"127.0.0.1", "::1"})) == 1:
        values |= {"address": addresses[0], "host": f"[{addresses[0]}]" if ":" in addresses[0] else addresses[0]}
    return values
