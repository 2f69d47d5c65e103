"""The layers of an image on one node, as layers.sh prints them, and the damage that a comparison has shown."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass

__all__ = ["DamagedFiles", "ImageDamage", "Layer", "StoredImage", "parse_image", "parse_sums"]

_LAYER = re.compile(r"layer (\d+) (-|/\S+) (-|/\S+)")
_SUM = re.compile(r"(\d+) (\d+) \./(.+)")


@dataclass(frozen=True)
class Layer:
    """One layer of an image on one node."""

    # The oldest is 1.
    number: int
    # Where the layer is unpacked, and the archive that it was unpacked from; each empty if not known.
    directory: str
    blob: str
    # The files that differ from the blob; None if the two were not compared.
    unlike: tuple[str, ...] | None = None


@dataclass(frozen=True)
class StoredImage:
    """An image in the runtime of one node."""

    # Empty if the node lacks the image.
    id: str = ""
    layers: tuple[Layer, ...] = ()
    # All blobs that the runtime has a record of, and those of them that do not have their digest.
    blobs: tuple[str, ...] = ()
    damaged_blobs: tuple[str, ...] = ()


@dataclass(frozen=True)
class DamagedFiles:
    """Damaged files in one directory of the runtime, and where whole ones are."""

    directory: str
    files: tuple[str, ...]
    # The host with the whole files; empty for this node. With no source, nobody has them.
    host: str = ""
    # This node's blob of the layer, or the directory of the other host.
    source: str = ""
    # The files are blobs, and not files of an unpacked layer.
    are_blobs: bool = False


@dataclass(frozen=True)
class ImageDamage:
    """The result of comparing one image of a node with its blobs, or with other nodes."""

    parts: tuple[DamagedFiles, ...] = ()
    # Why not every layer was compared; empty if all were.
    unread: str = ""
    is_there: bool = True
    # The number of steps with which the run had changed the node's images before the comparison.
    after_steps: int = 0


def parse_image(image_id: str, lines: Iterable[str]) -> StoredImage:
    """Parse the output of `places` or `compare`."""
    rows = [line.split(" ", 2) for line in lines]
    compared: dict[str, list[str]] = {row[1]: [] for row in rows if row[0] == "compared" and len(row) == 2}
    for row in rows:
        if row[0] == "differs" and len(row) == 3 and row[1] in compared:
            compared[row[1]].append(row[2])
    found = filter(None, (_LAYER.fullmatch(" ".join(row)) for row in rows))
    layers = tuple(
        Layer(int(m[1]), m[2].lstrip("-"), m[3].lstrip("-"), tuple(compared[m[1]]) if m[1] in compared else None)
        for m in found
    )
    records = (row[2].removeprefix("- ") for row in rows if row[0] == "record" and len(row) == 3)
    damaged = (row[1] for row in rows if row[0] == "damaged" and len(row) == 2)
    blobs = (*records, *(layer.blob for layer in layers if layer.blob))
    return StoredImage(image_id, layers, blobs, tuple(dict.fromkeys(damaged)))


def parse_sums(lines: Iterable[str]) -> dict[int, dict[str, tuple[int, str]]]:
    """Map the number of each layer that was read to its end to the size and checksum of each of its files."""
    layers: dict[int, dict[str, tuple[int, str]]] = {}
    number, files = 0, dict[str, tuple[int, str]]()
    for line in lines:
        if found := _SUM.fullmatch(line):
            files[found[3]] = (int(found[2]), found[1])
        elif found := re.fullmatch(r"layer (\d+)", line):
            number, files = int(found[1]), {}
        elif line == "whole":
            layers[number] = files
    return layers
