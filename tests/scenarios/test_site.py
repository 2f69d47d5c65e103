"""The layout site, under a steady load of orders. Only in make test-release and make test-all, in the first shard.

All tests share one lab. Each leaves it whole, without a lost order and without ever having had two primaries.
KUBEREVIVE_SITE_LAB names a running lab with that layout, to use instead of a new one.
"""

from __future__ import annotations

import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from dataclasses import replace
from functools import partial

import pytest

from kr_lab.cluster import kubectl
from kr_lab.host import remove_tree
from kr_lab.node import node_sh
from kr_lab.orders import judge, steady_load
from kr_lab.state import load
from scenarios import switching
from scenarios.backups import make_key
from scenarios.bystanders import watching
from scenarios.nodes import forget
from scenarios.recovery import on_a_lab
from scenarios.runs import lab as lab_command
from scenarios.runs import play
from scenarios.shards import selected_shard
from scenarios.site_database import (
    CLUSTER,
    await_whole,
    begin_switchover,
    is_whole,
    last_logged,
    patch_spec,
    status_of,
    unclean_servers,
)
from scenarios.story import Story, plays_all
from scenarios.switching import until

_GIVEN = os.environ.get("KUBEREVIVE_SITE_LAB")
__test__ = bool(_GIVEN) or (plays_all() and selected_shard().number == 1)

_PROMOTED = "selected new timeline ID"
_WEB = ("-n", "orders", "deployment/web")
_SERVING_CERTIFICATE = "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -serial"


@pytest.fixture(scope="module")
def site():
    story = Story(_GIVEN or "site", "", "v1.31", layout="site", topology="1+2")
    with nullcontext() if _GIVEN else on_a_lab(story):
        story.out.mkdir(parents=True, exist_ok=True)
        story.inventory.write_text(lab_command("inventory", "--name", story.lab))
        yield story


@pytest.fixture
def lab(site):
    """The whole site under load."""
    lab = load(site.lab)
    forget(site)
    await_whole(lab)
    with steady_load(lab) as orders:
        until(lambda: orders.acknowledged >= 10, 60, "the first orders")
        yield lab
        verdict = await_whole(lab)
    print(orders.text(), verdict.text(), sep="\n")
    assert (verdict.lost, verdict.two_primaries) == (0, ())


@pytest.fixture
def configure(lab):
    """Return a function that merges fields into the database's spec, until the test ends."""
    before = json.loads(kubectl(lab, "get", *CLUSTER, "-o", "json"))["spec"]
    yield partial(patch_spec, lab)
    await_whole(lab)
    patch_spec(lab, {"smartShutdownTimeout": before.get("smartShutdownTimeout"), "postgresql": before["postgresql"]})


def with_a_backup(site):
    """Make a backup with a new key. Return the story whose runs know it, and the run."""
    remove_tree(site.out / "backups")
    (site.out / "backup.key").unlink(missing_ok=True)
    story = replace(site, backup=())
    make_key(story)
    run = play(story, "backup", "backup")
    assert run.rc == 0, run.log
    return story, run


def assert_healthy(run):
    assert (run.rc, run.findings, run.report["could_not_tell"]) == (0, frozenset(), []), run.log


def containers(lab):
    """Map each container of an application to the number of its restarts. The dump's pods come and go."""
    pods = json.loads(kubectl(lab, "get", "pods", "-A", "-l", "!job-name", "-o", "json"))["items"]
    return {
        (pod["metadata"]["name"], pod["metadata"]["uid"], container["name"]): container["restartCount"]
        for pod in pods
        if pod["metadata"]["namespace"] != "kube-system"
        for container in pod["status"].get("containerStatuses", ())
    }


@contextmanager
def kept_from(lab, name, port):
    """Keep a pod from reaching any server at this port."""
    pod = json.loads(kubectl(lab, "-n", "orders", "get", "pod", name, "-o", "json"))
    (node,) = lab.pick((pod["spec"]["nodeName"],))
    rule = f"PREROUTING -t raw -s {pod['status']['podIP']} -p tcp --dport {port} -j DROP"
    node_sh(lab, node, f"iptables -I {rule}")
    try:
        yield
    finally:
        node_sh(lab, node, f"iptables -D {rule}")


def assert_left_alone(site, change, workload):
    """Run each playbook that looks at the site, while this workload is in the middle of a change."""
    for playbook in ("diagnose", "recover-power-loss", "check-reboot"):
        run = play(site, playbook, f"{change}-{playbook}")
        assert_healthy(run)
        assert (run.changed, run.report["done"]) == (0, []), run.log
        if playbook == "check-reboot":
            assert run.report["reboot"]["state"] == "would_come_back", run.log
        else:
            assert [seen["name"] for seen in run.report["workloads"]["not_ready"]] == [workload], run.log


def test_a_backup_and_a_renewal_leave_the_applications_alone(site, lab):
    before, certificate = containers(lab), node_sh(lab, lab.nodes[0], _SERVING_CERTIFICATE)
    with watching(site, "renew-certificates", "renewal") as reports:
        __, backup = with_a_backup(site)
        renewal = play(site, "renew-certificates", "renewal", "-e", "kuberevive_renew_all=true")
        reports.append(renewal.report)
    assert backup.findings == frozenset(), backup.log
    assert_healthy(renewal)
    assert node_sh(lab, lab.nodes[0], _SERVING_CERTIFICATE) != certificate
    assert containers(lab) == before


def test_a_switchover_is_no_finding(site, lab):
    """The lab's switchover takes 15 s. So the old primary is kept from following the new one, as in a long rewind."""
    before, primary = containers(lab), status_of(lab)["currentPrimary"]
    with kept_from(lab, primary, 5432):
        begin_switchover(lab)
        assert_left_alone(site, "switchover", "orders/db")
        assert not is_whole(lab), "the switchover was over before the last run"
    await_whole(lab)
    assert status_of(lab)["currentPrimary"] != primary
    # The old primary ends its own container, to start again as a replica.
    assert {key[0] for key, __ in containers(lab).items() ^ before.items()} == {primary}


def roll_out(lab, start_seconds):
    """Replace one pod of the web tier at a time, without a spare one. A new pod needs so long to become ready."""
    container = {"name": "web", "readinessProbe": {"initialDelaySeconds": start_seconds}}
    container["env"] = [{"name": "RELEASE", "value": os.urandom(4).hex()}]
    strategy = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
    spec = {"strategy": strategy, "template": {"spec": {"containers": [container]}}}
    kubectl(lab, "patch", *_WEB, "-p", json.dumps({"spec": spec}))


def test_a_rollout_is_no_finding(site, lab):
    before = containers(lab)
    roll_out(lab, start_seconds=900)
    try:
        assert_left_alone(site, "rollout", "orders/web")
        assert "Waiting for" in kubectl(lab, "rollout", "status", *_WEB, "--watch=false")
    finally:
        roll_out(lab, start_seconds=0)
    kubectl(lab, "rollout", "status", *_WEB, "--timeout=300s", timeout=330)
    after = containers(lab)
    assert all(key[0].startswith("web-") and not after.get(key) for key, __ in after.items() ^ before.items())


def test_it_survives_the_power_loss_incident(site, lab):
    lab_command("break", "--name", site.lab, "incident.power_loss_of_a_site")
    run = play(site, "recover-power-loss", "power-loss")
    # Without a consent, the line of the swap file stays in fstab.
    assert (run.rc, run.findings) == (0, {("host.swap_on", "m1")}), run.log
    repairs = {("certs_renew", "m1"), ("swap_off", "m1"), ("service_start", "w1"), ("disk_space", "w2")}
    assert repairs <= set(run.steps("done")), run.log
    assert not judge(lab).down, "the run has called a site healthy that takes no order"
    node_sh(lab, lab.nodes[0], "sed -i '/^.swap.img/d' /etc/fstab; systemctl -q disable --now fstab-swap; sync -f /")
    node_sh(lab, lab.nodes[2], "rm -f /var/log/vmware-*.log")
    again = play(site, "recover-power-loss", "power-loss-again")
    assert_healthy(again)
    assert again.changed == 0, again.log


def test_it_survives_a_shutdown_with_its_start(site, lab, configure):
    configure({"smartShutdownTimeout": 180})  # the primary waits for its clients, and their commits for the replica
    primary = status_of(lab)["currentPrimary"]
    off = switching.switched_off(lab, lab.nodes, 900)
    code, said = switching.run(lab, "--yes", "--force")
    off()
    unclean = unclean_servers(lab)
    smart, fast = (last_logged(lab, primary, f"received {mode} shutdown request") for mode in ("smart", "fast"))
    switching.switch_on(lab)
    run = play(site, "recover-power-loss", "start")
    assert (code, "was killed" in said, unclean) == (0, False, [])
    assert fast < smart, "the primary has waited in vain for its clients"
    assert_healthy(run)
    assert not judge(lab).down, "the run has called a site healthy that takes no order"


def test_it_survives_a_total_restore_from_before_a_switchover(site, lab, configure):
    """The restored Cluster names the server that is the replica now. That server is the first to read it."""
    configure({"postgresql": {"synchronous": None}})  # the operator's default: a second primary then loses orders
    story, __ = with_a_backup(site)
    earlier = status_of(lab)["currentPrimary"]
    begin_switchover(lab)
    await_whole(lab)
    present, promoted = status_of(lab)["currentPrimary"], last_logged(lab, earlier, _PROMOTED)
    assert present != earlier
    # By itself, the present primary would ask the API server again after up to a minute, at random.
    with ThreadPoolExecutor(1) as beside, kept_from(lab, present, 443):
        lab_command("break", "--name", site.lab, "host.reinstalled")
        # Without an API server, the kubelet of the stopped server has to start again untested.
        story = replace(story, allow=("backup.restore={backup}", "node.restart_kubelet"))
        running = beside.submit(play, story, "restore-cluster", "restore")
        while last_logged(lab, earlier, _PROMOTED) == promoted and not running.done():
            time.sleep(5)
    run = running.result()
    assert_healthy(run)
    assert not judge(lab).down, "the run has called a site healthy that takes no order"
    stopped = last_logged(lab, present, "database system is shut down")
    assert promoted < stopped < last_logged(lab, earlier, _PROMOTED), "the primary had not shut down by the promotion"
