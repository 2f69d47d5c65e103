"""Edits the ConfigMap kubeadm-config."""

from __future__ import annotations

import base64
import json
from collections.abc import Callable, Mapping

from ..primitives.change_lines.manifest_edit import ManifestError, edit_cluster_configuration
from ..step_report import StepResult
from ..transfer.keyring import KeyringError, unsealed
from ..work import StepRefused, Work

__all__ = ["edit_stored", "keep_apiserver_flags"]


def keep_apiserver_flags(
    work: Work,
    args: Mapping[str, object],
    title: str,
    remove: tuple[str, ...],
    add: dict[str, str],
    volume: tuple[str, str],
) -> StepResult:
    """Change the flags of kube-apiserver in kubeadm-config as in its manifest, so that an upgrade keeps the change.

    `volume` is the name and the path of a file to mount; no file if the path is empty.
    """

    def edit(old: str) -> str:
        new = edit_cluster_configuration(old, remove, add, mount=volume[1], volume=volume[0])
        return "" if new == edit_cluster_configuration(old) else new

    why = " in the same way, so that the next kubeadm upgrade keeps it"
    try:
        return edit_stored(work, {**args, "why": why}, title, "ClusterConfiguration", edit)
    except ManifestError as error:
        return StepResult.leaving(f"the ClusterConfiguration in kubeadm-config was not changed: {error}")


def edit_stored(
    work: Work, args: Mapping[str, object], title: str, key: str, edit: Callable[[str], str], at: str = ""
) -> StepResult:
    """Rewrite one entry of the ConfigMap kubeadm-config.

    `edit` maps the old text to the new one, or to "" for no change. `args` are those of admin_args, plus "why" (see
    kubeadm_config_put.sh).
    """
    scripts = "kubeadm_config_get.sh"
    try:
        answer = unsealed(lambda cert: work.pipe(scripts, {**args, "recipient": cert}, at=at))
    except KeyringError as error:
        return StepResult(failed=f"{title}: {error}")
    except StepRefused as refusal:
        if refusal.code != "no_openssl":
            raise
        # The step has already changed the cluster, and must go on.
        return StepResult.leaving(
            f"check the {key} in kubeadm-config manually: it cannot be transferred without openssl"
        )
    text = answer.values.pop("config", "")
    if not text:
        return work.outcome(answer, title)
    config_map = json.loads(base64.b64decode(text))
    new = edit(str(config_map.get("data", {}).get(key, "")))
    if not new:
        return StepResult()
    body = {"metadata": {"resourceVersion": config_map["metadata"]["resourceVersion"]}, "data": {key: new}}
    put = {**args, "body": base64.b64encode(json.dumps(body).encode()).decode(), "was": text}
    return work.outcome(work.pipe("kubeadm_config_put.sh", put, at=at), title)
