"""Which lists no API server has sent in full, and why. Pure."""

from __future__ import annotations

from ...model import Cluster, once
from .witnesses import witnesses
from .working_apiservers import is_serving

__all__ = ["why_unlisted"]

_WHAT = {
    "nodes": "the Node objects",
    "workloads": "Deployments and DaemonSets in kube-system",
    "requests": "certificate signing requests",
}


@once
def why_unlisted(cluster: Cluster, name: str) -> str:
    """Return why a working API server did not send this list, or "" if one sent it or none could be expected to.

    Repairs of a cluster without an API server have to do without its lists. With one, they must not take a failed list
    for an empty one.
    """
    whys = []
    for master in witnesses(cluster):
        facts = master.controllers
        if facts is None or facts.scope != "all":
            continue
        if name not in facts.unread and facts.api_answers:
            return ""
        if name in facts.unread and (facts.api_answers or is_serving(master, cluster)):
            whys.append(f"{master.name}: {facts.unread[name]}")
    return f"{_WHAT[name]} could not be listed ({'; '.join(whys)})" if whys else ""
