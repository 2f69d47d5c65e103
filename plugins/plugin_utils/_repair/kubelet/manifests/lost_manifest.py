"""What a step knows of a lost static pod manifest."""

from __future__ import annotations

from typing import TypedDict

from ...clients.etcd_args import PeerArgs

__all__ = ["LostManifest"]


class LostManifest(TypedDict, total=False):
    component: str
    path: str
    size: int
    address: str
    name: str
    # After an upgrade that has stopped: the image that the node's own file `source` gets.
    image: str
    # From a peer. members has NAME=URL of all etcd members.
    peer: str
    source: str
    peer_address: str
    others: list[LostManifest]
    members: list[str]
    # From the backup or kubeadm. version (v1.36.3) and repository are those of the other components.
    archived: bool
    # The text of the last mirror pod that was ready, for when kubeadm cannot generate a usable one.
    mirror: str
    etcd: PeerArgs
    port: int
    conf_dir: str
    version: str
    repository: str
    runtime: str
    socket: str
