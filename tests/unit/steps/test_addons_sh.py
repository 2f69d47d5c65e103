"""The repairs of CoreDNS and kube-proxy keep what an administrator has configured."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.small_steps import AT_ONCE, Machine

LIB = "api.sh x509.sh admin.sh addon_lib.sh"
PROXY = "GET /apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
MAP = '"data": "  server: https://10.0.0.9:6443\\n  name: a",\n  "resourceVersion": "7",\n'
KUBECTL = """case $* in
  *kubeadm-config*) printf 'apiVersion: kubeadm.k8s.io/v1beta3\\nkubernetesVersion: v1.30.1\\n' ;;
  *jsonpath*) echo 'mode: ipvs' ;;
  *'get pods'*) echo 'kube-proxy-a 1/1 Running 0' ;;
  *' get '*) cat "$0.map" ;;
  *' replace '*) cat >"$0.map" ;;
  *) echo "$*" >>"$0.more" ;;
esac"""


@pytest.fixture
def machine(shell: list[str], tmp_path: Path) -> Machine:
    made = Machine(tmp_path, shell)
    made.program("kubectl", KUBECTL)
    (tmp_path / "bin/kubectl.map").write_text(MAP)
    made.answers({PROXY: [(404, "{}"), (200, '{"numberReady":1}')]})
    return made


def kubeadm(machine: Machine, version: str, rc: int = 0) -> None:
    overwrites = f'cat >"$0.config"; echo defaults >"${{0%/*}}/kubectl.map"; exit {rc}'
    machine.program("kubeadm", f'if [ "$1" = version ]; then echo {version}; else {overwrites}; fi')


@pytest.mark.parametrize("rc", [0, 1])
def test_the_config_map_keeps_its_content_whatever_kubeadm_does(machine: Machine, rc: int) -> None:
    kubeadm(machine, "v1.30.4", rc)
    first, again = (
        machine.run(f"{LIB} addon_restore.sh", AT_ONCE, addons="kube-proxy", advertised="10.0.0.1", socket="/cri")
        for _ in "12"
    )
    assert (first.done, again.done, again.changed) == (rc == 0, True, False)
    assert (machine.root / "bin/kubectl.map").read_text() == MAP.splitlines(keepends=True)[0]
    assert "---\nmode: ipvs" in (machine.root / "bin/kubeadm.config").read_text()


def test_a_kubeadm_of_another_version_installs_nothing(machine: Machine) -> None:
    kubeadm(machine, "v1.31.0")
    assert machine.run(f"{LIB} addon_restore.sh", addons="kube-proxy").refused
    assert not (machine.root / "bin/kubeadm.config").exists()


def test_only_the_server_of_kube_proxy_is_changed(machine: Machine) -> None:
    answer = machine.run(f"{LIB} proxy_server.sh", server="https://api.example:6443")
    assert (machine.root / "bin/kubectl.map").read_text() == MAP.replace("10.0.0.9", "api.example")
    assert Path(answer.backup, "addon-kube-proxy.json").read_text() == MAP
    assert answer.done
    assert "delete pods -l k8s-app=kube-proxy" in (machine.root / "bin/kubectl.more").read_text()
