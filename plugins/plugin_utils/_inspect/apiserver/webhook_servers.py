"""The question for webhook_servers.sh, and what its answer proves about the server of each webhook."""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from ..pki.certificates import load_pems
from .webhooks import Webhook

__all__ = ["Server", "ServerFault", "parse", "rows", "server_of"]

_ANSWER = re.compile(r"server (\d+) (\d+) (\S+) ?(.*)")
# The exit codes of curl.
_NOT_CONNECTED, _TIMED_OUT, _HANDSHAKE_FAILED, _WRONG_NAME, _NOT_VERIFIED, _NO_CAS = 7, 28, 35, 51, 60, 77


class Server(NamedTuple):
    """What a call depends on. Most webhooks of one product have the same."""

    # NAMESPACE/NAME
    service: str
    port: int
    address: str
    ca_bundle: str


@dataclass(frozen=True)
class ServerFault:
    """Why the API server cannot call a webhook, or why that was not tried."""

    kind: Literal["certificate", "connection", "untried"]
    why: str


def server_of(webhook: Webhook) -> Server | None:
    """Return the server of a webhook, or None if it is no Service with a cluster IP, or if its CAs are unknown."""
    if not webhook.address or webhook.ca_bundle is None:
        return None
    return Server(webhook.service, webhook.port, webhook.address, webhook.ca_bundle)


def rows(servers: Sequence[Server]) -> str:
    """Return the script's argument."""
    lines = []
    for number, server in enumerate(servers):
        space, __, name = server.service.partition("/")
        bundle = b64encode(server.ca_bundle.encode()).decode() or "-"
        lines.append(f"{number} {name}.{space}.svc {server.port} {server.address} {bundle}")
    return "\n".join(lines)


def parse(servers: Sequence[Server], lines: Iterable[str], unfinished: str = "") -> dict[Server, ServerFault]:
    """Return the proven faults, and the servers without a result. unfinished: why the script has ended early.

    A server may reject curl for other reasons, such as its lack of a certificate.
    """
    found = dict.fromkeys(servers, ServerFault("untried", unfinished or "the node has given no result"))
    for answer in filter(None, map(_ANSWER.fullmatch, lines)):
        server, code, error = servers[int(answer[1])], int(answer[2]), answer[4]
        found.pop(server, None)
        never_connected = bool(re.fullmatch(r"0[.,]0+", answer[3]))
        if code == _NOT_CONNECTED or (code == _TIMED_OUT and never_connected):
            why = f"port {server.port} of the Service {server.service} accepts no connection ({error})"
            found[server] = ServerFault("connection", why)
        elif not server.ca_bundle and code in (_NOT_VERIFIED, _NO_CAS):
            why = f"its caBundle has no CA, so the certificate of {server.service} is not trusted"
            found[server] = ServerFault("certificate", why)
        elif _is_rejected(server, code, error):
            why = f"the certificate of {server.service} is not valid with its caBundle ({error})"
            found[server] = ServerFault("certificate", why)
    return found


def _is_rejected(server: Server, code: int, error: str) -> bool:
    """Tell whether curl has rejected a certificate that kube-apiserver rejects, too."""
    if re.search(r"too (?:weak|small)|signature (?:type|algorithm)", error):  # the node's policy, which Go has not
        return False
    if code == _HANDSHAKE_FAILED:  # a CA of the same name has another key
        return bool(re.search(r"padding|signature|asn1 enc", error))
    if re.search(r"self.signed certificate(?! in)", error):  # OpenSSL also says so if it is named like its CA
        return False
    has_root = any(ca.subject == ca.issuer for ca in load_pems(server.ca_bundle))
    if "issuer" in error.lower() and not has_root:  # an old curl only accepts a chain that ends at a root
        return False
    return code in (_WRONG_NAME, _NOT_VERIFIED)
