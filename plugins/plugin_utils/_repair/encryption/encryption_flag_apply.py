"""Gives an API server the flag for its encryption configuration back, and makes kubeadm keep that flag."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.encryption.encryption import Candidate
from ...codec import from_plain
from ...model import Step
from ..rbac.kubeadm_stored import keep_apiserver_flags
from ..step_report import StepResult
from ..work import Work
from .config_args import PutArgs
from .encryption_client import EncryptionClient
from .encryption_flag_plan import FLAG, FlagArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[FlagArgs]) -> Iterator[StepResult]:
    """Copy the configuration if the node lacks it, change the manifest, and then the ConfigMap kubeadm-config."""
    args, path = step.args, step.args["path"]
    if args["copied"]:
        client = EncryptionClient(work)
        content = client.content_of(from_plain(Candidate, args["copied"]))
        file = PutArgs(file=path, mode="600", owner="root:root")
        yield client.write(file, "the encryption configuration that decrypts the records", content, step.title)
    yield work.outcome(work.pipe("apiserver_manifest.sh", args), step.title)
    if args["is_shared"]:
        volume = (FLAG, path) if args["is_mounted_anew"] else ("", "")
        yield keep_apiserver_flags(work, args, step.title, (), {FLAG: path}, volume)
    else:
        yield StepResult.leaving(f"add --{FLAG} to kubeadm-config, or the next kubeadm upgrade drops that flag again")
