"""Tests probe functions in every shell: finding mounts, logs and etcd's data on the node, and querying etcd."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.probe_functions import probe_output, probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import script_path

AUDIT = "kr_audit_log; kr_val audit_log $KR_ARG_AUDIT"


def test_a_mount_point_behind_a_link_is_mounted(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "real").mkdir()
    (tmp_path / "link").symlink_to(tmp_path / "real")
    script = f"grep() {{ [ \"$1 $2\" = '-qF  {tmp_path}/real ' ]; }}\n"  # as if it stood in /proc/mounts
    places = [str(tmp_path / "link"), str(tmp_path / "real"), "/nowhere"]
    reported = probe_section(
        shell, script + "".join(f"kr_host_elsewhere '{p}' && kr_val mounted '{p}'\n" for p in places)
    )
    assert reported.all("mounted") == (places[0],)


def test_lines_of_fstab_come_through(shell: list[str], tmp_path: Path) -> None:
    fstab = tmp_path / "fstab"
    fstab.write_text(
        "/dev/sdx /nowhere/a ext4 defaults 0 2\n/dev/sdy /nowhere/b ext4 ro,nofail 0 2\n/swapfile none swap sw 0 0\n"
    )
    text = (script_path("host.sh")).read_text(encoding="utf-8").replace("/etc/fstab", str(fstab))
    reported = probe_section(shell, f'{text}\nkr_host_elsewhere() {{ [ "$1" = /nowhere/a ]; }}\nkr_host_mounts')
    assert reported.all("fstab_missing") == ("/nowhere/b /dev/sdy ext4",)
    assert (reported.all("fstab_ro"), reported.all("fstab_swap")) == (("/nowhere/b",), ("/swapfile",))


PLACES = """apiVersion: v1
kind: Pod
metadata: {name: etcd}
spec:
  containers:
  - command:
    - etcd
    - --data-dir=/data/etcd
    name: etcd
    livenessProbe:
      httpGet:
        path: /health
    volumeMounts:
    - mountPath: /data
      name: etcd-data
    - {mountPath: "/wal/", name: etcd-wal}
    - mountPath: /data/etcd/deep
      name: other
  volumes:
  - hostPath:
      path: /srv/etcd-data
      type: DirectoryOrCreate
    name: etcd-data
  - {name: etcd-wal, hostPath: {path: /ssd/wal/}}
  - name: other
    emptyDir: {}
"""


def test_where_a_pods_directory_lies_on_the_node(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "etcd.yaml").write_text(PLACES)
    paths = ["/data/etcd", "/wal", "/data/etcd/deep/x", "/database"]
    parts = f"ETCD_MANIFEST={tmp_path}/etcd.yaml\n" + "".join(f"kr_etcd_places {p} ''\n" for p in paths)
    assert probe_output(shell, parts).split() == ["/srv/etcd-data/etcd", "/ssd/wal", "/data/etcd/deep/x", "/database"]
    assert probe_output(shell, f"ETCD_MANIFEST={tmp_path}/etcd.yaml\nkr_etcd_places /data /wal").split() == [
        "/srv/etcd-data",
        "/ssd/wal",
    ]


@pytest.mark.parametrize(
    ("flag", "at"),
    [("/data/who.log", "/srv/etcd-data/who.log"), ("/tmp/who.log", ""), ("", "")],  # in the container alone; none
)
def test_where_the_audit_log_lies_on_the_node(shell: list[str], tmp_path: Path, flag: str, at: str) -> None:
    (tmp_path / "api.yaml").write_text(PLACES)
    script = f"APISERVER_TEXT='--v=2 --audit-log-path={flag}' APISERVER_MANIFEST={tmp_path}/api.yaml; {AUDIT}"
    assert probe_section(shell, script).value("audit_log") == at
    unit = f"APISERVER_TEXT='--audit-log-path {flag}' APISERVER_MANIFEST=; {AUDIT}"
    assert probe_section(shell, unit).value("audit_log") == flag


def test_of_the_mounts_of_systemd_only_those_that_are_not_mounted_are_reported(
    shell: list[str], tmp_path: Path
) -> None:
    rows = (
        "var-lib-etcd.mount loaded failed failed x\nrun-a.mount loaded active mounted x\n"
        "dev-b.swap loaded active active x"
    )
    tool(tmp_path / "bin", "systemctl", f"echo '{rows}'")
    reported = probe_section(shell, "kr_out swap_units kr_host_list", tmp_path / "bin")
    assert [line.split()[0] for line in reported.outputs["swap_units"].text.splitlines()] == [
        "var-lib-etcd.mount",
        "dev-b.swap",
    ]
    tool(tmp_path / "bin", "systemctl", "exit 1")
    assert probe_section(shell, "kr_out swap_units kr_host_list", tmp_path / "bin").outputs["swap_units"].rc == 1


def test_no_disk_is_looked_into_where_etcd_has_its_data(shell: list[str], tmp_path: Path) -> None:
    (tmp_path / "member" / "wal").mkdir(parents=True)
    (tmp_path / "member" / "wal" / "0-0.wal").write_text("x")
    script = 'kr_limit() { [ "$2" != dd ] || kr_val looked "$3"; shift; "$@"; }\n'
    assert probe_section(shell, f"{script}ETCD_TEXT='--data-dir={tmp_path}'; kr_host_lost_disks").all("looked") == ()
    assert probe_section(shell, f"{script}ETCD_TEXT=; kr_host_lost_disks").all("looked") == ()
    output = probe_section(shell, f"{script}ETCD_TEXT='--data-dir={tmp_path}/none'; kr_host_lost_disks; kr_val end 1")
    assert output.value("end") == "1"


@pytest.mark.parametrize(
    ("takes", "cert"),
    [("server.crt", ""), ("api.crt", "api.crt"), ("healthcheck-client.crt", "healthcheck-client.crt"), ("no", "")],
)
def test_a_member_that_takes_no_server_certificate_is_asked_with_a_clients(
    shell: list[str], tmp_path: Path, takes: str, cert: str
) -> None:
    (tmp_path / "etcd").mkdir()
    for name in ("api.crt", "api.key", "etcd/healthcheck-client.crt", "etcd/healthcheck-client.key"):
        (tmp_path / name).write_text("x")
    tool(
        tmp_path / "bin",
        "curl",
        f"""case "$*" in *"/{takes} "*) printf '{{"a":1}}\\n@http=200\\n' ;; """
        "*) printf 'curl: (56) alert bad certificate\\n\\n@http=000\\n'; exit 56 ;; esac",
    )
    script = (
        f"KR_PKI={tmp_path}; APISERVER_TEXT='--etcd-certfile={tmp_path}/api.crt --etcd-keyfile={tmp_path}/api.key'\n"
        "ETCD_TEXT='--listen-client-urls=https://127.0.0.1:2379 --cert-file=/server.crt --key-file=/s.key'\n"
        "kr_etcd_answers\n:"
    )
    reported = probe_section(shell, script, tmp_path / "bin")
    assert reported.value("asked_cert").rpartition("/")[2] == cert
    assert ("@http=200" in reported.outputs["answers"].text) is (takes != "no")


def test_a_member_without_a_gateway_is_asked_for_its_health(shell: list[str], tmp_path: Path) -> None:
    tool(
        tmp_path / "bin",
        "curl",
        """case "$*" in */health) printf '{"health":"true"}\\n@http=200' ;; *) printf '404 page not found\\n"""
        """@http=404' ;; esac""",
    )
    script = (
        "ETCD_TEXT='--listen-client-urls=https://127.0.0.1:2379 --cert-file=/s.crt --key-file=/s.key'\n"
        "kr_etcd_answers\n:"
    )
    reported = probe_section(shell, script, tmp_path / "bin")
    assert '"health":"true"' in reported.outputs["health"].text


@pytest.mark.parametrize("rc", [124, 143])
def test_a_directory_that_does_not_answer_is_not_an_empty_one(shell: list[str], tmp_path: Path, rc: int) -> None:
    """GNU's timeout exits with 124, busybox's with 143. An unreported timeout would look like lost data."""
    reported = probe_section(
        shell, 'kr_val member_state "$(kr_etcd_dir /data)"', tool(tmp_path / "bin", "timeout", f"exit {rc}")
    )
    assert reported.value("member_state") == "no answer from the file system within 3 s"


@pytest.mark.parametrize(
    ("note", "rewound"), [("run7 9 9 /x y.db\n", None), ("run7 9 9 /x y.db\n1767323045\n", "1767323045")]
)
def test_from_what_the_data_of_etcd_was_restored(
    shell: list[str], tmp_path: Path, note: str, rewound: str | None
) -> None:
    (tmp_path / "member/snap").mkdir(parents=True)
    (tmp_path / "member/snap/db").write_bytes(b"x" * 8192)
    (tmp_path / "member/restored-from").write_text(note)
    found = probe_section(shell, f"ETCD_TEXT='--data-dir={tmp_path}' ETCD_MANIFEST=; kr_etcd_data").values
    assert (found["restored"], found.get("rewound")) == ("run7 9 9 /x y.db", rewound)
