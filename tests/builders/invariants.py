"""What holds between the fields of a layer's facts whatever the node answered, as read from the parsers in _inspect.

The rules are necessary, not sufficient: a field is not compared with the content of the file that it is read from.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import fields
from typing import Any, TypeVar

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver import apiserver
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers import controllers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd import etcd
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import host
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import held_by
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet import kubelet
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import KUBELET_PORT
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki import pki
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac import rbac
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime import runtime
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Node

__all__ = ["Impossible", "validate", "validated"]

_T = TypeVar("_T")
Rules = Iterator[tuple[str, bool]]


class Impossible(AssertionError):
    """No answer of a node is parsed into these facts."""


def validated(facts: _T, where: str = "a test") -> _T:
    """The same facts of one layer. Raises Impossible with every rule that they break."""
    if broken := [rule for rule, holds in _RULES[type(facts)](facts) if not holds]:
        raise Impossible(f"{type(facts).__name__} of {where}: {'; '.join(broken)}")
    return facts


def validate(node: Node) -> None:
    """Raises Impossible unless every layer of the node follows its rules."""
    for layer in LAYERS:
        if (facts := getattr(node, layer)) is not None:
            validated(facts, node.name)


def _need(facts: Any, names: str, what: str, given: object) -> Rules:
    """Without what they need, these fields keep their defaults."""
    if not given:
        defaults = {each.name: each.default for each in fields(facts)}
        for name in names.split():
            yield f"{name} needs {what}", getattr(facts, name) == defaults[name]


def _usable(file: FileFact | None) -> bool:
    return file is not None and file.state == "ok"


def _unique(values: list[str]) -> bool:
    return len(set(values)) == len(values)


def _host(f: host.HostFacts) -> Rules:
    yield "swaps are the names of active_swaps", f.swaps == tuple(s.name for s in f.active_swaps)
    yield "units_known says whether there are units", f.units_known == bool(f.units)
    yield "machine has three words", len(f.machine.split()) in (0, 3)
    yield "a device is one disk", _unique([d.device for d in f.disks])
    yield "a disk has a size and holds a path", all(d.size and d.holds for d in f.disks)
    yield "an absent mount is listed once", _unique([m.mount for m in f.absent_mounts])


def _runtime(f: runtime.RuntimeFacts) -> Rules:
    yield "unit follows from kind", f.unit == ("" if f.kind in ("none", "unknown") else f.kind)
    yield from _need(f, "answers", "a socket or a shim", f.socket_there or f.shim)
    yield from _need(f, "ask_error", "a failed request", not f.answers)
    yield from _need(f, "config_problem", "config", f.config)
    yield from _need(f, "cri_error", "an accepted config", f.config_fault != "cri_refused")
    if f.config and f.config.state not in ("ok", "missing"):
        yield "a damaged config has a config_problem", bool(f.config_problem)
    yield "a container name is listed once", _unique([c.name for c in f.containers])


def _pki(f: pki.PkiFacts) -> Rules:
    command = pki.parse(Section("pki", values={"kubeadm": f.kubeadm})).renew_command
    yield "renew_command follows from kubeadm", f.renew_command == command


def _kubelet(f: kubelet.KubeletFacts) -> Rules:
    yield "config, kubeconfig and client are always set", None not in (f.config, f.kubeconfig, f.client)
    first = f.name_sources[0].partition("=")[2] if f.name_sources else ""
    yield "node_name is the first of name_sources", f.node_name == first
    yield from _need(f, "config_kind_ok", "a usable config", _usable(f.config))
    yield from _need(f, "fail_swap_on", "fail_swap_known", f.fail_swap_known)
    yield from _need(f, "kubeconfig_server kubeconfig_cert", "a usable kubeconfig", _usable(f.kubeconfig))
    if f.kubeconfig and not _usable(f.kubeconfig):
        yield "kubeconfig_problem is the state of an unusable file", f.kubeconfig_problem == f.kubeconfig.state
    yield "a kubeconfig has a server or a problem", bool(f.kubeconfig_server or f.kubeconfig_problem)
    if f.endpoint:
        yield "endpoint is named in kubeconfig_server", f"//{f.endpoint.name}".lower() in f.kubeconfig_server.lower()
    yield from _need(f, "ca_public ca_others", "ca", f.ca)
    yield "floating is part of addresses", set(f.floating) <= {address for _, address in f.addresses}
    yield "serving is set unless the kubelet signs it itself", f.serving is not None or f.serving_by == "itself"


def _etcd(f: etcd.EtcdFacts) -> Rules:
    yield "present says whether there is a manifest or a unit", f.present == f.here
    if not f.present:
        yield "nothing is known of an absent member", f == etcd.parse(Section("etcd"))
        return
    held = f"{f.held_dir}/" if f.held_dir else ()
    aside = f.manifest.path if f.manifest and f.manifest.path.startswith(held) else held_by(f.service)
    yield "manifest_held is the manifest in held_dir or the unit's drop-in", f.manifest_held == aside
    if not f.apiserver_unit:
        aside = f.apiserver_manifest if f.apiserver_manifest.startswith(held) else ""
        yield "apiserver_held is apiserver_manifest in held_dir", f.apiserver_held == aside
    yield from _need(f, "held_state held_line", "manifest_held", f.manifest_held)
    if f.manifest:
        yield from _need(f, "parses", "a usable manifest", _usable(f.manifest))
        flags = "name data_flag peer_urls client_urls initial_cluster initial_state ca_file rejoinable"
        yield from _need(f, flags, "a manifest that parses", f.parses)
    else:
        yield "a unit parses if it has its flags", f.parses == bool(f.name and f.data_flag and f.initial_cluster)
        yield "a unit is rejoinable with one join file", f.rejoinable == (len(f.join_files) == 1)
    yield from _need(f, "status gateway_off", "listening", f.listening)
    yield from _need(f, "status", "the gateway", not f.gateway_off)
    yield from _need(f, "log_previous", "a pod with a short log", not f.unit and len(f.log_tail) < 30)
    yield "quota is the one in status", f.status is None or f.status.quota in (0, f.quota)
    yield "a snapshot is not empty", all(s.size for s in f.snapshots)


def _apiserver(f: apiserver.ApiserverFacts) -> Rules:
    yield (
        "present says whether there is a manifest, unit or process",
        f.present == bool(f.manifest or f.unit or f.started),
    )
    yield "a manifest parses or has a parse_error", f.parses == (f.manifest is not None and not f.parse_error)
    yield from _need(f, "parses", "a usable manifest", _usable(f.manifest))
    yield from _need(f, "parse_error", "a manifest", f.manifest)
    yield from _need(f, "probes beside", "a manifest that parses", f.parses)
    yield from _need(f, "readyz readyz_failed tls_error", "asked", f.asked)
    yield "tls_error and ask_error exclude each other", not (f.tls_error and f.ask_error)
    yield from _need(f, "authn_error", "authn_path", f.authn_path)


def _rbac(f: rbac.RbacFacts) -> Rules:
    yield from _need(f, "version auth_config aggregated webhooks terminating oldest", "source api", f.source == "api")
    yield from _need(f, "why", "another source than api", f.source != "api")
    yield "objects and config_maps need a source", bool(f.source) or not (f.objects or f.config_maps)
    yield "etcd gives only names", f.source != "etcd" or set(f.objects.values()) <= {rbac.RbacObject()}


def _controllers(f: controllers.ControllersFacts) -> Rules:
    yield from _need(f, "leases nodes nodes_listed requests workloads", "api_answers", f.api_answers)
    yield from _need(f, "api_error", "a failed request", not f.api_answers)
    yield "nodes_listed is never False", f.nodes_listed is not False
    yield "unreached has no kubelet", all(to.port != KUBELET_PORT for to in f.unreached)
    yield "kubelets_unreached has only kubelets", all(to.port == KUBELET_PORT for to in f.kubelets_unreached)


_RULES: dict[type, Callable[[Any], Rules]] = {
    host.HostFacts: _host,
    runtime.RuntimeFacts: _runtime,
    pki.PkiFacts: _pki,
    kubelet.KubeletFacts: _kubelet,
    etcd.EtcdFacts: _etcd,
    apiserver.ApiserverFacts: _apiserver,
    rbac.RbacFacts: _rbac,
    controllers.ControllersFacts: _controllers,
}
