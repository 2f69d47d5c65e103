"""What is ready in another pod is not blamed for one node's failure. A request names pods and managers."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from test_faults import UNKNOWN, UPSTREAM, World, ago

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult

NO_ADDRESS = "no valid IPv4 addresses found on the host interfaces"
HASHES = ("controller-revision-hash", "pod-template-hash")


class Fleet(World):
    """The add-on also has pods on other nodes."""

    others = ()

    def _answer(self, path):
        if "/pods?labelSelector" not in path or "nodeName%3D&" in path:
            return super()._answer(path)
        return "".join(json.dumps({"object": each}) + "\n" for each in self.others) + "@code=200\n"

    def beside(self, *others, wanted=3, **status):
        self.others, ready = others, status.pop("ready", len(others))
        self.workload["spec"]["replicas"] = wanted
        self.workload["status"] |= {"readyReplicas": ready, "numberReady": ready, "desiredNumberScheduled": wanted}
        self.workload["status"] |= status
        for each in self.revisions:
            each["metadata"]["labels"] = dict.fromkeys(HASHES, str(each["revision"]))
        return self


def ready(revision=2, since=300, last_run=None):
    status = {"ready": True, "state": {"running": {"startedAt": ago(since)}}}
    if last_run:
        status["lastState"] = {"terminated": {"startedAt": ago(since + 40 + last_run), "finishedAt": ago(since + 40)}}
    return {"metadata": {"labels": dict.fromkeys(HASHES, str(revision))}, "status": {"containerStatuses": [status]}}


EDITS = [{"image": "own:2"}, {"args": ["--new"]}, {"env": [{"name": "IP", "value": "autodetect"}]}]


@pytest.mark.parametrize("name", ["calico-node", "coredns", "csi-cephfsplugin"])
@pytest.mark.parametrize("edit", EDITS)
def test_a_revision_with_a_ready_pod_is_not_blamed(name, edit):
    world = Fleet(name=name).revised(edit, age=20 * 3600).crashes(NO_ADDRESS).beside(ready(), ready(1))
    found = world.diagnosed()
    assert (found.host, found.repair, world.diff()) == ("w1", "", [])
    assert f"its pod on w1 keeps exiting: {NO_ADDRESS}; the same revision is ready elsewhere" in found.summary


@pytest.mark.parametrize("name", ["calico-node", "coredns"])
@pytest.mark.parametrize("other", [ready(revision=1), ready(since=2, last_run=3)], ids=["earlier", "between two exits"])
def test_a_revision_without_a_pod_that_stays_ready_is_blamed(name, other):
    assert len(Fleet(name=name).revised(EDITS[0]).crashes(NO_ADDRESS).beside(other).diff()) == 2


@pytest.mark.parametrize(("updated", "is_blamed"), [(500, False), (10, False), (1, True), (0, False)])
def test_a_large_daemonset_is_judged_by_its_counts(updated, is_blamed):
    world = Fleet(name="cilium").revised(EDITS[0]).crashes("exec format error")
    world.beside(wanted=500, ready=499, currentNumberScheduled=500, updatedNumberScheduled=updated)
    assert bool(world.diff()) == is_blamed


def test_an_image_that_one_node_cannot_pull_is_named_there():
    world = Fleet(name="kube-proxy").revised(EDITS[0]).down("ImagePullBackOff").beside(ready())
    assert world.diagnosed() is None
    assert [(f.host, "ImagePullBackOff" in f.summary) for f in world.findings if f.severity == "critical"] == [
        ("w1", True)
    ]


def test_a_container_that_cannot_start_on_one_node_has_the_runtimes_error():
    last = {"terminated": {"reason": "StartError", "message": "exec: stat /bin/proxy: no such file or directory"}}
    world = Fleet(name="kube-proxy").revised(EDITS[0]).down("CrashLoopBackOff", lastState=last).beside(ready())
    assert world.diagnosed() is None
    (found,) = (each for each in world.findings if each.severity == "critical")
    assert f"kube-system/p on w1: {last['terminated']['message']}" in found.evidence


def test_an_unknown_flag_that_other_pods_accept_stays():
    world = Fleet(name="cilium")
    world.container["args"] = ["--tunnel=vxlan"]
    assert world.crashes("unknown flag: --tunnel").diff()
    assert world.revised().beside(ready()).diff() == []


@pytest.mark.parametrize(("since", "is_blamed"), [(300, False), (900, True)])
def test_a_configmap_is_proven_by_a_pod_that_has_started_with_it(since, is_blamed):
    assert bool(Fleet(UPSTREAM).crashes(UNKNOWN).beside(ready(since=since)).diff()) == is_blamed


@pytest.mark.parametrize(("others", "is_edited"), [((ready(revision=1),), False), ((), True)])
def test_the_template_of_a_storage_driver_with_a_ready_pod_is_only_named(others, is_edited):
    world = Fleet(name="longhorn-manager").revised(EDITS[0]).crashes("no iscsiadm").beside(*others)
    assert "image of DaemonSet" in world.diagnosed().summary
    assert bool(world.diff()) == is_edited


def writer(name):
    return {"managedFields": [{"manager": name, "fieldsV1": {"f:spec": {}}}]}


HELM = {"labels": {"app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "cni"}}
FLUX = {"kustomize.toolkit.fluxcd.io/name": "infra", "kustomize.toolkit.fluxcd.io/namespace": "flux"}


@pytest.mark.parametrize(
    ("about", "managers"),
    [
        ({}, []),
        ({**HELM, "annotations": {"meta.helm.sh/release-name": "cni"}}, ["the Helm release cni"]),
        (HELM, ["Helm"]),
        (writer("helm"), ["Helm"]),
        ({"labels": FLUX}, ["Flux (Kustomization flux/infra)"]),
        ({"labels": FLUX, "annotations": {"kustomize.toolkit.fluxcd.io/reconcile": "disabled"}}, []),
        (
            {"labels": {"helm.toolkit.fluxcd.io/name": "cni"}, "annotations": {"meta.helm.sh/release-name": "cni"}},
            ["Flux (HelmRelease cni)", "the Helm release cni"],
        ),
        (writer("kustomize-controller"), ["Flux"]),
        ({"annotations": {"argocd.argoproj.io/tracking-id": "net:apps/DaemonSet:a/b"}}, ["Argo CD (application net)"]),
        ({"labels": {"argocd.argoproj.io/instance": "net"}}, ["Argo CD (application net)"]),
        ({**HELM, **writer("argocd-controller")}, ["Argo CD (application cni)"]),
        ({"labels": {"addonmanager.kubernetes.io/mode": "Reconcile"}}, ["the addon manager"]),
        ({"labels": {"addonmanager.kubernetes.io/mode": "EnsureExists"}}, []),
    ],
)
def test_the_question_and_the_end_say_who_will_undo_the_edit(about, managers):
    world = Fleet(name="calico-node").revised(EDITS[0]).crashes(NO_ADDRESS).beside(ready(1), ready(1))
    world.workload["metadata"] |= about
    world.diagnosed()
    (question,) = (each for each in plan(world.cluster, world.findings)[1] if each.kind == "object_change")
    assert "3 pods of DaemonSet kube-system/calico-node will restart, of which 2 are ready now" in question.reason
    assert ("Nothing shows that Helm, Flux, Argo CD" in question.reason) == (not managers)
    (step,), __ = plan(replace(world.cluster, allow=frozenset([question.consent])), world.findings)
    lines = StepReport.of(step, "done", StepResult(changed=True)).lines
    assert [each.partition(" daemonset/")[0].rpartition(" ")[0] for each in lines] == managers
    assert all(each[1:] in question.reason for each in lines)
    assert StepReport.of(step, "failed", StepResult(changed=True, failed="taken back")).lines == ()


def test_an_operators_workload_names_the_operator_and_gets_no_edit():
    world = Fleet(name="calico-node").revised(EDITS[0]).crashes(NO_ADDRESS)
    world.workload["metadata"]["ownerReferences"] = [{"kind": "Installation", "name": "default"}]
    assert world.diff() == []
    assert any("Installation default owns" in line for line in world.diagnosed().evidence)


class Gated(World):
    """A webhook that Flux manages does not answer."""

    def _answer(self, path):
        if "/validatingwebhookconfigurations/gate?" not in path:
            return super()._answer(path)
        return json.dumps({"object": {"metadata": {"name": "gate", "labels": FLUX}}}) + "\n@code=200\n"

    def _seen(self, node):
        hook = Webhook("validatingwebhookconfigurations/gate", 0, "gate.io", True, "a/b", ("pods",), False, False)
        seen = super()._seen(node)
        return replace(seen, rbac=replace(seen.rbac, webhooks=(hook,))) if node.is_master else seen


def test_the_question_about_a_webhook_names_its_manager():
    world = Gated().down("Pending")
    world.diagnosed()
    (question,) = (each for each in plan(world.cluster, world.findings)[1] if each.kind == "webhook_ignore")
    assert "Flux (Kustomization flux/infra) manages validatingwebhookconfiguration/gate" in question.reason
