"""A disk is freed with the least that helps: the probe, the plan and the script together, on a disk of sparse files."""

import os
import re
import subprocess
import time
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.confined import confined
from builders.probe_functions import probe_section, tool
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.scheduling.pressure import pressing_logs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Disk, Freeable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.reclaimable import Candidate, candidates
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import SHARED, assignments
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

MIB = 1 << 20
SIZE = 10_000  # MiB
INODES = 1000
CONSENT = "host.delete_files"
SCRIPTS = ("reclaimable.sh", "disk_space.sh")
EVIDENCE = {"log/fail2ban.log.1": 20, "log/falco/events.log.1": 20, "log/sssd/sssd.log.2.gz": 20, "crash/1/vmcore": 300}
HISTORY = {"log/syslog.1": 300, "log/nginx/access.log.1": 200, **EVIDENCE}
JOURNAL = {f"log/journal/id/system@{number}.journal": 100 for number in range(9)}
_DF = """used=$(find {root}/var -type f -exec stat -c %s {{}} + |
  awk '{{ n += $1 }} END {{ printf "%.0f %d", n / 1024, NR }}')
case $2 in -i) size={inodes} free=$(({files} - ${{used#* }})) ;; *) size={size} free=$(({room} - ${{used% *}})) ;; esac
echo head
for each; do case $each in -*) ;; *) echo "disk $size 0 $free 1% {root}" ;; esac; done"""
_VACUUM = """keep=${{1#*=}}
for file in {root}/var/log/journal/id/*@*; do
  [ "$(du -sk {root}/var/log/journal | cut -f1)" -le "${{keep%K}}" ] || rm "$file"
done"""
_DU = """find "$2" -type f -exec stat -c %s {} + | awk '{ n += $1 } END { printf "%.0f\\n", n / 1024 }'"""


class Lab:
    """A node whose /var is below a directory of the test. Sizes are in MiB; what else fills the disk is not a file."""

    def __init__(self, root, shell):
        self.root, self.shell, self.opened = root, shell, []

    def fill(self, files, free, inodes_free=INODES // 2, audit=""):
        self.files, self.free, self.inodes_free, self.audit = files, free, inodes_free, audit
        for name, size in files.items():
            path = self.root / "var" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            with path.open("wb") as file:
                file.truncate(int(size * MIB))
            os.utime(path, (time.time() - 3 * 86400,) * 2)
        room = int((free + sum(files.values())) * 1024)
        sizes = {"size": SIZE * 1024, "room": room, "inodes": INODES, "files": inodes_free + len(files)}
        for name, body in (("df", _DF.format(root=self.root, **sizes)), ("journalctl", _VACUUM.format(root=self.root))):
            tool(self.root / "bin", name, body)
        tool(self.root / "bin", "du", _DU)
        return self

    def hold(self, name):
        self.opened.append((self.root / "var" / name).open("rb"))

    def sh(self, scripts, script="", **args):
        text = confined("\n".join(map(sh_text, (*SHARED, *scripts))), self.root / "own")
        text = text.replace("\\/var\\/", "@ROOT@").replace("/var/", f"{self.root}/var/")
        text = text.replace("@ROOT@", f"{self.root}/var/".replace("/", "\\/"))
        assert "/var/" not in text.replace(f"{self.root}/var/", "")
        text = text.replace("'%b %Y %n'", "'%s %Y %n'").replace("blocks[i] * 512", "blocks[i] + 0")
        text = text.replace('%b "$kr_file")" -le 204800', '%s "$kr_file")" -le 104857600')
        text = text.replace("/proc/[0-9]*/", f"/proc/{os.getpid()}*/")
        # busybox prefers its own programs to those of PATH.
        stubs = [f'{name}() {{ {self.root}/bin/{name} "$@"; }}' for name in ("df", "du")]
        stubs.append('kr_have() { [ "$1" != timeout ] && command -v "$1" >/dev/null; }')
        text = text.replace("kr_have() {", "kr_had() {")
        text = "\n".join(["KR_RUN=r KR_STEP=s KR_FACTOR=1", *assignments(args), *stubs, text, script, "echo @done"])
        env = {**os.environ, "PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        return subprocess.run([*self.shell, "-s"], input=text, capture_output=True, text=True, env=env, check=False)

    def cluster(self, pressure, allow):
        call = f"kr_ladder {self.root} 9; echo @; kr_ladder {self.root} 9 | kr_ladder_largest {self.root}"
        ladder, largest = self.sh(("reclaimable.sh",), call, audit=self.audit).stdout.split("@\n", 1)
        rows = [line.split("\t") for line in ladder.splitlines()]
        mount = str(self.root)
        files = candidates(largest.splitlines())
        facts = {
            "disks": (Disk(mount, "disk", "ext4", SIZE * MIB, self.free * MIB, INODES, self.inodes_free, False),),
            "freeable": tuple(Freeable(mount, row[0][2:], 1, int(row[1])) for row in rows),
            "candidates": files,
            "audit_log": self.audit,
        }
        live = {row[3] for row in rows if row[2] == "empty" and pressure}
        cluster = changed(captured("current", "healthy"), "w1", "host", **facts)
        return replace(with_logs(cluster, [each for each in files if each.path in live]), allow=frozenset(allow))

    def plan(self, pressure=False, allow=()):
        registry.load()
        cluster = self.cluster(pressure, allow)
        return registry.KINDS["disk_space"].plan(cluster.node("w1"), cluster, ())

    def refusal(self, pressure=False, allow=()):
        with pytest.raises(registry.Refuse) as no:
            self.plan(pressure, allow)
        return no.value

    def apply(self, planned):
        done = self.sh(SCRIPTS, **planned.args)
        return Answer(done.returncode, done.stdout, done.stderr)

    def repair(self, pressure=False, allow=()):
        answer = self.apply(self.plan(pressure, allow))
        assert answer.rc == 0, answer
        return self.lost()

    def lost(self):
        paths = {name: self.root / "var" / name for name in self.files}
        return {name for name, path in paths.items() if not path.exists() or not path.stat().st_size}


def with_logs(cluster, logs):
    needs = cluster.node("w1").kubelet.needs
    pods = replace(needs.pods, placement=replace(needs.pods.placement, overgrown=tuple(logs)))
    return changed(cluster, "w1", "kubelet", needs=replace(needs, pods=pods))


@pytest.fixture
def lab(tmp_path_factory, shell, monkeypatch):
    made = Lab(tmp_path_factory.mktemp("node"), shell)
    registry.load()
    plan = registry.KINDS["disk_space"].plan.__globals__
    monkeypatch.setitem(plan, "_KNOWN_LOG", re.compile(re.escape(str(made.root)) + plan["_KNOWN_LOG"].pattern))
    yield made
    for file in made.opened:
        file.close()


@pytest.mark.parametrize("log", ["log/fluentd.log", "log/syslog", "log/pods/shop_web_1/web/0.log"])
def test_with_room_only_the_log_that_the_finding_names_is_emptied(lab, log):
    lab.fill({log: 3500, "log/kern.log": 200, "cache/apt/a.deb": 50, **HISTORY, **JOURNAL}, free=3800)
    assert lab.repair(pressure=True) == {log}


@pytest.mark.parametrize("free", [3800, 500])
def test_a_log_that_its_application_has_open_is_refused_by_name(lab, free):
    lab.fill({"log/shop/app.log": 3500, "log/syslog.2": 2000, **HISTORY}, free).hold("log/shop/app.log")
    no = lab.refusal(pressure=True, allow=[CONSENT])
    assert f"[{os.getpid()}] has it open" in no.reason
    assert not no.consent


def test_a_log_that_was_opened_after_the_inspection_costs_no_other_file(lab):
    planned = lab.fill({"log/fluentd.log": 3500, **HISTORY}, free=3800).plan(pressure=True)
    lab.hold("log/fluentd.log")
    assert f"[{os.getpid()}] has it open" in lab.apply(planned).refused[1]
    assert not lab.lost()


@pytest.mark.parametrize("free", [3800, 500])
@pytest.mark.parametrize(
    "log",
    [
        "log/shop/my orders.log",
        "log/falco/events.log",
        "log/ufw.log",
        "log/remote/fw1/syslog",
        "log/pods/falco_falco-x_1/falco/0.log",
    ],
)
def test_an_unknown_log_or_a_security_log_is_only_emptied_with_consent(lab, log, free):
    no = lab.fill({log: 3500, **HISTORY}, free).refusal(pressure=True)
    assert (no.consent, no.diff) == (CONSENT, (f"- {lab.root}/var/{log}",))
    assert lab.repair(pressure=True, allow=[CONSENT]) == {log}


@pytest.mark.parametrize(
    ("files", "audit"),
    [
        ({"log/td-agent/buffer/buffer.q5f3a.log": 3500}, ""),
        ({"log/fluentd-buffers/kubernetes.log": 3500}, ""),
        ({"log/out/es.q5f3a.log": 3500, "log/out/es.q5f3a.log.meta": 1}, ""),
        ({f"log/pods/kube-system_kube-apiserver-m1_1/a/0.log{end}": 2000 for end in ("", ".20250101-120000")}, "-"),
        ({"log/syslog": 3500, **JOURNAL}, "-"),
    ],
    ids=["buffer", "buffers", "meta", "audit log of a pod", "audit log of a unit"],
)
def test_undelivered_logs_and_an_audit_log_on_standard_output_always_stay(lab, files, audit):
    assert "nothing on" in lab.fill(files, free=0, audit=audit).refusal(pressure=True, allow=[CONSENT]).reason


@pytest.mark.parametrize("pod", ["kube-system_kube-apiserver-m1_1", "falco_falco-x_1"])
def test_docker_keeps_an_audit_log_or_a_security_log_behind_a_link(lab, pod):
    logs = {f"lib/docker/containers/{name}/{name}-json.log": size for name, size in (("a1", 3000), ("b2", 2100))}
    link = lab.fill(logs, free=0, audit="-").root / f"var/log/pods/{pod}/a/0.log"
    link.parent.mkdir(parents=True)
    link.symlink_to(lab.root / "var/lib/docker/containers/a1/a1-json.log")
    assert lab.repair() == {"lib/docker/containers/b2/b2-json.log"}


@pytest.mark.parametrize("flag", ["-", "/dev/stdout", "/proc/1/fd/1"])
def test_the_probe_knows_an_audit_log_on_standard_output(shell, flag):
    script = f"APISERVER_TEXT='--audit-log-path={flag}' APISERVER_MANIFEST=/dev/null; kr_host_audit"
    assert probe_section(shell, script).value("audit_log") == "-"


@pytest.mark.parametrize(
    ("cause", "taken"),
    [
        ({f"log/vmware-{number}.log": 600 - number for number in range(1, 10)}, 4),
        ({"log/shop/app.log": 5000}, 1),
        ({f"lib/systemd/coredump/core.shop.{number}": 600 - number for number in range(1, 10)}, 4),
    ],
)
def test_a_full_disk_loses_what_has_filled_it_and_only_up_to_the_target(lab, cause, taken):
    assert lab.fill({**cause, **HISTORY}, free=0).repair() == set(list(cause)[:taken])


def test_a_cache_that_is_enough_spares_every_log(lab):
    assert lab.fill({"cache/apt/a.deb": 2100, "log/shop/app.log": 3000}, free=0).repair() == {"cache/apt/a.deb"}


@pytest.mark.parametrize("free", [0, 500])
def test_dumps_and_the_only_record_of_logins_stay_if_routine_logs_are_enough(lab, free):
    routine = {f"log/{name}.log.1": 600 for name in "ab"}
    assert lab.fill({**routine, **EVIDENCE, **JOURNAL}, free).repair() == set(routine)


def test_a_journal_beside_a_login_log_loses_only_what_is_missing(lab):
    files = {f"log/journal/id/system@{number}.journal": 400 for number in range(9)}
    lab.fill({**files, "log/auth.log": 1}, free=900)
    assert lab.repair() == set(list(files)[:3])


def test_a_low_disk_asks_for_dumps_and_takes_only_those_that_were_shown(lab):
    dumps = {f"crash/{number}/vmcore": 900 - number for number in range(4)}
    no = lab.fill({**dumps, "log/ufw.log.1": 150}, free=500).refusal()
    shown = {line.removeprefix(f"- {lab.root}/var/") for line in no.diff}
    assert lab.repair(allow=[no.consent]) == shown == set(list(dumps)[:2])


def test_nothing_is_deleted_on_a_low_disk_that_would_stay_low(lab):
    no = lab.fill({"log/syslog.1": 100, "crash/1/vmcore": 100}, free=500).refusal(allow=[CONSENT])
    assert no.reason.startswith("too little on")


def test_the_script_tests_again_whether_it_can_help(lab):
    planned = lab.fill({"log/a.log.1": 900, "log/syslog.1": 100}, free=500).plan()
    lab.hold("log/a.log.1")
    assert "would not free enough" in lab.apply(planned).refused[1]
    assert not lab.lost()


def test_a_full_disk_that_stays_low_is_made_writable_and_the_step_fails(lab):
    planned = lab.fill({**{f"log/syslog.{number}": 140 - number for number in range(1, 6)}, **EVIDENCE}, free=0).plan()
    assert planned.title.endswith("which is not enough")
    assert lab.apply(planned).failure.startswith("only 414 MiB are free")
    assert lab.lost() == {"log/syslog.1", "log/syslog.2", "log/syslog.3"}


@pytest.mark.parametrize("log", ["log/shop/app.log", "log/ufw.log"])
def test_a_full_disk_is_freed_beside_a_log_that_must_stay_and_the_step_fails(lab, log):
    lab.fill({log: 3500, "log/syslog.2": 2500, **EVIDENCE}, free=0)
    if "shop" in log:
        lab.hold(log)
    assert lab.apply(lab.plan(pressure=True)).failure == f"{lab.root}/var/{log} was not emptied"
    assert lab.lost() == {"log/syslog.2"}


def test_a_lack_of_inodes_empties_no_log_and_takes_the_many_files_first(lab):
    many = {f"log/job/run.log.20250101-{number}": 0.001 for number in range(120)}
    lost = lab.fill({**many, "log/syslog": 3500, **HISTORY}, free=3800, inodes_free=0).repair()
    assert lost < set(many)
    assert len(lost) == 100


def test_a_lack_of_inodes_that_a_few_logs_cannot_mend_deletes_none(lab):
    assert "safe to remove" in lab.fill(HISTORY, free=3800, inodes_free=0).refusal().reason


@pytest.mark.parametrize(
    ("free", "inodes_free", "images", "blamed"),
    [(0.38, 500, "/a", 1), (0.38, 30, "/a", 0), (0.38, 500, "/b", 0), (0.05, 30, "/b", 1)],
    ids=["images made room", "inodes", "image disk", "low"],
)
def test_a_log_is_only_blamed_for_the_pressure_that_it_can_cause(free, inodes_free, images, blamed):
    size = SIZE * MIB
    root = Disk("/", "a", "ext4", size, int(size * free), INODES, inodes_free, False, ("/a",))
    disks = (root, Disk("/b", "b", "ext4", size, size // 8, 0, 0, False, ("/b",)))
    logs = [Candidate(int(size * 0.3), "/", "/var/log/syslog"), Candidate(size // 50, "/", "/var/log/kern.log")]
    cluster = with_logs(changed(captured("current", "healthy"), "w1", "host", disks=disks, images=images), logs)
    assert pressing_logs(cluster.node("w1"), root) == tuple(logs[:blamed])
