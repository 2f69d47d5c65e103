# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determines which key decrypts which record in etcd, by trying the keys of all masters."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._actions.reads.encryption_read import prove
from ..plugin_utils._actions.reads.read import Known
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._diagnose.encryption.undecrypted import needs_proof
from ..plugin_utils._inspect.encryption.encryption import EncryptionProof
from ..plugin_utils._run.options import check_options

__all__ = ["ActionModule"]


class ActionModule(StepBase):
    """See plugins/modules/encryption_proof.py."""

    KIND = "encryption_proof"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Make the proof, and store it for judge. This changes nothing on a node and never fails the task."""
        check_options("encryption_proof", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        if self._task.delegate_to:  # the connection of the task does not lead to its own host
            self.forget_own_connection()
        known = Known(self.store, self.scope("nothing"))
        if not needs_proof(known.observed):
            return _unchanged("no API server has an encryption configuration")
        if self._fresh(known.observed.encryption):
            return _unchanged("the result of this run is still current")
        try:
            proof = prove(self, known, waits=boolean(self._task.args.get("wait") or False))
        finally:
            self.leave()
        self.store.put_fact("encryption", proof)
        counts = f"{proof.encrypted} encrypted records, {proof.closed_count} of them cannot be decrypted with any key"
        return _unchanged(proof.why or counts)

    def _fresh(self, proof: EncryptionProof | None) -> bool:
        """Return whether the proof can be reused: it succeeded, is within max_age, and no step has run since."""
        if proof is None or proof.why:
            return False
        age = (datetime.now(timezone.utc) - proof.at).total_seconds()
        changed = not self._task.check_mode and any(self.store.steps(since=proof.at))
        return 0 <= age <= float(self._task.args.get("max_age") or 0) and not changed


def _unchanged(text: str) -> dict[str, Any]:
    return {"changed": False, "msg": text}
