"""The cluster at the end, asked without the product: is it whole, does it work, is everything still there?

What takes its time is begun first and looked at last.
"""

from __future__ import annotations

import base64
import json
import time
from datetime import datetime
from fnmatch import fnmatchcase

import pytest

from scenarios.nodes import ask, node_address
from scenarios.runs import lab
from scenarios.story import Story

pytestmark = pytest.mark.only.with_args(lambda story: story.ends != "refused")
_ADMIN = "kubectl --kubeconfig $ADMIN --request-timeout=15s"
_SERVED = "echo | openssl s_client -connect {address} 2>/dev/null | openssl x509 -noout -fingerprint -sha256"
_ON_DISK = "openssl x509 -noout -fingerprint -sha256 -in {path}"
# A controller of its own makes each of these: account, CA, replica set, pod, endpoints; in the end all of it goes.
_WAIT = "for i in $(seq 90); do {} && exit 0; sleep 1; done; exit 1"
_WORK = "\n".join(
    (
        f"{_ADMIN} create namespace after",
        _WAIT.format("KUBECTL get serviceaccount default"),
        "KUBECTL create deployment web --image registry.k8s.io/kuberevive/web:1",
        "KUBECTL expose deployment web --port 80",
        "KUBECTL scale deployment web --replicas 2",
        _WAIT.format('[ "$(KUBECTL get deployment web -o jsonpath={.status.availableReplicas})" = 2 ]'),
        _WAIT.format(
            "[ $(KUBECTL get endpoints web -o jsonpath={.subsets[*].addresses[*].ip} 2>/dev/null | wc -w) = 2 ]"
        ),
        f"{_ADMIN} delete namespace after --wait=false",
    )
)
_GONE = _WAIT.format(f'said=$({_ADMIN} get namespace after --ignore-not-found -o name) && [ -z "$said" ]')
_ETCD = """
curl=$(command -v curl) || curl=/usr/bin/curl.off
ask() { $curl -s -m 10 --cacert $ETCD_CA --cert $ETCD_CERT --key $ETCD_KEY -d "$2" "https://$at:2379/v3/$1"; }
"""


def _masters(story: Story) -> list[str]:
    return [name for name in story.masters if name in story.on]


def _members(story: Story) -> list[str]:
    return [name for name in story.members if name in story.on]


def _nodes(story: Story) -> list[str]:
    return [name for name in story.nodes if name in story.on]


def _etcd(story: Story, name: str, question: str) -> str:
    """kubeasz has no TLS at the loopback address."""
    at = node_address(story, name) if story.layout == "kubeasz" else "127.0.0.1"
    return ask(story, name, f"at={at}{_ETCD} ask {question}")


@pytest.fixture(scope="module", autouse=True)
def leases(story: Story) -> dict[str, float]:
    """When each was renewed, as the first test begins."""
    return _leases(story)


def _leases(story: Story) -> dict[str, float]:
    master = _masters(story)[0]
    items = json.loads(ask(story, master, f"{_ADMIN} get leases -A -o json"))["items"]
    return {
        f"{item['metadata']['namespace']}/{item['metadata']['name']}": datetime.fromisoformat(
            item["spec"]["renewTime"].replace("Z", "+00:00")
        ).timestamp()
        for item in items
        if item["spec"].get("renewTime")
    }


def test_every_apiserver_is_ready_at_its_own_address(story: Story) -> None:
    for name in _masters(story):
        url = f"https://{node_address(story, name)}:6443"
        assert ask(story, name, f"{_ADMIN} --server {url} get --raw /readyz").strip() == "ok", name


def test_canary_through_every_apiserver(story: Story) -> None:
    server = {name: f"--server https://{node_address(story, name)}:6443 -n default" for name in _masters(story)}
    parts = {f"after-{name}": f"{name}-{story.name}" for name in server}
    for name, at in server.items():
        ask(story, name, f"{_ADMIN} {at} create secret generic after-{name} --from-literal=word={name}-{story.name}")
    for name, at in server.items():
        output = json.loads(ask(story, name, f"{_ADMIN} {at} get secrets -o json"))["items"]
        read = {each["metadata"]["name"]: base64.b64decode(each["data"].get("word", "")).decode() for each in output}
        assert {key: read.get(key) for key in parts} == parts, name
    ask(story, _masters(story)[0], f"{_ADMIN} -n default delete secret {' '.join(parts)}")


def _takes_pods(story: Story) -> bool:
    """Return whether the worker can run pods.

    After a full disk, kubelet rejects pods for five minutes, and the lab has no registry to restore images from.
    """
    without_images = ("host.disk_full", "host.inodes_exhausted", "runtime.copy_unfinished")
    return "w1" in story.on and not {(code, "w1") for code in without_images} & story.finds


@pytest.mark.only.with_args(_takes_pods)
def test_controllers_do_their_work(story: Story) -> None:
    master = _masters(story)[0]
    for line in _WORK.strip().splitlines():
        ask(story, master, line.replace("KUBECTL", f"{_ADMIN} -n after"))


def test_every_node_is_ready(story: Story) -> None:
    columns = '{range .items[*]}{.metadata.name}={.status.conditions[?(@.type=="Ready")].status} {end}'
    output = ask(story, _masters(story)[0], f"{_ADMIN} get nodes -o jsonpath='{columns}'").split()
    assert {f"{name}=True" for name in _nodes(story)} <= set(output)
    assert len(output) == len(story.nodes) - len([name for name in story.allow if name.startswith("node.gone=")])


def test_etcd_has_its_voters(story: Story) -> None:
    voters = [name for name in story.members if f"host.gone={name}" not in story.allow]
    called = dict.fromkeys(("kubespray", "kubekey"), lambda name: f"etcd{name[1]}")
    called["kubeasz"] = lambda name: f"etcd-{node_address(story, name)}"
    for name in _members(story):
        members = json.loads(_etcd(story, name, "cluster/member/list '{}'"))["members"]
        assert sorted(m.get("name", "") for m in members) == list(map(called.get(story.layout, str), voters)), name
        assert not [m for m in members if m.get("isLearner")]
        # A linearizable read, which only a member with a quorum answers.
        assert "header" in _etcd(story, name, """kv/range '{"key":"AA==","range_end":"AA==","limit":"1"}'""")


def test_one_etcd_cluster_with_one_history(story: Story) -> None:
    clusters, revisions = set(), []
    for name in _members(story):
        header = json.loads(_etcd(story, name, "maintenance/status '{}'"))["header"]
        clusters.add(header["cluster_id"])
        revisions.append(int(header["revision"]))
    assert len(clusters) == 1
    assert max(revisions) - min(revisions) < 500


def test_the_certificates_served_are_those_on_disk(story: Story) -> None:
    for names, port, path in ((_masters(story), 6443, "$API_CERT"), (_members(story), 2379, "$ETCD_CERT")):
        for name in names:
            served = ask(story, name, _SERVED.format(address=f"{node_address(story, name)}:{port}"))
            assert served == ask(story, name, _ON_DISK.format(path=path)), (name, port)


@pytest.mark.only.with_args(lambda story: not story.fails and "pki.cert_near_expiry" not in story.refuses)
def test_no_certificate_is_near_its_end(story: Story) -> None:
    script = (
        "for f in /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt "
        "/var/lib/kubelet/pki/kubelet-client-current.pem"
        " $API_CERT $ETCD_CERT /etc/etcd/pki/*.crt; do"
        " [ ! -e $f ] || openssl x509 -noout -checkend 2592000 -in $f >/dev/null || echo $f; done"
    )
    for name in story.on:
        assert ask(story, name, script) == "", name


def test_no_worker_has_more_than_its_own_credential(story: Story) -> None:
    pem = "{ cat $KUBELET_LOGIN; sed -n 's/.*client-certificate-data: //p' $KUBELET_LOGIN | base64 -d; }"
    for name in _nodes(story):
        subject = ask(story, name, f"{pem} | openssl x509 -noout -subject -nameopt RFC2253")
        assert f"CN=system:node:{name}" in subject, subject
        assert "O=system:nodes" in subject, subject


@pytest.mark.only.with_args(lambda story: "m1" in story.on)
def test_roots_own_kubectl_works(story: Story) -> None:
    assert ask(story, "m1", "kubectl --request-timeout=15s get nodes -o name").split() == [
        f"node/{name}" for name in story.nodes if f"node.gone={name}" not in story.allow
    ]


@pytest.mark.only.with_args(lambda story: "etcd.start_empty" not in story.allow)
def test_every_object_is_still_there_and_the_same(story: Story) -> None:
    before = json.loads((story.out / "data.json").read_text(encoding="utf-8"))
    after = json.loads(lab("snapshot-data", "--name", story.lab))
    assert len(before) >= 8
    for key in (key for key in before if any(fnmatchcase(key, pattern) for pattern in story.changes)):
        assert after[key]["sha256"] != before[key]["sha256"], key
        before[key]["sha256"] = after[key]["sha256"]
    assert {key: after.get(key) for key in before} == before


def test_no_canary_pod_is_left(story: Story) -> None:
    left = f'said=$({_ADMIN} -n kube-system get pods -l app=kuberevive-canary -o name) && [ -z "$said" ]'
    ask(story, _masters(story)[0], _WAIT.format(left))


def test_backups_are_roots_alone(story: Story) -> None:
    script = "[ ! -e /var/lib/kuberevive ] || find /var/lib/kuberevive -maxdepth 1 -perm /077"
    assert {name: ask(story, name, script) for name in story.on} == dict.fromkeys(story.on, "")


def test_every_lease_moves(story: Story, leases: dict[str, float]) -> None:
    wanted = {f"kube-node-lease/{name}" for name in _nodes(story)}
    wanted |= {"kube-system/kube-controller-manager", "kube-system/kube-scheduler"}
    deadline = time.monotonic() + 45
    while True:
        now = _leases(story)
        still = {name for name in wanted if now.get(name, 0) <= leases.get(name, 0)}
        if not still or time.monotonic() > deadline:
            break
        time.sleep(2)
    assert still == set()


@pytest.mark.only.with_args(_takes_pods)
def test_what_was_deleted_is_gone(story: Story) -> None:
    ask(story, _masters(story)[0], _GONE)
