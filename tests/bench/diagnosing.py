"""Times judge for many broken workers: reading the spool, judging, planning and writing the reports.

Prints the processor seconds in total and for the reports.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/diagnosing.py WORKERS
"""

from __future__ import annotations

import sys
import tempfile
import time
from pathlib import Path

from builders.situations import crowd

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnose_and_plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

if __name__ == "__main__":
    nodes = crowd(int(sys.argv[1])).nodes
    groups = {name: [n.name for n in nodes if name in n.groups] for name in ("masters", "workers")}
    with tempfile.TemporaryDirectory() as folder:
        spool = RunStore(Path(folder))
        for node in nodes:
            spool.put_node(node)
        start = time.process_time()
        diagnosis, cluster = diagnose_and_plan(spool, groups, {}, check_mode=False)
        diagnosed = time.process_time()
        as_text(diagnosis, cluster, show="diagnosis")
        report.save(Path(folder), diagnosis, cluster, would=0, done=(), run_id="run1")
        shown = page_of(diagnosis, cluster, run_id="run1")
        report.put(Path(folder), "report.html", as_html(shown))
        report.put(Path(folder), "report.md", as_markdown(shown))
        end = time.process_time()
        print(f"{end - start:.3f} {end - diagnosed:.3f}")
