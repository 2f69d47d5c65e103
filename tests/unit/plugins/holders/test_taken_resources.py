"""The holder of a port, lock or path is named, and only removed if nobody owns it, or if a consent names its unit."""

from __future__ import annotations

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.reading import each_failure, read_on_nodes
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.holders.claims import Claim, claim_in, claims
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.holders.taken import _judged, taken_on
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.holders.holders import ResourceHolder
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import _consents
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

ID = "ab" * 32
PORT = "listen tcp 0.0.0.0:10250: bind: address already in use"
STRAY = ResourceHolder(
    pid=77, start_tick="9", age=600, program="kubelet", parent=1, cgroup="/user.slice/session-3.scope"
)
NGINX = replace(STRAY, program="nginx", unit="nginx.service", main_pid=77, data_files=0, connections=4)


def failing(error: str, holder: ResourceHolder, host: str = "w1"):
    """The cluster in which the host's kubelet exits with the error, and the node has reported this holder."""
    run = Run((f'"command failed" err="{error}"',), began=990, ended=995, code=1)
    down = {"running": False, "healthz": "", "active": "activating", "ending": Ending((run, run), now=1000)}
    cluster = changed(captured("current", "healthy"), host, "kubelet", **down)
    holders = {claim.resource: holder for claim in claims(cluster, host)}
    assert holders
    nodes = (replace(node, holders=holders) if node.name == host else node for node in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes))


@pytest.mark.parametrize(
    ("error", "resource"),
    [
        (PORT, "port tcp 10250"),
        ("listen tcp 127.0.0.1:2379: bind: address already in use", "port tcp 2379 0100007F"),
        ("listen udp [::1]:53: bind: address already in use", f"port udp 53 {'0' * 24}01000000"),
        ("listen unix /run/a.sock: bind: address already in use", "socket /run/a.sock"),
        ("failed to get listener for main endpoint: is a directory", "socket /run/containerd/containerd.sock"),
        ("hostPath type check failed: /run/xtables.lock is not a file", "file /run/xtables.lock"),
        ("open /var/log/audit.log: no such file or directory", "file /var/log/audit.log"),
        ("mkdir /var/lib/cni: file exists", "directory /var/lib/cni"),
        ("Another app is currently holding the xtables lock", "lock /run/xtables.lock"),
        (r"err=\"cni0\" already has an IP address different from 10.244.1.1/24", "interface cni0 10.244.1.1/24"),
        ("address of interface flannel.1: link has incompatible addresses", "interface flannel.1"),
        (f'The container name "/k8s_a" is already in use by container "{ID}"', f"container_name {ID}"),
        ("fork/exec /usr/bin/runc: resource temporarily unavailable", None),
        ("open /etc/a.yaml: no such file or directory", None),
        ("read /run/../etc/a: is a directory", None),
        ("read /run/$(id): is a directory", None),
    ],
)
def test_an_error_names_its_resource(error, resource):
    claim = claim_in("kubelet", error)
    assert (claim.resource if claim else None) == resource


@pytest.mark.parametrize(
    ("holder", "removal"),
    [
        (STRAY, "end_process"),
        (replace(STRAY, unit="kubelet.service", cgroup="/system.slice/kubelet.service", main_pid=0), "end_process"),
        (replace(STRAY, unit="kubelet.service", cgroup="/system.slice/kubelet.service"), None),  # systemd was silent
        (replace(STRAY, container=ID, state="forgotten"), "end_process"),
        (replace(STRAY, container=ID), None),  # the runtime could not be asked
        (replace(STRAY, age=3), None),
        (replace(STRAY, cgroup=""), None),
        (replace(STRAY, cgroup="/user.slice/user@0.service/app.slice/a.scope"), None),
        (replace(STRAY, program="postgres"), None),
        (NGINX, "stop_unit"),
        (replace(NGINX, data_files=3, connections=0), "stop_unit"),
        (replace(NGINX, program="k3s-server", unit="k3s.service", data_files=3), None),
        (replace(NGINX, data_files=None), None),
        (replace(NGINX, tied_to=("shop.service",)), None),
        (replace(NGINX, unit="cron.service", main_pid=5, main_program="cron"), None),
        (replace(NGINX, unit="ssh.service"), None),
    ],
)
def test_a_process_is_only_removed_if_that_harms_nobody(holder, removal):
    (taken,) = taken_on(failing(PORT, holder), "w1")
    assert taken.removal == removal
    assert f"{holder.program} (PID 77" in taken.who


def removal_of(cluster, user, **holder):
    claim = Claim(user, "port", "10259", PORT, protocol="tcp")
    idle = replace(STRAY, data_files=1, connections=0, **holder)
    return _judged(cluster, cluster.node("m1"), claim, idle).removal


@pytest.mark.parametrize(
    ("cgroup", "removal"),
    [
        ("/user.slice/session-3.scope", "end_process"),
        ("/user.slice/user@1000.service/app.slice/a.scope", None),
        ("/system.slice/shop.service/workers.slice/a.scope", None),
    ],
)
def test_a_process_below_a_unit_is_no_leftover_of_a_static_pod(cgroup, removal):
    assert removal_of(captured("current", "healthy"), "etcd", program="etcd", cgroup=cgroup) == removal


def test_a_leftover_keeps_running_if_its_successor_lacks_a_file():
    cluster = captured("current", "healthy")
    assert removal_of(cluster, "kube-scheduler", program="kube-scheduler") == "end_process"
    certs = cluster.node("m1").pki.certs
    lost = tuple(replace(cert, state="missing") if cert.name == "scheduler.conf" else cert for cert in certs)
    assert removal_of(changed(cluster, "m1", "pki", certs=lost), "kube-scheduler", program="kube-scheduler") is None


def test_docker_is_not_ended_because_its_containers_would_end():
    cluster = changed(captured("current", "healthy"), "m1", "runtime", kind="docker", unit="docker")
    assert removal_of(cluster, "runtime", program="dockerd") is None


def test_the_component_itself_is_no_holder():
    assert taken_on(failing(PORT, replace(STRAY, unit="kubelet.service", main_pid=77)), "w1") == ()
    assert taken_on(failing(PORT, ResourceHolder()), "w1") == ()


def test_a_unit_keeps_a_port_that_the_site_has_chosen():
    (taken,) = taken_on(failing(PORT.replace("10250", "443"), NGINX), "w1")
    assert taken.removal is None
    assert taken.command == "systemctl disable --now nginx.service"


@pytest.mark.parametrize(
    ("error", "path", "state", "removal"),
    [
        ("read {}: is a directory", "/var/lib/kubelet/a_state", "empty_directory", "move_path"),
        ("read {}: is a directory", "/var/lib/kubelet/a_state", "directory", None),
        ("mkdir {}/a: not a directory", "/var/lib/cni", "empty_file", "move_path"),
        ("mkdir {}/a: not a directory", "/var/lib/cni", "file", None),
        ("mkdir {}: file exists", "/run/a", "dangling_link", "move_path"),
        ("mkdir {}: file exists", "/var/lib/containerd", "dangling_link", None),
        ("mkdir {}: not a directory", "/var/lib/etcd", "empty_file", None),
        ("read {}: is a directory", "/var/lib/kubelet/pods/a/volumes/b", "empty_directory", None),
        ("listen unix {}: bind: address already in use", "/run/a.sock", "dead_socket", "move_path"),
    ],
)
def test_a_path_is_only_cleared_if_no_data_belongs_there(error, path, state, removal):
    (taken,) = taken_on(failing(error.format(path), ResourceHolder(state=state, path=path), "m1"), "m1")
    assert taken.removal == removal


def test_a_bridge_keeps_the_address_that_pods_use():
    error = '"cni0" already has an IP address different from 10.244.1.1/24'
    bridge = ResourceHolder(state="unused", addresses=("10.244.7.1/24",))
    assert [taken.removal for taken in taken_on(failing(error, bridge), "w1")] == ["remove_addresses"]
    assert taken_on(failing(error, replace(bridge, state="used")), "w1") == ()


def test_a_unit_is_only_stopped_with_the_consent_that_names_it():
    cluster = failing(PORT, NGINX).allowing(frozenset(("host.remove_leftover", "host.stop_unit=other.service")))
    diagnosis = diagnosed(cluster)
    causes = {finding.code: finding.cause for finding in diagnosis.findings}
    assert causes["host.resource_taken"] == ""
    assert causes["kubelet.down"] == "host.resource_taken@w1"
    assert "holder_remove" not in {step.kind for step in diagnosis.steps}
    (refusal,) = (refusal for refusal in diagnosis.refusals if refusal.kind == "holder_remove")
    assert refusal.consent.split()[0] == "host.stop_unit=nginx.service"


def test_the_consent_for_a_unit_needs_the_name_of_a_service():
    assert _consents(["host.stop_unit=snap.microk8s.daemon-kubelite.service"], {}) == []
    assert "such as nginx.service" in _consents(["host.stop_unit=nginx"], {})[0]


@each_failure
def test_a_resource_whose_holder_was_not_read_is_not_called_free(tmp_path, failure, reason):
    cluster = failing(PORT, STRAY)
    cluster = replace(cluster, nodes=tuple(replace(node, holders=None) for node in cluster.nodes))
    cluster = read_on_nodes("holders", Work(failure), RunStore(tmp_path), cluster)
    (why,) = (outcome.why for outcome in diagnosed(cluster).unknown if outcome.code == "host.resource_taken")
    assert reason in why
    again = read_on_nodes("holders", Work(lambda *asked: "@done\n"), RunStore(tmp_path), cluster)
    assert "host.resource_taken" not in [outcome.code for outcome in diagnosed(again).unknown]
