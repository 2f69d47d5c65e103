# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collects the logs and facts of the nodes on the controller, without secrets, for a post-mortem."""

from __future__ import annotations

import base64
import gzip
import os
import shutil
import tarfile
import zlib
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.utils.display import Display

from ..plugin_utils._actions.inspection import in_parallel
from ..plugin_utils._actions.offline import facts_to_save
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._backup.unwinding import unwinding
from ..plugin_utils._report.private_file import private_file
from ..plugin_utils._report.terminal import plain
from ..plugin_utils._run.evidence_archive import archive_path
from ..plugin_utils._run.options import check_options

_BYTES = 1024 * 1024  # of one log
_LIMIT = 180  # seconds for one node


class ActionModule(StepBase):
    """See plugins/modules/evidence.py."""

    KIND = "evidence"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Collect this node's logs or, with `pack`, archive all collected logs with the facts."""
        check_options("evidence", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        directory = Path(str(self._task.args["directory"])).expanduser()
        folder = self.store.directory / f"evidence-{self.store.run_id}"  # it ends with the run, however that ends
        try:
            if not self._task.args.get("pack"):
                return self._collected(folder, self.host)
            try:
                self._collect_all(folder, [str(host) for host in self._task.args.get("hosts") or ()])
                self._add_facts(folder)
                return _packed(folder, archive_path(directory, self.store.run_id))
            finally:  # also on a full disk, where the report needs the room
                shutil.rmtree(folder, ignore_errors=True)
        except OSError as error:  # no reason not to repair the cluster
            why = f"the evidence could not be written: {error}"
            Display().warning(why)
            return {"changed": False, "path": "", "msg": why, "not_written": why}

    def _add_facts(self, folder: Path) -> None:
        """Write all that a diagnosis needs below `folder`, unless no node responds."""
        if not any(node.reachable for node in self.cluster_known().hosts):
            return
        if self._task.delegate_to:
            self.forget_own_connection()
        scope = replace(self.scope("diagnosis"), inside=self.variables.get("ansible_play_hosts_all") or ())
        try:
            files = facts_to_save(self, self.store, scope)
        finally:
            self.leave()
        for name, text in files.items():
            _put(folder, name, text.encode())

    def _collect_all(self, folder: Path, hosts: list[str]) -> None:
        """Write the logs of these hosts below `folder`."""
        parent = os.getpid()

        def collect(host: str) -> None:
            if os.getpid() != parent:
                self.after_fork()
            self._collected(folder, host)

        in_parallel(hosts, collect)

    def _collected(self, folder: Path, host: str) -> dict[str, Any]:
        """Write the host's logs below `folder`, and return the task's result."""
        node = self.store.node(host)
        if node is None or not node.reachable:
            return {
                "changed": False,
                "msg": f"no evidence from this node: {node.why if node else 'it was not inspected'}",
            }
        known = node.host.units if node.host else ()
        units = ["kubelet", *(unit.name for unit in known if unit.load != "not-found")]
        try:
            answer = self.pipe("evidence.sh", {"bytes": _BYTES, "units": list(dict.fromkeys(units))}, _LIMIT, host)
        except (AnsibleConnectionFailure, AnsibleError) as error:
            return {"changed": False, "msg": f"no evidence from this node: {error}"}
        if not answer.values:
            return {"changed": False, "msg": f"no evidence from this node: {answer.why}"}
        for name, text in answer.values.items():
            _put(folder, f"{host}/{plain(name).replace('/', '-')}.log", _unpacked(text))
        return {"changed": False, "msg": f"collected {len(answer.values)} logs"}


def _unpacked(text: str) -> bytes:
    """Return a log as a node has sent it. One that was cut off must not keep the run from repairing."""
    try:
        return gzip.decompress(base64.b64decode(text))
    except (ValueError, EOFError, gzip.BadGzipFile, zlib.error) as error:
        return f"this log did not arrive whole: {error}\n".encode()


def _put(folder: Path, name: str, content: bytes) -> None:
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    with private_file(folder / name) as file:
        file.write(content)


def _packed(folder: Path, archive: Path) -> dict[str, Any]:
    """Write the files in `folder` into the archive, and return the task's result."""
    if not folder.exists():
        return {"changed": False, "path": "", "msg": "no evidence was collected, because no node responds"}
    files = sorted(path for path in folder.rglob("*") if path.is_file())
    rows = [f"{path.stat().st_size:>10}  {path.relative_to(folder)}" for path in files]
    _put(folder, "INDEX", "\n".join(["     bytes  file", *rows, ""]).encode())
    with unwinding(), private_file(archive) as file, tarfile.open(archive, "w:gz", file) as packed:
        for path in sorted(folder.iterdir()):
            packed.add(path, arcname=f"{folder.name}/{path.name}")
    size = archive.stat().st_size / 1024 / 1024
    msg = f"saved the logs and facts of the nodes, for finding the cause later: {archive}"
    return {"changed": True, "path": str(archive), "msg": f"{msg} ({len(files)} files, {size:.1f} MiB)"}
