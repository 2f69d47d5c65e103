"""Plan of the repair runtime_cgroup."""

from __future__ import annotations

import re
from typing import NotRequired

from ..._diagnose.edits.changes import files_of
from ..._diagnose.edits.failure import RUNTIME
from ..._diagnose.runtime.runtime import runc_table
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.runtime.runtime import RuntimeFacts
from ...model import Cluster, Finding, Node, facts_of
from ..edits.config_revert_plan import ComponentRevert, RevertWay, check_start, on_node
from ..edits.line_changes import hunks, shown
from ..pod_counts import restarting
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing

__all__ = ["CgroupArgs"]

_CODE = "runtime.cgroup_driver"  # the finding, and its consent
_SETTING = re.compile(r"^([ \t]*SystemdCgroup[ \t]*=[ \t]*)(\w+)", re.MULTILINE)


class CgroupArgs(Conditions):
    """The arguments of runtime_cgroup."""

    # Absent if the file is right already.
    edit: NotRequired[ComponentRevert]
    pods: int


def _with_systemd(text: str) -> str:
    """Return containerd's configuration with the driver systemd for runc. Refuse if its format has no such setting."""
    if not re.search(r"^\s*version\s*=\s*[2-9]", text, re.MULTILINE):
        raise Refuse("containerd's configuration has no `version = 2` or later: set its cgroup driver manually")
    table = runc_table(text)
    # The name of the plugin may be in either kind of quotes.
    header = re.sub("[\"']", "[\"']", re.escape(table))
    text = _SETTING.sub(r"\1true", text)
    if options := re.search(rf"^([ \t]*)\[{header}\.options\].*\n?", text, re.MULTILINE):
        below = re.split(r"^\s*\[", text[options.end() :], maxsplit=1, flags=re.MULTILINE)[0]
        line = "" if _SETTING.search(below) else f"{options[1]}  SystemdCgroup = true\n"
        return f"{text[: options.start()]}{options[0].rstrip()}\n{line}{text[options.end() :]}" if line else text
    # containerd 1 forgets the default type of a runtime whose table is in the file.
    runtime = "" if re.search(rf"\[{header}\]", text) else f'\n[{table}]\n  runtime_type = "io.containerd.runc.v2"\n'
    return f"{text.rstrip()}\n{runtime}\n[{table}.options]\n  SystemdCgroup = true\n"


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[CgroupArgs]:
    runtime = facts_of(node, RuntimeFacts)
    if node.is_master or cluster.is_etcd_host(node):
        raise Refuse("the control plane of this node would be started again: follow the finding, one node at a time")
    if runtime.config is None or runtime.config.state != "ok":
        raise Refuse("containerd has no configuration to change: write one with `containerd config default`")
    file = next((each for each in files_of(node, RUNTIME) if each.path == runtime.config.path and each.sha256), None)
    if file is None:
        raise Refuse(f"{runtime.config.path} was not read", later=True)
    title = "start the pods again with the cgroup driver systemd"
    args = CgroupArgs(pods=len(facts_of(node, KubeletFacts).stray_pods), unheld=check_start(node, cluster, RUNTIME))
    diff: list[str] = []
    if lines := hunks(file.text, _with_systemd(file.text)):
        change, diff = f"set SystemdCgroup = true in {file.path}", shown(file.path, lines)
        title = f"{change}, and {title}"
        way = RevertWay(title=change, hunks={file.path: list(map(list, lines))}, removes=[], port="", diff=diff)
        there = on_node(node, cluster, RUNTIME)
        args["edit"] = ComponentRevert(
            sums={file.path: file.sha256}, ways=[way], suspected={}, etcd_manifest="", etcd_wal="", node=there
        )
    if _CODE not in cluster.allow:
        raise Refuse(f"this would {title}", _CODE, diff=tuple(diff))
    sh = {"runtime": runtime.kind, "unit": "containerd", "socket": runtime.socket}
    return Planned(title, args, _CODE, sh=sh)


StepKind[CgroupArgs](
    "runtime_cgroup",
    "runtime",
    40,
    _plan,
    answers=(Case(_CODE),),
    limit=600,
    alone=True,
    restarts=Restarts(RUNTIME),
    counts=lambda cluster, args: [restarting(args["pods"])],
    undo=Undoing("never", "the pods of the node would be killed again and again"),
    doc="""Let containerd use the kubelet's cgroup driver, systemd.

Sets C(SystemdCgroup = true), and restarts containerd. Then ends the sandbox of each pod that has the other driver, so
that the kubelet stops the pod's containers gracefully and starts them again. The pods keep their volumes.

Needs the consent C(runtime.cgroup_driver). Workers are repaired one at a time. A control plane node is refused.
""",
).register()
