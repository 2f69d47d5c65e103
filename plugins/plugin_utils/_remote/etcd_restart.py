"""Restarts one etcd member, and keeps the quorum."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts import etcd_gateway as gateway
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import EtcdClient, PartFailed, wait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase, StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply", "others_serve"]


def apply(work: StepBase, step: Step) -> Iterator[Part]:
    """It can only answer afterwards if others do."""
    args = dict(step.args)
    quorum = args.pop("quorum")
    is_awaited = others_serve(work, quorum)
    yield work.outcome(work.pipe("api.sh component_restart.sh", args), step.title)
    if is_awaited and wait(120, lambda: "" if _member(work, quorum["own"]) else "no answer"):
        raise PartFailed("etcd was restarted, but did not answer a linearizable read within 120 s")


def others_serve(work: StepBase, quorum: Mapping[str, Any]) -> bool:
    """Before a member is stopped. True: the others have a quorum without it. False: there is no quorum to lose. Else it refuses.

    quorum: see quorum_args. A member that cannot be asked, for example with the wrong CA, may vote all the same.
    """
    serving = {_member(work, each) for each in quorum["others"]} - {""}
    if len(serving) < quorum["needed"] and (serving or _member(work, quorum["own"])):
        raise StepRefused(
            "no_quorum", "etcd may have no quorum without this member: restart it yourself, or repair the others first"
        )
    return bool(serving)


def _member(work: StepBase, peer: Mapping[str, Any]) -> str:
    """The ID of the member on that node, if it answers a linearizable read."""
    (answer,) = EtcdClient(work, dict(peer)).reads([str(peer["peer_endpoint"])])
    return gateway.answered_by(answer) if answer.ok else ""
