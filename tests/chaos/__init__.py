"""Random faults, and a random event while they are repaired: docs/testing.md."""
