"""An alias of src/kuberevive_run, for cron lines and launchers that have this directory on Python's path."""

from __future__ import annotations

import sys
from pathlib import Path

__path__ = [str(Path(__file__).resolve().parents[3] / "src" / "kuberevive_run")]

if __name__ == "__main__":
    from kuberevive_run.main import main

    sys.exit(main())
