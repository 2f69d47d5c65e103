"""Holds every report.json that an input test leaves to the schema."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from builders.report_schema import checked_report


@pytest.fixture(autouse=True)
def _reports_match_their_schema(tmp_path: Path) -> Iterator[None]:
    yield
    for path in tmp_path.rglob("*report.json"):
        if path.is_file() and b'"judged_at"' in path.read_bytes():  # some tests put a file of the site there
            checked_report(path)
