"""The kubelet is suspended during a long defragmentation, and always woken again."""

import base64
import subprocess
import time
from pathlib import Path

import pytest
from builders.small_steps import Machine

PEER = {f"peer_{word}": word for word in ("endpoint", "ca", "cert", "key", "data_dir")}
SUSPENDED = "until grep -q '^State:.T' /proc/{pid}/status; do sleep 0.1; done\n"
ANSWER = "printf '{{}}\\n@http=200'"


@pytest.fixture
def kubelet():
    with subprocess.Popen(["sleep", "600"]) as process:
        yield process.pid
        process.kill()


def state(pid):
    return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0]


def defragment(shell, place, kubelet, curl, more=""):
    machine = Machine(place, shell, places={"KR_UNPROBED=20": "KR_UNPROBED=1", "KR_STALL=120": ":"})
    machine.program("curl", curl.format(pid=kubelet, place=place))
    (place / "etcd").write_text("7")
    own = f'kr_own_process() {{ if [ "$1" = kubelet ]; then echo {kubelet}; else cat {place}/etcd; fi; }}'
    words = f"{own}\nkr_find_own() {{ :; }}\necho $$ >{place}/step\n{more}"
    return machine.run("etcd_defragment.sh", words, bytes=9, **PEER)


def test_it_is_suspended_until_the_member_answers(shell, tmp_path, kubelet):
    answer = defragment(shell, tmp_path, kubelet, SUSPENDED + ANSWER)
    assert base64.b64decode(answer.values["reply"]) == b"{}\n@http=200"
    assert answer.lines == ["suspended the kubelet meanwhile, so that it did not kill etcd"]
    assert state(kubelet) != "T"


def test_it_is_left_alone_where_etcd_is_a_unit(shell, tmp_path, kubelet):
    answer = defragment(shell, tmp_path, kubelet, f"sleep 2.5\n{ANSWER}", "kr_find_own() { false; }")
    assert (answer.done, answer.lines) == (True, [])


def test_it_is_woken_after_the_step_was_killed(shell, tmp_path, kubelet):
    answer = defragment(shell, tmp_path, kubelet, SUSPENDED + "kill -KILL $(cat {place}/step)")
    assert not answer.done
    until = time.monotonic() + 60
    while state(kubelet) == "T" and time.monotonic() < until:
        time.sleep(0.1)
    assert state(kubelet) != "T"


def test_a_restart_and_a_stall_are_told(shell, tmp_path, kubelet):
    answer = defragment(shell, tmp_path, kubelet, "echo 8 >{place}/etcd; sleep 600", "KR_STALL=1")
    assert (answer.values["restarted"], answer.values["stalled"]) == ("yes", "it made no progress for 1 s")
    assert state(kubelet) != "T"
