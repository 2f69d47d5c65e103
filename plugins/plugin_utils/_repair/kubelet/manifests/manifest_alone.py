"""Recovers a manifest without a peer: from a backup of the same version, or with the node's kubeadm."""

from __future__ import annotations

import base64
import re
from contextlib import suppress
from typing import Any

from ...._diagnose.upgrade.fitting import with_image
from ...._inspect.backup import BACKUP
from ...._inspect.etcd.etcd_gateway import coded
from ...._inspect.text.manifests import ManifestUnreadable, address_pattern, image_of, pod_of
from ...._inspect.text.versions import numbers_of
from ...._inspect.text.yaml_text import load_yaml
from ...clients.etcd_args import PeerArgs
from ...clients.etcd_client import EtcdClient
from ...encryption.encryption_client import EncryptionClient, NotRead
from ...primitives.put_file.node_files import read
from ...rbac.kubeadm_config import kubeadm_input
from ...transfer.archived import archived_manifest
from ...transfer.keyring import KeyringError, unsealed
from ...work import StepRefused, Work
from .lost_manifest import LostManifest

__all__ = ["recovered"]

_CONFIG = "/registry/configmaps/kube-system/kubeadm-config"
_MIRROR = "its mirror pod in the data of etcd"
# The ConfigMap entry in protobuf: its key, then the length of its value.
_ENTRY = re.compile(rb"\x0a\x14ClusterConfiguration\x12([\x80-\xff]*[\x00-\x7f])")


def recovered(work: Work, of: LostManifest) -> tuple[str, str]:
    """Return the text of the recovered manifest and its source. Raises StepRefused."""
    if "image" in of:
        text, source = _with_fitting_image(work, of), f"{of['source']}, with the image {of['image']}"
    elif of.get("archived"):
        text, source = archived_manifest(work, of["path"]).decode(), BACKUP
    elif of["component"] == "etcd":
        return _recover_etcd(work, of)
    else:
        text, source = _of_kubeadm(work, of)
    is_plain = of["component"] == "kube-apiserver" and "--encryption-provider-config" not in text
    if is_plain and of["etcd"] and _is_encrypted(work, of["etcd"]):
        if "--encryption-provider-config" in of.get("mirror", ""):
            return of["mirror"], _MIRROR
        raise StepRefused(
            "encrypted",
            f"Secrets are encrypted, but {source} lacks --encryption-provider-config: restore the manifest manually",
        )
    return text, source


def _with_fitting_image(work: Work, of: LostManifest) -> str:
    text = read(work, of["source"], "", secret=True)
    try:
        return with_image(text, _image(text, of["component"]), of["image"], of["component"])
    except ManifestUnreadable as error:
        raise StepRefused("no_source", f"{of['source']} cannot be used, because {error}") from None


def _of_kubeadm(work: Work, of: LostManifest) -> tuple[str, str]:
    """Return a saved copy or what kubeadm generates; or the mirror pod, if kubeadm-config or kubeadm is of no use."""
    try:
        config = _stored_configuration(work, of)
        found = _backup(work, of, str(config.get("kubernetesVersion")))
        return found or (_generated(work, of, config), "kubeadm-config")
    except StepRefused:
        if not of.get("mirror"):
            raise
        return of["mirror"], _MIRROR


def _recover_etcd(work: Work, of: LostManifest) -> tuple[str, str]:
    """Return etcd's manifest and its source, without kubeadm-config, which is in the etcd that is down.

    Refuse unless its image is the newest on the node: another version of etcd could convert the data.
    """
    minor = numbers_of(of["version"])[1]
    config = {
        "apiVersion": f"kubeadm.k8s.io/v1beta{2 + (minor >= 22) + (minor >= 31)}",
        "kind": "ClusterConfiguration",
        "kubernetesVersion": of["version"],
        "certificatesDir": f"{of['conf_dir']}/pki",
        **({"imageRepository": of["repository"]} if of["repository"] else {}),
    }
    usual = _generated(work, of, config)
    text, source = _backup(work, of, _image(usual).rpartition(":")[2]) or (usual, "the defaults of kubeadm")
    asked = {"do": "etcd", "runtime": of["runtime"], "socket": of["socket"]}
    there = work.pipe("image.sh", asked, 60).values.get("images", "").split()
    if _image(text) not in there or _version(_image(text)) < max(map(_version, there)):
        raise StepRefused(
            "other_version",
            f"{_image(text)} is not the newest image of etcd on this node ({', '.join(there) or 'none'}):"
            " restore the manifest manually",
        )
    return text, source


def _version(image: str) -> tuple[int, ...]:
    """Return the version in the image's tag."""
    return numbers_of(image.rpartition(":")[2])


def _image(text: str, component: str = "etcd") -> str:
    return image_of(pod_of(text), component)


def _backup(work: Work, of: LostManifest, tag: str) -> tuple[str, str] | None:
    """Return text and path of the newest readable backup with this image tag and the node's address, or None."""
    answer = work.pipe("manifest_backups.sh", {"path": of["path"], "conf_dir": of["conf_dir"]}, 60)
    own = address_pattern(of["address"])
    for path in answer.values.get("backups", "").split():
        text = read(work, path, "", secret=True)
        with suppress(ManifestUnreadable):
            is_here = of["component"] not in ("etcd", "kube-apiserver") or own.search(text)
            if _image(text, of["component"]).endswith(f":{tag}") and is_here and "--force-new-cluster" not in text:
                return text, path
    return None


def _stored_configuration(work: Work, of: LostManifest) -> dict[str, Any]:
    """Read kubeadm's ClusterConfiguration directly from etcd."""
    return _configuration(_values(EtcdClient(work, of["etcd"]), _CONFIG))


def _generated(work: Work, of: LostManifest, config: dict[str, Any]) -> str:
    """Return the manifest that the node's kubeadm generates from the ClusterConfiguration."""
    text = kubeadm_input(config, of["name"], of["address"], of["port"])
    args = {"config": coded(text), "etcd": "yes" if of["component"] == "etcd" else ""}
    try:
        answer = unsealed(lambda cert: work.pipe("kubeadm_config_try.sh", {**args, "cert": cert}))
    except KeyringError as error:
        raise StepRefused("not_generated", str(error)) from None
    if of["component"] not in answer.values:
        raise StepRefused("not_generated", answer.why)
    return base64.b64decode(answer.values[of["component"]]).decode()


def _values(etcd: EtcdClient, key: str) -> list[bytes]:
    """Return the decoded values that etcd has for a key. Raises StepRefused."""
    reply = etcd.read_sealed(key)
    if not reply.ok:
        raise StepRefused("no_etcd", f"etcd could not be read: {reply.why}")
    return [base64.b64decode(each.get("value") or "") for each in reply.data.get("kvs") or ()]


def _configuration(records: list[bytes]) -> dict[str, Any]:
    """Extract the ClusterConfiguration from etcd's protobuf records of kubeadm-config. Raises StepRefused."""
    for record in records:
        if entry := _ENTRY.search(record):
            length = sum((byte & 0x7F) << 7 * at for at, byte in enumerate(entry[1]))
            config: dict[str, Any] = load_yaml(record[entry.end() :][:length].decode(errors="replace"))
            return config
    raise StepRefused(
        "no_source", "etcd has no readable kubeadm-config: create the manifest with kubeadm init phase control-plane"
    )


def _is_encrypted(work: Work, etcd: PeerArgs) -> bool:
    """Return whether any Secret in etcd is encrypted. Only the first bytes of a record leave the node."""
    try:
        pages = EncryptionClient(work).records(etcd, {"secrets": ("/registry/secrets/",)})
        return any(record.provider != "identity" for __, records, __ in pages for record in records)
    except NotRead as error:
        raise StepRefused("no_etcd", f"it is unknown whether Secrets are encrypted: {error}") from None
