"""Separates the values that kube-apiserver can read from garbage. The pages of a database have no checksums."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from .cipher import ENCRYPTED, Keys, NoKey
from .objects import kind_of
from .replay import Item
from .stream import Value
from .syntax import parses

__all__ = ["Sieve"]

_LANDMARKS = (b"/namespaces/kube-system", b"/namespaces/default", b"/ranges/serviceips")
_PAGE = 4096
# Bytes at the beginning of an encrypted value by which its key is found.
_HEAD = 96
# These ciphers notice every change of a value.
_AUTHENTICATED = tuple(ENCRYPTED + name for name in (b"aesgcm:", b"secretbox:", b"kms:v2:"))


class Sieve:
    """Remembers the sound values, so that a further pass only parses the others."""

    def __init__(self, keys: Keys) -> None:
        self._keys = keys
        self._sound: set[Value] = set()
        # The keys of the damaged values of the last pass.
        self.garbage: set[bytes] = set()
        # The keys of the values that would also parse if one of their pages were wrong.
        self.spanning: set[bytes] = set()

    def sift(self, items: Mapping[bytes, Item], values: Iterable[tuple[bytes, bytes]]) -> Iterator[tuple[bytes, bytes]]:
        """Yield the objects of Kubernetes, decrypted where a key is known, and note the damaged ones in garbage."""
        # Other programs may store anything beside the --etcd-prefix of Kubernetes.
        found = {key.removesuffix(each) + b"/" for key in items for each in _LANDMARKS if key.endswith(each)}
        prefixes = (b"/registry/", *(found - {b"/"}))
        closed: dict[bytes, bool] = {}
        self.garbage, self.spanning, has_decrypted = set(), set(), False
        for key, data in values:
            value, is_ours = items[key].value, key.startswith(prefixes) and kind_of(key)
            if value is None or not (is_ours or data.startswith((b"k8s", b'{"apiVersion"', b'{"kind"'))):
                continue
            try:
                plain = self._keys.open(key, data).plain
            except NoKey:
                is_split = -value.at % _PAGE < _HEAD and not items[key].is_logged
                closed[key] = is_split and not data.startswith(ENCRYPTED + b"kms:")
                yield key, data
                continue
            except ValueError:
                plain = b""
            if value in self._sound or parses(plain):
                self._sound.add(value)
                if value.size >= -value.at % _PAGE + _PAGE and not data.startswith(_AUTHENTICATED):
                    self.spanning.add(key)
                has_decrypted = has_decrypted or data.startswith(ENCRYPTED)
                yield key, plain
            elif is_ours:
                self.garbage.add(key)
        # No key is missing if the only values that stay closed have the border of a page in their first bytes.
        if has_decrypted and all(closed.values()):
            self.garbage |= set(closed)
