"""Only the pods that install the network plugin are deleted, and a second one only after the first was replaced."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.small_steps import AT_ONCE, Machine

SCRIPTS = "api.sh x509.sh admin.sh addon_lib.sh network_pod.sh"
OTHERS = """\
monitoring|exporter-a|DaemonSet|exporter|true|/ /proc|True
shop|db-0|StatefulSet|db|true|/etc/cni/net.d|True
istio|cni-a|DaemonSet|cni||/etc/cni/net.d|True
kube-system|reader-a|DaemonSet|reader|true|/etc/cni/net.d/other|True
"""
PLUGINS = """\
net|calico-old|DaemonSet|calico|true|/lib/modules /etc/cni/net.d /opt/cni/bin|True
net|multus-old|DaemonSet|multus|true|/etc/cni/|False
"""
KUBECTL = """case $* in
  *' get '*) cat "$0.pods" ;;
  *) echo "$6 $9" >>"$0.deleted"; sed -i "$(cat "$0.then")" "$0.pods" ;;
esac"""


@pytest.mark.parametrize(
    ("pods", "then", "deleted", "is_done"),
    [
        (PLUGINS, "s/-old/-new/; s/False/True/", ["net calico-old", "net multus-old"], True),
        (PLUGINS, "", ["net calico-old"], False),  # it stays Terminating
        (PLUGINS, "/calico/ { s/-old/-new/; s/True/False/; }", ["net calico-old"], False),
        ("", "", [], False),
    ],
)
def test_what_is_deleted(
    shell: list[str], tmp_path: Path, pods: str, then: str, deleted: list[str], is_done: bool
) -> None:
    machine = Machine(tmp_path, shell)
    machine.program("kubectl", KUBECTL)
    for name, text in {"pods": OTHERS + pods, "then": then, "deleted": ""}.items():
        (tmp_path / f"bin/kubectl.{name}").write_text(text)
    answer = machine.run(SCRIPTS, AT_ONCE, node="w1")
    assert (tmp_path / "bin/kubectl.deleted").read_text().splitlines() == deleted
    assert (answer.done, bool(answer.refused)) == (is_done, not pods)


def test_the_configuration_that_a_new_pod_overwrites_is_backed_up(shell: list[str], tmp_path: Path) -> None:
    (folder := tmp_path / "net.d").mkdir()
    for name in ("10-calico.conflist", "calico-kubeconfig"):
        (folder / name).write_text("edited")
    answer = Machine(tmp_path, shell, places={"/etc/cni/net.d": folder}).run("network_keep.sh")
    kept = {path.name: path.read_text() for path in Path(f"{answer.backup}/files{folder}").iterdir()}
    assert (kept, answer.done, answer.changed) == ({"10-calico.conflist": "edited"}, True, False)
