"""Repairs of the volumes that are stuck in their attach or mount. None of them touches what is on a volume."""
