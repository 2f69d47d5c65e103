"""Flags are read in one way, whoever reads them and however they are written: =value, or a word of its own."""

from __future__ import annotations

import re

import pytest
import yaml
from builders.authority import Signer
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.records import Answers, captured_answers, cluster_of, each
from builders.unusual_etcd import external_etcd
from builders.unusual_pods import with_separate_values, written

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.flags import (
    flag_value,
    flag_values,
    flags_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.change_lines import manifest_edit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.rbac import kubeadm_config
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Step

PROFILES = ("current", "legacy")
COMPONENTS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")


@pytest.mark.parametrize(
    ("parts", "flags"),
    [
        ("etcd --name=m1 --data-dir=/d", ("--name=m1", "--data-dir=/d")),
        ("etcd --name m1 -data-dir /d", ("--name=m1", "--data-dir=/d")),
        ("etcd --client-cert-auth --name m1", ("--client-cert-auth", "--name=m1")),
        ("etcd --name= m1", ("--name=",)),
        ("--a=b=c --d e=f", ("--a=b=c", "--d=e=f")),
        ("exec etcd --name m1 more words", ("--name=m1",)),
    ],
)
def test_flags_of_words(parts: str, flags: tuple[str, ...]) -> None:
    assert flags_of(parts.split()) == flags


def test_the_last_value_counts() -> None:
    flags = flags_of(["--v", "1", "--x", "--v=2"])
    assert flag_values(flags) == {"v": "2", "x": ""}
    assert (flag_value(flags, "v"), flag_value(flags, "y")) == ("2", "")


def test_the_values_of_a_list_add_up() -> None:
    flags = flags_of(
        ["--etcd-servers=https://a:1", "--x=1", "--etcd-servers=", "--x=2", "--etcd-servers", "https://b:1"]
    )
    assert flag_values(flags) == {"etcd-servers": "https://a:1,https://b:1", "x": "2"}


def separate_values(given: Answers) -> Answers:
    """The same cluster, every manifest with the values of its flags as words of their own."""
    masters = [a for a in given if "masters" in a.groups]
    names = [n for n in COMPONENTS if f"/etc/kubernetes/manifests/{n}.yaml" in masters[0].text]
    return each(given, lambda a: written(a, with_separate_values, *names))


def manifests(cluster: Cluster) -> dict[str, str]:
    """The first master's, by component."""
    m1 = cluster.masters[0]
    assert m1.apiserver is not None
    assert m1.apiserver.manifest is not None
    assert m1.etcd is not None
    assert m1.etcd.manifest is not None
    return {"kube-apiserver": m1.apiserver.manifest.content, "etcd": m1.etcd.manifest.content}


@pytest.mark.parametrize("profile", PROFILES)
def test_what_is_known_of_both_components_is_the_same(profile: str) -> None:
    plain = captured_answers(profile)
    for one, other in zip(cluster_of(plain).masters, cluster_of(separate_values(plain)).masters, strict=True):
        assert one.apiserver is not None
        assert other.apiserver is not None
        assert one.apiserver.flags == other.apiserver.flags
        assert one.apiserver.manifest != other.apiserver.manifest
        assert one.etcd is not None
        assert other.etcd is not None
        reported = [
            (e.name, e.data_flag, e.initial_cluster, e.cert_file, e.client_urls) for e in (one.etcd, other.etcd)
        ]
        assert reported[0] == reported[1]


def steps(given: Answers) -> list[tuple[str, object]]:
    """What is planned, with its arguments."""
    cluster = cluster_of(given)
    planned: tuple[Step, ...] = plan(cluster, diagnose(cluster)[0])[0]
    return [(s.id, s.args) for s in planned]


@pytest.mark.parametrize("outside", [False, True], ids=["own etcd", "external etcd"])
@pytest.mark.parametrize("profile", PROFILES)
def test_what_is_planned_is_the_same(profile: str, outside: bool) -> None:
    broken = Signer(over=lambda *whose: whose == ("m2", "front-proxy-client")).signed(captured_answers(profile))
    broken = external_etcd(broken) if outside else broken
    assert [name for name, _ in steps(broken)] == ["certs_renew@m2"]
    assert steps(separate_values(broken)) == steps(broken)


@pytest.mark.parametrize("profile", PROFILES)
def test_a_flag_is_changed_with_the_word_behind_it(profile: str) -> None:
    plain = manifests(cluster_of(captured_answers(profile)))["kube-apiserver"]
    gone, more = ("enable-admission-plugins", "anonymous-auth"), {"secure-port": "7443"}
    changed = [yaml.safe_load(manifest_edit.set_flags(t, gone, more)) for t in (plain, with_separate_values(plain))]
    reported = [flags_of(pod["spec"]["containers"][0]["command"]) for pod in changed]
    assert reported[0] == reported[1]
    assert flag_value(reported[1], "secure-port") == "7443"
    assert "NodeRestriction" not in changed[1]["spec"]["containers"][0]["command"]


@pytest.mark.parametrize("profile", PROFILES)
def test_kubeadms_memory_is_reported_from_both_alike(profile: str) -> None:
    plain = manifests(cluster_of(captured_answers(profile)))
    seen = [
        kubeadm_config.MasterSettings("kubeadm.k8s.io/v1beta3", each_form, "m1", "https://lb:6443", "cluster.local", ())
        for each_form in (plain, {name: with_separate_values(text) for name, text in plain.items()})
    ]
    ranges = [s.flag("kube-apiserver", "service-cluster-ip-range") for s in seen]
    assert ranges[0] == ranges[1] != "true"
    _, lacked, lost = kubeadm_config.compare(
        {"etcd": {"local": {}}, "apiServer": {}, "apiVersion": "x"}, seen[1], plain
    )
    assert (lacked, lost) == ((), ())


def test_the_probe_reads_a_flag_that_is_given_twice_as_python_does(shell: list[str]) -> None:
    given = ["--etcd-servers=https://a:1", "--secure-port=1", "--etcd-servers=", "--secure-port=2"]
    given += ["--etcd-servers", "https://b:1,https://c:1"]
    text = yaml.safe_dump({"command": ["kube-apiserver", *given]})
    script = 'kr_t=$(printf "%s\\n" "$MANIFEST" | kr_words)\n'
    script += 'for kr_n in etcd-servers secure-port; do kr_pick "$kr_t" "$kr_n"; kr_val "$kr_n" "$KR_PICK"; done\n'
    reported = probe_section(shell, script, MANIFEST=text)
    wanted = {"etcd-servers": "https://a:1,https://b:1,https://c:1", "secure-port": "2"}
    assert {name: reported.value(name) for name in wanted} == wanted == flag_values(flags_of(given))


@pytest.mark.parametrize(
    ("given", "on"),
    [("--x --x=false", "false"), ("--x=false --x", "true"), ("--x=F --x=1", "true"), ("--x=0", "false"), ("--xy", "")],
)
def test_of_what_is_switched_twice_the_last_one_counts(shell: list[str], given: str, on: str) -> None:
    script = (
        'KUBELET_TEXT=$(printf ". %s" "$GIVEN" | tr " " "\\n") KUBELET_SETTINGS=$NL\nkr_switched x x\n'
        'kr_val x "$KR_PICK"\n'
    )
    assert probe_section(shell, script, GIVEN=given).value("x") == on


@pytest.mark.parametrize("given", ["", "=true", "=True", "=false"])
def test_an_api_server_reads_its_encryption_again_where_the_flag_has_no_value(shell: list[str], given: str) -> None:
    flags = [
        "--encryption-provider-config=/e",
        f"--encryption-provider-config-automatic-reload{given}",
        "--etcd-prefix=/r",
    ]
    script = 'kr_encryption "$FLAGS_TEXT" ""\n'
    reported = probe_section(shell, script, FLAGS_TEXT="\n".join([".", *flags]))
    assert (reported.value("encryption_reload") == "true") is (given != "=false")
    assert reported.value("encryption_prefix") == "/r"


@pytest.mark.parametrize("name", ["etcd", "kube-apiserver"])
def test_the_probe_reads_them_as_python_does(shell: list[str], name: str) -> None:
    text = with_separate_values(manifests(cluster_of(captured_answers("current")))[name])
    flags = flag_values(flags_of(yaml.safe_load(text)["spec"]["containers"][0]["command"]))
    script = 'kr_t=$(printf "%s\\n" "$MANIFEST" | kr_words)\n'
    script += "".join(f'kr_pick "$kr_t" {flag}; kr_val {flag} "$KR_PICK"\n' for flag in flags)
    reported = probe_section(shell, script, MANIFEST=text)
    assert {flag: reported.value(flag) for flag in flags} == flags
    assert re.search(r"\n +- --", text)
