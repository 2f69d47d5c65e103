"""What is written by a program is as fresh as the code that it follows from."""

from __future__ import annotations

import generated


def test_each_generated_file_is_fresh() -> None:
    files = generated.files()
    assert len(files) > 100
    stale = [path for path, text in files.items() if not path.exists() or path.read_text(encoding="utf-8") != text]
    assert stale == [], "run `make generated`"
