"""Looks for leaked keys in the arguments and environment of all processes during a run, and in what it leaves."""

from __future__ import annotations

import base64
import re
import tarfile
import threading
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from scenarios.nodes import ask
from scenarios.story import Story

__all__ = [
    "PRINTED_BY_APPLICATIONS",
    "disguises",
    "encryption_keys",
    "left_on_nodes",
    "tokens",
    "watched",
    "written_texts",
]

# By the fault workload.logs_passwords: the values that its pods were given, those that they were not, and the line of
# a pod that has never worked, and that is not required.
PRINTED_BY_APPLICATIONS = (
    *("hung archive", "stale tenant", "dirty cursor", "idle vault"),
    *("marzipan", "80412977", "tablespace", "heartbeat-quorum", "wombatxyz"),
    "foreign bucket",
)

_CONFIGURATIONS = "cat /data/kubernetes/* /var/lib/kuberevive/*/files/data/kubernetes/* 2>/dev/null"
_MANIFESTS = "cat /etc/kubernetes/manifests/* 2>/dev/null"
_TOKEN = re.compile(r"_TOKEN, value: *([A-Za-z0-9+/]{20,}=*)")
_SECRET = re.compile(r"secret: *([A-Za-z0-9+/]{20,}=*)")
_WATCH = r"""
umask 077; cat >/run/kr-keys; : >/run/kr-seen; : >/run/kr-watch
setsid sh -c 'while [ -e /run/kr-watch ]; do
  grep -aohF -f /run/kr-keys /proc/[0-9]*/cmdline /proc/[0-9]*/environ >>/run/kr-seen 2>/dev/null
  sleep 0.2; done' </dev/null >/dev/null 2>&1 &
"""
# Not the configurations themselves, and not what is kept of them.
_LEFT = r"""
umask 077; cat >/run/kr-keys
grep -rlaF -f /run/kr-keys /tmp /var/tmp /dev/shm /run/kuberevive /var/log /root 2>/dev/null
grep -rlaF -f /run/kr-keys --exclude-dir=files /var/lib/kuberevive 2>/dev/null
journalctl -o cat --no-pager 2>/dev/null | grep -aohF -f /run/kr-keys | sed 's/^.*/journal/' | sort -u
rm -f /run/kr-keys
"""


def encryption_keys(story: Story) -> set[str]:
    """Every key of every configuration on the masters, as it stands there."""
    found: set[str] = set()
    for name in story.masters if story.encryption else ():
        found |= set(_SECRET.findall(ask(story, name, _CONFIGURATIONS, rc=None)))
    return found


def tokens(story: Story) -> set[str]:
    """What static pods have in their manifests to log in with somewhere."""
    return {token for name in story.on for token in _TOKEN.findall(ask(story, name, _MANIFESTS, rc=None))}


def disguises(keys: Iterable[str]) -> set[str]:
    """A base64 key as it is, in hex, and as it would be inside something encoded once more."""
    found: set[str] = set()
    for key in keys:
        found |= {key, base64.b64decode(key).hex()}
        for offset in range(3):
            found.add(base64.b64encode(b"x" * offset + key.encode()).decode()[4:-4])
    return found


@contextmanager
def watched(story: Story, on: bool) -> Iterator[set[str]]:
    """Scan all processes here and on the nodes repeatedly, if `on`. The yielded set has the leaks on exit."""
    keys = disguises(encryption_keys(story)) if on else set()
    seen: set[str] = set()
    if not keys:
        yield seen
        return
    text = "\n".join(sorted(keys)) + "\n"
    for name in story.on:
        ask(story, name, _here_document(text, _WATCH))
    ended = threading.Event()
    thread = threading.Thread(target=_watch_here, args=(keys, seen, ended))
    thread.start()
    try:
        yield seen
    finally:
        ended.set()
        thread.join()
        for name in story.on:
            output = ask(
                story, name, "rm -f /run/kr-watch /run/kr-keys; sort -u /run/kr-seen | cut -c1-8; rm -f /run/kr-seen"
            )
            seen |= {f"{name}: {line}…" for line in output.split()}


def _watch_here(keys: set[str], seen: set[str], ended: threading.Event) -> None:
    while not ended.wait(0.02):
        for place in Path("/proc").glob("[0-9]*/cmdline"):
            with suppress(OSError):
                parts = place.read_bytes().decode("utf-8", errors="replace")
                # The test's own way of bringing the keys to the nodes is over by then.
                seen.update(f"here: {parts[:200]}" for key in keys if key in parts)


def left_on_nodes(story: Story, keys: Iterable[str]) -> dict[str, list[str]]:
    """Node -> places outside the configurations and their backups that hold one of the keys."""
    text = "\n".join(sorted(keys)) + "\n"
    return {name: output for name in story.on if (output := ask(story, name, _here_document(text, _LEFT)).split())}


def written_texts(folder: Path) -> Iterator[tuple[str, str]]:
    """The name and the text of each file that the runs have written below the folder, also inside their evidence."""
    runs = (output.parent for output in folder.glob("*/output.txt"))
    for path in (path for run in runs for path in run.rglob("*") if path.is_file()):
        if not path.name.endswith(".tar.gz"):
            yield str(path), path.read_text(encoding="utf-8", errors="replace")
            continue
        with tarfile.open(path) as archive:
            for member in archive:
                if content := archive.extractfile(member):
                    yield f"{path}/{member.name}", content.read().decode(errors="replace")


def _here_document(text: str, script: str) -> str:
    return f"{{ {script} }} <<'KEYS'\n{text}KEYS\n"
