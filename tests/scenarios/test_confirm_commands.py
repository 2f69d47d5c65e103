"""Each command under "How to confirm it" answers on a healthy cluster. Only in make test-release and make test-all."""

from __future__ import annotations

import json
import shlex

from scenarios.confirming import confirmations, failure_of, filled, objection_to, script_for
from scenarios.nodes import ask, connect, node_address
from scenarios.recovery import is_kept, on_a_lab
from scenarios.runs import lab, play
from scenarios.shards import selected_shard
from scenarios.story import Story, plays_all

__test__ = plays_all() and selected_shard().number == 1

STORY = Story("confirm-commands", "", "v1.31", topology="1+1", allow=("repair.apply=swap_off",))
HOSTS = {"control plane": ("m1",), "any node": ("m1", "w1")}
SECONDS = 30
SNAPSHOT = "/var/tmp/snapshot.db"
WITH_TOOLS = "export PATH=$PATH:/proc/$(pgrep -xo etcd)/root/usr/local/bin"
ETCDCTL = f"{WITH_TOOLS}; cd /etc/kubernetes/pki/etcd && etcdctl --cacert ca.crt --cert server.crt --key server.key"
VOLUME = {
    "apiVersion": "v1",
    "kind": "PersistentVolume",
    "metadata": {"name": "confirm"},
    "spec": {"capacity": {"storage": "1Mi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/var/lib/dpkg"}},
}
OF_PAGE = {"restore-a-snapshot-of-etcd": {"PATH": SNAPSHOT}}
PRECONDITIONS = {"restore-a-snapshot-of-etcd": (WITH_TOOLS,)}  # what a page says that the node must have
OUR_OWN_NOISE = "gRPC-gateway"  # etcd logs that for each request of a diagnosis


def prepare():
    """Leave what a reader of the runbooks has: the traces of a repair on each node, a volume and a snapshot."""
    lab("break", "--name", STORY.lab, "host.swap_on", "--on", "m1", "w1")
    run = play(STORY, "recover-power-loss", "repair")
    assert (run.rc, run.report["state"]) == (0, "healthy"), run.text
    ask(STORY, "m1", f"echo {shlex.quote(json.dumps(VOLUME))} | kubectl apply -f -")
    ask(STORY, "m1", f"{ETCDCTL} snapshot save {SNAPSHOT}")


def values_of_the_lab():
    """Return what stands for each placeholder and each example of the runbooks."""
    (status,) = json.loads(ask(STORY, "m1", f"{ETCDCTL} endpoint status -w json"))
    pods = "kubectl -n kube-system get pods -l k8s-app=kube-dns -o jsonpath='{.items[0].status.podIP}'"
    return {
        "NAMESPACE": "kube-system",
        "POD": "kube-scheduler-m1",
        "NAME": "kube-scheduler-m1",
        "VOLUME": VOLUME["metadata"]["name"],
        "PATH": VOLUME["spec"]["hostPath"]["path"],
        "FILE": "/etc/kubernetes/manifests/kube-apiserver.yaml",
        "REVISION": str(status["Status"]["header"]["revision"]),
        "ADDRESS": node_address(STORY, "m1"),
        "192.0.2.11": node_address(STORY, "m1"),
        "10.244.1.5": ask(STORY, "m1", pods).strip(),
        "api.example.org": "api.lab.internal",
        "w2": "w1",
    }


def test_each_confirm_command_answers():
    failures, answered, transcript = [], [], []
    with on_a_lab(STORY) as data:
        prepare()
        values = values_of_the_lab()
        for confirmation in confirmations():
            own = values | OF_PAGE.get(confirmation.page, {})
            lines = [filled(line, own) for line in (*confirmation.before, confirmation.command)]
            if objection := "".join(objection_to(line, own.values()) for line in lines):
                failures.append(f"{confirmation.page}: {lines[-1]}: not run, because {objection}")
                continue
            script = script_for((*PRECONDITIONS.get(confirmation.page, ()), *lines), SECONDS)
            for host in HOSTS[confirmation.machine]:
                done = connect(STORY, host).run("sh -c %s", script)
                title = f"{confirmation.page}, on {host}: {lines[-1]}"
                transcript.append(f"### {title}\n{done.stdout}{done.stderr}")
                if failure := failure_of(done.rc, done.stderr):
                    failures.append(f"{title}: {failure}")
                elif OUR_OWN_NOISE in done.stdout:
                    failures.append(f"{title}: it shows what Kuberevive's own requests have logged")
                elif done.stdout:
                    answered.append(confirmation)
        (STORY.out / "answers.txt").write_text("\n".join(transcript), encoding="utf-8")
        assert is_kept(STORY, data)
    assert not failures, "\n".join(failures)
    # The others only print something on a broken node.
    assert len(set(answered)) >= 90
    assert len({confirmation.page for confirmation in answered}) >= 45
