"""Tests in every shell which parts of manifests and kubelet configurations leave the node, with a table of secrets."""

from __future__ import annotations

import json
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from builders.captured import FIXTURES
from builders.confined import without_processes
from builders.probe_functions import everything, probe_section
from builders.wire import read_probe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.static_pods import (
    StaticPod,
    _static_pod,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact

SECRET = "hunter2"


ETCD = """\
apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://10.0.0.1:2379
  creationTimestamp: null
  labels:
    component: etcd
    tier: control-plane
  name: etcd
  namespace: kube-system
spec:
  containers:
  - command:
    - etcd
    - --advertise-client-urls=https://10.0.0.1:2379
    - --initial-cluster=m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380
    - --initial-cluster-token=etcd-cluster
    - --client-cert-auth=true
    - --auth-token-ttl=300
    - "--name=m1"
    image: registry.k8s.io/etcd:3.5.0@sha256:0a
    env:
    - name: HTTPS_PROXY
      value: http://proxy.example.org:3128
    - name: ETCD_QUOTA_BACKEND_BYTES
      value: "8589934592"
    livenessProbe:
      httpGet:
        host: 127.0.0.1
        path: /health?exclude=NOSPACE&serializable=true
        port: 2381
    name: etcd
    resources: {}
  hostNetwork: true
  volumes:
  - hostPath:
      path: /etc/kubernetes/pki/etcd
      type: DirectoryOrCreate
    name: etcd-certs
status: {}
"""


def own_awk(shell: list[str]) -> str:
    """With busybox also its awk, which reads programs and NULs otherwise than others do."""
    return 'awk() { busybox awk "$@"; }\n' if shell[0] == "busybox" else ""


def sent(shell: list[str], path: Path, text: str, mode: str) -> FileFact:
    path.write_text(text, newline="")
    own = f"'{path}'" if mode == "component" else ""
    script = f"{own_awk(shell)}ETCD_MANIFEST={own} APISERVER_MANIFEST= KCM_MANIFEST= SCHEDULER_MANIFEST="
    fact = probe_section(shell, f"{script}; kr_guarded '{path}' {mode}").file(str(path))
    assert SECRET not in fact.content, fact.content
    return fact


def test_a_manifest_as_kubeadm_writes_it_leaves_as_it_is(shell: list[str], tmp_path: Path) -> None:
    assert sent(shell, tmp_path / "etcd.yaml", ETCD, "component").content == ETCD
    long = ETCD + "# " + "x" * 300_000
    assert sent(shell, tmp_path / "etcd.yaml", long, "component").content == ETCD


INTO = "    resources: {}\n"
SECRETS = {
    "env": f"    env:\n    - name: ROOT\n      value: {SECRET}\n",
    "env, value first": f"    env:\n    - value: {SECRET}\n      name: HTTP_PROXY\n",
    "env, after a harmless one": f"    env:\n    - {{name: TZ, value: UTC}}\n    - {{value: {SECRET}, name: ROOT}}\n",
    "env, flow": f'    env: [{{name: A, value: b}}, {{"name": "ROOT", "value": "{SECRET}"}}]\n',
    "env, flow over lines": f"    env: [\n      {{name: ROOT,\n       value: '{SECRET}'}}\n    ]\n",
    "env, block": f"    env:\n    - name: ROOT\n      value: |\n        {SECRET}\n",
    "env, quoted over lines": f'    env:\n    - name: ROOT\n      value: "a\n        {SECRET}"\n',
    "proxy with a password": f"    env:\n    - name: HTTPS_PROXY\n      value: http://me:{SECRET}@proxy:3128\n",
    "flag": f"    args:\n    - --root-password={SECRET}\n    - '--x-token={SECRET}'\n",
    "flag and value": f'    args: ["--client-secret", "{SECRET}"]\n    more:\n    - --password\n    - {SECRET}\n',
    "user": f'    args:\n    - --user\n    - root:{SECRET}\n    x: [sh, -c, "etcdctl --user root:{SECRET} get x"]\n',
    "url": f"    args:\n    - --webhook=https://me:{SECRET}@hook.example.org/x\n",
    "script": f"    args:\n    - -c\n    - export TOKEN={SECRET}; exec etcd\n",
    "script in a block": f"    args:\n    - |\n      PW={SECRET}\n      exec etcd\n",
    "script, folded": f"    args:\n    - exec etcd\n      {SECRET}\n",
    "header": f"    httpHeaders:\n    - name: Authorization\n      value: Bearer {SECRET}\n",
    "annotation": (
        f"    annotations:\n      my/token: {SECRET}\n      kubectl.kubernetes.io/last-applied-configuration: "
        f"'{SECRET}'\n"
    ),
    "comment": f"    #- name: ROOT_PASSWORD\n    #  value: {SECRET}\n    x: y # token {SECRET}\n",
}


@pytest.mark.parametrize("text", SECRETS.values(), ids=SECRETS)
def test_no_secret_of_a_control_planes_manifest_leaves_and_all_else_does(
    shell: list[str], tmp_path: Path, text: str
) -> None:
    fact = sent(shell, tmp_path / "etcd.yaml", ETCD.replace(INTO, INTO + text), "component")
    data, plain = yaml.safe_load(fact.content), yaml.safe_load(ETCD)
    for each in (data, plain):
        each["spec"]["containers"][0] = {
            k: each["spec"]["containers"][0][k] for k in ("command", "image", "livenessProbe")
        }
    assert data == plain


@pytest.mark.parametrize("text", SECRETS.values(), ids=SECRETS)
@pytest.mark.parametrize("form", ["yaml", "json"])
def test_of_any_other_pod_only_its_shape_leaves(shell: list[str], tmp_path: Path, text: str, form: str) -> None:
    parts = ETCD.replace(INTO, f"{INTO}{text}    secretless: {SECRET}\n    list: [{SECRET}]\n")
    parts = parts.replace("  annotations:\n", f"  annotations:\n    name: {SECRET}\n", 1).replace(
        "serializable=true", SECRET
    )
    if form == "json":
        parts = json_of(yaml.safe_load(parts))
    fact = sent(shell, tmp_path / "vip.yaml", parts, "foreign")
    data = yaml.safe_load(fact.content)
    spec = data["spec"]
    assert (data["kind"], data["metadata"]["name"], data["metadata"]["namespace"]) == ("Pod", "etcd", "kube-system")
    assert spec["hostNetwork"] is True
    assert [(c["name"], c["image"]) for c in spec["containers"]] == [("etcd", "registry.k8s.io/etcd:3.5.0@sha256:0a")]
    assert spec["volumes"][0]["hostPath"]["path"] == "/etc/kubernetes/pki/etcd"
    assert set(spec["containers"][0]["command"]) == {"blanked"}
    assert fact.size == len(parts)


def json_of(data: object) -> str:
    return json.dumps(data, indent=1)


POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: x\n    image: y\n"


@pytest.mark.parametrize(
    ("text", "good"),
    [
        (POD, True),
        (POD.replace("metadata: {name: a}", "metadata: {name: a"), False),
        (POD + "   bad: x\n", False),
        (POD + "\ttab: x\n", False),
        (POD + "<<<<<<< HEAD\n", False),
        (POD + '    command: "sh -c\n', False),
        (POD + '    command: "sh -c\n      x"\n', True),
        (POD.replace("kind: Pod", "kind: Service"), False),
        (POD.replace("kind: Pod\n", ""), False),
        ("", False),
        ("\0" * 500, False),
        (POD + "\0" * 500, False),
        ("hello\n", False),
        (POD.replace("  - name: x\n    image: y\n", "").replace("containers:", "containers: []"), False),
        (POD.replace("\n", "\r\n"), True),
    ],
)
def test_what_kubelet_cannot_read_is_still_seen(shell: list[str], tmp_path: Path, text: str, good: bool) -> None:
    """Of the shape alone the same is judged as of the whole."""
    path = tmp_path / "pod.yaml"
    seen = _static_pod(sent(shell, path, text, "foreign"))
    whole = _static_pod(probe_section(shell, f"KR_SECRET=; kr_file '{path}'").file(str(path)))
    assert (not seen.problem, not whole.problem) == (good, good)
    assert seen.pod == whole.pod
    if not whole.problem.startswith("is not YAML"):
        assert seen == whole
    assert isinstance(seen, StaticPod)


@pytest.mark.parametrize(
    "text",
    [
        f"staticPodURLHeader:\n  Authorization:\n  - Bearer {SECRET}\n",
        f"staticPodURLHeader: {{Authorization: [Bearer {SECRET}]}}\n",
        f"staticPodURLHeader: {{\n  Authorization: ['Bearer {SECRET}']\n}}\n",
        f"staticPodURL: https://me:{SECRET}@pods.example.org/\n",
        f"# the token is {SECRET}\n",
    ],
)
@pytest.mark.parametrize("form", ["yaml", "json"])
def test_of_the_kubelets_configuration_all_but_its_headers_leaves(
    shell: list[str], tmp_path: Path, text: str, form: str
) -> None:
    before = (
        "kind: KubeletConfiguration\nauthentication:\n  x509:\n    clientCAFile: /ca.crt\nclusterDNS:\n- 10.96.0.10\n"
    )
    parts = before + text + "staticPodPath: /etc/kubernetes/manifests\n"
    if form == "json":
        parts = json_of(yaml.safe_load(parts))
    data = yaml.safe_load(sent(shell, tmp_path / "config.yaml", parts, "config").content)
    for key in ("staticPodURLHeader", "staticPodURL"):
        data.pop(key, None)
    assert data == {**yaml.safe_load(before), "staticPodPath": "/etc/kubernetes/manifests"}


def test_where_awk_fails_nothing_leaves(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "awk").write_text("#!/bin/sh\nexit 1\n")
    (tmp_path / "bin" / "awk").chmod(0o755)
    path = tmp_path / "etcd.yaml"
    path.write_text(ETCD)
    for mode in ("component", "foreign", "config"):
        fact = probe_section(shell, f"kr_guarded '{path}' {mode}", tmp_path / "bin").file(str(path))
        assert (fact.state, fact.content) == ("withheld", "")


def test_no_secret_of_a_static_pod_or_of_the_kubelet_is_in_the_whole_answer(shell: list[str], tmp_path: Path) -> None:
    manifests = tmp_path / "manifests"
    manifests.mkdir()
    all_of_them = "".join(
        text.replace("    ", f"    x{i}", 1) for i, text in enumerate(SECRETS.values()) if "#" not in text
    )
    (manifests / "vip.yaml").write_text(ETCD.replace("etcd", "vip").replace(INTO, INTO + all_of_them))
    for number, text in enumerate(SECRETS.values()):
        (manifests / f"pod{number}.yaml").write_text(ETCD.replace("etcd", "vip").replace(INTO, INTO + text))
    (manifests / "etcd.yaml").write_text(ETCD.replace(INTO, INTO + SECRETS["env"]))
    api = ETCD.replace("etcd\n", "kube-apiserver\n").replace(INTO, INTO + SECRETS["flag"])
    (manifests / "kube-apiserver.yaml").write_text(api)
    config = f"kind: KubeletConfiguration\nstaticPodURLHeader:\n  X:\n  - {SECRET}\nstaticPodPath: {manifests}/\n"
    (tmp_path / "config.yaml").write_text(config)
    script = probe_script.assemble(
        probe_script.LIMITS, {"MANIFESTS": str(manifests), "KUBELET_CONFIG": str(tmp_path / "config.yaml")}
    )
    script = without_processes(script)
    done = subprocess.run([*shell, "-s"], input=script, capture_output=True, text=True, timeout=120, check=False)
    answer = everything(done.stdout)
    assert "kube-apiserver" in answer
    assert "KubeletConfiguration" in answer
    assert [line for line in answer.splitlines() if SECRET in line] == []


def test_of_real_nodes_everything_that_is_judged_still_leaves(shell: list[str], tmp_path: Path) -> None:
    """Captured manifests and configurations pass unchanged, and are judged the same when sent as foreign pods."""
    texts: dict[str, str] = {}
    for path in sorted(FIXTURES.rglob("*.txt")):
        answer = path.read_text(encoding="utf-8").partition("\n")[2]
        for fact in read_probe(answer).sections["kubelet"].files.values():
            if fact.content and fact.path.endswith((".yaml", ".yml")):
                texts[f"{len(texts)}{'c' if 'manifests' in fact.path else 'k'}"] = fact.content
    assert len(texts) > 40
    script = own_awk(shell)
    for name, text in texts.items():
        (tmp_path / name).write_text(text, newline="")
        script += f"kr_guarded '{tmp_path}/{name}' {'component' if name.endswith('c') else 'config'}\n"
    same = probe_section(shell, script)
    assert [name for name, text in texts.items() if same.file(f"{tmp_path}/{name}").content != text] == []
    pods = [name for name in texts if name.endswith("c")]
    shapes = probe_section(shell, "".join(f"kr_guarded '{tmp_path}/{name}' foreign\n" for name in pods))
    for name in pods:
        at = f"{tmp_path}/{name}"
        # A foreign pod's own words stay on the node, and with them the paths in them; what it mounts is told.
        assert _static_pod(shapes.file(at)) == replace(_static_pod(same.file(at)), paths=())
