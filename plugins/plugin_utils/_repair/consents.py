"""What can be consented to by name in kuberevive_allow, and what saying yes means."""

from __future__ import annotations

import re
from collections.abc import Collection

from .consent_terms import TERMS, Terms

__all__ = [
    "APPLY",
    "CONSENTS",
    "OF_THE_HOST",
    "ONLY_BOUND",
    "RUN_ID",
    "STOP_UNIT",
    "TAKE_BACK",
    "is_of_the_cluster",
    "meaning",
    "names_in",
    "removal_consent",
    "removals",
    "terms_of",
    "to_apply",
]

RUN_ID = r"\d{8}T\d{6}Z-[0-9a-f]{8}"
APPLY = "repair.apply=KIND"
STOP_UNIT = "host.stop_unit=UNIT"
TAKE_BACK = "host.trial_take_back"
_REMOVAL = "backup.remove=RUN"


def _sentences(name: str, terms: Terms) -> str:
    """Return what a yes means as running text, for the manual and for `means` in report.json."""
    rows = [f"{label}: {'; '.join(texts)}" for label, texts in terms.rows]
    return ". ".join((terms.does, *rows)).replace("{}", name.partition("=")[2])


CONSENTS = {name: _sentences(name, terms) for name, terms in TERMS.items()}

# Each of these is one decision, which several kinds of repair carry out, or all nodes follow. Its name and its value
# say all that it covers, so binding.py leaves it as it is: half of such a repair would be worse than none.
_OF_THE_CLUSTER = frozenset(
    (
        *("apiserver.encryption_mixed_keys", "backup.remove", "backup.restore", "rbac.join_access"),
        *("etcd.data_corrupt", "etcd.data_inconsistent", "etcd.objects_unprotected", "etcd.quorum_restore"),
        *("etcd.quota_raise", "etcd.snapshot_damaged", "etcd.snapshot_foreign", "etcd.snapshot_restore"),
        *("etcd.start_empty", "host.address_move", "host.addresses_move", "host.gone", "node.gone", "node.rebuild"),
        *("pki.ca_renew_same_key", "pki.keys_from", "pki.new_keys", "pki.old_keys", "volume.wrong_disk"),
        *("upgrade.finish", "upgrade.go_back"),
    )
)
# A host has only one thing that each of these is about, and the wording of the question changes as the repair goes on.
OF_THE_HOST = frozenset(
    (
        *("apiserver.encryption_config_not_loaded", "apiserver.encryption_keys_lost", "etcd.data_dir_empty"),
        *("etcd.data_not_kept", "etcd.member_data_lost", "kubelet.cgroup_outdated", "pki.admin_conf_missing"),
        *("host.clock_set", "runtime.cgroup_driver", "runtime.database_corrupted"),
    )
)
# Each of these is a statement about the present, which nobody can make in advance.
ONLY_BOUND = frozenset(("node.is_off",))
_KNOWN = "|".join(re.escape(name.partition("=")[0]) for name in CONSENTS)


def is_of_the_cluster(name: str) -> bool:
    """Tell whether the consent is one decision about the whole cluster."""
    return re.split("[=@]", name)[0] in _OF_THE_CLUSTER


def meaning(name: str) -> str:
    """Return what a consent allows, ignoring any "=VALUE", or "" for an unknown name."""
    return next((text for known, text in CONSENTS.items() if known.partition("=")[0] == name.partition("=")[0]), "")


def terms_of(name: str) -> Terms | None:
    """Return the terms of a consent, ignoring any "=VALUE", or None for an unknown name."""
    return next((terms for known, terms in TERMS.items() if known.partition("=")[0] == name.partition("=")[0]), None)


def names_in(consent: str) -> list[str]:
    """Split space-separated consents into names, keeping a path that contains spaces whole."""
    return re.split(rf" +(?=(?:{_KNOWN})(?:[=@ ]|$))", consent) if consent else []


def to_apply(kind: str) -> str:
    """Return the consent for a kind of repair that has no more specific one."""
    return APPLY.replace("KIND", kind)


def removal_consent(run: str) -> str:
    """Return the consent that allows deleting this run's saved files."""
    return _REMOVAL.replace("RUN", run)


def removals(allow: Collection[str]) -> list[str]:
    """Return the ids of the runs whose saved files the operator allows to be deleted."""
    return [run for name in allow for run in re.findall(RUN_ID, str(name)) if name == removal_consent(run)]
