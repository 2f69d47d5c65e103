"""Unread never means "no": each boolean fact has a stated reason why, and a captured cluster confirms it."""

from __future__ import annotations

import dataclasses
import importlib
import pkgutil
from dataclasses import replace
from datetime import timedelta
from types import ModuleType

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils import _inspect
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Swap
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

_REPORTED = "the section is not read where the probe did not come so far"
_FILE = "read from a file; one that cannot be read has a state of its own"
_EXAMINED = "of files that were read to their end; otherwise the field why is set"
_OF_POD = "of a pod that was read as a whole"
_TABLE = "known of each runtime, and asked of no node"
# Facts that are yes or no and nothing else, and why the default is not "nobody asked". Another one is `bool | None`.
YES_OR_NO = {
    "Stored.is_from_api": "says where the text beside it was read; without that text, it means nothing",
    "OtherData.is_deleted": "only there if the open database was compared with that at its path",
    "Backup.fits_receipt": "without a yes, the archive is read to its end",
    "Receipt.is_unreadable": "from the listing of the location, which has the name of each receipt",
    "Receipt.is_damaged": "from the listing of the location, which has the size of each archive",
    "VolumeFacts.has_running_pods": "from the same listing as the volumes, without which no kubelet is held",
    "InstalledPackage.can_hold": "only decides whether the advised command first installs versionlock",
    "Pod.has_finalizers": _OF_POD,
    "Pod.awaits_kubelet": _OF_POD,
    "BoundPod.is_deleted": _OF_POD,
    "AddonFacts.allocates_ranges": "only a yes is acted on",
    "Job.is_suspended": "of a Job that was read; otherwise jobs_unread is set",
    "Service.is_headless": "of a Service that was read",
    "Row.has_stopped": "only true where the controller's own status has said so",
    "Workload.has_stopped": "the same; a controller whose status is unread stands in `unknown`",
    "LocalPod.has_process": "/proc needs no tool, and a node that was not read has no pods",
    "LocalPod.is_released": "a test for a directory needs no tool",
    "ArmedShutdown.has_deadline": "from the files of the shutdown, without which there is no such fact",
    "Container.is_init": _OF_POD,
    "Container.is_ready": _OF_POD,
    "Container.is_on_probation": _OF_POD,
    "Workload.is_examined": "says itself that nobody asked",
    "Row.has_ended": "a cell of a table that was read to its end",
    "Comparison.is_early": "from the time of a start, on the controller; an unread view has a reason of its own",
    "Comparison.has_differed": "what the run itself has seen before",
    "Running.has_kubelet": "/proc needs no tool, and the field unread is set without an answer",
    "PodRequest.was_missed": "only set for a question that was answered",
    "LastShutdown.is_over": "without the times of the logs, the record counts for one day at most",
    "Motion.is_overdue": "what the run itself has waited for",
    "Message.is_last": "the place of a line that was read",
    "PodCanary.is_rejected": "only read together with not_started",
    "DamagedFiles.are_blobs": "says which files were compared",
    "ImageDamage.is_there": "only false where the runtime has said so",
    "Abilities.handles_images": _TABLE,
    "Abilities.keeps_containers": _TABLE,
    "Abilities.takes_empty_config": _TABLE,
    "Abilities.tells_cni_paths": _TABLE,
    "ApiserverFacts.parses": _FILE,
    "ApiserverFacts.listening": f"/proc/net/tcp needs no tool, and {_REPORTED}",
    "ApiserverFacts.asked": "says itself that nobody asked",
    "BootFacts.boots_read_only": f"/proc/cmdline is always there, and {_REPORTED}",
    "BootFacts.is_container": _REPORTED,
    "Chain.is_nat": "the type of a chain that was read",
    "Listing.has_cilium": "read with the policies; if their lists are unread, policies_unread says so",
    "Match.is_hidden": "a condition is in its rule's text unless a second listing shows more",
    "Match.is_negated": "the syntax of a rule that was read",
    "Checkpoint.assigns": "of a file that can be read",
    "Checkpoint.claims": "of a file that can be read; of an empty one nothing is left to name a claim",
    "Controller.elects": "a flag",
    "Controller.renewed": "only where a run says so; else the certificate's own dates are asked",
    "Entry.is_named": "decided when a backup is made, and asked of no node",
    "EncryptionFacts.reloads": "a flag",
    "Candidate.union": _FILE,
    "EtcdFacts.db_damaged": "noted by the run that found it",
    "RuntimeFacts.imports_network": "words in a file that can be read",
    "HostFacts.has_hwclock": "a program in PATH, which the shell itself looks for",
    "RuntimeFacts.lost_images": "an answer of containerd; otherwise the kubelet names the images that it cannot get",
    "Token.stored": "the kind of its volume",
    "EtcdFacts.data_unmounted": _FILE,
    "Pods.is_listed": "says itself that nobody answered",
    "RuntimeFacts.hangs": "only a yes is acted on; answers says whether anybody asked",
    "KubeletFacts.is_healthz_late": "only a yes is acted on",
    "RuntimeFacts.is_idle": "only a yes is acted on",
    "EtcdFacts.gateway_off": "an answer of its own (404)",
    "EtcdFacts.needs_login": "an answer of its own (400)",
    "EtcdFacts.parses": _FILE,
    "EtcdFacts.rejoinable": _FILE,
    "EtcdFacts.snapshot_named": "what the operator told the probe",
    "EtcdFacts.data_there": "data_unreadable says why nobody could look",
    "HostFacts.fail_swap_on": "kubelet's own default",
    "HostFacts.is_being_repaired": "/proc needs no tool; without flock or room in /run, no script has a lock either",
    "HostFacts.units_known": "says itself that nobody answered",
    "Kubeconfig.context": _FILE,
    "KubeletFacts.addresses_cut": "only with addresses; where none are told, nobody could compare",
    "KubeletFacts.has_ipvs": "only a yes is acted on",
    "KubeletFacts.running": f"/proc needs no tool, and {_REPORTED}",
    "KubeletFacts.config_kind_ok": _FILE,
    "KubeletFacts.fail_swap_on": "kubelet's own default",
    "KubeletFacts.fail_swap_known": "a setting that could be read; kubelet's default is another fact",
    "KubeletFacts.rotates": "only judged where its configuration could be read",
    "KubeletFacts.config_named": "a flag",
    "PkiFacts.openssl": _REPORTED,
    "Member.learner": "etcd leaves out what is false of an answer that came",
    "NodeObject.is_cordoned": "a word in the row of the Node; only a yes is acted on",
    "PodCanary.has_policies": "true also if nobody could ask",
    "PodCanary.resolved": "only the verdict reads its absence, as 'not tested'",
    "Probe.authorized": _FILE,
    "ProbeAnswer.kubelet": "the probe's mark is only missing where its answer is cut off",
    "RbacFacts.skipped": "it says that nobody asked",
    "Grant.is_aggregated": "a field of the role, which is read as a whole",
    "RbacObject.autoupdate": "an annotation",
    "RbacObject.untouched": "where that is unknown, its rules are compared",
    "RuntimeFacts.config_secret": _FILE,
    "RuntimeFacts.live_restore": "no restart is made where it was not said",
    "RuntimeFacts.shim_runs": f"/proc needs no tool, and {_REPORTED}",
    "Salvage.has_log_end": _EXAMINED,
    "Salvage.is_damaged": _EXAMINED,
    "Salvage.is_of_kubernetes": _EXAMINED,
    "Kill.is_probed": "the spec of a pod that was read",
    "Kill.is_limited": "the spec of a pod that was read",
    "KubeletFacts.has_cgroup_v2": f"a test for a file needs no tool, and {_REPORTED}",
    "LongRun.has_failed": "the line of the journal that ends the run; without one, `ended` is 0",
    "Pair.signs": "a flag",
    "Status.learner": "as of a member",
    "User.other_way": _FILE,
}


def modules() -> list[ModuleType]:
    return [importlib.import_module(m.name) for m in pkgutil.walk_packages(_inspect.__path__, f"{_inspect.__name__}.")]


def test_of_every_yes_or_no_it_is_reported_why_nobody_asked_is_not_no() -> None:
    found = {
        f"{each.__name__}.{field.name}"
        for module in modules()
        for each in vars(module).values()
        if dataclasses.is_dataclass(each) and isinstance(each, type) and each.__module__ == module.__name__
        for field in dataclasses.fields(each)
        if field.type == "bool" and field.default is not dataclasses.MISSING
    }
    assert found - set(YES_OR_NO) == set(), "yes, no, or nobody asked: bool | None, or a reason here"
    assert set(YES_OR_NO) - found == set(), "no such fact any more"


def without_curl(node: Node, *, etcd_listens: bool | None, apiserver_started: int = 1) -> Node:
    """A master on which nobody could ask etcd, whose kubelet is down."""
    assert node.etcd
    assert node.kubelet
    assert node.apiserver
    etcd = replace(node.etcd, status=None, members=(), linearizable=None, objects=None, asked_with="")
    kubelet = replace(node.kubelet, running=False, healthz="", active="inactive", enabled="disabled")
    return replace(
        node,
        etcd=replace(etcd, listening=etcd_listens),
        kubelet=kubelet,
        apiserver=replace(node.apiserver, asked=False, readyz=0, started=apiserver_started),
    )


@pytest.mark.parametrize(
    ("listens", "started", "port"),
    [(True, 1, ""), (None, 1, ""), (False, 1, "2379"), (False, 0, "")],
    ids=["it lives", "nobody could look", "dead", "dead, with its API server"],
)
@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_an_api_server_is_only_ended_where_its_etcd_is_known_to_be_dead(
    profile: str, listens: bool | None, started: int, port: str
) -> None:
    """On masters without curl the kubelets' starts ended every API server, side by side."""
    healthy = captured(profile, "healthy")
    nodes = [without_curl(n, etcd_listens=listens, apiserver_started=started) for n in healthy.masters]
    cluster = Cluster((*nodes, *healthy.workers), healthy.now)
    steps, _ = plan(cluster, diagnose(cluster, ("kubelet",))[0])
    starts = {s.host: s.args["dead_etcd"] for s in steps if s.kind == "kubelet_start"}
    assert starts == dict.fromkeys(("m1", "m2", "m3"), port)


def test_an_api_server_with_other_members_of_etcd_is_never_ended() -> None:
    healthy = captured("current", "healthy")
    first, *others = (without_curl(n, etcd_listens=False) for n in healthy.masters)
    assert first.apiserver
    api = replace(first.apiserver, etcd_servers=("https://127.0.0.1:2379", "https://10.77.0.12:2379"))
    cluster = Cluster((replace(first, apiserver=api), *others, *healthy.workers), healthy.now)
    steps, _ = plan(cluster, diagnose(cluster, ("kubelet",))[0])
    assert [s.args["dead_etcd"] for s in steps if s.kind == "kubelet_start"] == ["", "2379", "2379"]


def test_a_kubelet_that_nobody_could_ask_is_neither_down_nor_healthy() -> None:
    healthy = captured("current", "healthy")
    nodes = [replace(n, kubelet=replace(n.kubelet, healthz="listens")) for n in healthy.nodes if n.kubelet]
    findings, outcomes = diagnose(Cluster(tuple(nodes), healthy.now), ("kubelet",))
    assert findings == ()
    reported = [(o.code, o.host) for o in outcomes if o.state == "could_not_tell"]
    assert reported == [("kubelet.down", n.name) for n in nodes]


def test_whether_it_renews_its_certificate_is_not_known_where_its_configuration_is_broken() -> None:
    healthy = captured("current", "healthy")
    node = healthy.nodes[-1]
    assert node.kubelet
    assert node.kubelet.client
    late = replace(node.kubelet.client, not_after=healthy.now + timedelta(days=3))
    broken = replace(node.kubelet, client=late, config_kind_ok=False, rotates=False)
    findings, _ = diagnose(Cluster((*healthy.masters, replace(node, kubelet=broken)), healthy.now), ("kubelet",))
    assert "kubelet.config_missing" in {f.code for f in findings}
    assert "kubelet.client_cert_near_expiry" not in {f.code for f in findings}


def test_swap_is_left_on_where_nobody_could_look_whether_kubelet_is_healthy_with_it() -> None:
    """The look at a busy node's kubelet did not end in time, and its swap was switched off."""
    healthy = captured("current", "healthy")
    node = healthy.nodes[-1]
    assert node.host
    host = replace(node.host, swaps=("/swapfile",), active_swaps=(Swap("/swapfile", "file", 1 << 30, 0),))
    unread = replace(node, host=host, kubelet=None, sections={**node.sections, "kubelet": "timeout"})
    cluster = Cluster((*healthy.masters, unread), healthy.now)
    findings, outcomes = diagnose(cluster, ("host",))
    assert (findings, plan(cluster, findings)) == ((), ((), ()))
    assert [o.state for o in outcomes if (o.code, o.host) == ("host.swap_on", node.name)] == ["could_not_tell"]
