"""Open the operator's backup, so that repairs can use it as one more source."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display

from ..._backup import keys, store
from ..._backup.choice import chosen
from ..._backup.errors import BackupError
from ..._diagnose.common.sizes import age
from ..._diagnose.views.backups import authorities, other_backups, traits_of
from ..._inspect.backup import Backup
from ..._report.terminal import plain
from ..._run.settings.places import inventory_directory
from ...model import Cluster
from ..screen import say
from .read import ClusterRead, Known, Reader

__all__ = ["open_backup"]

_LOCATION = "~/kuberevive-backups"  # as in the defaults of the role survey, which a module lacks
_FAILED = "backup-failed"  # the note of why the backup cannot be used
_AWAY = "backup-key-away"  # the note that the run goes on without the backup


def open_backup(cluster: Cluster, location: str, endpoint: str, key: str) -> Backup:
    """Choose the archive and verify all of it, so that a truncated archive changes no node. Raises BackupError."""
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
        unpacker.verify()
    backup = Backup(place.location, name, index, key, endpoint, others)
    doubt = f", but was not proven: {'; '.join(index.proof.problems)}" if index.proof.problems else ""
    sentence = f"The backup {name} from {age(index.made, cluster.now)} is whole{doubt}{other_backups(backup)}."
    say(plain(sentence))
    return backup


def _is_needed(known: Known) -> bool:
    """Tell whether repairs are about to begin. A diagnosis goes on without the backup."""
    return known.scope.purpose in ("plan", "module")


def _due(known: Known) -> Iterator[str]:
    settings = known.scope.settings
    is_given = settings.get("kuberevive_backup_key") or settings.get("kuberevive_backup_needed")
    if not is_given or known.store.note(_AWAY):
        return
    if known.observed.backup is None and (_is_needed(known) or not known.store.note(_FAILED)):
        yield str(settings.get("kuberevive_backup", _LOCATION) or "")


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
            known.store.put_note(_FAILED, why := plain(str(error)))
    if _is_needed(known):
        is_optional = not known.scope.settings.get("kuberevive_backup_needed")
        hint = ". To repair without a backup, add -e kuberevive_backup_key=" if is_optional else ""
        raise AnsibleActionFail(f"{why}{hint}")
    Display().warning(f"the backup is not used: {why}")
    return None


ClusterRead("backup", 10, "the backup", _due, _read).register()
