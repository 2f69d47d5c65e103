"""Make the health tests: test requests from running pods, and canary pods."""
