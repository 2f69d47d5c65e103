"""Lets the kubeadm of a node generate a manifest from the configuration of the cluster, as etcd has it."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Mapping
from typing import Any

import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.encryption_client import (
    EncryptionClient,
    NotRead,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import EtcdClient
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase, StepRefused

__all__ = ["generated"]

_CONFIG = "/registry/configmaps/kube-system/kubeadm-config"
_ENTRY = re.compile(
    rb"\x0a\x14ClusterConfiguration\x12([\x80-\xff]*[\x00-\x7f])"
)  # in protobuf: its key, then its length


def generated(work: StepBase, of: Mapping[str, Any]) -> str:
    """of: component; address, port and name of the node; etcd (peer_args). Raises StepRefused."""
    etcd = EtcdClient(work, dict(of["etcd"]))
    config = _configuration(_values(etcd, {"key": coded(_CONFIG)}))
    node = {
        "apiVersion": config["apiVersion"],
        "kind": "InitConfiguration",
        "localAPIEndpoint": {"advertiseAddress": of["address"], "bindPort": of["port"]},
        "nodeRegistration": {"name": of["name"]},
    }
    answer = work.pipe("kubeadm_config_try.sh", {"config": coded(yaml.safe_dump_all([config, node])), "etcd": ""})
    if of["component"] not in answer.values:
        raise StepRefused("not_generated", answer.why)
    text = base64.b64decode(answer.values[of["component"]]).decode()
    if (
        of["component"] == "kube-apiserver"
        and "--encryption-provider-config" not in text
        and _is_encrypted(work, of["etcd"])
    ):
        raise StepRefused(
            "encrypted",
            "Secrets are encrypted, but kubeadm-config lacks --encryption-provider-config: restore the manifest manually",
        )
    return text


def _values(etcd: EtcdClient, request: dict[str, Any]) -> list[bytes]:
    reply = etcd.ask_peer("/v3/kv/range", json.dumps(request))
    if not reply.ok:
        raise StepRefused("no_etcd", f"etcd could not be read: {reply.error or reply.http}")
    return [base64.b64decode(each.get("value") or "") for each in reply.data.get("kvs") or ()]


def _configuration(records: list[bytes]) -> dict[str, Any]:
    for record in records:
        if entry := _ENTRY.search(record):
            length = sum((byte & 0x7F) << 7 * at for at, byte in enumerate(entry[1]))
            config: dict[str, Any] = yaml.safe_load(record[entry.end() :][:length])
            return config
    raise StepRefused(
        "no_source", "etcd has no readable kubeadm-config: create the manifest with kubeadm init phase control-plane"
    )


def _is_encrypted(work: StepBase, etcd: Mapping[str, Any]) -> bool:
    """Only the first bytes of a record leave the node."""
    try:
        pages = EncryptionClient(work).records(etcd, {"secrets": ("/registry/secrets/",)})
        return any(record.provider != "identity" for _, records, _ in pages for record in records)
    except NotRead as error:
        raise StepRefused("no_etcd", f"it is unknown whether Secrets are encrypted: {error}") from None
