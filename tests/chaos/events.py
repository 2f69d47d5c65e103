"""The first run, and what happens to it."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from dataclasses import dataclass
from glob import glob
from pathlib import Path

from chaos.draw import Draw
from kr_lab.host import remove_tree
from kr_lab.node import halt, node_sh
from kr_lab.power import cut
from kr_lab.state import load
from scenarios.interrupts import EndedBefore, cut_off
from scenarios.runs import command, environment, lab, play
from scenarios.story import Story

__all__ = ["Clock", "disturbed"]

_PAUSE = 0.1  # seconds between two questions whether it is time
_CUT = 30  # seconds without a network
_VERIFICATION = b"PLAY [Verify and report]"
_TOO_LATE = "after the run"


@dataclass
class Clock:
    """Follows a run by its output.txt and its temporary files (tmp) in that folder."""

    folder: Path
    moment: float  # as in Draw
    when: str = _TOO_LATE  # what the run was doing when it was time
    _began: float | None = None

    def is_time(self) -> bool:
        """At the moment, or when the verification begins: later, there may be no run to disturb."""
        store, output = f"{self.folder}/tmp/*/kuberevive", self.folder / "output.txt"
        if self._began is None and glob(f"{store}/lock"):  # taken for the first repair
            self._began = time.monotonic()
        if self._began is not None and time.monotonic() >= self._began + self.moment:
            kinds = sorted({Path(path).name.partition("%40")[0] for path in glob(f"{store}/running/*")})
            self.when = f"at {self.moment} s" + "".join(f", in `{kind}`" for kind in kinds)
        elif output.exists() and _VERIFICATION in output.read_bytes():
            self.when = "in a run without repairs" if self._began is None else "after the last repair"
        return self.when != _TOO_LATE


def disturbed(story: Story, drawn: Draw, during: list[float]) -> str:
    """When the event came, for the table. Raises TimeoutExpired if the run hangs.

    during: gets the monotonic seconds at which an event on a node began and ended.
    """
    folder = story.out / "disturbed"
    remove_tree(folder)
    folder.mkdir()
    env = {"ANSIBLE_LOCAL_TEMP": str(folder / "tmp"), "PYTHONUNBUFFERED": "1"}
    clock = Clock(folder, drawn.moment)
    if drawn.event.endswith("killed"):
        argv, only = command(story, story.playbook, folder), "ssh" if drawn.event == "ssh killed" else ""
        with suppress(EndedBefore):
            cut_off(argv, {**environment(), **env}, folder / "output.txt", clock.is_time, only=only)
            return clock.when
        return _TOO_LATE
    with ThreadPoolExecutor(1) as beside:
        run = beside.submit(play, story, story.playbook, "disturbed", env=env)
        while not run.done() and not clock.is_time():
            wait([run], _PAUSE)
        during.append(time.monotonic())
        _happen(story, drawn)
        during.append(time.monotonic())
        run.result()
    return clock.when


def _happen(story: Story, drawn: Draw) -> None:
    cluster = load(story.lab)
    (node,) = cluster.pick([drawn.node])
    if drawn.event == "disk full":
        lab("break", "--name", story.lab, "host.disk_full", "--on", node.name)
    elif drawn.event.startswith("cut from"):
        controller = [f"{node.ip.rpartition('.')[0]}.1"]
        others = [*(each.ip for each in cluster.nodes if each != node), cluster.balancer_ip]
        rule = f"INPUT -s {','.join(others if drawn.event == 'cut from nodes' else controller)} -j DROP"
        node_sh(cluster, node, f"iptables -w -I {rule} && sleep {_CUT} && iptables -w -D {rule}")
    else:
        if drawn.event == "reboot":
            halt(cluster, node)
        else:
            cut(cluster, [node], torn=drawn.event == "torn cut", keep_ssh=True)
        lab("start", "--name", story.lab, node.name)
