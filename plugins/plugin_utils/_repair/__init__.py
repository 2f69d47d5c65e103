"""Stage 3: plan the repairs of findings (*_plan.py), and apply them (*_apply.py, *.sh)."""
