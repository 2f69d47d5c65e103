"""What a new user of backups meets first."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from kuberevive.backup_key import offer_key
from kuberevive.commands import UsageError
from kuberevive.playbooks import Result

PRIVATE = Path("kuberevive-backup.key")


@pytest.fixture(autouse=True)
def _empty_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def offer(answer, error=None):
    terminal = Mock(ask=Mock(return_value=answer))
    public = offer_key(Result(2, errors=[error or keys.no_recipient()]), terminal)
    assert "AGE-SECRET" not in str(terminal.mock_calls)
    return public


def test_the_key_is_made_once_and_then_used_again():
    public = offer("y")
    (identity,) = keys.identities(str(PRIVATE))
    assert PRIVATE.stat().st_mode & 0o777 == 0o600
    PRIVATE.unlink()
    assert (offer("y"), PRIVATE.exists()) == (public, False)
    assert [str(each) for each in keys.recipients([public])] == [str(identity.to_public())]


def test_without_a_terminal_the_key_of_the_first_backup_is_advised():
    assert "offers to make a key" in keys.no_recipient()
    public = offer("y")
    with pytest.raises(BackupError, match=f"This directory has one: .* -e kuberevive_backup_recipients={public}$"):
        keys.recipients([])


def test_no_key_is_made_without_a_yes_or_after_another_error():
    assert (offer(""), offer("y", "no quorum"), list(Path().iterdir())) == ("", "", [])


def test_a_private_key_is_never_replaced():
    PRIVATE.write_text("mine")
    with pytest.raises(UsageError, match="File exists"):
        offer("y")
    assert (PRIVATE.read_text(), list(Path().iterdir())) == ("mine", [PRIVATE])
