"""A master's encryption configurations on their way: what did not come whole is asked for once more, and then said."""

from __future__ import annotations

import base64
from typing import Any

import pytest
from builders.sealed import sealed
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.encryption.encryption_client import (
    EncryptionClient,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.transfer.keyring import Keyring, KeyringError

PATH = "/etc/kubernetes/secrets.conf"
WHOLE = f"@file {PATH}\n{base64.b64encode(b'kind: EncryptionConfiguration').decode()}\n"


def client(*texts: str) -> tuple[EncryptionClient, list[str]]:
    """With a node that only pretends: each text is one answer."""
    left = list(texts)

    def answer(script: str, args: dict[str, Any], host: str) -> str:
        assert (script, host) == ("encryption_keys", "m1")
        text = left.pop(0)
        if text == "refused":
            return "@refused no_openssl there is no openssl on this node\n"
        value = "" if text == "lost" else f"@value sealed {sealed(text, args['cert'])}\n"
        return f"{value}@done\n"

    return EncryptionClient(Work(answer, "m2")), left


@pytest.mark.parametrize("texts", [(WHOLE,), ("lost", WHOLE), ("", WHOLE)], ids=["at once", "lost", "empty"])
@pytest.mark.needs("openssl")
def test_what_did_not_come_whole_is_asked_for_once_more(texts: tuple[str, ...]) -> None:
    made, _ = client(*texts)
    made.fetch("m1", PATH)
    assert made.keyring.content("m1", PATH) == b"kind: EncryptionConfiguration"


@pytest.mark.parametrize(
    ("texts", "why"),
    [(("", ""), f"neither {PATH} nor another file of its kind"), (("", "lost"), "the answer was incomplete")],
)
@pytest.mark.needs("openssl")
def test_the_second_failure_is_reported(texts: tuple[str, ...], why: str) -> None:
    with pytest.raises(KeyringError, match=why):
        client(*texts)[0].fetch("m1", PATH)


def test_a_refusal_is_not_asked_again() -> None:
    made, left = client("refused", WHOLE)
    with pytest.raises(KeyringError, match="there is no openssl on this node"):
        made.fetch("m1", PATH)
    assert left == [WHOLE]


@pytest.mark.needs("openssl")
def test_an_envelope_that_is_cut_off_anywhere_is_refused():
    keyring = Keyring()
    whole = base64.b64decode(sealed(WHOLE, keyring.certificate()))
    for length in range(len(whole)):
        with pytest.raises(KeyringError, match="incomplete"):
            keyring.add("m1", PATH, base64.b64encode(whole[:length]).decode())
