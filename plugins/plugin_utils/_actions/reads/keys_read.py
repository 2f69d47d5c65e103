"""Search the control plane nodes for copies of lost private keys. Only public halves leave the nodes."""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Sequence

from ..._diagnose.pki.lost_keys import TO_NEW, UNSEARCHED
from .read import ClusterRead, Known, Reader
from .sections import ask_script

__all__: list[str] = []

_PLACES = ("/etc", "/root", "/var/lib/kuberevive", "/var/backups", "/home", "/opt", "/srv", "/var/tmp", "/tmp")
_LIMIT = 360  # seconds; the script gives each place 30


def _due(known: Known) -> list[str]:
    """Return the masters to search: each once in a run, before new keys are offered or made."""
    cluster, diagnosis = known.cluster, known.diagnosis
    is_offered = any(TO_NEW in refusal.consent or refusal.kind == "keys_new" for refusal in diagnosis.refusals)
    if not is_offered and all(finding.code != "pki.account_key_lost" for finding in diagnosis.findings):
        return []
    return [node.name for node in cluster.masters if node.pki is not None and node.name not in cluster.found_keys]


def _read(work: Reader, known: Known, masters: Sequence[str]) -> dict[str, dict[str, str]]:
    found = dict(known.cluster.found_keys)
    for master in masters:
        answer = ask_script(work, master, "keys_find.sh", {"places": _PLACES}, _LIMIT)
        if answer.unfinished:  # the next evaluation tries again
            continue
        rows = (value.partition(" ") for name, value in answer.values.items() if name.startswith("key_"))
        found[master] = {hashlib.sha256(base64.b64decode(public)).hexdigest(): path for public, __, path in rows}
        if places := [line.removeprefix("unsearched ") for line in answer.rest if line.startswith("unsearched ")]:
            found[master][UNSEARCHED] = ", ".join(places)
    return found


ClusterRead("found_keys", 60, "the places where a copy of a lost key may be", _due, _read).register()
