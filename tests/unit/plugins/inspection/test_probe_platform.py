"""What counts for the kubelet, and which runtime stands behind its endpoint, under every shell."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.probe_functions import probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import script_path


def tool(folder: Path, name: str, body: str) -> None:
    folder.mkdir(exist_ok=True)
    (folder / name).write_text(f"#!/bin/sh\n{body}\n")
    (folder / name).chmod(0o755)


KUBEADM = """\
apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous:
    enabled: false
  x509:
    clientCAFile: /etc/kubernetes/pki/ca.crt
clusterDNS:
- 10.96.0.10
failSwapOn: true   # as ever
featureGates: {NodeSwap: false}
healthzBindAddress: 127.0.0.1
healthzPort: 10248
kind: KubeletConfiguration
memorySwap:
  swapBehavior: ''
staticPodPath: "/etc/kubernetes/manifests"
"""


def settings(
    shell: list[str], tmp_path: Path, config: str, drop_ins: dict[str, str], *keys: str, flags: str = ""
) -> list[str]:
    (tmp_path / "config.yaml").write_text(config, newline="")
    (tmp_path / "conf.d").mkdir(exist_ok=True)
    for name, text in drop_ins.items():
        (tmp_path / "conf.d" / name).parent.mkdir(exist_ok=True)
        (tmp_path / "conf.d" / name).write_text(text, newline="")
    asks = "".join(f'kr_setting {key}; kr_val got "$KR_PICK"\n' for key in keys)
    parts = f". --config-dir={tmp_path}/conf.d {flags}".replace(" ", "\n")
    awk = 'awk() { busybox awk "$@"; }\n' if shell[0] == "busybox" else ""
    return list(
        probe_section(shell, f"{awk}KUBELET_TEXT='{parts}' KUBELET_CONFIG='{tmp_path}/config.yaml'\n{asks}").all("got")
    )


def test_drop_ins_are_laid_over_the_configuration_in_their_order(shell: list[str], tmp_path: Path) -> None:
    drop_ins = {
        "20-b.conf": (
            "kind: KubeletConfiguration\nstaticPodPath: /b\nauthentication:\n  x509:\n    clientCAFile: /b.crt\n"
        ),
        "10-a.conf": "staticPodPath: /a\nfailSwapOn: false\nmemorySwap:\n  swapBehavior: LimitedSwap\n",
        "30-no.yaml": "staticPodPath: /never\n",
    }
    keys = ("staticPodPath", "failSwapOn", "memorySwap.swapBehavior", "authentication.x509.clientCAFile")
    got = settings(shell, tmp_path, KUBEADM, drop_ins, *keys, "healthzPort", "authentication.anonymous.enabled")
    assert got == ["/b", "false", "LimitedSwap", "/b.crt", "10248", "false"]


@pytest.mark.parametrize(
    "config",
    [
        KUBEADM,
        KUBEADM.replace("\n", "\r\n"),
        f"---\n{KUBEADM}---\nstaticPodPath: /second\n",
        '{"kind": "KubeletConfiguration", "failSwapOn": true, "featureGates": {"NodeSwap": false}, "clusterDNS": '
        '["10.96.0.10"],'
        '\n "authentication": {"x509": {"clientCAFile": "/etc/kubernetes/pki/ca.crt"}},\n'
        ' "staticPodPath":"/etc/kubernetes/manifests"}\n',
        "authentication: {x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}}\nfailSwapOn: true\n"
        "featureGates:\n  NodeSwap: false\nstaticPodPath: '/etc/kubernetes/manifests' # here\n",
    ],
    ids=["kubeadm", "windows", "documents", "json", "flow"],
)
def test_a_configuration_may_have_any_form(shell: list[str], tmp_path: Path, config: str) -> None:
    keys = ("staticPodPath", "failSwapOn", "featureGates.NodeSwap", "authentication.x509.clientCAFile", "clusterDNS")
    got = settings(shell, tmp_path, config, {}, *keys)
    assert got == ["/etc/kubernetes/manifests", "true", "false", "/etc/kubernetes/pki/ca.crt", ""]


def test_drop_ins_count_where_there_is_no_configuration_and_flags_over_all(shell: list[str], tmp_path: Path) -> None:
    script = (
        f"KUBELET_TEXT='.\n--config-dir\n{tmp_path}\n--fail-swap-on=false\n"
        "--cpu-manager-policy=static' KUBELET_CONFIG=/none\n"
        'kr_val dir "$(kr_setting staticPodPath pod-manifest-path /x; echo "$KR_PICK")"; kr_kubelet_settings'
    )
    (tmp_path / "a.conf").write_text("staticPodPath: /a\nfailSwapOn: true\nserverTLSBootstrap: true\n")
    reported = probe_section(shell, script)
    assert reported.value("dir") == "/a"
    told = {"failSwapOn=false", "serverTLSBootstrap=true", "cpuManagerPolicy=static", "staticPodPath=/a"}
    assert set(reported.all("setting")) == told


CRI_DOCKER = "[Service]\nExecStart=/usr/bin/cri-dockerd --container-runtime-endpoint fd://\n"


def kind(
    shell: list[str], tmp_path: Path, flags: str, units: dict[str, str], **tools: str
) -> tuple[str, str, str, str]:
    """Runtime, its unit, cri-dockerd's unit and the socket that the probe finds."""
    where = tmp_path / "etc/systemd/system"
    where.mkdir(parents=True, exist_ok=True)
    for name, text in units.items():
        (where / f"{name}.service").write_text(text or f"[Service]\nExecStart=/usr/bin/{name}\n")
    for name, body in tools.items():
        tool(tmp_path / "bin", name, body)
    parts = ".\n" + flags.replace(" ", "\n")
    script = (
        f"KR_UNIT_DIRS='{where}' KUBELET_TEXT='{parts}' KUBELET_CONFIG=/none\nkr_runtime_kind\n"
        'kr_val kind "$KR_RUNTIME"; kr_val unit "$KR_RUNTIME_UNIT"; kr_val shim "$KR_SHIM"; kr_val socket "$KR_SOCKET"'
    )
    reported = probe_section(shell, script, tmp_path / "bin")
    return reported.value("kind"), reported.value("unit"), reported.value("shim"), reported.value("socket")


@pytest.mark.parametrize("unit", ["cri-docker", "cri-dockerd", "cri-dockerd-mine"])
def test_behind_cri_dockerd_stands_docker_and_its_own_unit_is_another(
    shell: list[str], tmp_path: Path, unit: str
) -> None:
    got = kind(
        shell,
        tmp_path,
        "--container-runtime-endpoint=unix:///run/cri-dockerd.sock",
        {unit: CRI_DOCKER, "docker": "", "containerd": ""},
    )
    assert got == ("docker", "docker", unit, "/run/cri-dockerd.sock")


@pytest.mark.parametrize(
    ("sockets", "unit"),
    [
        ("/run/cri-dockerd.sock cri-b.socket cri-b.service", "cri-b"),
        ("/run/docker.sock docker.socket docker.service", "?"),
    ],
)
def test_of_two_units_of_cri_dockerd_it_is_the_one_that_systemd_lets_listen(
    shell: list[str], tmp_path: Path, sockets: str, unit: str
) -> None:
    units = {"cri-a": CRI_DOCKER, "cri-b": CRI_DOCKER, "docker": ""}
    endpoint = "--container-runtime-endpoint unix:///var/run/cri-dockerd.sock"
    assert kind(shell, tmp_path, endpoint, units, systemctl=f"echo {sockets}")[2] == unit


@pytest.mark.parametrize(
    ("endpoint", "found"),
    [
        ("unix:///run/containerd/containerd.sock", ("containerd", "containerd", "", "/run/containerd/containerd.sock")),
        ("/var/run/crio/crio.sock", ("crio", "crio", "", "/var/run/crio/crio.sock")),
        ("unix:///var/run/dockershim.sock", ("docker", "docker", "", "/var/run/docker.sock")),
        ("unix:///run/k3s/containerd/containerd.sock", ("unknown", "", "", "/run/k3s/containerd/containerd.sock")),
        ("unix:///opt/own/containerd.sock", ("containerd", "containerd", "", "/opt/own/containerd.sock")),
        (
            "unix:///run/docker/containerd/containerd.sock",
            ("unknown", "", "", "/run/docker/containerd/containerd.sock"),
        ),
    ],
)
def test_a_socket_is_of_the_unit_that_serves_it(
    shell: list[str], tmp_path: Path, endpoint: str, found: tuple[str, str, str, str]
) -> None:
    (tmp_path / "own.toml").write_text('[grpc]\n  address = "/opt/own/containerd.sock"\n')
    containerd = f"[Service]\nExecStart=/usr/bin/containerd --config {tmp_path}/own.toml\n"
    units = {"containerd": containerd, "docker": "", "crio": ""}
    assert kind(shell, tmp_path, f"--container-runtime-endpoint={endpoint}", units) == found


@pytest.mark.parametrize(
    ("units", "flags", "version", "found"),
    [
        ("docker", "--v=2", "", "docker"),
        ("containerd", "--v=2", "", "containerd"),
        ("crio", "--v=2", "", "crio"),
        ("", "--v=2", "", "none"),
        ("docker containerd", "--network-plugin=cni", "", "docker"),
        ("docker containerd", "--v=2", "1.19.16", "docker"),
        ("docker containerd", "--v=2", "1.23.0", "docker"),
        ("docker containerd crio", "--v=2", "1.36.3", "containerd"),
        ("docker containerd", "--v=2", "1.25.1", "unknown"),
        ("docker containerd", "--v=2", "", "unknown"),
        ("docker crio", "--v=2", "1.30.0", "unknown"),
    ],
)
def test_where_no_endpoint_is_named_nothing_is_guessed(
    shell: list[str], tmp_path: Path, units: str, flags: str, version: str, found: str
) -> None:
    says = f"echo Kubernetes v{version}" if version else "exit 127"
    assert kind(shell, tmp_path, flags, dict.fromkeys(units.split(), ""), kubelet=says)[0] == found


def test_a_docker_that_is_down_is_not_asked_for_that_would_start_it(shell: list[str], tmp_path: Path) -> None:
    tool(tmp_path, "docker", f"echo asked >>{tmp_path}/asked")
    for state in ("inactive", "failed", "active"):
        tool(tmp_path, "systemctl", f"echo Id=docker.service; echo ActiveState={state}")
        known = "KR_RUNTIME=docker KR_RUNTIME_UNIT=docker KR_SOCKET=/none KR_SHIM="
        probe_section(shell, f"{known}; kr_systemd; kr_section_runtime", tmp_path)
        assert (tmp_path / "asked").exists() is (state == "active")


PLATFORM = "".join(script_path(f"{n}.sh").read_text(encoding="utf-8") for n in ("process", "platform"))


def process(place: Path, pid: int, name: str, exe: str, namespace: str = "own", group: str = "system.slice") -> None:
    proc = place / "proc" / str(pid)
    proc.mkdir(parents=True)
    (proc / "comm").write_text(f"{name}\n")
    (proc / "cgroup").write_text(f"0::/{group}\n")
    (proc / "exe").symlink_to(exe)
    _namespace(place, proc, namespace)


def _namespace(place: Path, proc: Path, name: str) -> None:
    (proc / "ns").mkdir(parents=True, exist_ok=True)
    (place / name).touch()
    (proc / "ns/pid").symlink_to(place / name)


def distribution(shell: list[str], place: Path, units: str = "", flags: str = "", server: str = "") -> str:
    """Whose node the probe takes it for."""
    where = place / "etc/systemd/system"
    where.mkdir(parents=True, exist_ok=True)
    for unit in units.split():
        (where / f"{unit}.service").write_text("[Service]\n")
    _namespace(place, place / "proc/self", "own")
    (place / "kubelet.conf").write_text(f"clusters:\n- cluster:\n    server: {server}\n")
    text = PLATFORM.replace("/proc/", f"{place}/proc/").replace("/kind/", f"{place}/kind/")
    text = text.replace("/etc/os-release", f"{place}/os-release").replace("/etc/systemd", f"{place}/etc/systemd")
    script = f"KR_UNIT_DIRS='{where}' KUBELET_TEXT='{flags}' KUBELET_KUBECONFIG='{place}/kubelet.conf'"
    return probe_section(shell, f'{text}\n{script}\nkr_processes; kr_distribution; kr_val got "$KR_DISTRO"').value(
        "got"
    )


@pytest.mark.parametrize(
    ("name", "exe", "whose"),
    [
        ("k3s-server", "/var/lib/rancher/k3s/data/1f0a/bin/k3s", "k3s"),
        ("k3s-agent", "/var/lib/rancher/k3s/data/1f0a/bin/k3s", "k3s"),
        ("rke2", "/usr/local/bin/rke2", "rke2"),
        ("kubelet", "/var/lib/rancher/rke2/data/v1.33.1-rke2r1-0f/bin/kubelet", "rke2"),
        ("kubelite", "/snap/microk8s/8000/kubelite", "microk8s"),
        ("kubelet", "/snap/k8s/300/bin/kubelet", "canonical"),
        ("k0s", "/usr/local/bin/k0s", "k0s"),
        ("kubelet", "/var/lib/k0s/bin/kubelet", "k0s"),
        ("kubelet", "/home/kubernetes/bin/kubelet", "gke"),
        ("kubelet", "/usr/bin/kubelet", ""),
        ("kubelet", "/usr/local/bin/kubelet (deleted)", ""),
    ],
)
def test_whose_kubelet_runs_here(shell: list[str], tmp_path: Path, name: str, exe: str, whose: str) -> None:
    process(tmp_path, 70, name, exe)
    assert distribution(shell, tmp_path) == whose


def test_a_container_that_is_called_so_makes_no_distribution(shell: list[str], tmp_path: Path) -> None:
    process(tmp_path, 70, "k3s-server", "/bin/k3s", namespace="vcluster")
    process(tmp_path, 71, "k3s-server", "/bin/k3s", group="kubepods.slice/kubepods-pod1.slice/cri-1.scope")
    process(tmp_path, 72, "kubelet", "/usr/bin/kubelet")
    assert distribution(shell, tmp_path, "kubelet", "--v=2") == ""


def test_what_is_left_of_k3s_beside_a_kubelet_of_kubeadm_is_nothing(shell: list[str], tmp_path: Path) -> None:
    for name in ("run/k3s/containerd", "var/lib/rancher/k3s"):
        (tmp_path / name).mkdir(parents=True)
    assert distribution(shell, tmp_path, "kubelet k3s rke2-server") == ""


@pytest.mark.parametrize(
    ("unit", "whose"),
    [
        ("k3s", "k3s"),
        ("rke2-agent", "rke2"),
        ("k0sworker", "k0s"),
        ("snap.microk8s.daemon-kubelite", "microk8s"),
        ("x", ""),
    ],
)
def test_a_distribution_that_is_down_is_known_by_its_unit(
    shell: list[str], tmp_path: Path, unit: str, whose: str
) -> None:
    assert distribution(shell, tmp_path, unit) == whose


@pytest.mark.parametrize(
    ("flags", "server", "whose"),
    [
        ("--node-labels=a=b,eks.amazonaws.com/nodegroup=ng-1", "", "eks"),
        ("--v=2", "https://0A1B.gr7.eu-west-1.eks.amazonaws.com", "eks"),
        ("--v=2", "https://me-abc.hcp.westeurope.azmk8s.io:443", "aks"),
        ("--node-labels=kubernetes.azure.com/cluster=MC_x", "", "aks"),
        ("--node-labels=cloud.google.com/gke-nodepool=p", "", "gke"),
        ("--node-labels=anywhere.eks.amazonaws.com/group=md-0", "https://10.0.0.1:6443", ""),
        ("--v=2", "https://eks.amazonaws.com.example.org:6443", ""),
    ],
)
def test_nodes_of_managed_clusters(shell: list[str], tmp_path: Path, flags: str, server: str, whose: str) -> None:
    process(tmp_path, 70, "kubelet", "/usr/bin/kubelet")
    assert distribution(shell, tmp_path, "kubelet", flags, server) == whose


@pytest.mark.parametrize(
    ("files", "whose"),
    [
        (("kind/version", "kind/kubeadm.conf"), "kind"),
        (("kind/version",), ""),
        (("os-release=NAME=Talos\nID=talos\n",), "talos"),
        (('os-release=ID="rhcos"\n',), "openshift"),
        (("os-release=ID=debian\n",), ""),
    ],
)
def test_nodes_that_are_an_image(shell: list[str], tmp_path: Path, files: tuple[str, ...], whose: str) -> None:
    process(tmp_path, 70, "kubelet", "/usr/bin/kubelet")
    for each in files:
        name, _, text = each.partition("=")
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    assert distribution(shell, tmp_path, "kubelet", "--v=2") == whose


@pytest.mark.parametrize(
    ("text", "secret"),
    [
        ('[registry.headers]\n  Authorization = ["Basic MIIEsecret"]\n', True),
        ('  Authorization = [\n    "Basic MIIEsecret"\n  ]\n', True),
        ('password = "MIIEsecret"\n', True),
        ('endpoint = ["https://MIIEsecret@mirror.example"]\n', True),
        (
            'auth = ""\n[registry.auths]\n[cri]\nsandbox_image = "registry.k8s.io/pause@sha256:1"\n'
            'address = "unix:///a@b"\n',
            False,
        ),
    ],
)
def test_a_runtimes_configuration_with_a_secret_stays_on_the_node(
    shell: list[str], tmp_path: Path, text: str, secret: bool
) -> None:
    (tmp_path / "config.toml").write_text(text)
    process = f"kr_process() {{ printf '%s\\n' containerd --config {tmp_path}/config.toml; }}"
    reported = probe_section(shell, f"{process}\nKR_RUNTIME=containerd\nkr_runtime_config")
    assert reported.value("config_secret") == ("yes" if secret else "")
    assert reported.file(f"{tmp_path}/config.toml").content == ("" if secret else text)
