"""Try the servers of the webhooks that fail closed. No test write reaches a webhook for custom resources."""

from __future__ import annotations

from collections.abc import Iterator

from ...._diagnose.apiserver.webhooks import guards_pods, is_connection_telling, key_of, worth_trying
from ...._diagnose.views.rbac import reporting_master
from ...._inspect.apiserver import webhook_servers
from ...._inspect.apiserver.webhook_servers import ServerFault, server_of
from ...._inspect.apiserver.webhooks import Webhook
from ..read import Known, NodeRead, Reader
from ..sections import ask_script

__all__: list[str] = []

_MOST = 30  # servers
_LIMIT = 40  # seconds


def _due(known: Known) -> Iterator[tuple[str, tuple[Webhook, ...]]]:
    cluster = known.observed
    if known.scope.purpose in ("wait", "trial") or cluster.asks_next_boot:
        return
    master = reporting_master(cluster)
    if master is not None and master.webhook_faults is None and (webhooks := worth_trying(cluster)):
        yield master.name, webhooks


def _read(work: Reader, known: Known, host: str, webhooks: tuple[Webhook, ...]) -> dict[str, ServerFault]:
    for_pods_first = sorted(webhooks, key=guards_pods, reverse=True)
    servers = list(dict.fromkeys(filter(None, map(server_of, for_pods_first))))
    asked = servers[:_MOST]
    answer = ask_script(work, host, "webhook_servers.sh", {"servers": webhook_servers.rows(asked)}, _LIMIT)
    faults = webhook_servers.parse(asked, answer.rest, answer.unfinished)
    faults |= dict.fromkeys(servers[_MOST:], ServerFault("untried", f"only {_MOST} servers are tried"))
    found = {}
    for webhook in webhooks:
        server = server_of(webhook)
        fault = faults.get(server) if server else None
        if fault and (fault.kind != "connection" or is_connection_telling(webhook, known.observed)):
            found[key_of(webhook)] = fault
    return found


NodeRead("webhook_faults", 33, "the servers of the admission webhooks", _due, _read).register()
