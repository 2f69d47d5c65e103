"""Advice for a finding that no repair handles: an instruction, and a command to run on its node. Pure."""

from __future__ import annotations

import re
import shlex
from dataclasses import replace

from ..._diagnose.addons.faults import fault_of, network_fault
from ..._diagnose.applications.accounts import accounts
from ..._diagnose.applications.data_paths import data_paths, has_damaged_data
from ..._diagnose.applications.following import CODES
from ..._diagnose.applications.job_failures import RUN_AGAIN, advice_values
from ..._diagnose.applications.wording import title_of
from ..._diagnose.common.advice import CORRECT_SETTING, READ_LOG, Advice
from ..._diagnose.edits.components import unit_of
from ..._diagnose.edits.failure import RUNTIME, broken, failure_of
from ..._diagnose.engine import finding_types
from ..._diagnose.host.witness import testimonies
from ..._diagnose.logs.following import advice_on
from ..._diagnose.paths.paths import broken_at
from ..._diagnose.upgrade.ahead_install import installation
from ..._diagnose.upgrade.ahead_misfits import misfit_of
from ..._diagnose.views.working_apiservers import is_serving
from ..._diagnose.workloads.pod_needs import misplaced_plugins
from ..._diagnose.workloads.pods import obstacles
from ...model import Cluster, Finding, Node
from .advice_values import values_of

__all__ = ["advice_for", "where_to_run"]

# The first word of a code -> the components that the finding concerns.
_COMPONENTS = {
    "runtime": (RUNTIME,),
    "kubelet": ("kubelet",),
    "etcd": ("etcd",),
    "apiserver": ("kube-apiserver",),
    "controllers": ("kube-controller-manager", "kube-scheduler"),
}
_KUBECTL = re.compile(r"(?:^|[;&|] )kubectl ")
_LOG = READ_LOG.text
_NO_IMAGE = (
    "let {} pull the image that the problem names, or import that image there. With imagePullPolicy: Always, the"
    " registry must answer even then"
)
_CREATE_REQUIRED = Advice(
    "create that workload or scale it up, or correct its name in kuberevive_required_workloads",
    "kubectl get deployments,statefulsets,daemonsets -A",
)
_COPY_FIRST = (
    "{workload} fails at its own files. Follow the runbook that the problem names, and copy {data} before you change a"
    " file there"
)
_READ_JOURNAL = Advice("remove the cause of the errors in its journal", "journalctl -b -p err -n 40 --no-pager")
_START_TOGETHER = Advice(
    "save the StatefulSet, and set podManagementPolicy: Parallel in that file. Delete the StatefulSet with"
    " --cascade=orphan, which keeps its pods and claims, and create it again from the file",
    # With a fixed name, the same command after the deletion would empty the only copy.
    "kubectl -n {space} get statefulset {name} -o yaml > {name}-$(date +%s).yaml",
    is_exact=True,
)


def advice_for(finding: Finding, cluster: Cluster) -> Advice:
    """Return advice for a finding: the line to correct if a component names one, else the usual for its code."""
    for __, hop in broken_at(cluster, finding.host, finding.code):
        if hop.command:
            return Advice(hop.advice or "correct what stops the connection", hop.command, is_exact=True)
    node = next((each for each in cluster.hosts if each.name == finding.host), None)
    usual = _usual(finding, node or Node(finding.host, ()), cluster)
    for testimony in testimonies(cluster, node.name) if node is not None else ():
        if testimony.code == finding.code and all(testimony.advice):
            return Advice(*testimony.advice, is_exact=True)
    if node is not None and (exact := _for_addon(finding, node, cluster)):
        return exact
    if node is not None and (misfit := misfit_of(cluster, node.name, finding.code)):
        return installation(node, misfit) or usual
    if exact := _for_workload(finding, usual, cluster):
        return exact
    if finding.code == "kubelet.pods_stuck" and node is not None:
        remedy = next((each.advice for each in obstacles(node, cluster)), "") if node.kubelet is not None else ""
        failures = filter(None, (failure_of(cluster, node, name) for name in broken(cluster, node)))
        remedy = next((each.program.advice for each in failures if each.program), remedy)
        return Advice(remedy or _LOG, _log(node, "kubelet"), bool(remedy))
    if followed := _for_error(finding, cluster):
        return followed
    return usual if usual.command else _with_log(finding, usual, node, cluster)


def _for_workload(finding: Finding, usual: Advice, cluster: Cluster) -> Advice | None:
    """Return the advice for the pod of a workload that is down, or None."""
    account = accounts(cluster).get(finding.object) if finding.code in CODES else None
    if account is None and finding.code == "workload.required_down":
        for job in cluster.applications.jobs if cluster.applications else ():
            if job.object == finding.object:
                return RUN_AGAIN.filled(advice_values(job))
        return _CREATE_REQUIRED
    if account is None or account.pod is None:
        return None
    space, pod = account.pod.name.split("/")
    if account.is_deadlocked:
        name = account.workload.name.partition("/")[2]
        return _START_TOGETHER.filled({"space": (space,), "name": (name,)})
    shows = ("logs", pod, "--all-containers") if account.error.is_logged else ("describe", "pod", pod)
    command = shlex.join(("kubectl", "-n", space, *shows))
    if has_damaged_data(account):
        paths = " and ".join(volume.path for volume in data_paths(account.pod, cluster))
        data = f"{paths} on {account.pod.node}" if paths else "its volume"
        return Advice(_COPY_FIRST.format(workload=title_of(account.workload), data=data), command, is_exact=True)
    text = _NO_IMAGE.format(account.pod.node) if account.lacks_image else usual.text
    return Advice(text, command)


def _with_log(finding: Finding, usual: Advice, node: Node | None, cluster: Cluster) -> Advice:
    """Complete advice that has no command with the log of the component, and with the line that its error names."""
    components = _COMPONENTS.get(finding.code.partition(".")[0], ())
    if not components:
        return replace(usual, command=_READ_JOURNAL.command)
    if finding.about in components:
        components = (finding.about,)
    failure = next(filter(None, (failure_of(cluster, node, name) for name in components if node is not None)), None)
    if failure is None or usual.text != _LOG:
        return Advice(usual.text, _log(node, components[0]))
    if failure.lacks_sandbox:
        return Advice("find out why the container runtime creates no sandbox", _log(node, RUNTIME))
    text = failure.rule.advice if failure.is_own and failure.rule is not None and failure.rule.advice else _LOG
    if failure.places:
        place = failure.places[0]
        where = f"line {place.line} of {place.file}" if place.line else place.file
        where += f" ({place.key})" if place.key else ""
        text = f"correct {where}" if text == _LOG else f"open {where}, and {text}"
    return Advice(text, _log(node, failure.component), bool(failure.places))


def where_to_run(advice: Advice, finding: Finding, cluster: Cluster) -> tuple[str, str]:
    """Return the host on which to begin, and the command for it. Only a control plane node has a login for kubectl."""
    masters = [node for node in cluster.masters if node.reachable]
    if not masters or not _KUBECTL.search(advice.command):
        return finding.host, advice.command
    serving = [node for node in masters if is_serving(node, cluster)] or masters
    master = next((node for node in serving if node.name == finding.host), serving[0])
    return master.name, f"export KUBECONFIG={shlex.quote(master.layout.admin_conf)}; {advice.command}"


def _usual(finding: Finding, node: Node, cluster: Cluster) -> Advice:
    """Return the advice that the finding's check declares. No log tells of a failure that only the next boot brings."""
    declared = finding_types().get(finding.code)
    values = values_of(finding, node)
    for advice in declared.all_advice if declared is not None else ():
        filled = advice.filled(values)
        if filled is not None and filled != READ_LOG:
            return filled
    if cluster.asks_next_boot:
        return CORRECT_SETTING
    return READ_LOG if finding.code.partition(".")[0] in _COMPONENTS else _READ_JOURNAL


def _for_error(finding: Finding, cluster: Cluster) -> Advice | None:
    """Return the advice for an error that a running program repeats, unless a line of its configuration is at fault."""
    if (found := advice_on(finding, cluster)) is None:
        return None
    logged_error, text = found
    node = cluster.node(logged_error.host)
    if logged_error.pod:
        space, pod = logged_error.pod.split("/")
        command = shlex.join(("kubectl", "-n", space, "logs", pod, "-c", logged_error.container, "--tail", "40"))
    elif (failure := failure_of(cluster, node, logged_error.component)) and failure.is_own:
        return None
    else:
        command = _log(node, logged_error.component)
        if logged_error.host != finding.host:
            text += f" (its log is on {logged_error.host})"
    return Advice(text, command, is_exact=not logged_error.may_pass)


def _for_addon(finding: Finding, node: Node, cluster: Cluster) -> Advice | None:
    """Return the advice for a finding that says why an add-on or the pod network fails, or None."""
    if fault := fault_of(finding, cluster):
        return Advice(fault.advice, fault.command, is_exact=True)
    if (file := network_fault(node, cluster)) and file.code == finding.code:
        return Advice(file.advice, file.command, is_exact=True)
    if finding.code == "kubelet.network_plugin_missing" and finding.about:
        paths, place = misplaced_plugins(node)
        command = f"{shlex.join(('mkdir', '-p', place))} && {shlex.join(('ln', '-s', *paths, place))}"
        return Advice("link the programs into the directory of the runtime", command, is_exact=True)
    return None


def _log(node: Node | None, component: str) -> str:
    """Return the command that shows the end of the component's log."""
    unit = unit_of(node, component) if node is not None else ""
    if unit or component in (RUNTIME, "kubelet"):
        name = unit or ("containerd" if component == RUNTIME else component)
        return f"journalctl -u {shlex.quote(name)} -n 40 --no-pager"
    if component == "etcd":  # each request of a diagnosis leaves this warning, which would fill the 20 lines
        return "grep -hv gRPC-gateway /var/log/containers/etcd-* | tail -n 20"
    return f"tail -n 20 /var/log/containers/{component}-*"
