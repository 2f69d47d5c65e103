"""Checks of the machine as a whole: the lock of another run, its clock, and swap."""

from __future__ import annotations

from ..._inspect.host.host import HostFacts
from ...model import Cluster, Node, facts_of, once
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.failure_rules import match_last_line
from ..common.node_gates import clock_problem, usual_skew
from ..common.sizes import human
from .armed_shutdown import why_under_way
from .units import TIME_UNITS

__all__: list[str] = []


def _first_inspected_master(cluster: Cluster) -> Node | None:
    return next((n for n in cluster.masters if n.host is not None), None)


@check(
    "host.run_in_progress",
    headline="another run is repairing the cluster",
    needs=("host",),
    at_boot="risk",
    reported_by=_first_inspected_master,
    runbooks=("the-run-refused-or-hung",),
)
def _other_run(node: Node, cluster: Cluster) -> Verdict:
    """Another run is repairing the cluster, and holds [the lock](safety.md#the-lock).

    Repair: reported only; no node is changed.
    """
    other = cluster.locked_by
    if other is None or why_under_way(cluster):  # host.shutdown_waiting reports a shutdown
        return Ok()
    how = f"if it was killed: its lock expires in {other.left} s, and {other.break_option} removes it now"
    return Found("warning", other.sentence, (how,))


@check(
    "host.clock_wrong",
    headline="the node's clock differs from that of the control machine",
    on="machines",
    needs=("host",),
    at_boot="stays",
    runbooks=("certificate-is-not-yet-valid",),
    advice=Advice("set the clock, and start its time service", "timedatectl"),
)
def _clock(node: Node, cluster: Cluster) -> Verdict:
    """The node's clock differs from the control machine's, so [no certificate is
    signed](runbooks/certificate-is-not-yet-valid.md).

    Repair: `clock_set`, with consent, if another node or a time server confirms the control machine's clock.
    """
    if node.clock_skew is None:
        return CouldNotTell("the probe returned no time")
    why = clock_problem(node, cluster)
    if not why:
        return Ok()
    states = [
        f"{u.name}: {u.active}" for u in facts_of(node, HostFacts).units if u.name in TIME_UNITS and u.load == "loaded"
    ]
    return Found(
        "critical",
        f"{why}; no certificate is signed on this node or for it until its clock is right",
        (
            f"difference to the control machine: {node.clock_skew:+.1f} s; usual among the nodes: "
            f"{usual_skew(cluster)[0]:+.1f} s",
            *states,
        ),
    )


@check(
    "host.swap_on",
    headline="swap will be on after the next boot, and the kubelet does not start with it",
    critical_headline="swap is on, and the kubelet does not start with it",
    on="kubelets",
    needs=("host",),
    at_boot="stays",
    runbooks=("running-with-swap-on-is-not-supported",),
    advice=Advice(
        "free enough memory for what is swapped out; then run swapoff -a, and take swap out of /etc/fstab",
        "free -h; swapon --show",
    ),
)
def _swap(node: Node, cluster: Cluster) -> Verdict:
    """Swap is on, or will be after the next boot, and the kubelet does not start with it.

    Repair: `swap_off`: disables swap, and with consent comments out its line in fstab.
    """
    host = facts_of(node, HostFacts)
    if not host.fail_swap_on:
        return NotApplicable("the kubelet is configured to run with swap (failSwapOn: false)")
    if host.active_swaps and node.kubelet is not None and node.kubelet.healthy:
        return NotApplicable("the kubelet is healthy with swap on")
    later = tuple(f"/etc/fstab has a swap line for {name}" for name in host.fstab_swaps)
    later += tuple(f"systemd unit {name} is loaded" for name in host.swap_units)
    unknown = _swap_unknown(node, cluster)
    if unknown and (host.active_swaps or later):
        return CouldNotTell(unknown)
    if host.active_swaps:
        now = tuple(f"{s.name}: {s.kind}, {human(s.size)}, {human(s.used)} used" for s in host.active_swaps)
        names = ", ".join(host.swaps)
        summary = f"swap is on ({names}), and the kubelet does not start with it"
        return Found("critical", summary, (*now, *later))
    if host.fstab_swaps or host.swap_units:
        summary = "swap is off, but will be on again after the next boot, and the kubelet does not start with it"
        return Found("warning", summary, later)
    return (
        Ok()
        if host.units_known
        else CouldNotTell("systemctl did not answer, so it is unknown whether a unit enables swap")
    )


def _swap_unknown(node: Node, cluster: Cluster) -> str:
    """Return why it is unknown whether the kubelet tolerates swap, or "" if that is known.

    Either the kubelet was not inspected, or its configuration is lost and neither its log nor other nodes tell.
    """
    kubelet = node.kubelet
    if kubelet is None and node.sections.get("kubelet"):
        return f"it is unknown whether the kubelet is healthy with swap on: {node.sections['kubelet']}"
    if kubelet is None or not kubelet.config_named or kubelet.config_kind_ok or kubelet.fail_swap_known:
        return ""
    if any(match_last_line("swap_on", (line,)) for line in kubelet.log_tail):
        return ""
    if _none_takes_swap(cluster):
        return ""  # the configuration will be restored from one of those nodes
    return "the kubelet's configuration is missing, so it is unknown whether it allows swap"


@once
def _none_takes_swap(cluster: Cluster) -> bool:
    """Return whether some kubelet configuration could be read, and all of them refuse swap."""
    peers = [n.kubelet for n in cluster.nodes if n.kubelet and n.kubelet.config_kind_ok]
    return bool(peers) and all(peer.fail_swap_on for peer in peers)
