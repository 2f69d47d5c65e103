"""Each critical finding leads on: to a runbook, to a command for this cluster, and to the reason for a human."""

from __future__ import annotations

import inspect
import re
import shlex
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
from builders.captured import captured
from builders.check_sources import modules
from builders.rules import for_each

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.advice import READ_LOG, Advice
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.clues import SYMPTOM_CODES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.runbooks import refs_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for, where_to_run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice_values import values_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Refusal

registry.load()
CATALOGUE = (Path(__file__).resolve().parents[4] / "docs" / "catalogue.md").read_text(encoding="utf-8")
NEVER_CRITICAL = set(re.findall(r"^\| `([\w.]+)` \([wi/]+\) \|", CATALOGUE, re.MULTILINE))
DECLARED = engine.finding_types()
CRITICAL = [code for code in DECLARED if code not in NEVER_CRITICAL]
REPAIRED = {case.code for kind in registry.KINDS.values() for case in kind.cases}
CLUSTER = captured("current", "healthy")
OF_THE_NODE = values_of(Finding("", "m1", "critical", ""), CLUSTER.node("m1")).keys()
# The last error of the component's log is all that there is to say about these.
IN_THE_LOG = {
    *SYMPTOM_CODES,
    *("apiserver.flag_rejected", "kubelet.flag_rejected", "controllers.unauthorized", "runtime.cri_not_loaded"),
}
CHANGES = re.compile(
    r"(?:^|[;&|] )(?:rm|mv|cp|mount|umount|swapoff|kill|reboot|fsck|kubeadm (?!version)|sed -i|sysctl -w)"
    r"|\b(?:systemctl|kubectl|etcdctl|crictl|ctr|docker)\b[^;|]* (?:start|stop|restart|delete|del|rmi?|prune|drain)\b"
)
HOSTILE = "x'; touch owned; $(touch owned) `touch owned` \"y"


def finding(code, host="m1", **more):
    return Finding(code, host, "critical", "it is wrong", **more)


def step_for(found, *refusals):
    (step,) = next_steps(Diagnosis((found,), (), refusals, ()), CLUSTER)
    return step.text, step.command[0]


@for_each(CRITICAL)
def test_a_critical_finding_has_advice_of_its_own(code):
    assert code in IN_THE_LOG or DECLARED[code].advice != READ_LOG, "give its check advice="


@for_each([code for code in CRITICAL if code not in REPAIRED])
def test_a_critical_finding_without_a_repair_says_why_a_person_has_to_act(code):
    assert DECLARED[code].why_manual, "give its check why_manual="
    assert f"No repair is made, because {DECLARED[code].why_manual}." in step_for(finding(code))[0]


@for_each(CRITICAL)
def test_a_critical_finding_leads_to_a_runbook(code):
    assert not refs_for(DECLARED[code])[0].startswith("docs/catalogue.md"), "give its check runbooks="


@pytest.mark.parametrize(
    ("code", "line", "page"),
    [
        ("addon.storage_broken", "", "a-volume-is-stuck"),
        ("addon.proxy_broken", "", "an-add-on-fails"),
        ("addon.not_ready", "[FATAL] plugin/loop: Loop (127.0.0.1:5 -> :53) detected", "coredns-crashloopbackoff"),
        ("kubelet.node_reset", "", "a-node-was-reset"),
    ],
)
def test_the_first_link_is_about_what_fails(code, line, page):
    assert refs_for(DECLARED[code], (line,))[0] == f"docs/runbooks/{page}.md"


@for_each(CRITICAL)
def test_no_command_leaves_a_value_to_the_operator_or_gets_past_a_guard(code):
    for advice in DECLARED[code].all_advice:
        assert not re.search(r"\b(?:FILE|PATH|NAME|NODE|HOST|POD|NAMESPACE|ID)\b", advice.command)
        assert not CHANGES.search(advice.command)


@pytest.mark.parametrize("command", ["swapoff -a", "lsblk; mount /data", "kubectl -n a delete pod b", "rm -r /x"])
def test_a_command_that_changes_the_node_is_noticed(command):
    assert CHANGES.search(command)


@for_each(engine.CHECKS)
def test_each_placeholder_has_a_value_from_the_node_or_from_its_check(check):
    given = OF_THE_NODE | modules()[check.function.__module__].literals
    if shared := check.function.__globals__.get("advice_values"):  # the report fills that advice, too
        given |= set(re.findall(r'"(\w+)":', inspect.getsource(shared)))
    for declared in check.reports:
        assert {name for advice in declared.all_advice for name in advice.placeholders} - given == set()


def test_each_command_is_sh_whatever_the_values_are():
    every = (advice for declared in DECLARED.values() for advice in declared.all_advice)
    commands = [advice.filled(dict.fromkeys(advice.placeholders, (HOSTILE,))).command for advice in every]
    assert [command for command in commands if "touch" in shlex.split(command)] == []
    subprocess.run(["sh", "-n"], input="\n".join(commands), text=True, check=True)


def test_a_value_stays_one_word(tmp_path):
    command = Advice("look", "printf %s {file}").filled({"file": (HOSTILE,)}).command
    said = subprocess.run(["sh", "-c", command], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert said.stdout == HOSTILE
    assert list(tmp_path.iterdir()) == []


def test_the_most_exact_advice_counts_whose_values_are_known():
    exact = finding("host.mount_missing", values={"mount": ("/my data",), "device": ("/dev/vdb",)})
    assert advice_for(exact, CLUSTER).command == "lsblk -f; ls -la '/my data'"
    assert advice_for(finding("host.mount_missing"), CLUSTER).command == "findmnt --verify"


@pytest.mark.parametrize(("kind", "client"), [("containerd", "ctr"), ("docker", "docker"), ("crio", "crictl")])
def test_images_are_listed_with_the_client_of_the_runtime(kind, client):
    nodes = tuple(replace(node, runtime=replace(node.runtime, kind=kind)) for node in CLUSTER.nodes)
    assert advice_for(finding("runtime.image_missing"), replace(CLUSTER, nodes=nodes)).command.split()[0] == client


def test_kubectl_is_run_on_a_control_plane_node_that_answers():
    found = finding("node.takes_no_pods", "w1")
    without_m1 = replace(CLUSTER, nodes=(replace(CLUSTER.nodes[0], reachable=False), *CLUSTER.nodes[1:]))
    host, command = where_to_run(advice_for(found, without_m1), found, without_m1)
    assert host == "m2"
    assert command == "export KUBECONFIG=/etc/kubernetes/admin.conf; kubectl describe node w1"


def test_the_checksums_of_the_cas_include_that_of_etcd():
    assert "/etc/kubernetes/pki/etcd/ca.crt" in advice_for(finding("pki.ca_differs"), CLUSTER).command


def test_a_refused_repair_shows_the_advice_of_its_finding():
    found = finding("host.ip_forward_off", repair="ip_forward")
    text, command = step_for(found, Refusal("ip_forward", "m1", (found.code,), "this node is a container"))
    assert '"Refused repairs" says why it was not repaired. With that in mind, set net.ipv4.ip_forward to 1' in text
    assert command.startswith("grep -rn ip_forward ")
