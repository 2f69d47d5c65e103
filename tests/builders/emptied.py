"""A cluster whose etcd was started without its data."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac_defaults import defaults_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of
from builders.captured import captured


def emptied(
    after: timedelta = timedelta(days=90), kept: str = "", by_kubeadm: bool = True, backup: bool = False
) -> Cluster:
    """One master whose cluster began so long after its CA, with just one of kubeadm's objects."""
    subject = captured("current", "healthy")
    node = subject.node("m1")
    rbac, kubelet = facts_of(node, RbacFacts), facts_of(node, KubeletFacts)
    etcd, api = facts_of(node, EtcdFacts), facts_of(node, ApiserverFacts)
    assert kubelet.ca is not None
    assert kubelet.ca.not_before is not None
    kubeadms = defaults_of(36).kubeadm
    manifest = FileFact("/m.yaml", "ok", content="annotations: {kubeadm.kubernetes.io/x: y}" if by_kubeadm else "")
    node = replace(
        node,
        apiserver=replace(api, manifest=manifest),
        kubelet=replace(kubelet, kubeconfig_cert="embedded"),  # until the last phases of kubeadm
        etcd=replace(
            etcd,
            members=tuple(m for m in etcd.members if m.name == "m1"),
            snapshots=(Snapshot("/s.db", 32, 1_767_000_000),) if backup else (),
            snapshot_named=backup,
        ),
        rbac=replace(
            rbac,
            objects={k: v for k, v in rbac.objects.items() if k not in kubeadms},
            config_maps=("kube-system/kube-root-ca.crt", *((kept,) if kept else ())),
            oldest=kubelet.ca.not_before + after,
        ),
    )
    return replace(subject, nodes=(node,))
