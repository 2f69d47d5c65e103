"""The backup before the pod of a network plugin is replaced."""

from __future__ import annotations

from pathlib import Path

from builders.small_steps import Machine


def test_the_configuration_that_a_new_pod_overwrites_is_backed_up(shell: list[str], tmp_path: Path) -> None:
    (folder := tmp_path / "net.d").mkdir()
    for name in ("10-calico.conflist", "calico-kubeconfig"):
        (folder / name).write_text("edited")
    answer = Machine(tmp_path, shell, places={"/etc/cni/net.d": folder}).run("network_keep.sh")
    kept = {path.name: path.read_text() for path in Path(f"{answer.backup}/files{folder}").iterdir()}
    assert (kept, answer.done, answer.changed) == ({"10-calico.conflist": "edited"}, True, False)
