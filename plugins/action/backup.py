# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Makes, lists, verifies and opens the backups of a cluster."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ..plugin_utils._actions.reads.backup_read import open_backup, verify
from ..plugin_utils._actions.screen import say
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._backup import keys, store
from ..plugin_utils._backup.errors import BackupError, NoRecipient
from ..plugin_utils._backup.retention import is_same_cluster, outdated
from ..plugin_utils._diagnose.common.sizes import counted, human
from ..plugin_utils._diagnose.nodes.backup_lacks import lacks_of
from ..plugin_utils._diagnose.views.etcd_membership import quorum_members
from ..plugin_utils._inspect.backup import Proof, Receipt
from ..plugin_utils._procedures.backup.backup_make import Made, compare_members, make, note_on_nodes, source_of
from ..plugin_utils._procedures.backup.backup_place import kept_place
from ..plugin_utils._procedures.backup.backup_test_restore import file_problems, proof_of, stage_for
from ..plugin_utils._repair.registry import Refuse
from ..plugin_utils._repair.transfer.archived import stage, unpacked
from ..plugin_utils._repair.work import StepRefused
from ..plugin_utils._report import report
from ..plugin_utils._report.backups_text import listing, note_lines, proof_lines
from ..plugin_utils._report.terminal import plain
from ..plugin_utils._run.diagnosis import cluster_of, settings_of
from ..plugin_utils._run.groups import groups_of
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.task_results import WRONG_INPUT
from ..plugin_utils._run.variables import READERS
from ..plugin_utils.codec import to_plain
from ..plugin_utils.model import Cluster

__all__ = ["ActionModule"]


class ActionModule(StepBase):
    """See plugins/modules/backup.py."""

    KIND = "backup"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Do what the option `do` names, and turn each expected error into a one-sentence message."""
        check_options("backup", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        self.forget_own_connection()
        do = {"check": self._check, "make": self._make, "list": self._list, "verify": self._verify, "open": self._open}
        try:
            return {"changed": False, **do[str(self._task.args.get("do") or "make")]()}
        except (BackupError, AnsibleError, StepRefused, Refuse) as error:
            if not self._option("needed", "bool", True):
                Display().warning(plain(f"the backup is not used: {error}"))
                return {"changed": False}
            wanted = {"public_key": error.public, WRONG_INPUT: True} if isinstance(error, NoRecipient) else {}
            return {"changed": False, "failed": True, "msg": plain(str(error)), **wanted}
        finally:
            self.leave()

    def _option(self, name: str, kind: str = "text", default: object = "") -> Any:
        value = self._task.args.get(name)
        try:
            read = READERS[kind](default if value is None else value)
        except ValueError as error:
            raise BackupError(f"the option {name} must be {error}") from None
        return str(read) if kind == "text" else read

    def _recipients(self) -> list[Any]:
        return keys.recipients(keys.or_usual(self._task.args.get("recipients")))

    def _location(self) -> tuple[store.Store, str]:
        return store.located(self._option("location"), self._option("endpoint"))

    def _cluster(self) -> Cluster:
        inside = self.variables.get("ansible_play_hosts_all") or ()
        return cluster_of(
            self.store, groups_of(self.variables), settings_of(self._templar, self.variables), False, inside
        )

    def _check(self) -> dict[str, Any]:
        """Check the recipients and the location. This needs no inspection of a node."""
        self._recipients()
        place, name = self._location()
        if name:
            raise BackupError(f"kuberevive_backup must be a directory to make a backup in, but {name} is a file")
        if not self._task.check_mode:
            store.check_writable(place)
        return {}

    def _make(self) -> dict[str, Any]:
        """Make and store a backup, prune the outdated ones, and return the task's result."""
        self._check()
        cluster, place = self._cluster() if self._task.check_mode else compare_members(self), self._location()[0]
        days, weeks = self._option("keep_days", "count", 7), self._option("keep_weeks", "count", 4)
        source = source_of(cluster)
        if self._task.check_mode:
            return {
                "changed": True,
                "msg": f"A backup would be made in {place.location}, with a snapshot from {source.name}.",
            }
        _tell([f"Making a backup, with a snapshot from {source.name}."])
        if not any(keys.items(self._task.args.get("recipients"))):
            _tell([f"It is encrypted for the public key in {keys.PUBLIC_FILE.absolute()}."])
        made = make(self, cluster, place, self._recipients(), self._option("images", "bool"))
        receipt, path = made.receipt, f"{place.location}/{made.receipt.name}"
        stored = store.receipts(place)
        self._write_report(made, [each for each in stored if is_same_cluster(each, receipt)], path)
        if receipt.is_proven:
            note_on_nodes(self, cluster, receipt, place.location)
        proof = receipt.proof or Proof()
        _tell([*proof_lines(proof), *store.prune(place, outdated(stored, receipt, days, weeks))])
        result = {"changed": True, "path": path, "backup": to_plain(receipt), "trial_seconds": made.trial_seconds}
        if proof.problems:
            return {
                **result,
                "failed": True,
                "msg": plain(f"{path} is stored, but not proven: {'; '.join(proof.problems)}"),
            }
        return {**result, "msg": plain(f"Stored {path} ({human(receipt.size)}, {counted(receipt.hosts, 'host')}).")}

    def _write_report(self, made: Made, own: list[Receipt], path: str) -> None:
        proven = max((each.made for each in own if each.is_proven), default=None)
        last = {"made": proven, "location": path.rpartition("/")[0]} if proven else None
        data = {
            "schema": 1,
            "backup": made.receipt,
            "path": path,
            "last_backup": last,
            "trial_seconds": made.trial_seconds,
        }
        text = json.dumps(to_plain(data), indent=2, sort_keys=True)
        try:
            if directory := self._option("report_dir"):
                report.put(Path(directory).expanduser(), "backup.json", text + "\n")
        except OSError as error:  # the backup is there all the same
            Display().warning(f"backup.json could not be written: {error}")

    def _list(self) -> dict[str, Any]:
        place, name = self._location()
        found = [each for each in store.receipts(place) if name in ("", each.name)]
        for line in listing(found, place.location, datetime.now(timezone.utc)):
            Display().display(plain(line))
        return {"backups": to_plain(found)}

    def _open(self) -> dict[str, Any]:
        """Choose the archive and verify all of it, once per run, so that a truncated archive changes no node."""
        if self.store.note("backup-tried"):
            return {}
        self.store.put_note("backup-tried", True)
        backup = open_backup(self._cluster(), *map(self._option, ("location", "endpoint", "key")))
        verify(self, backup)
        self.store.put_backup(backup)
        return {"path": f"{backup.location}/{backup.name}"}

    def _verify(self) -> dict[str, Any]:
        """Check a stored backup, and repeat its test restore if possible. Raises BackupError if it is not proven."""
        result, cluster = self._open(), self._cluster()
        members = () if self._task.check_mode else quorum_members(cluster)
        hosts = next((stage_for(cluster, node) for node in members if not node.outside), None)
        needed = (hosts.member, hosts.master) if hosts and hosts.master else ()
        # The place comes first: its processes would inherit the archive's pipe, which would then never end.
        with kept_place(self, needed) as place, unpacked(self) as unpacker:
            index = unpacker.index
            contents = unpacker.files(machine.name for machine in index.machines)
            if hosts is None or not hosts.master:
                problems = (*index.proof.problems, *file_problems(index.machines, contents))
                if not problems and not index.proof.kinds:
                    problems = ("no API server was ever started from it",)
                lines = ["The test restore was not repeated: it needs a working etcd and API server, and no --check."]
            else:
                stage(self, unpacker, index.snapshot, f"{place}/snapshot.db", hosts.master)
                proof = proof_of(self, hosts, f"{place}/snapshot.db", index.machines, contents, index.prefix)
                problems = tuple(filter(None, (index.proof.disagreement, *proof.problems)))
                lines = proof_lines(replace(proof, problems=problems, limits=()))
        limits = dict.fromkeys((*index.proof.limits, *lacks_of(index.machines)))
        _tell([*lines, *note_lines([limit for limit in limits if limit not in problems])])
        if problems:
            raise BackupError(f"the backup is not proven: {'; '.join(dict.fromkeys(problems))}")
        return {**result, "tried": bool(needed)}


def _tell(sentences: list[str]) -> None:
    """Print the sentences to the terminal."""
    for sentence in sentences:
        say(plain(sentence))
