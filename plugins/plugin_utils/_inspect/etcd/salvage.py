"""What can be read of the files of an etcd member or of a snapshot. Names of objects, and never their content."""

from __future__ import annotations

from dataclasses import dataclass, field

__all__ = ["RETAINED", "Salvage"]

# The label of a volume that was given the policy Retain as a precaution. Its value is the earlier policy.
RETAINED = "kuberevive-reclaim-policy"


@dataclass(frozen=True)
class Salvage:
    """What a salvage saves and loses of one file. A long list is cut off, and ends with the number of the rest."""

    # why nothing can be read; all else is empty then
    why: str = ""
    # the approximate revision of the last change
    revision: int = 0
    # how many objects are saved of each resource
    kinds: dict[str, int] = field(default_factory=dict)
    # pages or entries of the log are destroyed, although nothing may be lost by that
    is_damaged: bool = False
    # it has the namespace kube-system, unlike an etcd for events or for a network plugin
    is_of_kubernetes: bool = False
    # places where changes are lost
    gaps: int = 0
    # the revision at which the first one begins
    first_gap: int = 0
    # lost changes since the last compaction; earlier ones cannot be counted
    lost_changes: int = 0
    # objects that only the write-ahead log has in their newest state
    from_log: int = 0
    # the log has all changes after those of the database
    has_log_end: bool = False
    # requests in the log that are not known to be committed, or are not understood
    left_out: int = 0
    # objects that are named somewhere, and are lost or were deleted
    lost: tuple[str, ...] = ()
    # objects of which a newer version is lost
    older: tuple[str, ...] = ()
    # objects from pages that may have been freed, so they may have been deleted
    doubtful: tuple[str, ...] = ()
    # objects whose value covers a whole page and has no copy in the log, so that damage within it is not noticed
    unverified: tuple[str, ...] = ()
    # objects from which a lost owner is removed
    orphans: int = 0
    # those that get the policy Retain, because their claim is lost
    volumes: tuple[str, ...] = ()
    # The number of other volumes that get that policy, and the label RETAINED.
    retained: int = 0
    # The number of objects that could not be decrypted or are in an unknown form, their names, and the reasons.
    unread: int = 0
    closed: tuple[str, ...] = ()
    key_problems: tuple[str, ...] = ()
    # Pods without an owner whose Node object is lost.
    stranded: tuple[str, ...] = ()
    # Why the file was not transferred. It may be whole, and all other fields are empty.
    unexamined: str = ""

    @property
    def is_unprotected(self) -> bool:
        """Return whether Kubernetes may delete a saved object because another one is lost."""
        return bool(self.gaps and (self.unread or self.stranded))

    @property
    def objects(self) -> int:
        """Return the total number of saved objects."""
        return sum(self.kinds.values())

    @property
    def is_usable(self) -> bool:
        """Return whether a cluster can continue with this data. Damaged data may lack the namespace kube-system."""
        return not self.why and (self.is_of_kubernetes or bool(self.gaps and self.kinds))
