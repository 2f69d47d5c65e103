"""A component's manifest, flags and host files are found in any format and location."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml
from builders.probe_functions import probe_section

POD = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "x", "labels": {"component": "kube-apiserver", "tier": "control-plane"}},
    "spec": {
        "containers": [
            {
                "command": ["kube-apiserver", "--secure-port=7443", "--advertise-address=fd00::1", "--v", "4"],
                "livenessProbe": {"httpGet": {"path": "/livez", "port": 7443}},
                "name": "own",
                "volumeMounts": [
                    {"mountPath": "/etc/ssl", "name": "certs", "readOnly": True},
                    {"mountPath": "/etc/kubernetes/pki", "name": "pki"},
                ],
            }
        ],
        "volumes": [
            {"hostPath": {"path": "/usr/ssl", "type": "Directory"}, "name": "certs"},
            {"name": "pki", "hostPath": {"path": "/srv/pki"}},
        ],
    },
}
LABEL_ONLY = {**POD, "spec": {"containers": [{"command": ["/bin/x"]}]}}
COMMAND_ONLY = {**POD, "metadata": {"name": "x"}}
FORMS: dict[str, Callable[[object], str]] = {
    "yaml": lambda pod: str(yaml.safe_dump(pod)),
    "flow": lambda pod: str(yaml.safe_dump(pod, default_flow_style=True, width=60)),
    "one line": lambda pod: str(yaml.safe_dump(pod, default_flow_style=True, width=9999)),
    "json": json.dumps,
    "json compact": lambda pod: json.dumps(pod, separators=(",", ":")),
    "json with lines": lambda pod: json.dumps(pod, indent=2),
}


def found(shell: list[str], folder: Path, *components: str) -> list[str]:
    """Names of the manifests found for these components."""
    script = f"KR_MANIFESTS='{folder}' KR_HELD='{folder}/none'; kr_pod_files; kr_manifests\n"
    script += "\n".join(f'kr_manifest {name}; kr_val found "$KR_MANIFEST"' for name in components)
    return [path.rpartition("/")[2] for path in probe_section(shell, script).all("found")]


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("pod", [POD, LABEL_ONLY, COMMAND_ONLY], ids=["both", "label", "command"])
def test_a_manifest_is_found_in_every_form(shell: list[str], tmp_path: Path, form: str, pod: dict[str, object]) -> None:
    (tmp_path / "any name").write_text(FORMS[form](pod))
    (tmp_path / "README").write_text("kube-apiserver.yaml is not to be edited\n# component: kube-apiserver\n")
    assert found(shell, tmp_path, "kube-apiserver", "etcd", "kube-scheduler") == ["any name", "", ""]


def test_only_the_first_document_counts(shell: list[str], tmp_path: Path) -> None:
    other = json.dumps({**POD, "metadata": {"labels": {"component": "etcd"}}, "spec": {}})
    (tmp_path / "all").write_text(f"# ours\n---\n{yaml.safe_dump(POD)}---\n{other}\n")
    assert found(shell, tmp_path, "kube-apiserver", "etcd") == ["all", ""]
    script = f"KR_POD_FILES='{tmp_path}/all'; kr_manifests; kr_manifest kube-apiserver; kr_val told \"$KR_TEXT\""
    assert probe_section(shell, script).value("told").startswith(". --secure-port=7443 ")


@pytest.mark.parametrize("content", ["", "\0" * 900, "apiVersion: v1\nkind: Po"], ids=["empty", "nul", "torn"])
def test_a_manifest_without_any_flag_leaves_the_usual_places(shell: list[str], tmp_path: Path, content: str) -> None:
    (tmp_path / "etcd.yaml").write_text(content)
    script = f"KR_MANIFESTS='{tmp_path}' KR_HELD=/none; kr_pod_files; kr_manifests; kr_manifest etcd\n"
    script += f'kr_path "$KR_TEXT" cert-file {tmp_path}; kr_val place "$KR_PICK"'
    assert probe_section(shell, script).value("place") == str(tmp_path)


def test_of_two_the_plain_name_counts(shell: list[str], tmp_path: Path) -> None:
    for name in ("a-copy.yaml", "kube-apiserver.yaml"):
        (tmp_path / name).write_text(yaml.safe_dump(POD))
    assert found(shell, tmp_path, "kube-apiserver") == ["kube-apiserver.yaml"]


@pytest.mark.parametrize("form", FORMS)
def test_flags_and_mounts_are_read_in_every_form(shell: list[str], tmp_path: Path, form: str) -> None:
    path = tmp_path / "x"
    path.write_text(FORMS[form](POD))
    script = f"""
      KR_POD_FILES='{path}'
      kr_manifests
      kr_manifest kube-apiserver
      for kr_name in secure-port advertise-address v none; do
        kr_pick "$KR_TEXT" "$kr_name" -
        kr_val "$kr_name" "$KR_PICK"
      done
      kr_val pki "$(kr_mounted '{path}' /etc/kubernetes/pki/ca.crt)"
      kr_val ssl "$(kr_mounted '{path}' /etc/ssl/x)"
      KR_ARG_PORT=6443; KR_PORTS=' 6443=any 7443=four '; kr_open_ports"""
    seen = probe_section(shell, script)
    flags = [seen.value(name) for name in ("secure-port", "advertise-address", "v", "none")]
    assert flags == ["7443", "fd00::1", "4", "-"]
    assert (seen.value("pki"), seen.value("ssl")) == ("/srv/pki/ca.crt", "/usr/ssl/x")
    assert seen.all("open_port") == ("7443",)


def places(shell: list[str], folder: Path, config: str, kubelet: str = "") -> tuple[str, str, str]:
    """The manifests' directory, where manifests are put aside, and where kubeconfigs lie."""
    (folder / "config.yaml").write_text(config)
    kubeconfig = kubelet or f"{folder}/etc/kubernetes/kubelet.conf"
    script = 'KR_UNIT_DIRS=/none; kr_discover; kr_val m "$KR_MANIFESTS"; kr_val h "$KR_HELD"; kr_val c "$KR_CONF_DIR"'
    seen = probe_section(
        shell, script, KR_SET_KUBELET_CONFIG=f"{folder}/config.yaml", KR_SET_KUBELET_KUBECONFIG=kubeconfig
    )
    return seen.value("m"), seen.value("h"), seen.value("c")


def test_a_slash_behind_static_pod_path_is_no_other_place(shell: list[str], tmp_path: Path) -> None:
    home = tmp_path / "etc/kubernetes"
    (home / "manifests").mkdir(parents=True)
    (home / "admin.conf").touch()
    expected = (f"{home}/manifests", f"{home}/kuberevive-held", str(home))
    for slash in ("", "/", "//"):
        assert places(shell, tmp_path, f"staticPodPath: {home}/manifests{slash}\n") == expected


def test_manifests_elsewhere_say_nothing_of_the_kubeconfigs(shell: list[str], tmp_path: Path) -> None:
    home, elsewhere = tmp_path / "etc/kubernetes", tmp_path / "etc/kubelet.d"
    home.mkdir(parents=True)
    elsewhere.mkdir()
    config = f"staticPodPath: {elsewhere}\n"
    held = f"{tmp_path}/etc/kuberevive-held"
    assert places(shell, tmp_path, config) == (str(elsewhere), held, "/etc/kubernetes")
    (home / "admin.conf").touch()
    assert places(shell, tmp_path, config) == (str(elsewhere), held, str(home))
    (home / "admin.conf").unlink()
    command = ["kube-controller-manager", f"--kubeconfig={home}/controller-manager.conf"]
    (elsewhere / "m.yaml").write_text(yaml.safe_dump({"kind": "Pod", "spec": {"containers": [{"command": command}]}}))
    assert places(shell, tmp_path, config, "/var/lib/kubelet/kubeconfig") == (str(elsewhere), held, str(home))


def test_a_link_to_the_manifests_is_followed_before_anything_is_put_aside(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "data/manifests").mkdir(parents=True)
    (tmp_path / "manifests").symlink_to(tmp_path / "data/manifests")
    seen = places(shell, tmp_path, f"staticPodPath: {tmp_path}/manifests/\n")
    assert seen[:2] == (f"{tmp_path}/manifests", f"{tmp_path}/data/kuberevive-held")
