"""Each layer's facts as its parser reads them from a minimal answer.

Named parameters go into that answer. Other changes are applied to the result and only validated (builders.invariants).
"""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver import apiserver
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers import controllers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd import etcd
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import host
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet import kubelet
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki import pki
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac import rbac
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime import runtime
from builders.invariants import validated

_KUBECONFIG = {
    "kind": "Config",
    "current-context": "default",
    "contexts": [{"name": "default", "context": {"cluster": "default", "user": "default"}}],
    "users": [{"name": "default", "user": {"tokenFile": "/var/lib/kubelet/token"}}],
}


def parsed_host(node_time: float, **changes: Any) -> host.HostFacts:
    """A machine that reports only its time."""
    return validated(replace(host.parse(_section("host", node_time=str(node_time))), **changes))


def parsed_runtime(
    kind: str = "containerd", socket: str = "/run/containerd/containerd.sock", socket_there: bool = True, **changes: Any
) -> runtime.RuntimeFacts:
    """A runtime that was not queried."""
    section = _section("runtime", kind=kind, socket=socket, socket_there="yes" if socket_there else "no")
    return validated(replace(runtime.parse(section), **changes))


def parsed_pki(directory: str = "/etc/kubernetes/pki", kubeadm: str = "", **changes: Any) -> pki.PkiFacts:
    """A directory without certificates."""
    return validated(replace(pki.parse(_section("pki", dir=directory, kubeadm=kubeadm)), **changes))


def parsed_kubelet(
    node_name: str = "", kubeconfig_server: str = "https://10.77.0.10:6443", **changes: Any
) -> kubelet.KubeletFacts:
    """A stopped kubelet with intact files. It is named after its host and authenticates with a token."""
    clusters = [{"name": "default", "cluster": {"server": kubeconfig_server}}]
    login = _file("/etc/kubernetes/kubelet.conf", {**_KUBECONFIG, "clusters": clusters})
    config = _file("/var/lib/kubelet/config.yaml", {"kind": "KubeletConfiguration", "rotateCertificates": True})
    client = FileFact("/var/lib/kubelet/pki/kubelet-client-current.pem", "missing")
    section = _section(
        "kubelet", login, config, client, hostname=node_name, kubeconfig_path=login.path, config_path=config.path
    )
    return validated(replace(kubelet.parse(section), **changes))


def parsed_etcd(present: bool = True, manifest: FileFact | None = None, **changes: Any) -> etcd.EtcdFacts:
    """A static pod without data, which was not queried."""
    manifest = manifest or _manifest("etcd", "--data-dir=/var/lib/etcd", "--initial-cluster=")
    states = dict.fromkeys(("data_state", "member_state", "wal_state"), "missing")
    section = _section("etcd", manifest, manifest=manifest.path, **states) if present else _section("etcd")
    return validated(replace(etcd.parse(section), **changes))


def parsed_apiserver(
    present: bool = True, listening: bool = False, readyz: int = 0, **changes: Any
) -> apiserver.ApiserverFacts:
    """A static pod without flags. With readyz, it was queried and answered with that status."""
    manifest = _manifest("kube-apiserver")
    section = _section(
        "apiserver",
        manifest,
        manifest=manifest.path if present else "",
        listening="yes" if listening else "no",
        client_ca="/etc/kubernetes/pki/ca.crt",
    )
    if readyz:
        section.outputs["health"] = Output(0, f"@code={readyz}\n" * 2)
    return validated(replace(apiserver.parse(section), **changes))


def parsed_rbac(**changes: Any) -> rbac.RbacFacts:
    """A node on which nothing was read."""
    return validated(replace(rbac.parse(_section("rbac")), **changes))


def parsed_controllers(api_answers: bool | None = None, **changes: Any) -> controllers.ControllersFacts:
    """A node without controllers. If its API server answers, it lists no lease."""
    section = _section("controllers", api={True: "asked", False: "not_listening", None: "no_credential"}[api_answers])
    if api_answers:
        section.outputs["leases"] = Output(0, "@code=200\n")
    return validated(replace(controllers.parse(section), **changes))


def _section(layer: str, /, *files: FileFact, **values: str) -> Section:
    return Section(layer, "ok", values, files={file.path: file for file in files})


def _file(path: str, content: str | dict[str, Any]) -> FileFact:
    text = content if isinstance(content, str) else json.dumps(content)
    return FileFact(path, "ok", len(text), content=text)


def _manifest(name: str, *flags: str) -> FileFact:
    head = f"apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}, namespace: kube-system}}\n"
    spec = f"spec:\n  containers:\n  - name: {name}\n    image: {name}\n    command:\n"
    command = "".join(f"    - {word}\n" for word in (name, *flags))
    return _file(f"/etc/kubernetes/manifests/{name}.yaml", head + spec + command)
