"""The newest known backup as one of the operator's choices: its time, its proof, and what is lost since. Pure."""

from __future__ import annotations

from dataclasses import replace

from ..._diagnose.common.sizes import age
from ..._diagnose.views.backups import RESTORE, last_backup
from ...model import Choice, Cluster

__all__ = ["OBJECTS_SINCE", "for_missing", "other_archives", "return_to_backup"]

# What every return of etcd to an earlier time loses.
OBJECTS_SINCE = (
    "all later changes to Kubernetes objects, such as new or edited workloads, Secrets and claims",
    "pods that were created later: they are stopped",
    "later switchovers of databases: the earlier primary gets its role back",
)
_FILES_SINCE = ("later changes to the restored files",)
# A kind of repair -> what it takes from a backup, and what that loses.
_TAKEN = {
    "etcd_quorum_restore": ("etcd", OBJECTS_SINCE),
    "keys_restore": ("the lost keys", ()),
    "directory_restore": ("the lost files and keys", _FILES_SINCE),
}


def return_to_backup(cluster: Cluster, what: str = "etcd") -> Choice | None:
    """Return the choice that takes etcd back to the run's backup, else to the last one that a node knows, or None."""
    if cluster.backup is not None:
        index = cluster.backup.index
        proof = f"NOT proven: {'; '.join(index.proof.problems)}" if index.proof.problems else "proven by a test restore"
        choice, made = Choice(f"restore {what} from the backup of {age(index.made, cluster.now)}, {proof}"), index.made
    elif last := last_backup(cluster):
        choice, made = _unopened(cluster, what), last[0]
    else:
        return None
    return replace(choice, loses=OBJECTS_SINCE, consent=RESTORE.replace("TIME", f"{made:%Y%m%dT%H%M%SZ}"))


def for_missing(cluster: Cluster, kind: str, *, is_all_lost: bool) -> Choice:
    """Return the choice that gives a backup to a repair which lacks one. That run then asks for its own consent."""
    what, loses = ("the cluster", OBJECTS_SINCE) if is_all_lost else _TAKEN.get(kind, ("what is lost", _FILES_SINCE))
    playbook = "restore-cluster" if is_all_lost else ""
    return replace(_unopened(cluster, what), loses=loses, playbook=playbook, is_preferred=True)


def other_archives(cluster: Cluster) -> tuple[Choice, ...]:
    """Return a choice for each other archive beside the run's backup that the operator may prefer."""
    if (backup := cluster.backup) is None:
        return ()
    return tuple(
        Choice(f"look at another backup, which {why}", variables={"kuberevive_backup": f"{backup.location}/{name}"})
        for name, why in backup.alternatives.items()
    )


def _unopened(cluster: Cluster, what: str) -> Choice:
    """Return the choice that opens a backup. Nodes only note a backup that its test restore has proven."""
    needs = ["the backup's private key: write the path of its file in place of KEYFILE"]
    if last := last_backup(cluster):
        does, location = (
            f"restore {what} from the backup of {age(last[0], cluster.now)}, proven by a test restore",
            last[1],
        )
    else:
        does, location = f"restore {what} from a backup, if you have one (no node knows of any)", "LOCATION"
        needs.insert(0, "the backup's directory or bucket: write that in place of LOCATION")
    if location.startswith("s3://") and not cluster.settings.get("kuberevive_backup_endpoint"):
        needs.append("-e kuberevive_backup_endpoint=URL, unless the storage is Amazon's")
    return Choice(
        does, needs=tuple(needs), variables={"kuberevive_backup": location, "kuberevive_backup_key": "KEYFILE"}
    )
