"""Read the kind of a logged error, and its fields. A cluster's programs use the words of Go and client-go. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Literal

from ..._inspect.text.logs import is_relayed

__all__ = ["Error", "Forbidden", "Refused", "Undecryptable", "Unknown", "Unreachable", "read_error", "webhook_in"]


@dataclass(frozen=True)
class Unreachable:
    """A connection to a server fails."""

    # The name or address that the client was given.
    host: str
    port: int
    # The address that the client has dialled, if the error names it.
    address: str = field(default="", compare=False)
    # "dial tcp 10.0.0.1:6443: i/o timeout"
    how: str = field(default="", compare=False)
    # The path of the request, such as /api/v1/services.
    path: str = field(default="", compare=False)
    # The API server has made the connection, to a webhook or an aggregated API, and has passed on the error.
    is_relayed: bool = False


@dataclass(frozen=True)
class Forbidden:
    """The API server denies a user one verb on one resource."""

    user: str
    verb: str
    group: str
    # With its subresource, as in a rule: nodes/status.
    resource: str
    # Empty at the scope of the cluster.
    namespace: str = ""
    name: str = ""
    # The client lists the resource in order to watch it.
    is_for_watch: bool = field(default=False, compare=False)

    def __str__(self) -> str:
        """Say what is denied, without the user: "list endpointslices.discovery.k8s.io"."""
        what = ".".join(filter(None, (self.resource, self.group)))
        return f"{self.verb} {what}{f' in {self.namespace}' if self.namespace else ''}"


@dataclass(frozen=True)
class Undecryptable:
    """The API server cannot decrypt a record of etcd."""

    # The record's key in etcd, if the error names it.
    record: str = field(default="", compare=False)
    # The KMS plugin fails, so no key file can help.
    is_of_plugin: bool = False


@dataclass(frozen=True)
class Refused:
    """A certificate or a token is not accepted."""

    # dates, names, authority: of the server's certificate. credential: the server refuses the client.
    why: Literal["dates", "names", "authority", "credential"]
    # For names: the one that the certificate lacks.
    name: str = ""
    is_relayed: bool = False


@dataclass(frozen=True)
class Unknown:
    """An error of no known kind."""

    # The line without its numbers and IDs, by which a repetition is recognised.
    shape: str
    is_relayed: bool = False


Error = Unreachable | Forbidden | Undecryptable | Refused | Unknown

_UNDECRYPTABLE = re.compile(
    r"unable to transform key|failed to decrypt|no matching (?:prefix|key) (?:was )?found|invalid padding on input"
    r"|identity transformer tried to read encrypted data|kms-provider\S* (?:check )?failed|failed to \w+ .*\bKMS",
)
_RECORD = re.compile(r'transform key "(/[^"]+)"')
_OF_PLUGIN = re.compile(r"(?i:\bkms)|\bDEK\b")
_FORBIDDEN = re.compile(
    r'(?:"(?P<name>[^"\s]+)" )?is forbidden: User "(?P<user>[^"]+)" cannot (?P<verb>[a-z]+)'
    r' resource "(?P<resource>[a-z0-9./-]+)" in API group "(?P<group>[a-z0-9.-]*)"'
    r' (?:at the cluster scope|in the namespace "(?P<namespace>[a-z0-9-]+)")'
)
# In the words of Go, and in those of curl, with which a node uses the kubelet's kubeconfig.
_REFUSED: dict[Literal["dates", "names", "authority", "credential"], re.Pattern[str]] = {
    "dates": re.compile(r"(?:x509|SSL certificate problem): certificate (?:has expired|is not yet valid)"),
    "names": re.compile(
        r"(?:x509: (?:certificate is valid for .*?, not |cannot validate certificate for |.* wanted to match )"
        r"|no alternative certificate subject name matches target [\w ]+ ')([\w.:-]*\w)"
    ),
    "authority": re.compile(r"x509: |SSL certificate problem: "),
    "credential": re.compile(r"\bUnauthorized\b|asked for the client to provide credentials|remote error: tls: "),
}
# The API server's log about a client of its own.
_OF_A_CLIENT = re.compile(r"Unable to authenticate the request|TLS handshake error from")
_HOST = r"\[?(?P<host>(?<=\[)[0-9a-fA-F:.]+|[\w.-]+)\]?"
_SERVERS = (
    re.compile(rf"https://{_HOST}(?::(?P<port>\d+))?(?P<path>/[\w./-]*)?"),
    re.compile(rf'(?:Addr: ?"|connect to [{{]|dial tcp ){_HOST}:(?P<port>\d+)'),
)
_NOT_REACHED = re.compile(
    r"(?:proxyconnect|dial tcp|TLS handshake timeout|context deadline|Client\.Timeout|no endpoints available"
    r'|http2: client connection lost|connection reset by peer|HTTP response to HTTPS|(?<=": )EOF)[^"\\]*'
)
_DIALLED = re.compile(r"^dial tcp \[?([0-9a-f:.]+?)\]?:\d+: ")
_WEBHOOK = re.compile(r'failed calling webhook \\*"([\w.-]+)')
# The level of a line in the formats of klog, logrus, zap, CoreDNS and Calico.
_IS_ERROR = re.compile(r'^[EF]\d{4} |\blevel=(?:error|fatal)\b|"level":"(?:error|fatal)"|\[(?:ERROR|FATAL)\]')
# CoreDNS logs each question that it could not forward, and the API server each request that it gave up. kube-proxy
# tries to remove the rules of the modes that it does not use, and objects to kubeadm's default settings.
_ROUTINE = re.compile(
    r"\[ERROR\] plugin/errors: |Failed calling webhook, failing open|the object has been modified"
    r"|Error cleaning up nftables rules|Kube-proxy configuration may be incomplete"
)
_VARYING = re.compile(r"\w*\d\w*")


@lru_cache(maxsize=4096)
def read_error(line: str) -> Error | None:
    """Return the error in a raw log line, or None if the line reports none of the program's own."""
    text = re.sub(r'\\+"', '"', line)
    if _ROUTINE.search(text) or _OF_A_CLIENT.search(text):
        return None
    if _UNDECRYPTABLE.search(text):
        return Undecryptable("".join(_RECORD.findall(text)[:1]), bool(_OF_PLUGIN.search(text)))
    if denied := _FORBIDDEN.search(text):
        return Forbidden(**denied.groupdict(""), is_for_watch="reflector.go" in text)
    for why, pattern in _REFUSED.items():
        if refusal := pattern.search(text):
            return Refused(why, "".join(refusal.groups()), is_relayed(text))
    is_error = _IS_ERROR.search(text) or _WEBHOOK.search(text)
    return _unreachable(text) or (Unknown(_VARYING.sub("", text), is_relayed(text)) if is_error else None)


def webhook_in(line: str) -> str:
    """Return the name of the admission webhook whose call has failed according to the line, or ""."""
    return "" if _ROUTINE.search(line) else "".join(_WEBHOOK.findall(line)[:1])


def _unreachable(text: str) -> Unreachable | None:
    how = _NOT_REACHED.search(text)
    server = next(filter(None, (pattern.search(text) for pattern in _SERVERS)), None)
    if how is None or server is None:
        return None
    address, path = "".join(_DIALLED.findall(how[0])), server.groupdict("").get("path", "")
    return Unreachable(server["host"], int(server["port"] or 443), address, how[0], path, is_relayed(text))
