"""The scripts that look at a silent node, set its taint and remove that. All their programs are stubs."""

from __future__ import annotations

import json

import pytest
from builders.silent import compact, node_object, pod
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.running import (
    NodePod,
    PodVolume,
    parse,
)

NODE, POD = "/api/v1/nodes/w1", "/api/v1/namespaces/shop/pods/db-0"
LEASE = "GET /apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/w1"
ATTACHMENT = "GET /apis/storage.k8s.io/v1/volumeattachments/csi-1"
OTHER = {"key": "node.kubernetes.io/unreachable", "effect": "NoExecute", "timeAdded": "2026-11-21T11:46:00Z"}
OURS = {"key": "node.kubernetes.io/out-of-service", "value": "kuberevive-b007", "effect": "NoExecute"}
THEIRS = {**OURS, "value": "nodeshutdown"}
RENEWED = "2026-11-21T11:45:00"


@pytest.fixture
def machine(shell, tmp_path):
    made = Machine(tmp_path, shell)
    made.program("ping", "exit 1")
    made.program("ip", "echo 10.77.0.21 dev eth0 FAILED")
    made.answers({LEASE: [(200, compact({"renewTime": f"{RENEWED}.1Z"}))], f"PATCH {NODE}": [(200, "{}")]})
    return made


def fence(machine, *taints, **more):
    machine.answers({f"GET {NODE}": [(200, compact(node_object(*taints)))]})
    args = {"addresses": "10.77.0.21", "attachments": "csi-1", "bare": "", "by_hand": "", "signs": "ip|arp"}
    args |= {"node": "w1", "pods": f"uid-db-0 {POD}", "proof": "it is off", "renewed": RENEWED, **more}
    return machine.run("node_fence.sh", AT_ONCE, value=OURS["value"], **args)


def taints_written(machine):
    patches = [json.loads(line.split(" ", 2)[2]) for line in machine.asked(f"PATCH {NODE} ")]
    assert all(patch["metadata"] == {"resourceVersion": "7"} for patch in patches)
    return [patch["spec"]["taints"] for patch in patches]


@pytest.mark.parametrize("obstacle", ["ping", "arp", "lease", "taint"])
def test_nothing_changes_if_the_node_has_stirred_since_the_plan(machine, obstacle):
    if obstacle == "ping":
        machine.program("ping", "exit 0")
    if obstacle == "arp":
        machine.program("ip", "echo 10.77.0.21 dev eth0 lladdr 2:0:0:0:0:1 REACHABLE")
    renewed = "2026-11-21T11:44:50" if obstacle == "lease" else RENEWED
    answer = fence(machine, *[THEIRS] * (obstacle == "taint"), renewed=renewed, by_hand="yes")
    assert (bool(answer.refused), machine.asked("PATCH", "DELETE")) == (True, [])


def test_the_taint_is_added_to_the_others_also_after_a_conflict(machine):
    successor = compact(pod("db-0", uid="new"))
    machine.answers({f"PATCH {NODE}": [(409, "{}"), (200, "{}")], f"GET {POD}": [(200, successor)]})
    answer = fence(machine, OTHER)
    assert (answer.done, answer.changed, machine.asked("DELETE")) == (True, True, []), answer.why
    assert taints_written(machine) == [[OTHER, OURS]] * 2


def test_an_older_version_gets_the_rest_by_hand_also_after_an_interruption(machine):
    machine.answers({f"DELETE {POD}": [(200, "{}")], f"PATCH {NODE}/status": [(200, "{}")]})
    machine.answers({f"GET {POD}": [(200, compact(pod("db-0", ""))), (404, "{}")]})
    assert fence(machine, OURS, by_hand="yes", bare=POD).done
    assert machine.asked("PATCH", "DELETE") == [
        f'DELETE {POD} {{"gracePeriodSeconds":0,"preconditions":{{"uid":"uid-db-0"}}}}',
        f'PATCH {NODE}/status {{"status":{{"volumesInUse":null}}}}',
    ]
    assert json.loads((machine.root / "vault/run1/pod-shop_db-0.json").read_text()) == pod("db-0", "")


def test_a_volume_that_stays_attached_fails_the_step_and_keeps_its_finalizer(machine):
    stuck = {"spec": {"attacher": "san", "source": {"persistentVolumeName": "pv-1"}}}
    machine.answers({ATTACHMENT: [(200, compact(stuck))]})
    assert "pv-1 is still attached: look at the controller of san" in fence(machine).failure
    assert (taints_written(machine), len(machine.asked("PATCH", "DELETE"))) == ([[OURS]], 1)


@pytest.mark.parametrize(
    ("taints", "written"),
    [((OURS,), [[]]), ((OTHER, OURS), [[OTHER]]), ((OURS, OTHER), [[OTHER]]), ((THEIRS,), []), ((), [])],
)
def test_only_our_own_taint_is_removed(machine, taints, written):
    machine.answers({f"GET {NODE}": [(200, compact(node_object(*taints)))]})
    answer = machine.run("node_unfence.sh", node="w1", value=OURS["value"])
    assert (answer.done, answer.changed, taints_written(machine)) == (True, bool(written), written)


@pytest.mark.parametrize(
    ("said", "signs"),
    [("Connection refused", 1), ("* Connected to x", 1), ("No route to host", 0), ("Connection timed out", 0)],
)
def test_a_rejected_connection_is_a_sign_of_life_too(machine, said, signs):
    machine.program("curl", f"echo '{said}' >&2")
    answer = machine.run("life_signs.sh", addresses="10.77.0.21")
    assert (answer.done, len(answer.rest)) == (True, signs)


def test_pods_are_found_by_their_processes_and_directories(machine):
    root = machine.root
    processes = {
        1: ("db", f"0::/kubepods.slice/kubepods-burstable-podaa_01.slice/cri-containerd-{'1' * 64}.scope"),
        2: ("pause", "4:memory:/kubepods/besteffort/podaa-02/f00"),
        3: ("etcd", "0::/kubepods/burstable/pod0123456789abcdef/f00"),
        4: ("a b", "4:memory:/kubepods/podaa-03/f00"),
    }
    files = {f"proc/{pid}/cgroup": group for pid, (_, group) in processes.items()}
    files |= {f"proc/{pid}/stat": f"{pid} ({name}) S 1" for pid, (name, _) in processes.items()}
    volumes = f"{root}/k/pods/aa-01/volumes/kubernetes.io~"
    files |= {f"{volumes}{name}/vol_data.json": "{}" for name in ("csi/pv-1", "local-volume/pv-2", "secret/token")}
    files |= {f"{volumes}csi/vault/vol_data.json": '{"volumeLifecycleMode":"Ephemeral"}', "k/pods/aa-02/etc-hosts": ""}
    files |= {
        "log/shop_db-0_aa-01/0.log": "",
        "mounts": f"a {volumes}csi/pv-1/mount xfs\na /k/plugins/kubernetes.io/x xfs",
    }
    for path, text in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(f"{text}\n")
    machine.places = {"/proc/[0-9]* |": f"{root}/proc/[0-9]* |", "/proc/self/mounts": root / "mounts"}
    machine.places["/var/log/pods"] = root / "log"
    machine.places['"/proc/" $2'] = f'"{root}/proc/" $2'
    running = parse(machine.run("pods_running.sh", root=root / "k").rest)
    assert running.pods == (
        NodePod("aa-01", "shop/db-0", True, (PodVolume("pv-1", True, False), PodVolume("pv-2", False, True))),
        NodePod("aa-02", "aa-02"),
        NodePod("aa-03", "aa-03", is_running=True),
    )
    assert (running.staged, len(running.boot)) == (("/k/plugins/kubernetes.io/x",), 36)
    assert running.containers == ("1" * 64,)
