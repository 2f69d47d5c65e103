"""Examine each file of etcd that a restore may need, once in a run."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, partial

from ansible.errors import AnsibleError

from ..._diagnose.etcd.etcd_sources import to_examine
from ..._inspect.etcd.salvage import Salvage
from ..._repair.etcd.restore.salvage import files_on
from ..._repair.etcd.restore.salvage_keys import keys_of
from ..._salvage.salvage import examine
from ..._salvage.stream import ReadFailed, Unsalvageable
from .read import ClusterRead, Known, Reader

__all__: list[str] = []

_File = tuple[str, str]  # host and path


def _due(known: Known) -> Iterator[_File]:
    found = known.cluster.salvages
    wanted = to_examine(known.cluster, known.diagnosis.findings)
    return (file for file in wanted if file not in found or found[file].unexamined)


def _read(work: Reader, known: Known, files: Sequence[_File]) -> dict[_File, Salvage]:
    found, keys = dict(known.cluster.salvages), cache(partial(keys_of, work))
    for host, path in files:
        try:
            if work.streams(host):
                found[host, path] = examine(files_on(work, host, path), keys()).summary()
            else:
                found[host, path] = Salvage(unexamined="the connection is neither ssh nor paramiko")
        except (AnsibleError, ReadFailed) as error:  # the next evaluation tries again
            found.setdefault((host, path), Salvage(unexamined=str(error) or "the transfer failed"))
        except Unsalvageable as error:
            found[host, path] = Salvage(why=str(error))
    return found


ClusterRead("salvages", 50, "the content of the files that etcd can be restored from", _due, _read).register()
