"""No recipient of a backup is dropped or added without a word."""

from pathlib import Path

import pyrage
import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError

ALICE, BOB = pyrage.x25519.Identity.generate(), pyrage.x25519.Identity.generate()
_SAM = Ed25519PrivateKey.from_private_bytes(bytes(range(32)))
SAM = pyrage.ssh.Identity.from_buffer(_SAM.private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()))
KEYS = {
    "alice": str(ALICE.to_public()),
    "bob": str(BOB.to_public()),
    "sam": _SAM.public_key().public_bytes(Encoding.OpenSSH, PublicFormat.OpenSSH).decode(),
}


@pytest.fixture(autouse=True)
def _files(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    files = {"sam.pub": "{sam} sam@home", "alice.pub": "{alice}\n", "a, b.pub": "{alice}\n{sam}", "empty": "# soon\n"}
    for name, text in files.items():
        Path(name).write_text(text.format(**KEYS))


def read(given):
    return keys.recipients(given.format(**KEYS) if isinstance(given, str) else [text.format(**KEYS) for text in given])


@pytest.mark.parametrize(
    "given",
    [
        *("sam.pub,alice.pub", "sam.pub alice.pub", "[sam.pub, 'alice.pub']", "a, b.pub", "sam.pub,alice.pub,"),
        *("{sam} sam at home,alice.pub", "{alice} # alice, {sam}", "{alice}#alice\n# team\n{sam} # sam\n"),
        *("{alice} {sam} sam", ["{alice} # alice, ops", "{sam} Sam, ops"], ["{alice}\r\n{sam}", "alice.pub", ""]),
    ],
    ids=str,
)
def test_each_who_is_named_opens_the_backup(given):
    found = read(given)
    sealed = pyrage.encrypt(b"data", found)
    assert (len(found), pyrage.decrypt(sealed, [ALICE]), pyrage.decrypt(sealed, [SAM])) == (2, b"data", b"data")


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ("sam.pub,bob.pub", "item 2: bob.pub is neither a public key nor a file"),
        (["{sam}", "bob"], "item 2: bob is neither"),
        ("{sam},bob.pub", "item 2: bob.pub is neither"),
        ("{sam} sam bob.pub", "item 1: a file follows the key"),
        ("{sam} {bob}", "item 1: a second key is in the comment"),
        (["{alice} # alice, {bob} # bob"], "item 1: a second key"),
        ("sam.pub,empty", "empty in kuberevive_backup_recipients has no public key"),
        ("ssh-ed25519", "item 1: ssh-ed25519 is neither"),
        ("sam.pub,.", r"item 2: \. is neither"),
    ],
    ids=str,
)
def test_an_item_that_is_no_key_is_named(given, words):
    with pytest.raises(BackupError, match=words):
        read(given)


@pytest.mark.parametrize(
    "line", ["hunter2", "{sam} sam@home{sam}", "{sam} {bob}", "{bob} bob", "{bob},{alice}", "ssh-ed25519 AAAAC3"]
)
def test_a_line_that_is_not_one_key_is_named_and_not_shown(line):
    Path("team").write_text(f"# team\n{{sam}} sam\n{line}\n".format(**KEYS))
    with pytest.raises(BackupError, match=r"^team, line 3") as error:
        read("team")
    assert "hunter2" not in str(error.value)
