"""Open the operator's backup, so that repairs can use it as one more source, and verify it before they begin.

Checks and plans only need the index, which is at the beginning of the archive.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display

from ..._backup import keys, store
from ..._backup.choice import chosen
from ..._backup.errors import BackupError
from ..._diagnose.common.sizes import age
from ..._diagnose.views.backups import authorities, other_backups, restore_consent, traits_of
from ..._inspect.backup import BACKUP, Backup
from ..._repair.etcd.restore.whole_backup import placed_in_backup, verify_backup
from ..._report.terminal import plain
from ..._run.settings.places import inventory_directory
from ...model import Cluster
from ..screen import say
from .read import ClusterRead, Known, Reader

__all__ = ["open_backup", "verify"]

_LOCATION = "~/kuberevive-backups"  # as in the defaults of the role survey, which a module lacks
_FAILED = "backup-failed"  # the note of why the backup cannot be used
_AWAY = "backup-key-away"  # the note that the run goes on without the backup


def open_backup(cluster: Cluster, location: str, endpoint: str, key: str) -> Backup:
    """Choose the archive and read its index. Raises BackupError."""
    keys.identities(key)
    (place, name), known = store.located(location, endpoint), authorities(cluster)
    hosts = [node.name for node in (*cluster.hosts, *cluster.unseen)]
    name, others = (name, {}) if name else chosen(store.receipts(place), traits_of(cluster), place.location)
    with store.opened(place, name, key) as unpacker:
        index = unpacker.index
        if index.cluster not in known if known else not any(map(index.machine, hosts)):
            how = "no node has its CA" if known else f"its hosts are {', '.join(m.name for m in index.machines[:5])}"
            raise BackupError(
                f"{place.location}/{name} is the backup of another cluster, because {how}: name the right one"
            )
    backup = Backup(place.location, name, index, key, endpoint, others, store.fits_receipt(place, name))
    doubt = f", but was not proven: {'; '.join(index.proof.problems)}" if index.proof.problems else ""
    sentence = (
        f"The backup {name} from {age(index.made, cluster.now)} opens with this key{doubt}{other_backups(backup)}."
    )
    say(plain(sentence))
    return backup


def verify(work: Reader, backup: Backup) -> None:
    """Read the backup to its end, so that a damaged archive changes no node. Raises BackupError."""
    verify_backup(work, backup)
    say(plain(f"The backup {backup.name} is whole."))


def _is_needed(known: Known) -> bool:
    """Tell whether repairs are about to begin. A diagnosis goes on without the backup."""
    return known.scope.purpose in ("plan", "module")


def _is_given(known: Known) -> bool:
    settings = known.scope.settings
    return bool(settings.get("kuberevive_backup_key") or settings.get("kuberevive_backup_needed"))


def _due(known: Known) -> Iterator[str]:
    if not _is_given(known) or known.store.note(_AWAY):
        return
    if known.observed.backup is None and (_is_needed(known) or not known.store.note(_FAILED)):
        yield str(known.scope.settings.get("kuberevive_backup", _LOCATION) or "")


def _is_kept_elsewhere(work: Reader, known: Known, key: str) -> bool:
    """Tell whether the inventory only says where the key will be for a restore. That must not stop other repairs."""
    if known.scope.settings.get("kuberevive_backup_needed") or keys.is_key(key):
        return False
    is_missing = not os.path.exists(os.path.expanduser(key))
    return is_missing and bool(inventory_directory("kuberevive_backup_key", work.variables))


def _read(work: Reader, known: Known, locations: Sequence[str]) -> Backup | None:
    """Try once in a run. Raise AnsibleActionFail if repairs would begin without the backup."""
    endpoint, key = (str(known.scope.settings.get(f"kuberevive_backup_{name}") or "") for name in ("endpoint", "key"))
    if _is_kept_elsewhere(work, known, key):
        Display().warning(plain(f"the backup is not used, because its key {key} is not on this machine"))
        known.store.put_note(_AWAY, True)
        return None
    if not (why := known.store.note(_FAILED)):
        try:
            return open_backup(known.observed.before_boot or known.observed, locations[0], endpoint, key)
        except BackupError as error:
            why = plain(str(error))
    _give_up(known, why)
    return None


def _give_up(known: Known, why: str) -> None:
    """Warn that the run goes on without the backup, or raise AnsibleActionFail if repairs would begin."""
    known.store.put_note(_FAILED, why)
    if _is_needed(known):
        is_optional = not known.scope.settings.get("kuberevive_backup_needed")
        hint = ". To repair without a backup, add -e kuberevive_backup_key=" if is_optional else ""
        raise AnsibleActionFail(f"{why}{hint}")
    Display().warning(f"the backup is not used: {why}")


def _due_whole(known: Known) -> Iterator[str]:
    cluster, backup = known.observed, known.observed.backup
    if backup is None or cluster.verified_backup == backup.name or not _is_given(known):
        return
    is_demanded = _is_needed(known) and known.scope.settings.get("kuberevive_backup_needed")
    if is_demanded or not backup.fits_receipt or _is_restore_source(known, backup) or _is_before_repairs(known):
        yield backup.name


def _is_restore_source(known: Known, backup: Backup) -> bool:
    """Tell whether the plan restores the backup or offers that. Blank machines have no etcd to restore yet."""
    if any(path == backup.name for __, path in known.observed.placed):
        return True
    consents = [step.consent for step in known.diagnosis.steps] + [no.consent for no in known.diagnosis.refusals]
    return restore_consent(known.observed) in " ".join(consents).split()


def _is_before_repairs(known: Known) -> bool:
    """Tell whether a step or a question may follow. Any step counts: it may uncover a fault that needs the backup."""
    if not _is_needed(known) and not known.scope.phases:
        return False
    return bool(known.diagnosis.steps or known.diagnosis.refusals)


def _read_whole(work: Reader, known: Known, names: Sequence[str]) -> str:
    """Verify the archive, and return its name. Raise AnsibleActionFail if repairs would begin with a damaged one."""
    backup = known.observed.backup
    if backup is None:
        return ""
    if _restore_follows(known):
        placed_in_backup(work, backup)  # verifies, too: once the machines are rebuilt, this would be a further reading
    try:
        verify(work, backup)
    except BackupError as error:
        _forget_backup(known, why := plain(str(error)))
        _give_up(known, why)
        return ""
    return backup.name


def _restore_follows(known: Known) -> bool:
    """Tell whether this run takes the cluster back to the backup, with the operator's consent."""
    consent = restore_consent(known.observed)
    return not known.scope.check_mode and any(consent in step.consent.split() for step in known.diagnosis.steps)


def _forget_backup(known: Known, why: str) -> None:
    """Take the backup out of the facts, so that no plan counts on it."""
    known.store.put_fact("backup", None)
    if (proof := known.observed.encryption) is None:
        return
    of_nodes = tuple(candidate for candidate in proof.candidates if candidate.host != BACKUP)
    if of_nodes != proof.candidates:
        unread = (*proof.unread, f"{BACKUP}: {why}")
        known.store.put_fact("encryption", replace(proof, candidates=of_nodes, unread=unread))


ClusterRead("backup", 10, "the backup", _due, _read).register()
# The last of all, so that it sees the plan that the other reads lead to.
ClusterRead("verified_backup", 200, "the rest of the backup", _due_whole, _read_whole).register()
