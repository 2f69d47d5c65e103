"""Turn an evidence archive into a test: python tests/capture_evidence.py ARCHIVE NAME.

Keeps the facts without the logs as tests/fixtures/evidence/NAME.tar.gz, and today's findings as NAME.txt.
"""

from __future__ import annotations

import sys
from pathlib import Path

from builders.evidence import FIXTURES, findings_in, keep_facts


def main(archive: str, name: str) -> None:
    """Write both files."""
    kept = FIXTURES / f"{name}.tar.gz"
    keep_facts(Path(archive), kept)
    expected = Path(FIXTURES, f"{name}.txt")
    expected.write_text(findings_in(kept), encoding="utf-8")
    print(f"Correct {expected}: it has what is found today.")


if __name__ == "__main__":
    main(*sys.argv[1:])
