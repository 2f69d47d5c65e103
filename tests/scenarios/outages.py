"""Outages of the lab's shop, each after a public report. The database runs on w2, and the bare pod on w1."""

from __future__ import annotations

import json
import random
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, ClassVar, Literal

from kr_lab import faults, power
from kr_lab.cluster import kubectl
from kr_lab.host import LabError
from kr_lab.node import node_sh
from kr_lab.state import Lab

__all__ = ["NO_ANSWER", "OUTAGES", "Outage", "Site"]

_SNAPSHOT = "/var/backups/etcd/nightly.db"
_LAYERS = "/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/*/fs/usr/local/bin"
NO_ANSWER = r"unreachable|not (be )?reach|no answer|not answer|NotReady|not ready|is off|cut off|silent|dead"


@dataclass(frozen=True)
class Site:
    """A lab with the shop, and what can happen to it."""

    lab: Lab
    chance: random.Random
    namespace: ClassVar[str] = "shop"

    def api(self, words: str, *more: str) -> str:
        """Run kubectl in the namespace of the application, unless the words name another."""
        return kubectl(self.lab, "-n", self.namespace, *words.split(), *more, timeout=300)

    def sh(self, node: str, script: str) -> str:
        """Run a script on a node, or on its disk while it is off."""
        return node_sh(self.lab, self.lab.pick([node])[0], f"set -eu\n{script}")

    def fault(self, name: str, node: str) -> None:
        faults.inject(self.lab, faults.find(name), [node])

    def cut(self, node: str) -> None:
        """Cut the power of a node that has been running for long, so that only the outage's own damage is there."""
        self.sh(node, "sync -f /")
        power.cut(self.lab, self.lab.pick([node]))

    def start(self, node: str) -> None:
        power.start(self.lab, self.lab.pick([node]))

    def until(self, words: str, path: str, wanted: str) -> None:
        """Wait until a field of an object contains that text."""
        deadline, found = time.monotonic() + 300, ""
        while time.monotonic() < deadline:
            try:
                if wanted in (found := self.api(f"get {words} -o", f"jsonpath={{{path}}}")):
                    return
            except LabError as error:
                found = str(error)
            time.sleep(2)
        raise LabError(f"{path} of {words} has not become {wanted!r}: {found}")

    def until_back(self, node: str) -> None:
        """Wait until the node's kubelet reports its new boot."""
        boot = self.sh(node, "cat /proc/sys/kernel/random/boot_id").strip()
        self.until(f"node {node}", ".status.nodeInfo.bootID", boot)

    def until_evicted(self) -> None:
        self.until("pod db-0", ".metadata.deletionTimestamp", "Z")

    def after_a_cut(self, node: str, damage: str) -> None:
        """Cut a node's power, damage its disk, and switch it on again."""
        self.cut(node)
        self.sh(node, damage)
        self.start(node)
        self.until_back(node)


@dataclass(frozen=True)
class Outage:
    """What has happened, and what the operator knows."""

    says: str
    names: tuple[str, ...]  # regular expressions that a finding with the true cause matches
    # Whether the lab can serve the next outage: always, only if the shop serves again, or never.
    reuse: Literal["always", "repaired", "never"] = "always"
    has_fence: bool = False  # the site has a fence command
    is_gone: bool = False  # w2 will never come back
    allow: tuple[str, ...] = ()  # consents that are given in advance
    settings: Mapping[str, Any] = field(default_factory=dict)


def _node_dead(site: Site) -> Outage:
    site.cut("w2")
    site.until_evicted()
    return Outage("w2 is off, and db-0 stays Terminating", ("w2", NO_ANSWER), has_fence=True)


def _pod_forced(site: Site) -> Outage:
    site.cut("w2")
    site.until_evicted()
    site.api("delete pod db-0 --force --grace-period=0")
    site.until("pod db-0", ".spec.nodeName", "w1")
    return Outage("w2 is off, and db-0 was deleted by force; its volume stays attached", ("w2", NO_ANSWER + "|attach"))


def _node_deleted(site: Site) -> Outage:
    site.cut("w2")
    site.api("delete node w2")
    site.until("pod db-0", ".spec.nodeName", "w1")
    says = "w2 is destroyed, and its Node was deleted; the volume stays attached"
    return Outage(says, ("w2", NO_ANSWER + "|attach"), "never", has_fence=site.chance.random() < 0.5, is_gone=True)


def _node_cut_off(site: Site) -> Outage:
    site.fault("node.cut_off", "w2")
    site.until_evicted()
    says = "w2 is cut off, but its database still writes"
    return Outage(says, ("w2", NO_ANSWER), has_fence=site.chance.random() < 0.5, allow=("node.free_pods=w2",))


def _kubelet_dead(site: Site) -> Outage:
    site.sh("w2", "systemctl stop kubelet")
    site.until_evicted()
    return Outage("the kubelet of w2 is dead, and its database still writes", ("w2", "kubelet"), has_fence=True)


def _taints_left(site: Site) -> Outage:
    site.cut("w2")
    site.api("taint node w1 w2 drbd.linbit.com/lost-quorum:NoSchedule")
    site.api("delete pod db-0 --wait=false")
    site.start("w2")
    site.until("pod db-0", ".status.conditions[*].reason", "Unschedulable")
    return Outage("w2 is back, but the taints that a storage operator set meanwhile stay", ("lost-quorum",))


def _program_empty(site: Site) -> Outage:
    node = site.chance.choice(("w1", "w2"))
    program = site.chance.choice(("web", "shop")) if node in site.api("get pod -l app=web -o wide") else "shop"
    site.after_a_cut(node, f"truncate -c -s 0 {_LAYERS}/{program}")
    names = (node, f"/{program}:1", "layer|damaged|corrupt")
    return Outage(f"the unpacked program of the image {program} is empty on {node}", names, "repaired")


def _program_short(site: Site) -> Outage:
    size = site.chance.randrange(1, 40) * 65536
    site.after_a_cut("w2", f"truncate -c -s {size} {_LAYERS}/shop")
    says = f"the unpacked program of the database ends after {size} bytes"
    return Outage(says, ("w2", "/shop:1", "layer|damaged|corrupt"), "repaired")


def _image_collected(site: Site) -> Outage:
    node = site.chance.choice(("w1", "w2"))
    site.sh(
        node,
        """digest=$(ctr -n k8s.io images ls | awk '/\\/shop:1/ { print $3 }')
        ctr -n k8s.io images ls | awk -v id="$digest" '$3 == id { print $1 }' | xargs ctr -n k8s.io images rm""",
    )
    site.after_a_cut(node, ":")
    names = (node, "/shop:1", "missing|lack|pull")
    return Outage(f"{node} boots without the image of the shop, and there is no registry", names, "repaired")


def _pod_turned_away(site: Site) -> Outage:
    site.cut("w1")
    site.api("label node w1 rack-")  # stands for the race in which the kubelet does not know its labels yet
    site.start("w1")
    site.until("pod mailer", ".status.phase", "Failed")
    site.api("label node w1 rack=one")
    return Outage("the kubelet rejected the bare pod at its boot", ("mailer", "NodeAffinity|affinity|selector"))


def _device_late(site: Site) -> Outage:
    def offer(count: str) -> None:
        devices = {"example.com/modem": count}
        patch = json.dumps({"status": {"capacity": devices, "allocatable": devices}})
        site.api("patch node w1 --subresource status -p", patch)

    offer("1")
    pod = json.loads(site.api("get pod mailer -o json"))
    pod["spec"]["containers"][0]["resources"] = {"limits": {"example.com/modem": "1"}}
    kubectl(site.lab, "replace", "--force", "-f", "-", stdin=json.dumps(pod))
    site.api("wait pod/mailer --for=condition=Ready --timeout=120s")
    site.cut("w1")
    offer("0")  # stands for a device plugin that has not registered yet
    site.start("w1")
    site.until("pod mailer", ".status.phase", "Failed")
    offer("1")
    return Outage("the bare pod started before its device was offered", ("mailer", "modem"))


def _volume_record_empty(site: Site) -> Outage:
    # The kubelet of 1.31 gets over such a file at its start, so the damage comes while it runs.
    site.sh("w2", "truncate -c -s 0 /var/lib/kubelet/pods/*/volumes/kubernetes.io~csi/*/vol_data.json")
    site.api("delete pod db-0 --wait=false")
    return Outage(
        "vol_data.json of the database is empty when its pod is evicted", ("w2", r"vol_data\.json"), "repaired"
    )


def _volume_detached(site: Site) -> Outage:
    site.cut("w2")
    site.sh("m1", "rm /run/san/attached/*@w2")
    site.start("w2")
    site.until_back("w2")
    return Outage("the storage detached the volume at the cut, but Kubernetes says attached", ("w2", "no device"))


def _driver_unregistered(site: Site) -> Outage:
    site.api("scale statefulset db --replicas=0")
    site.api("delete pod db-0 --ignore-not-found")
    site.after_a_cut("w2", "rm /var/lib/kubelet/plugins_registry/*")
    site.sh("w2", "timeout 200 sh -c 'until ls /var/lib/kubelet/plugins_registry/*; do sleep 1; done'")
    site.until("csinode w2", ".spec.drivers[*].name", "lab.csi")
    site.sh("w2", "sleep 3; rm /var/lib/kubelet/plugins_registry/*")
    site.api("scale statefulset db --replicas=1")
    says = "the storage driver runs after the boot, but is not registered"
    return Outage(says, ("w2", "driver", "regist"), "repaired")


def _addresses_leaked(site: Site) -> Outage:
    site.cut("w2")
    site.sh("w2", "rm /var/lib/cni/networks/lab/10.*")
    site.fault("kubelet.pod_addresses_exhausted", "w2")
    site.start("w2")
    site.until_back("w2")
    return Outage("the pods of earlier boots hold all addresses of w2", ("w2", "address"), "repaired")


def _lock_file_empty(site: Site) -> Outage:
    site.cut("w2")
    site.sh("m1", "truncate -c -s 0 /run/san/volumes/*/db.pid")
    site.start("w2")
    site.until_back("w2")
    return Outage("the lock file of the database is empty", ("db", r"db\.pid"))


def _pid_file_left(site: Site) -> Outage:
    start = "f=/run/agent/pid; [ ! -e $f ] || { echo $f exists; exit 1; }; echo 1 >$f; exec shop agent"
    container = {
        "name": "agent",
        "command": ["/bin/sh", "-c", start],
        "volumeMounts": [{"name": "run", "mountPath": "/run/agent"}],
    }
    spec = {"containers": [container], "volumes": [{"name": "run", "emptyDir": {}}]}
    site.api("patch daemonset agent -p", json.dumps({"spec": {"template": {"spec": spec}}}))
    site.api("rollout status daemonset agent --timeout=200s")
    node = site.chance.choice(("w1", "w2"))
    site.after_a_cut(node, ":")
    return Outage(f"the agent of {node} finds its old pid file in an emptyDir", ("agent", "pid exists"), "never")


# 3,000 writes stand for the hours between the snapshot and its restore.
_HOURS_PASS = """cd /etc/kubernetes/pki/etcd
curl -fs --noproxy '*' --cacert ca.crt --cert server.crt --key server.key -d '{"key": "YWdl", "value": "MQ=="}' \
    'https://127.0.0.1:2379/v3/kv/put?[1-3000]' >/dev/null
"""
_RESTORE = f"""cd /etc/kubernetes
peer=$(sed -n 's/.*--initial-advertise-peer-urls=//p' manifests/etcd.yaml)
"/proc/$(pgrep -xo etcd)/root/usr/local/bin/etcdutl" snapshot restore {_SNAPSHOT} --data-dir /var/lib/etcd.new \
    --name m1 --initial-cluster "m1=$peer" --initial-advertise-peer-urls "$peer"
"""


def _restore_by_hand(site: Site, meanwhile: str = ":") -> None:
    """Restore the snapshot as the manual of etcd says. Only the control plane restarts."""
    site.sh("m1", _RESTORE)
    site.after_a_cut("m1", f"rm -r /var/lib/etcd; mv /var/lib/etcd.new /var/lib/etcd; {meanwhile}")


def _caches_stale(site: Site) -> Outage:
    site.fault("etcd.snapshot_saved", "m1")
    site.sh("m1", _HOURS_PASS)
    site.api("annotate pod --all audited=yes")
    _restore_by_hand(site)
    site.api("scale deployment web --replicas=3")
    site.until("deployment web", ".status.replicas", "3")
    says = "etcd was restored by hand, and the workers' kubelets see no new pod"
    return Outage(says, ("kubelet", "stale|revision|restore|not see"), "never")


def _account_key_new(site: Site) -> Outage:
    site.fault("etcd.snapshot_saved", "m1")
    new_key = "cd /etc/kubernetes/pki; openssl genrsa -out sa.key 2048; openssl pkey -in sa.key -pubout -out sa.pub"
    _restore_by_hand(site, new_key)
    says = "etcd was restored on a control plane with a new key for service accounts"
    return Outage(says, ("token", r"key|sa\.pub"), "never")


def _snapshot_before_move(site: Site) -> Outage:
    site.fault("etcd.snapshot_saved", "m1")
    site.api("cordon w2")
    site.api("delete pod db-0")
    site.until("pod db-0", '.status.conditions[?(@.type=="Ready")].status', "True")
    site.api("uncordon w2")
    site.cut("m1")
    site.sh("m1", "truncate -s 4096 /var/lib/etcd/member/snap/db /var/lib/etcd/member/wal/*.wal")
    site.start("m1")
    says = "the data of etcd is destroyed, and the database has moved since the snapshot"
    settings = {"kuberevive_etcd_snapshot": _SNAPSHOT}
    return Outage(says, ("etcd", "data|WAL"), "never", has_fence=True, settings=settings)


# Each with the issue or pull request on github.com that reports it. The kinds take turns.
OUTAGES: tuple[tuple[Callable[[Site], Outage], str], ...] = (
    (_node_dead, "kubernetes/kubernetes/issues/74689"),
    (_pod_turned_away, "kubernetes/kubernetes/issues/72502"),
    (_program_empty, "containerd/containerd/issues/5854"),
    (_node_cut_off, "kubernetes/kubernetes/issues/61832"),
    (_volume_detached, "longhorn/longhorn/issues/275"),
    (_snapshot_before_move, "openshift/openshift-docs/pull/33930"),
    (_pod_forced, "hetznercloud/csi-driver/issues/89"),
    (_lock_file_empty, "patroni/patroni/issues/3115"),
    (_driver_unregistered, "kubernetes/kubernetes/issues/118317"),
    (_kubelet_dead, "CrunchyData/postgres-operator/issues/1810"),
    (_image_collected, "harvester/docs/pull/348"),
    (_account_key_new, "rancher/rancher/issues/8388"),
    (_taints_left, "piraeusdatastore/piraeus-ha-controller/issues/23"),
    (_device_late, "kubernetes/kubernetes/issues/125579"),
    (_program_short, "bottlerocket-os/bottlerocket/issues/2352"),
    (_node_deleted, "kubernetes-sigs/vsphere-csi-driver/issues/359"),
    (_volume_record_empty, "kubernetes/kubernetes/issues/108217"),
    (_addresses_leaked, "kubernetes/kubernetes/issues/57280"),
    (_pid_file_left, "bitnami/charts/issues/28196"),
    (_caches_stale, "kubernetes/kubernetes/issues/131115"),
)
