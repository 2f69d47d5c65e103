"""The command with which the operator repeats a run. Pure except for checking which sibling playbooks exist."""

from __future__ import annotations

import json
import os
import shlex
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import KINDS

__all__ = ["DEFAULT", "allowing", "of_options", "playbook_for"]

_COLLECTION = "kuberevive.cluster."
_REPAIR = "recover-power-loss.yml"
DEFAULT = ("ansible-playbook", "-i inventory/my.yml", f"playbooks/{_REPAIR}")
# The playbook that runs little more than the repairs of a phase; the others are part of recover-power-loss alone.
_SINGLE = {
    "host": "free-disk-space.yml",
    "pki": "renew-certificates.yml",
    "kubelet": "repair-kubelet.yml",
    "kubelet_serving": "repair-kubelet.yml",
    "etcd_hold": "repair-etcd-member.yml",
    "etcd": "repair-etcd-member.yml",
    "apiserver_encryption": "sync-encryption-config.yml",
    "rbac": "recreate-rbac.yml",
}
# Options of ansible-playbook that decide which nodes are reached, and how. Other variables of -e than ours can be secrets.
_WITH_VALUE = {
    "subset": "-l",
    "remote_user": "-u",
    "private_key_file": "--private-key",
    "connection": "-c",
    "ssh_common_args": "--ssh-common-args",
    "ssh_extra_args": "--ssh-extra-args",
    "become_method": "--become-method",
    "become_user": "--become-user",
    "connection_password_file": "--connection-password-file",
    "become_password_file": "--become-password-file",
}
_USUAL = {"connection": ("ssh", "smart"), "become_method": ("sudo",), "become_user": ("root",)}
_FLAGS = {"become": "-b", "become_ask_pass": "-K", "ask_pass": "-k", "ask_vault_pass": "-J"}
_SEVERAL = {"vault_ids": "--vault-id", "vault_password_files": "--vault-password-file"}


def of_options(options: Mapping[str, Any]) -> tuple[str, ...]:
    """The run that repairs everything, on the same nodes. options: those of ansible-playbook, as it has parsed them."""
    words = ["ansible-playbook"]
    words += [f"-i {shlex.quote(_near(str(source)))}" for source in options.get("inventory") or ()]
    words += [
        f"{option} {shlex.quote(str(options[name]))}"
        for name, option in _WITH_VALUE.items()
        if options.get(name) and options[name] not in _USUAL.get(name, ())
    ]
    words += [option for name, option in _FLAGS.items() if options.get(name)]
    words += [f"{o} {shlex.quote(str(each))}" for name, o in _SEVERAL.items() for each in options.get(name) or ()]
    ours = (_ours(str(each)) for each in options.get("extra_vars") or ())
    words += [f"-e {shlex.quote(each)}" for each in ours if each]
    books = options.get("args") or ()
    books = DEFAULT[-1:] if isinstance(books, str) else books  # an ad hoc command has a pattern of hosts there
    return (*words, *dict.fromkeys(shlex.quote(_repairing(str(book))) for book in books))


def playbook_for(kind: str) -> str:
    """The playbook that runs this kind of repair and as few others as possible; empty if there is no such kind."""
    if kind not in KINDS:
        return ""
    return f"playbooks/{'fix-apiserver-probes.yml' if kind == 'apiserver_probes' else _SINGLE.get(KINDS[kind].phase, _REPAIR)}"


def allowing(command: Collection[str], names: Collection[str]) -> tuple[str, ...]:
    """The same, with consent to these repairs."""
    value = json.dumps({"kuberevive_allow": sorted(names)})
    return (*command, f"-e {shlex.quote(value)}")


def _ours(given: str) -> str:
    """Only our own variables from one -e: the others may be passwords, even in the same argument."""
    if given.startswith("@"):
        return given
    try:
        if given.startswith("{"):
            kept = {k: v for k, v in yaml.safe_load(given).items() if str(k).startswith("kuberevive_")}
            return json.dumps(kept) if kept else ""
        pairs = [word.partition("=") for word in shlex.split(given)]
    except (ValueError, AttributeError, yaml.YAMLError):
        return ""  # Ansible may understand more than this does
    return " ".join(f"{name}={shlex.quote(value)}" for name, __, value in pairs if name.startswith("kuberevive_"))


def _near(source: str) -> str:
    """ansible-playbook makes the paths of inventories absolute."""
    relative = os.path.relpath(source) if source.startswith("/") else source
    return source if relative.startswith("..") else relative


def _repairing(book: str) -> str:
    """For one of our playbooks, the one that runs every repair; an operator's own playbook as it is, and the one that restores
    a running etcd.
    """
    if book.removesuffix(".yml").replace("-", "_").endswith("restore_etcd"):
        return book
    if book.startswith(_COLLECTION):
        return f"{_COLLECTION}recover_power_loss"
    beside = Path(book).with_name(_REPAIR)
    return str(beside) if beside.exists() else book
