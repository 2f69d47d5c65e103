"""Restores and edits static pod manifests and the files that they name, and removes copies that shadow them."""
