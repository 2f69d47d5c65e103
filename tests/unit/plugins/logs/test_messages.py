"""How a node groups the lines of a log into distinct messages, in each shell."""

from __future__ import annotations

import json
from datetime import datetime, timezone

import pytest
from builders.probe_functions import follow_up_script, probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.logs import messages

NINE = int(datetime(2026, 12, 18, 9, tzinfo=timezone.utc).timestamp())
KLOG = "E1218 09:00:00.000000 1 a.go:1] "


def time(second):
    return f"2026-12-18T09:{second // 60:02}:{second % 60:02}"


FORMS = {
    "cri": lambda second, text: f"{time(second)}.1Z stderr F {text}",
    "cri east of UTC": lambda second, text: f"{time(second).replace('T09', 'T17')}.1+08:00 stderr F {text}",
    "journal": lambda second, text: f"{time(second)}+0000 w1 kubelet[7]: {text.expandtabs()}",
    "docker": lambda second, text: json.dumps(
        {"log": f"{text}\n", "stream": "stderr", "time": f"{time(second)}.1Z"}, separators=(",", ":")
    ).replace("<", "\\u003c"),
}


def read(shell, tmp_path, lines, form="cri", source="unit kubelet"):
    log = tmp_path / "log"
    log.write_text("".join(f"{FORMS[form](second, line)}\n" for second, text in lines for line in text.split("\n")))
    script = f"{follow_up_script(tmp_path)}\nkr_x() {{ kr_messages yes '' <{log}; }}\nkr_out '{source}' kr_x"
    return messages.parse(probe_section(shell, script)).logged


@pytest.mark.parametrize("form", FORMS)
def test_repetitions_are_counted_and_an_error_of_several_lines_stays_whole(shell, tmp_path, form):
    def error(number):
        return f'{KLOG}"Mount failed" err=<\n\tattempt {number} has ended\n\taccess denied by the server\n > pod="a/b"'

    routine = "I1218 09:00:00.000000 1 a.go:1] Caches are synced"
    (found,) = read(shell, tmp_path, [(0, error(1)), (1, routine), (10, error(2)), (30, error(3)), (31, routine)], form)
    assert found.text.split("\n")[1:] == ["attempt 3 has ended", "access denied by the server", '> pod="a/b"']
    assert (found.count, found.first, found.last, found.pause) == (3, NINE, NINE + 30, 20)
    assert (found.level, found.is_last) == ("error", False)


def test_a_message_begins_anew_after_a_long_pause(shell, tmp_path):
    (found,) = read(shell, tmp_path, [(second, f"{KLOG}no lease") for second in (0, 5, 900, 910, 920)])
    assert (found.first, found.count, found.earlier) == (NINE + 900, 3, 2)


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ('Traceback (most recent call last):\n  File "a.py", line 1\n    connect()\nOSError: no database', 4),
        ("java.io.IOException: start\n\tat a.B.c(B.java:1)\nCaused by: java.net.ConnectException: no database", 2),
        ("panic: no database\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:5 +0x1d", 1),
        ("Error: no database\nUsage:\n  shop [flags]\nFlags:\n      --fail   whether to fail", 1),
        (f"{KLOG}mount failed\nMounting command: mount\nOutput: no database", 3),
        ("there is no database", 1),
    ],
)
def test_the_last_words_of_any_program_are_kept_without_stack_and_help(shell, tmp_path, text, kept):
    (found,) = read(shell, tmp_path, [(0, "GET /cart 200"), (9, text)], source="pod shop_web-1_0a/web")
    assert (found.program, found.container, found.is_last) == ("shop/web-1", "web", True)
    assert (found.text.endswith("no database"), len(found.text.split("\n"))) == (True, kept)


def test_a_static_pod_of_the_control_plane_is_its_component(shell, tmp_path):
    line = '{"level":"warn","msg":"slow fdatasync"}'
    (found,) = read(shell, tmp_path, [(0, line)], source="pod kube-system_etcd-m1_0a/etcd")
    assert (found.program, found.container, found.level) == ("etcd", "", "warning")
