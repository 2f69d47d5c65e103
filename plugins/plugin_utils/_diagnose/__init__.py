"""Stage 2: what the facts mean, and the checks that turn them into findings. Pure."""
