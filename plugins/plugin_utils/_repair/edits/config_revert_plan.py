"""Plan config_revert: take back a bad edit of a manifest, a unit, or the kubelet's or runtime's configuration."""

from __future__ import annotations

import re

from ..._diagnose.edits.components import is_running
from ..._diagnose.edits.failure import COMPONENTS, RUNTIME
from ..._diagnose.kubelet.kubelet_config import is_provisional
from ...model import Cluster, Finding, Node
from ..binding import hunks_of
from ..file_change import Hunk
from ..primitives.change_lines.component_change import API, ComponentRevert, check_start, on_node, reverted_files
from ..primitives.change_lines.hand_written import CONSENT
from ..primitives.change_lines.line_changes import hunks, shown
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing, Visits
from .config_ways import ConfigProblem, RevertCandidate
from .reverts import NODE, reverts, trouble_of, units_to_revert

__all__ = ["RevertArgs"]

_GENERATED, _CGROUP = "kubelet.manifest_generated", "runtime.cgroup_driver"  # consents
_CONTROLLERS = ("kube-controller-manager", "kube-scheduler")
_PHASES = {RUNTIME: "runtime", "kubelet": "kubelet", "etcd": "etcd", API: "apiserver"}
# The findings that a bad edit can cause, with the components whose files may hold the edit.
_ABOUT: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("runtime.down", "runtime.config_empty", "runtime.cri_not_loaded"), (RUNTIME,)),
    **dict.fromkeys(("kubelet.down", "kubelet.config_missing", "kubelet.flag_rejected"), ("kubelet",)),
    **dict.fromkeys(("kubelet.drop_in_missing", "kubelet.kubeconfig_missing"), ("kubelet",)),
    **dict.fromkeys(("kubelet.cgroup_driver", "node.not_ready"), NODE),
    **dict.fromkeys(("etcd.manifest_broken", "etcd.member_unreachable"), ("etcd",)),
    **dict.fromkeys(("apiserver.manifest_broken", "apiserver.flag_rejected"), (API,)),
    **dict.fromkeys(("apiserver.down", "apiserver.not_ready"), (API,)),
    **dict.fromkeys(("controllers.manifest_broken", "controllers.down", "controllers.lease_stale"), _CONTROLLERS),
}
# These findings usually have another cause. An edit only counts if the finding names a value that the edit added.
_IF_NAMED = (
    *("kubelet.named_file_missing", "kubelet.pods_stuck", "runtime.image_missing"),
    *(
        "kubelet.endpoint_unresolved",
        "kubelet.endpoint_unreachable",
        "kubelet.host_name_changed",
        "host.address_changed",
    ),
    *("host.service_disabled", "kubelet.network_config_missing", "node.canary_failed", "kubelet.upgrade_unfinished"),
    *("kubelet.network_plugin_missing", "node.essential_pod_down", "node.logs_unavailable"),
    *("addon.dns_broken", "addon.proxy_broken", "addon.network_broken"),
)
_BACK_OFF = ("apiserver.crash_loop_backoff", "controllers.crash_loop_backoff")  # symptoms, not causes
_VALUE = re.compile(r"""[^\s"'=,]{4,}""")
_WORD = re.compile("[A-Za-z][a-z]{3,}")
# These words of settings are in the errors about pods whatever their cause.
_OF_ANY_ERROR = frozenset(
    """container containerd runtime runc sandbox plugin plugins network image name path file type config process log
    line size time timeout default enable disable state status stream root""".split()  # noqa: SIM905
)


class RevertArgs(Conditions):
    components: list[ComponentRevert]


def _ways(cluster: Cluster, host: str, component: str) -> tuple[RevertCandidate, ...]:
    """Return the reverts of suspect edits, or else of those with which the component has worked since.

    Only a finding that names such an edit leads to its revert (_is_named).
    """
    return reverts(cluster, host, component) or reverts(cluster, host, component, with_worked=True)


def _components(finding: Finding, cluster: Cluster) -> list[str]:
    """Return the components whose files explain the finding; none if the finding has another cause."""
    code, __, host = finding.cause.partition("@")
    about = _ABOUT.get(finding.code, ())
    if finding.code == "host.service_disabled" and (not code or code in _ABOUT):  # systemd may have given up
        about = tuple(units_to_revert(cluster.node(finding.host), cluster).values())
    if finding.code == "kubelet.named_file_missing" and len(cluster.masters) > 1:
        return []  # another control plane node may have the file
    if code == "host.service_disabled":  # enabling the unit does not help if it fails, too
        return [each for each in about if each in units_to_revert(cluster.node(finding.host), cluster).values()]
    if code and code not in _BACK_OFF:
        about = tuple(each for each in about if host == finding.host and each in _ABOUT.get(code, ()))
        return [each for each in about if _is_suspect(cluster, finding, each)]
    # No edit of another file damages a manifest.
    possible = about if finding.code.endswith(".manifest_broken") else COMPONENTS
    named = [each for each in possible if _is_named(cluster, finding, each)]
    if finding.code == "kubelet.pods_stuck" and finding.severity == "critical" and not named:
        about = (RUNTIME,) if _is_of_same_topic(cluster, finding) else ()
    return [each for each in about if _is_suspect(cluster, finding, each)] or named


def _is_of_same_topic(cluster: Cluster, finding: Finding) -> bool:
    """Tell whether a pod's error has a word of an edited setting of the runtime, as "cgroup" of SystemdCgroup."""
    edits = [line for __, line in trouble_of(cluster, finding.host, RUNTIME).changes.suspects]
    words = {word.lower() for line in edits for word in _WORD.findall(line.key.rpartition(".")[2])}
    return any(word in said.lower() for word in words - _OF_ANY_ERROR for said in finding.quoted)


def _is_suspect(cluster: Cluster, finding: Finding, component: str) -> bool:
    """Return whether the component has a revert to try. Skip a controller that works: the other one may be down."""
    is_down = component not in _CONTROLLERS or trouble_of(cluster, finding.host, component).failure is not None
    return is_down and bool(reverts(cluster, finding.host, component))


def _is_named(cluster: Cluster, finding: Finding, component: str) -> bool:
    """Return whether the finding names a value that a revert of the component's files would remove."""
    # Our own hint names each recent flag, whether or not it has anything to do with the problem.
    has_worked = not reverts(cluster, finding.host, component)
    hinted = () if has_worked or finding.code in _IF_NAMED else finding.edited
    said = " ".join((*finding.observed, *hinted))
    for way in _ways(cluster, finding.host, component):
        for path, text in way.texts.items():
            old = trouble_of(cluster, finding.host, component).files[path].text
            gone = {each.rpartition("://")[2] for each in set(_VALUE.findall(old)) - set(_VALUE.findall(text or ""))}
            # A plain word, such as "systemd", is too weak a sign against an edit that has worked.
            gone = {each for each in gone if not (has_worked and each.isalpha())}
            if any(re.search(rf"(?<![\w.-]){re.escape(each)}(?![\w-])", said) for each in gone if each):
                return True
    return False


def _by_an_edit(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether an edit explains the finding, unless a repair that is made for the finding goes first."""
    if finding.code == "kubelet.cgroup_driver" and node.runtime is not None and node.runtime.kind == "containerd":
        return cluster.allow & {CONSENT, _CGROUP} == {CONSENT} and bool(_components(finding, cluster))
    if finding.code == "kubelet.config_missing" and node.kubelet is not None and is_provisional(node.kubelet):
        return False
    if finding.code.endswith(".manifest_broken") and cluster.allow & {CONSENT, _GENERATED} == {_GENERATED}:
        return False
    return bool(_components(finding, cluster))


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[RevertArgs]:
    """Plan the reverts of the earliest phase; later phases plan the others. The consent covers the whole node."""
    named = {each for finding in findings for each in _components(finding, cluster)}
    components = [each for each in COMPONENTS if each in named]
    phase = _PHASES.get(components[0], "controllers")
    due = [each for each in components if _PHASES.get(each, "controllers") == phase]
    waits_for = " ".join(filter(None, (check_start(node, cluster, each) for each in due)))
    if CONSENT not in cluster.allow:
        diff = tuple(line for each in components for line in _diff(cluster, node, each))
        ways = (
            (trouble_of(cluster, node.name, name), way)
            for name in components
            for way in _ways(cluster, node.name, name)
        )
        covers = hunks_of(line for trouble, way in ways for line in _shown(trouble, way))
        raise Refuse(f"this would {_title(cluster, node, components)}", CONSENT, diff=diff, covers=covers)
    args: RevertArgs = {"components": [_args(node, cluster, each, findings) for each in due], "unheld": waits_for}
    return Planned(_title(cluster, node, due), args, CONSENT, phase)


def _suspected(node: Node, cluster: Cluster, component: str, findings: tuple[Finding, ...]) -> dict[str, str]:
    """Return code and cause of the findings by which the change is judged; none if the component's start proves it."""
    # A member without a quorum keeps its finding until the other members are repaired, too.
    if not is_running(node, component) or (component == "etcd" and not (node.etcd and node.etcd.linearizable)):
        return {}
    own = (each for each in findings if component in _components(each, cluster))
    return {each.code: each.cause for each in own if each.code != "node.canary_failed"}  # no inspection runs a canary


def _title(cluster: Cluster, node: Node, components: list[str]) -> str:
    return ", and ".join(_ways(cluster, node.name, each)[0].title for each in components)


def _diff(cluster: Cluster, node: Node, component: str) -> list[str]:
    """Return the diffs of all the component's reverts, in the order in which they are tried."""
    trouble, lines = trouble_of(cluster, node.name, component), list[str]()
    for number, way in enumerate(_ways(cluster, node.name, component)):
        if number:
            lines.append(f"If that does not help, instead: {way.title}")
        lines += _shown(trouble, way)
    return lines


def _hunks(trouble: ConfigProblem, way: RevertCandidate) -> dict[str, list[Hunk]]:
    return {path: hunks(trouble.files[path].text, text or "") for path, text in way.texts.items()}


def _shown(trouble: ConfigProblem, way: RevertCandidate) -> list[str]:
    """Return the printable diff of one revert."""
    return [line for path, each in _hunks(trouble, way).items() for line in shown(path, each)]


def _args(node: Node, cluster: Cluster, component: str, findings: tuple[Finding, ...]) -> ComponentRevert:
    trouble, ways = trouble_of(cluster, node.name, component), _ways(cluster, node.name, component)
    etcd = node.etcd if component == "etcd" else None
    return {
        "sums": {path: trouble.files[path].sha256 for way in ways for path in way.texts},
        "ways": [
            {
                "title": way.title,
                "hunks": {path: [list(each) for each in own] for path, own in _hunks(trouble, way).items()},
                "removes": [path for path, text in way.texts.items() if text is None],
                "port": _port(trouble, way, component),
                "diff": _shown(trouble, way),
            }
            for way in ways
        ],
        "etcd_manifest": etcd.manifest.path if etcd and etcd.manifest else "",
        "etcd_wal": etcd.wal_dir if etcd else "",
        "node": on_node(node, cluster, component),
        "suspected": _suspected(node, cluster, component, findings),
    }


def _port(trouble: ConfigProblem, way: RevertCandidate, component: str) -> str:
    """Return the port on which the component must listen after this revert, or "" if no port is checked."""
    text = "\n".join(each or "" for each in {**{p: f.text for p, f in trouble.files.items()}, **way.texts}.values())
    if component == API:
        return str(["6443", *re.findall(r"^[^#\n]*--secure-port[= ](\d+)", text, re.MULTILINE)][-1])
    urls = (
        re.findall(r"^[^#\n]*--listen-client-urls[= ][^\s,]+:(\d+)", text, re.MULTILINE) if component == "etcd" else []
    )
    return "".join(urls[-1:])


def _changes_path(args: RevertArgs, path: str) -> bool:
    """Tell whether the first way that the step tries changes a line with this path."""
    return any(path in line for each in args["components"] for line in each["ways"][0]["diff"])


StepKind[RevertArgs](
    "config_revert",
    "runtime",
    1,
    _plan,
    answers=tuple(Case(code, when=_by_an_edit) for code in (*_ABOUT, *_IF_NAMED)),
    apply="config_revert_apply.py",
    limit=300,
    alone=lambda args: any(each["node"]["component"] not in NODE for each in args["components"]),
    restarts=Restarts(
        lambda args: [each["node"]["component"] for each in args["components"]], repairs_path=_changes_path
    ),
    visits=Visits(own=("kubelet", "etcd", "apiserver", "controllers")),
    files=lambda args: reverted_files(args["components"]),
    undo=Undoing(
        "if_named",
        "the component would fail again. The files of etcd are only restored while the other members have a quorum",
    ),
    doc="""Take back a bad edit of a manifest, a unit, or the configuration of the kubelet or the container runtime.

Needs the consent C(config.revert), which shows the lines that change. Up to three ways are tried, first the one that
keeps most of the edit. It mounts a file, takes back the flag or setting that the component complains about, or returns
to a configuration that is known to work. Without such a configuration, a typo or a syntax error is named, and not
corrected.

If another command of a unit fails, such as C(ExecStartPre), or an C(EnvironmentFile) is missing, only that line is
changed: it is made optional, unless it guards data or a protection.

The files are saved on the node. If the component does not come up and stay up, they are restored.
So they are if the component was running before, and the findings stay for a minute.

What protects the cluster or its data, such as authorization, encryption and the data directory of etcd, is only taken
back if a configuration that is known to work says so.
""",
).register()
