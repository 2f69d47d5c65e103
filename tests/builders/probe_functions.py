"""Single words of the probe, said in one shell after the other."""

from __future__ import annotations

import base64
import gzip
import os
import re
import subprocess
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section, read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path
from builders.confined import confined, without_processes
from builders.wire import EDGE

__all__ = ["everything", "follow_up_script", "probe_output", "probe_section", "tool"]

_OF_NETWORK = ("/sys/class/net/", "/run/systemd/netif/", "/run/NetworkManager/", "/etc/sysconfig/", "/etc/network/")
_OF_BACKUPS = ("/var/backups/", "/var/lib/etcd[")
_MAIN = read_script(script_path("main.sh"))


def probe_section(shell: list[str], script: str, *path: Path, root: Path | None = None, **env: str) -> Section:
    """What these words of the probe print, read as a section. root: where /proc, /sys, /run, /etc/systemd … are."""
    said = probe_output(shell, f"{script}\nkr_stats", *path, root=root, **env)
    return read_probe(f"@kuberevive 2 {EDGE}\n{EDGE} section x\n{said}\n{EDGE} done\n{EDGE} end\n").sections["x"]


def probe_output(shell: list[str], script: str, *path: Path, root: Path | None = None, **env: str) -> str:
    """The same, as it is printed."""
    text = probe_script.assemble(probe_script.LIMITS)
    assert _MAIN in text
    text = text.replace(_MAIN, f"KR_EDGE={EDGE} KR_SECRET=$NL$NL KR_PAIRS= KR_KNOWN= KR_OPENSSL=1\n{script}")
    if root is not None:
        for place in (*("/proc/", "/var/log/", "/var/lib/cni/", "/etc/systemd/", "/run/kuberevive/"), *_OF_NETWORK):
            text = text.replace(place, f"{root}{place}")
        text = text.replace("/var/lib/kuberevive/shutdown", f"{root}/var/lib/kuberevive/shutdown")
        for place in _OF_BACKUPS:
            text = text.replace(f" {place}", f" {root}{place}")
    text = without_processes(text)
    values = {**os.environ, "PATH": ":".join([*map(str, path), os.environ["PATH"]]), **env}
    done = subprocess.run(
        [*shell, "-s"], input=text, capture_output=True, text=True, env=values, timeout=60, check=False
    )
    return done.stdout


def follow_up_script(home: Path) -> str:
    """The functions of the follow-up read and of section boot, to put before a script. Backups are below home/vault."""
    names = ("changes", "etcd_files", "stored", "addon_node", "addon_objects", "balancers", "clients", "messages")
    names += ("known_words", "plain_text", "fields", "pod_values", "pod_logs", "ahead_programs")
    names += ("boot", "boot_units", "boot_machine", "boot_interfaces", "boot_network", "boot_starts")
    text = "".join(f"{read_script(script_path(f'{name}.sh'))}\n" for name in names)
    return confined(text, home)


def everything(text: str, depth: int = 1) -> str:
    """What the probe printed and all that is packed in it, and in that, as often as depth says."""
    found = [text]
    for word in re.findall(r"[A-Za-z0-9+/]{8,}={0,2}", text) if depth else ():
        raw = base64.b64decode(word[: len(word) // 4 * 4])
        if raw[:3] == b"\x1f\x8b\x08":  # a line of a random key may begin with two of these bytes
            raw = gzip.decompress(raw)
        found.append(everything(raw.decode("utf-8", errors="replace"), depth - 1))
    return "\n".join(found)


def tool(folder: Path, name: str, body: str) -> Path:
    """A program of that name before all others in PATH."""
    folder.mkdir(exist_ok=True)
    (folder / name).write_text(f"#!/bin/sh\n{body}\n")
    (folder / name).chmod(0o755)
    return folder
