"""Checks of layer apiserver: mostly consequences, told apart so that their cause can be named."""

from __future__ import annotations

from ..._inspect.apiserver.apiserver import ApiserverFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import RESTORE_MANIFEST, Advice
from ..common.backoff import backing_off
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.failure_rules import search
from ..common.shared_causes import CERT_UNUSABLE, CONTAINER_UNUSABLE, MEMBER_LOST, NO_STATIC_PODS, SHARED_KEYS_UNUSABLE
from ..edits.failure import failure_of
from ..edits.failures import with_reason
from ..views.gone_hosts import gone_servers
from ..views.pace import why_slow
from ..workloads.pod_needs import kubelet_says
from .health_probes import misdirected


@check(
    "apiserver.manifest_broken",
    headline="the manifest of the API server is missing or damaged",
    on="masters",
    needs=("apiserver",),
    at_boot="stays",
    explained_by=("kubelet.node_reset",),
    runbooks=("static-pod-manifest-is-empty",),
    advice=RESTORE_MANIFEST,
)
def manifest_broken(node: Node, cluster: Cluster) -> Verdict:
    """The manifest of kube-apiserver is missing, empty or not a Pod.

    Repair: `manifest_restore`: recreates it from another control plane node; on the only one with kubeadm, with
    consent.
    """
    facts = facts_of(node, ApiserverFacts)
    if facts.unit:
        return NotApplicable(f"kube-apiserver is not a static pod on this node, but the unit {facts.unit}")
    if facts.manifest is None:
        return Found(
            "critical",
            "the static pod manifest of kube-apiserver is missing, so the kubelet does not start it",
            (f"{facts.expected}: missing",),
            settling=False,
        )
    if facts.parses:
        return Ok()
    found = Found(
        "critical",
        "the static pod manifest of kube-apiserver cannot be parsed, so the kubelet does not start it",
        (f"{facts.manifest.path}: {facts.parse_error}", f"{facts.manifest.size} bytes"),
    )
    return with_reason(found, node, cluster, "kube-apiserver", only_own=True)


@check(
    "apiserver.flag_rejected",
    headline="the API server rejects one of its flags",
    on="masters",
    needs=("apiserver",),
    at_boot="stays",
    explained_by=("kubelet.manifest_shadowed",),
    runbooks=("a-bad-edit",),
)
def flag_rejected(node: Node, cluster: Cluster) -> Verdict:
    """kube-apiserver exits, because its version rejects a flag.

    Repair: reported only.
    """
    facts = facts_of(node, ApiserverFacts)
    failure = failure_of(cluster, node, "kube-apiserver")
    if failure is None or failure.rule is None or failure.rule.check != "flag":
        return Ok()
    # The port was opened for the probes; repairing them closes it again.
    is_for_probes = search(failure.line, "port_invalid")
    cause = f"apiserver.probe_misdirected@{node.name}" if is_for_probes and misdirected(facts) else ""
    return Found(
        "critical",
        failure.headline,
        (*failure.evidence, f"restarts: {facts.restarts}"),
        cause=cause,
        quoted=failure.quoted,
    )


@check(
    "apiserver.down",
    headline="the API server is down",
    on="masters",
    needs=("apiserver",),
    at_boot="may_pass",
    explained_by=(
        "kubelet.node_reset",
        *SHARED_KEYS_UNUSABLE,
        "pki.cert_untrusted",
        "pki.certs_copied",
        *NO_STATIC_PODS,
        "kubelet.upgrade_unfinished@critical",
        *CONTAINER_UNUSABLE,
        "kubelet.named_file_missing",
        "pki.other_cert_damaged",
        "apiserver.manifest_broken",
        "apiserver.flag_rejected",
        "apiserver.probe_unauthorized",
        "apiserver.probe_misdirected",
        "etcd.quorum_lost@any",
        *MEMBER_LOST,
        "etcd.member_unreachable",
        "etcd.manifest_broken",
        *CERT_UNUSABLE,
        "kubelet.manifest_shadowed",
        "apiserver.crash_loop_backoff",
        "host.service_disabled",
        "apiserver.encryption_config_missing",
        "apiserver.encryption_config_invalid",
        "apiserver.encryption_key_differs",
        "network.blocked@any",
        "rbac.bootstrap_object_missing@probes",
    ),
    runbooks=("a-component-fails", "after-a-power-loss"),
)
def down(node: Node, cluster: Cluster) -> Verdict:
    """Nothing listens on the port of kube-apiserver. The summary says [why](report.md#why-a-component-does-not-run),
    or another finding does.

    Repair: repair its cause.
    """
    facts = facts_of(node, ApiserverFacts)
    if facts.listening:
        return Ok()
    evidence = [f"nothing listens on port {facts.port}"]
    if facts.manifest_held:
        evidence.append(f"an earlier run keeps it from starting: {facts.manifest_held}")
    if facts.service is not None:
        evidence.append(facts.service.status)
    evidence.append("its process is running" if facts.started else "no kube-apiserver process is running")
    summary = f"kube-apiserver does not answer at {facts.endpoint}"
    found = Found(
        "critical", summary, (*evidence, *kubelet_says(node, "kube-apiserver")), settling=True, quoted=(facts.endpoint,)
    )
    return with_reason(found, node, cluster, "kube-apiserver")


@check(
    "apiserver.not_ready",
    headline="the API server is not ready",
    on="masters",
    needs=("apiserver",),
    at_boot="may_pass",
    vital="it is unknown whether clients can use this API server",
    explained_by=(
        "kubelet.node_reset",
        "pki.ca_differs",
        "pki.ca_missing",
        "pki.cert_untrusted",
        "pki.certs_copied",
        "etcd.quorum_lost@any",
        "etcd.no_space@any",
        "etcd.data_corrupt@any",
        *MEMBER_LOST,
        "etcd.member_unreachable",
        "etcd.manifest_broken",
        "pki.ca_expired",
        "pki.cert_expired",
        "pki.served_cert_stale",
        "apiserver.encryption_config_missing",
        "apiserver.encryption_config_invalid",
        "apiserver.encryption_key_differs",
        "apiserver.probe_unauthorized",
        "apiserver.probe_misdirected",
        "network.blocked@any",
        "rbac.bootstrap_object_missing@any",
        "rbac.bootstrap_rules_missing@any",
        "apiserver.record_undecodable@any",
    ),
    runbooks=("a-component-fails",),
)
def not_ready(node: Node, cluster: Cluster) -> Verdict:
    """kube-apiserver listens, but tells its own node that it is not ready. Unknown if its certificate cannot be
    verified there.

    Repair: repair its cause.
    """
    facts = facts_of(node, ApiserverFacts)
    if not facts.listening:
        return NotApplicable("kube-apiserver is not listening")
    if not facts.asked:
        return CouldNotTell(facts.ask_error, lacks=facts.lacks)
    if facts.readyz == 200:
        return Ok()
    if node.paces is not None and (slow := why_slow(node, "kube-apiserver")) and not _lacks_etcd(cluster):
        return CouldNotTell(slow)
    where = f"https://{facts.endpoint}/readyz"
    if facts.at and facts.at != facts.address:
        where += f" (queried at {facts.at})"
    if facts.tls_error and not search(facts.tls_error, "outside_validity"):
        return CouldNotTell(
            f"{where}: {facts.tls_error}; its certificate could not be verified against --client-ca-file, "
            "the chain in its "
            f"own file, the CA of admin.conf or the system's CAs"
        )
    if facts.tls_error:
        summary, evidence = "the certificate that kube-apiserver serves is not valid", f"{where}: {facts.tls_error}"
    elif facts.readyz in (401, 403):
        role = "system:public-info-viewer is missing, or could not be read from etcd"
        who = "anonymous requests are disabled" if facts.readyz == 401 else role
        summary = f"kube-apiserver rejects health requests ({facts.readyz}): {who}; the kubelet's probes fail, too"
        evidence = f"{where}: HTTP {facts.readyz}"
    elif facts.readyz:
        failed = ", ".join(facts.readyz_failed) or "failed checks not reported"
        summary, evidence = f"kube-apiserver is not ready: {failed}", f"{where}: HTTP {facts.readyz}"
    else:
        summary = "kube-apiserver is listening, but does not answer"
        evidence = f"{where}: {facts.ask_error or 'no answer'}"
    found = Found("critical", summary, (evidence,), settling=True, quoted=facts.readyz_failed)
    return with_reason(found, node, cluster, "kube-apiserver")


def _lacks_etcd(cluster: Cluster) -> bool:
    """Tell whether every member of etcd is down or without a quorum, and not only slow. That silences an API server."""
    members = [node for node in cluster.etcd_hosts if node.etcd is not None and node.etcd.here]
    working = (node for node in members if (node.etcd and node.etcd.linearizable) or why_slow(node, "etcd"))
    return bool(members) and not any(working)


@check(
    "apiserver.crash_loop_backoff",
    headline="the API server keeps crashing",
    on="masters",
    needs=("apiserver",),
    at_boot="stays",
    explained_by=(
        *CONTAINER_UNUSABLE,
        *SHARED_KEYS_UNUSABLE,
        "pki.cert_untrusted",
        "pki.certs_copied",
        "etcd.quorum_lost@any",
        "etcd.member_unreachable",
        "apiserver.probe_unauthorized",
        "apiserver.flag_rejected",
        "kubelet.named_file_missing",
        "pki.other_cert_damaged",
        *MEMBER_LOST,
        *CERT_UNUSABLE,
        "apiserver.encryption_config_missing",
        "apiserver.encryption_config_invalid",
        "apiserver.encryption_key_differs",
        "kubelet.manifest_shadowed",
        "apiserver.down@own",
    ),
)
def crash_loop_backoff(node: Node, cluster: Cluster) -> Verdict:
    """kube-apiserver is in CrashLoopBackOff, for up to five minutes.

    Repair: `kubelet_backoff_reset`.
    """
    facts = facts_of(node, ApiserverFacts)
    if facts.unit:
        return NotApplicable(f"kube-apiserver is started by systemd, not by the kubelet: unit {facts.unit}")
    waiting = backing_off(facts.now, facts.started, facts.kubelet_started, facts.log_written, facts.restarts)
    if facts.listening or facts.manifest_held or waiting is None:
        return Ok()
    return Found(
        "warning",
        f"kube-apiserver is in CrashLoopBackOff: it exited {waiting} s ago and was not restarted",
        (f"{facts.log_path}: last line {waiting} s ago", f"restarts: {facts.restarts}"),
        settling=True,
    )


@check(
    "apiserver.canary_failed",
    headline="a test object was not stored or processed",
    on="masters",
    needs=("apiserver",),
    at_boot="stays",
    explained_by=(
        "etcd.no_space@any",
        "etcd.data_corrupt@any",
        "apiserver.encryption_mixed_keys@master",
        "apiserver.encryption_records_unreadable@master",
        "rbac.bootstrap_object_missing@any",
    ),
    runbooks=("a-component-fails",),
    advice=Advice(
        "remove the cause of the error with which the write fails; this dry run repeats it",
        "kubectl -n kube-system create configmap kuberevive-dry-run --dry-run=server",
    ),
    why_manual="the error names no part that a repair could restart or correct",
)
def canary_failed(node: Node, cluster: Cluster) -> Verdict:
    """A [test object](consents.md#test-pods) (a ConfigMap, an encrypted Secret or a Deployment) was not stored or
    processed. If admission rejects it, and a Lease too, the result is unknown.

    Repair: reported only.
    """
    state, message = cluster.canaries.get(node.name), cluster.canary_messages.get(node.name, "")
    if not state:
        return NotApplicable("no test write was made")
    if state == "ok" or not facts_of(node, ApiserverFacts).listening:
        return Ok()
    if state == "unproven":
        return CouldNotTell(f"a test write has no result: {message}")  # what leases and nodes show is judged elsewhere
    return Found(
        "critical",
        "kube-apiserver answers, but a test write through it failed",
        (f"{facts_of(node, ApiserverFacts).endpoint}: {message}",),
        reason=message,
    )


@check(
    "apiserver.etcd_server_gone",
    headline="the API server still lists an etcd member that is gone",
    on="masters",
    needs=("apiserver",),
    at_boot="stays",
    runbooks=("a-control-plane-node-is-gone",),
)
def etcd_server_gone(node: Node, cluster: Cluster) -> Verdict:
    """`--etcd-servers` still has a node that `host.gone=HOST` names.

    Repair: `apiserver_etcd_servers`: removes it, on one node at a time.
    """
    gone = gone_servers(node, cluster)
    if not gone:
        return Ok()
    return Found(
        "warning",
        f"kube-apiserver still connects to etcd at {', '.join(gone)}, which will not come back",
        (f"--etcd-servers={','.join(facts_of(node, ApiserverFacts).etcd_servers)}",),
    )
