"""Record which protobuf fields of Kubernetes' stable kinds are messages: plugins/plugin_utils/_salvage/messages.json.

Usage: python tests/capture_messages.py v0.37.2    (a version of k8s.io/api; needs go)
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

_TARGET = Path(__file__).resolve().parents[1] / "plugins/plugin_utils/_salvage/messages.json"
_FIELD = re.compile(r"^  (optional|repeated|map<string,) ([\w.]*[A-Z]\w*)>? \w+ = (\d+);", re.MULTILINE)
_PLAIN_MAP = re.compile(r"^  map<string, [a-z]\w*> \w+ = (\d+);", re.MULTILINE)


def _files(version: str) -> Iterator[Path]:
    for module in ("api", "apimachinery"):
        answer = subprocess.check_output(["go", "mod", "download", "-json", f"k8s.io/{module}@{version}"])
        yield from Path(json.loads(answer)["Dir"]).rglob("generated.proto")


def _short(name: str) -> str:
    return ".".join(name.split(".")[-3:])


def main(version: str) -> None:
    """Write the table. Alpha and beta versions are left out, because their field numbers may change."""
    table: dict[str, dict[str, str]] = {}
    kinds = {}
    for file in (each for each in _files(version) if not re.search("alpha|beta", each.parent.name)):
        text, register = file.read_text(encoding="utf-8"), file.with_name("register.go")
        package = re.findall(r"^package (.*);", text, re.MULTILINE)[0]
        for name, body in re.findall(r"^message (\w+) \{(.*?)^\}", text, re.MULTILINE | re.DOTALL):
            own = table[_short(f"{package}.{name}")] = dict.fromkeys(_PLAIN_MAP.findall(body), "map")
            for form, kind, number in _FIELD.findall(body):
                inner = _short(kind if "." in kind else f"{package}.{kind}")
                own[number] = f"map of {inner}" if form.startswith("map") else inner
                table[f"map of {inner}"] = {"2": inner}
            if own.get("1") == "meta.v1.ObjectMeta" and package.startswith("k8s.io.api."):
                group = re.findall(r'GroupName = "(.*)"', register.read_text(encoding="utf-8"))[0]
                kinds[f"{group}/{file.parent.name} {name}".lstrip("/")] = own
    used = dict(kinds)
    while more := {name for own in used.values() for name in own.values() if table.get(name)} - set(used):
        used |= {name: table[name] for name in more}
    lines = (f"{json.dumps(name)}: {json.dumps(used[name])}" for name in sorted(used))
    _TARGET.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    main(sys.argv[1])
