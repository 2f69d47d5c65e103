"""Where a cluster's settings are written down, and how a run reads them."""
