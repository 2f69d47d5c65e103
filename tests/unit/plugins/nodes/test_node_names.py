"""What is signed, refused and found when two hosts claim the same node name."""

from __future__ import annotations

import datetime as dt
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.parsed import parsed_controllers, parsed_etcd, parsed_kubelet, parsed_pki
from builders.plans import tried
from builders.sh_files import sh_file

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.node_names import (
    name_to_sign,
    owns_address,
    taken,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import (
    ControllersFacts,
    Lease,
    NodeObject,
    parse,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.earlier_node_names import older_names
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Checkpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import Cert
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pki.certificate_rows import own_name_problem
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Planned, Refuse, load
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

NOW = dt.datetime(2026, 11, 30, 20, 0, tzinfo=dt.timezone.utc)
PKI = "/var/lib/kubelet/pki"
CURRENT = f"{PKI}/kubelet-client-current.pem"
ADDRESS = {"m1": "10.77.0.11", "m2": "10.77.0.12", "w1": "10.77.0.21"}
load()


def client(name: str, **changes: Any) -> Cert:
    ends = NOW + dt.timedelta(days=200)
    bare = Cert(CURRENT, CURRENT, "pair", "ok", CURRENT, "ok", common_name=f"system:node:{name}", not_after=ends)
    return replace(bare, not_before=NOW - dt.timedelta(days=60), sha256="ab", signed_by="ca", **changes)


def node(inventory: str, name: str = "", cert: bool = True, **changes: Any) -> Node:
    """A host that calls itself name. cert: with a certificate for it."""
    name = name or inventory
    sources = (f"client certificate={name}", f"hostname={name}") if cert else (f"hostname={name}",)
    kubelet = parsed_kubelet(
        node_name=name,
        hostname=name,
        name_sources=sources,
        running=True,
        healthz="ok",
        load="loaded",
        ca=Cert("ca", "/etc/kubernetes/pki/ca.crt", "ca", "ok"),
        ca_public=("ca-half",),
        kubeconfig_cert=CURRENT,
        client=client(name) if cert else Cert(CURRENT, CURRENT, "pair", "empty"),
        addresses=(("eth0", ADDRESS.get(inventory, "10.77.0.99")),),
    )
    master = inventory.startswith("m")
    ca = Cert("ca", "/etc/kubernetes/pki/ca.crt", "ca", "ok", key_state="ok", public_sha256="ca-half")
    return Node(
        inventory,
        ("masters" if master else "workers",),
        clock_skew=0.0,
        kubelet=replace(kubelet, **changes),
        pki=parsed_pki(certs=(ca,)) if master else None,
    )


def node_objects(*objects: NodeObject, stale: tuple[str, ...] = ()) -> ControllersFacts:
    ages = {o.name: 5000 if o.name in stale else 5 for o in objects}
    leases = tuple(Lease("kube-node-lease", n, n, NOW - dt.timedelta(seconds=a)) for n, a in ages.items())
    return parsed_controllers(api_answers=True, nodes=objects, leases=leases, now=int(NOW.timestamp()))


def objects(*names: str) -> tuple[NodeObject, ...]:
    return tuple(NodeObject(n, "True", addresses=(ADDRESS[n],)) for n in names)


def cluster(*nodes: Node, output: ControllersFacts | None = None) -> Cluster:
    first = replace(nodes[0], controllers=output)
    return Cluster((first, *nodes[1:]), NOW)


def found(given: Cluster) -> dict[tuple[str, str], Finding]:
    findings, _ = diagnose(given, ("kubelet", "controllers"))
    return {(f.code, f.host): f for f in findings if f.code in ("kubelet.node_name_taken", "node.missing")}


def signed(given: Cluster, host: str) -> Planned | Refuse:
    return tried(KINDS["kubelet_credential"].plan, given.node(host), given)


ALL = objects("m1", "m2", "w1")
CLONE = node("w1", "m1", cert=False)


@pytest.mark.parametrize("output", [node_objects(*ALL), None], ids=["API answers", "API silent"])
def test_a_clone_gets_no_certificate_for_another_hosts_name(output: ControllersFacts | None) -> None:
    given = cluster(node("m1"), node("m2"), CLONE, output=output)
    decided = signed(given, "w1")
    assert isinstance(decided, Refuse)
    assert "w1 uses the node name m1, and m1 is the node of inventory host m1" in decided.reason
    config = tried(KINDS["kubelet_kubeconfig"].plan, given.node("w1"), given)
    assert isinstance(config, Refuse)
    assert found(given)["kubelet.node_name_taken", "w1"].severity == "critical"
    assert ("kubelet.node_name_taken", "m1") not in found(given)


@pytest.mark.parametrize(
    ("machine", "code"),
    [
        ("boot-1 pid:[1] 0a1b", "host.named_twice"),
        ("boot-2 pid:[1] 0a1b", "kubelet.node_name_taken"),  # a clone, by its own kernel
        ("boot-1 pid:[2] 0a1b", "kubelet.node_name_taken"),  # and as a container beside it
        ("", "kubelet.node_name_taken"),
    ],
)
def test_one_machine_under_two_names_is_no_clone(machine: str, code: str) -> None:
    healthy = captured("current", "healthy")
    seen = healthy.node("m1")
    assert seen.host
    assert seen.kubelet
    m1 = replace(seen, host=replace(seen.host, machine="boot-1 pid:[1] 0a1b"))
    unhealthy = replace(seen.kubelet, config_kind_ok=False)
    other = replace(m1, name="old", groups=("workers",), host=replace(seen.host, machine=machine), kubelet=unhealthy)
    given = replace(healthy, nodes=(m1, *healthy.nodes[1:], other))
    findings = diagnose(given, ("host", "kubelet"))[0]
    assert [f.id for f in findings if "name" in f.code] == [f"{code}@old"]
    steps, refusals = plan(given, findings)
    assert steps == ()
    same = "no node is changed: m1 and old are the same machine"
    assert {same in r.reason for r in refusals} == {code == "host.named_twice"}


def test_a_host_outside_the_limit_keeps_its_name() -> None:
    """If the name counted as free, a clone of the host would get a certificate whenever no API server answers."""
    given = Cluster((node("m1"), node("w1", "w2", cert=False)), NOW, unseen=(Node("w2", ("workers",)),))
    assert "w2 is the node of inventory host w2" in taken(given.node("w1"), "w2", given)
    decided = signed(given, "w1")
    assert isinstance(decided, Refuse)
    assert "w2 has this name in the inventory" in decided.reason


def test_the_node_that_was_lost_by_it_is_counted() -> None:
    given = cluster(node("m1"), node("m2"), CLONE, output=node_objects(*ALL, stale=("w1",)))
    missing = found(given)["node.missing", "w1"]
    assert missing.severity == "critical"
    assert missing.cause == "kubelet.node_name_taken@w1"
    assert "node w1 is missing" in missing.summary


def test_the_rightful_holder_is_signed_beside_a_clone() -> None:
    broken = replace(node("m1", cert=False).kubelet or parsed_kubelet())
    m1 = replace(node("m1"), kubelet=broken, etcd=parsed_etcd(present=False))
    given = cluster(m1, node("m2"), CLONE, output=node_objects(*ALL))
    decided = signed(given, "m1")
    assert isinstance(decided, Planned), decided


def test_a_whole_clone_with_certificate_is_found_and_not_started() -> None:
    whole = node("w1", "m1")
    given = cluster(node("m1"), node("m2"), whole, output=node_objects(*ALL))
    assert ("kubelet.node_name_taken", "w1") in found(given)
    assert ("kubelet.node_name_taken", "m1") not in found(given)
    started = tried(KINDS["kubelet_start"].plan, given.node("w1"), given)
    assert isinstance(started, Refuse)
    assert "the kubelet would register as m1" in started.reason
    broken = replace(whole.kubelet or parsed_kubelet(), checkpoints=(Checkpoint("/var/lib/kubelet/x", "nul"),))
    given = cluster(node("m1"), node("m2"), replace(whole, kubelet=broken), output=node_objects(*ALL))
    moved = tried(KINDS["kubelet_checkpoint"].plan, given.node("w1"), given)  # this would stop it
    assert isinstance(moved, Refuse)
    assert "could not start again after this repair: the kubelet would register as m1" in moved.reason


def test_where_the_inventory_has_other_names_address_and_signature_tell_whose_it_is() -> None:
    a, b = node("master-a", "node1"), node("worker-b", "node1", cert=False)
    assert taken(a, "node1", cluster(a, b)) == ""
    assert taken(b, "node1", cluster(a, b)) != ""
    bare = replace(a, kubelet=replace(a.kubelet or parsed_kubelet(), client=None))
    assert taken(bare, "node1", cluster(bare, b)) != ""  # cannot be determined: neither is signed
    assert taken(b, "node1", cluster(bare, b)) != ""


def test_a_host_that_cannot_be_reached_keeps_its_name() -> None:
    gone = Node("m1", ("masters",), reachable=False, why="off")
    given = Cluster((node("m2"), gone, CLONE), NOW)
    assert "inventory host m1" in name_to_sign(CLONE, given)[1]


@pytest.mark.parametrize(
    ("changed", "phrase"),
    [
        ({"older_names": (f"{PKI}/kubelet.crt=w1",)}, "kubelet.crt=w1"),
        ({}, "there is no Node object with that name"),
    ],
    ids=["previous serving certificate", "no such node"],
)
def test_a_name_that_nobody_holds_needs_a_witness_too(changed: dict[str, Any], phrase: str) -> None:
    stray = node("worker-c", "template", cert=False, **changed)
    given = cluster(node("m1"), node("m2"), stray, output=node_objects(*objects("m1", "m2")))
    assert phrase in name_to_sign(stray, given)[1]


def test_a_node_object_elsewhere_holds_its_name() -> None:
    stray = node("worker-c", "w1", cert=False)
    given = cluster(node("m1"), node("m2"), stray, output=node_objects(*ALL))
    assert "the Node object w1 is at 10.77.0.21, which is not this node" in name_to_sign(stray, given)[1]


def test_the_node_object_at_its_own_address_says_what_it_is() -> None:
    renamed = node("w1", "fresh", cert=False)
    given = cluster(node("m1"), node("m2"), renamed, output=node_objects(*ALL, stale=("w1",)))
    assert "the Node object with its address is w1" in name_to_sign(renamed, given)[1]
    assert found(given)["node.missing", "w1"].severity == "critical"


def test_an_etcd_member_elsewhere_holds_its_name() -> None:
    stray = node("worker-c", "m3", cert=False, older_names=("/etc/kubernetes/kubelet.conf=m3",))
    member = Member("a1", "m3", ("https://10.77.0.13:2380",), (), False)
    m1 = replace(node("m1"), etcd=parsed_etcd(members=(member,)))
    assert "etcd member at 10.77.0.13" in name_to_sign(stray, Cluster((m1, stray), NOW))[1]
    by_name = replace(member, peer_urls=("https://m3.lab:2380",))
    named = replace(m1, etcd=parsed_etcd(members=(by_name,)))
    assert name_to_sign(stray, Cluster((named, stray), NOW)) == ("m3", "")
    itself = replace(stray, etcd=parsed_etcd(name="m3"))  # it is reached by an address that is not on it
    assert name_to_sign(itself, Cluster((m1, itself), NOW)) == ("m3", "")


@pytest.mark.parametrize("output", [node_objects(*ALL), None], ids=["API answers", "API silent"])
def test_a_node_by_the_inventorys_name_is_signed_as_before(output: ControllersFacts | None) -> None:
    w1 = node("w1", cert=False)
    assert name_to_sign(w1, cluster(node("m1"), node("m2"), w1, output=output)) == ("w1", "")
    moved = replace(w1, kubelet=replace(w1.kubelet or parsed_kubelet(), addresses=(("eth0", "10.1.1.1"),)))
    gone = node_objects(*ALL, stale=("w1",)) if output is not None else None
    assert name_to_sign(moved, cluster(node("m1"), node("m2"), moved, output=gone)) == ("w1", "")
    if output is not None:  # a clone, or a copy that was restored: the node itself renews its lease elsewhere
        assert (
            "a running node with that name is at" in name_to_sign(moved, cluster(node("m1"), moved, output=output))[1]
        )


UNREAD = ({"addresses": ()}, {"addresses_cut": True})


def outcomes(given: Cluster) -> dict[tuple[str, str], str]:
    return {(o.code, o.host): o.state for o in diagnose(given, ("kubelet", "controllers"))[1]}


def test_an_address_is_a_nodes_or_not_or_it_is_unknown() -> None:
    w1 = node("w1", addresses=(("eth0", "10.77.0.21"), ("eth0", "fd00::21")))
    assert owns_address(w1, "10.77.0.21") is True
    assert owns_address(w1, "10.77.0.22", "FD00:0::0021") is True
    assert owns_address(w1, "10.77.0.22") is False
    cut = node("w1", addresses_cut=True)
    assert (owns_address(cut, "10.77.0.21"), owns_address(cut, "10.77.0.22")) == (True, None)
    assert owns_address(node("w1", addresses=()), "10.77.0.21") is None
    assert owns_address(Node("w1", ("workers",)), "10.77.0.21") is None


def test_a_virtual_ip_that_is_here_now_does_not_tell_who_its_holder_is() -> None:
    vip = "10.77.0.100"
    both = (("eth0", "10.77.0.12"), ("eth0", vip))
    m2 = node("worker-c", "m1", addresses=both, floating=(vip,))
    assert (owns_address(m2, vip), owns_address(m2, "10.77.0.12", vip), owns_address(m2, "10.77.0.13")) == (
        None,
        True,
        False,
    )
    # A Node object that was made while its kubelet saw the virtual IP first.
    given = cluster(node("m2"), m2, output=node_objects(NodeObject("m1", "True", addresses=(vip,)), *objects("m2")))
    assert f"{vip} on worker-c looks like a virtual IP" in name_to_sign(m2, given)[1]


@pytest.mark.parametrize("unread", UNREAD, ids=["not read", "cut"])
def test_a_name_is_not_signed_where_its_nodes_address_could_not_be_compared(unread: dict[str, Any]) -> None:
    stray = node("worker-c", "w1", **unread)
    given = cluster(node("m1"), node("m2"), stray, output=node_objects(*ALL))
    assert "it is unknown whether that is this node" in name_to_sign(stray, given)[1]
    assert isinstance(signed(given, "worker-c"), Refuse)
    here = node("worker-c", "w1", **{"addresses": (("eth0", "10.77.0.21"),), **unread})
    given = cluster(node("m1"), node("m2"), here, output=node_objects(*ALL))
    assert name_to_sign(here, given)[0] == ("w1" if "addresses_cut" in unread else "")
    silent = cluster(node("m1"), node("m2"), node("worker-c", "w1"), output=node_objects(NodeObject("w1", "True")))
    assert "has no address to compare" in name_to_sign(silent.node("worker-c"), silent)[1]


@pytest.mark.parametrize("unread", UNREAD, ids=["not read", "cut"])
def test_a_node_that_may_be_this_host_is_neither_missing_nor_there(unread: dict[str, Any]) -> None:
    stray = node("worker-c", "fresh", cert=False, **unread)
    given = cluster(node("m1"), node("m2"), stray, output=node_objects(*ALL))
    assert outcomes(given)["node.missing", "worker-c"] == "could_not_tell"
    assert ("node.missing", "worker-c") not in found(given)
    renamed = node("w1", "fresh", **unread)
    both = node_objects(*ALL, NodeObject("fresh", "True", addresses=("10.77.0.77",)), stale=("w1",))
    assert outcomes(cluster(node("m1"), node("m2"), renamed, output=both))["node.missing", "w1"] == "could_not_tell"


@pytest.mark.parametrize("unread", UNREAD, ids=["not read", "cut"])
def test_whether_an_etcd_member_is_this_host_may_be_unknown(unread: dict[str, Any]) -> None:
    stray = node("worker-c", "m3", cert=False, older_names=("/etc/kubernetes/kubelet.conf=m3",), **unread)
    member = Member("a1", "m3", ("https://10.77.0.13:2380",), (), False)
    given = Cluster((replace(node("m1"), etcd=parsed_etcd(members=(member,))), stray), NOW)
    assert "it is unknown whether it is the etcd member m3 at 10.77.0.13" in name_to_sign(stray, given)[1]
    assert outcomes(given)["kubelet.node_name_taken", "worker-c"] == "could_not_tell"
    assert "it is unknown whether" in own_name_problem(stray, given)
    assert isinstance(tried(KINDS["kubelet_start"].plan, stray, given), Refuse)


def test_unusual_and_healthy_names_are_no_finding() -> None:
    # Inventory aliases, swapped; hostnames of an image, overridden; names of a cloud.
    swapped = cluster(node("node2", "node1"), node("node1", "node2"))
    assert found(swapped) == {}
    cloud = ("client certificate=ip-10-0-0-1.internal", "hostname=localhost")
    other = ("client certificate=ip-10-0-0-2.internal", "hostname=localhost")
    a = node("a", "ip-10-0-0-1.internal", name_sources=cloud)
    b = node("b", "ip-10-0-0-2.internal", name_sources=other)
    assert found(cluster(a, b)) == {}
    # An old Node object at an address that was given to a new node, which lives.
    reused = node_objects(NodeObject("old", "Unknown", addresses=("10.77.0.21",)), *ALL, stale=("old",))
    assert found(cluster(node("m1"), node("m2"), node("w1"), output=reused)) == {}


def test_a_certificate_of_a_master_is_not_made_for_a_name_of_another() -> None:
    given = cluster(node("m1"), node("m2", "m1", cert=False))
    assert "m1 is the node of inventory host m1" in own_name_problem(given.node("m2"), given)
    assert own_name_problem(given.node("m1"), given) == ""


@pytest.mark.needs("openssl")
def test_files_of_before_tell_names(tmp_path: Path) -> None:
    config = FileFact("/etc/kubernetes/kubelet.conf", "ok", content="users:\n- name: system:node:w1\n  user: {}\n")
    assert older_names((), PKI, (client("w2"),), config) == (f"{CURRENT}=w2", "/etc/kubernetes/kubelet.conf=w1")
    made = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=w1@1700000000", "-keyout", "/dev/null"]
    pem = subprocess.run(["openssl", *made], capture_output=True, text=True, check=True, cwd=tmp_path).stdout
    own = FileFact(f"{PKI}/kubelet.crt", "ok", content=pem)
    assert older_names((own,), PKI, (), FileFact("x", "missing")) == (f"{PKI}/kubelet.crt=w1",)


def test_the_addresses_of_node_objects_come_with_them(shell: list[str]) -> None:
    rows = (
        '{"cells":["m1","Ready","control-plane","5d","v1.36.3","10.77.0.11","\\u003cnone\\u003e","Debian",'
        '"6.1"],"object":null}\n'
        '{"cells":["w1","Ready","\\u003cnone\\u003e","5d","v1.36.3","fd00::1","192.0.2.7","D"],"x":1}\n'
        '{"cells":["old","Ready","\\u003cnone\\u003e","5d","v1.36.3","\\u003cnone\\u003e","\\u003cnone\\u003e"]}\n'
        "@code=200\n"
    )
    argv = [*shell, "-c", f"{sh_file('rows.sh').read_text()}\nkr_rows node"]
    text = subprocess.run(argv, input=rows, capture_output=True, text=True, check=True).stdout
    section = Section("controllers", "ok", values={"api": "asked"})
    section.outputs = {"leases": Output(0, "@code=200\n"), "nodes": Output(0, text)}
    read = {n.name: n.addresses for n in parse(section).nodes}
    assert read == {"m1": ("10.77.0.11",), "w1": ("fd00::1", "192.0.2.7"), "old": ()}


@pytest.mark.parametrize(
    ("readyz", "etcd", "signed"),
    [
        (403, {"linearizable": False}, "w1"),
        (401, {"linearizable": None, "listening": False}, "w1"),
        (403, {"linearizable": True}, ""),
        (403, {"linearizable": None}, ""),
        (200, {"linearizable": False}, ""),
    ],
)
def test_no_list_of_nodes_is_awaited_from_an_api_server_without_etcd(readyz, etcd, signed) -> None:
    seen = captured("current", "healthy")
    for name in (each.name for each in seen.masters):
        seen = changed(changed(seen, name, "etcd", **etcd), name, "apiserver", readyz=readyz)
        seen = changed(seen, name, "controllers", api_answers=False, unread={"nodes": "timed out"})
    seen = changed(seen, "m2", "etcd", linearizable=None, listening=True, status=None)
    name, why = name_to_sign(seen.node("w1"), seen)
    assert (name, "could not be listed" in why) == (signed, not signed)
