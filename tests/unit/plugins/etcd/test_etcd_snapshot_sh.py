"""A snapshot comes from etcdctl or through the gateway, and only a whole one is called damaged."""

import base64
import hashlib
import json
import random
import shutil

import pytest
from builders.small_steps import Machine

DATA = random.Random(1).randbytes(20 * 32768 + 512)
WHOLE = DATA + hashlib.sha256(DATA).digest()
PEER = {f"peer_{word}": word for word in ("endpoint", "ca", "cert", "key")}
NO_ETCD = "kr_own_process() { false; }\n"
SAVES = 'for path; do :; done\ncase $1 in version) exit 0 ;; esac\n[ -z "${ETCDCTL_ENDPOINTS:-}" ] || exit 9\n'


def stream(snapshot, blank=""):
    """As etcd sends it; newer versions put a blank behind the colons at random."""
    body, end = snapshot[:-32], snapshot[-32:]
    blobs = [*(body[at : at + 32768] for at in range(0, len(body), 32768)), end]
    lines = [{"result": {"remaining_bytes": "7", "blob": base64.b64encode(blob).decode()}} for blob in blobs]
    return "".join(json.dumps(line, separators=(",", f":{blank}")) + "\n" for line in lines)


@pytest.fixture
def node(shell, tmp_path):
    machine = Machine(tmp_path, shell)
    machine.program("df", "echo; echo 'disk 100000000 9 90000000 9% /'")  # whatever this machine has free
    machine.program("etcdctl", "exit 127")
    machine.program("curl", f"cat {tmp_path}/stream")
    (tmp_path / "stream").write_text(stream(WHOLE))
    return machine


def save(node, before="", **more):
    answer = node.run("etcd_snapshot.sh", NO_ETCD + before, db_size=len(DATA), **PEER, **more)
    return answer, {path.name: path.read_bytes() for path in node.root.glob("vault/*/etcd-snapshot*")}


@pytest.mark.parametrize("blank", ["", " "])
def test_without_etcdctl_the_gateway_is_used(node, blank):
    (node.root / "stream").write_text(stream(WHOLE, blank))
    answer, files = save(node)
    assert (answer.done, files) == (True, {"etcd-snapshot.db": WHOLE})


def test_a_base64_that_stops_at_the_first_padding_will_do(node):
    node.program("base64", f'head -n 1 | {shutil.which("base64")} "$@"')
    assert save(node)[1] == {"etcd-snapshot.db": WHOLE}


def test_etcdctl_comes_first_and_gets_none_of_the_logins_variables(node):
    (node.root / "whole").write_bytes(WHOLE)
    node.program("etcdctl", f'{SAVES}cp {node.root}/whole "$path"')
    node.program("curl", "exit 7")
    assert save(node, "export ETCDCTL_ENDPOINTS=elsewhere")[1] == {"etcd-snapshot.db": WHOLE}


def test_if_etcdctl_fails_the_gateway_is_used(node):
    node.program("etcdctl", f'{SAVES}echo half >"$path.part"; exit 1')
    assert save(node)[1] == {"etcd-snapshot.db": WHOLE}


@pytest.mark.parametrize(
    ("curl", "why"),
    [
        ("head -n 9 @; echo 'curl: (56) reset by peer' >&2", "it ends before its checksum (curl: (56) reset by peer)"),
        ("head -c 100001 @", "it ends before its checksum"),
        ("""head -n 9 @; yes '{"result":{"remaining_bytes":"159744"}}' | head -n 99999""", "lacks its last pages"),
        ("head -n 9 @; sleep 600", "it made no progress for 2 s"),
        ("""echo '{"error":{"message":"permission denied"}}'""", "nothing has arrived ("),
    ],
)
def test_no_answer_is_no_wrong_checksum(node, curl, why):
    node.program("curl", curl.replace("@", f"{node.root}/stream"))
    answer, files = save(node, "KR_STALL=2")
    assert why in answer.failure
    assert "does not match" not in answer.failure
    assert files == {}


def test_a_whole_snapshot_with_other_bytes_is_damaged(node):
    (node.root / "stream").write_text(stream(b"x" + WHOLE[1:]))
    answer, files = save(node)
    assert ("it does not match its SHA-256 checksum" in answer.failure, files) == (True, {})


@pytest.mark.parametrize("content", [WHOLE, WHOLE[:-1]], ids=["whole", "cut"])
def test_the_operators_snapshot_is_taken_if_it_is_whole(node, content):
    (node.root / "own.db").write_bytes(content)
    answer, files = save(node, own=node.root / "own.db")
    assert (answer.values["snapshot"] == f"{node.root}/own.db", not files) == (content == WHOLE,) * 2


def test_without_room_the_refusal_has_the_figure_and_the_ways_on(node):
    node.program("df", "echo; echo 'disk 1000000 1 10000 99% /'")
    answer, files = save(node)
    assert answer.refused[0] == "no_room"
    assert "98 MiB must stay free: free 89 MiB more, or save one on another disk" in answer.refused[1]
    assert (answer.changed, files) == (False, {})
