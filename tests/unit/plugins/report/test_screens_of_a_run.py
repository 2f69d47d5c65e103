"""The plan and the ending of a recovery say in plain words what is broken, what was done, and what is left."""

from __future__ import annotations

from dataclasses import replace

from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text, items_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.told import Told
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

BROKEN = captured("current", "power-loss")
HEALTHY = captured("current", "healthy")
SWAP_OFF = StepReport("swap_off", "w1", "disable swap", ("host.swap_on",), "done", ("disabled swap: /swap.img",))


def screen(cluster, show, **more):
    return as_text(diagnosed(cluster), cluster, show=show, columns=300, **more)


def with_swap_line(cluster=HEALTHY, host="w1", name="/swap.img"):
    return changed(cluster, host, "host", fail_swap_on=True, fstab_swaps=(name,))


def test_the_plan_begins_as_a_diagnosis_does():
    first = screen(BROKEN, "diagnosis").partition("Next step: ")[0]
    assert "m2: a disk is full" in first
    assert "Applications: " in first
    first = first.replace("Applications: ", "Applications, before the repairs: ")
    assert screen(BROKEN, "plan").startswith(f"{first}This run now makes its repairs")


def test_the_plan_does_not_repeat_the_first_lines_of_the_preview():
    plan = screen(BROKEN, "plan", told=Told().with_items(items_of(diagnosed(BROKEN), "diagnosis")))
    assert plan.strip().splitlines()[:2] == [
        "The cluster is broken.",
        "This run now makes its repairs, and then reports what is left.",
    ]
    assert "disk" not in plan


def test_the_ending_marks_the_problems_that_the_plan_had():
    told = Told().with_items(each for each in diagnosed(BROKEN).findings if each.code == "host.disk_full")
    marked = [line for line in screen(BROKEN, "end", told=told).splitlines() if "still there" in line]
    assert marked == [" 1 m2: a disk is full (still there)"]


def test_the_ending_of_a_repair_whose_rest_needs_a_consent():
    ending = screen(with_swap_line(), "end", done=[SWAP_OFF], told=Told())
    assert " 1 w1: swap will be on after the next boot" in ending
    assert "Next step: On w1, this run has repaired all that it was allowed to. The repair of problem 1" in ending
    assert "on w1: the repair (choice A below) needs consent" in ending
    assert "A: Keep swap disabled after a reboot: comment out /swap.img in /etc/fstab." in ending
    assert ending.count("comment out") == 1
    assert "to do:\n - Choose what to do about problem 1 (swap will be on after the next boot" in ending


def test_changes_that_differ_between_nodes_stand_beside_their_nodes():
    text = screen(with_swap_line(with_swap_line(), "m1", "/dev/sda2"), "diagnosis")
    assert "m1: keep swap disabled after a reboot: comment out /dev/sda2" in text
    assert "w1: keep swap disabled after a reboot: comment out /swap.img" in text
    assert text.count("comment out") == 2


def test_a_planned_repair_whose_title_has_changed_shows_only_its_changes():
    told = Told().with_items([Step("kubelet_start", "kubelet", "w1", "enable and start the kubelet", ())])
    done = StepReport("kubelet_start", "w1", "start the kubelet", (), "done", ("started the kubelet",))
    lines = screen(HEALTHY, "end", done=[done, replace(done, host="m1")], told=told).splitlines()
    at = lines.index("Repairs in this run:")
    assert lines[at + 1 : at + 3] == ["   w1: started the kubelet", "   done on m1: start the kubelet"]
