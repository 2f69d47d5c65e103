"""A disk is freed with the least that helps: the probe, the plan and the script together, on a disk of sparse files."""

import os
import subprocess
import time
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.confined import confined
from builders.probe_functions import probe_section, tool
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.scheduling.pressure import pressing_logs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import Disk, Freeable, LargeFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.reclaimable import Candidate, candidates
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.host import disk_choice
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


class Lab:
    """A node whose /var is below a directory of the test. Sizes are in MiB; what else fills the disk is not a file."""

    def __init__(self, root, shell):
        self.root, self.shell, self.opened = root, shell, []
        self.large_files, self.reserve = (), SIZE * MIB // 20

    def fill(self, files, free, inodes_free=INODES // 2, audit="", days=None):
        """days: the age of files that are not three days old."""
        now = int(time.time())
        self.files, self.free, self.inodes_free, self.audit = files, free, inodes_free, audit
        for name, size in files.items():
            path = self.root / "var" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            with path.open("wb") as file:
                file.truncate(int(size * MIB))
            os.utime(path, (now - (days or {}).get(name, 3) * 86400,) * 2)
        return self.set_free(free)

    def set_free(self, free):
        room = int((free + sum(self.files.values())) * 1024)
        sizes = {"size": SIZE * 1024, "room": room, "inodes": INODES, "files": self.inodes_free + len(self.files)}
        tool(self.root / "bin", "df", _DF.format(root=self.root, **sizes))
        return self

    def hold(self, name):
        self.opened.append((self.root / "var" / name).open("rb"))

    def sh(self, scripts, script="", **args):
        text = confined("\n".join(map(sh_text, (*SHARED, *scripts))), self.root / "own")
        text = text.replace("\\/var\\/", "@ROOT@").replace("/var/", f"{self.root}/var/")
        text = text.replace("@ROOT@", f"{self.root}/var/".replace("/", "\\/"))
        assert "/var/" not in text.replace(f"{self.root}/var/", "")
        text = text.replace("'%b %Y %n'", "'%s %Y %n'").replace("blocks[i] * 512", "blocks[i] + 0")
        text = text.replace('%b "$file")" -le 204800', '%s "$file")" -le 104857600')
        text = text.replace("/proc/[0-9]*/", f"/proc/{os.getpid()}*/")
        # busybox prefers its own programs to those of PATH.
        stubs = [f'df() {{ {self.root}/bin/df "$@"; }}']
        stubs.append('kr_have() { [ "$1" != timeout ] && command -v "$1" >/dev/null; }')
        text = text.replace("kr_have() {", "kr_had() {")
        text = "\n".join(["KR_RUN=r KR_STEP=s KR_FACTOR=1", *assignments(args), *stubs, text, script, "echo @done"])
        env = {**os.environ, "PATH": f"{self.root}/bin:{os.environ['PATH']}"}
        return subprocess.run([*self.shell, "-s"], input=text, capture_output=True, text=True, env=env, check=False)

    def cluster(self, pressure, allow):
        call = f"""rows=$(kr_freeable {self.root} 9); echo "$rows" | grep .; echo @
        for lister in oldest largest; do echo "$rows" | kr_freeable_$lister {self.root}; done"""
        freeable, listed = self.sh(("reclaimable.sh",), call, audit=self.audit).stdout.split("@\n", 1)
        rows = [line.split("\t") for line in freeable.splitlines()]
        mount = str(self.root)
        files = candidates(listed.splitlines())
        disk = Disk(mount, "disk", "ext4", SIZE * MIB, self.free * MIB, INODES, self.inodes_free, False)
        facts = {
            "disks": (replace(disk, reserve=self.reserve),),
            "large_files": self.large_files,
            "freeable": tuple(Freeable(mount, row[0][2:], 1, int(row[1])) for row in rows),
            "candidates": files,
        }
        cluster = changed(captured("current", "healthy"), "w1", "host", **facts)
        return replace(
            with_logs(cluster, [file for file in files if file.is_live and pressure]), allow=frozenset(allow)
        )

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
        """Return the files that are lost, which must be exactly those of the plan."""
        planned = self.plan(pressure, allow)
        answer = self.apply(planned)
        assert answer.rc == 0, answer
        assert self.lost() == {line.rpartition(f"{self.root}/var/")[2] for line in planned.args["files"]}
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
    monkeypatch.setattr(disk_choice, "_LOGS", f"{made.root}/var/log/")
    yield made
    for file in made.opened:
        file.close()


@pytest.mark.parametrize("log", ["log/kubelet.log", "log/pods/kube-system_etcd-m1_1/etcd/0.log"])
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
    planned = lab.fill({"log/kubelet.log": 3500, **HISTORY}, free=3800).plan(pressure=True)
    lab.hold("log/kubelet.log")
    assert f"[{os.getpid()}] has it open" in lab.apply(planned).refused[1]
    assert not lab.lost()


@pytest.mark.parametrize("free", [3800, 500])
@pytest.mark.parametrize(
    "log",
    [
        "log/shop/my orders.log",
        "log/shop/kubelet.log",
        "log/syslog",
        "log/fluentd.log",
        "log/pods/shop_web_1/web/0.log",
        "log/falco/events.log",
        "log/ufw.log",
        "log/remote/fw1/syslog",
        "log/pods/falco_falco-x_1/falco/0.log",
    ],
)
def test_with_room_a_log_of_the_site_is_only_emptied_with_consent(lab, log, free):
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
    script = f"APISERVER_TEXT='--audit-log-path={flag}' APISERVER_MANIFEST=/dev/null; kr_audit_log"
    assert probe_section(shell, f"{script}; kr_val audit_log $KR_ARG_AUDIT").value("audit_log") == "-"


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


PAYMENTS = [f"log/payments/transactions.log.2026-11-{day}.gz" for day in range(10, 30)]
AGES = {name: 30 - number for number, name in enumerate(PAYMENTS)}


@pytest.mark.parametrize(
    "names",
    [
        PAYMENTS,
        [f"log/syslog.{number}.gz" for number in range(20, 0, -1)],
        [f"log/rsyslog/fw{number:02}.log.1" for number in range(20)],
        [f"log/pods/shop_web_1/web/0.log.202611{day}-120000.gz" for day in range(10, 30)],
        [f"cache/apt/archives/tool{number:02}.deb" for number in range(20)],
    ],
    ids=["application", "syslog", "other machines", "pod", "packages"],
)
def test_a_disk_with_room_loses_the_sites_history_only_with_consent_and_as_shown(lab, names):
    no = lab.fill(dict.fromkeys(names, 40), free=900).refusal()
    shown = {line.removeprefix(f"- {lab.root}/var/") for line in no.diff}
    assert no.consent == CONSENT
    assert lab.repair(allow=[CONSENT]) == shown == set(names[: len(shown)])


def test_a_disk_with_room_loses_kubernetes_own_logs_unasked_and_then_no_others(lab):
    own = {"log/kubelet.log.1": 100, "log/kubernetes/kube-apiserver.log.2.gz": 100}
    lab.fill({**own, **dict.fromkeys(PAYMENTS, 40)}, free=900)
    assert lab.plan().consent == ""
    assert lab.repair(allow=[CONSENT]) == set(own)


@pytest.mark.parametrize("each", [40, 100])
@pytest.mark.parametrize(("log", "size"), [("log/shop/app.log", 1100), ("log/payments/transactions.log", 1010)])
def test_a_full_disk_keeps_its_history_if_the_culprit_ends_the_finding(lab, log, size, each):
    assert lab.fill({log: size, **dict.fromkeys(PAYMENTS, each)}, free=0, days=AGES).repair() == {log}


def test_a_full_disk_loses_caches_and_known_logs_and_then_the_oldest_history_until_the_finding_ends(lab):
    first = {"cache/apt/a.deb": 300, "log/syslog.1": 300}
    history = {name: 30 + number for number, name in enumerate(PAYMENTS)}  # the newest are the largest
    lab.fill({**first, **history, "log/nginx/access.log.1": 200}, free=0, days=AGES)
    assert lab.repair() == {*first, *PAYMENTS[:13]}


def test_history_beside_a_larger_dump_is_not_the_culprit(lab):
    lab.large_files = (LargeFile("/srv/shop.dump", 6000 * MIB),)
    assert lab.fill(dict.fromkeys(PAYMENTS, 160), free=0, days=AGES).repair() == set(PAYMENTS[:7])


def test_the_logs_of_other_machines_stay_on_a_full_disk(lab):
    files = {"log/rsyslog/fw1/messages.1": 900, "log/a.log.1": 600, "log/b.log.1": 600}
    assert lab.fill(files, free=0).repair() == {"log/a.log.1", "log/b.log.1"}


def test_the_title_names_the_files_that_go(lab):
    files = {f"log/vmware-{number}.log": 600 for number in range(1, 7)}
    planned = lab.fill(files, free=0).plan()
    gone = ", ".join(f"{lab.root}/var/{name}" for name in sorted(lab.repair()))
    assert planned.title == f"free about 2.3 GiB on {lab.root} ({gone})"


def test_a_file_that_came_or_was_rotated_after_the_plan_stays(lab):
    planned = lab.fill({f"log/vmware-{number}.log": 600 for number in range(2, 8)}, free=0).plan()
    (lab.root / "var/log/vmware-2.log").touch()
    (late := lab.root / "var/log/vmware-1.log").write_text("x")
    os.utime(late, (1, 1))
    answer = lab.apply(planned)
    assert late.exists()
    assert lab.lost() == {f"log/vmware-{number}.log" for number in (3, 4, 5)}
    assert f"not freed: {lab.root}/var/log/vmware-2.log, because it has changed since the plan" in answer.lines


@pytest.mark.parametrize(("is_reserved", "taken"), [(True, 10), (False, 7)])
def test_the_plan_has_spare_files_for_roots_reserve_which_only_go_if_needed(lab, is_reserved, taken):
    lab.reserve, lab.large_files = 0, (LargeFile("/srv/shop.dump", 6000 * MIB),)
    planned = lab.fill(dict.fromkeys(PAYMENTS, 160), free=0, days=AGES).plan()
    assert "(7 of " in planned.title
    assert f"; if needed, also {lab.root}/var/{PAYMENTS[7]}" in planned.title
    lab.set_free(-500 if is_reserved else 0)
    assert lab.apply(planned).rc == 0
    assert lab.lost() == set(PAYMENTS[:taken])


def test_of_very_many_files_the_probe_lists_the_oldest_and_all_large_ones(lab):
    rows = """awk 'BEGIN { for (i = 0; i < 20500; i++) print "1 rotated\\t9\\t" (i < 600 ? 9 : 1) * 86400 "\\t/f" i
      print "5 system\\t999999999\\t999999\\t/live" }' | kr_freeable_oldest /"""
    paths = {file.path for file in candidates(lab.sh(("reclaimable.sh",), rows).stdout.splitlines())}
    assert paths == {"/live", *(f"/f{number}" for number in (*range(100), *range(600, 20500)))}


def test_a_cache_that_is_enough_spares_every_log(lab):
    assert lab.fill({"cache/apt/a.deb": 2100, "log/shop/app.log": 3000}, free=0).repair() == {"cache/apt/a.deb"}


@pytest.mark.parametrize("free", [0, 500])
def test_dumps_and_the_only_record_of_logins_stay_if_routine_logs_are_enough(lab, free):
    routine = {f"log/{name}.log.1": 600 for name in "ab"}
    lab.fill({**routine, **EVIDENCE, **JOURNAL}, free + 50)
    assert lab.repair(allow=[CONSENT]) == set(routine) - {"log/b.log.1" if free else ""}


def test_a_journal_beside_a_login_log_loses_only_what_is_missing(lab):
    files = {f"log/journal/id/system@{number}.journal": 400 for number in range(9)}
    lab.fill({**files, "log/auth.log": 1}, free=900)
    assert lab.repair(allow=[CONSENT]) == set(list(files)[:3])


def test_a_low_disk_asks_for_dumps_and_takes_only_those_that_were_shown(lab):
    dumps = {f"crash/{number}/vmcore": 900 - number for number in range(4)}
    no = lab.fill({**dumps, "log/ufw.log.1": 150}, free=500).refusal()
    shown = {line.removeprefix(f"- {lab.root}/var/") for line in no.diff}
    assert lab.repair(allow=[no.consent]) == shown == set(list(dumps)[:2])


def test_nothing_is_deleted_on_a_low_disk_that_would_stay_low(lab):
    no = lab.fill({"log/syslog.1": 100, "crash/1/vmcore": 100}, free=500).refusal(allow=[CONSENT])
    assert no.reason.startswith("too little on")


def test_the_script_tests_again_whether_it_can_help(lab):
    planned = lab.fill({"log/a.log.1": 900, "log/syslog.1": 100}, free=500).plan(allow=[CONSENT])
    lab.hold("log/a.log.1")
    assert "would not free enough" in lab.apply(planned).refused[1]
    assert not lab.lost()


def test_a_full_disk_that_stays_low_is_made_writable_and_the_step_fails(lab):
    planned = lab.fill({**{f"log/syslog.{number}": 140 - number for number in range(1, 6)}, **EVIDENCE}, free=0).plan()
    assert planned.title.endswith("which is not enough")
    assert lab.apply(planned).failure.startswith("only 408 MiB are free")
    assert lab.lost() == {"log/syslog.5", "log/syslog.4", "log/syslog.3"}


@pytest.mark.parametrize("log", ["log/shop/app.log", "log/ufw.log"])
def test_a_full_disk_is_freed_beside_a_log_that_must_stay_and_the_step_fails(lab, log):
    lab.fill({log: 3500, "log/syslog.2": 2500, **EVIDENCE}, free=0)
    if "shop" in log:
        lab.hold(log)
    assert lab.apply(lab.plan(pressure=True)).failure == f"{lab.root}/var/{log} was not emptied"
    assert lab.lost() == {"log/syslog.2"}


def test_a_lack_of_inodes_empties_no_log_and_takes_the_many_files_first(lab):
    many = {f"log/job/run.log.20250101-{number}": 0.001 for number in range(300)}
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
