"""Run single sections of the probe, or a script that only reads, on any host."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ansible.errors import AnsibleError

from ..._inspect.probe_script import assemble
from ..._inspect.records import ProbeError, Section, read_probe
from ..._repair.work import Work
from ..._transport.answer import Answer
from ..._transport.waiting import scaled
from ...model import Cluster
from ..inspection import overrides_of, run_probe
from .read import Reader

__all__ = ["MOST_NODES", "ask_script", "ask_sections", "node_name"]

MOST_NODES = 50  # that one read asks; the rest get their turn once these are repaired


def ask_script(work: Work, host: str, script: str, args: Mapping[str, object], limit: int) -> Answer:
    """Run the script on the host. Answer.unfinished tells of each way in which that can fail, also a lost host."""
    try:
        return work.pipe(script, args, limit, host)
    except AnsibleError as error:
        return Answer(-1, "", str(error))


def ask_sections(
    work: Reader, cluster: Cluster, host: str, names: Collection[str], more: dict[str, str]
) -> dict[str, Section | str]:
    """Run the sections with the arguments in `more`. Map the name of each to the section, or to why there is none."""
    given = {**overrides_of(work, host, work.variables), "NODE": node_name(cluster, host), **more}
    # Never over the task's own connection: judge may be delegated to the controller.
    answer = run_probe(work, host, work.variables, assemble(names, given, scaled(1)), None, is_connected=False)
    if isinstance(answer, str):
        return dict.fromkeys(names, answer)
    try:
        probe = read_probe(str(answer.get("stdout", "")))
    except ProbeError as error:
        return dict.fromkeys(names, str(error))
    if probe.uid != "0":
        return dict.fromkeys(names, "the login is not root: set ansible_become: true for this host")
    whole = {name: section for name, section in probe.sections.items() if section.state == "ok"}
    return {name: whole.get(name, "the node did not finish its answer in time") for name in names}


def node_name(cluster: Cluster, host: str) -> str:
    """Return the name under which the host's kubelet registers."""
    kubelet = cluster.node(host).kubelet
    return (kubelet.node_name if kubelet else "") or host
