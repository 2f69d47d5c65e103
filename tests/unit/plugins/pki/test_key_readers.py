"""Who needs a private key that every user of a node can read, under every shell."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.probe_functions import probe_section

SECRET = "MIIEsecret"


@pytest.mark.needs("root")
@pytest.mark.parametrize(
    ("mode", "folder", "user", "told"),
    [
        (0o644, 0o755, 0, "644|0|0|"),
        (0o644, 0o755, 998, "644|0|0|998 997 5 6 "),  # etcd has it from its environment
        (0o644, 0o755, None, "644|0|0|?"),  # told to a component that does not run
        (0o640, 0o755, 998, None),
        (0o644, 0o750, 998, None),  # only some come so far
    ],
)
def test_a_key_that_everybody_can_read_comes_with_who_needs_it(
    shell: list[str], public_path: Path, mode: int, folder: int, user: int | None, told: str | None
) -> None:
    pki, process = public_path / "pki", public_path / "root" / "proc" / "7"
    pki.mkdir()
    process.mkdir(parents=True)
    key = pki / "server.key"
    key.write_text(f"-----BEGIN PRIVATE KEY-----\n{SECRET}\n-----END PRIVATE KEY-----\n")
    key.chmod(mode)
    pki.chmod(folder)
    if user is not None:
        (process / "comm").write_text("etcd\n")
        (process / "cmdline").write_text("etcd\0")
        for place in ("self", "7"):
            (process.parent / place / "ns").mkdir(parents=True)
        (process.parent / "self/ns/net").touch()
        (process / "ns/net").hardlink_to(process.parent / "self/ns/net")
        (process.parent / "8").mkdir()  # kube-apiserver is root's
        (process.parent / "8/cmdline").write_text(f"kube-apiserver\0--etcd-keyfile={key}\0")
        (process.parent / "8/status").write_text("Name:\tkube-apiserver\nUid:\t0\t0\t0\t0\nGid:\t0\t0\t0\t0\n")
        (process / "status").write_text(f"Name:\tetcd\nUid:\t0\t{user}\t0\t0\nGid:\t0\t997\t0\t0\nGroups:\t5 6 \n")
    script = (
        f"APISERVER_TEXT= KCM_TEXT= SCHEDULER_TEXT= ETCD_TEXT='--key-file={key}' KR_PAIRS='\nmode|-|{key}'; kr_pki_keys"
    )
    reported = probe_section(shell, script, root=public_path / "root")
    assert reported.value("open_key") == (f"{key}|{told}" if told is not None else "")
    assert SECRET not in str(reported)
