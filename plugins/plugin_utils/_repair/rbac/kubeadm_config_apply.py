"""Reconstructs kubeadm-config from the running control plane, if kubeadm generates the same manifests from it."""

from __future__ import annotations

import base64
from collections.abc import Iterator, Mapping
from typing import Any

from ..._inspect.etcd.etcd_gateway import coded
from ...model import Step
from ..step_report import StepResult
from ..transfer.keyring import KeyringError, unsealed
from ..work import StepRefused, Work
from .kubeadm_config import COMPONENTS, KubeadmConfigError, MasterSettings, compare, describe, text_of
from .rbac_plan import KubeadmArgs

__all__ = ["apply"]

_SCRIPTS = {"seen": "kubeadm_config_seen.sh", "try": "kubeadm_config_try.sh"}


def apply(work: Work, step: Step[KubeadmArgs]) -> Iterator[StepResult]:
    """Read the manifests, complete a configuration until kubeadm generates the same from it, and save it."""
    args = step.args
    values = _fetch(work, "seen", args)
    seen = MasterSettings(
        values.get("version", ""),
        _manifests(values),
        work.host,
        values.get("server", ""),
        values.get("domain", "") or "cluster.local",
        tuple(args["names"]),
        args["has_own_dns"],
    )
    try:
        config, lost = _proven(work, seen, args)
    except KubeadmConfigError as error:
        raise StepRefused("not_reconstructed", str(error)) from None
    done = work.outcome(
        work.pipe("kubeadm_config_upload.sh", _with(args, config, seen)),
        step.title,
    )
    notes = {
        "settings that need patches (kubeadm --patches)": lost,
        "kube-apiserver flags that differ on other nodes": args["unlike"],
    }
    yield done.then(StepResult.leaving(*(f"{note}: {'; '.join(items)}" for note, items in notes.items() if items)))


def _proven(work: Work, seen: MasterSettings, args: KubeadmArgs) -> tuple[dict[str, Any], tuple[str, ...]]:
    """Return a configuration from which kubeadm generates the running manifests, and the settings it cannot hold."""
    config = describe(seen)
    lacked: tuple[str, ...] = ()
    for __ in range(2):
        made = _fetch(work, "try", _with(args, config, seen))
        config, lacked, lost = compare(config, seen, _manifests(made))
        if not lacked:
            return config, lost
    raise KubeadmConfigError(
        f"the manifests that kubeadm generates differ from the running ones in {', '.join(lacked)}"
    )


def _fetch(work: Work, script: str, args: Mapping[str, object]) -> dict[str, str]:
    """Run a script that seals its manifests, and return all its values. Raise StepRefused if it sends none."""
    try:
        return unsealed(lambda cert: work.pipe(_SCRIPTS[script], {**args, "cert": cert})).values
    except KeyringError as error:
        raise StepRefused("not_reconstructed", str(error)) from None


def _manifests(values: dict[str, str]) -> dict[str, str]:
    return {c: base64.b64decode(values[c]).decode() for c in COMPONENTS if c in values}


def _with(args: KubeadmArgs, config: dict[str, Any], seen: MasterSettings) -> dict[str, Any]:
    """Return the script's arguments plus the encoded configuration, and whether etcd is a static pod."""
    return {**args, "config": coded(text_of(config, seen)), "etcd": "yes" if "etcd" in seen.manifests else ""}
