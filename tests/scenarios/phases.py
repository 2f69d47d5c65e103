"""The phases of a scenario, which the fixtures in tests/play go through: create, prepare and converge."""

from __future__ import annotations

import json
import re
import shutil
import time

from scenarios import unattended
from scenarios.backups import RUNNING, make_key
from scenarios.bystanders import watching
from scenarios.client import CLIENT, RequestCount, keep, served
from scenarios.interrupts import interrupt, kill_at_random
from scenarios.leaks import disguises, encryption_keys, tokens, watched
from scenarios.meanwhile import meanwhile
from scenarios.moved import follow, home
from scenarios.nodes import ask, ballast, digest, journals, key_material
from scenarios.runs import Run, lab, lab_up, play, report_of
from scenarios.story import Story, only_records, plays_all
from scenarios.undo import undo

__all__ = ["converge", "create", "expected_rc", "prepare"]

# Backups and lock files of earlier runs would count for this run, and a kubelet remembers container failures.
_AS_NEW = "rm -rf /var/lib/kuberevive /run/kuberevive/*.lock && systemctl restart kubelet"
# The events of an earlier scenario's canary pods would count for this one.
_NO_CANARIES = "kubectl delete --raw '/api/v1/namespaces/kube-system/events?fieldSelector=reason%3DStarted'"
_DATA = "stat -c %i /var/lib/etcd/member /var/lib/etcd/member/snap/db"


def create(story: Story) -> None:
    """A healthy cluster, and what must be the same at the end."""
    if story.out.exists():
        shutil.rmtree(story.out)
    story.out.mkdir(parents=True)
    lab_up(story)
    if story.database and story.lab == story.name:  # one that is taken over has it
        lab("ballast", "--name", story.lab, "--database", str(story.database), timeout=3600)
    for other in story.beside:
        lab_up(Story(other["name"], "", other["profile"], topology=story.topology), other["name"])
    if story.unattended:
        reaches = ["--reaches", *story.labs[1:]] if story.beside else []
        lab("control", "--name", story.lab, *reaches, timeout=1800)
    story.inventory.write_text(lab("inventory", "--name", story.lab, "--user", story.user), encoding="utf-8")
    for name in story.nodes if story.lab != story.name else ():
        ask(story, name, _AS_NEW)
    if story.database:
        (story.out / "ballast.txt").write_text(ballast(story, "m1"), encoding="utf-8")
    if story.canary == "repair":
        ask(story, "m1", _NO_CANARIES)
    (story.out / "data.json").write_text(lab("snapshot-data", "--name", story.lab), encoding="utf-8")
    if story.starts_healthy and not only_records():
        _is_left_alone(story)
    if story.backup is not None:
        _back_up(story)


def _back_up(story: Story) -> None:
    for fault in story.backup or ():
        lab("break", "--name", story.lab, fault)
    make_key(story)
    run = play(story, "backup", "backup", debug=story.debug)
    if run.rc:
        raise AssertionError(f"scenario {story.name}: no proven backup was made:\n{_tail(run)}")
    (story.out / "running.txt").write_text(ask(story, "w1", RUNNING), encoding="utf-8")


def _is_left_alone(story: Story) -> None:
    """End the phase unless a repair of the unbroken cluster has no change, no finding and no unknown result.

    Each node and the cluster must also come back after a reboot. make test has no time to ask that.
    """
    run = play(story, "recover-power-loss", "healthy")
    if run.rc or run.changed or run.findings or run.report["could_not_tell"]:
        raise AssertionError(f"scenario {story.name}: the healthy cluster was not called so:\n{_tail(run)}")
    if plays_all() or not story.everyday:
        run = play(story, "check-reboot", "healthy-next-boot")
        if run.rc or run.changed or run.report["reboot"]["state"] != "would_come_back":
            raise AssertionError(f"scenario {story.name}: the healthy cluster would not come back:\n{_tail(run)}")


def prepare(story: Story) -> None:
    """Break it, and note the state the operator finds."""
    for fault in story.breaks:
        on = ["--on", *fault["at"]] if "at" in fault else []
        lab("break", "--name", story.lab, fault["fault"], *on)
    for other in story.beside:
        lab("break", "--name", other["name"], other["fault"])
        if other.get("cut"):
            lab("cut", "--name", other["name"])
    follow(story)
    if story.off:
        lab("cut", "--name", story.lab, *story.off)
    if story.breaks or story.off:
        time.sleep(story.settle)
    if story.half_done:
        _interrupt(story)
        for name in story.on:  # scripts of the killed run
            ask(story, name, "timeout 300 sh -c 'while pgrep -xf \"/bin/sh -s\"; do sleep 0.5; done'")
    (story.out / "broken.json").write_text(json.dumps(digest(story)), encoding="utf-8")
    if story.debug:
        (story.out / "keys.txt").write_text(
            "\n".join(sorted(key_material(story) | encryption_keys(story) | disguises(tokens(story)))), encoding="utf-8"
        )


def _interrupt(story: Story) -> None:
    for place, (at, when) in enumerate(story.interrupt, 1):
        interrupt(story, place, at, when)


def expected_rc(story: Story) -> int:
    """The exit code is the end state's."""
    return 0 if story.is_successful else 2


def converge(story: Story) -> bool:
    """Make the operator's run, and return whether it changed anything. End the phase with details on a surprise."""
    number = len(list(story.out.glob("converge-*"))) + 1
    first = number == 1
    debug = story.debug and first
    if story.unattended and first:
        unattended.schedule(story)
    with watched(story, debug) as seen:
        run, tallies = _repair(story, debug) if first else (_run(story, number, debug), [])
        if story.is_undone and first and run.rc == expected_rc(story) and undo(story, run):
            run = play(story, story.playbook, "repaired-again", debug=debug)
    if first:
        home(story)
    if seen:
        raise AssertionError(f"scenario {story.name}: encryption keys were in processes: {sorted(seen)}")
    print(_tail(run))
    if tallies:
        keep(story, CLIENT, tallies)
    if run.rc != expected_rc(story):
        print(journals(story))
        raise AssertionError(
            f"scenario {story.name}: {story.playbook} ended with rc {run.rc}, not {expected_rc(story)}"
        )
    return run.changed > 0


def _repair(story: Story, debug: bool) -> tuple[Run, list[RequestCount]]:
    """Make the first run, with all that the scenario puts before and after it. Return it, and what a client saw."""
    with watching(story, story.playbook, "converge-1") as reports:
        if story.interrupt and not story.half_done:
            _interrupt(story)
            reports.append(report_of(story, "check"))  # a killed run leaves no report of its steps
        kill_at_random(story)
        _try_snapshots(story)
        with served(story, story.served) as tallies, meanwhile(story):
            run = _run(story, 1, debug)
        reports.append(run.report)
        if story.asks:
            run = _answer(story, run)
            reports.append(run.report)
    return run, tallies


def _run(story: Story, number: int, debug: bool) -> Run:
    name = f"converge-{number}"
    if not story.unattended:
        return play(story, story.playbook, name, debug=debug)
    return unattended.by_timer(story, "renew", name) if number == 1 else unattended.by_hand(story, "renew", name)


def _answer(story: Story, run: Run) -> Run:
    """Check the lists in the questions that the run has ended with, and run again with these consents."""
    for consent, patterns in story.asks.items():
        listed = "\n".join(
            line for each in run.report["refused"] if each["consent"] == consent for line in each["diff"]
        )
        if lacking := [each for each in patterns if not (re.search(each, listed) and re.search(each, run.text))]:
            raise AssertionError(f"scenario {story.name}: the question for {consent} lacks {lacking}:\n{_tail(run)}")
    return play(story, story.playbook, "answered", "-e", json.dumps({"kuberevive_allow": list(story.asks)}))


def _try_snapshots(story: Story) -> None:
    """Each is refused in spite of the consent, and the data of etcd stays in its place."""
    for number, (path, reason) in enumerate(story.rejects.items(), 1):
        before = ask(story, "m1", _DATA)
        named = {"kuberevive_etcd_snapshot": path, "kuberevive_allow": [f"etcd.snapshot_restore=m1:{path}"]}
        run = play(story, story.playbook, f"rejected-{number}", "-e", json.dumps(named))
        said = json.dumps([run.report["done"], run.report["refused"]])
        if run.rc != 2 or reason not in said or ask(story, "m1", _DATA) != before:
            raise AssertionError(f"scenario {story.name}: {path} was not rejected with {reason!r}; see {run.log}")


def _tail(run: Run) -> str:
    """Debug switches make tens of thousands of lines: the file has them."""
    lines = run.text.splitlines()
    return "\n".join(lines) if len(lines) < 400 else "\n".join([f"… {len(lines)} lines in {run.log}", *lines[-150:]])
