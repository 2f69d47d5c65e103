"""A lab with a virtual worker as check-reboot has read it, and the same with other files on its nodes.

tests/fixtures/boot has the answers of both nodes: healthy, and after the faults boot.master_edited and worker_edited
and the loss of the gateway in the worker's network file.
"""

from __future__ import annotations

import gzip
import json
import re
import subprocess
from dataclasses import replace
from datetime import datetime, timezone
from functools import cache
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.derivation import after_boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot import boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Output, read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import observe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster

__all__ = ["answer", "changes", "lab", "with_boot", "with_files", "with_text"]

_FIXTURES = Path(__file__).parents[1] / "fixtures" / "boot"
_LIBRARIES = ("base", "probe_lib", "redact", "secrets", "mounts")
_PARTS = ("boot", "boot_units", "boot_machine", "boot_packages", "boot_interfaces", "boot_network")
_PLACES = re.compile(r"(?<![\w\\}])/(etc|run|usr|var|lib)/")
# The function that reads the files below each path.
_READERS = {
    "/etc/systemd/system/|/etc/tmpfiles|/etc/rc|/etc/cron|/usr/local/": "kr_boot_units",
    "/etc/fstab": "kr_boot_mounts",
    "/etc/sysctl": "kr_boot_sysctls",
    "/etc/mod": "kr_boot_module_files",
    "/etc/(systemd/net|udev|net|NetworkManager|sysconfig/net)|/var/lib/dhc|/run/net": "kr_boot_interfaces",
    "/etc/(hostname|cloud|nsswitch)|/var/lib/cloud": "kr_boot_names",
    "/etc/(ufw|iptables|firewalld)": "kr_boot_firewalls",
}
_STUBS = """
kr_have() { case $1 in systemctl | gzip | blkid | nmcli | ifquery) return 1 ;; esac; command -v "$1" >/dev/null; }
kr_conf_word() { :; }
kr_rule_sets() { :; }
KR_EDGE=edge KR_UNIT_DIRS="/etc/systemd/system /usr/local/lib/systemd/system"
"""


@cache
def lab(situation: str = "healthy") -> Cluster:
    """The cluster of today."""
    nodes = []
    for name in ("m1", "w1"):
        said = json.loads(gzip.decompress((_FIXTURES / f"{situation}.{name}.json.gz").read_bytes()))
        sent, got = (datetime.fromtimestamp(said[key], timezone.utc) for key in ("sent", "got"))
        nodes.append(observe(name, tuple(said["groups"]), said["text"], (*LAYERS, boot.BOOT), sent, got))
    return Cluster(tuple(nodes), got, asks_next_boot=True)


def with_boot(cluster: Cluster, host: str = "w1", **facts) -> Cluster:
    """Replace facts of section boot. A dictionary is merged, unless it is empty."""
    old = cluster.node(host).boot
    facts = {key: {**getattr(old, key), **new} if isinstance(new, dict) and new else new for key, new in facts.items()}
    nodes = (replace(node, boot=replace(old, **facts)) if node.name == host else node for node in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes))


def with_text(cluster: Cluster, path: str, old: str, new: str, host: str = "w1") -> Cluster:
    """Edit a file whose whole text the node reports. Without `old`, add to its end."""
    text = cluster.node(host).boot.text(path)
    assert old in text
    text = text.replace(old, new) if old else f"{text.rstrip()}\n{new}\n"
    stamps = {path: (int(cluster.now.timestamp()), len(text))}
    return with_boot(cluster, host, files={path: FileFact(path, "ok", content=text)}, stamps=stamps)


def with_files(home: Path, files: dict[str, str | None], cluster: Cluster | None = None, host: str = "w1") -> Cluster:
    """Write files, and let the probe's own functions read them.

    "-> TARGET" is a link, and None removes a file. Only root can read one that begins with "# private".
    Programs of this machine that test a file run in a network namespace of their own.
    """
    cluster = cluster or lab()
    for path, given in ((path, text) for path, text in files.items() if text is not None):
        file, text = home / path[1:], re.sub(r"(?<![\w])/(etc|usr/local)/", rf"{home}\g<0>", given)
        file.parent.mkdir(parents=True, exist_ok=True)
        if text.startswith("-> "):
            file.symlink_to(text[3:])
        else:
            file.write_text(f"{text}\n" * bool(text))
            file.chmod(0o755 if text.startswith("#!") else 0o600 if text.startswith("# private") else 0o644)
    calls = [call for paths, call in _READERS.items() if any(re.match(paths, path) for path in files)]
    own = "\n".join((*(read_script(script_path(f"{name}.sh")) for name in _PARTS), _STUBS))
    own = _PLACES.sub(rf"{home}\g<0>", own).replace("/^\\/", "/\\/").replace("/^.etc/", "/.etc/")
    own = own.replace(f"{home}/usr/libexec/netplan/", "/usr/libexec/netplan/")  # the real generator
    script = "\n".join((*(read_script(script_path(f"{name}.sh")) for name in _LIBRARIES), own, *calls))
    script += "\nkr_boot_times; kr_stats"
    shell = ["unshare", "-rn", "sh", "-s"]
    said = subprocess.run(shell, input=script, capture_output=True, text=True, check=False).stdout
    said = f"@kuberevive 2 edge\nedge section boot\n{said.replace(str(home), '')}\nedge done\nedge end\n"
    section = read_probe(said).sections["boot"]
    for name in ("rows.units", "times"):  # a node without them would count as unread
        section.outputs[name] = Output(0, f"{section.text(name)}\n-")
    return _merged(cluster, host, boot.parse(section), set(files))


def _merged(cluster: Cluster, host: str, new, paths: set[str]) -> Cluster:
    old = cluster.node(host).boot
    texts = {
        topic: "\n".join(line for line in text.split("\n") if line.partition("\t")[0] not in paths)
        for topic, text in old.texts.items()
    }
    lists = {key: tuple(value for value in values if value not in paths) for key, values in old.lists.items()}
    old = replace(
        old,
        texts={**texts, **{topic: f"{texts.get(topic, '')}\n{text}" for topic, text in new.texts.items()}},
        lists={**lists, **{key: (*values, *lists.get(key, ())) for key, values in new.lists.items()}},
        paths={**new.paths, **old.paths, **{path: new.paths.get(path, "missing") for path in paths}},
        stamps={path: stamp for path, stamp in old.stamps.items() if path not in paths}
        | {path: (int(cluster.now.timestamp()), size) for path, (_, size) in new.stamps.items()},
        files={**old.files, **new.files},
        unit_files=(*(path for path in old.unit_files if path not in paths), *new.unit_files),
        unit_links={path: to for path, to in old.unit_links.items() if path not in paths} | new.unit_links,
        sources={**new.sources, **old.sources},
        crlf=new.crlf,
        tests={**old.tests, **new.tests},
    )
    return replace(cluster, nodes=tuple(replace(n, boot=old) if n.name == host else n for n in cluster.nodes))


def answer(cluster: Cluster) -> list[str]:
    """A line for each finding and for what could not be told. The objects of the cold start were not read."""
    diagnosis = diagnosed(after_boot(cluster))
    unknown = [f"unknown: {outcome.why}" for outcome in diagnosis.unproven if not outcome.code.startswith("cold.")]
    return [*(f"{f.severity} {f.code}: {f.summary}" for f in diagnosis.findings), *unknown]


def changes(cluster: Cluster) -> str:
    """The steps that need no consent, and the question for the others or the reason why there is none."""
    diagnosis = diagnosed(after_boot(cluster))
    asked = (line for refusal in diagnosis.refusals for line in refusal.diff or (refusal.reason,))
    return "\n".join((*(step.title for step in diagnosis.steps), *asked))
