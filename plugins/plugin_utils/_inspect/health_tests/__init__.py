"""Test requests that only read, sent from the network namespace of a pod."""
