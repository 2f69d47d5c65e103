"""Runs single functions of section boot, and gives their facts to the worker of builders.next_boot."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.boot import boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster
from builders.next_boot import lab, with_boot
from builders.sh_files import sh_text

__all__ = ["probed"]

_SCRIPTS = (
    *("base", "probe_lib", "redact", "process", "discover", "pod_needs", "mounts", "units"),
    *("boot", "boot_machine", "boot_packages", "boot_starts"),
)


def probed(home: Path, calls: str, units: dict[str, str] | None = None, before: Sequence[str] = ()) -> Cluster:
    """Run the calls with these [Service] sections as the only units, and home/bin first in PATH. All files are new."""
    (folder := home / "units").mkdir(exist_ok=True)
    for name, text in (units or {}).items():
        (folder / f"{name}.service").write_text(f"[Service]\n{text}\n")
    script = "\n".join(sh_text(f"{name}.sh") for name in _SCRIPTS).replace(" /boot/", f" {home}/boot/")
    script += f"\nkr_own_process() {{ :; }}; KR_EDGE=edge KR_FACTOR=1 KR_UNIT_DIRS={folder}\n{calls}"
    script += "\nkr_boot_times; kr_stats"
    env = {"PATH": f"{home}/bin:{os.environ['PATH']}:/usr/sbin", "USER": "root"}
    said = subprocess.run([*before, "sh", "-s"], input=script, capture_output=True, text=True, check=False, env=env)
    text = f"@kuberevive 2 edge\nedge section boot\n{said.stdout}\nedge done\nedge end\n"
    section = read_probe(text.replace(f"{home}/keys", "/root/keys")).sections["boot"]
    section.outputs["rows.units"] = Output(0, "-")
    section.outputs["times"] = Output(0, f"{section.text('times')}\n-")
    new, old = boot.parse(section), lab().node("w1").boot
    facts = {
        "stamps": {path: (int(lab().now.timestamp()), size) for path, (_, size) in new.stamps.items()},
        "texts": new.texts | {"units": old.texts["units"]},
        **{name: getattr(new, name) for name in ("login", "lists", "paths", "needs", "tests", "kernels")},
    }
    return with_boot(lab(), **{name: value for name, value in facts.items() if value})
