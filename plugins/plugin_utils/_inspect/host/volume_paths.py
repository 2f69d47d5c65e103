"""The volumes of some nodes' pods with their paths, as volume_paths.sh lists them."""

from __future__ import annotations

from collections.abc import Iterable
from urllib.parse import parse_qs

from ..etcd.placed import Placed, StoredClaim, StoredPod, StoredVolume
from ..lists import Listed, read_lists, why_unread

__all__ = ["parse"]


def parse(lines: Iterable[str], node_count: int) -> Placed:
    """Parse the list of PersistentVolumes, and a list of pods for each node."""
    listed = (line for line in lines if line.startswith(("row ", "@", "curl: ")))
    volumes, *pod_lists = read_lists("\n".join(listed), 1 + node_count)
    if why := why_unread((volumes, *pod_lists)):
        return Placed(why)
    found = Placed()
    for row in _rows(volumes):
        if "path" in row:
            found.volumes[row["name"][0]] = StoredVolume(row["path"][0])
        if "space" in row and "claim" in row:
            found.claims[f"{row['space'][0]}/{row['claim'][0]}"] = StoredClaim("", row["name"][0])
    for row in (row for pods in pod_lists for row in _rows(pods)):
        space = row["space"][0]
        found.pods[row["uid"][0]] = StoredPod(
            f"{space}/{row['name'][0]}",
            claims=tuple(f"{space}/{claim}" for claim in row.get("claim", ())),
            inline=tuple(row.get("volume", ())),
            host_paths=tuple(row.get("path", ())),
        )
    return found


def _rows(listed: Listed) -> list[dict[str, list[str]]]:
    rows = (parse_qs(line.removeprefix("row ")) for line in listed.lines)
    return [row for row in rows if "name" in row]
