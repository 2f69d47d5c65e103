"""Pods are listed before the question and replaced one by one. Storage drivers and pods with local data stay."""

from __future__ import annotations

from dataclasses import replace
from urllib.parse import urlencode

import pytest
from ansible.errors import AnsibleError
from builders.captured import captured
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.precheck import obstacles, with_obstacles
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.unfinished import with_mark
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.addons import (
    addon_finish_apply as addon_finish,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.addons import (
    addon_follow_apply as addon_follow,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.addons import (
    proxy_server_apply as proxy_server,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.api_access import admin_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pods import network_pod_apply as network_pod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.replace_pods import pod_replacement
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

HEALTHY = captured("current", "healthy")
ADMIN = admin_args(HEALTHY.node("m1"))
CONSENT, MARK, LATER = "addon.replace_pods", "/run1/unfinished-pods-keys-100", "1970-01-02T00:00:00Z"


def pod(name, kind="ReplicaSet", namespace="kube-system", **more):
    row = {"namespace": namespace, "name": name, "uid": name, "kind": kind, "owner": name.partition("-")[0]}
    return row | {"account": "own", "node": "w1", "ready": "True", "started": "1970-01-01T00:00:01Z"} | more


def agent(name, namespace="net", **more):
    return pod(name, "DaemonSet", namespace, host_network=1, **more)


PROXY, DNS = agent("proxy", "kube-system", app="kube-proxy"), pod("dns", app="kube-dns")
CALICO = agent("calico", path=["/lib/modules", "/etc/cni/net.d"], propagation="Bidirectional")
CILIUM = agent("cilium", path="/etc/cni/net.d", volume="emptyDir")
DB = [pod(f"db-{n}", "StatefulSet", "shop", volume="persistentVolumeClaim") for n in range(2)]


class Api(Work):
    """A cluster in which an evicted pod's successor is ready at the second listing, unless the pod "breaks"."""

    def __init__(self, *pods):
        super().__init__(self.answer)
        self.pods, self.evicted, self.unmarked, self.starting = [dict(each) for each in pods], [], [], []

    def say(self, layer, text):
        pass

    def answer(self, script, args, host):
        self.unmarked += args.get("finished", ())
        if script != "pod_replace":
            return f"@value mark {MARK}\n@done"
        return self.listed(args) if args["do"] == "list" else self.evict(args["uid"])

    def listed(self, args):
        rows = ["node name=w1&ready=True", "node name=off&ready=Unknown", "node name=shut&ready=True&cordoned=1"]
        near = (each for each in self.pods if all(args[key] in ("", each[key]) for key in ("namespace", "node")))
        rows += [f"pod {urlencode(each, doseq=True)}" for each in near]
        if self.starting:
            new = self.starting.pop()
            new["ready"] = str("breaks" not in new)
        return "\n".join([*rows, "@done"])

    def evict(self, uid):
        (old,) = (each for each in self.pods if each["uid"] == uid)
        if "guarded" in old:
            return "@value code 429\n@value answer it would violate the pod's disruption budget\n@done"
        assert not self.starting, "the previous pod is not ready yet"
        self.evicted.append(uid)
        old.update(uid=f"new {uid}", ready="False", started=LATER)
        self.starting = [old, {}]
        return f"@value code {old.get('code', 201)}\n@done"


@pytest.fixture(autouse=True)
def three_attempts(monkeypatch):
    monkeypatch.setattr(pod_replacement, "wait", lambda seconds, attempt: attempt() and attempt() and attempt())


def marked(mark, allow):
    nodes = tuple(with_mark(node, mark) if node.name == "m1" else node for node in HEALTHY.nodes)
    return replace(HEALTHY, nodes=nodes, allow=frozenset(allow.split()))


def follow(api, mark="keys-new", allow=f"pki.new_keys {CONSENT}"):
    (step,) = diagnosed(marked(mark, allow)).steps
    return "\n".join(line for part in addon_follow.apply(api, step) for line in part.lines)


def question(api):
    cluster = marked("pods-keys-100", "pki.new_keys addon.repair_unfinished")
    diagnosis = diagnosed(cluster)
    assert diagnosis.steps == ()
    (refusal,) = with_obstacles(diagnosis, obstacles(api, diagnosis, cluster)).refusals
    return refusal


@pytest.mark.parametrize(
    ("mark", "allow", "evicted", "is_finished"),
    [
        ("moved-10.9.9.1-10.9.9.2", "host.addresses_move", "proxy", True),
        ("ca-renewed", "pki.ca_renew_same_key", "proxy dns", False),
        ("keys-new", "pki.new_keys", "proxy dns", False),
        ("keys-new", "addon.repair_unfinished", "proxy dns", False),
        ("keys-old", f"pki.old_keys {CONSENT}", "proxy dns exporter", True),
        ("keys-new", f"pki.new_keys {CONSENT}", "proxy dns exporter db-0 db-1", True),
    ],
)
def test_a_consent_without_a_list_only_covers_the_addons_that_it_names(mark, allow, evicted, is_finished):
    api = Api(*DB, agent("exporter"), DNS, PROXY, pod("etcd", "Node"), pod("web", account="default"))
    follow(api, mark, allow)
    assert (api.evicted, MARK in api.unmarked) == (evicted.split(), is_finished)
    assert (("address_search", "m1") in api.asked) == mark.startswith("moved")


def test_the_question_lists_the_pods_and_no_later_pod_is_replaced():
    api = Api(*DB, pod("pending", started=""))
    refusal = question(api)
    assert (refusal.consent, refusal.diff, api.evicted) == (CONSENT, ("replace: StatefulSet shop/db (db-0, db-1)",), [])
    api.pods[-1]["started"] = LATER
    for _ in range(2):
        follow(api, "pods-keys-100", CONSENT)
    assert api.evicted == ["db-0", "db-1"]


def test_without_a_whole_list_there_is_no_question():
    refusal = question(Work(lambda *_: "pod name=a\n@failed timeout"))
    assert (refusal.consent, refusal.reason) == ("", "the pods could not be listed: timeout")


@pytest.mark.parametrize(
    ("kept", "why"),
    [
        (agent("a", path="/data/k8s/plugins_registry/"), "storage driver"),
        (agent("a", path="/var/lib/kubelet/plugins/rook-ceph.cephfs.csi.ceph.com"), "storage driver"),
        (agent("a", path="/dev/"), "storage driver"),
        (agent("a", propagation="Bidirectional"), "storage driver"),
        (pod("a", image="cephcsi:v3"), "storage driver"),
        *((pod("a", volume=volume), volume) for volume in ("emptyDir", "ephemeral", "csi")),
        (pod("a", path="/var/lib/rook/mon-a"), "hostPath"),
        (pod("a", "Job"), "create it again"),
        (pod("a", ""), "create it again"),
        (agent("a", node="off"), "does not report"),
    ],
)
def test_these_pods_are_only_named(kept, why):
    api = Api(kept)
    (line,) = (line for line in follow(api).splitlines() if line.startswith("restart yourself"))
    assert (api.evicted, why in line, MARK in api.unmarked) == ([], True, True)


@pytest.mark.parametrize(
    ("pods", "why"),
    [
        ([pod("a-0", guarded=1), pod("a-1")], "disruption budget"),
        ([pod("a-0"), pod("a-1", ready="False", started=LATER)], "a-1 is not ready"),
        ([pod("a", node="shut")], "cordoned"),
    ],
)
def test_a_workload_that_cannot_spare_a_pod_waits_for_a_later_run(pods, why):
    api = Api(*pods, *DB)
    assert why in follow(api)
    assert (api.evicted, MARK in api.unmarked) == (["db-0", "db-1"], False)


@pytest.mark.parametrize(
    ("plugin", "allow", "evicted"),
    [(CALICO, CONSENT, "calico dns"), (CALICO, "", ""), (CILIUM, CONSENT, ""), (CALICO | {"guarded": 1}, CONSENT, "")],
)
def test_pods_that_need_a_network_follow_the_network_plugin(plugin, allow, evicted):
    api = Api(DNS, plugin, PROXY)
    follow(api, allow=f"pki.new_keys {allow}")
    assert (api.evicted, MARK in api.unmarked) == (["proxy", *evicted.split()], bool(evicted))


@pytest.mark.parametrize("code", ["201", "000"])
def test_nothing_follows_a_pod_whose_successor_fails_also_if_the_answer_was_lost(code):
    api = Api(DNS | {"breaks": 1, "code": code}, *DB)
    with pytest.raises(AnsibleError, match="no new pod of ReplicaSet kube-system/dns"):
        follow(api)
    assert (api.evicted, MARK in api.unmarked) == (["dns"], False)


def test_an_application_that_was_broken_before_keeps_its_ready_pod_and_holds_up_no_other():
    api = Api(pod("a-0"), pod("a-1", ready="False", breaks=1), *DB)
    follow(api)
    assert api.evicted == ["a-1", "db-0", "db-1"]


@pytest.mark.parametrize("repair", [proxy_server, addon_finish])
def test_the_mark_of_kube_proxy_stays_until_its_pods_are_replaced(repair):
    step = planned(
        "proxy_server", {**ADMIN, "server": "s", "marks": [], "pod_marks": [MARK], "replaces": {"what": "proxy"}}
    )
    api = Api(PROXY | {"guarded": 1}, DNS)
    with pytest.raises(StepRefused, match="disruption budget"):
        list(repair.apply(api, step))
    del api.pods[0]["guarded"]
    list(repair.apply(api, step))
    assert (api.evicted, api.unmarked) == (["proxy"], [MARK])


def test_the_cni_files_are_saved_on_the_node_of_the_pod_before_it_is_evicted():
    api = Api(CALICO)
    parts = pod_replacement.Replacer(api, ADMIN, "m1", "w1").replace_all({"what": "network", "node": "w1"})
    next(parts)
    assert (api.asked[-1], api.evicted) == (("network_keep", "w1"), [])
    list(parts)
    assert api.evicted == ["calico"]


def test_only_the_network_plugin_of_that_node_is_replaced():
    step = planned("network_pod", {**ADMIN, "master": "m1", "replaces": {"what": "network", "node": "w1"}})
    others = [
        agent("exporter", path=["/", "/proc"]),
        agent("reader", path="/etc/cni/net.d/other"),
        agent("calico-2", path="/etc/cni/net.d", node="shut"),
        pod("db", "StatefulSet", host_network=1, path="/etc/cni/net.d"),
        pod("istio", "DaemonSet", path="/etc/cni/net.d"),
    ]
    api = Api(*others, CALICO, agent("multus", path="/etc/cni/", ready="False"))
    list(network_pod.apply(api, step))
    assert api.evicted == ["calico", "multus"]
    for pods, why in ((others, "no pod of a DaemonSet"), ([CILIUM], "emptyDir.*kubectl -n net delete pod cilium")):
        with pytest.raises(StepRefused, match=why):
            list(network_pod.apply(Api(*pods), step))
