"""Whose a snapshot is, and what is lost with it or with the data of a member."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from builders.pki_host import Host
from builders.small_steps import Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.certificates import load_pems, public_sha256
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd_gateway import Reply, coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import EtcdClient
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_history import later_changes, same_history
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_source import (
    stored_members,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepRefused

OWN, OTHER = "https://10.0.0.11:2380", "https://10.9.9.9:2380"


@pytest.fixture(scope="module")
def pems(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    return {name: Host(tmp_path_factory.mktemp(name), []).ca.read_text() for name in ("own", "other")}


@pytest.mark.parametrize(
    ("published", "member", "refused"),
    [
        ("own", OWN, ""),
        ("other own", OWN, ""),  # while the CA is replaced
        ("", OWN, ""),  # ConfigMaps are encrypted
        ("other", OWN, "whose CA was created on"),  # installed again on the same machines
        ("", OTHER, f"with members at {OTHER}"),
    ],
)
def test_the_snapshot_of_another_cluster_needs_consent(
    shell: list[str], tmp_path: Path, pems: dict[str, str], published: str, member: str, refused: str
) -> None:
    bundle = "".join(pems[name] for name in published.split())
    secret = f"\0\n\n\x06ca.crt\x12\x53\x08{pems['own']}"  # of a cluster that manages this one
    (tmp_path / "db").write_text(f"\0\n\x0eclient-ca-file\x12\x53\n{bundle}\x12{secret}")
    found = Machine(tmp_path, shell).run("etcd_authority.sh", db=tmp_path / "db").values["authorities"]
    work = Work(lambda *_: f"@value authorities {found}\n@value found m1={member}\n@done")
    args: dict[str, Any] = {
        "source": "snapshot",
        "database": "/x.db",
        "peer_urls": [OWN],
        "other_urls": [],
        "foreign": False,
    }
    args["authorities"] = [public_sha256(load_pems(pems["own"])[0])]
    if refused:
        with pytest.raises(StepRefused, match=refused) as refusal:
            stored_members(work, args)
        assert refusal.value.consent == "etcd.snapshot_foreign"
    assert stored_members(work, {**args, "foreign": bool(refused)}) == []


def test_what_was_changed_after_the_snapshot_is_listed_by_key(monkeypatch: pytest.MonkeyPatch) -> None:
    revisions = {"/registry/pods/shop/old": 41, "/registry/pods/events/new": 42, "/registry/leases/kube-system/x": 99}

    def ask(self: EtcdClient, path: str, body: str = "{}", limit: int = 6) -> Reply:
        least = int(json.loads(body).get("min_mod_revision", 0))
        return Reply(200, {"kvs": [{"key": coded(key)} for key, at in revisions.items() if at >= least]})

    monkeypatch.setattr(EtcdClient, "ask_peer", ask)
    (line,) = later_changes(EtcdClient(Work(lambda *_: ""), {"peer": "m1"}), 41).lines
    assert line.endswith("leases: /registry/pods/events/new")


@pytest.mark.parametrize("compacted", [False, True])
@pytest.mark.parametrize(
    ("key", "revision", "same"), [("a", 1290, True), ("b", 1290, False), ("a", 1289, False), ("", 0, False)]
)
def test_a_member_is_only_replaced_unasked_if_the_quorum_has_its_history(
    shell: list[str],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    *,
    compacted: bool,
    key: str,
    revision: int,
    same: bool,
) -> None:
    """Created at revision 10 and changed at 1290: both have a byte that is the end of a line."""
    (tmp_path / "db").write_bytes(
        b"\0\xff\n\x0b/registry/a\x10\n\x18\x8a\n \x02*value\n\x06/lease\x10\x05\x18\x8b\n \x07*\0"
    )

    def ask(self: EtcdClient, path: str, body: str = "{}", limit: int = 6) -> Reply:
        if not key or (compacted and "revision" in json.loads(body)):
            return Reply(400, {}, "required revision has been compacted")
        lease = {"key": coded("/lease"), "create_revision": "5", "mod_revision": "1291", "version": "7"}  # in both
        other = {
            "key": coded(f"/registry/{key}"),
            "create_revision": "10",
            "mod_revision": str(revision),
            "version": "2",
        }
        return Reply(200, {"kvs": [lease, other]})

    work = Work(lambda *_: "")
    monkeypatch.setattr(EtcdClient, "ask_peer", ask)
    monkeypatch.setattr(work, "pipe", lambda _, args: Machine(tmp_path, shell).run("etcd_history.sh", **args))
    asked = (EtcdClient(work, {"peer": "m1"}), f"{tmp_path}/db", 1291, "etcd.member_data_lost")
    if same:
        assert not same_history(*asked).failed
    else:
        with pytest.raises(StepRefused, match=r"allow etcd\.member_data_lost") as refusal:
            same_history(*asked)
        assert refusal.value.consent == "etcd.member_data_lost"
