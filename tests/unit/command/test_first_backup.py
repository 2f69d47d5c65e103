"""What a new user of backups meets first."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import NoRecipient
from kuberevive.backup_key import offer_key
from kuberevive.commands import UsageError
from kuberevive.playbooks import Result

PRIVATE = Path("kuberevive-backup.key")


@pytest.fixture(autouse=True)
def _empty_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def offer(answer, said=None):
    terminal = Mock(ask=Mock(return_value=answer))
    result = Result(2, actions={"backup": {"m1": said or {"public_key": str(keys.PUBLIC_FILE)}}})
    public = offer_key(result, terminal)
    assert "AGE-SECRET" not in str(terminal.mock_calls)
    return public


def test_the_key_is_made_once_and_then_used_again():
    public = offer("y")
    (identity,) = keys.identities(str(PRIVATE))
    assert PRIVATE.stat().st_mode & 0o777 == 0o600
    PRIVATE.unlink()
    assert (offer("y"), PRIVATE.exists()) == (public, False)
    assert [str(each) for each in keys.recipients([public])] == [str(identity.to_public())]


def test_a_second_backup_uses_the_key_of_the_first_unless_others_are_named():
    with pytest.raises(NoRecipient, match="offers to make a key"):
        keys.recipients(keys.or_usual([]))
    offer("y")
    (identity,) = keys.identities(str(PRIVATE))
    for nothing in ([], "", None):
        assert [str(each) for each in keys.recipients(keys.or_usual(nothing))] == [str(identity.to_public())]
    assert keys.or_usual("other.pub") == "other.pub"


@pytest.mark.parametrize(("path", "mode"), [(".", 0o1777), (".", 0o770), (keys.PUBLIC_FILE, 0o666)])
def test_a_key_that_others_could_have_put_there_is_only_advised(path, mode):
    offer("y")
    Path(path).chmod(mode)
    with pytest.raises(NoRecipient, match=f"other users .* -e kuberevive_backup_recipients={keys.PUBLIC_FILE}$"):
        keys.or_usual([])


def test_no_key_is_made_without_a_yes_or_after_another_error():
    assert (offer(""), offer("y", {"msg": "no quorum"}), list(Path().iterdir())) == ("", "", [])


def test_a_private_key_is_never_replaced():
    PRIVATE.write_text("mine")
    with pytest.raises(UsageError, match="File exists"):
        offer("y")
    assert (PRIVATE.read_text(), list(Path().iterdir())) == ("mine", [PRIVATE])
