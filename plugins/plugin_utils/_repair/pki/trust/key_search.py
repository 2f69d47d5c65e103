"""Searches the control plane nodes for copies of lost private keys. Only public halves leave the nodes."""

from __future__ import annotations

import base64
import hashlib

from ansible.errors import AnsibleError

from ...._diagnose.pki.lost_keys import TO_NEW
from ....model import Cluster, Judgement
from ...work import Work

__all__ = ["search_keys"]

_PLACES = ("/etc", "/root", "/var/lib/kuberevive", "/var/backups", "/home", "/opt", "/srv", "/var/tmp", "/tmp")


def search_keys(work: Work, cluster: Cluster, judgement: Judgement) -> bool:
    """Search each master for lost keys once, before new keys are offered or made. Return whether any answered."""
    is_offered = any(TO_NEW in each.consent or each.kind == "keys_new" for each in judgement.refusals)
    if not is_offered and all(each.code != "pki.account_key_lost" for each in judgement.findings):
        return False
    found: dict[str, dict[str, str]] = {}
    for master in (each for each in cluster.masters if each.pki is not None and each.name not in cluster.found_keys):
        try:
            answer = work.pipe("keys_find.sh", {"places": _PLACES}, 120, at=master.name)
        except AnsibleError:  # the next evaluation tries again
            continue
        rows = (value.partition(" ") for name, value in answer.values.items() if name.startswith("key_"))
        found[master.name] = {hashlib.sha256(base64.b64decode(public)).hexdigest(): path for public, __, path in rows}
    if found:
        work.store.put_note("found-keys", cluster.found_keys | found)
    return bool(found)
