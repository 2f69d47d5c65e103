"""Random faults, and a random event while they are repaired: docs/development/testing.md."""
