"""Link each finding to its cause, as the checks declare, and put root causes first.

A check declares each possible cause in one of these forms:
- "code": on the same node;
- "code@any": on any node;
- "code@master": on any master or etcd host;
- "code@critical": on the same node, if that finding is critical;
- "code@mount": on the same node, if the missing file belongs on the unmounted disk;
- "code@probes": on any node, if the role that admits the kubelet's probes is missing;
- "code@own": on the same node, if the component of that finding fails for a reason of its own.
The first match wins, so the most direct cause comes first.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import replace

from ..model import LAYERS, Cluster, Finding, Node, Severity, by_key, once
from .applications.accounts import account_of
from .applications.following import CODES as OF_WORKLOADS
from .common.health_tests import with_breakers
from .common.node_gates import is_critical, is_out_of_inodes
from .comparisons.files import held_files
from .comparisons.hidden import FOLLOWS, STORE_HIDDEN, hidden_stores
from .edits.components import COMPONENTS_OF, RUNTIME
from .edits.failure import Failure, failure_of
from .holders.taken import RESOURCE_TAKEN, is_consequence
from .host.clock_effects import wrong_clock_behind
from .host.witness import cause_in_kernel
from .logs.following import with_error_causes
from .settings.wrong_settings import CODE as WRONG_SETTING
from .settings.wrong_settings import is_explained
from .upgrade.ahead_misfits import KUBELET_AHEAD, RUNTIME_UNFIT, misfit_behind
from .upgrade.dropped_edits import OF_KUBELET, OF_MANIFESTS, edits_behind
from .views.etcd_unused import places, runs_elsewhere
from .views.etcd_volume import unmounted
from .views.rbac import forbids_probes, started_empty

__all__ = ["causes_of", "link", "possible", "with_worst_severity", "without"]


def _kubelet_files(node: Node) -> tuple[str, ...]:
    kubelet = node.kubelet
    files = (kubelet.config, kubelet.flags_env, kubelet.kubeconfig, kubelet.client) if kubelet is not None else ()
    return tuple(each.path for each in files if each is not None)


def _etcd_places(node: Node) -> tuple[str, ...]:
    return places(node.etcd) if node.etcd is not None else ()


# Findings that an unmounted disk can explain, and the paths that they concern.
_BELOW_A_MOUNT: dict[str, Callable[[Node], tuple[str, ...]]] = {
    "kubelet.config_missing": _kubelet_files,
    "kubelet.kubeconfig_missing": _kubelet_files,
    "kubelet.client_cert_empty": _kubelet_files,
    "etcd.data_dir_empty": _etcd_places,
    "etcd.member_data_lost": _etcd_places,
    "etcd.cluster_empty": _etcd_places,
}

# These findings can keep a component from working, but cannot make it reject its configuration. Nor can a finding on
# another node.
_CIRCUMSTANCES = frozenset(
    (
        *COMPONENTS_OF.keys() - {"kubelet.endpoint_unreachable"},
        *("apiserver.crash_loop_backoff", "controllers.crash_loop_backoff", "etcd.start_overdue"),
        *("host.service_disabled", "host.swap_on", "host.disk_full", "host.inodes_exhausted", "node.pods_killed"),
    )
)

# Code prefixes of the findings that depend on the API.
_API_PREFIXES = ("apiserver", "rbac", "controllers", "node", "addon")

_POD_FAILURES = (
    *("kubelet.pods_stuck", "node.canary_failed", "node.essential_pod_down", "runtime.image_damaged"),
    *("etcd.member_unreachable", "apiserver.down", "apiserver.not_ready", "controllers.down"),
)
_IN_A_POD = (
    *("runtime.layer_damaged", "pki.stored_token_rejected", "kubelet.volume_stuck", "node.attachment_stale"),
    *(KUBELET_AHEAD, RUNTIME_UNFIT),
)
_LATELY = 600  # seconds

_SEVERITY = {"critical": 0, "warning": 1, "info": 2}


def link(
    findings: tuple[Finding, ...], cluster: Cluster, explained_by: Mapping[str, tuple[str, ...]]
) -> tuple[Finding, ...]:
    """Return the findings with their causes filled in: root causes first, then by severity, layer, code and host.

    explained_by maps the code of a finding to its possible causes.
    """
    first, claimed = _first(findings, cluster), _claimed(findings, cluster)
    blocked = [finding for finding in findings if finding.code == RESOURCE_TAKEN]

    def cause_of(f: Finding) -> str:
        causes = with_error_causes(f, cluster, with_breakers(f, explained_by.get(f.code, ())))
        found = f.cause or _hidden_store(f, first, cluster) or _dropped_edit(f, first, cluster)
        found = found or _of_its_pods(f, claimed) or _taken_resource(f, blocked, cluster)
        found = found or _unfit_version(f, first, cluster) or _wrong_setting(f, first, cluster)
        found = found or _in_kernel(f, first, cluster, is_proven=True) or _held_file(f, first, cluster)
        found = found or _cause(f, first, cluster, causes)
        found = found or _failing_disk(f, cluster) or _wrong_clock(f, cluster)
        return found or _in_kernel(f, first, cluster, is_proven=False)

    linked = tuple(replace(f, cause="" if f.cause_key == f.id else cause_of(f)) for f in findings)
    worst, known = _worst(linked), by_key(linked)
    effects = Counter(cause.key for finding in linked for cause in causes_of(finding, known))

    def order(finding: Finding) -> tuple[int, int, int, str, int, str, str]:
        servers = sum(bool(cause.cause) for cause in causes_of(finding, known) if cause.code in OF_WORKLOADS)
        return _order(finding, _severity(finding, worst), servers, effects[finding.key])

    return tuple(sorted(_with_failure_lines(linked, cluster), key=order))


def _unfit_version(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster) -> str:
    """Return the id of the finding about the version of a program that explains this finding, or ""."""
    for code in (KUBELET_AHEAD, RUNTIME_UNFIT):
        cause = first.get((code, "same", finding.host), "")
        if cause and misfit_behind(finding, cluster, code):
            return cause
    return ""


def _wrong_setting(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster) -> str:
    """Return the id of the finding about the setting at which this finding's error points, or ""."""
    cause = first.get((WRONG_SETTING, "same", finding.host), "")
    return cause if cause and is_explained(finding, cluster) else ""


def _dropped_edit(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster) -> str:
    """Return the id of the finding about an edit that an upgrade has dropped, if that explains this finding, or ""."""
    causes = {code: first.get((code, "same", finding.host), "") for code in (OF_MANIFESTS, OF_KUBELET)}
    behind = edits_behind(finding, cluster.node(finding.host), cluster) if any(causes.values()) else ()
    return next((causes[lost.code] for lost, __ in behind), "")


def _hidden_store(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster) -> str:
    """Return the id of the finding about a hidden store that explains this finding, or ""."""
    cause = first.get((STORE_HIDDEN, "same", finding.host), "")
    stores = hidden_stores(cluster, finding.host) if cause else ()
    return cause if any(finding.code in FOLLOWS[store.component] for store in stores) else ""


def _held_file(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster) -> str:
    """Return the id of the finding about an outdated file at which this finding's component fails, or ""."""
    cause = first.get(("host.file_outdated", "same", finding.host), "")
    blamed = {file.component for file in held_files(cluster, finding.host) if file.error} if cause else set()
    failing = ("kubelet", RUNTIME) if finding.code == "kubelet.pods_stuck" else COMPONENTS_OF.get(finding.code, ())
    return cause if blamed.intersection(failing) else ""


def _taken_resource(finding: Finding, blocked: list[Finding], cluster: Cluster) -> str:
    """Return the id of the finding about a port, lock or path without which this finding's component fails, or ""."""
    return next((cause.id for cause in blocked if is_consequence(finding, cluster, cause.host)), "")


def _claimed(findings: tuple[Finding, ...], cluster: Cluster) -> dict[str, list[Finding]]:
    """Map NAMESPACE/NAME of each workload to the findings about what its own pods are made of."""
    claimed: dict[str, list[Finding]] = {}
    for finding in (finding for finding in findings if finding.code in _IN_A_POD):
        for account in filter(None, (account_of(pod, cluster) for pod in finding.explains)):
            claimed.setdefault(account.workload.name, []).append(finding)
    return claimed


def _of_its_pods(finding: Finding, claimed: Mapping[str, list[Finding]]) -> str:
    """Return the id of the finding that explains the pods of the add-on or DaemonSet of this finding, or ""."""
    is_of_workload = finding.code == "node.daemon_pod_down" or finding.code.startswith("addon.")
    causes = claimed.get(finding.about, ()) if is_of_workload else ()
    return next((cause.id for cause in sorted(causes, key=lambda cause: cause.host != finding.host)), "")


def _wrong_clock(finding: Finding, cluster: Cluster) -> str:
    """Return the id of the finding about a clock that explains this finding, or ""."""
    cause = wrong_clock_behind(finding, cluster)
    return "" if cause and _own_failures(finding.code, finding.host, cluster) else cause


def _in_kernel(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster, *, is_proven: bool) -> str:
    """Return the id of the finding with which the kernel of the node explains this one, or ""."""
    if finding.host not in _inspected(cluster) or (
        not is_proven and _own_failures(finding.code, finding.host, cluster)
    ):
        return ""
    codes = cause_in_kernel(finding, COMPONENTS_OF.get(finding.code, ()), cluster, is_proven=is_proven)
    return next(filter(None, (first.get((code, "same", finding.host)) for code in codes)), "")


@once
def _inspected(cluster: Cluster) -> frozenset[str]:
    return frozenset(node.name for node in cluster.hosts if node.host is not None)


def _failing_disk(finding: Finding, cluster: Cluster) -> str:
    """Return the id of the finding about a failing or full disk that can explain this pod failure, or "".

    Only recent errors count, because ext4 keeps old ones until fsck has run. A disk that is only low on space
    stops no pod of the control plane.
    """
    if finding.code not in _POD_FAILURES or (host := cluster.node(finding.host).host) is None:
        return ""
    if _own_failures(finding.code, finding.host, cluster):
        return ""
    if any(disk.errors and cluster.now.timestamp() - disk.last_error < _LATELY for disk in host.disks):
        return f"host.filesystem_corrupted@{finding.host}"
    writable = [disk for disk in host.disks if not disk.read_only]
    if any(map(is_critical, writable)):
        return f"host.disk_full@{finding.host}"
    if any(map(is_out_of_inodes, writable)):
        return f"host.inodes_exhausted@{finding.host}"
    return ""


def with_worst_severity(findings: tuple[Finding, ...]) -> tuple[Finding, ...]:
    """Raise each linked finding to the severity of its worst consequence.

    Repairs are chosen before this, by a finding's own severity.
    """
    worst = _worst(findings)
    return tuple(replace(finding, severity=_severity(finding, worst)) for finding in findings)


def _severity(finding: Finding, worst: Mapping[str, Severity]) -> Severity:
    return min(finding.severity, worst.get(finding.key, finding.severity), key=_SEVERITY.__getitem__)


def causes_of(finding: Finding, known: Mapping[str, Finding]) -> Iterator[Finding]:
    """Yield the finding's chain of causes, the nearest first. `known` is a result of by_key."""
    seen = {finding.key}
    while (cause := known.get(finding.cause_key)) is not None and cause.key not in seen:
        seen.add(cause.key)
        finding = cause
        yield finding


def _worst(findings: tuple[Finding, ...]) -> dict[str, Severity]:
    """Map the key of each finding that has consequences to the highest severity among them."""
    known = by_key(findings)
    by_rising_severity = sorted(findings, key=lambda f: -_SEVERITY[f.severity])
    return {cause.key: each.severity for each in by_rising_severity for cause in causes_of(each, known)}


def _own_failures(code: str, host: str, cluster: Cluster) -> list[Failure]:
    """Return the failures of this finding's components that are not caused by something else."""
    found = (failure_of(cluster, cluster.node(host), name) for name in COMPONENTS_OF.get(code, ()))
    return [each for each in found if each is not None and each.is_own]


def _with_failure_lines(findings: tuple[Finding, ...], cluster: Cluster) -> list[Finding]:
    """Add the lines at which a component fails to the evidence of its finding and of the causes on that node.

    The operator reads the causes first.
    """
    known = by_key(findings)
    lines: dict[str, list[str]] = {}
    for each in findings:
        own = [line for failure in _own_failures(each.code, each.host, cluster) for line in failure.lines]
        for target in (each, *causes_of(each, known)) if own else ():
            lines.setdefault(target.id, []).extend(own if target.host == each.host else ())
    return [
        replace(f, evidence=tuple(dict.fromkeys((*f.evidence, *lines[f.id])))) if f.id in lines else f for f in findings
    ]


def without(
    gone: Collection[Finding],
    findings: tuple[Finding, ...],
    cluster: Cluster,
    explained_by: Mapping[str, tuple[str, ...]],
) -> tuple[Finding, ...]:
    """Remove the findings in `gone`. A finding that loses its cause gets the next one, or becomes a root cause."""
    left = [f for f in findings if f not in gone]
    lost = by_key(gone).keys() - by_key(left).keys()
    kept = (f.following(None) if f.cause_key in lost else replace(f, cause=f.cause or f.id) for f in left)
    return link(tuple(kept), cluster, explained_by)


def _first(findings: tuple[Finding, ...], cluster: Cluster) -> dict[tuple[str, str, str], str]:
    """Map (code, scope, host) to the id of the first such finding, for the scopes same, critical, any and master."""
    masters = {node.name for node in cluster.control_plane}
    first: dict[tuple[str, str, str], str] = {}
    for each in findings:
        first.setdefault((each.code, "same", each.host), each.id)
        first.setdefault((each.code, "any", ""), each.id)
        if each.severity == "critical":
            first.setdefault((each.code, "critical", each.host), each.id)
        if each.host in masters:
            first.setdefault((each.code, "master", ""), each.id)
        if each.code == "host.directory_lost":  # a lost directory explains all that a node reset would
            first.setdefault(("kubelet.node_reset", "same", each.host), each.id)
    return first


def possible(causes: tuple[str, ...], *, is_own: bool) -> tuple[str, ...]:
    """Return the declared causes that can explain a finding.

    If the component fails for a reason of its own (is_own), mere circumstances and causes with "@" are ruled out.
    """
    return tuple(each for each in causes if not is_own or ("@" not in each and each not in _CIRCUMSTANCES))


def _cause(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster, causes: tuple[str, ...]) -> str:
    """Return the id of the first finding that matches one of this finding's declared causes, or ""."""
    for each in possible(causes, is_own=bool(_own_failures(finding.code, finding.host, cluster))):
        code, __, where = each.partition("@")
        if where == "own" and not (_own_failures(code, finding.host, cluster) and _is_outage(finding)):
            continue
        if where == "probes":
            if not forbids_probes(cluster):
                continue
            where = "any"
        scope = where if where in ("any", "master", "critical") else "same"
        cause = first.get((code, scope, "" if scope in ("any", "master") else finding.host), "")
        if cause and (where != "mount" or _is_on_missing_mount(finding, cluster)):
            return cause
    # The only member has started empty, so every object of the API is missing.
    is_of_api = finding.code.partition(".")[0] in _API_PREFIXES
    return first.get(("etcd.data_not_kept", "master", ""), "") if is_of_api and _runs_empty(cluster) else ""


@once
def _runs_empty(cluster: Cluster) -> bool:
    """Tell whether etcd has a single member, which runs empty outside its volume."""
    members = [m for m in cluster.etcd_hosts if m.etcd is not None and m.etcd.here]
    if len(members) != 1:
        return False
    return unmounted(members[0]) is not None or bool(runs_elsewhere(members[0]) and started_empty(cluster))


def _is_outage(finding: Finding) -> bool:
    """Return False for a unit that is merely disabled, which no failing component explains; otherwise True."""
    return finding.code != "host.service_disabled" or finding.severity == "critical"


def _is_on_missing_mount(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether a file of the finding belongs on a file system that is not mounted on its node."""
    node = next((n for n in cluster.hosts if n.name == finding.host), None)
    if node is None or node.host is None:
        return False
    mounts = [m.mount.rstrip("/") + "/" for m in node.host.absent_mounts]
    return any(
        place and f"{place}/".startswith(mount) for mount in mounts for place in _BELOW_A_MOUNT[finding.code](node)
    )


def _order(finding: Finding, worst: Severity, servers: int, effects: int) -> tuple[int, int, int, str, int, str, str]:
    """Return a finding's sort key: root causes first, then by severity, layer, code and host.

    A workload comes after the `servers` between it and its root cause, and before workloads with fewer `effects`.
    """
    layer = finding.code.partition(".")[0].replace("network", "host")
    is_of_workload = finding.code in OF_WORKLOADS
    return (
        1 + servers if finding.cause else 0,
        _SEVERITY[worst],
        LAYERS.index(layer) if layer in LAYERS else len(LAYERS),
        OF_WORKLOADS[0] if is_of_workload else finding.code,
        -effects if is_of_workload else 0,
        finding.code,
        finding.host,
    )
