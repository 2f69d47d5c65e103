"""A step that meets a component in the middle of its restart waits for it, and goes on."""

from __future__ import annotations

import pytest
from builders.small_steps import AT_ONCE, Machine

ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
REVIEW = "POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
REFUSED = ("000", "curl: (7) Failed to connect to 10.0.0.1 port 6443: Connection refused")
CUT_OFF = ("000", "curl: (56) OpenSSL SSL_read: Connection reset by peer")
ROLE = {"paths": ROLES, "bodies": '{"metadata":{"name":"a"}}', "info": "", "kubelet_map": ""}


@pytest.fixture
def machine(shell, tmp_path):
    return Machine(tmp_path, shell)


@pytest.mark.parametrize(
    ("request_", "answer"),
    [
        ("GET /readyz", REFUSED),
        ("GET /readyz", (500, "[-]shutdown failed: reason withheld")),
        (REVIEW, REFUSED),
        (f"GET {ROLES}/a", REFUSED),
        (f"GET {ROLES}/a", CUT_OFF),
        (f"POST {ROLES}", REFUSED),
        (f"POST {ROLES}", (429, "The apiserver is shutting down, please try again later.")),
    ],
)
def test_the_api_server_may_end_before_any_request(machine, request_, answer):
    machine.answers({f"GET {ROLES}/a": [(404, "{}")], f"POST {ROLES}": [(201, "{}")]})
    machine.answers({request_: [answer, *machine.table[request_]]})
    done = machine.run("rbac_objects.sh", **ROLE)
    assert (done.done, done.lines) == (True, ["recreated clusterroles a"]), done
    assert machine.asked("POST")[-1] == f"POST {ROLES} {ROLE['bodies']}"
    assert len(machine.asked("GET /readyz")) > 1


BUSY = "Too many requests, please try again later."


@pytest.mark.parametrize(
    ("busy", "times", "pauses"),
    [
        (f"HTTP/2 429\r\nretry-after: 4\r\n\r\n{BUSY}", 2, "4 4"),
        (f"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 429 No\r\nRetry-After: 08\r\nA: b\r\n\r\n{BUSY}", 1, "8"),
        (f"HTTP/2 429\r\nretry-after: Fri, 31 Dec 1999 23:59:59 GMT\r\n\r\n{BUSY}", 1, "1"),
        (BUSY, 1, "1"),
    ],
)
def test_an_overloaded_api_server_is_asked_again_after_its_retry_after(machine, busy, times, pauses):
    rejected = [(429, busy)] * times
    machine.answers({f"GET {ROLES}/a": [*rejected, (404, "{}")], f"POST {ROLES}": [*rejected, (201, "{}")]})
    done = machine.run("rbac_objects.sh", f"sleep() {{ echo $1 >>{machine.root}/pauses; }}", **ROLE)
    assert (done.done, done.lines) == (True, ["recreated clusterroles a"]), done
    assert machine.asked("POST") == [f"POST {ROLES} {ROLE['bodies']}"] * (times + 1)
    assert (machine.root / "pauses").read_text().split() == pauses.split() * 2


@pytest.mark.parametrize(("after", "sent"), [(8, 4), (86400, 1)])
def test_the_wait_for_an_overloaded_api_server_ends(machine, after, sent):
    busy = (429, f"HTTP/2 429\r\nretry-after: {after}\r\n\r\n{BUSY}")
    machine.answers({f"GET {ROLES}/a": [(404, "{}")], f"POST {ROLES}": [busy]})
    assert f"HTTP 429 {BUSY}" in machine.run("rbac_objects.sh", "sleep() { :; }", **ROLE).failure
    assert len(machine.asked("POST")) == sent


def test_a_write_that_may_have_arrived_is_not_sent_twice(machine):
    machine.answers({f"GET {ROLES}/a": [(404, "{}")], f"POST {ROLES}": [CUT_OFF]})
    assert machine.run("rbac_objects.sh", **ROLE).failure
    assert len(machine.asked("POST")) == 1


def test_an_api_server_that_stays_away_is_waited_for_once(machine):
    machine.answers({"GET /readyz": [REFUSED], REVIEW: [REFUSED]})
    answer = machine.run("node_absent.sh", f"kr_wait() {{ echo >>{machine.root}/waits; false; }}", name="w1")
    assert "was not back within 120 s" in answer.failure
    assert (machine.root / "waits").read_text() == "\n"


@pytest.mark.parametrize(("activity", "goes_on"), [("activating", True), ("inactive", False)])
def test_a_kubelet_that_systemd_restarts_is_waited_for(machine, activity, goes_on):
    machine.program("systemctl", f"echo {activity}")
    later = f'{AT_ONCE}; kr_find_own() {{ [ -n "${{KR_SEEN:-}}" ] || {{ KR_SEEN=1; false; }}; }}'
    later += "; kr_rt_find_client() { :; }"
    answer = machine.run("api.sh static_pod_restart.sh", later, pods="", runtime="containerd")
    assert (answer.done, bool(answer.refused)) == (goes_on, not goes_on), answer
