"""A restore says how the nodes differ from its file, and gives no volume a second writer."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.controller_nodes import node
from builders.real_etcd import files_of
from builders.silent import OFF
from builders.small_steps import AT_ONCE, Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.since_snapshot import (
    changes_since,
    lines_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.placed import StoredPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.running import (
    NodePod,
    PodVolume,
    Running,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.volumes import Use, VolumeFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore.moved_pods import (
    dangers,
    rivals_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore.stopped_kubelets import Stopped
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.cipher import Keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.fresh import FreshDatabase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.placement import placement
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

LATER = "pvc-00000000-0000-4000-8000-000000000002"


def text(field, value):
    return coded(field, value.encode())


def stored(kind, name, spec, uid="", status=b""):
    space, _, own = name.rpartition("/")
    metadata = coded(1, text(1, own) + text(3, space) + text(5, uid or f"old-{own}"))
    return f"/registry/{kind}/{name}".encode(), b"k8s\0" + coded(2, metadata + coded(2, spec) + coded(3, status))


def pod(name, on, claim="", phase="Running"):
    volumes = coded(1, text(1, "data") + coded(2, coded(10, text(1, claim)))) if claim else b""
    return stored("pods", f"shop/{name}", volumes + coded(1, text(1, "nfs")) + text(10, on), status=text(1, phase))


def claim(name, volume, uid=""):
    return stored("persistentvolumeclaims", f"shop/{name}", text(3, volume), uid)


def stateful(replicas):
    return stored("statefulsets", "shop/db", coded(1, replicas) + coded(4, coded(1, text(1, "data"))))


DB = (stateful(1), pod("db-0", "w1", "data-db-0"), claim("data-db-0", "pv-1"), stored("persistentvolumes", "pv-1", b""))


def database(*objects):
    values = [coded(1, key) + coded(2, n) + coded(3, n) + coded(5, value) for n, (key, value) in enumerate(objects, 2)]
    sizes = [(n.to_bytes(8, "big") + b"_" + bytes(8), len(value)) for n, value in enumerate(values, 2)]
    return files_of(b"".join(FreshDatabase(sizes, {b"meta": {}}).data(iter(values))))


def snapshot(*objects):
    return placement(database(*objects), Keys())


def runs(name, *volumes, uid=""):
    return NodePod(uid or f"new-{name}", f"shop/{name}", True, tuple(PodVolume(v, True, False) for v in volumes))


def compared(objects, *more, allow=(), **pods):
    nodes = [replace(node(name), running=Running(pods=tuple(own))) for name, own in pods.items()]
    cluster = Cluster((*nodes, *more), OFF.seen_at, frozenset(allow), placed={("m1", "/a.db"): snapshot(*objects)})
    return changes_since(cluster, "m1", "/a.db"), cluster


def test_the_host_paths_of_a_pod_are_read():
    volume = coded(1, text(1, "uploads") + coded(2, coded(1, text(1, "/mnt/uploads"))))
    placed = snapshot(stored("pods", "shop/web", volume))
    assert placed.pods["old-web"].host_paths == ("/mnt/uploads",)


def test_the_file_is_read():
    placed = snapshot(*DB, pod("report", "w1", phase="Succeeded"))
    assert placed.pods == {"old-db-0": StoredPod("shop/db-0", "w1", ("shop/data-db-0",), ("nfs",))}
    assert (placed.ended, placed.claims["shop/data-db-0"].volume) == (("old-report",), "pv-1")
    assert placed.sets == {"shop/db": (1, ("data",))}


@pytest.mark.parametrize(("memory", "passes"), [(1 << 20, 1), (200, 2), (0, 2)])
def test_the_file_is_read_again_only_for_what_did_not_fit_into_memory(monkeypatch, memory, passes):
    objects = (*DB, pod("web", "w1"), (b"/registry/secrets/shop/large", b"x" * (1 << 21)), pod("web", "w2"))
    expected, files, reads = snapshot(*objects), database(*objects), []
    monkeypatch.setattr(f"{placement.__module__}._MOST", memory)
    found = placement(replace(files, read=lambda use: reads.append(files.read(use))), Keys())
    assert (found, found.pods["old-web"].node, len(reads)) == (expected, "w2", passes)


def test_a_pod_that_cannot_be_decrypted_is_not_taken_for_a_missing_one():
    changes, cluster = compared([*DB, (b"/registry/pods/shop/a", b"k8s:enc:aescbc:v1:k:" + bytes(32))], w1=[runs("a")])
    assert ("not compared" in next(lines_of(changes)), rivals_of(changes, cluster)) == (True, {})


def test_nodes_that_run_what_the_file_has_need_nothing():
    changes, cluster = compared(DB, w1=[runs("db-0", "pv-1", uid="old-db-0")], w2=[NodePod("new", "shop/done")])
    assert (list(lines_of(changes)), dangers(changes, cluster), rivals_of(changes, cluster)) == ([], {}, {})


@pytest.mark.parametrize("host", ["w1", "w2"])
@pytest.mark.parametrize("name", ["db-0", "copy-5d-x"])
def test_only_a_pod_whose_name_or_volume_the_file_gives_to_another_is_stopped(host, name):
    changes, cluster = compared(DB, **{host: [runs(name, "pv-1"), runs("web-5d-x")]})
    assert {on: args["uids"] for on, args in rivals_of(changes, cluster).items()} == {host: [f"new-{name}"]}
    assert (dangers(changes, cluster), len(list(lines_of(changes)))) == ({}, 2)
    with pytest.raises(Refuse, match="--limit"):
        rivals_of(changes, replace(cluster, nodes=(replace(cluster.nodes[0], outside=True),)))


@pytest.mark.parametrize(
    ("objects", "name", "words", "asks"),
    [
        (DB, "db-1", "data-db-1 gets a new, empty volume once its pod is wanted again", False),
        ((*DB[1:], stateful(2)), "db-1", "data-db-1 gets a new, empty volume;", True),
        (DB, "db-0", "data-db-0 returns to the volume pv-1;", True),
        ((*DB, pod("wiki-5d-x", "w1", "pages"), claim("pages", "")), "wiki-6e-y", "pages gets a new, empty", True),
        (DB, "other-0", f"no object will name the volume {LATER}", False),
    ],
)
def test_a_claim_that_would_get_an_empty_volume_is_named(objects, name, words, asks):
    changes, cluster = compared(objects, w2=[runs(name, LATER, "nfs")])
    assert (words in next(lines_of(changes)), "nfs" in next(lines_of(changes))) == (True, False)
    assert list(dangers(changes, cluster)) == ["etcd.claims_emptied"] * asks
    assert dangers(changes, cluster.allowing(frozenset(["etcd.claims_emptied"]))) == {}


def test_a_claim_that_was_not_bound_yet_gets_its_volume_again():
    changes, _ = compared((stateful(1), claim("data-db-0", "", uid=LATER[4:])), w1=[runs("db-0", LATER)])
    assert (changes.claims, changes.pods[0].unknown) == ((), ())


def test_a_volume_of_a_local_path_provisioner_is_found_by_its_directory():
    worker = replace(node("w2"), running=Running(pods=(runs("db-0"),)))
    uses = VolumeFacts(uses=(Use("new-db-0", "db", True, f"/opt/local-path-provisioner/{LATER}_shop_data-db-0"),))
    changes, _ = compared((stateful(1),), replace(worker, host=replace(worker.host, volumes=uses)))
    assert [(claim.name, claim.pod.unknown) for claim in changes.claims] == [("shop/data-db-0", (LATER,))]


@pytest.mark.parametrize(
    ("pods", "allow", "asks"),
    [
        ([runs("web-5d-x")], (), True),
        ([runs("web-5d-x")], ("host.gone=w2",), False),
        ([NodePod("old-db-0", "shop/db-0")], (), False),  # after a boot
        ([runs("db-0", "pv-1")], (), False),
        ([], (), False),  # installed again
    ],
)
def test_a_writer_that_may_have_moved_to_an_unreachable_node_needs_a_consent(pods, allow, asks):
    changes, cluster = compared(DB, replace(OFF, name="w2"), allow=allow, w1=pods)
    assert list(dangers(changes, cluster)) == ["etcd.pods_unseen"] * asks


def test_only_the_kubelets_that_were_stopped_are_started_and_each_once():
    calls = []

    def answers(_, args, host):
        calls.append((args["do"], host))
        return "@value was_on yes\n@done" if host != "w2" else ""

    kubelets = Stopped(Work(answers), {host: {"runtime": "", "uids": ["a"]} for host in ("w1", "w2", "m1")})
    assert not any(part.failed for part in (*kubelets.stop(), *kubelets.start("m1")))
    kubelets.give_up()
    assert calls[3:] == [("start", "m1"), ("start", "w1")]


@pytest.mark.parametrize("ends", [True, False])
def test_the_kubelet_is_stopped_before_the_containers_and_a_pod_that_stays_fails_the_step(shell, tmp_path, ends):
    machine, log = Machine(tmp_path, shell), tmp_path / "log"
    machine.program("systemctl", f'case $1 in is-active) echo active ;; *) echo "$*" >>{log} ;; esac')
    machine.program("sync", ":")
    stubs = f"""{AT_ONCE}
        kr_pod_processes() {{ echo other 8; {str(ends).lower()} && grep -q runtime {log} || echo aa-01 7; }}
        grep() {{ case $* in */proc/7/*) echo f00 ;; *) command grep "$@" ;; esac; }}
        kr_rt_find_client() {{ :; }}; kr_rt_stop() {{ echo "runtime $1" >>{log}; }}; kill() {{ echo "$*" >>{log}; }}"""
    answer = machine.run("pods_stop.sh", stubs, do="stop", runtime="", uids="aa-01")
    assert (answer.done, answer.values) == (ends, {"was_on": "yes"}), answer.why
    assert log.read_text().splitlines() == ["stop kubelet", "runtime f00", *["-s TERM 7", "-s KILL 7"] * (not ends)]
