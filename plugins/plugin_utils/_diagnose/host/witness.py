"""The kernel as a witness: which failures of a node its log, its limits and its mounts explain. Pure.

A line of the log alone is no finding. It must be recent, and be about a process, a unit or a device that fails.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterator
from functools import partial

from ..._inspect.host.kernel import KernelFacts, SilentMount
from ..._inspect.text.paths import is_below
from ...model import Cluster, Finding, Severity, once
from ..common.enumerations import briefly
from ..common.failure_rules import search
from ..common.file_systems import disk_lines
from ..common.grouping import grouped
from ..common.sizes import human
from ..edits.components import COMPONENTS, RUNTIME
from ..edits.last_words import STATIC_POD
from ..workloads.pods import pods_of
from .gauges import exhausted
from .limits import limits
from .symptoms import LATELY, PODS, Symptoms, Testimony, component_of, logged, quoted, symptoms_of
from .units import unit_problems

__all__ = ["cause_in_kernel", "module_obstacle", "testimonies"]

_KERNEL_LOG = "journalctl -k -p warning -n 40 --no-pager"
# Who fails, by the start of a finding's code.
_PARTIES = {
    RUNTIME: ("runtime.cri_not_loaded", "node.not_ready"),
    "kubelet": ("node.not_ready",),
    PODS: (
        *("kubelet.pods_", "node.essential_pod_down", "node.daemon_pod_down"),
        *("node.canary_failed", "node.takes_no_pods", "node.pods_killed"),
        *("addon.failing", "addon.dns_broken", "addon.proxy_broken", "addon.network_broken", "addon.storage_broken"),
    ),
}
_CONFINED = re.compile(r"(?<![\w-])(?:runc|crun|containerd|dockerd|crio|conmon|kubelet|etcd)$")
_UNFILTERED = "host.bridge_unfiltered"
_OF_THE_NODE = ("node.logs_unavailable", "node.pod_network_broken")
# A row of the table -> the modules for lack of which a program says so.
_MODULES = {
    "lacks_overlay": ("overlay",),
    "lacks_br_netfilter": ("br_netfilter",),
    "lacks_conntrack": ("nf_conntrack", "nf_nat"),
    "lacks_tables": ("nf_conntrack", "nf_nat", "nf_tables", "ip_tables"),
    "lacks_ipvs": ("ip_vs", "ip_set"),
    "lacks_link": ("bridge", "veth", "vxlan", "ipip"),
}


@once
def testimonies(cluster: Cluster, host: str) -> tuple[Testimony, ...]:
    """Return all that the kernel of this host shows, the most direct cause first."""
    node = cluster.node(host)
    if node.host is None:
        return ()
    seen = symptoms_of(cluster, node)
    finders = (_modules, _denials, limits, partial(exhausted, cluster=cluster), _disks, _mounts, _memory)
    return tuple(testimony for find in finders for testimony in find(seen))


def cause_in_kernel(
    finding: Finding, components: Collection[str], cluster: Cluster, *, is_proven: bool
) -> Iterator[str]:
    """Yield the codes of the testimonies that explain a finding, which is about these components, if any.

    With `is_proven`, the kernel must name what fails. Otherwise it is enough that the whole node suffers.
    """
    parties = {*components, *(party for party, codes in _PARTIES.items() if finding.code.startswith(codes))}
    if finding.code == "host.service_disabled" and finding.severity == "critical":
        units = (problem.unit for problem in unit_problems(cluster.node(finding.host)))
        parties = {component_of(unit.name) for unit in units if unit.given_up}
    may_follow = not is_proven and (bool(parties) or finding.code in _OF_THE_NODE)
    if parties or may_follow or finding.code == _UNFILTERED:
        for testimony in testimonies(cluster, finding.host):
            if {finding.code, *parties} & testimony.victims or (may_follow and testimony.is_general):
                yield testimony.code


def module_obstacle(kernel: KernelFacts, module: str) -> tuple[str, str]:
    """Return why the boot would not load the module, and what the operator can do; both are "" if nothing is known."""
    if home := kernel.absent.get(module):
        return f"{home} does not have it", "install the modules of the running kernel, or boot a kernel that has them"
    if bans := [ban.place for ban in kernel.bans if ban.module == module]:
        return f"{' and '.join(bans)} forbids it", f"remove {' and '.join(bans)} if your site allows this module"
    if module in kernel.unloaded and kernel.values.get("kernel.modules_disabled"):
        return "kernel.modules_disabled is 1", "add the module to /etc/modules-load.d, and reboot"
    return "", ""


def _modules(seen: Symptoms) -> Iterator[Testimony]:
    needed: dict[str, dict[str, str]] = {"br_netfilter": {}} if seen.host.unfiltered_bridge else {}
    for row, modules in _MODULES.items():
        for module in modules if (said := seen.saying(row)) else ():
            needed.setdefault(module, {}).update(said)
    blocked = grouped((found, module) for module in needed if (found := module_obstacle(seen.kernel, module))[0])
    for (why, advice), names in blocked.items():
        said = {who: text for module in names for who, text in needed[module].items()}
        yield Testimony(
            "host.module_missing",
            "critical" if said else "warning",
            f"the kernel module {briefly(names)} is not loaded: {why}",
            quoted((), said.items()) or (f"/sys/module/{names[0]} does not exist",),
            frozenset((*said, *([_UNFILTERED] if "br_netfilter" in names else ()))),
            modules=tuple(names),
            advice=(advice, f"modprobe -av {' '.join(names)}"),
        )


def _denials(seen: Symptoms) -> Iterator[Testimony]:
    refused = seen.saying("not_permitted")
    waiting = pods_of(seen.node).waiting if seen.node.kubelet is not None else ()
    ending = briefly([pod.name for pod in waiting if pod.status == "Terminating"])
    denials = logged(seen.kernel, "kernel_denied")
    for line in reversed(denials):
        fields = {key: value.strip('"') for key, value in re.findall(r'\b(\w+)=("[^"]*"|\S+)', line)}
        # A profile also confines its program's children. runc calls itself "exe", and systemd its child "(kubelet)".
        confined = _CONFINED.search(fields.get("profile", ""))
        program = confined[0] if confined else fields.get("comm", "").strip("()").partition(":")[0]
        name = component_of(program)
        # runc and the shims work for the runtime. They start the static pods, too.
        hit = {name, PODS} if name == RUNTIME else {name} if name in COMPONENTS else {PODS, *COMPONENTS[2:]}
        said = {who: text for who, text in refused.items() if who in hit}
        if not said and program in ("runc", "crun") and fields.get("operation") != "signal":
            said = {who: text for who, text in seen.saying("runc_fails").items() if who in hit}
        if not said and ending and PODS in hit and fields.get("operation") == "signal" and len(denials) > 1:
            said = {PODS: f"they do not end: {ending}"}
        if said:
            yield _denial(line, program, fields, said)
            return


def _denial(line: str, program: str, fields: dict[str, str], said: dict[str, str]) -> Testimony:
    target = next((fields[key] for key in ("path", "name", "capname", "peer") if key in fields), "")
    if "profile" in fields:
        who, action = f"the AppArmor profile {fields['profile']}", fields.get("operation", "")
        command = f"grep -rlF -- {shlex.quote(fields['profile'])} /etc/apparmor.d"
        advice = "allow that in the profile, and load it again with apparmor_parser -r", command
    else:
        who, action = "SELinux", "".join(re.findall(r"\{ (.*?) \}", line)[:1])
        target += f" ({fields.get('tcontext', 'unknown context')})"
        advice = "restore the labels of that file with restorecon, or extend the policy", "ausearch -m avc -ts recent"
    summary = f"{who} denies {program} an access: {action} {target}".rstrip()
    return Testimony(
        "host.access_denied", "critical", summary, quoted([line], said.items()), frozenset(said), advice=advice
    )


def _disks(seen: Symptoms) -> Iterator[Testimony]:
    advice = "check the disk, its cable or its storage server", _KERNEL_LOG
    said = seen.saying("io_error")
    for disk in (disk for disk in seen.host.disks if not disk.read_only):
        if lines := disk_lines(seen.kernel, disk, "kernel_io_error", within=LATELY):
            summary = f"the disk of {disk.mount} ({', '.join(disk.devices)}) has I/O errors"
            evidence = (f"{disk.mount} contains {', '.join(disk.holds)}", *quoted(lines, said.items()))
            severity: Severity = "critical" if said else "warning"
            yield Testimony("host.disk_failing", severity, summary, evidence, frozenset(said), True, advice=advice)
    devices = [name for disk in seen.host.disks for name in disk.devices]
    blocked = {
        task["task"]: line.text for line in seen.kernel.log if (task := search(line.text, "kernel_task_blocked"))
    }
    own = {
        task: line
        for task, line in blocked.items()
        if component_of(task) in seen.down
        or any(re.fullmatch(rf"(jbd2|xfsaild)/{re.escape(d)}(-\d+)?", task) for d in devices)
    }
    if own and not seen.host.silent_mounts:
        victims = frozenset(map(component_of, own)) & set(seen.down)
        summary = (
            f"a disk or a frozen file system does not answer: the kernel has blocked {briefly(list(own))} for minutes"
        )
        yield Testimony(
            "host.disk_failing", "critical", summary, quoted(list(own.values())), victims, True, advice=advice
        )


def _mounts(seen: Symptoms) -> Iterator[Testimony]:
    # A kubelet that runs and does not answer may wait for any mount. One that exits does not.
    is_waiting = "kubelet" in seen.down and seen.node.kubelet is not None and seen.node.kubelet.running
    for (fstype, server, error), mounts in grouped(
        ((m.fstype, m.server, m.error), m) for m in seen.host.silent_mounts
    ).items():
        held = [path for path in seen.host.cut_off if any(is_below(path, m.mount) for m in mounts)]
        lines = [line for line in logged(seen.kernel, "kernel_server_silent") if server and f" {server} " in line]
        of_pods = any("/pods/" in mount.mount or "/plugins/" in mount.mount for mount in mounts)
        how = "was shut down after an error" if fstype == "xfs" else f"fails: {error}" if error else "hangs"
        harm = "each process that uses it fails" if error else "each process that uses it waits"
        harm = f"it contains {', '.join(held)}, so the node is not changed" if held else harm
        whose = f" of the server {server}" if server else ""
        yield Testimony(
            "host.mount_hangs",
            "critical" if held else "warning",
            f"the {fstype} mount {briefly([mount.mount for mount in mounts])}{whose} {how}",
            (harm, *quoted(lines)),
            frozenset((*seen.down, PODS) if held else ()),
            is_general=bool(held) or (of_pods and is_waiting and not error),
            advice=_remedy(mounts[0]),
        )


def _remedy(mount: SilentMount) -> tuple[str, str]:
    if mount.fstype == "xfs":
        return "check the disk, unmount the file system, run xfs_repair, and mount it again", _KERNEL_LOG
    source = "start its program again" if mount.fstype.startswith("fuse") else "bring its server back"
    return (
        f"{source}; or else detach the mount, which loses what is not written yet",
        f"umount -flc {shlex.quote(mount.mount)}",
    )


def _memory(seen: Symptoms) -> Iterator[Testimony]:
    """Yield the kills for lack of memory on the whole node, or in a slice. The limit of a unit or a pod is its own."""
    kernel = seen.kernel
    kills = [kill for line in logged(kernel, "kernel_killed") if (kill := search(line, "kernel_killed"))]
    shared = [kill for kill in kills if not re.search(r"\.service$|\.scope$|pod[0-9a-f]{8}", kill["limited"] or "")]
    # An application may have a process of the same name.
    own = [kill for kill in shared if "kubepods" not in kill["home"] or STATIC_POD.search(kill["home"])]
    own = [kill for kill in own if component_of(kill["task"]) in seen.down]
    is_short = kernel.memory_available * 20 < kernel.memory
    lasting = [kill for kill in shared if is_short and not kill["limited"]]
    if own or (lasting and (seen.down or seen.error_lines)):
        kill = (own or lasting)[-1]
        where = f"the cgroup {kill['limited']} has reached its limit of" if kill["limited"] else "the node is out of"
        state = f"{human(kernel.memory_available)} of {human(kernel.memory)} are available"
        state += f"; {kernel.most_memory} uses the most" if kernel.most_memory else ""
        yield Testimony(
            "host.out_of_memory",
            "critical",
            f"{where} memory, and the kernel has killed {kill['task']}",
            (state, *quoted([kill.string])),
            frozenset(component_of(kill["task"]) for kill in own),
            is_general=True,
            advice=("stop or limit what uses the memory, or add memory", "ps -eo rss,pid,comm --sort=-rss | head"),
        )
