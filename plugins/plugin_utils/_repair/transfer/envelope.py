"""Decrypt the CMS envelope (RFC 5652) that seal.sh makes with RSA-OAEP and AES-CBC.

cryptography only opens envelopes with the padding of PKCS#1 v1.5, which OpenSSL refuses to make on a FIPS node.
"""

from __future__ import annotations

from contextlib import suppress

from ..._diagnose.encryption.aes_cbc import decrypt_cbc

with suppress(ImportError):  # ansible-core depends on cryptography; only ansible-test imports this file without it
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric.padding import MGF1, OAEP
    from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey

__all__ = ["open_envelope"]


def open_envelope(der: bytes, key: RSAPrivateKey) -> bytes:
    """Return the content of the envelope. Raise ValueError if the envelope is incomplete or for another key."""
    (content_info,) = _elements(der)
    _type, content = _elements(content_info)
    (envelope,) = _elements(content)
    _version, recipients, encrypted = _elements(envelope)
    (recipient,) = _elements(recipients)
    _version, _certificate, _algorithm, wrapped_key = _elements(recipient)
    _type, cipher, ciphertext = _elements(encrypted)
    _algorithm, vector = _elements(cipher)

    secret = key.decrypt(wrapped_key, OAEP(MGF1(hashes.SHA256()), hashes.SHA256(), None))
    return decrypt_cbc(secret, vector + ciphertext)


def _elements(der: bytes) -> list[bytes]:
    """Return the contents of consecutive DER elements, without their tags and lengths."""
    found = []
    while der:
        _tag, length = der[:2]
        start = 2
        if length > 0x7F:
            start += length & 0x7F
            length = int.from_bytes(der[2:start], "big")
        if start + length > len(der):
            raise ValueError("the envelope is cut off")
        found.append(der[start : start + length])
        der = der[start + length :]
    return found
