"""Turn an evidence archive into a test: python tests/capture_evidence.py ARCHIVE NAME.

Keeps the facts without the logs as tests/fixtures/evidence/NAME.tar.gz, and today's findings as NAME.txt.
"""

from __future__ import annotations

import sys
import tarfile
from pathlib import Path

from builders.evidence import FIXTURES, findings_in


def main(archive: str, name: str) -> None:
    """Write both files."""
    kept = FIXTURES / f"{name}.tar.gz"
    with tarfile.open(archive) as given, tarfile.open(kept, "w:gz") as facts:
        for member in given:
            if member.isreg() and member.name.endswith(".json"):
                bare = tarfile.TarInfo(member.name)  # without the name of its owner
                bare.size = member.size
                facts.addfile(bare, given.extractfile(member))
    expected = Path(FIXTURES, f"{name}.txt")
    expected.write_text(findings_in(kept), encoding="utf-8")
    print(f"Correct {expected}: it has what is found today.")


if __name__ == "__main__":
    main(*sys.argv[1:])
