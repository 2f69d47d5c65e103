"""The repairs of CoreDNS and kube-proxy keep what an administrator has configured."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from builders.confined import step
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import Undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

LIB = "api.sh x509.sh admin.sh object_lib.sh addon_lib.sh"
PROXY = "GET /apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy"
MAP = '"data": "  server: https://10.0.0.9:6443\\n  name: a",\n  "resourceVersion": "7",\n'
KUBECTL = """case $* in
  *kubeadm-config*) printf 'apiVersion: kubeadm.k8s.io/v1beta3\\nkubernetesVersion: v1.30.1\\n' ;;
  *jsonpath*) echo 'mode: ipvs' ;;
  *' get '*) cat "$0.map" ;;
  *' replace '*) tee "$0.map" ;;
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


def test_an_addon_of_which_nothing_is_left_gets_the_defaults(machine: Machine) -> None:
    kubeadm(machine, "v1.30.4")
    machine.program("kubectl", KUBECTL.replace("echo 'mode: ipvs'", ":"))
    (machine.root / "bin/kubectl.map").write_text("")
    answer = machine.run(f"{LIB} addon_restore.sh", AT_ONCE, addons="kube-proxy", advertised="10.0.0.1", socket="/cri")
    assert (answer.done, (machine.root / "bin/kubectl.map").read_text()) == (True, "defaults\n")
    assert (machine.root / "bin/kubeadm.config").read_text().count("---") == 1


def test_a_kubeadm_of_another_version_installs_nothing(machine: Machine) -> None:
    kubeadm(machine, "v1.31.0")
    assert machine.run(f"{LIB} addon_restore.sh", addons="kube-proxy").refused
    assert not (machine.root / "bin/kubeadm.config").exists()


@pytest.mark.parametrize(
    ("stored", "service", "refused"),
    [
        ("dns:\\n  disabled: true", 404, True),
        ("dns: {}", 200, True),
        ("dns: {}\\nproxy:\\n  disabled: true", 404, False),
    ],
)
def test_kubeadm_does_not_replace_the_coredns_of_an_installer(machine, stored, service, refused):
    kubeadm(machine, "v1.30.4")
    machine.program("kubectl", KUBECTL.replace("kubernetesVersion:", f"{stored}\\nkubernetesVersion:"))
    machine.answers({"GET /api/v1/namespaces/kube-system/services/coredns": [(service, "{}")]})
    answer = machine.run(f"{LIB} addon_restore.sh", addons="coredns", precheck="1")
    assert ("let your installer" in str(answer.refused), answer.done) == (refused, not refused)


def test_only_the_server_of_kube_proxy_is_changed(machine: Machine) -> None:
    answer = machine.run(f"{LIB} proxy_server.sh", server="https://api.example:6443")
    assert (machine.root / "bin/kubectl.map").read_text() == MAP.replace("10.0.0.9", "api.example")
    assert Path(answer.backup, "addon-kube-proxy.json").read_text() == MAP
    assert answer.done
    assert Path(answer.values["mark"]).is_file()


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


def test_the_pods_of_kube_proxy_are_marked_for_the_next_run_after_a_power_cut(machine: Machine) -> None:
    machine.run(f"{LIB} proxy_server.sh", POWER_CUT, server="https://api.example:6443")
    assert not (machine.root / "bin/kubectl.more").exists()
    assert (machine.root / "vault/run1/unfinished-proxy-pods").is_file()
    assert "api.example" in (machine.root / "bin/kubectl.map").read_text()


SYSTEM = "/api/v1/namespaces/kube-system"
DNS = "/apis/apps/v1/namespaces/kube-system/deployments/coredns"
METADATA = {"uid": "u", "resourceVersion": "7"}


def shown(**content: object) -> tuple[int, str]:
    return 200, json.dumps({"metadata": METADATA, **content}, separators=(",", ":"))


def planned(machine: Machine, now: dict[str, tuple[int, str]], *named: str) -> Undo:
    machine.answers({f"GET {path}": [answer] for path, answer in now.items()})
    told = step(machine.shell, machine.root, run_undo.SCRIPTS, do="tell", id="run1")
    read = machine.run(f"{LIB} object_undo.sh", do="read", paths=" ".join(now))
    return run_undo.undo_in(told.values, named, read.values)


@pytest.mark.parametrize("rc", [0, 1])
def test_an_undo_deletes_only_what_kubeadm_has_created(machine: Machine, rc: int) -> None:
    kubeadm(machine, "v1.30.4", rc)
    account, settings = f"{SYSTEM}/serviceaccounts/coredns", f"{SYSTEM}/configmaps/coredns"
    running = shown(
        status={"readyReplicas": 1}, metadata={**METADATA, "annotations": {"deployment.kubernetes.io/revision": "1"}}
    )
    made = [(404, "{}"), shown()]
    machine.answers({f"GET {DNS}": [*made, running], f"GET {account}": made, f"GET {settings}": [shown()]})
    machine.run(f"{LIB} addon_restore.sh", "KR_STEP=addon_restore@m1", addons="coredns", advertised="a", socket="/cri")
    now = {DNS: running, account: shown(secrets=[{"name": "coredns-token-a"}]), settings: shown()}
    assert planned(machine, now).objects == ()
    undo = planned(machine, now, "addon_restore")
    assert [(path, change.request[0]) for path, change in undo.objects] == [(DNS, "DELETE"), (account, "DELETE")]
    scaled = planned(machine, {**now, DNS: shown(spec={"replicas": 5})}, "addon_restore")
    assert scaled == Undo(kept=(("addon_restore", f"{DNS} was changed after this run"),))


def server_changed(machine: Machine, user: str) -> Undo:
    path, file = f"{SYSTEM}/configmaps/kube-proxy", machine.root / "bin/kubectl.map"
    before = shown(data={"kubeconfig.conf": f"server: https://old:6443\n  {user}\n"})
    file.write_text(before[1])
    machine.answers({f"GET {path}": [before]})
    assert machine.run(f"{LIB} proxy_server.sh", "KR_STEP=proxy_server@m1", server="https://new:6443").done
    return planned(machine, {path: (200, file.read_text())}, "proxy_server")


def test_an_undo_restores_the_server_and_says_that_the_pods_keep_theirs(machine: Machine) -> None:
    undo = server_changed(machine, "tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token")
    ((__, change),) = undo.objects
    assert "https://old:6443" in change.request[1]
    assert "rollout restart daemonset kube-proxy" in run_undo.kept(undo)[0]


@pytest.mark.parametrize("user", ["token: abc", '{"token": "abc"}', "client-key-data: abc", "password: abc"])
def test_a_credential_of_kube_proxy_stays_on_the_node(machine: Machine, user: str) -> None:
    undo = server_changed(machine, user)
    assert (undo.objects, list(dict(undo.kept))) == ((), ["proxy_server"])
    assert (machine.root / "vault/run1/objects").read_text().split()[2::4] == ["?", "?"]


def test_an_ipv6_server_of_kube_proxy_is_replaced_whole(machine):
    stored = machine.root / "bin/kubectl.map"
    stored.write_text(MAP.replace("10.0.0.9", "[fd00::9]"))
    assert machine.run(f"{LIB} proxy_server.sh", server="https://[fd00::1]:6443").done
    assert stored.read_text() == MAP.replace("10.0.0.9", "[fd00::1]")
