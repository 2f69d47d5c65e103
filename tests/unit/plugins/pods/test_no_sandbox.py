"""A pod that gets no sandbox is explained by the innermost cause in the kubelet's error."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.pods import with_pods, without_sandbox

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.log_lines import innermost
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import expected

RUNC = r"exec: \\\"runc\\\": executable file not found in $PATH"
LINE = (
    r'E0101 21:53:40.100000     190 pod_workers.go:1301] "Error syncing pod, skipping" err="failed to'
    r" \"CreatePodSandbox\" for \"kube-apiserver-m1_kube-system(1f)\" with CreatePodSandboxError: \"Failed to create"
    r" sandbox for pod \\\"kube-apiserver-m1_kube-system(1f)\\\": rpc error: code = Unknown desc = failed to create"
    r" containerd task: failed to create shim task: OCI runtime create failed: unable to retrieve OCI runtime error"
    r' (open /run/containerd/1f/log.json: no such file or directory): {}: unknown\""'
    ' pod="kube-system/kube-apiserver-m1"'
)


def master_without_sandbox(cause, times=1):
    cluster = captured("current", "healthy")
    needs = replace(cluster.node("m1").kubelet.needs, errors=(LINE.format(cause),) * times)
    booted = changed(cluster, "m1", "kubelet", needs=needs, active_for=30)
    cut = Run(("W0101 last words",), 1, cluster.node("m1").apiserver.now, 255, reason="Unknown")
    return changed(booted, "m1", "apiserver", started=0, listening=False, ending=Ending((cut,)))


def test_a_missing_runc_is_the_first_finding_right_after_a_boot():
    cluster = master_without_sandbox(RUNC)
    first, down = diagnosed(cluster).critical
    assert first.summary == "pods cannot start on m1: the container runtime's program runc is missing"
    assert (first.settling, down.cause) == (False, first.id)
    assert "package runc or containerd.io" in advice_for(first, cluster).text


@pytest.mark.parametrize("times", [1, 2])
def test_an_unknown_error_blames_no_line_of_the_manifest(times):
    cause = "open /etc/kubernetes/pki/ca.crt: no such file or directory"
    cluster = master_without_sandbox(cause, times)
    (down,) = expected(diagnosed(cluster).critical, cluster)
    assert (down.summary, down.settling) == (f"kube-apiserver is not started: {cause}", times == 1)


def test_unknown_wrappers_are_dropped_only_from_a_long_error():
    assert innermost("failed to load /a: gone") == "failed to load /a: gone"
    assert innermost(f"failed to load {'a' * 400}: unable to open /b: gone") == "unable to open /b: gone"


def test_a_young_failure_is_not_healthy():
    once = without_sandbox("no luck")
    once = replace(once, errors=(replace(once.errors[0], count=1, first=5),))
    proxy = WaitingPod("kube-system/kube-proxy-a", "CrashLoopBackOff", 20, "DaemonSet/kube-proxy")
    for pods in (once, Pods(is_listed=True, waiting=(proxy,))):
        (unknown,) = diagnosed(with_pods(pods)).unproven
        assert unknown.why.startswith("not proven yet: ")
