"""Tells this cluster's etcd members by their addresses: a node may also run the etcd of another application."""

from __future__ import annotations

from collections.abc import Iterable
from urllib.parse import urlsplit

from ..text.flags import initial_members
from .etcd import EtcdFacts

__all__ = ["addresses", "remote"]


def addresses(facts: EtcdFacts) -> set[str]:
    """Return HOST:PORT of the member, and of all other members that it knows."""
    listed = (url for member in facts.known_members for url in (*member.peer_urls, *member.client_urls))
    initial = (url for __, url in initial_members(facts.initial_cluster))
    return remote((*facts.peer_urls, *facts.client_urls, *listed, *initial))


def remote(urls: Iterable[str]) -> set[str]:
    """Return HOST:PORT of the URLs, without loopback and wildcard addresses."""
    places = (urlsplit(url.replace("[", "").replace("]", "")).netloc for url in urls)
    return {place for place in places if place and not place.startswith(("localhost:", "127.", "::1:", "0.0.0.0:"))}
