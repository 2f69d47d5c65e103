"""Prebuilt programs from conda-forge, pinned by file name and SHA-256."""

from __future__ import annotations

import asyncio
from pathlib import Path

from rattler import Channel, Client
from rattler.package_streaming import download_and_extract

from kr_lab.host import LabError

__all__ = ["unpack"]


def unpack(name: str, sha256: str, place: Path) -> None:
    """Download a package, extract it into a new directory, and verify its hash."""
    url = f"{Channel('conda-forge').base_url}linux-64/{name}"
    try:
        got, _ = asyncio.run(download_and_extract(Client(), url, place))
    except Exception as error:  # rattler's errors have no common base
        raise LabError(f"{name} could not be fetched from conda-forge: {error}") from None
    if got.hex() != sha256:
        raise LabError(f"{name} from conda-forge has the SHA-256 {got.hex()}, but its recipe pins {sha256}")
