"""Replayed nodes do not age."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest
from builders.captured import captured
from builders.replayed import replayed
from builders.wire import observe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS


@pytest.mark.parametrize("situation", ["healthy", "power-loss"])
def test_certificates_have_as_much_time_left_as_when_they_were_captured(tmp_path: Path, situation: str) -> None:
    replayed(tmp_path, "echo @done", situation)
    then, now = captured("current", situation), datetime.now(timezone.utc)
    node = observe("m1", ("masters",), (tmp_path / "nodes/m1.txt").read_text(), LAYERS, now, now)
    for name in ("ca", "apiserver", "admin.conf"):
        moved = node.pki.cert(name).not_after - then.node("m1").pki.cert(name).not_after
        assert abs(moved - (now - then.now)) < timedelta(days=1)
