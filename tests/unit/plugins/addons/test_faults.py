"""Why an add-on fails: from the answers of the follow-up read to the finding, its diff and its repair."""

from __future__ import annotations

import json
from copy import deepcopy
from dataclasses import replace
from datetime import timedelta
from functools import cache

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.addons_read import is_known, read_addons
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons import corefile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.faults import edits_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.suspects import nodes_to_ask
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.roles import CODES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    RequestResults,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for

USUAL = corefile.usual("cluster.local")
UPSTREAM = USUAL.replace("insecure\n", "insecure\n       upstream\n")
KUBERNETES = "kubernetes cluster.local in-addr.arpa ip6.arpa {"
PARSING = "/etc/coredns/Corefile:{} - Error during parsing: {}".format
UNKNOWN = "plugin/kubernetes: " + PARSING(9, "unknown property 'upstream'")
healthy = cache(lambda: captured("current", "healthy"))


def ago(seconds):
    return f"{healthy().now - timedelta(seconds=seconds):%Y-%m-%dT%H:%M:%SZ}"


class World:
    """One add-on in kube-system, as an API server and the worker would answer."""

    def __init__(self, text=USUAL, name="coredns", key="Corefile", space="kube-system"):
        self.space = space
        self.name, self.is_dns, labels = name, name == "coredns", {"k8s-app": name}
        self.container = {"name": "c", "image": "own:1", "args": ["-conf", "/etc/coredns/Corefile"]}
        self.container["ports"] = [{"containerPort": 53, "protocol": "UDP"}]
        self.container["readinessProbe"] = {"httpGet": {"path": "/ready", "port": 8181}}
        self.pod = {"containers": [self.container], "volumes": [{"configMap": {"name": name}}]}
        template = {"metadata": {"labels": labels}, "spec": self.pod}
        self.workload = self.made(name, spec={"replicas": 2, "selector": {"matchLabels": labels}, "template": template})
        self.workload["status"] = {"observedGeneration": 1, "readyReplicas": 2, "desiredNumberScheduled": 4}
        self.map = self.made(name, data={key: text})
        ports = [{"name": "dns", "port": 53, "protocol": "UDP", "targetPort": 53}]
        self.services = [self.made("kube-dns", spec={"clusterIP": "10.96.0.10", "selector": labels, "ports": ports})]
        self.revisions, self.logs, self.status, self.state, self.dns, self.code = [], [], "", {}, "", 200
        self.daemons = []

    def made(self, name, age=600, **rest):
        writes = [{"manager": "kubectl-edit", "time": ago(age), "fieldsV1": {"f:data": {}}}]
        about = {"name": name, "namespace": self.space, "uid": name, "creationTimestamp": ago(age)}
        return {"metadata": {**about, "managedFields": writes}, **rest}

    def down(self, status, **state):
        self.status, self.state, self.workload["status"]["readyReplicas"] = status, state, 0
        return self

    def crashes(self, said, before=""):
        self.logs = [said, before or said]
        return self.down("CrashLoopBackOff", restartCount=1, lastState={"terminated": {"reason": "Error"}})

    def revised(self, container=(), pod=(), age=600):
        earlier = deepcopy(self.pod)
        self.container.update(container)
        self.pod.update(pod)
        for number, (spec, since) in enumerate(((earlier, 10**7), (self.pod, age)), 1):
            self.revisions.append(self.made("r", since, revision=number, data={"spec": {"template": {"spec": spec}}}))
            self.revisions[-1]["metadata"]["ownerReferences"] = [{"uid": self.name}]
        return self

    def _answer(self, path):
        kind = "deployments" if self.is_dns else "daemonsets"
        known = {
            "daemonsets": self.daemons,
            **{end: [self.workload] for end in (kind, f"{kind}/{self.name}")},
            **dict.fromkeys(("replicasets", "controllerrevisions"), self.revisions),
            f"configmaps/{self.name}": [self.map] if self.map else [],
            "services": self.services,
            "pods/p": [{"status": {"containerStatuses": [{"name": "c", **self.state}]}}],
        }
        rows = next((rows for end, rows in known.items() if path.partition("?")[0].endswith(end)), [])
        return "".join(json.dumps({"object": each}) + "\n" for each in rows) + f"@code={self.code}\n"

    def _ask(self, host, names, given):
        outputs = {"objects": Output(0, "".join(map(self._answer, given.get("PATHS", "").split())))}
        for number, said in enumerate(self.logs if given.get("PODS") else ()):
            outputs[f"/var/log/pods/{given['PODS']}_1/c/{9 - number}.log"] = Output(0, f"{ago(20)} stderr F {said}")
        return {name: Section(name, "ok", {"pod_network": "10.244.0.0/16"}, outputs=outputs) for name in names}

    def _seen(self, node):
        if node.is_master:
            own = Workload("Deployment", self.name, 0, 2 * bool(self.status))
            other = Workload("DaemonSet", "kube-proxy" if self.is_dns else "coredns", 2, 2)
            return replace(node, controllers=replace(node.controllers, workloads=(own, other)))
        owner = "ReplicaSet/coredns-5d" if self.is_dns else f"DaemonSet/{self.name}"
        waiting = (WaitingPod(f"{self.space}/p", self.status, 70, owner),) * bool(self.status)
        pods = Pods(is_listed=True, waiting=waiting)
        return replace(
            node, kubelet=replace(node.kubelet, active_for=900, needs=replace(node.kubelet.needs, pods=pods))
        )

    def diagnosed(self):
        question = PodRequest("dns", "w1", "a/b", 9, "10.244.3.2", "10.96.0.10", 53, "udp", self.dns)
        asked = {"w1": RequestResults((question,))} if self.dns else {}
        first = replace(healthy(), nodes=tuple(map(self._seen, healthy().nodes)), asked=asked)
        facts = {host: read_addons(self._ask, first, host, pods) for host, pods in nodes_to_ask(first, ()).items()}
        self.cluster = replace(first, nodes=tuple(replace(n, addons=facts.get(n.name)) for n in first.nodes))
        assert all(is_known(self.cluster, host) for host in facts)
        self.findings, self.outcomes = diagnose(self.cluster)
        assert not [each.why for each in self.outcomes if "itself failed" in each.why]
        return next((each for each in self.findings if each.code in CODES), None)

    def diff(self):
        found = self.diagnosed()
        return found and [line for each in edits_for(found, self.cluster) for line in each.diff[1:]]


def test_a_healthy_cluster_gets_no_follow_up_read():
    assert nodes_to_ask(healthy(), ()) == {}


def test_the_line_is_the_first_finding_and_its_repair_needs_consent():
    world = World(UPSTREAM).crashes(UNKNOWN)
    found = world.diagnosed()
    assert (found, found.severity, found.settling) == (world.findings[0], "critical", False)
    assert "line 9 (upstream) of Corefile in ConfigMap kube-system/coredns" in found.summary
    assert {each.cause for each in world.findings[1:]} == {found.id}
    steps, (no,) = plan(world.cluster, world.findings)
    assert (steps, no.consent, no.diff[1:]) == (
        (),
        "object.change=configmap/kube-system/coredns",
        ("- line 9: upstream",),
    )
    (step,), __ = plan(replace(world.cluster, allow=frozenset([no.consent])), world.findings)
    operations = json.loads(step.args["requests"][0]["forth"][1])
    assert [(each["op"], each["value"]) for each in operations] == [
        ("test", "coredns"),
        ("test", UPSTREAM),
        ("replace", USUAL),
    ]


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("kubernetes", "kubernets", PARSING(7, "Unknown directive 'kubernets'")),
        ("cache 30", "cache -1", "plugin/cache: cache TTL can not be zero or negative: -1"),
        ("/etc/resolv.conf", "/etc/none", 'plugin/forward: not an IP address or file: "/etc/none"'),
        ("/etc/resolv.conf", "127.0.0.1", '[FATAL] plugin/loop: Loop (127.0.0.1:5 -> :53) detected for zone "."'),
        (
            "loadbalance\n}",
            "loadbalance",
            "/etc/coredns/Corefile:17 - Syntax error: Unexpected token 'x', expecting '}'",
        ),
    ],
)
def test_a_line_whose_right_text_nothing_shows_is_named_and_not_corrected(old, new, said):
    world = World(USUAL.replace(old, new)).crashes(said)
    assert "of Corefile in ConfigMap kube-system/coredns" in world.diagnosed().summary
    assert world.diff() == []


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("forward", "proxy", PARSING(13, "Unknown directive 'proxy'")),
        ("errors\n", "errors\n    federation a {\n b c\n }\n", PARSING(3, "Unknown directive 'federation'")),
    ],
)
def test_a_plugin_that_coredns_has_retired_is_replaced_or_removed(old, new, said):
    world = World(USUAL.replace(old, new)).crashes(said)
    assert edits_for(world.diagnosed(), world.cluster)[0].fields[0].new == USUAL


@pytest.mark.parametrize(
    ("old", "new", "outcome", "first"),
    [
        ("cluster.local", "corp.local", "error", "- line 7: kubernetes corp.local in-addr.arpa ip6.arpa {"),
        (".:53", ".:5353", "refused", "- line 1: .:5353 {"),
        (".:53", "example.org:53", "error", "- line 1: example.org:53 {"),
        (".:53", "cluster.local {\n forward . 10.0.0.1\n}\n.:53", "timeout", f"+ line 2: {KUBERNETES}"),
        ("errors", "errors\n hosts {\n 10.0.0.1 a\n }", "error", "+ line 5: fallthrough"),
        ("errors", "errors\n hosts {\n 10.0.0.1 a\n }", "timeout", None),
        ("errors", "errors\n hosts {\n 10.0.0.1 a\n fallthrough\n }", "error", None),
        ("errors", "errors\n rewrite name a.example.org a.b.svc.cluster.local", "error", None),
        ("cache 30", "cache 60", "error", None),
    ],
)
def test_a_corefile_is_blamed_only_if_it_can_cause_the_failure(old, new, outcome, first):
    world = World(USUAL.replace(old, new))
    world.dns = outcome
    assert (world.diff() or [None])[0] == first


def test_a_corefile_without_the_plugin_of_a_probe():
    assert World(USUAL.replace("    ready\n", "")).down("Running").diff() == ["+ line 2: ready :8181"]


@pytest.mark.parametrize(
    ("name", "text", "said", "diff"),
    [
        (
            "kube-proxy",
            "kind: KubeProxyConfiguration\niptables:\n  a: 1\nmode: iptable\n",
            '"command failed" err="KubeProxyConfiguration.Mode.ProxyMode: Invalid value: \\"iptable\\""',
            ["- line 4: mode: iptable"],
        ),
        (
            "kube-flannel-ds",
            '{\n"Network": "10.99.0.0/16",\n"Backend": {}\n}\n',
            'subnet "10.99.0.0/16" specified in the flannel net config doesn\'t contain "10.244.1.0/24" PodCIDR',
            ['- line 2: "Network": "10.99.0.0/16",', '+ line 2: "Network": "10.244.0.0/16",'],
        ),
        (
            "kube-flannel-ds",
            '{"Network": "10.99.0.0/16", "A": "b"}\n',
            'failed to acquire lease: subnet "10.99.0.0/16" specified in the flannel net config',
            ['- line 1: {"Network": "10.99.0.0/16", "A": "b"}', '+ line 1: {"Network": "10.244.0.0/16", "A": "b"}'],
        ),
        (
            "kube-flannel-ds",
            '{\n"Network": "10.99.0.0/16"\n}\n',
            'subnet "10.99.0.0/16" specified in the flannel net config doesn\'t contain "10.32.1.0/24" PodCIDR',
            [],
        ),
        ("ceph-csi-node", "a: 1\nb: fast\n", 'unknown speed "fast"', []),
    ],
)
def test_a_value_in_the_error_leads_to_its_line(name, text, said, diff):
    assert World(text, name, "conf").crashes(said).diff() == diff


@pytest.mark.parametrize("is_in_cluster", [True, False])
def test_a_wrong_path_returns_to_the_service_account_only_if_the_kubeconfig_uses_it(is_in_cluster):
    account = "/var/run/secrets/kubernetes.io/serviceaccount"
    text = f"certificate-authority: {account if is_in_cluster else '/own'}/ca.crt\ntokenFile: /var/runn/token\n"
    world = World(text, "kube-proxy", "conf").crashes("open /var/runn/token: no such file or directory")
    assert world.diff()[1:] == [f"+ line 2: tokenFile: {account}/token"] * is_in_cluster


def test_a_file_in_a_wrapped_error_leads_to_its_line():
    said = "invalid configuration: unable to read ca /a/caa.crt due to open /a/caa.crt: no such file or directory"
    assert (
        "line 2 (ca: /a/caa.crt)"
        in World("a: 1\nca: /a/caa.crt\n", "kube-proxy", "conf").crashes(said).diagnosed().summary
    )


def test_only_the_named_line_returns_to_what_was_applied():
    world = World("a: 2\nc: 1\nb: fast\n", "ceph-csi-node", "conf").crashes('unknown speed "fast"')
    applied = {"data": {"conf": "a: 1\nc: 1\nb: slow\n"}}
    world.map["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": applied}
    assert world.diff() == ["- line 3: b: fast", "+ line 3: b: slow"]


@pytest.mark.parametrize(("said", "before"), [(UNKNOWN, "another error"), ("dial tcp 10.96.0.1:443: i/o timeout", "")])
def test_a_single_error_or_that_of_a_server_is_no_cause(said, before):
    assert World(UPSTREAM).crashes(said, before).diagnosed() is None


def test_a_failed_query_in_the_log_is_not_why_the_name_server_ended():
    assert (
        World()
        .crashes("[ERROR] plugin/errors: 2 1.2. HINFO: read udp 10.244.0.4:9->10.0.0.1:53: i/o timeout")
        .diagnosed()
        is None
    )


def test_the_last_exit_is_no_cause_while_the_image_is_missing():
    world = World(UPSTREAM).crashes(UNKNOWN)
    assert world.diagnosed()
    world.state["state"] = {"waiting": {"reason": "ImagePullBackOff"}}
    assert world.diagnosed() is None


def test_a_line_number_of_an_earlier_file_removes_nothing():
    assert World().crashes(UNKNOWN).diff() == []


def test_the_state_of_the_host_is_not_blamed_on_an_edit():
    world = World("", "kube-proxy").revised({"image": "own:2"}).crashes("failed complete: too many open files")
    found = world.diagnosed()
    assert (found.host, found.repair) == ("w1", "")
    assert "fs.inotify" in advice_for(found, world.cluster).text


@pytest.mark.parametrize(
    ("edit", "age", "state", "is_blamed"),
    [
        ({"image": "own:2", "args": ["-quiet"]}, 600, {}, True),
        ({"args": ["-quiet"]}, 600, {}, False),
        ({"image": "own:2"}, 10**6, {}, False),
        ({"image": "own:2"}, 600, {"imageID": "has run"}, False),
    ],
)
def test_a_revision_is_blamed_only_for_what_it_can_cause(edit, age, state, is_blamed):
    image = 'spec.template.spec.containers.0.image: "own:'
    diff = World().revised(edit, age=age).down("ImagePullBackOff", **state).diff()
    assert diff == ([f'- {image}2"', f'+ {image}1"'] if is_blamed else None)


def test_a_rollout_that_is_only_slow_is_not_blamed():
    assert World("", "kube-proxy").revised(pod={"volumes": []}).down("ContainerCreating").diagnosed() is None


@pytest.mark.parametrize(("dns", "severity"), [("answered", "warning"), ("timeout", "critical")])
def test_dns_in_a_namespace_of_its_own_is_only_an_outage_if_names_fail(dns, severity):
    world = World(UPSTREAM, space="coredns").crashes(UNKNOWN)
    world.dns = dns
    assert world.diagnosed().severity == severity


@pytest.mark.parametrize("name", ["coredns", "kube-proxy", "canal", "speaker"])
def test_an_application_with_the_name_of_an_add_on_is_no_add_on(name):
    world = World(UPSTREAM, name=name, space="shop").crashes(UNKNOWN)
    assert world.diagnosed() is None
    assert not [each for each in world.findings if (each.host, each.severity) == ("w1", "critical")]


def test_an_unknown_flag_is_removed_with_its_value():
    world = World().crashes("flag provided but not defined: -old")
    world.container["args"] = ["-old", "1", "-quiet"]
    assert world.diff()[1].endswith('args: ["-quiet"]')


def test_an_error_about_an_argument_is_not_blamed_on_the_same_word_in_a_file():
    world = World().crashes("unknown flag: --forward")
    world.container["args"] = ["--forward=8", "-quiet"]
    assert world.diff()[1].endswith('args: ["-quiet"]')


def test_an_add_on_without_pods():
    world = World()
    world.workload["spec"]["replicas"] = world.workload["status"]["readyReplicas"] = 0
    assert world.diff() == ["- spec.replicas: 0", "+ spec.replicas: 2"]
    world.dns = "answered"
    assert world.diagnosed() is None
    world = World("", "kube-proxy").revised(pod={"nodeSelector": {"pool": "blue"}})
    world.workload["status"]["desiredNumberScheduled"] = 0
    assert world.diff() == ['- spec.template.spec.nodeSelector: {"pool": "blue"}']
    world.revisions, world.pod["nodeSelector"] = [], {"kubernetes.io/os": "linux"}
    assert world.diagnosed() is None


@pytest.mark.parametrize("edit", [{"port": 54}, {"targetPort": 5353}, {"selector": {"a": "b"}}, {"selector": None}])
def test_a_service_that_leads_to_no_pod(edit):
    world, key = World(), "selector" if "selector" in edit else "ports"
    spec, world.dns = world.services[0]["spec"], "refused"
    right = deepcopy(spec[key])
    (spec if key == "selector" else spec["ports"][0]).update(edit)
    assert world.diff()[-1] == f"+ spec.{key}: {json.dumps(right)}"


@pytest.mark.parametrize(("proxies", "is_named"), [(0, True), (4, False)])
def test_answers_by_the_old_rules_of_a_stopped_proxy_do_not_clear_the_service(proxies, is_named):
    world, proxy = World(), World("", "kube-proxy").workload
    proxy["status"] = {"desiredNumberScheduled": 4, "numberReady": proxies}
    world.daemons, world.dns, world.services[0]["spec"]["selector"] = [proxy], "answered", {"a": "b"}
    world.diagnosed()
    assert ("addon.dns_broken" in {each.code for each in world.findings}) is is_named


def test_deleted_objects_are_created_again_but_unread_ones_are_not():
    world = World()
    world.services, world.dns = [], "timeout"
    assert edits_for(world.diagnosed(), world.cluster)[0].creates["spec"]["clusterIP"] == "10.96.0.10"
    world.map = None
    assert edits_for(world.down("ContainerCreating").diagnosed(), world.cluster)[0].creates["data"] == {
        "Corefile": USUAL
    }
    world.code = 503
    assert world.diagnosed() is None
    assert ("addon.failing", "could_not_tell") in {(each.code, each.state) for each in world.outcomes}


@pytest.mark.parametrize(
    ("about", "more", "words", "repair"),
    [
        ({"annotations": {"meta.helm.sh/release-name": "dns"}}, "", "the Helm release dns owns", "object_change"),
        ({"ownerReferences": [{"kind": "DNS", "name": "default"}]}, "", "DNS default owns", ""),
        ({}, "credentials blanked\n", "wrong: line 9: upstream", ""),
    ],
)
def test_owners_and_secrets(about, more, words, repair):
    world = World(UPSTREAM + more).crashes(UNKNOWN)
    world.map["metadata"].update(about)
    found = world.diagnosed()
    assert words in "\n".join(found.evidence)
    assert (found.repair, advice_for(found, world.cluster).command) == (
        repair,
        "kubectl -n kube-system edit configmap coredns",
    )
