"""The one kind of error that backups have."""

from __future__ import annotations

__all__ = ["BackupError"]


class BackupError(Exception):
    """One sentence for the operator: what is wrong, where, and what to do. It never contains a secret."""
