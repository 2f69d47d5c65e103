"""The repairs of CoreDNS and kube-proxy keep what an administrator has configured."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import Answer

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


POWER_CUT = "kr_did() { kill -KILL $$; }"  # after the first change, and without any trap


def finish(machine: Machine) -> Answer:
    (mark,) = machine.root.glob("vault/run1/unfinished-*")
    answer, again = (machine.run(f"{LIB} addon_finish.sh", "KR_RUN=run2", marks=mark) for _ in "12")
    assert (answer.done, answer.changed, mark.exists(), again.done, again.changed) == (True, True, False, True, False)
    return answer


def test_the_next_run_puts_the_config_map_back_after_a_power_cut(machine: Machine) -> None:
    kubeadm(machine, "v1.30.4")
    machine.run(f"{LIB} addon_restore.sh", POWER_CUT, addons="kube-proxy", advertised="10.0.0.1", socket="/cri")
    assert Path(finish(machine).backup, "addon-kube-proxy-after-run1.json").read_text() == "defaults\n"
    assert (machine.root / "bin/kubectl.map").read_text() == MAP.splitlines(keepends=True)[0]


def test_the_next_run_restarts_kube_proxy_after_a_power_cut(machine: Machine) -> None:
    machine.run(f"{LIB} proxy_server.sh", POWER_CUT, server="https://api.example:6443")
    assert not (machine.root / "bin/kubectl.more").exists()
    finish(machine)
    assert "delete pods -l k8s-app=kube-proxy" in (machine.root / "bin/kubectl.more").read_text()
    assert "api.example" in (machine.root / "bin/kubectl.map").read_text()
