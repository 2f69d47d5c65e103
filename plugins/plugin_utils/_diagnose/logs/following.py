"""Follow a repeated error to the findings that can explain its kind. Without one, the error is the headline. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..._inspect.pods.pod_needs import PodNeeds
from ...model import Cluster, Finding
from ..controllers.controllers import COMPONENTS
from .denials import lost_default
from .errors import Error, Forbidden, Refused, Undecryptable, Unreachable
from .logged_errors import LoggedError, error_behind, errors_of

__all__ = ["advice_on", "causes_of_pods_error", "with_error_causes", "with_headlines"]

_OF_KEYS = ("key_differs", "config_not_loaded", "mixed_keys", "records_unreadable")
_OF_PATH = ("network.address_taken@any", "network.packets_lost@any", "network.service_rules_missing@any")
# The other findings about an add-on can be the causes of those about a path.
_OF_A_CLIENT = ("addon.not_ready", "node.pod_network_broken")
_OF_TOKENS = ("pki.account_key_differs@master", "pki.account_key_lost@any", "pki.tokens_rejected@any")
_CLOCKS = ("host.clock_wrong", "host.clock_wrong@master")
_OF_REFUSAL = {
    "dates": (
        *_CLOCKS,
        *(f"pki.{each}@master" for each in ("ca_expired", "cert_expired", "cert_not_yet_valid", "served_cert_stale")),
    ),
    "names": ("pki.certs_copied@master", "pki.names_missing@master", "pki.served_cert_stale@master"),
    "authority": (
        *("pki.ca_differs@master", "pki.cert_untrusted@master", "pki.keys_not_loaded@master"),
        "pki.ca_copy_differs",
    ),
    "credential": ("pki.ca_differs@master", "pki.keys_not_loaded@master", *_CLOCKS),
}
# A pod has a token, keeps the CA that it had at its start, and may run on another node than that of the finding.
_OF_POD_REFUSAL = {
    "dates": ("host.clock_wrong@any",),
    "authority": ("addon.change_unfinished@any",),
    "credential": (*_OF_TOKENS, "addon.change_unfinished@any"),
}
_ADVICE_ON_REFUSAL = {
    "dates": "compare the clocks of both ends, and renew the certificate of that server",
    "names": "connect by a name that is in the certificate of that server, or add this name to it",
    "authority": "give the client the CA that has signed the certificate of that server",
    "credential": "give the client a credential that the server accepts",
}


def with_error_causes(finding: Finding, cluster: Cluster, causes: tuple[str, ...]) -> tuple[str, ...]:
    """Add the causes that the finding's error calls for to the declared ones (see causes.py).

    A denial, an undecryptable record or an image that cannot be pulled names its cause, which then comes first.
    """
    canary = cluster.pod_canaries.get(finding.host) if finding.code == "node.canary_failed" else None
    if canary is not None and PodNeeds(errors=(canary.not_started,)).missing_images:
        return ("runtime.image_missing", *causes)
    if finding.code == "controllers.down":
        return (*causes, *_of_own_apiserver(finding.host, cluster))
    if (logged_error := error_behind(finding, cluster)) is None:
        return causes
    error = logged_error.error
    if isinstance(error, Forbidden) and (code := lost_default(error, cluster)):
        return (f"{code}@any", *causes)
    if isinstance(error, Undecryptable) and not error.is_of_plugin:
        own = [f"apiserver.encryption_{each}" for each in _OF_KEYS]
        return (*own, *(f"{each}@master" for each in own), *causes)
    if isinstance(error, Refused) and not error.is_relayed:
        return (*causes, *_OF_REFUSAL[error.why], *(_OF_POD_REFUSAL.get(error.why, ()) if logged_error.pod else ()))
    if isinstance(error, Unreachable) and finding.code in _OF_A_CLIENT:
        return (*causes, *_OF_PATH)
    return causes


def causes_of_pods_error(error: Error | None) -> tuple[str, ...]:
    """Return the findings that can explain this error of an application's pod."""
    if isinstance(error, Refused):
        return (*_OF_POD_REFUSAL.get(error.why, ()), *_OF_REFUSAL[error.why])
    if isinstance(error, Undecryptable):
        return tuple(f"apiserver.encryption_{code}@master" for code in _OF_KEYS)
    return _OF_PATH if isinstance(error, Unreachable) else ()


def _of_own_apiserver(host: str, cluster: Cluster) -> Iterator[str]:
    """Yield the causes on this host for which its controllers and its API server refuse each other."""
    for name in COMPONENTS:
        for logged_error in errors_of(cluster, name, host):
            if isinstance(logged_error.error, Refused):
                yield from (cause.removesuffix("@master") for cause in _OF_REFUSAL[logged_error.error.why])


def with_headlines(findings: tuple[Finding, ...], cluster: Cluster) -> tuple[Finding, ...]:
    """Add its error to the summary of each linked finding that nothing explains."""
    return tuple(each if each.cause else _with_headline(each, cluster) for each in findings)


def _with_headline(finding: Finding, cluster: Cluster) -> Finding:
    logged_error = _unexplained(finding, cluster)
    if logged_error is None or any(logged_error.said in text for text in finding.quoted):
        return finding
    who = logged_error.name if logged_error.host == finding.host else f"{logged_error.name} on {logged_error.host}"
    summary = f"{finding.summary}; {who} keeps failing with: {logged_error.said}"
    quoted = (*finding.quoted, logged_error.said)
    return replace(finding, summary=summary, quoted=quoted, reason=finding.reason or logged_error.said)


def _unexplained(finding: Finding, cluster: Cluster) -> LoggedError | None:
    """Return the finding's error, unless the finding's own check has followed it."""
    is_followed = finding.code.startswith("addon.") and finding.code != "addon.not_ready"
    return None if is_followed or finding.code == "apiserver.down" else error_behind(finding, cluster)


def advice_on(finding: Finding, cluster: Cluster) -> tuple[LoggedError, str] | None:
    """Return the error of a finding that nothing explains, and what the operator can do about it; or None."""
    if (logged_error := _unexplained(finding, cluster)) is None:
        return None
    error, name = logged_error.error, logged_error.name
    if isinstance(error, Unreachable):
        return logged_error, f"let {name} reach port {error.port} of {error.host}, or correct that address"
    if isinstance(error, Forbidden) and error.user.startswith("system:node:"):
        return (
            logged_error,
            "give kube-apiserver the authorizer Node, and the kubelet the name that is in its certificate",
        )
    if isinstance(error, Refused) and logged_error.pod and error.why == "authority":
        return (
            logged_error,
            "let --root-ca-file of kube-controller-manager name the API server's CA, which pods get from it",
        )
    if isinstance(error, Forbidden):
        return logged_error, f"find out why {error.user} may not {error}"
    if isinstance(error, Refused):
        return logged_error, f"{name} and its server do not trust each other: {_ADVICE_ON_REFUSAL[error.why]}"
    if isinstance(error, Undecryptable):
        what = (
            "start its KMS plugin" if error.is_of_plugin else "give it the configuration with the keys of its records"
        )
        return logged_error, f"{name} cannot decrypt what is in etcd: {what}"
    return logged_error, f"remove the cause of the error that {name} keeps logging"
