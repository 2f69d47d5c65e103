"""A container crashes again during the inspection, and the kubelet deletes the earlier log within seconds."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from builders.probe_functions import probe_section, tool
from builders.processes import STATIC_UID

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd import etcd
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_log import log_words
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import last_log_lines

WRITTEN = 1700000000


@pytest.fixture(params=["tail", "stat"])
def before(request: pytest.FixtureRequest) -> str:
    """The program that comes too late."""
    return str(request.param)


def _inspected(shell: list[str], root: Path, component: str, before: str, script: str) -> Section:
    logs = root / f"var/log/pods/kube-system_{component}-m1_{STATIC_UID}/{component}"
    logs.mkdir(parents=True)
    (logs / "0.log").write_text("2023-11-14T22:13:20.5Z stderr F panic: it crashed\n")
    restart = f"mv {logs}/0.log {logs}/1.log 2>/dev/null && touch -d @{WRITTEN} {logs}/1.log"
    late = tool(root / "bin", before, f'{restart}\nexec {shutil.which(before)} "$@"')
    # BusyBox prefers its own programs to those in PATH.
    prelude = f'{before}() {{ {late}/{before} "$@"; }}; kr_limit() {{ shift; "$@"; }}'
    section = probe_section(shell, f"{prelude}; {script}", root=root)
    assert not (logs / "0.log").exists()
    return section


def test_the_reason_of_etcd_is_not_lost(shell: list[str], tmp_path: Path, before: str) -> None:
    section = _inspected(shell, tmp_path, "etcd", before, "ETCD_UNIT=; kr_etcd_logs")
    assert (log_words(section.outputs["log_0"]), etcd._log_time(section, 0)) == (("panic: it crashed",), WRITTEN)


def test_nor_that_of_another_component(shell: list[str], tmp_path: Path, before: str) -> None:
    section = _inspected(shell, tmp_path, "kube-apiserver", before, "kr_log_tail kube-apiserver")
    log = last_log_lines(section, "kube-apiserver")
    assert ([line.text for line in log.lines], log.written) == (["panic: it crashed"], WRITTEN)
