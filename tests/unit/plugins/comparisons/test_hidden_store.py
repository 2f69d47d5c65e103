"""A store that a changed mount hides: how a node finds it, what it explains, and when the runtime is restarted."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.compared import compared
from builders.diagnosed import diagnose
from builders.probe_functions import probe_output, probe_section
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.comparisons.occasions import due_comparisons
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.comparisons import held
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path

FINDERS = read_script(script_path("hidden_store.sh"))
DATABASE = "io.containerd.metadata.v1.bolt/meta.db"
ROOT = "/var/lib/containerd"
CONSENT = "repair.apply=runtime_reopen"
HEALTHY = captured("current", "healthy")
WITHOUT_IMAGES = changed(HEALTHY, "w1", "runtime", lost_images=True)
STORE = "'var lib/store'"
ON_DISK = f"mount --bind disk {STORE}"


@pytest.mark.needs("root")
@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (":", ":", ""),
        (ON_DISK, ":", ""),
        (f"mount -t overlay none -o lowerdir=disk,upperdir=upper,workdir=work {STORE}", ":", ""),
        (":", f"mount --bind {STORE} {STORE}", ""),
        (":", f"mv {STORE} moved; mkdir {STORE}; mount --bind moved {STORE}", ""),
        (ON_DISK, f"umount -l {STORE}; {ON_DISK}", ""),
        (":", f"rm {STORE}/{DATABASE}; echo new >{STORE}/{DATABASE}", ""),
        (":", ON_DISK, "hidden var\\040lib/store"),
        (":", f"rm -r {STORE}/*; {ON_DISK}", "hidden var\\040lib/store"),
        (ON_DISK, "mount --bind above 'var lib'", "hidden var\\040lib"),
        (ON_DISK, f"umount -l {STORE}; mount --bind above/store {STORE}", "hidden var\\040lib/store"),
        (":", f"mount -t tmpfs none {STORE}", "empty var\\040lib/store"),
        (ON_DISK, f"umount -l {STORE}", "unmounted var\\040lib/store"),
    ],
)
def test_a_daemon_is_compared_with_real_mounts(shell, tmp_path, before, after, expected):
    script = f"""{FINDERS}
        mount -t tmpfs none {tmp_path}; cd {tmp_path}; mkdir upper work; mkfifo wait
        for store in {STORE} disk above/store; do
          mkdir -p "$store/{DATABASE.partition("/")[0]}"; echo data >"$store/{DATABASE}"
        done
        {before} || echo no mount
        sh -c 'read -r line <wait' containerd --root={tmp_path}/{STORE} 7<>{STORE}/{DATABASE} &
        exec 8>wait
        {after} || echo no mount
        kr_hidden_database containerd $! {DATABASE}"""
    said = probe_output(["unshare", "-m", *shell], script).replace(f"{tmp_path}/", "").strip()
    assert said == (expected and f"{expected} var lib/store/{DATABASE}")


VOLUME = "/var/lib/kubelet/pods/1/volumes/kubernetes.io~projected/token"
LAYERS = "/var/lib/containers/storage/overlay"


@pytest.mark.parametrize(
    ("finder", "mounts", "expected"),
    [
        ("volumes", ["8:2 / /var/lib/kubelet", f"0:50 / {VOLUME}"], ""),
        ("volumes", [f"0:50 / {VOLUME}", "8:2 / /var/lib/kubelet", f"0:50 / {VOLUME}"], ""),
        ("volumes", [f"0:49 / {VOLUME}", "8:2 / /var/lib/kubelet"], ""),  # no container has that volume
        ("volumes", [f"0:50 / {VOLUME}", "8:2 / /var/lib/kube"], ""),
        ("volumes", [f"0:50 / {VOLUME}", "8:2 / /var/lib/kubelet", f"0:51 / {VOLUME}"], "hidden /var/lib/kubelet"),
        ("layers", ["0:30 /@containers /var/lib/containers", f"0:30 /@containers/storage/overlay {LAYERS}"], ""),
        ("layers", [f"8:1 {LAYERS} {LAYERS}", "8:1 /var/lib /var/lib"], ""),
        ("layers", [f"8:1 {LAYERS} {LAYERS}", "8:2 / /var/lib/containers", f"8:2 /storage/overlay {LAYERS}"], ""),
        ("layers", [f"8:1 {LAYERS} {LAYERS}", "8:2 / /var/lib/containers"], "empty /var/lib/containers"),
    ],
)
def test_a_daemon_without_a_database_is_judged_by_its_mounts(shell, tmp_path, finder, mounts, expected):
    for pid, lines in (("7", ["8:1 / /", *mounts]), ("8", ["0:50 / /var/run/secrets/token"])):
        (tmp_path / "proc" / pid).mkdir(parents=True)
        (tmp_path / "proc" / pid / "mountinfo").write_text("".join(f"2 1 {line} rw - x y rw\n" for line in lines))
    said = probe_output(shell, f"{FINDERS}\nkr_hidden_{finder} 7", root=tmp_path)
    assert " ".join(said.split()[:2]) == expected


def test_the_views_have_the_mount_and_the_pods(shell):
    stubs = f"kr_hidden_store() {{ echo hidden {ROOT} /a b; }}; kr_running_pods() {{ echo shop/a; echo shop/b; }}"
    script = f"{read_script(script_path('held.sh'))}\n{stubs}\nkr_held_store containerd"
    views = held.of_files(probe_section(shell, script))
    assert (views.other, views.notes) == ({"containerd /a b": "hidden"}, {"containerd /a b": f"{ROOT} shop/a shop/b"})


def hidden(cluster, state="hidden", programs=("containerd",), pods="", host="w1", allow=(CONSENT,)):
    things = [f"{program} {ROOT}/{DATABASE}" for program in programs]
    rows, notes = [(thing, "held", state) for thing in things], dict.fromkeys(things, f"{ROOT} {pods}".strip())
    return replace(compared(cluster, "files", host, *rows, notes=notes), allow=frozenset(allow))


def decided(cluster):
    findings = diagnose(cluster)[0]
    steps, refusals = plan(cluster, findings)
    return {found.code: found for found in findings}, steps, {refusal.kind: refusal for refusal in refusals}


@pytest.mark.parametrize(
    ("site", "reason"),
    [
        ({"state": "empty"}, "would lose all images"),
        ({"state": "unmounted"}, f"mount the same disk at {ROOT} again"),
        ({"programs": ("containerd", "kubelet")}, "the kubelet's directory is hidden, too"),
        ({"host": "m1"}, "etcd and kube-apiserver would be stopped"),
    ],
)
def test_no_restart_where_it_would_hurt(site, reason):
    _, steps, refusals = decided(hidden(HEALTHY, **site))
    assert (steps, refusals["runtime_reopen"].consent) == ((), "")
    assert reason in refusals["runtime_reopen"].reason


def without_api_servers(cluster):
    for master in cluster.masters:
        cluster = changed(cluster, master.name, "apiserver", readyz=0)
    return replace(cluster, nodes=tuple(replace(node, controllers=None) for node in cluster.nodes))


@pytest.mark.parametrize(
    "cluster",
    [
        without_api_servers(HEALTHY),
        changed(HEALTHY, "w1", "kubelet", running=False, healthz="", active="inactive"),
        changed(HEALTHY, "w1", "kubelet", running=False, healthz="", active="activating"),
    ],
    ids=["no API server", "a stopped kubelet", "a kubelet that keeps exiting"],
)
def test_no_pod_is_stopped_that_nothing_would_start_again(cluster):
    _, steps, refusals = decided(hidden(cluster, pods="shop/db-0"))
    assert "runtime_reopen" not in [step.kind for step in steps]
    assert "nothing would start shop/db-0 again" in refusals["runtime_reopen"].reason
    assert "runtime_reopen" in [step.kind for step in decided(hidden(cluster))[1]]


def test_the_kubelet_is_only_reported_and_a_foreign_daemon_not_at_all():
    findings, steps, refusals = decided(hidden(HEALTHY, programs=("kubelet",)))
    assert (list(findings), steps, refusals) == (["host.store_hidden"], (), {})
    assert decided(hidden(HEALTHY, programs=("dockerd", "crio")))[0] == {}


@pytest.mark.parametrize("allow", [(), (CONSENT,)])
def test_missing_images_follow_from_the_store_and_are_not_copied(allow):
    findings, steps, _ = decided(WITHOUT_IMAGES)
    assert [step.kind for step in steps] == ["image_copy"]
    assert list(due_comparisons(WITHOUT_IMAGES, list(findings.values()), ())) == [("files", "w1")]
    cluster = hidden(WITHOUT_IMAGES, allow=allow)
    findings, steps, _ = decided(cluster)
    assert findings["runtime.image_missing"].cause == "host.store_hidden@w1"
    assert f"mounted on {ROOT} after containerd had started" in findings["host.store_hidden"].summary
    assert [step.kind for step in steps] == ["runtime_reopen"] * len(allow)
    assert bool(decided(predict(cluster, steps))[0]) != bool(allow)


def test_the_pod_of_an_application_calls_for_the_comparison():
    pods = Pods(is_listed=True, waiting=(WaitingPod("shop/web", "Init:ImagePullBackOff", 99),))
    cluster = changed(HEALTHY, "w1", "kubelet", needs=replace(HEALTHY.node("w1").kubelet.needs, pods=pods))
    assert ("files", "w1") in due_comparisons(cluster, (), ())
    assert decided(hidden(cluster))[0]["host.store_hidden"].explains == ("shop/web",)


def test_the_question_names_the_pods_that_end():
    refusal = decided(hidden(HEALTHY, pods="shop/db-0", allow=()))[2]["runtime_reopen"]
    assert (refusal.consent, refusal.covers) == (CONSENT, (ROOT, "shop/db-0"))
    assert "shop/db-0" in refusal.choices[0].loses[0]


HALF = f'kr_hidden_store() {{ [ -e restarted ] || echo "$STATE {ROOT} /a"; }}; STATE=hidden'


@pytest.mark.parametrize(
    ("script", "do"),
    [
        *(("image.sh", do) for do in ("load", "replace", "pull", "test")),
        *(("layer_files.sh", "unpack"), ("runtime_database.sh", ""), ("container_remove.sh", "")),
    ],
)
def test_no_script_writes_to_half_a_store(shell, tmp_path, script, do):
    machine = Machine(tmp_path, shell, places={"/run/containerd": tmp_path / "state"})
    for client in ("ctr", "crictl", "docker", "systemctl"):
        machine.program(client, f"touch {tmp_path}/called; exit 1")
    answer = machine.run(script, HALF, do=do, runtime="containerd", unit="containerd", root=tmp_path)
    assert answer.refused[0] == "store_hidden"
    assert not (tmp_path / "called").exists()


@pytest.mark.parametrize(
    ("site", "refusal", "actions"),
    [
        ("", "", "stop-kubelet stop-app stop-sandbox restart start-kubelet"),
        ("rm alive/*", "", "stop-kubelet restart start-kubelet"),
        ("kr_unit_activity() { echo inactive; }; rm alive/app", "", "stop-sandbox restart"),
        ("kr_unit_activity() { echo inactive; }", "no_kubelet", ""),
        ("kr_unit_activity() { echo activating; }", "no_kubelet", ""),
        ("kr_running_pods() { echo shop/a; echo shop/a-db; }", "changed", ""),
        ("rm logs/*; kr_running_pods() { :; }; KR_ARG_PODS=", "unnamed", ""),
        ("kr_rt_of_pods() { false; }", "no_list", ""),
        ("GRACE=31", "grace_period", ""),
        ("GRACE=259200", "grace_period", ""),
        ("kr_rt_describe() { :; }", "grace_period", ""),
        ("echo /k/pods/1/volumes/kubernetes.io~csi/pv/mount >>mounts", "volumes", ""),
        ("echo /k/pods/1/volumes/kubernetes.io~nfs/pv >>mounts", "volumes", ""),
        ("echo /k/plugins/kubernetes.io/csi/volumeDevices/pv/dev/1 >>mounts", "volumes", ""),
        ("kr_rt_stop() { :; }", "", "stop-kubelet start-kubelet"),
        ("STATE=empty", "changed", ""),
        ("KR_ARG_PODS=", "changed", ""),
        ("kr_ctr() { false; }", "no_list", ""),
        ("mkdir -p $TASKS/default/a; touch $TASKS/default/a/init.pid", "other_owner", ""),
        ("kr_find_own() { [ $1 = etcd ]; }", "control_plane", ""),
        ("echo -N CNI-DN-1 >rules", "host_ports", ""),
    ],
)
def test_no_container_outlives_its_database(shell, tmp_path, site, refusal, actions):
    places = {"/run/containerd": "state", "/var/log/containers": "logs", "/proc/self/mountinfo": "mounts"}
    machine = Machine(tmp_path, shell, places={path: tmp_path / name for path, name in places.items()})
    for program in ("iptables-save", "ip6tables-save", "nft"):
        machine.program(program, f"cat {tmp_path}/rules")
    machine.program("ctr", "exit 1")
    stubs = f"""{AT_ONCE}; {HALF}; cd {tmp_path}; mkdir alive; touch did alive/app alive/sandbox
        TASKS=state/io.containerd.runtime.v2.task
        kr_ctr() {{ echo TASK; ls alive | sed 's/$/ 1 RUNNING/'; }}
        kr_rt_of_pods() {{ [ ! -e alive/app ] || echo app 1; }}
        mkdir logs; ln -s gone logs/a_shop_c-app.log; echo {VOLUME} >mounts; GRACE=30
        kr_rt_describe() {{ echo '{{"io.kubernetes.pod.terminationGracePeriod": "'$GRACE'","a":"99"}}'; }}
        kr_rt_find_client() {{ KR_CLIENT=ctr; }}; kr_rt_stop() {{ rm alive/$1; echo stop-$1 >>did; }}
        kr_running_pods() {{ echo shop/a; }}; kr_unit_activity() {{ echo active; }}; kr_wait_unit() {{ :; }}
        kr_stop_kubelet() {{ echo stop-kubelet >>did; }}; kr_start_kubelet() {{ echo start-kubelet >>did; }}
        kr_restart_unit() {{ echo restart >>did; touch restarted; }}
        {site}"""
    args = {"runtime": "containerd", "unit": "containerd", "mount": ROOT, "pods": "shop/a", "healthz": ""}
    answer = machine.run("runtime_reopen.sh", stubs, **args)
    assert (answer.refused[0] if answer.refused else "", answer.done) == (refusal, "restart" in actions), vars(answer)
    assert (tmp_path / "did").read_text().split() == actions.split()
