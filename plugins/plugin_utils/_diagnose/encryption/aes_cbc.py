"""AES-CBC with PKCS#7 padding, as Kubernetes and OpenSSL write it."""

from __future__ import annotations

import os
from contextlib import suppress

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
    from cryptography.hazmat.primitives.padding import PKCS7

__all__ = ["decrypt_cbc", "encrypt_cbc"]


def decrypt_cbc(key: bytes, data: bytes) -> bytes:
    """Decrypt data that begins with its IV. Raise ValueError if the data is cut off, or its padding is wrong."""
    decryptor, unpadder = Cipher(algorithms.AES(key), modes.CBC(data[:16])).decryptor(), PKCS7(128).unpadder()
    return unpadder.update(decryptor.update(data[16:]) + decryptor.finalize()) + unpadder.finalize()


def encrypt_cbc(key: bytes, plain: bytes) -> bytes:
    """Return a random IV, followed by the ciphertext."""
    vector, padder = os.urandom(16), PKCS7(128).padder()
    padded = padder.update(plain) + padder.finalize()
    return vector + Cipher(algorithms.AES(key), modes.CBC(vector)).encryptor().update(padded)
