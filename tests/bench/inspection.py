"""Measures what one inspection costs a control plane node, against the probe of December 2026 (frozen_probe.txt).

Prints two Markdown tables: processor time, and the programs of each section. `run.py look` calls it.

PYTHONPATH=collections:tests .venv/bin/python tests/bench/inspection.py RUNS PROFILE
"""

from __future__ import annotations

import re
import statistics
import sys

from bench.run import HERE, LAB, ROOT, lab, run

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.probe_script import LIMITS, assemble

FROZEN = (HERE / "frozen_probe.txt").read_text(encoding="utf-8")
# What a run passes to each node: see _actions/inspection.py.
INSPECTIONS = {
    "first control plane node": ("m1", assemble(LIMITS)),
    "another control plane node": ("m2", assemble(LIMITS, {"CLUSTER": "known"})),
    "the same, later in a run": ("m2", assemble(LIMITS, {"CLUSTER": "known", "FSYNCS": "known"})),
    "worker": ("w1", assemble(LIMITS)),
}
_SECTIONS = re.compile(r"^KR_SECTIONS=.*$", re.MULTILINE)
# Not the kubelet, whose file the probe compares with that of its process: its answer shows whether it was started.
_COUNTERS = """mkdir -p /var/tmp/counted && cd /var/tmp/counted
printf '%s\\n' '#!/bin/sh' 'echo "${0##*/}" >>/run/started' "exec \\"\\$(PATH=$PATH; \
command -v \\"\\${0##*/}\\")\\" \\"\\$@\\"" >.count
chmod +x .count
for path in /usr/bin/* /usr/sbin/* /usr/local/bin/*; do ln -sf .count "${path##*/}"; done
rm -f kubelet sleep"""
_COUNT = """cat >/run/look; : >/run/started
PATH=/var/tmp/counted:$PATH /bin/sh -s </run/look | grep -aE '^Kubernetes v1|^out.version' >>/run/started
wc -l </run/started"""


def on(host: str, script: str, text: str = "") -> str:
    """The last line that a script prints on that node."""
    return "".join(
        run([ROOT / "lab" / "lab", "exec", "--name", LAB, host, "--", "sh", "-c", script], stdin=text).splitlines()[-1:]
    )


def processor_time(host: str, text: str) -> float:
    """Seconds, of all that this text starts there."""
    times = on(host, "cat >/run/look; sh -s </run/look >/dev/null 2>&1; times", text)
    return sum(60 * float(m) + float(s) for m, s in re.findall(r"(\d+)m([\d.]+)s", times))


def programs(host: str, text: str) -> list[int]:
    """Before all sections, in each of them alone, and in the whole inspection."""

    def count(*names: str) -> int:
        sections = " ".join(f"{name}:{LIMITS[name]}" for name in names)
        return int(on(host, _COUNT, _SECTIONS.sub(f"KR_SECTIONS='{sections}'", text, count=1)))

    on(host, _COUNTERS)
    before = count()
    return [before, *(count(name) - before for name in LIMITS), count(*LIMITS)]


def main() -> None:
    """All of them in turn."""
    runs, inspections = int(sys.argv[1]), {"frozen probe, control plane node": ("m1", FROZEN), **INSPECTIONS}
    lab("up", "--profile", sys.argv[2])
    rounds = [[processor_time(*each) for each in inspections.values()] for _ in range(runs)]
    medians = [statistics.median(each) for each in zip(*rounds, strict=True)]
    print("\n| inspection of | processor time | ratio | runs |\n|---|---|---|---|")
    for name, median in zip(inspections, medians, strict=True):
        print(f"| {name} | {median:.2f} s | {median / medians[0]:.2f} | {runs} |")
    print(f"\n| programs | discovery | {' | '.join(LIMITS)} | whole |\n|{'---|' * (len(LIMITS) + 3)}")
    for name, each in inspections.items():
        print(f"| {name} | {' | '.join(map(str, programs(*each)))} |")


if __name__ == "__main__":
    main()
