"""How a lost quorum's new data is made, in the three shells: from a copy that answers, a database or a snapshot."""

from __future__ import annotations

import base64
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from builders.etcd_node import FIRST, MANIFEST, Node, etcd_node
from builders.probe_functions import probe_section

pytestmark = pytest.mark.needs("kill")


@pytest.fixture(params=[MANIFEST, FIRST], ids=["joined", "first"])
def node(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Node]:
    with etcd_node(tmp_path, request.param) as made:
        yield made


RESTORE = {
    "script": "etcd_files.sh etcd_keep.sh etcd_tools.sh etcd_restore.sh",
    "HOST": "m2",
    "RUNTIME": "docker",
    "BUMP": "1000000000",
    "SOURCE": "member",
    "ENDPOINT": "https://127.0.0.1:2379",
    "PEER_URLS": "https://10.77.0.12:2380",
    "REVISION": "42",
    **dict.fromkeys(("CA", "CERT", "KEY"), "/x"),
}


DOCKER = """#!/bin/sh
case $1 in create) echo 1f2e ;; cp) cp {home}/image/* "$3" ;; esac
"""


def program(path: Path, text: str) -> None:
    path.parent.mkdir(exist_ok=True)
    path.write_text(text, encoding="utf-8")
    path.chmod(0o755)


def survivor(node: Node, answer: str, key: str = "/registry/namespaces/kube-system") -> None:
    """Its etcd runs, and so does the copy's, whatever its flags; what is asked of the copy gets that answer."""
    keys = f"case $* in *keys_only*) echo {base64.b64encode(key.encode()).decode()}; exit ;; esac"
    program(node.home / "bin" / "curl", f"#!/bin/sh\n{keys}\necho '{answer}'\n")
    for name in ("ctr", "etcdctl", "etcdutl"):  # not those of the machine that runs the tests
        program(node.home / "bin" / name, "#!/bin/sh\nexit 1\n")
    program(node.home / "bin" / "docker", DOCKER.format(home=node.home))
    (node.home / "etcd/member/wal").mkdir()
    subprocess.run([node.home / "bin/systemctl", "start"], check=True)


@pytest.mark.parametrize("prefix", ["/registry", "/kubernetes", "/k8s"])
def test_a_copy_that_answers_takes_the_place_of_the_data(node: Node, shell: list[str], prefix: str) -> None:
    before = node.read("manifests/etcd.yaml")
    survivor(node, '{"header":{"revision":"42"},"count":"7"}', f"{prefix}/namespaces/kube-system")
    answer = node.run(shell, "", **RESTORE)
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert "@did the copy of the data answers: revision 42, 7 keys" in answer.stdout
    assert node.read("etcd/member/restored-from").splitlines()[1].isdigit()  # clients may have seen later revisions
    assert node.read("etcd/member/snap/db") == "old"
    assert node.read(f"vault/try/files{node.home}/etcd/member/snap/db") == "old"
    kept = node.home / f"vault/try/files{node.home}/etcd/member"
    checked = subprocess.check_output(["sha256sum", "-c", node.home / "vault/try/etcd-member.sha256"], cwd=kept)
    assert checked == b"./snap/db: OK\n"
    for noted in ("left try data ", "restored etcd at revision 42"):  # by which it can be undone
        assert f"\t{noted}\n" in node.read("vault/try/journal")
    assert [p.name for p in (node.home / "etcd").iterdir()] == ["member"]
    assert node.read("manifests/etcd.yaml") == before
    assert (node.home / "manifests/kube-apiserver.yaml").exists()
    assert not (node.home / "kuberevive-held").exists()
    assert node.read("kubelet") == "active\n"


def test_the_copy_gets_a_configuration_file_of_its_own(node, shell, monkeypatch):
    (node.home / "etcd.yml").write_text(f"data-dir:\n  {node.home}/etcd\nname: m2\nforce-new-cluster: false")
    monkeypatch.setenv("ETCD_CONFIG_FILE", f"{node.home}/etcd.yml")
    survivor(node, '{"header":{"revision":"42"},"count":"7"}')
    trial = node.home / "etcd/kuberevive-restore"
    program(node.home / "bin/curl", node.read("bin/curl").replace("\n", f"\ncp {trial}/config {node.home}/used\n", 1))
    answer = node.run(shell, "", **RESTORE)
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert node.read("used").splitlines() == [
        "name: m2",
        f"data-dir: {trial}",
        f"wal-dir: {trial}/member/wal",
        "force-new-cluster: true",
        "listen-client-urls: https://127.0.0.1:2379",
        "listen-peer-urls: https://127.0.0.1:2380",
    ]


def test_a_configuration_file_in_json_is_refused_before_etcd_is_stopped(node, shell, monkeypatch):
    (node.home / "etcd.json").write_text('{"name": "m2"}')
    monkeypatch.setenv("ETCD_CONFIG_FILE", f"{node.home}/etcd.json")
    survivor(node, "")
    answer = node.run(shell, "", **RESTORE)
    assert "not YAML with one setting per line" in answer.stdout
    assert "stop" not in node.read("systemctl.log")


@pytest.mark.parametrize("answer", ['{"header":{"revision":"41"},"count":"7"}', '{"header":{"revision":"42"}}'])
def test_after_a_copy_that_lacks_something_all_is_as_it_was(node: Node, shell: list[str], answer: str) -> None:
    survivor(node, answer)
    inode = (node.home / "etcd/member").stat().st_ino
    done = node.run(shell, "", **RESTORE)
    assert done.returncode == 4, done.stdout + done.stderr
    assert "@failed the copy " in done.stdout
    assert (node.home / "etcd/member").stat().st_ino == inode
    assert [p.name for p in (node.home / "etcd").iterdir()] == ["member"]
    assert sorted(p.name for p in (node.home / "manifests").iterdir()) == ["etcd.yaml", "kube-apiserver.yaml"]
    assert node.read("kubelet") == "active\n"


@pytest.mark.needs("root")
def test_a_survivor_that_has_lost_its_old_keys_is_no_source(node: Node, shell: list[str]) -> None:
    """After a torn power cut, one had the right revision, and 75 keys of the last seconds."""
    survivor(node, '{"header":{"revision":"42"},"count":"75"}', "/registry/configmaps/load/c1-1")
    inode = (node.home / "etcd/member").stat().st_ino
    done = node.run(shell, "", **RESTORE)
    assert "@failed the data has only 75 keys, and no namespace kube-system" in done.stdout
    assert (node.home / "etcd/member").stat().st_ino == inode
    assert not (node.home / "manifests/etcd.yaml").exists()
    assert node.read("kuberevive-held/etcd-why").startswith("unusable ")
    assert node.read("kuberevive-held/etcd-damaged").endswith("/etcd/member/snap/db\n")


NEW = "/registry/namespaces/kube-system\n"
TOOL = """#!/bin/bash
case "$2 $3" in
  "restore --help") echo "--skip-hash-check --bump-revision" ;;
  restore*)
    echo "$*" >{home}/asked
    while [ "$1" != --data-dir ]; do shift || exit 1; done
    mkdir -p "$2/member/snap" && echo /registry/namespaces/kube-system >"$2/member/snap/db" ;;
  status*) echo '{{"revision":9,"totalKey":{keys}}}' ;;
esac
"""


@pytest.mark.needs("root")
@pytest.mark.parametrize("keys", [7, 0])
def test_data_that_does_not_start_is_made_anew_from_the_database(node: Node, shell: list[str], keys: int) -> None:
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=keys))
    assert node.run(shell, "hold", WHY="unusable crc mismatch").returncode == 0
    database = {"SOURCE": "database", "DATABASE": f"{node.home}/etcd/member/snap/db", "NAME": "m2"}
    answer = node.run(shell, "", **{**RESTORE, **database})
    assert "--skip-hash-check" in node.read("asked")
    assert "--initial-cluster m2=https://10.77.0.12:2380 " in node.read("asked")
    assert "--initial-cluster-token try " in node.read("asked"), "old members that return would overwrite it"
    assert "--bump-revision 1000000000 --mark-compacted" in node.read("asked")
    assert [p.name for p in (node.home / "etcd").iterdir()] == ["member"]
    assert (node.home / "manifests/etcd.yaml").exists() is (keys > 0)
    assert (node.home / "kuberevive-held/etcd-why").exists() is (keys == 0)
    assert node.read("etcd/member/snap/db") == (NEW if keys else "old")
    if keys:
        assert answer.returncode == 0, answer.stdout + answer.stderr
        assert "@value bumped yes" in answer.stdout
        assert ": 7 records, with the old versions of keys" in answer.stdout, "a backup counts fewer, as keys"
        assert len(node.read("etcd/member/restored-from").splitlines()) == 1
        assert node.read(f"vault/try/files{node.home}/etcd/member/snap/db") == "old"
        assert "\trestored etcd at revision 9\n" in node.read("vault/try/journal")
    else:
        assert f"@failed {database['DATABASE']} could not be restored: it has no keys" in answer.stdout
        file = (node.home / "etcd/member/snap/db").stat()
        damaged = f"{file.st_size} {int(file.st_mtime)} {database['DATABASE']}\n"
        assert node.read("kuberevive-held/etcd-damaged") == damaged


@pytest.mark.parametrize(
    ("ends", "damaged"),
    [
        ("echo 'panic: invalid page type: 0: 4' >&2; exit 2", True),
        ("echo 'Error: no space left on device' >&2; exit 1", False),
        ("cp {bin}/full {bin}/df; exit 1", False),  # the disk has no room for the log either
    ],
)
def test_a_file_that_cannot_be_restored_is_not_offered_again(
    node: Node, shell: list[str], ends: str, damaged: bool
) -> None:
    survivor(node, "")
    program(node.home / "bin/full", "#!/bin/sh\necho; echo / 9 9 0\n")
    ends = ends.replace("{bin}", f"{node.home}/bin")
    program(
        node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7).replace("restore*)", f"restore*) {ends};")
    )
    saved = node.home / "nightly.db"
    saved.write_bytes(b"x" * (512 * 9 + 32))
    done = node.run(shell, "", **{**RESTORE, "SOURCE": "snapshot", "DATABASE": str(saved), "NAME": "m2"})
    assert done.returncode == 4, done.stdout + done.stderr
    assert node.read("etcd/member/snap/db") == "old"
    assert (node.home / "kuberevive-held/etcd-damaged").exists() is damaged
    assert sorted(p.name for p in (node.home / "manifests").iterdir()) == ["etcd.yaml", "kube-apiserver.yaml"]


@pytest.mark.needs("root")
def test_where_nothing_is_left_it_is_made_from_a_snapshot(node: Node, shell: list[str]) -> None:
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7))
    assert node.run(shell, "hold", WHY="empty no data").returncode == 0
    shutil.rmtree(node.home / "etcd/member")
    saved = node.home / "nightly.db"
    saved.write_bytes(b"x" * (512 * 9 + 32))  # with its checksum
    answer = node.run(shell, "", **{**RESTORE, "SOURCE": "snapshot", "DATABASE": str(saved), "NAME": "m2"})
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert node.read("asked").startswith(f"snapshot restore {saved} --bump-revision ")
    assert "--skip-hash-check" not in node.read("asked")
    assert node.read("etcd/member/snap/db") == NEW
    assert (node.home / "manifests/etcd.yaml").exists()


@pytest.mark.parametrize(
    ("size", "free", "said"),
    [(512 * 9 + 7, 9_000_000, "ends in the middle of a page"), (512 * 9 + 32, 100, "@refused no_room")],
    ids=["torn", "disk too small"],
)
def test_what_is_not_restored(node: Node, shell: list[str], size: int, free: int, said: str) -> None:
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7))
    program(node.home / "bin" / "df", f"#!/bin/sh\necho; echo disk 10000000 1 {free} 9% /\n")
    saved = node.home / "nightly.db"
    saved.write_bytes(b"x" * size)
    done = node.run(shell, "", **{**RESTORE, "SOURCE": "snapshot", "DATABASE": str(saved), "NAME": "m2"})
    assert said in done.stdout
    assert node.read("etcd/member/snap/db") == "old"
    assert (node.home / "manifests/etcd.yaml").exists()


@pytest.mark.needs("root")
def test_proven_data_that_a_power_cut_left_is_a_source(node: Node, shell: list[str]) -> None:
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7))
    assert node.run(shell, "hold", WHY="empty no data").returncode == 0
    left = node.home / "etcd/kuberevive-restore/member"
    left.parent.mkdir()
    (node.home / "etcd/member").rename(left)
    (left / "snap/db").write_bytes(b"x" * 4096)
    places = f"KR_ETCD_DIR={node.home}/etcd KR_ETCD_DB={node.home}/etcd/member/snap/db"
    look = f"{places} KR_ETCD_DB_STATE=missing; kr_etcd_snapshots"
    assert f"{left}/snap/db" not in probe_section(shell, look).all("snapshot"), "it may be half a copy"
    (left / "restored-from").write_text("earlier")
    assert f"{left}/snap/db" in probe_section(shell, look).all("snapshot")
    answer = node.run(shell, "", **{**RESTORE, "SOURCE": "snapshot", "DATABASE": f"{left}/snap/db", "NAME": "m2"})
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert (node.read("etcd/member/snap/db"), (left / "snap/db").stat().st_size) == (NEW, 4096)


CTR = """#!/bin/sh
shift 2
[ "$4" = mount ] || exit 0
! grep -qsxF "$6" "$0.used" || exit 1
echo "$6" >>"$0.used"
mkdir -p "$6/usr/bin" && cp {home}/tools/etcdutl "$6/usr/bin"
"""


def test_the_image_is_mounted_again_after_the_rehearsal(node: Node, shell: list[str]) -> None:
    """Like containerd 2.2, this one remembers a mount point after the unmount."""
    survivor(node, "")
    program(node.home / "tools" / "etcdutl", TOOL.format(home=node.home, keys=7))
    program(node.home / "bin" / "ctr", CTR.format(home=node.home))
    database = {**RESTORE, "SOURCE": "database", "DATABASE": f"{node.home}/etcd/member/snap/db", "NAME": "m2"}
    for rehearsal in ("tools", ""):
        answer = node.run(shell, "", **{**database, "RUNTIME": "containerd"}, REHEARSAL=rehearsal)
        assert answer.returncode == 0, answer.stdout + answer.stderr


def test_without_a_tool_it_is_refused(node: Node, shell: list[str]) -> None:
    survivor(node, "")
    database = {"SOURCE": "database", "DATABASE": f"{node.home}/etcd/member/snap/db", "NAME": "m2"}
    answer = node.run(shell, "", **{**RESTORE, **database})
    assert (answer.returncode, "@refused no_tool" in answer.stdout) == (3, True), answer.stdout
    assert "@changed" not in answer.stdout
    assert node.read("etcd/member/snap/db") == "old"
    assert (node.home / "manifests/etcd.yaml").exists()


def test_a_snapshot_is_tried_and_nothing_is_stopped(node: Node, shell: list[str]) -> None:
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7))
    saved = node.home / "nightly.db"
    saved.write_bytes(b"x" * (512 * 9 + 32))
    before = node.read("systemctl.log")
    answer = node.run(
        shell, "", **{**RESTORE, "SOURCE": "snapshot", "DATABASE": str(saved), "NAME": "m2", "REHEARSAL": "whole"}
    )
    assert (answer.returncode, "@done" in answer.stdout, "@changed" in answer.stdout) == (0, True, False), answer.stdout
    assert "@value kept yes" in answer.stdout
    assert node.read("etcd/member/snap/db") == "old"
    assert [p.name for p in (node.home / "etcd").iterdir()] == ["member"]
    assert node.read("systemctl.log") == before


@pytest.mark.parametrize("source", ["member", "database"])
def test_the_program_is_proven_before_anything_is_stopped(node: Node, shell: list[str], source: str) -> None:
    """A member has its own; here is no tool that restores a file."""
    survivor(node, "")
    file = {"DATABASE": f"{node.home}/etcd/member/snap/db", "NAME": "m2"}
    answer = node.run(shell, "", **{**RESTORE, **file, "SOURCE": source, "REHEARSAL": "tools"})
    assert (answer.returncode, "@refused no_tool" in answer.stdout) == ((0, False) if source == "member" else (3, True))
    assert "@changed" not in answer.stdout
    assert [p.name for p in (node.home / "etcd").iterdir()] == ["member"]
    assert (node.home / "manifests/etcd.yaml").exists()


@pytest.mark.parametrize(
    ("version", "revision", "is_raised"),
    [("bash --version", 1_000_000_042, True), ("bash --version", 1_000_000_041, False), ("echo 0.1", 10**10, False)],
    ids=["raised", "it lacks a change", "tool of another version"],
)
def test_the_revision_of_a_survivor_is_raised(
    node: Node, shell: list[str], version: str, revision: int, is_raised: bool
) -> None:
    survivor(node, '{"header":{"revision":"42"},"count":"7"}')  # its etcd is a bash
    tool = TOOL.format(home=node.home, keys=7).replace(":9,", f":{revision},")
    program(node.home / "image" / "etcdutl", tool.replace("esac", f"*) {version} ;; esac"))
    answer = node.run(shell, "", **RESTORE, NAME="m2")
    assert (answer.returncode, "@value bumped yes" in answer.stdout) == (0, is_raised), answer.stdout
    assert node.read("etcd/member/snap/db") == (NEW if is_raised else "old")
    assert f"restored etcd at revision {revision if is_raised else 42}\n" in node.read("vault/try/journal")


def test_a_survivor_keeps_its_cluster_while_members_may_return(node: Node, shell: list[str]) -> None:
    survivor(node, '{"header":{"revision":"42"},"count":"7"}')
    program(
        node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7).replace("esac", "*) bash --version; esac")
    )
    assert node.run(shell, "", **RESTORE, NAME="m2", UNFENCED="true").returncode == 0
    assert not (node.home / "asked").exists()


def test_the_snapshot_of_an_etcd_for_events_is_not_restored(node: Node, shell: list[str]) -> None:
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7).replace("namespaces", "events"))
    saved = node.home / "events.db"
    saved.write_bytes(b"x" * (512 * 9 + 32))
    done = node.run(shell, "", **{**RESTORE, "SOURCE": "snapshot", "DATABASE": str(saved), "NAME": "m2"})
    assert ("it has no namespace kube-system" in done.stdout, node.read("etcd/member/snap/db")) == (True, "old")


@pytest.mark.needs("root")
@pytest.mark.parametrize("gone", ["", "etcd/member", "etcd"])
def test_restored_data_belongs_to_the_user_of_etcd(node: Node, shell: list[str], gone: str) -> None:
    """Seed 103: it had the owner of the old data, or of a new disk, and etcd did not start."""
    survivor(node, "")
    program(node.home / "image" / "etcdutl", TOOL.format(home=node.home, keys=7))
    shutil.copy(node.home / "etcd/member/snap/db", node.home / "db")
    if gone:
        shutil.rmtree(node.home / gone)
    database = {"SOURCE": "database", "DATABASE": f"{node.home}/db", "NAME": "m2", "USER": "1500"}
    answer = node.run(shell, "", **{**RESTORE, **database})
    assert answer.returncode == 0, answer.stdout + answer.stderr
    assert {path.stat().st_uid for path in (node.home / "etcd", *(node.home / "etcd").rglob("*"))} == {1500}
