"""Find the damaged files of an image on a node: by the node's own blobs, or else by other nodes. Only reads."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from posixpath import basename, dirname

from ansible.errors import AnsibleError

from ..._inspect.runtime.layers import DamagedFiles, ImageDamage, Layer, StoredImage, parse_image, parse_sums
from ..._transport.answer import Answer
from ..work import Work

__all__ = ["Comparison"]


@dataclass(frozen=True)
class Comparison:
    """Compares one image of `host`. Raises AnsibleError if that host does not answer."""

    work: Work
    host: str
    image: str
    peers: Sequence[str]
    # The arguments that select the runtime, which the peers have, too.
    store: Mapping[str, object]
    # Seconds for each script.
    limit: int

    def damage(self) -> ImageDamage:
        """Return what is damaged, and where whole copies are."""
        # The comparison of a large image may end early. The damage that it has found until then still counts.
        answer = self._run(self.host, do="compare", image=self.image)
        own = parse_image(answer.values.get("id", ""), answer.rest)
        if not own.id:
            if answer.unfinished:
                raise AnsibleError(answer.unfinished)
            return ImageDamage(is_there=False)
        parts = [DamagedFiles(layer.directory, layer.unlike, source=layer.blob) for layer in own.layers if layer.unlike]
        blobs = list(own.damaged_blobs)
        left = {layer.number: layer for layer in own.layers if layer.unlike is None and layer.directory}
        for peer in self.peers if blobs or left else ():
            with suppress(AnsibleError):  # another peer may answer
                theirs = self._stored(peer, "compare" if blobs else "places", own.id)
                whole = {basename(path): path for path in theirs.blobs if path not in theirs.damaged_blobs}
                for path in [path for path in blobs if basename(path) in whole]:
                    name = basename(path)
                    parts.append(DamagedFiles(dirname(path), (name,), peer, dirname(whole[name]), are_blobs=True))
                    blobs.remove(path)
                for layer, found in self._against(peer, theirs, tuple(left.values())):
                    parts += [found] if found.files else []
                    del left[layer.number]
            if not blobs and not left:
                break
        parts += [DamagedFiles(dirname(path), (basename(path),), are_blobs=True) for path in blobs]
        if answer.unfinished:
            return ImageDamage(tuple(parts), answer.unfinished)
        if not any(layer.directory for layer in own.layers):
            return ImageDamage(tuple(parts), "the runtime does not tell where its layers are")
        return ImageDamage(tuple(parts), "neither a blob nor another node has all its layers" if left else "")

    def _against(self, peer: str, theirs: StoredImage, layers: Sequence[Layer]) -> Iterator[tuple[Layer, DamagedFiles]]:
        """Yield each layer that the peer has unpacked, too, with its damaged files.

        A power cut takes bytes away, so only a file that is missing, shorter, or has more NUL bytes is damaged here.
        """
        places = {layer.number: layer.directory for layer in theirs.layers if layer.directory and not layer.unlike}
        shared = [layer for layer in layers if layer.number in places]
        if not shared:
            return
        here = self._sums(self.host, [f"{layer.number} {layer.directory}" for layer in shared])
        there = self._sums(peer, [f"{layer.number} {places[layer.number]}" for layer in shared])
        for layer in (layer for layer in shared if layer.number in here.keys() & there.keys()):
            own, other = here[layer.number], there[layer.number]
            files = [name for name, (size, __) in other.items() if name not in own or own[name][0] < size]
            unlike = [name for name in own.keys() & other.keys() if own[name][0] == other[name][0]]
            if unlike := sorted(name for name in unlike if own[name] != other[name]):
                ours = self._filled(self.host, layer.directory, unlike)
                whole = self._filled(peer, places[layer.number], unlike)
                files += [name for name in ours if ours[name] < whole.get(name, 0)]
            yield layer, DamagedFiles(layer.directory, tuple(sorted(files)), peer, places[layer.number])

    def _stored(self, host: str, do: str, image: str) -> StoredImage:
        answer = self._ask(host, do=do, image=image)
        return parse_image(answer.values.get("id", ""), answer.rest)

    def _sums(self, host: str, layers: list[str]) -> dict[int, dict[str, tuple[int, str]]]:
        return parse_sums(self._run(host, do="sums", layers=layers).rest)  # it leaves out an unfinished layer

    def _filled(self, host: str, directory: str, files: list[str]) -> dict[str, int]:
        """Map each file to the number of its bytes other than NUL."""
        rows = (line.split(" ", 2) for line in self._ask(host, do="filled", directory=directory, files=files).rest)
        return {row[2]: int(row[1]) for row in rows if len(row) == 3 and row[0] == "filled" and row[1].isdecimal()}

    def _ask(self, host: str, **request: object) -> Answer:
        """Return the whole answer, or raise AnsibleError."""
        answer = self._run(host, **request)
        if answer.unfinished:
            raise AnsibleError(f"{host}: {answer.unfinished}")
        return answer

    def _run(self, host: str, **request: object) -> Answer:
        return self.work.pipe("layers.sh", {**self.store, **request}, self.limit, at=host)
