"""The first run, and what happens to it."""

from __future__ import annotations

import shutil
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from glob import glob

from chaos.draw import Draw
from kr_lab.node import halt, node_sh
from kr_lab.state import load
from scenarios.interrupts import EndedBefore, cut_off
from scenarios.runs import command, environment, lab, play
from scenarios.story import Story

__all__ = ["disturbed"]

_PAUSE = 0.1  # seconds between two questions whether it is time
_CUT = 30  # seconds without a network


def disturbed(story: Story, drawn: Draw, during: list[float]) -> bool:
    """Whether the event came before the end of the run. Raises TimeoutExpired if the run hangs.

    during: gets the monotonic seconds at which an event on a node began and ended.
    """
    folder = story.out / "disturbed"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    env = {"ANSIBLE_LOCAL_TEMP": str(folder / "tmp")}
    began: list[float] = []

    def is_time() -> bool:
        if not began and glob(f"{folder}/tmp/*/kuberevive/lock"):  # taken for the first repair
            began.append(time.monotonic())
        return bool(began) and time.monotonic() >= began[0] + drawn.moment

    if drawn.event.endswith("killed"):
        argv, only = command(story, story.playbook, folder), "ssh" if drawn.event == "ssh killed" else ""
        with suppress(EndedBefore):
            cut_off(argv, {**environment(), **env}, folder / "output.txt", is_time, only=only)
            return True
        return False
    with ThreadPoolExecutor(1) as beside:
        run = beside.submit(play, story, story.playbook, "disturbed", env=env)
        while not run.done() and not is_time():
            wait([run], _PAUSE)
        is_running = not run.done()
        during.append(time.monotonic())
        _happen(story, drawn)
        during.append(time.monotonic())
        run.result()
    return is_running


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
            lab("cut", "--name", story.lab, *(["--torn"] if drawn.event == "torn cut" else []), node.name)
        lab("start", "--name", story.lab, node.name)
