"""Keeps what the API server of a lab answers to the probe, page by page, and what its nodes say at that moment, as
tests/fixtures/lists/<situation>.json.gz. The lab has the nodes m1 and w1, and has been running for five minutes.

    PYTHONPATH=collections:tests:lab .venv/bin/python tests/capture_lists.py LAB SITUATION

healthy: as it is. broken: after the faults that tests/unit/plugins/sh/test_cut_lists.py names.
"""

from __future__ import annotations

import gzip
import http.client
import json
import sys
import tempfile
from datetime import datetime, timezone
from pathlib import Path
from urllib.parse import urlencode

from builders.listing import Reply, Request, listing

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.probe_script import LIMITS, assemble
from kr_lab.ballast_objects import admin_credential
from kr_lab.node import node_sh
from kr_lab.state import load


def main(name: str, situation: str) -> None:
    """The pages are small, so that a small cluster has several."""
    lab = load(name)
    pages: dict[str, tuple[int, str]] = {}

    def forward(request: Request) -> Reply:
        limit = 1 if "node" in request.path else 40
        connection = http.client.HTTPSConnection(lab.nodes[0].ip, 6443, context=admin_credential(lab), timeout=30)
        url = f"{request.path}?{urlencode({**request.query, 'limit': limit})}"
        connection.request("GET", url, headers={"Accept": request.accept})
        response = connection.getresponse()
        body = response.read()
        pages[f"{request.path} {request.query.get('continue', '')}"] = (response.status, body.decode())
        return Reply(response.status, body)

    began = datetime.now(timezone.utc)
    nodes = {node.name: node_sh(lab, node, "sh -s", stdin=assemble(LIMITS)) for node in lab.nodes}
    with tempfile.TemporaryDirectory() as folder, listing(Path(folder), forward) as lister:
        lister.section(["sh"], "kr_section_rbac; kr_heartbeats")
    kept = {"began": began.isoformat(), "at": datetime.now(timezone.utc).isoformat(), "nodes": nodes, "pages": pages}
    path = Path(__file__).parent / "fixtures" / "lists" / f"{situation}.json.gz"
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(gzip.compress(json.dumps(kept).encode(), mtime=0))
    print(f"{path}: {len(pages)} pages")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        raise SystemExit(__doc__)
    main(*sys.argv[1:])
