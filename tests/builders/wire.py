"""Answers of the probe as tests write and change them, one record a line, in the form in which a node sends them.

SECTION|val KEY VALUE, SECTION|file PATH STATE SIZE MODE OWNER MTIME LINK BASE64, SECTION|key PATH STATE SHA256,
SECTION|out NAME BASE64 (its end is @rc=N), SECTION|blob NAME gzip|plain BASE64, SECTION|end=0 or SECTION|timeout=N;
tabs between the fields. The captured answers below tests/fixtures/probe are kept so.
"""

from __future__ import annotations

import base64
import gzip
import hashlib
import re
from collections.abc import Iterator
from datetime import datetime
from functools import cache

from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import records
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd import etcd_gateway
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import load_pems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import observe as looks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

__all__ = ["EDGE", "notation", "observe", "read_probe", "sent"]

EDGE = "0123456789abcdef"
_PEM = re.compile(r"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
_ETCD = ("status", "members", "linearizable", "objects")
Record = list[str]


def observe(
    name: str, groups: tuple[str, ...], text: str, asked: tuple[str, ...], begun: datetime, received: datetime
) -> Node:
    """The node that gave this answer."""
    return looks.observe(name, groups, sent(text), asked, begun, received)


def read_probe(text: str) -> records.ProbeAnswer:
    """The sections of this answer."""
    return records.read_probe(sent(text))


@cache
def sent(text: str) -> str:
    """As the node sends it; what is no such answer stays as it is."""
    head, mark, rest = text.partition("@kuberevive 1\n")
    if not mark:
        return text
    sections: dict[str, list[Record]] = {}
    before = [f"@kuberevive 2 {EDGE}"]
    after: list[str] = []
    for line in rest.split("\n"):
        if line.startswith("@"):
            (before if not sections else after).append(f"{EDGE} {line[1:]}")
            if line.strip() == "@end":
                break
            continue
        name, bar, record = line.partition("|")
        if bar:
            sections.setdefault(name, []).append(record.split("\t"))
    halves = _halves(rest)
    for name, found in sections.items():
        before += [f"{EDGE} section {name}", *_section(found, halves)]
    return head + "\n".join([*before, *after, ""])


def _section(found: list[Record], halves: dict[str, str]) -> list[str]:
    lines: list[str] = []
    outputs = {fields[1]: _text(fields) for fields in found if fields[0] in ("out", "blob") and len(fields) > 2}
    values = {fields[1]: fields[2] for fields in found if fields[0] == "val" and len(fields) > 2}
    if "tables" in outputs:
        outputs["objects"] = (f"{outputs.get('objects', ('', 0))[0].rstrip()}\n{outputs.pop('tables')[0]}", 0)
    if "objects" in outputs and outputs["objects"][0].count("@code=") == 11:  # from before admission was read
        outputs["objects"] = (outputs["objects"][0].rstrip() + "\n@code=200" * 4, 0)
    asked = [outputs.pop(name)[0] for name in _ETCD if name in outputs] if "status" in outputs else []
    if asked:
        outputs["answers"] = ("\n".join(asked), 0)
    for fields in found:
        lines += _record(fields, values, halves)
    for name, (text, rc) in outputs.items():
        lines += [f"{EDGE} out {name}", text, f"{EDGE} rc {rc}"]
    ends = [fields[0] for fields in found if re.match("(end|timeout)=", fields[0])]
    return lines + [f"{EDGE} done" if end.startswith("end") else f"{EDGE} late {end[8:]}" for end in ends]


def _record(fields: Record, values: dict[str, str], halves: dict[str, str]) -> list[str]:
    kind = fields[0]
    if kind == "file" and len(fields) == 9:
        _, path, state, size, mode, owner, mtime, link, content = fields
        lines = [f"file\t{path}\t{state}\t{link}", f"meta\t{path}\t{size}\t{mode}\t{owner}\t{mtime}"]
        text = base64.b64decode(content).decode("utf-8", errors="replace") if content else ""
        return [*lines, f"{EDGE} body - {path}", text, EDGE] if content else lines
    if kind == "key" and len(fields) == 4:
        return ["\t".join([*fields[:3], halves.get(fields[3], _made(fields[3]))])]
    if kind == "val" and fields[1] == "pub":
        path, _, half = fields[2].rpartition("|")
        return [f"key\t{path}\tok\t{half}"]
    if kind == "val" and (found := re.fullmatch(r"log_mtime_(\d)|(.+)\.log_mtime", fields[1])):
        path = values.get(f"log_file_{found[1]}" if found[1] else f"{found[2]}.log", "")
        return [f"file\t{path}\tok\t", f"meta\t{path}\t1\t640\troot:root\t{fields[2]}"]
    return ["\t".join(fields)] if kind == "val" else []


def _made(digest: str) -> str:
    return base64.b64encode(digest.encode()).decode()


def _text(fields: Record) -> tuple[str, int]:
    data = base64.b64decode(fields[-1])
    text = (gzip.decompress(data) if "gzip" in fields[2:3] else data).decode("utf-8", errors="replace")
    if fields[0] == "blob":
        return text, 0
    said, mark, rc = text.rpartition("@rc=")
    return (said, int(rc)) if mark else (text, -1)


def notation(text: str) -> str:
    """What a node sent, as tests write it: the other way round."""
    probe = records.read_probe(text)
    lines = ["@kuberevive 1", f"@uid {probe.uid}", f"@kubelet {'yes' if probe.kubelet else 'no'}"]
    if probe.lacks:
        lines.append(f"@lacks {' '.join(probe.lacks)}")
    for name, section in probe.sections.items():
        lines += [f"{name}|{record}" for record in _written(section)]
        lines.append(f"{name}|end=0" if section.state == "ok" else f"{name}|timeout=0")
    return "\n".join([*lines, *(["@end"] if probe.complete else []), ""])


def _written(section: records.Section) -> Iterator[str]:
    for key, values in section.lists.items():
        yield from (f"val\t{key}\t{value}" for value in values)
    for f in section.files.values():
        facts = (f.path, f.state, str(f.size), f.mode, f.owner, str(f.mtime), f.link, _packed(f.content))
        yield "\t".join(("file", *facts))
    for path, (state, digest) in section.keys.items():
        yield f"key\t{path}\t{state}\t{digest}"
    for name, output in section.outputs.items():
        if name == "answers":
            replies = etcd_gateway.split(output.text)
            yield from (f"out\t{n}\t{_packed(f'{t}@rc=0')}" for n, t in zip(_ETCD, replies, strict=False))
        else:
            yield f"out\t{name}\t{_packed(f'{output.text}@rc={output.rc}')}"


def _packed(text: str) -> str:
    return base64.b64encode(text.encode("utf-8", "surrogateescape")).decode()


@cache
def _halves(text: str) -> dict[str, str]:
    """Hash of a public key -> the key in base64, of every certificate in these records."""
    pems: list[str] = []
    for word in re.findall(r"[A-Za-z0-9+/]{200,}={0,2}", text):
        data = base64.b64decode(word[: len(word) // 4 * 4])
        pems += _PEM.findall(data.decode("latin-1"))
        for inner in re.findall(rb"LS0tLS1CRUdJTiBDRVJU[A-Za-z0-9+/]+={0,2}", data):
            pems += _PEM.findall(base64.b64decode(inner + b"==").decode("latin-1"))
        if data.startswith(b"0\x82"):
            pems.append(f"-----BEGIN CERTIFICATE-----\n{word}\n-----END CERTIFICATE-----")
    found = {}
    for certificate in load_pems("\n".join(set(pems))):
        data = certificate.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        found[hashlib.sha256(data).hexdigest()] = base64.b64encode(data).decode()
    return found
