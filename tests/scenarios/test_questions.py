"""The questions of `kuberevive recover` on a terminal: a yes covers what was shown. Only in make test-all."""

from __future__ import annotations

import os
import pty
import re
import select
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress

import pytest

from scenarios.nodes import ask, succeeds
from scenarios.recovery import is_kept, on_a_lab
from scenarios.runs import LIMIT, lab
from scenarios.shards import is_first_shard_of_all
from scenarios.story import ROOT, Story

__test__ = is_first_shard_of_all()

_PROMPT = re.compile(r"(Type yes or no:|\[y/N\]) $")
_CONSENT, _BEGIN = "Type yes or no:", "[y/N]"
_CONFIG = "/var/lib/kubelet/config.yaml"
_TYPO = f"echo 'maxPods: many' >>{_CONFIG}; systemctl restart kubelet; sleep 25"
_LATER_RULE = "FORWARD -s 10.244.0.0/16 -d 10.244.0.0/16 -j DROP"


@pytest.fixture(scope="module")
def story() -> Iterator[Story]:
    made = Story("questions", "", "v1.31", topology="1+1")
    with on_a_lab(made) as data:
        yield made
        assert is_kept(made, data)


class Session:
    """The operator at the terminal of one call."""

    def __init__(self, terminal: int, program: subprocess.Popen[bytes], log: str) -> None:
        self._terminal, self._program, self._log = terminal, program, log

    def read(self, prompt: str = "") -> str:
        """Return what is printed up to the next prompt, which must be this one; without one, up to the end."""
        said = ""
        with suppress(OSError), open(self._log, "a", encoding="utf-8") as log:  # the terminal closes at the end
            while not _PROMPT.search(said) and select.select([self._terminal], [], [], LIMIT)[0]:
                said += (more := os.read(self._terminal, 65536).decode(errors="replace"))
                print(more, end="", file=log, flush=True)
        assert "".join(_PROMPT.findall(said)) == prompt, said
        return " ".join(said.split())

    def type(self, answer: str) -> None:
        os.write(self._terminal, f"{answer}\n".encode())

    def answer(self, prompt: str, answer: str) -> str:
        said = self.read(prompt)
        self.type(answer)
        return said.rpartition("This needs your consent:")[2]

    def exit_code(self) -> int:
        return self._program.wait(60)


@contextmanager
def recover(story: Story, name: str) -> Iterator[Session]:
    (folder := story.out / name).mkdir(exist_ok=True)
    (folder / "output.txt").unlink(missing_ok=True)
    ours, its = pty.openpty()
    argv = [sys.executable, "-m", "kuberevive", "recover", "-i", str(story.inventory)]
    argv += ["-e", f"kuberevive_report_dir={folder} kuberevive_settle_seconds=60"]
    env = {**os.environ, "PYTHONPATH": f"{ROOT}/src:{ROOT}/collections", "NO_COLOR": "1"}
    with subprocess.Popen(argv, cwd=ROOT, env=env, stdin=its, stdout=its, stderr=its) as program:
        os.close(its)
        try:
            yield Session(ours, program, str(folder / "output.txt"))
        finally:
            program.terminate()
            os.close(ours)


def test_a_yes_to_one_change_does_not_bypass_a_rule_that_came_later(story: Story) -> None:
    lab("break", "--name", story.lab, "host.forward_dropped")
    with recover(story, "later-rule") as session:
        assert "m1: forward filter" not in session.answer(_CONSENT, "yes")
        session.read(_BEGIN)
        ask(story, "m1", f"iptables -I {_LATER_RULE}")
        session.type("y")
        second = session.read(_CONSENT).rpartition("This needs your consent:")[2]
        assert "network.open_path" in second
        assert "m1: forward filter" in second
        assert ask(story, "m1", "iptables -S FORWARD").splitlines()[1] == f"-A {_LATER_RULE}"
        session.type("yes")
        session.answer(_BEGIN, "y")
        session.read()
        assert session.exit_code() == 0


def test_a_yes_for_one_host_does_not_cover_the_same_edit_on_another(story: Story) -> None:
    ask(story, "w1", _TYPO)
    with recover(story, "other-host") as session:
        assert session.answer(_CONSENT, "yes").startswith(" config.revert w1: ")
        session.read(_BEGIN)
        ask(story, "m1", _TYPO)
        session.type("y")
        assert session.answer(_CONSENT, "no").startswith(" config.revert m1: ")
        session.read()
        assert session.exit_code() == 2
    assert [succeeds(story, host, f"grep -q many {_CONFIG}") for host in ("m1", "w1")] == [True, False]
    ask(story, "m1", f"sed -i /many/d {_CONFIG}; systemctl restart kubelet; sleep 30")


def test_the_question_counts_the_pods_and_names_who_will_undo_the_edit(story: Story) -> None:
    lab("break", "--name", story.lab, "addon.proxy_flag_from_git")
    managers = ("Flux (Kustomization flux-system/addons) manages", "Argo CD (application platform) manages")
    with recover(story, "gitops") as session:
        question = session.answer(_CONSENT, "yes")
        assert "2 pods of DaemonSet kube-system/kube-proxy will restart" in question
        assert all(each in question for each in managers)
        session.answer(_BEGIN, "y")
        end = session.read().rpartition("Repairs in this run:")[2]
        assert all(each in end for each in managers)
        assert session.exit_code() == 0
