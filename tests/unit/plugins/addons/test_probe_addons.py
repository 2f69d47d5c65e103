"""The section addon_node, on files as a kubelet and libcni leave them."""

from __future__ import annotations

import base64
import json
import os

import pytest
from builders.probe_functions import follow_up_script, probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.addons.addon_facts import parse

CONFIG = '{\n  "name": "lab",\n  "plugins": [{"type": "bridge", "ipam": {"subnet": "10.244.1.0/24"}}]\n}\n'


def cached(config, pod):
    names = [["K8S_POD_NAME", pod], ["K8S_POD_NAMESPACE", "shop"]]
    return json.dumps({"config": base64.b64encode(config.encode()).decode(), "cniArgs": names}, separators=(",", ":"))


def test_last_words_and_the_configuration_of_earlier_pods(tmp_path, shell):
    by_age = {
        "var/lib/cni/results/lab-1-eth0": cached(CONFIG, "old"),
        "net.d/10.conflist": CONFIG.replace("244", "99"),
        "var/lib/cni/results/lab-2-eth0": cached("{}", "new"),
        "var/log/pods/a_dns_1/c/3.log": "2027-01-01T00:00:00Z stderr F wrong password=hunter2\n",
    }
    for second, (name, text) in enumerate(by_age.items(), 1):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
        os.utime(tmp_path / name, (second, second))
    tools = tool(tmp_path / "bin", "ip", "echo '3: cni0    inet 10.244.1.1/24 brd 10.244.1.255'")
    given = f"KUBELET_TEXT=--cni-conf-dir={tmp_path}/net.d KR_SET_PODS=a_dns KR_UNIT_DIRS="
    section = probe_section(
        shell, f"{follow_up_script(tmp_path)}\n{given}\nkr_section_addon_node", tools, root=tmp_path
    )
    section.outputs = {name.removeprefix(str(tmp_path)): each for name, each in section.outputs.items()}
    facts = parse(section)
    assert [(each.pod, each.lines[-1].text) for each in facts.words] == [("a/dns", "wrong password=blanked")]
    assert [each.content for each in facts.cni_files] == [by_age["net.d/10.conflist"]]
    assert (facts.cni_used, facts.cni_pods, facts.bridges) == (CONFIG, ("shop/new",), {"cni0": "10.244.1.1/24"})


@pytest.mark.parametrize(("pods", "is_unused"), [([10, 20], True), ([10, 40], False), ([], False)])
def test_a_pod_that_has_come_and_gone_proves_nothing_about_the_cni_file(tmp_path, shell, pods, is_unused):
    (results := tmp_path / "var/lib/cni/results").mkdir(parents=True)
    for path, second in {tmp_path / "10.conflist": 30, **{results / f"lab-{each}-eth0": each for each in pods}}.items():
        path.touch()
        os.utime(path, (second, second))
    section = probe_section(shell, f"KR_CNI_FILE={tmp_path}/10.conflist\nkr_pods_network", root=tmp_path)
    assert bool(section.value("unused_network")) is is_unused
