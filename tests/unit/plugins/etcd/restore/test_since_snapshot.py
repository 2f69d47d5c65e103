"""A restore says how the nodes differ from its file, and gives no volume a second writer."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.controller_nodes import node
from builders.real_etcd import files_of
from builders.silent import OFF
from builders.small_steps import AT_ONCE, Machine
from builders.snapshots import snapshot_of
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
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.placement import placement
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

STOP = {"runtime": "", "uids": ["a"], "first": [], "grace": 30}
LATER = "pvc-00000000-0000-4000-8000-000000000002"


def text(field, value):
    return coded(field, value.encode())


def stored(kind, name, spec, uid="", status=b"", labels=b""):
    space, _, own = name.rpartition("/")
    metadata = coded(1, text(1, own) + text(3, space) + text(5, uid or f"old-{own}") + labels)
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
    return files_of(snapshot_of(*objects))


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


def server(name, on, role, claim="data", app="db"):
    """A pod of a database with a grace period of half an hour, whose container has the ID first-NAME."""
    volumes = coded(1, text(1, "data") + coded(2, coded(10, text(1, claim)))) if claim else b""
    status = text(1, "Running") + coded(8, text(8, f"containerd://first-{name}"))
    labels = coded(11, text(1, "app") + text(2, app)) + coded(11, text(1, "some.io/role") + text(2, role))
    return stored("pods", f"shop/{name}", volumes + coded(4, 1800) + text(10, on), status=status, labels=labels)


def pair(role="primary"):
    return server("db-1", "w1", role), server("db-2", "w2", "replica")


FIRST, SECOND = runs("db-1", uid="old-db-1"), runs("db-2", uid="old-db-2")


def stopped_first(changes, cluster):
    return {host: args["first"] for host, args in rivals_of(changes, cluster).items()}


@pytest.mark.parametrize("role", ["primary", "master", "Leader", "PRIMARY"])
def test_a_server_that_may_have_become_the_primary_is_stopped_and_the_earlier_primary_is_not(role):
    changes, cluster = compared(pair(role), w1=[FIRST], w2=[SECOND, runs("db-pooler-x", uid="old-db-pooler-x")])
    ((host, args),) = rivals_of(changes, cluster).items()
    assert (host, args["uids"], args["first"], args["grace"]) == ("w2", ["old-db-2"], ["old-db-2"], 240)
    assert "makes shop/db-1 the primary, and it has restarted since" in next(lines_of(changes))
    assert "may take no writes until etcd is back" in next(lines_of(changes))
    assert dangers(changes, cluster) == {}


def test_no_replica_is_stopped_while_the_primary_has_its_containers_of_the_snapshot():
    first = replace(node("w1"), running=Running(pods=(FIRST,), containers=("first-db-1",)))
    changes, cluster = compared(pair(), first, w2=[SECOND])
    assert (rivals_of(changes, cluster), dangers(changes, cluster)) == ({}, {})
    assert "shop/db-2 will not be stopped" in next(lines_of(changes))
    assert "switch back first" in next(lines_of(changes))


@pytest.mark.parametrize(
    "objects",
    [
        pair("replica"),
        (server("db-1", "w1", "master"), server("db-2", "w2", "master")),  # a role that all pods of a template have
        (server("db-1", "w1", "leader", claim=""), server("db-2", "w2", "follower", claim="")),
    ],
)
def test_pods_without_one_primary_or_without_data_keep_running(objects):
    assert rivals_of(*compared(objects, w1=[FIRST], w2=[SECOND])) == {}


def test_the_successor_of_a_single_master_is_no_other_server():
    changes, _ = compared([server("cache-5d-abcde", "w1", "master")], w1=[runs("cache-5d-fghij")])
    assert changes.primaries == ()


def test_a_server_that_the_snapshot_lacks_may_be_the_primary_too():
    assert stopped_first(*compared(pair(), w1=[FIRST], w2=[runs("db-3", LATER)])) == {"w2": ["new-db-3"]}


def test_a_server_that_the_snapshot_lacks_gets_the_grace_period_of_its_primary():
    rivals = rivals_of(*compared(pair(), w1=[FIRST], w2=[runs("db-3", LATER)]))
    assert rivals["w2"]["grace"] == 240


@pytest.mark.parametrize("app", ["primary", "master", "Leader"])
def test_a_label_that_all_servers_have_does_not_hide_the_primary(app):
    objects = server("db-1", "w1", "primary", app=app), server("db-2", "w2", "replica", app=app)
    assert stopped_first(*compared(objects, w1=[FIRST], w2=[SECOND])) == {"w2": ["old-db-2"]}


def test_a_set_of_equal_masters_that_has_grown_is_not_stopped():
    objects = server("db-1", "w1", "master"), server("db-2", "w2", "master")
    changes, cluster = compared(objects, w1=[], w2=[SECOND, runs("db-3")])
    assert (rivals_of(changes, cluster), dangers(changes, cluster)) == ({}, {})


@pytest.mark.parametrize(
    ("first", "allow", "asks"),
    [
        (Running(pods=(FIRST,)), (), True),
        (Running(pods=(FIRST._replace(is_running=False),)), (), True),
        (Running(unread="no answer"), (), True),
        (Running(pods=(FIRST,)), ("etcd.pods_unseen",), False),
        (Running(pods=(FIRST,)), ("host.gone=w2",), False),
        (Running(pods=(FIRST,), containers=("first-db-1",)), (), False),
    ],
)
def test_a_possible_primary_on_a_node_that_cannot_be_inspected_needs_a_consent(first, allow, asks):
    changes, cluster = compared(pair(), replace(node("w1"), running=first), replace(OFF, name="w2"), allow=allow)
    assert list(dangers(changes, cluster)) == ["etcd.pods_unseen"] * asks
    assert rivals_of(changes, cluster) == {}
    assert not asks or "shop/db-2 may have that role now, and cannot be stopped" in next(lines_of(changes))


def test_a_possible_primary_stops_before_its_replica_whose_pod_was_replaced():
    calls = []

    def answers(_, args, host):
        calls.append((host, args["uids"]))
        return ""

    rivals = rivals_of(*compared(pair(), w1=[runs("db-1")], w2=[runs("db-2")]))
    assert not any(part.failed for part in Stopped(Work(answers), dict(sorted(rivals.items()))).stop())
    assert calls == [("w2", ["new-db-2"]), ("w1", ["new-db-1"])]


@pytest.mark.parametrize(
    ("first", "second", "allow", "asks"),
    [
        (replace(node("w1"), running=Running(pods=(FIRST._replace(is_running=False),))), SECOND, (), True),
        (replace(OFF, name="w1"), SECOND, (), True),
        (replace(OFF, name="w1"), SECOND, ("etcd.primary_outdated",), False),
        (replace(OFF, name="w1"), SECOND, ("host.gone=w1",), False),
        (replace(node("w1"), running=Running()), SECOND._replace(is_running=False), (), False),  # after a power cut
    ],
)
def test_a_primary_that_cannot_have_followed_the_server_that_runs_needs_a_consent(first, second, allow, asks):
    changes, cluster = compared(pair(), first, allow=allow, w2=[second])
    assert dangers(changes, cluster) == ({"etcd.primary_outdated": ["shop/db-1"]} if asks else {})


def test_only_the_kubelets_that_were_stopped_are_started_and_each_once():
    calls = []

    def answers(_, args, host):
        calls.append((args["do"], host))
        return "@value was_on yes\n@done" if host != "w2" else ""

    kubelets = Stopped(Work(answers), dict.fromkeys(("w1", "w2", "m1"), STOP))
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
        kr_rt_find_client() {{ :; }}; kr_rt_stop() {{ echo "runtime $*" >>{log}; }}; kill() {{ echo "$*" >>{log}; }}"""
    answer = machine.run("pods_stop.sh", stubs, do="stop", runtime="", uids="aa-01", grace=240)
    assert (answer.done, answer.values) == (ends, {"was_on": "yes"}), answer.why
    assert log.read_text().splitlines() == ["stop kubelet", "runtime f00 240", *["-s TERM 7", "-s KILL 7"] * (not ends)]
