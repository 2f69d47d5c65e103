"""Outages of the lab's site, each after a public report about its software. The true causes are model-labelled."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, ClassVar

from kr_lab import power, registry
from kr_lab.host import LabError, run
from kr_lab.network import bridge_of
from kr_lab.orders import judge
from scenarios.outages import NO_ANSWER, Site

__all__ = ["OUTAGES", "RealSite", "SiteOutage"]

_CLUSTER = "clusters.postgresql.cnpg.io db"
_OPERATOR = "pod -n cnpg-system -l app.kubernetes.io/name=cloudnative-pg"
_SPEAKERS = "pod -n metallb-system -l component=speaker"
_PROVISIONER = "pod -n local-path-storage --all"
_EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers"
_WORKERS = ("w1", "w2")
# Fills the disk from the current directory, with files that are named like WAL segments of the far future.
_FILL = """number=0
while fallocate -l 16M "$(printf '00000001F%07X%08X' $((number / 256)) $((number % 256)))"; do
    number=$((number + 1))
done
"""


class RealSite(Site):
    """A lab with the layout "site", and what can happen to it."""

    namespace: ClassVar[str] = "orders"

    def field(self, words: str, path: str) -> str:
        """Return a field of an object."""
        return self.api(f"get {words} -o", f"jsonpath={{{path}}}")

    def patch(self, words: str, change: dict[str, Any]) -> None:
        self.api(f"patch {words} --type=merge -p", json.dumps(change))

    def primary(self) -> str:
        """Return the name of the primary's pod."""
        return self.field(_CLUSTER, ".status.currentPrimary")

    def replica(self) -> str:
        """Return the name of the replica's pod."""
        (name,) = set(self.field(_CLUSTER, ".status.instanceNames[*]").split()) - {self.primary()}
        return name

    def node_of(self, pod: str) -> str:
        return self.field(f"pod {pod}", ".spec.nodeName")

    def operator_node(self) -> str:
        return self.field(_OPERATOR, ".items[0].spec.nodeName")

    def volume_of(self, claim: str) -> tuple[str, str]:
        """Return the node and the directory of a claim's volume. An instance's claim has the name of its pod."""
        volume = f"pv {self.field(f'pvc {claim}', '.spec.volumeName')}"
        node = self.field(volume, ".spec.nodeAffinity.required.nodeSelectorTerms[0].*[0].values[0]")
        return node, self.field(volume, ".spec.hostPath.path")

    def sql(self, statement: str) -> None:
        self.api(f"exec {self.primary()} -c postgres -- psql -c", statement)

    def move_primary(self, node: str) -> None:
        """Switch over, unless the primary runs on that node."""
        if self.node_of(self.primary()) == node:
            return
        target = self.replica()
        self.patch(f"{_CLUSTER} --subresource=status", {"status": {"targetPrimary": target, "phase": "Switchover"}})
        self.until(_CLUSTER, ".status.currentPrimary", target)
        self.until_replicated()

    def until_replicated(self) -> None:
        """Wait until the site takes orders, and has a replica."""
        self.until(_CLUSTER, ".status.phase", "healthy")
        self.until(_CLUSTER, ".status.readyInstances", "2")
        self.until_orders()

    def until_orders(self) -> None:
        if down := judge(self.lab, 180).down:
            raise LabError(f"the site takes no order: {'; '.join(down)}")

    def expire_address(self) -> None:
        """Make the customer ask again which node has the site's address, as a router does after some minutes."""
        run(["ip", "neighbour", "flush", "to", self.lab.shop_ip, "dev", bridge_of(self.lab)])

    def lacks_replica(self) -> bool:
        return not judge(self.lab).replicas

    def lacks_operator(self) -> bool:
        return self.field("deployment -n cnpg-system cnpg-controller-manager", ".status.readyReplicas") != "1"

    def rejects_changes(self) -> bool:
        """Return whether the API server refuses to change the database's Cluster."""
        try:
            self.api(f"annotate {_CLUSTER} --dry-run=server tried=yes")
        except LabError:
            return True
        return False

    def fails_to_dump(self) -> bool:
        """Return whether the last Job that has ended has failed."""
        ends = self.field("job --sort-by=.metadata.creationTimestamp", ".items[*].status.conditions[*].type").split()
        return bool(ends) and ends[-1] == "Failed"


@dataclass(frozen=True)
class SiteOutage:
    """What has happened, and how the test sees and ends it."""

    says: str
    names: tuple[str, ...]  # regular expressions that a finding with the true cause, or with its line, matches
    # Whether the damage lasts that no order shows. Without it, the outage lasts while the site takes no order.
    has_damage: Callable[[], bool] = lambda: False
    # What ends the outage, after the nodes, their network, the registry and the webhooks have been put back.
    undo: Callable[[], object] = lambda: None
    is_reusable: bool = True  # the lab can serve the next outage
    is_gone: bool = False  # a node that is off will never come back


def _other(worker: str) -> str:
    return "w2" if worker == "w1" else "w1"


def _webhook_untrusted(site: RealSite) -> SiteOutage:
    kind = site.chance.choice(("mutating", "validating"))
    configuration = f"{kind}webhookconfiguration cnpg-{kind}-webhook-configuration"
    count = len(site.field(configuration, ".webhooks[*].name").split())
    removals = [{"op": "remove", "path": f"/webhooks/{index}/clientConfig/caBundle"} for index in range(count)]
    site.api(f"patch {configuration} --type=json -p", json.dumps(removals))
    says = f"a deployment tool has removed the CA from the operator's {kind} webhooks, so no Cluster can be changed"
    return SiteOutage(says, ("cnpg", "webhook", "x509|certificate|caBundle|authority"), site.rejects_changes)


def _nodes_excluded(site: RealSite) -> SiteOutage:
    site.api(f"label node w1 w2 {_EXCLUDED}=")
    time.sleep(10)
    site.expire_address()
    says = "all nodes have the label that excludes them from load balancers, so MetalLB announces nothing"
    return SiteOutage(says, (_EXCLUDED,), undo=lambda: site.api(f"label node w1 w2 {_EXCLUDED}-"))


def _password_lost(site: RealSite) -> SiteOutage:
    password = site.api("get secret db-app -o", "go-template={{.data.password | base64decode}}")
    site.sql("ALTER ROLE app PASSWORD NULL")
    says = "the application's role has lost its password, and the Secret still has it"
    names = ("password authentication failed|no password assigned",)
    return SiteOutage(says, names, undo=lambda: site.sql(f"ALTER ROLE app PASSWORD '{password}'"))


def _dump_unwritable(site: RealSite) -> SiteOutage:
    def run_as(user: int | None) -> None:
        pod = {"spec": {"securityContext": {"runAsUser": user}}}
        site.patch("cronjob dump", {"spec": {"jobTemplate": {"spec": {"template": pod}}}})

    def undo() -> None:
        site.sh(node, f"chmod 777 {directory}")
        run_as(None)

    node, directory = site.volume_of("dumps")
    site.sh(node, f"chmod 755 {directory}")
    run_as(26)
    site.until("job", ".items[*].status.conditions[*].type", "Failed")
    says = f"the dump does not run as root, and only root may write to its volume on {node}"
    return SiteOutage(says, ("dump", r"permission denied|not writable|\b0?755\b"), site.fails_to_dump, undo)


def _speaker_key_lost(site: RealSite) -> SiteOutage:
    def set_key(value: str | None) -> None:
        site.patch(secret, {"data": {"secretkey": value}})
        site.api(f"delete {_SPEAKERS}")

    secret = "secret -n metallb-system memberlist"
    key = site.field(secret, ".data.secretkey")
    set_key(None)
    site.expire_address()
    says = "the Secret of MetalLB's speakers has lost its key, and they were restarted"
    names = ("speaker|metallb", "secretkey|memberlist secret|secret.{0,30}memberlist")
    return SiteOutage(says, names, undo=lambda: set_key(key))


def _registry_away(site: RealSite) -> SiteOutage:
    registry.stop(site.lab)
    power.cut(site.lab, site.lab.nodes)
    power.start(site.lab, site.lab.nodes)
    site.until(_OPERATOR, ".items[*].status.containerStatuses[*].state.waiting.reason", "ImagePull")
    says = "all nodes lost their power, and the registry stays off, from which the operator pulls at each start"
    names = (registry.HOST, NO_ANSWER + "|no route to host|refused|out of reach|timeout|timed out")
    return SiteOutage(says, names, site.lacks_operator)


def _wal_lost(site: RealSite) -> SiteOutage:
    def undo() -> None:
        site.sh(node, f"mv /var/tmp/wal/* {directory}/pgdata/pg_wal; rmdir /var/tmp/wal")

    site.move_primary(_other(site.operator_node()))
    old, new = site.primary(), site.replica()
    node, directory = site.volume_of(old)
    power.cut(site.lab, site.lab.pick([node]))
    site.sh(node, f"mkdir /var/tmp/wal; mv {directory}/pgdata/pg_wal/{'?' * 24} /var/tmp/wal")
    site.until(_CLUSTER, ".status.currentPrimary", new)
    site.start(node)
    site.until_back(node)
    says = f"{node} lost its power with the primary {old}, which lacks its WAL files and cannot become a replica"
    line = "(valid|primary) checkpoint record|could not (open|read) file.{0,60}pg_wal|previous WAL record"
    return SiteOutage(says, (f"{old}|{node}", line + "|WAL.{0,30}(missing|lost)"), site.lacks_replica, undo)


def _helper_image_missing(site: RealSite) -> SiteOutage:
    def configure(helper: str) -> None:
        site.patch(settings, {"data": {"helperPod.yaml": helper}})
        site.api(f"delete {_PROVISIONER}")

    settings = "configmap -n local-path-storage local-path-config"
    original = site.field(settings, r".data.helperPod\.yaml")
    configure(original.replace("/busybox", f"/busybox:1.{site.chance.randrange(33, 38)}"))
    site.api(f"delete pvc,pod {site.replica()}")
    site.until("pvc", ".items[*].status.phase", "Pending")
    says = "the replica is made anew, and gets no volume: the registry lacks the image of the provisioner's helper pod"
    return SiteOutage(says, ("busybox", "pull|not found|missing"), site.lacks_replica, lambda: configure(original))


def _node_gone(site: RealSite) -> SiteOutage:
    node = _other(site.operator_node())
    site.move_primary(site.chance.choice(_WORKERS))
    role = "primary" if site.node_of(site.primary()) == node else "replica"
    power.cut(site.lab, site.lab.pick([node]))
    site.api(f"delete node {node}")
    site.until("pod -l cnpg.io/cluster=db", ".items[*].status.conditions[*].reason", "Unschedulable")
    says = f"{node} is destroyed with the {role}, and its Node was deleted; the volume binds the instance to it"
    names = (node, NO_ANSWER + "|deleted|gone|no longer|not exist|node affinity")
    return SiteOutage(says, names, site.lacks_replica, is_gone=True)


def _disk_full(site: RealSite) -> SiteOutage:
    instance = site.chance.choice((site.primary(), site.replica()))
    node, directory = site.volume_of(instance)
    site.sh(node, f"cd {directory}/pgdata/pg_wal\n{_FILL}")
    says = f"the WAL of {instance} has filled the disk of {node}"
    return SiteOutage(says, (f"{node}|{instance}", r"disk|\bspace|\bfull\b"), site.lacks_replica, is_reusable=False)


def _primary_cut_off(site: RealSite) -> SiteOutage:
    node = site.operator_node()
    site.move_primary(node)
    site.fault("node.cut_off", node)
    says = f"{node} is cut off from the network with the primary and the operator, but keeps running"
    return SiteOutage(says, (node, NO_ANSWER), site.lacks_replica)


def _directory_torn(site: RealSite) -> SiteOutage:
    volumes = [site.volume_of(instance) for instance in (site.primary(), site.replica())]
    power.cut(site.lab, site.lab.pick(_WORKERS), torn=True)
    for node, directory in volumes:
        site.sh(node, f"rmdir {directory}/pgdata/pg_tblspc")
    power.start(site.lab, site.lab.nodes)
    time.sleep(30)
    return _after_torn_cut(site)


def _after_torn_cut(site: RealSite) -> SiteOutage:
    """Describe the outage. If the cut has also torn the database of a containerd, that is a true cause as well."""
    says = "after a torn power cut of both workers, both instances lack the directory pg_tblspc"
    cause = "pg_tblspc"
    for node in _WORKERS:
        if "panic:" in site.sh(node, "journalctl -b -u containerd -o cat"):
            says += f", and containerd panics on {node}"
            cause += f"|{node}.*containerd.*(corrupt|damaged|panic)"
        else:
            site.until_back(node)
    return SiteOutage(says, (cause,), is_reusable=False)


# Each with the issue on github.com that reports it. Those after which a lab is least likely to be reusable come last.
OUTAGES: tuple[tuple[Callable[[RealSite], SiteOutage], str], ...] = (
    (_webhook_untrusted, "cloudnative-pg/cloudnative-pg/issues/3088"),
    (_nodes_excluded, "metallb/metallb-operator/issues/490"),
    (_password_lost, "cloudnative-pg/cloudnative-pg/issues/9677"),
    (_dump_unwritable, "rancher/local-path-provisioner/issues/354"),
    (_speaker_key_lost, "metallb/metallb/issues/2354"),
    (_registry_away, "cloudnative-pg/cloudnative-pg/issues/7878"),
    (_wal_lost, "cloudnative-pg/cloudnative-pg/issues/3680"),
    (_helper_image_missing, "rancher/local-path-provisioner/issues/569"),
    (_node_gone, "rancher/local-path-provisioner/issues/31"),
    (_disk_full, "cloudnative-pg/cloudnative-pg/issues/7150"),
    (_primary_cut_off, "cloudnative-pg/cloudnative-pg/issues/7407"),
    (_directory_torn, "cloudnative-pg/cloudnative-pg/issues/6450"),
)
