"""The playbooks of backups with bad input, on recorded nodes; and a real server with the API of S3, on this machine."""

from __future__ import annotations

import json
import subprocess
import time
from contextlib import ExitStack, suppress
from dataclasses import replace
from datetime import timedelta

import boto3
import pytest
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from builders.ansible_playbook import ansible_playbook
from builders.backups import CONTENTS, DATA, INDEX, Key, stored
from builders.ports import reserved_port
from builders.records import cluster_of
from builders.replayed import of_today, replayed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup import store
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.backups import authorities
from kr_lab.build import ensure_program

OURS = replace(INDEX, cluster=authorities(cluster_of(of_today("healthy"))).pop())


def play(tmp_path, playbook, situation="healthy", **values):
    """Exit code and text. A step on a node would leave the file "touched". Collecting evidence only reads."""
    step = f"case $sent in *kr_evidence_piece*) ;; *) touch {tmp_path}/touched ;; esac"
    hosts = replayed(tmp_path, step, situation)
    settings = {"report_dir": str(tmp_path), "backup": str(tmp_path / "backups"), **values}
    given = json.dumps({f"kuberevive_{name}": value for name, value in settings.items()})
    done = ansible_playbook("-i", str(hosts), f"playbooks/{playbook}.yml", "-e", given)
    assert not (tmp_path / "touched").exists()
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def test_the_first_run_says_how_to_make_and_keep_the_key(tmp_path):
    code, text = play(tmp_path, "backup")
    assert (code, "offers to make a key" in text, "two safe places" in text, "inspecting" in text) == (
        2,
        True,
        True,
        False,
    )


def test_a_destination_that_cannot_be_written_is_named_before_any_node_is_asked(tmp_path):
    (tmp_path / "file").write_text("")
    public = str(Key(tmp_path / "key").recipient)
    code, text = play(tmp_path, "backup", backup=str(tmp_path / "file/below"), backup_recipients=public)
    assert (code, "could not be written to (Not a directory)" in text, "inspecting" in text) == (2, True, False)


@pytest.mark.parametrize("fault", ["cut", "another cluster", "no key"])
def test_a_bad_backup_stops_a_repair_before_any_change(tmp_path, fault):
    key = Key(tmp_path / "key")
    ours = replace(INDEX, cluster=authorities(cluster_of(of_today("power-loss"))).pop())
    path = tmp_path / "backups" / stored(Directory(str(tmp_path / "backups")), key, ours if fault == "cut" else INDEX)
    path.write_bytes(path.read_bytes()[: -1 if fault == "cut" else None])
    code, text = play(
        tmp_path, "restore-cluster", "power-loss", backup=str(path), backup_key=key.path * (fault != "no key")
    )
    words = {
        "cut": "is cut off",
        "another cluster": "is the backup of another cluster",
        "no key": "kuberevive_backup_key=FILE",
    }
    assert (code, words[fault] in text, "Plan" in text) == (2, True, False), text


def test_a_bad_backup_does_not_stop_a_diagnosis(tmp_path):
    stored(Directory(str(tmp_path / "backups")), Key(tmp_path / "key"), OURS)
    _, text = play(tmp_path, "diagnose", backup_key=Key(tmp_path / "other").path)
    due = ("was not encrypted for this key", "Last backup: none is known.", "Verdict:")
    assert [words for words in due if words not in text] == [], text


@pytest.fixture
def new_port():
    with ExitStack() as stack:
        yield lambda: stack.enter_context(reserved_port())


@pytest.fixture
def credentials(monkeypatch):
    for name, value in {
        "ACCESS_KEY_ID": "test",
        "SECRET_ACCESS_KEY": "test",
        "DEFAULT_REGION": "test",
        "MAX_ATTEMPTS": "1",
    }.items():
        monkeypatch.setenv(f"AWS_{name}", value)
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    monkeypatch.setenv("NO_PROXY", "127.0.0.1")
    monkeypatch.setenv("no_proxy", "127.0.0.1")


@pytest.fixture
def endpoint(tmp_path, credentials, new_port):
    """Of seaweedfs, with the bucket "backups"."""
    names = [f"{part}.port{kind}" for part in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")]
    ports = {name: new_port() for name in names}
    argv = [
        ensure_program("seaweedfs-4.18", "weed"),
        "server",
        "-s3",
        f"-dir={tmp_path}",
        "-ip=127.0.0.1",
        "-ip.bind=127.0.0.1",
    ]
    argv += ["-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.minFreeSpace=0", "-s3.port.iceberg=0"]
    url = f"http://127.0.0.1:{ports['s3.port']}"
    with (
        (tmp_path / "log").open("w") as log,
        subprocess.Popen(
            [*argv, *(f"-{name}={port}" for name, port in ports.items())], cwd=tmp_path, stdout=log, stderr=log
        ) as server,
    ):
        try:
            client = boto3.Session().client("s3", endpoint_url=url, config=Config(read_timeout=10))
            for _ in range(240):
                try:
                    client.create_bucket(Bucket="backups")
                    break
                except (BotoCoreError, ClientError):
                    assert server.poll() is None, (tmp_path / "log").read_text()
                    time.sleep(0.5)
            yield url
        finally:
            server.kill()


@pytest.mark.release
def test_backups_in_a_bucket(tmp_path, endpoint):
    key, place = Key(tmp_path / "key"), store.located("s3://backups/shop/", endpoint)[0]
    store.check_writable(place)
    assert place.sizes() == {}
    names = [stored(place, key, OURS), stored(place, key, replace(OURS, made=OURS.made + timedelta(days=1)), DATA * 80)]
    with suppress(RuntimeError), place.writing("kuberevive-cccccccccccc-20300101T000000Z.tar.age") as sink:
        sink.write(DATA * 80)
        raise RuntimeError
    assert [(each.name, each.is_proven) for each in store.receipts(place)] == [(name, True) for name in names]
    with store.opened(*store.located(f"s3://backups/shop/{names[1]}", endpoint), key.path) as unpacker:
        assert unpacker.files(["m1"]) == CONTENTS
        assert b"".join(unpacker.member(unpacker.index.snapshot)) == DATA * 80
        unpacker.verify()
    assert store.prune(place, store.receipts(place)[:1]) == ["Removed 1 older backup."]
    code, text = play(tmp_path, "list-backups", backup="s3://backups/shop", backup_endpoint=endpoint)
    assert (code, names[0] in text, f"proven {names[1]}" in text) == (0, False, True), text
    with pytest.raises(BackupError, match=r"s3://none could not be read .*NoSuchBucket"):
        store.located("s3://none", endpoint)[0].sizes()


def test_storage_that_does_not_answer_is_named(credentials, new_port):
    with pytest.raises(BackupError, match=r"s3://backups could not be written to \(Could not connect"):
        store.check_writable(store.located("s3://backups", f"http://127.0.0.1:{new_port()}")[0])
