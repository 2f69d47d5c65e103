"""The lab scenarios: their faults and expectations (story), the operator's runs (runs), node queries (nodes)."""
