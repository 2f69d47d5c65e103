"""The first run, and what happens to it."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from chaos.draw import Draw
from kr_lab.node import halt, node_sh
from kr_lab.state import load
from scenarios.interrupts import EndedBefore, cut_off
from scenarios.runs import command, environment, lab, play
from scenarios.story import Story

__all__ = ["disturbed"]

_CUT = 30  # seconds without a network


def disturbed(story: Story, drawn: Draw, during: list[float]) -> bool:
    """Whether the event came before the end of the run. Raises TimeoutExpired if the run hangs.

    during: gets the monotonic seconds at which an event on a node began and ended.
    """
    at = time.monotonic() + drawn.moment
    if drawn.event.endswith("killed"):
        folder = story.out / "disturbed"
        folder.mkdir(exist_ok=True)
        env = {**environment(), "ANSIBLE_LOCAL_TEMP": str(folder / "tmp")}
        argv, only = command(story, story.playbook, folder), "ssh" if drawn.event == "ssh killed" else ""
        with suppress(EndedBefore):
            cut_off(argv, env, folder / "output.txt", lambda: time.monotonic() >= at, only=only)
            return True
        return False
    with ThreadPoolExecutor(1) as beside:
        run = beside.submit(play, story, story.playbook, "disturbed")
        with suppress(TimeoutError):
            run.result(drawn.moment)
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
