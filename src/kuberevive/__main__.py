"""python -m kuberevive."""

import sys

from kuberevive.main import main

sys.exit(main())
