"""Tells whether kube-apiserver can parse a value. One value that it cannot parse fails every list of that resource."""

from __future__ import annotations

import json
import re
from functools import cache
from pathlib import Path
from typing import Any

from .wire import Malformed, Span, fields, parse_message, part

__all__ = ["PROTOBUF", "document_of", "parses", "type_of"]

PROTOBUF = b"k8s\0"
_CBOR = b"\xd9\xd9\xf7"
_ANY_KIND = {1: "meta.v1.ObjectMeta"}
_WITH_JSON = ("meta.v1.FieldsV1", "pkg.runtime.RawExtension")
_QUANTITY = re.compile(rb"[-+.0-9a-zA-Z]*")


def parses(value: bytes) -> bool:
    """Return False if this decrypted value is certainly no object. CBOR and very deep JSON are not judged."""
    try:
        if not value.startswith(PROTOBUF):
            return value.startswith(_CBOR) or isinstance(document_of(value), dict)
        envelope = parse_message(value, (len(PROTOBUF), len(value)))
        _walk(value, part(envelope, 2), _messages().get(type_of(value), _ANY_KIND))
    except ValueError:
        return False
    except RecursionError:
        return True
    return 2 in envelope


def document_of(value: bytes) -> Any:
    """Parse JSON as Go does, which accepts invalid UTF-8 in a string. Raises ValueError."""
    return json.loads(value.decode(errors="replace"))


def type_of(value: bytes) -> str:
    """Return the version and the kind of a protobuf value, such as "apps/v1 Deployment". Raises Malformed."""
    names = parse_message(value, part(parse_message(value, (len(PROTOBUF), len(value))), 1))
    return " ".join(value[slice(*part(names, each))].decode(errors="replace") for each in (1, 2))


@cache
def _messages() -> dict[str, dict[int, str]]:
    """Return for each message the fields that are messages, too. tests/capture_messages.py writes the file.

    Kubernetes never reuses a field number of a stable kind, so one table serves all releases.
    """
    table = json.loads(Path(__file__).with_name("messages.json").read_text(encoding="utf-8"))
    return {name: {int(number): inner for number, inner in own.items()} for name, own in table.items()}


def _walk(data: bytes, span: Span, nested: dict[int, str]) -> None:
    """Check a message and its nested messages. Raises ValueError if one is malformed."""
    for number, value, __ in fields(data, span):
        if (name := nested.get(number)) is None:
            continue
        if not isinstance(value, tuple):
            raise Malformed
        if name in _WITH_JSON:
            text = data[slice(*part(parse_message(data, value), 1))]
            if text.startswith(b"{"):
                document_of(text)
        elif name == "api.resource.Quantity":
            if not _QUANTITY.fullmatch(data, *part(parse_message(data, value), 1)):
                raise Malformed
        else:
            _walk(data, value, _messages().get(name, {}))
