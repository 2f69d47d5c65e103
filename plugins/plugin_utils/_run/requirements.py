"""Read the workloads and URLs that must work, as people type them. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from contextlib import suppress
from urllib.parse import urlsplit

from .._diagnose.applications.required import workload_name

__all__ = ["read_urls", "read_workloads"]

_WORKLOADS = "a list of names such as deployment/shop/web or shop/web"
_URLS = "a list of URLs such as https://shop.example.com/health"
_BEFORE_URL = r"[,;|](?=[\"']?\w+://)"


def read_workloads(value: object) -> list[str]:
    """Return the names in their usual spelling. Raise ValueError with the form that the value must have."""
    try:
        return [workload_name(name) for name in _items(value, r"[\s,;]+")]
    except ValueError as error:
        raise ValueError(f"{_WORKLOADS} ({error})") from None


def read_urls(value: object) -> list[str]:
    """Return the URLs. Raise ValueError with the form that the value must have, but without a URL's secrets."""
    try:
        urls = _items(value, rf"(?:\s*[,;|])?\s+|{_BEFORE_URL}")
    except ValueError as error:
        raise ValueError(f"{_URLS} ({error})") from None
    for number, url in enumerate(urls, 1):
        if why := _why_no_url(url):
            raise ValueError(f"{_URLS} (entry {number} {why})")
    return urls


def _why_no_url(url: str) -> str:
    try:
        parts = urlsplit(url)
        is_whole = parts.hostname and parts.port != 0
    except ValueError:
        return "has no valid host and port"
    if parts.scheme not in ("http", "https"):
        return "does not begin with http:// or https://"
    if re.search(_BEFORE_URL, url):
        return "has two URLs: give each its own entry, or percent-encode the second if it is a part of the first"
    if "@" in parts.netloc:
        return "has a login, which reports would show: name a URL that needs none"
    if not (url.isascii() and url.isprintable()) or " " in url:
        return "has a blank or another character that needs percent-encoding"
    return "" if is_whole else "has no valid host and port"


def _items(value: object, between: str) -> list[str]:
    """Return the entries of a list, of its JSON, or of text with these separators."""
    if isinstance(value, str):
        with suppress(ValueError):
            value = json.loads(value)
    if isinstance(value, str):
        text = value.strip()
        value = re.split(between, text[1:-1] if text.startswith("[") and text.endswith("]") else text)
    if not isinstance(value, list | tuple) or any(isinstance(entry, Mapping | list) for entry in value):
        raise ValueError("each entry is one piece of text")
    return [item for entry in value if entry is not None and (item := str(entry).strip(" \t\r\n,;\"'"))]
