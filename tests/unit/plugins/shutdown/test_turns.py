"""In which turn of a shutdown a pod stops."""

from __future__ import annotations

import json
import subprocess

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.shutdown.roll import PodFacts, pod_facts_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.shutdown.survey import (
    Container,
    Mount,
    Survey,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.shutdown.turns import (
    sidecar_places,
    turns,
    virtual_machines,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path

_LONGHORN, _RBD = "/dev/longhorn/pvc-1", "/dev/rbd0"
_DRIVERS = Survey(
    "w2",
    containers=tuple(
        Container(namespace, "csi", f"csi-{namespace}", "plugin", is_driver=True)
        for namespace in ("trident", "default", "kube-system", "calico-system")
    ),
)


@pytest.mark.parametrize(
    ("namespace", "more", "volume", "turn"),
    [
        ("shop", {}, "", 0),
        ("shop", {"name": "etcd"}, "remote", 0),
        ("default", {}, "", 0),
        ("brooklyn", {}, "", 0),
        ("kube-system", {"name": "etcd"}, "local", 0),
        ("kube-system", {"name": "prometheus"}, "remote", 0),
        ("trident", {}, "remote", 0),
        ("trident", {}, "", "storage"),
        ("rook-ceph", {}, "remote", 1),
        ("longhorn-system", {}, "", "storage"),
        ("files", {}, "remote", 1),
        ("files", {}, "local", "storage"),
        ("shop", {"ports": (111, 2049)}, "remote", 1),
        ("shop", {"ports": (111, 2049)}, "local", "storage"),
        ("unifi", {"ports": (6789,)}, "remote", 0),
        ("unifi", {"ports": (6789,)}, "local", 0),
        ("kubevirt", {"name": "virt-handler"}, "", "storage"),
        ("kube-system", {"is_driver": True}, "", "storage"),
        ("kube-system", {}, "", "workers"),
        ("calico-system", {}, "", "workers"),
        ("kube-system", {"uid": "ab", "name": "kube-vip"}, "", "workers"),
        ("kube-system", {"uid": "ab", "name": "kube-scheduler"}, "", "controllers"),
        ("kube-system", {"uid": "ab", "name": "etcd"}, "", "etcd"),
        ("shop", {"uid": "ab", "name": "etcd"}, "", 0),
    ],
)
def test_the_turn_of_a_pod(namespace, more, volume, turn):
    container = Container(**{"namespace": namespace, "pod": "a", "uid": "a-b", "name": "main", **more})
    sidecar = Container(namespace, "a", container.uid, "sidecar")
    mounts = (Mount(volume, container.uid, _LONGHORN),) if volume else ()
    surveys = [Survey("w1", containers=(sidecar, container), mounts=mounts), _DRIVERS]
    assert turns(surveys, PodFacts(), ["files"], [])[container.uid] == turn
    assert turns(surveys, PodFacts(), ["files"], ["w1"])[container.uid] == {"workers": "control_plane"}.get(turn, turn)


def pod(name, on="", *, space="shop", ports=(), server="-", kind="remote"):
    """Return the survey of a node with this pod, whose volume has the source `on`."""
    mounts = (Mount(kind, f"0-{name}", on, server),) if on else ()
    return Survey(name, containers=(Container(space, name, f"0-{name}", name, ports=ports),), mounts=mounts)


def turns_of(*surveys, behind=None):
    found = turns(surveys, PodFacts(behind=behind or {}), (), ())
    return {uid.removeprefix("0-"): turn for uid, turn in found.items()}


_ENGINE = pod("engine", space="longhorn-system", ports=(3260,))
_SHARE = pod("share", space="longhorn-system", ports=(2049,))


def test_a_chain_of_servers_stops_from_its_top():
    found = turns_of(pod("desk", "cifs"), pod("samba", "nfs4", ports=(445,)), _SHARE, _ENGINE, pod("db", _LONGHORN))
    assert found == {"desk": 0, "db": 0, "samba": 1, "share": 2, "engine": "storage"}


def test_the_replicas_of_a_database_stop_after_its_primary_and_before_their_storage():
    servers = [pod(name, "nfs4") for name in ("db-1", "db-2", "db-13", "cache-0", "db-pooler-1")]
    surveys = (*servers, pod("db-3", space="other"), _SHARE)
    found = turns(surveys, PodFacts(primaries={"0-db-2", "0-ended-1"}), (), ())
    later = {uid: turn for uid, turn in found.items() if turn}
    assert later == {"0-db-1": 1, "0-db-13": 1, "0-share": 2}


@pytest.mark.parametrize(("volume", "last_round"), [(_LONGHORN, 0), (_RBD, 0), ("nfs4", 1), ("nfs4", 2)])
def test_a_replica_that_joins_late_does_not_stop_together_with_its_storage(volume, last_round):
    surveys = (pod("db-1", volume), pod("db-2", volume), _SHARE, _ENGINE)
    assert turns(surveys, PodFacts(primaries={"0-db-1"}), (), (), last_round)["0-db-2"] == 0


def test_a_replica_stops_before_a_primary_that_provides_its_volume():
    surveys = (pod("files-0", _LONGHORN, ports=(2049,)), pod("files-1", "nfs4"), pod("web", "nfs4"))
    assert turns(surveys, PodFacts(primaries={"0-files-0"}), (), ()) == {"0-files-0": 1, "0-files-1": 0, "0-web": 0}


def test_a_label_that_all_servers_have_does_not_hide_the_primary():
    rows = (
        f"row uid={uid}&namespace=shop&name={uid}&claim=data&label=master&label={role}"
        for uid, role in (("db-1", "primary"), ("db-2", "replica"))
    )
    assert pod_facts_in("\n".join((*rows, *["@code=200"] * 3))).primaries == {"db-1"}


def test_servers_that_all_have_the_label_of_a_primary_stop_together():
    found = turns((pod("index-0"), pod("index-1")), PodFacts(primaries={"0-index-0", "0-index-1"}), (), ())
    assert set(found.values()) == {0}


def test_a_share_manager_without_a_client_still_stops_before_its_disk():
    assert turns_of(_SHARE, _ENGINE) == {"share": 1, "engine": "storage"}


def test_a_pod_on_ceph_stops_before_a_ceph_that_has_volumes_itself():
    monitor = pod("mon", "/dev/sdb", space="rook-ceph", ports=(3300, 6789))
    found = turns_of(pod("prometheus", _RBD, space="rook-ceph"), monitor, pod("db", _RBD))
    assert found == {"db": 0, "prometheus": 1, "mon": 2}


def test_a_ceph_in_any_namespace_is_storage_once_a_pod_uses_it():
    assert turns_of(pod("db", _RBD), pod("mon", ports=(6789,))) == {"db": 0, "mon": "storage"}


def test_the_address_of_a_mount_names_its_server_whatever_the_port():
    surveys = pod("app", "nfs4", server="10.96.0.1"), pod("upper", "nfs4", server="10.96.0.2"), pod("lower", _LONGHORN)
    found = turns_of(*surveys, behind={"10.96.0.1": ("0-upper",), "10.96.0.2": ("0-lower", "0-ended")})
    assert found == {"app": 0, "upper": 1, "lower": 2}


def test_servers_that_seem_to_depend_on_each_other_stop_together_before_their_storage():
    found = turns_of(pod("a", "nfs", ports=(2049,)), pod("b", "nfs", ports=(2049,)), _SHARE)
    assert found == {"a": 1, "b": 1, "share": 2}


@pytest.mark.parametrize("fuse", ["fuse.juicefs", "fuse.s3fs", "fuse"])
def test_what_may_store_the_data_of_a_fuse_volume_outlives_it(fuse):
    found = turns_of(pod("app", fuse), pod("minio", _LONGHORN), pod("redis"), _ENGINE, pod("dns", space="kube-system"))
    assert found == {"app": 0, "minio": 1, "redis": 1, "engine": "storage", "dns": "workers"}


def test_the_clients_of_a_server_on_a_fuse_volume_stop_first():
    found = turns_of(pod("desk", "cifs"), pod("samba", "fuse.juicefs", ports=(445,)), pod("minio"))
    assert found == {"desk": 0, "samba": 1, "minio": 2}


def test_native_sidecars_stop_in_reverse_order_and_known_proxies_need_no_api():
    names = ("app", "first", "second", "istio-proxy")
    survey = Survey("w1", containers=tuple(Container("shop", "a", "0-a", name) for name in names))
    assert sidecar_places(survey, PodFacts()) == {"0-a/istio-proxy": 1}
    places = sidecar_places(survey, PodFacts(sidecars={"0-a": ("first", "second")}))
    assert places == {"0-a/istio-proxy": 1, "0-a/second": 2, "0-a/first": 3}


def test_virtual_machines_are_named_with_and_without_an_api():
    launcher = Container("vms", "virt-launcher-mail-1-x7k2p", "0-a", "compute")
    assert virtual_machines([launcher], PodFacts()) == ["vms/mail-1"]
    assert virtual_machines([launcher], PodFacts({"0-a": "VirtualMachineInstance/mail.1"})) == ["vms/mail.1"]
    assert virtual_machines([launcher], PodFacts({"0-a": "ReplicaSet/virt-launcher-mail-1"})) == []


def test_the_facts_of_the_api_are_picked_on_the_node(shell):
    owners = [{"kind": "ConfigMap", "name": "other"}, {"kind": "Cluster", "name": "pg", "controller": True}]
    owners[1]["apiVersion"] = "postgresql.cnpg.io/v1"
    starters = [{"name": "migrate"}, {"name": "proxy", "restartPolicy": "Always", "env": [{"value": "hunter2"}]}]
    named = {"metadata": {"namespace": "shop", "name": "nfs"}}
    lists = {
        "pods": [
            {
                "metadata": {
                    "uid": "0-a",
                    "namespace": "shop",
                    "name": "pg-1",
                    "ownerReferences": owners,
                    "labels": {"app": "pg", "a.io/role": "primary"},
                },
                "spec": {"initContainers": starters, "volumes": [{"persistentVolumeClaim": {"claimName": "pg-1"}}]},
                "status": {"podIPs": [{"ip": "10.244.0.5"}]},
            },
            {
                "metadata": {"uid": "0-b", "labels": {"role": "master"}},
                "spec": {"hostNetwork": True},
                "status": {"podIPs": [{"ip": "10.0.0.21"}]},
            },
        ],
        "services": [{**named, "spec": {"clusterIP": "10.96.0.9", "clusterIPs": ["10.96.0.9"]}}],
        "endpoints": [{**named, "subsets": [{"notReadyAddresses": [{"targetRef": {"uid": "0-b"}}]}]}],
    }
    cases = ""
    for name, objects in lists.items():
        rows = " ".join(f"'{json.dumps({'object': one}, separators=(',', ':'))}'" for one in objects)
        cases += f"/api/v1/{name}*) printf '%s\\n' {rows} @code=200 ;; "
    scripts = [read_script(script_path(name)) for name in ("fields.sh", "shutdown_roll.sh")]
    text = "\n".join([f"kr_lists_within() {{ case $5 in {cases}esac; }}", *scripts])
    said = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=True).stdout
    assert "hunter2" not in said
    assert pod_facts_in(said) == PodFacts(
        {"0-a": "Cluster/pg", "0-b": ""},
        {"0-a": ("proxy",)},
        {"10.244.0.5": ("0-a",), "10.96.0.9": ("0-b",)},
        {"0-a": "postgresql.cnpg.io/v1"},
        {"0-a"},
    )
    assert pod_facts_in("row uid=0-a\n@code=000") is None
