"""From what a real API server and kubelet said of a worker's pods to the finding, in the three shells."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from builders.captured import changed
from builders.diagnosed import diagnose
from builders.pods import probed, recorded, with_pods

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict


@pytest.mark.parametrize(
    ("situation", "reason", "advice"),
    [
        ("runc", 'exec: "runc": executable file not found in $PATH', "install that program"),
        ("network-plugin", 'plugin type="bridge" failed (add): netplugin failed', "of the network plugin again"),
    ],
)
def test_a_ready_node_that_starts_no_pod_is_critical_with_the_reason(
    shell: list[str], tmp_path: Path, situation: str, reason: str, advice: str
) -> None:
    pods, _ = probed(shell, tmp_path, recorded(situation))
    (finding,) = diagnose(with_pods(pods))[0]
    assert (finding.id, finding.severity) == ("kubelet.pods_stuck@w1", "critical")
    assert reason in finding.summary
    assert advice in finding.evidence[0]


@pytest.mark.needs("curl")
def test_what_applications_do_wrong_is_no_finding(shell: list[str], tmp_path: Path) -> None:
    record = recorded("applications")
    pods, _ = probed(shell, tmp_path, record)
    assert len(pods.waiting) == 12
    assert {each.step for each in pods.failing} == {"sandbox", "image", "volume"}
    assert diagnose(with_pods(pods))[0] == ()
    assert "hunter2" in str(record)
    assert "hunter2" not in str(pods)


def test_deleted_layers_get_a_new_store_without_consent(shell: list[str], tmp_path: Path) -> None:
    busy = with_pods(probed(shell, tmp_path, recorded("layers"))[0])
    idle = changed(busy, "w1", "runtime", is_idle=True, roots={"containerd": "/var/lib/containerd"})
    findings, _ = diagnose(idle)
    assert [(f.id, f.cause) for f in findings] == [
        ("runtime.database_corrupted@w1", ""),
        ("kubelet.pods_stuck@w1", "runtime.database_corrupted@w1"),
    ]
    steps, refusals = plan(idle, findings)
    assert ([step.kind for step in steps], refusals) == (["runtime_database"], ())
    assert diagnose(predict(idle, steps))[0] == ()
    assert diagnose(busy)[0][0].repair == "image_copy", "containers still run, so only that image is replaced"


@pytest.mark.needs("curl")
def test_a_healthy_node_asks_twice_for_what_is_its_own_and_reads_no_log(shell: list[str], tmp_path: Path) -> None:
    record = recorded("applications")
    record["pods"]["rows"] = [row for row in record["pods"]["rows"] if row["cells"][1] == "1/1"]
    pods, asked = probed(shell, tmp_path, record)
    assert (pods.is_listed, pods.waiting, pods.system, pods.others, pods.allocatable["pods"]) == (True, (), 1, 2, "110")
    assert [(each.path, each.query.get("fieldSelector"), each.query["resourceVersion"]) for each in asked] == [
        ("/api/v1/nodes/w1", None, "0"),
        ("/api/v1/pods", "spec.nodeName=w1", "0"),
    ]
    assert not (tmp_path / "read").exists()


@pytest.mark.needs("curl")
def test_conditions_are_read(shell: list[str], tmp_path: Path) -> None:
    record = recorded("applications")
    conditions = record["node"]["rows"][0]["object"]["status"]["conditions"]
    conditions[2] |= {"status": "True", "message": "kubelet has insufficient PID available"}
    (finding,) = diagnose(with_pods(probed(shell, tmp_path, record)[0]))[0]
    assert (finding.id, finding.severity) == ("node.takes_no_pods@w1", "critical")
    assert finding.summary.endswith("PIDPressure: kubelet has insufficient PID available")


@pytest.mark.needs("curl")
def test_without_the_list_the_log_still_tells_and_the_rest_is_unknown(shell: list[str], tmp_path: Path) -> None:
    findings, outcomes = diagnose(with_pods(probed(shell, tmp_path, {**recorded("runc"), "code": 403})[0]))
    assert [f.id for f in findings] == ["kubelet.pods_stuck@w1"]
    assert {o.code for o in outcomes if o.state == "could_not_tell"} == {
        "node.essential_pod_down",
        "node.takes_no_pods",
    }


def test_the_words_of_a_kubelet_before_1_21(shell: list[str], tmp_path: Path) -> None:
    record = recorded("network-plugin")
    pod = "web-59bcc45d8d-wlmjh_shop(2b3bb3eb)"
    said = (
        f'E1230 20:46:20.2 74 pod_workers.go:191] Error syncing pod 2b3bb3eb ("{pod}"), skipping: '
        'failed to "CreatePodSandbox" for '
        f'"{pod}" with CreatePodSandboxError: "CreatePodSandbox for pod \\"{pod}\\" failed: rpc error: '
        'code = Unknown desc = no shim"'
    )
    record["journal"] = [f"2026-12-30T20:46:{second}+0000 w1 kubelet[74]: {said}" for second in (34, 46)]
    (finding,) = diagnose(with_pods(probed(shell, tmp_path, record)[0]))[0]
    assert finding.summary == "pods cannot start on w1: no shim"


@pytest.mark.parametrize(
    ("last", "kept"),
    [
        ("Error response from daemon: dial tcp", 'pulling image "r.io/a:1": Error response from daemon: dial tcp'),
        ('failed to pull image \\"r.io/a:2\\": dial tcp', 'failed to pull image "r.io/a:2": dial tcp'),
    ],
)
def test_the_image_is_known_although_dockers_last_error_does_not_name_it(shell, tmp_path, last, kept):
    record = recorded("network-plugin")
    start = (
        'w1 kubelet[74]: E1230 20:46:20.2 74 pod_workers.go:191] Error syncing pod 2b ("a_shop(2b)"), skipping: x with'
    )
    record["journal"] = [
        f'2026-12-30T20:46:20+0000 {start} ImagePullBackOff: "Back-off pulling image \\"r.io/a:1\\""',
        *(f'2026-12-30T20:46:{second}+0000 {start} ErrImagePull: "{last}"' for second in (34, 46)),
    ]
    assert [each.said for each in probed(shell, tmp_path, record)[0].errors] == [kept]


@pytest.mark.parametrize(
    ("first", "kept"),
    [
        ("Error response from daemon: dial tcp", 'pulling image "r.io/a:1": Error response from daemon: dial tcp'),
        ('failed to pull image \\"r.io/a:1\\": no route to host', 'failed to pull image "r.io/a:1": no route to host'),
    ],
)
def test_a_back_off_does_not_hide_why_the_pull_has_failed(shell, tmp_path, first, kept):
    record = recorded("network-plugin")
    start = 'w1 kubelet[74]: E1230 20:46:20.2 74 pod_workers.go:1] Error syncing pod 2b ("a_shop(2b)"), skipping: x'
    back_off = 'ImagePullBackOff: "Back-off pulling image \\"r.io/a:1\\""'
    said = (f'ErrImagePull: "{first}"', back_off, back_off)
    record["journal"] = [f"2026-12-30T20:46:{n}0+0000 {start} with {text}" for n, text in enumerate(said)]
    assert [(error.said, error.count) for error in probed(shell, tmp_path, record)[0].errors] == [(kept, 3)]


def test_the_back_off_of_an_exited_container_does_not_hide_its_missing_image(shell, tmp_path):
    record = recorded("network-plugin")
    start = 'w1 kubelet[74]: E1230 20:46:20.2 74 pod_workers.go:1338] "Error syncing pod, skipping" err="x with'
    said = ("ErrImagePull: no registry", "CrashLoopBackOff: back-off 20s restarting failed container") * 2
    record["journal"] = [f'2026-12-30T20:46:{n}0+0000 {start} {each}" pod="shop/a"' for n, each in enumerate(said)]
    (error,) = probed(shell, tmp_path, record)[0].errors
    assert (error.step, error.said, error.count) == ("image", "no registry", 2)


CAUSE = "gpu-hook: the driver is too old"
FILLER = "failed to do one more thing: " * 20


@pytest.mark.parametrize(
    "lines",
    [
        (f"error running hook {CAUSE}", f"failed to clean up: {FILLER}done"),
        (f"{FILLER}see below", CAUSE, FILLER * 2),
        (CAUSE, "failed to clean up: rpc error: code = Unknown desc = no such task"),
    ],
)
@pytest.mark.parametrize("is_block", [False, True])
def test_no_line_of_an_error_is_dropped(shell, tmp_path, lines, is_block):
    record = recorded("network-plugin")
    head, pod = 'E1230 20:46:20.2 74 a.go:1] "Error syncing pod, skipping" err=', 'pod="shop/web-59bcc45d8d-wlmjh"'
    error = 'failed to "CreatePodSandbox" for "web" with CreatePodSandboxError: "' + "\n".join(lines) + '"'
    block = (f"{head}<", *(f"        {line}" for line in error.split("\n")), f" > {pod}")
    said = block if is_block else (f"{head}{json.dumps(error)} {pod}",)
    record["journal"] = [f"2026-12-30T20:46:{at}+0000 w1 kubelet[74]: {line}" for at in (34, 46) for line in said]
    (finding,) = diagnose(with_pods(probed(shell, tmp_path, record)[0]))[0]
    assert "the driver is too old" in finding.summary
    assert finding.summary.count(" | ") == len(lines) - 1
