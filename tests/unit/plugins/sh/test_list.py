"""kr_list against a server that pages, throttles, forgets revisions and cuts its answers."""

from __future__ import annotations

import base64
import json
import shlex
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest
from builders.listing import Reply, Request, listing
from builders.probe_functions import probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers import controllers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.lists import Listed, read_lists
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac import rbac

pytestmark = pytest.mark.needs("curl")

_ANONYMOUS = 'KR_URL=https://a KR_ARG_CA=ca; kr_as() { shift; kr_get "$@"; }'
# What would end a row, a page or an answer if it were not inside a string.
NASTY = ('}]}', '{"a":"\\', '\\"},{', "curl: (28) x", "\n@code=200\n", '"continue":"x"', "ä\u2028")  # fmt: skip


def compact(data: Any) -> str:
    return json.dumps(data, separators=(",", ":"))


def rows(count: int) -> list[dict[str, Any]]:
    return [{"cells": [f"n{i}", NASTY[i % len(NASTY)]], "object": {"items": [{}, {"a": {}}]}} for i in range(count)]


def page(request: Request, every: Sequence[Any]) -> Reply:
    start, limit = int(request.query.get("continue", 0)), int(request.query["limit"])
    more = {"continue": str(start + limit)} if start + limit < len(every) else {}
    table = {"kind": "Table", "metadata": more, "columnDefinitions": [{"name": "a"}, {"name": "b"}]}
    return Reply(200, compact({**table, "rows": every[start : start + limit] or None}).encode() + b"\n")


def whole(count: int) -> Listed:
    return Listed(200, tuple(map(compact, rows(count))))


class Asked:
    """Lists /0, /1 …, which have that many rows, in pages of three unless it says otherwise."""

    def __init__(self, shell: list[str], folder: Path) -> None:
        self.shell, self.folder = shell, folder

    def __call__(
        self, paths: str, instead: Callable[[Request, int], Reply | None] = lambda *_: None, before: str = ""
    ) -> list[Listed]:
        """instead: another reply, by the request and its number."""

        def answer(request: Request) -> Reply:
            return instead(request, len(self.server.asked)) or page(request, rows(int(request.path[1:])))

        slept = self.folder / "slept"
        slept.touch()
        words = f'KR_PAGE_ROWS=3; sleep() {{ echo "$1" >>{slept}; }}; {before}\nkr_list "$CONF" 30 {paths}'
        with listing(self.folder, answer) as self.server:
            said = self.server.output(self.shell, words)
        self.slept = sum(map(int, slept.read_text().split()))
        return read_lists("\n".join(said))


@pytest.fixture
def asked(shell: list[str], tmp_path: Path) -> Asked:
    return Asked(shell, tmp_path)


def test_short_lists_come_in_one_connection(asked: Asked) -> None:
    assert asked("/3 /0 '/1?a=b'") == [whole(3), whole(0), whole(1)]
    assert (asked.server.connections, asked.server.asked[2].query["a"]) == (1, "b")


def test_long_lists_come_page_by_page_in_their_order(asked: Asked) -> None:
    progress = asked.folder / "progress"
    assert asked("/1 /8 /4 /2", before=f"kr_progress() {{ echo >>{progress}; }}") == list(map(whole, (1, 8, 4, 2)))
    assert len(progress.read_text()) >= 5  # the pages of the two long ones


def test_the_token_of_custom_resources_follows_their_items(asked: Asked) -> None:
    first = Reply(200, b'{"items":[{"a":1},{"a":{}}],"kind":"XList","metadata":{"continue":"3"}}')
    (listed,) = asked("/4", lambda _, number: first if number == 1 else None)
    assert listed == Listed(200, ('{"a":1}', '{"a":{}}', whole(4).lines[3]))


def test_what_is_no_list_is_one_line(asked: Asked) -> None:
    assert asked("/version", lambda *_: Reply(200, b'{\n "a": {"b": 1}\n}')) == [Listed(200, ('{ "a": {"b": 1}}',))]


def test_it_waits_as_long_as_it_is_told(asked: Asked) -> None:
    busy = Reply(429, b"Too many requests\n", {"Warning": "299 - {", "Retry-After": "4"})
    assert asked("/5", lambda _, number: busy if number in (1, 3) else None) == [whole(5)]
    assert asked.slept == 8


def test_a_server_that_stays_busy_is_given_up_once_for_all_lists(asked: Asked) -> None:
    found = asked("/1 /2", lambda *_: Reply(429, b"Too many requests\n", {"retry-after": "20"}))
    assert [each.why for each in found] == ["it answers with HTTP 429: Too many requests"] * 2
    assert asked.slept == 20


@pytest.mark.parametrize(("token", "code"), [({"continue": "3"}, 200), ({}, 410)])
def test_a_revision_that_is_gone(asked: Asked, token: dict[str, str], code: int) -> None:
    def instead(request: Request, number: int) -> Reply | None:
        if number == 1:
            return Reply(200, page(request, rows(5)).body.replace(b'{"continue":"3"}', b'{"continue":"old"}'))
        status = {"kind": "Status", "metadata": token, "message": "too old"}
        return Reply(410, compact(status).encode()) if number == 2 else None

    assert asked("/5", instead) == [whole(5) if code == 200 else Listed(410, said="too old")]


@pytest.mark.parametrize(
    ("keep", "lost", "why"),
    [(-1, 1, "curl: (18)"), (90, 5, "curl: (18)"), (-4, 0, "cut off"), (0, 0, "cut off")],
    ids=["whole, but curl fails", "closed", "ends like a list", "empty"],
)
def test_a_list_with_a_cut_page_is_unread_and_costs_no_other(asked: Asked, keep: int, lost: int, why: str) -> None:
    def instead(request: Request, _: int) -> Reply | None:
        return Reply(200, page(request, rows(4)).body[:keep], lost=lost) if "continue" in request.query else None

    before, cut, after = asked("/1 /4 /2", instead)
    assert (before, after) == (whole(1), whole(2))
    assert (cut.code, cut.lines) == (0, ())
    assert why in cut.why


def test_a_page_that_is_cut_once_is_asked_again_and_no_row_comes_twice(asked: Asked) -> None:
    def instead(request: Request, number: int) -> Reply | None:
        return Reply(200, page(request, rows(5)).body[:-9], lost=9) if number == 2 else None

    assert asked("/5", instead) == [whole(5)]


def test_pages_without_end_are_given_up(asked: Asked) -> None:
    (listed,) = asked("/9", lambda *_: Reply(200, b'{"metadata":{"continue":"a"},"rows":[]}'))
    assert listed.why == "the next page is the same one again"
    found = asked("/1 /9 /1", before="KR_LIST_SECONDS=0")
    assert [each.why for each in found] == ["", *["the lists were not complete after 0 s"] * 2]


def test_a_late_page_gets_more_time_and_fewer_rows_once(shell: list[str], tmp_path: Path) -> None:
    path = tool(tmp_path, "curl", f'echo $* >>{tmp_path}/asked; printf "curl: (28) late\\n\\n@code=000\\n"')
    words = f"{_ANONYMOUS}; kr_out said kr_list conf 9 /a /b"
    assert read_lists(probe_section(shell, words, path).outputs["said"].text) == [Listed(0, (), "curl: (28) late")] * 2
    first, second = (tmp_path / "asked").read_text().split("-sSg")[1:]
    assert ("--max-time 3" in first, "limit=500" in first) == (True, True)
    assert ("--max-time 9" in second, "limit=101" in second) == (True, True)


@pytest.mark.parametrize(
    ("body", "code", "error"), [("", "000", "(60) untrusted"), ('{"rows":[]}', "200", "(18) closed")]
)
def test_an_old_curl_prints_its_message_after_the_code(
    shell: list[str], tmp_path: Path, body: str, code: str, error: str
) -> None:
    path = tool(tmp_path, "curl", f"printf '%s\\n' '{body}' @code={code} 'curl: {error}'")
    said = probe_section(shell, f"{_ANONYMOUS}; kr_out said kr_list conf 9 /a", path).outputs["said"].text
    assert read_lists(said) == [Listed(0, (), f"curl: {error}")]


def test_requests_that_fail_blind_nothing_else(shell: list[str], tmp_path: Path) -> None:
    def answer(request: Request) -> Reply:
        if "signing" in request.path:
            return Reply(200, b'{"rows":[{"cells":[', lost=99)
        return page(request, [{"cells": ["m1", "Ready", "<none>"]}] if request.path == "/api/v1/nodes" else [])

    with listing(tmp_path, answer) as server:
        facts = controllers.parse(server.section(shell, "kr_heartbeats"))
    assert (facts.api_answers, facts.nodes_listed, facts.requests, list(facts.unread)) == (
        True,
        True,
        None,
        ["requests"],
    )


@pytest.mark.parametrize("is_cut", [False, True])
def test_the_keys_of_etcd_are_paged_too(shell: list[str], tmp_path: Path, is_cut: bool) -> None:
    def coded(key: str) -> str:
        return base64.b64encode(f"/registry/clusterroles/{key}".encode()).decode()

    def said(key: str, **more: Any) -> str:
        return shlex.quote(compact({"header": {}, "kvs": [{"key": coded(key)}], **more}))

    last = f"{said('view')} | head -c 30" if is_cut else said("view")
    arms = f'*{coded("")}\\"*) printf %s {said("admin", more=True)} ;; *{coded("admin" + chr(0))}*) printf %s {last} ;;'
    path = tool(tmp_path, "curl", f"case $* in {arms} *) printf '{{}}' ;; esac; printf '\\n@code=200\\n'")
    words = "ETCD_TEXT=--listen-client-urls=https://a APISERVER_TEXT= KR_PKI=; kr_val api not_listening; kr_rbac_keys"
    facts = rbac.parse(probe_section(shell, words, path))
    assert (facts.source, list(facts.objects)) == (
        ("", []) if is_cut else ("etcd", ["ClusterRole admin", "ClusterRole view"])
    )


def test_a_node_without_gzip_sends_its_lists_as_they_are(shell: list[str]) -> None:
    section = probe_section(shell, "kr_have() { false; }; printf @code=200 | kr_blob objects")
    assert section.outputs["objects"].text == "@code=200"
