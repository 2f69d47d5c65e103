"""For kubeconfigs in any style and shell, the right certificate is reported and used, and no key or token leaves."""

from __future__ import annotations

import base64
import json
import re
import resource
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.pki_host import Host, openssl
from builders.probe_functions import probe_section
from builders.rewritten import FORMS

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import (
    Cert,
    cert_of_kubeconfig,
    with_key,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section

pytestmark = pytest.mark.needs("openssl")

TOKEN = "eyJhbGciOiJSUzI1NiJ9.c2VjcmV0"
CURRENT = {"cluster": "ours", "user": "admin"}


def _text(config: Any, **values: Any) -> str:
    return str(yaml.safe_dump(config, sort_keys=False, **{"width": 99999, **values}))


def _long(text: str, begin: str, between: str, end: str) -> str:
    """Every long value in pieces, as some programs write them."""
    return re.sub(r"[\w+/=]{100,}", lambda found: begin + between.join(re.findall(".{1,70}", found[0])) + end, text)


WRITTEN: dict[str, Callable[[str], str]] = {
    "as kubectl does": lambda text: text,
    **FORMS,
    "JSON in one line": lambda text: json.dumps(yaml.safe_load(text)),
    "braces in blocks": lambda text: _text(yaml.safe_load(text), default_flow_style=None),
    "all in double quotes": lambda text: _text(yaml.safe_load(text), default_style='"'),
    "all in single quotes": lambda text: _text(yaml.safe_load(text), default_style="'", indent=4),
    "keys by the alphabet": lambda text: str(yaml.safe_dump(yaml.safe_load(text), width=99999)),
    "as an editor on Windows does": lambda text: "\ufeff" + text.replace("\n", "\r\n"),
    "comments": lambda text: "# {ours}\n" + text.replace("\n", ' # not "theirs"\n'),
    "folded by js-yaml": lambda text: _long(text, ">-\n        ", "", ""),
    "broken by Rancher": lambda text: _long(text, '"', "\\\n        ", '"'),
    "lines of base64": lambda text: _long(text, "|\n        ", "\n        ", ""),
}


@dataclass
class Logins:
    """Certificates with keys, and a kubeconfig with several clusters and users whose current one is not the first."""

    host: Host

    def __post_init__(self) -> None:
        self.files = {name: self.host.sign(name, f"/CN={name}", days="9") for name in ("stranger", "admin")}
        self.ca = base64.b64encode(self.host.ca.read_bytes()).decode()

    def embedded(self, name: str) -> dict[str, str]:
        crt, key = (base64.b64encode(path.read_bytes()).decode() for path in self.files[name])
        return {"client-key-data": key, "client-certificate-data": crt}

    def config(self, **user: Any) -> dict[str, Any]:
        """user: how the current one logs in."""
        exec_ = {"command": "aws", "args": ["--token", TOKEN], "env": [{"name": "server", "value": TOKEN}]}
        users = {"stranger": self.embedded("stranger"), "cloud": {"exec": exec_}}
        users |= {"admin": user or self.embedded("admin"), "robot": {"token": TOKEN}}
        clusters = {"theirs": {"server": "https://theirs:6443"}, "ours": {"server": "https://ours:6443"}}
        clusters["ours"]["certificate-authority-data"] = self.ca
        contexts = {"theirs": {"cluster": "theirs", "user": "stranger"}, "ours": CURRENT}
        return {
            "apiVersion": "v1",
            "clusters": [{"cluster": each, "name": name} for name, each in clusters.items()],
            "contexts": [{"context": each, "name": name} for name, each in contexts.items()],
            "current-context": "ours",
            "kind": "Config",
            "preferences": {},
            "users": [{"name": name, "user": each} for name, each in users.items()],
        }

    def secret(self, output: str) -> list[str]:
        """What of keys and tokens is in there, in whichever of their two codings."""
        parts = [TOKEN]
        for _, key in self.files.values():
            text = key.read_text()
            own = text.index("\n") + 11  # behind the header and what every key begins with; the public half comes last
            parts += [text[own : own + 40], base64.b64encode(text[own // 3 * 3 + 3 : own + 36].encode()).decode()]
        return [part for part in parts if any(part[i : i + 10] in output for i in range(len(part) - 9))]


@pytest.fixture(scope="module")
def logins(tmp_path_factory: pytest.TempPathFactory) -> Logins:
    return Logins(Host(tmp_path_factory.mktemp("logins"), ["dash"]))


CURL = """\
while [ $# -gt 0 ]; do
  case $1 in --cert) openssl x509 -noout -subject <"$2" ;; --key) openssl pkey -pubout <"$2" | sha256sum ;; esac
  shift
done"""
# The kubelet's section and the control plane's look at it, and the API is asked with it.
WORDS = """\
KUBELET_KUBECONFIG='@' KUBELET_PKI=/nowhere KUBELET_TEXT= KUBELET_CONFIG=/nowhere KR_PKI=/nowhere
kr_kubelet_credentials
kr_pki_conf admin.conf kubeconfig '@'
kr_val beside "$KR_PEMS"
kr_val server "$(kr_conf_word '@' server)"
kr_val asked "$(kr_as '@' ca 3 url | tr '\\n' ' ')\""""


def look(shell: list[str], folder: Path, text: str, crt: str = "", key: str = "") -> tuple[Section, Cert]:
    """Return the node's output and the parsed certificate. crt and key are the apiserver's kubelet client pair."""
    path = folder / "admin.conf"
    path.write_text(text, newline="")
    (folder / "bin").mkdir(exist_ok=True)
    (folder / "bin/curl").write_text(f"#!/bin/sh\n{CURL}\n")
    (folder / "bin/curl").chmod(0o755)
    output = probe_section(shell, WORDS.replace("@", str(path)), folder / "bin", KR_ARG_CERT=crt, KR_ARG_KEY=key)
    cert = cert_of_kubeconfig("admin.conf", "kubeconfig", output.file(str(path)), output.files)
    return output, with_key(cert, output.keys.get(cert.key_path))


def half(crt: Path) -> str:
    """The public half, as the stand-in for curl says it of the key that it is given."""
    return openssl("dgst", "-sha256", "-r", text=openssl("x509", "-in", str(crt), "-noout", "-pubkey")).split()[0]


@pytest.mark.parametrize("form", WRITTEN)
def test_however_it_is_written_the_current_user_is_reported_and_asked_with(
    shell: list[str], tmp_path: Path, logins: Logins, form: str
) -> None:
    output, cert = look(shell, tmp_path, WRITTEN[form](_text(logins.config())))
    assert logins.secret(str(output)) == []
    assert (cert.state, cert.common_name, cert.key_state) == ("ok", "admin", "ok")
    assert (cert.server, cert.cluster_name) == ("https://ours:6443", "ours")
    assert output.value("server") == cert.server
    assert output.value("asked").split() == ["subject=CN", "=", "admin", half(logins.files["admin"][0]), "-"]


def test_a_secret_would_be_seen(logins: Logins) -> None:
    for name in logins.files:
        key = logins.embedded(name)["client-key-data"]
        assert len(logins.secret(key)) == len(logins.secret(base64.b64decode(key).decode())) == 1
    assert logins.secret(str([logins.embedded(n)["client-certificate-data"] for n in logins.files]) + logins.ca) == []


@pytest.mark.parametrize("form", ["as kubectl does", "json", "flow style"])
@pytest.mark.parametrize(
    ("user", "state"),
    [
        ({"token": TOKEN}, "ok"),
        ({"tokenFile": "/var/run/token"}, "ok"),
        ({"exec": {"command": "aws", "args": [TOKEN]}}, "ok"),
        ({"username": "admin", "password": TOKEN}, "ok"),
        ({}, "unparsable"),
    ],
    ids=["token", "file of a token", "plugin", "password", "nothing"],
)
def test_who_logs_in_without_a_certificate_is_neither_judged_by_another_nodes_nor_asked_for_as_nobody(
    shell: list[str], tmp_path: Path, logins: Logins, form: str, user: dict[str, Any], state: str
) -> None:
    config = logins.config(**(user or {"as": "x"}))
    output, cert = look(shell, tmp_path, WRITTEN[form](_text(config)))
    assert logins.secret(str(output)) == []
    assert (cert.state, cert.subject, cert.server) == (state, "", "https://ours:6443")
    assert "no client certificate can be read" in output.value("asked")
    output, _ = look(shell, tmp_path, WRITTEN[form](_text(config)), *map(str, logins.files["stranger"]))
    assert "CN = stranger" in output.value("asked")


@pytest.mark.parametrize("form", ["as kubectl does", "json", "flow style", "all in double quotes"])
def test_files_that_it_names_are_looked_for_beside_it(
    shell: list[str], tmp_path: Path, logins: Logins, form: str
) -> None:
    (tmp_path / "pki").symlink_to(logins.host.pki)
    user = {"client-certificate": "pki/admin.crt", "client-key": "pki/admin.key"}
    output, cert = look(shell, tmp_path, WRITTEN[form](_text(logins.config(**user))))
    assert logins.secret(str(output)) == []
    assert (cert.common_name, cert.cert_path, cert.key_state) == ("admin", f"{tmp_path}/pki/admin.crt", "ok")
    assert set(output.value("beside").split()) == {f"{tmp_path}/pki/admin.crt"}
    assert output.value("asked").split()[2:4] == ["admin", half(logins.files["admin"][0])]


def _unusual(logins: Logins, name: str) -> str:
    text = _text(logins.config())
    key = logins.embedded("admin")["client-key-data"]
    crt = logins.embedded("admin")["client-certificate-data"]
    both = base64.b64encode(base64.b64decode(crt) + base64.b64decode(key)).decode()
    return {
        "an anchor": text.replace("name: admin\n", "name: &who admin\n").replace("user: admin", "user: *who"),
        "a tag": text.replace("client-key-data: ", "client-key-data: !!binary "),
        "a key with a question mark": text.replace(f"client-key-data: {key}", f"? client-key-data\n    : {key}"),
        "a key twice": text.replace("kind: Config", "kind: Config\nusers: []"),
        "tabs": text.replace("    client-key-data", "\tclient-key-data"),
        "a quote without an end": text.replace("name: admin\n", 'name: "admin\n'),
        "a torn list": FORMS["flow style"](text)[:-9],
        "a key beside the certificate": text.replace(crt, both),
        "a key in the place of the certificate": text.replace(crt, key),
    }[name]


@pytest.mark.parametrize(
    "name",
    [
        *("an anchor", "a tag", "a key with a question mark", "a key twice", "tabs", "a quote without an end"),
        *("a torn list", "a key beside the certificate", "a key in the place of the certificate"),
    ],
)
def test_what_is_not_understood_for_certain_stays_on_the_node(
    shell: list[str], tmp_path: Path, logins: Logins, name: str
) -> None:
    output, cert = look(shell, tmp_path, _unusual(logins, name))
    assert logins.secret(str(output)) == []
    assert (cert.state, output.file(str(tmp_path / "admin.conf")).content) == ("withheld", "")
    if "certificate" not in name:
        assert output.value("server") == ""
        assert "no client certificate can be read" in output.value("asked")


@pytest.mark.parametrize(
    ("users", "state"),
    [
        (f'{{"users": [{{"user": {{"client-key-data": "{TOKEN}"}}}}]}}', "ok"),
        (f'users:\n- user:\n    "client-key-data": {TOKEN}\n', "ok"),
        (f"users:\n- user: {{client-key-data: {TOKEN}}}\n", "ok"),
        (f"users:\n- {{user: {{token: {TOKEN}}}}}\n", "ok"),
        (f"users:\n- user:\n    client-certificate-data: >-\n      {TOKEN}\n", "ok"),
        (f"users:\n- user:\n    client-certificate-data:\n      {TOKEN}\n", "ok"),
        (f"users:\n- user:\n\tclient-key-data: {TOKEN}\n", "withheld"),
        (f"users:\n- user:\n    ? client-key-data\n    : {TOKEN}\n", "withheld"),
        (f'users:\n- name: "a\n{TOKEN}"\n', "withheld"),
        (f"users:\n-----BEGIN PRIVATE KEY-----\n{TOKEN}\n-----END PRIVATE KEY-----\n", "withheld"),
    ],
)
def test_of_a_kubeconfig_in_another_form_no_secret_is_sent(
    shell: list[str], tmp_path: Path, users: str, state: str
) -> None:
    path = tmp_path / "config"
    path.write_text(users)
    fact = probe_section(shell, f"kr_kubeconfig '{path}'").file(str(path))
    assert TOKEN not in fact.content
    assert (fact.state, fact.size) == (state, len(users))


def test_a_password_in_an_address_stays_on_the_node(shell: list[str], tmp_path: Path, logins: Logins) -> None:
    text = _text(logins.config()).replace("https://ours", f"https://eve:{TOKEN}@ours")
    path = tmp_path / "config"
    path.write_text(text)
    output = probe_section(shell, f"kr_kubeconfig '{path}'")
    assert logins.secret(str(output)) == []
    assert cert_of_kubeconfig("", "kubeconfig", output.file(str(path)), {}).server == "https://blanked@ours:6443"


@pytest.mark.parametrize("form", ["as kubectl does", "JSON in one line"])
def test_a_file_of_many_users_takes_no_longer_than_it_is_long(
    shell: list[str], tmp_path: Path, logins: Logins, form: str
) -> None:
    def seconds(users: int) -> float:
        config = logins.config()
        config["users"] += [{"name": f"u{n}", "user": logins.embedded("stranger")} for n in range(users)]
        (tmp_path / "config").write_text(WRITTEN[form](str(yaml.dump(config, Dumper=yaml.CSafeDumper, width=99999))))
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        output = probe_section(shell, f"kr_kubeconfig '{tmp_path}/config'")
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        assert cert_of_kubeconfig("", "", output.file(f"{tmp_path}/config"), {}).common_name == "admin"
        return after.ru_utime - before.ru_utime

    assert seconds(1600) < 10 * max(seconds(400), 0.05)
