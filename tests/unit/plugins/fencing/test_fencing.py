"""A silent node is only freed with a proof that it writes no more. First come the sites where that would hurt."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.controller_nodes import node
from builders.diagnosed import diagnose
from builders.parsed import parsed_kubelet
from builders.silent import BOOT, OFF, UUID, attachment, deployment, node_object, pod, read, silent, volume
from builders.small_steps import Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.power import Power, power_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.running import (
    NodePod,
    PodVolume,
    Running,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.silent import OUT_OF_SERVICE, Sign
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.scheduling.scheduling import Placement, Taint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import to_give
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.nodes.node_delete_apply import apply as delete
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

FREE, WORD, GONE = "node.free_pods=w1", "node.is_off=w1", ("host.gone=w1", "node.gone=w1")
NAMES = (FREE, WORD, "repair.apply=node_fence")
CODES = ("node.volume_stranded", "node.pods_stranded", "node.gone", "node.out_of_service")
IS_OFF = Power("off")
PING, ARP = Sign("10.77.0.21 answers a ping from m2"), Sign("10.77.0.21 answers ARP from m1", is_arp=True)
REACHED = node("w1", kubelet=parsed_kubelet(node_name="w1", running=False))
LATER = "0b007000-0000-4000-8000-000000000002"


@pytest.fixture
def machine(tmp_path):
    return Machine(tmp_path, ["sh"])


@pytest.fixture(scope="module")
def database(tmp_path_factory):
    return read(Machine(tmp_path_factory.mktemp("api"), ["sh"]))


def decided(cluster):
    findings = tuple(f for f in diagnose(cluster, ("controllers",))[0] if f.code in CODES)
    return (findings, *plan(cluster, findings))


def refusal_of(cluster):
    _, steps, (refusal,) = decided(cluster)
    assert steps == ()
    return refusal


def word_for(facts, *allow):
    return refusal_of(silent(facts, *allow)).bound_consent


@pytest.mark.parametrize("allow", [(), NAMES, (*NAMES, *GONE)])
def test_silence_is_no_proof_whatever_is_allowed_by_name(database, allow):
    refusal = refusal_of(silent(database, *allow))
    assert (refusal.consent, to_give(refusal)) == (WORD, refusal.bound_consent)
    assert refusal.diff == ("delete shop/db-0: its StatefulSet starts it elsewhere", "detach pv-1 from w1")


@pytest.mark.parametrize("gone", [(), GONE])
@pytest.mark.parametrize(
    ("change", "host", "words"),
    [
        ({"signs": (PING,)}, OFF, "answers a ping"),
        ({"signs": (ARP,)}, OFF, "answers ARP"),
        ({"signs": (ARP, PING), "power": IS_OFF}, OFF, "although its fence command says off"),
        ({"signs": None, "power": IS_OFF}, OFF, "no node could look"),
        ({"power": Power("on")}, OFF, "its fence command says on"),
        ({"power": IS_OFF}, replace(OFF, why="root@w1: Permission denied (publickey)"), "answers over SSH"),
        ({"running": Running("sudo: a password is required")}, OFF, "answers over SSH"),
        ({"operators": ("storage/stork",), "power": IS_OFF}, OFF, "storage/stork"),
        ({"taint": "nodeshutdown", "power": IS_OFF}, OFF, "somebody else"),
    ],
)
def test_no_consent_counts_against_a_sign_of_life_or_another_fencer(database, change, host, words, gone):
    refusal = refusal_of(silent(replace(database, **change), *NAMES, *gone, word_for(database), host=host))
    assert (words in refusal.reason, refusal.consent) == (True, "")


@pytest.mark.parametrize(
    ("running", "words"),
    [
        (Running(pods=(NodePod("uid-db-0", "shop/db-0", is_running=True),)), "still runs shop/db-0"),
        (Running(pods=(NodePod("deleted", "shop/db-0", volumes=(PodVolume("pv-1", True, False),)),)), "mounted pv-1"),
        (Running(staged=("/k/plugins/kubernetes.io/csi/x/globalmount",)), "globalmount"),
        (Running(has_kubelet=True), "its kubelet runs"),
    ],
)
def test_what_ssh_shows_outweighs_the_fence_command_and_the_word(database, running, words):
    facts = replace(database, running=running, power=IS_OFF)
    refusal = refusal_of(silent(facts, *NAMES, word_for(database), host=REACHED))
    assert (words in refusal.reason, refusal.consent) == (True, "")


def test_another_machine_at_the_address_proves_nothing(database):
    other = replace(REACHED, host=replace(REACHED.host, hardware=UUID.replace("4c", "5d")))
    assert refusal_of(silent(replace(database, running=Running(boot=LATER)), FREE, host=other)).consent == WORD


def test_the_word_covers_only_this_silence_and_these_pods(database):
    word, (db,) = word_for(database), database.pods
    assert decided(silent(database, word))[1]
    assert refusal_of(silent(database, word, age=100)).consent == WORD
    for change in ({"boot": LATER}, {"pods": (db._replace(uid="new"),)}, {"attachments": {"csi-2": "pv-2"}}):
        assert refusal_of(silent(replace(database, **change), word)).consent == WORD


def test_a_host_that_is_excluded_or_not_in_the_inventory_is_left_alone(database):
    facts = replace(database, power=IS_OFF)
    assert "add that host" in refusal_of(silent(facts, FREE, host=None)).reason
    unseen = replace(silent(facts, FREE, host=None), unseen=(replace(OFF, reachable=True),))
    assert "--limit" in refusal_of(unseen).reason
    assert decided(replace(unseen, settings={"kuberevive_expected_down": ["w1"]}))[1]


@pytest.mark.parametrize("denied", ["pods", "volumeattachments", "deployments", "persistentvolumes"])
def test_an_unread_list_is_not_an_empty_one(machine, denied):
    facts = replace(read(machine, denied=denied), power=IS_OFF)
    assert decided(silent(facts, FREE)) == ((), (), ())
    assert "HTTP 403" in refusal_of(silent(facts, *GONE)).reason
    assert "not read" in refusal_of(silent(None, *GONE)).reason


@pytest.mark.parametrize("source", [{"local": {"path": "/mnt/a"}}, {"hostPath": {"path": "/opt/a"}}, {}])
def test_a_local_volume_is_named_with_its_node_and_nothing_is_offered(machine, source):
    facts = read(machine, persistentvolumes=[volume("pv-1", "data-db-0", "w1", **source)])
    (finding,), steps, refusals = decided(silent(replace(facts, power=IS_OFF), FREE))
    assert (steps, refusals, finding.cause) == ((), (), "host.unreachable@w1")
    assert finding.evidence == (
        "only w1 has the volume pv-1 of shop/db-0: bring w1 back, and keep the claim shop/data-db-0",
    )


def test_a_local_volume_is_still_named_after_the_node_was_freed(machine):
    lists = {"pods": [], "volumeattachments": [], "persistentvolumes": [volume("pv-1", "data-db-0", "w1")]}
    assert decided(silent(read(machine, **lists))) == ((), (), ())
    ours = node_object({"key": OUT_OF_SERVICE, "value": f"kuberevive-{BOOT}", "effect": "NoExecute"})
    (finding,), (), () = decided(silent(read(machine, ours, **lists)))
    assert finding.evidence == ("only w1 has the volume pv-1: bring w1 back, and keep the claim shop/data-db-0",)


def test_a_pod_that_would_get_an_empty_directory_needs_a_consent_for_that(machine):
    paths = [{"name": "a", "hostPath": {"path": path}} for path in ("/srv/queue", "/etc/localtime", "/var/run/x.sock")]
    pods = [pod("db-0", claim="data-db-0"), pod("queue-0", volumes=paths)]
    facts = read(machine, pods=pods, persistentvolumes=[volume("pv-1", "data-db-0", hostPath={"path": "/data"})])
    consent = refusal_of(silent(replace(facts, power=IS_OFF), FREE)).consent
    assert consent == "volume.wrong_disk=w1:pv-1 volume.wrong_disk=w1:/srv/queue"
    assert decided(silent(replace(facts, power=IS_OFF), FREE, *consent.split()))[1]


@pytest.mark.parametrize(
    ("lists", "operators"),
    [
        ({"deployments": [deployment("a", "quay.io/medik8s/self-node-remediation-operator:v1")]}, ("shop/a",)),
        ({"deployments": [deployment("a", "openstorage/stork:23", replicas=0), deployment("b", "a/storks:1")]}, ()),
        ({"daemonsets": [deployment("a", "quay.io/piraeusdatastore/piraeus-ha-controller:v1")]}, ("shop/a",)),
        ({"apiservices": [{"spec": {"group": "remediation.medik8s.io"}}]}, ("remediation.medik8s.io",)),
        ({"settings": [{"value": "do-nothing"}]}, ()),
        ({"settings": [{"value": "delete-statefulset-pod"}]}, ("Longhorn",)),
    ],
)
def test_other_fencing_operators_are_known(machine, lists, operators):
    assert tuple(name.partition(",")[0] for name in read(machine, **lists).operators) == operators


@pytest.mark.parametrize(
    ("change", "host", "allow", "boot", "signs"),
    [
        ({"power": IS_OFF}, OFF, FREE, BOOT, "ip"),
        ({"power": IS_OFF, "signs": (ARP,)}, OFF, FREE, BOOT, "ip"),  # as in a cloud
        ({"running": Running(boot=LATER, pods=(NodePod("uid-db-0", "shop/db-0"),))}, REACHED, FREE, LATER, "ip"),
        ({"power": Power(why="it ends with exit code 1")}, OFF, WORD, BOOT, "ip|arp"),
    ],
)
def test_each_proof_frees_the_node_with_its_consent(database, change, host, allow, boot, signs):
    facts = replace(database, **change)
    refusal = refusal_of(silent(facts, host=host))
    assert refusal.consent == allow
    for given in ((to_give(refusal),), (refusal.bound_consent,), (allow, refusal.bound_consent)):
        _, (step,), () = decided(silent(facts, *given, host=host))
        (fence,) = step.args["fences"]
        assert (step.kind, fence["value"], fence["signs"]) == ("node_fence", f"kuberevive-{boot}", signs)
        assert (fence["pods"], fence["attachments"]) == (["uid-db-0 /api/v1/namespaces/shop/pods/db-0"], ["csi-pv-1"])


def test_only_pods_that_keep_others_from_starting_are_stranded(machine):
    forever, a_while = {"operator": "Exists"}, {"operator": "Exists", "tolerationSeconds": 0}
    pods = [
        pod("web-5d-x", "ReplicaSet"),
        pod("mail-5d-x", "ReplicaSet"),
        pod("files-5d-x", "ReplicaSet", volumes=[{"name": "a", "nfs": {"path": "/a"}}]),
        pod("pg-1", "Cluster", tolerations=[a_while, {"operator": "Exists", "effect": "NoSchedule"}]),
        pod("db-0", claim="data-db-0", tolerations=[forever]),
        pod("agent-x", "DaemonSet"),
        pod("etcd-w1", "Node"),
        pod("report-x", "Job", claim="data-db-0", phase="Succeeded"),
        pod("mailer", ""),
    ]
    facts = replace(read(machine, pods=pods, deployments=[deployment("mail", strategy="Recreate")]), power=IS_OFF)
    (finding,), (step,), _ = decided(silent(facts, FREE))
    assert [line.split()[0][5:] for line in finding.evidence] == ["mail-5d-x", "pg-1", "db-0"]
    (fence,) = step.args["fences"]
    assert [line.split()[0][4:] for line in fence["pods"]] == [
        *("web-5d-x", "mail-5d-x", "files-5d-x", "pg-1", "agent-x", "mailer")
    ]
    assert (fence["bare"], fence["attachments"]) == (["/api/v1/namespaces/shop/pods/mailer"], [])


def test_stateless_pods_are_only_stranded_if_kubernetes_does_not_evict_them(machine):
    facts = read(machine, pods=[pod("web-5d-x", "ReplicaSet")], volumeattachments=[attachment("pv-9", "m1")])
    assert decided(silent(facts)) == ((), (), ())
    assert refusal_of(silent(facts, since="2026-11-21T11:45:00Z")).consent == WORD
    _, (step,), _ = decided(silent(facts, *GONE, since="2026-11-21T11:45:00Z"))
    assert (step.kind, step.args["fences"]) == ("node_delete", [])


@pytest.mark.parametrize(("version", "by_hand"), [("v1.20.15", True), ("v1.27.1+x", True), ("v1.28.0", False)])
def test_older_versions_get_the_equivalent_of_the_taint(machine, version, by_hand):
    facts = replace(read(machine, node_object(version=version)), power=IS_OFF)
    assert decided(silent(facts, FREE))[1][0].args["fences"][0]["by_hand"] is by_hand


def test_a_gone_node_that_still_counts_as_ready_is_examined_too(database):
    assert refusal_of(silent(database, *GONE, ready="True")).consent == WORD
    assert decided(silent(database, FREE, ready="True")) == ((), (), ())


@pytest.mark.parametrize("has_command", [True, False])
def test_a_node_is_freed_before_it_is_deleted(database, has_command):
    facts = replace(database, power=IS_OFF) if has_command else database
    _, (step,), _ = decided(silent(facts, *GONE, *([] if has_command else [word_for(facts, *GONE)])))
    work, parts = Work(lambda *__: ""), []
    for _, part in zip(range(2), delete(work, step), strict=False):
        parts.append(part.failed)
    assert (work.asked, parts) == ([("node_fence", "m1"), ("node_delete", "m1")], ["", ""])


@pytest.mark.parametrize(
    ("value", "boot", "findings", "steps"),
    [(f"kuberevive-{BOOT}", LATER, 1, 1), (f"kuberevive-{BOOT}", BOOT, 1, 0), ("nodeshutdown", LATER, 0, 0)],
)
def test_only_our_taint_is_removed_and_only_after_another_boot(value, boot, findings, steps):
    needs = REACHED.kubelet.needs
    pods = replace(needs.pods, placement=Placement((Taint(OUT_OF_SERVICE, "NoExecute", value),)))
    kubelet = replace(REACHED.kubelet, needs=replace(needs, pods=pods))
    back = replace(REACHED, kubelet=kubelet, host=replace(REACHED.host, machine=f"{boot} pid:[1] a"))
    found, planned, _ = decided(silent(None, host=back, age=5))
    assert (len(found), [step.args["taint"]["value"] for step in planned]) == (findings, [value] * steps)


@pytest.mark.parametrize("signs", [(), (ARP,)])
def test_a_guest_that_may_resume_needs_the_word_and_the_question_names_that_risk(database, signs):
    facts = replace(database, power=power_of(0, "shut off", UUID), signs=signs)
    refusal = refusal_of(silent(facts, FREE))
    assert refusal.consent == WORD
    assert "it resumes with its pods and volumes, as a second writer" in refusal.reason
    assert decided(silent(facts, refusal.bound_consent))[1]


def test_the_question_names_the_pods_that_still_run(machine):
    pods = [pod("db-0", claim="data-db-0"), pod("queue-0", claim="queue"), pod("mailer", ""), pod("a-x", "DaemonSet")]
    volumes = [volume("pv-1", "data-db-0"), volume("pv-2", "queue", "w1", local={"path": "/mnt/a"})]
    alive = tuple(NodePod(f"uid-{name}", f"shop/{name}", is_running=True) for name in ("queue-0", "mailer", "a-x"))
    facts = replace(read(machine, pods=pods, persistentvolumes=volumes), running=Running(boot=BOOT, pods=alive))
    refusal = refusal_of(silent(facts, host=REACHED))
    assert "it still runs shop/queue-0, shop/mailer." in refusal.reason
    assert "writes no more" not in refusal.reason
    assert [line.partition(",")[0] for line in refusal.diff if "which still runs" in line] == [
        "delete shop/queue-0",
        "delete shop/mailer",
    ]


def with_spec(item, **spec):
    return {**item, "spec": {**item["spec"], **spec}}


def affinity(*terms):
    """Each term is an operator and the host names that it is applied to."""
    rules = [{"key": "kubernetes.io/hostname", "operator": operator, "values": names} for operator, *names in terms]
    required = {"nodeSelectorTerms": [{"matchExpressions": [rule]} for rule in rules]}
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}}


def off_on_purpose(facts, *allow):
    """w1 has been off for longer than its pods tolerate."""
    cluster = silent(facts, *allow, since="2026-11-21T11:45:00Z")
    return replace(cluster, settings={"kuberevive_expected_down": ["w1"]})


ENDING = {"deletionTimestamp": "2026-11-21T11:50:30Z"}
WEB = pod("web-5d-x", "ReplicaSet", claim="files", **ENDING)
DATABASE = pod("db-0", claim="files", **ENDING)
MANAGER = pod("instance-manager-1", "InstanceManager", managedFields=[{"fieldsV1": {"f:spec": {"f:nodeName": {}}}}])


def held_by(machine, item, mode, is_attached):
    volumes = [volume("pv-1", "files", csi={"driver": "nas"}, accessModes=[mode])]
    return read(machine, pods=[item], persistentvolumes=volumes, volumeattachments=[attachment("pv-1")] * is_attached)


@pytest.mark.parametrize(
    ("item", "mode", "is_attached"),
    [
        (WEB, "ReadWriteMany", False),
        (WEB, "ReadWriteMany", True),  # Longhorn
        (WEB, "ReadOnlyMany", True),
        (WEB, "ReadWriteOnce", False),  # the driver of NFS
        (pod("web-5d-x", "ReplicaSet", volumes=[{"name": "a", "nfs": {"path": "/a"}}], **ENDING), "", False),
        (MANAGER, "", False),
        (with_spec(DATABASE, nodeSelector={"kubernetes.io/hostname": "w1"}), "ReadWriteOnce", True),
        (with_spec(DATABASE, affinity=affinity(("In", "w1"))), "ReadWriteOnce", True),
    ],
)
def test_a_pod_that_holds_no_successor_back_is_not_stranded_but_stays_a_writer(machine, item, mode, is_attached):
    facts = held_by(machine, item, mode, is_attached)
    assert decided(off_on_purpose(facts)) == ((), (), ())
    assert decided(silent(facts)) == ((), (), ())
    assert refusal_of(silent(facts, *GONE)).consent == WORD


@pytest.mark.parametrize(
    ("item", "mode", "is_attached"),
    [
        (WEB, "ReadWriteOnce", True),
        (WEB, "ReadWriteOncePod", False),
        (pod("web-5d-x", "ReplicaSet", volumes=[{"name": "a", "iscsi": {"lun": 1}}], **ENDING), "", False),
        (pod("web-5d-x", "ReplicaSet", claim="files"), "ReadWriteMany", False),  # Kubernetes has not evicted it
        (DATABASE, "ReadWriteMany", False),
        (with_spec(DATABASE, affinity=affinity(("In", "w1", "m2"))), "ReadWriteOnce", True),
        (with_spec(DATABASE, affinity=affinity(("In", "w1"), ("NotIn", "w9"))), "ReadWriteOnce", True),
    ],
)
def test_a_pod_whose_successor_waits_is_stranded_also_on_a_node_that_is_off_on_purpose(
    machine, item, mode, is_attached
):
    (finding,), _, _ = decided(off_on_purpose(held_by(machine, item, mode, is_attached)))
    assert (finding.code, finding.severity) == ("node.pods_stranded", "critical")


def test_the_question_does_not_promise_to_move_a_pinned_pod(machine):
    refusal = refusal_of(silent(read(machine, pods=[pod("db-0", claim="data-db-0"), MANAGER])))
    assert "delete shop/instance-manager-1: the next one can only run on w1" in refusal.diff


@pytest.mark.parametrize(
    ("terms", "is_pinned"),
    [
        ([("In", "w1", "label-of-w2")], False),  # the label of a node need not be its name
        ([("In", "w1"), ("In", "label-of-w2")], False),
        ([("In", "w1"), ("In", "w1")], True),
    ],
)
def test_a_pod_is_only_pinned_if_each_term_allows_no_other_node(machine, terms, is_pinned):
    item = with_spec(DATABASE, affinity=affinity(*terms))
    assert [held.is_pinned for held in held_by(machine, item, "ReadWriteOnce", True).pods] == [is_pinned]


def test_an_attached_disk_that_many_may_only_read_is_not_shared_with_its_writer(machine):
    disk = volume("pv-1", "files", csi={"driver": "disks"}, accessModes=["ReadWriteOnce", "ReadOnlyMany"])
    facts = read(machine, pods=[WEB], persistentvolumes=[disk], volumeattachments=[attachment("pv-1")])
    assert [held.shares_storage for held in facts.pods] == [False]
