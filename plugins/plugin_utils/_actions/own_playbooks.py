"""Say what a run finds and does where nothing else would: in a site's own playbook, and with Ansible's own output."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible import constants

from .._diagnose.engine import layers_of
from .._repair.registry import KINDS
from .._report.choices import in_one_line
from .._report.progress import layer_of
from .._run.store import RunStore
from ..model import Cluster, Diagnosis
from .screen import say

__all__ = ["output_hint", "say_done", "say_found"]

_OPERATOR = "kuberevive.cluster.operator"
_SAID = "said-without-a-plan"  # the note of the lines that say_found has printed


def say_found(
    store: RunStore, diagnosis: Diagnosis, cluster: Cluster, phases: Collection[str], hosts: Collection[str]
) -> None:
    """Print, once in a run, what these phases find on these hosts, could not check, and will not repair."""
    said = [tuple(each) for each in store.note(_SAID) or ()]
    new = [each for each in dict.fromkeys(_found(diagnosis, cluster, phases)) if each[1] in hosts and each not in said]
    store.put_note(_SAID, [*said, *new])
    for layer, host, text in new:
        say(text, layer=layer, host=host)


def _found(diagnosis: Diagnosis, cluster: Cluster, phases: Collection[str]) -> Iterator[tuple[str, str, str]]:
    """Yield the layer, the host and the text of each line."""
    layers = layers_of()
    for finding in diagnosis.findings:
        phase = KINDS[finding.repair].phase if finding.repair else layers.get(finding.code, "")
        if finding.severity != "info" and (phase in phases or finding.code == "host.unreachable"):
            yield phase.partition("_")[0], finding.host, f"found: {finding.summary}"
    for outcome in diagnosis.unknown:
        if (layer := layers.get(outcome.code, "")) in phases:
            yield layer, outcome.host, f"could not check {outcome.code}: {outcome.why}"
    for refusal in diagnosis.refusals:
        if refusal.kind in KINDS and KINDS[refusal.kind].phase in phases:
            yield layer_of(refusal.kind), refusal.host, f"refused: {in_one_line(refusal, cluster)}"


def say_done(result: Mapping[str, Any]) -> None:
    """Print what a step has changed, or would change. Ansible's own output only says "changed"."""
    step = result.get("kuberevive") or {}
    if constants.DEFAULT_STDOUT_CALLBACK != _OPERATOR and result.get("changed") and not result.get("failed") and step:
        text = f"done: {step['title']}" if step["state"] == "done" else step["msg"]
        say(text, layer=layer_of(step["kind"]), host=step["host"])


def output_hint() -> str:
    """Return how to get the short output, or "" if the operator has chosen an output."""
    if constants.config.get_config_value_and_origin("DEFAULT_STDOUT_CALLBACK")[1] != "default":
        return ""
    return (
        "To see only the repairs and the report in place of Ansible's tasks, "
        f"set stdout_callback = {_OPERATOR} under [defaults] in ansible.cfg."
    )
