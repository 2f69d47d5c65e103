"""Reads the EncryptionConfiguration of each API server. The probe replaces every key with its fingerprint."""
