"""What can be read of the files of an etcd member or of a snapshot. Names of objects, and never their content."""

from __future__ import annotations

from dataclasses import dataclass, field

__all__ = ["RETAINED", "Salvage"]

# The label of a volume that was given the policy Retain as a precaution. Its value is the earlier policy.
RETAINED = "kuberevive-reclaim-policy"


@dataclass(frozen=True)
class Salvage:
    """Lists are cut off; they end with how many more there are then."""

    why: str = ""  # why nothing can be read; all else is empty then
    revision: int = 0  # of about the last change
    kinds: dict[str, int] = field(default_factory=dict)  # how many objects are saved of each resource
    is_damaged: bool = False  # pages or entries of the log are destroyed, although nothing may be lost by that
    is_of_kubernetes: bool = (
        False  # it has the namespace kube-system, unlike an etcd for events or for a network plugin
    )
    gaps: int = 0  # places where changes are lost
    first_gap: int = 0  # the revision at which the first one begins
    lost_changes: int = 0  # of those since the last compaction, whose number is known
    from_log: int = 0  # objects that only the write-ahead log has in their newest state
    has_log_end: bool = False  # the log has all changes after those of the database
    left_out: int = 0  # requests in the log that are not known to be committed, or are not understood
    lost: tuple[str, ...] = ()  # objects that are named somewhere, and are lost or were deleted
    older: tuple[str, ...] = ()  # objects of which a newer version is lost
    doubtful: tuple[str, ...] = ()  # objects from pages that may have been freed, so they may have been deleted
    orphans: int = 0  # objects from which a lost owner is removed
    volumes: tuple[str, ...] = ()  # those that get the policy Retain, because their claim is lost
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
        """Whether Kubernetes may delete a saved object because another one is lost."""
        return bool(self.gaps and (self.unread or self.stranded))

    @property
    def objects(self) -> int:
        """In all."""
        return sum(self.kinds.values())

    @property
    def is_usable(self) -> bool:
        """Whether a cluster can continue with it. Damage may have hit that namespace."""
        return not self.why and (self.is_of_kubernetes or bool(self.gaps and self.kinds))
