"""Records that containerd's CRI plugin cannot load: only they are removed, and never one that runs."""

from __future__ import annotations

import base64
import json
from dataclasses import replace

import pytest
from builders.applications import Site, waiting
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.small_steps import Machine
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtime import Crash
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime import runtime_database_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

OLD, NEW, APP, OTHER = ("a" * 64, "b" * 64, "c" * 64, "d" * 64)
FATAL = 'level=fatal msg="Failed to run CRI service" error="failed to recover state: '
TWICE = FATAL + 'failed to reserve sandbox name \\"web_shop_4f_0\\": name \\"web_shop_4f_0\\" is reserved f'
STORED = FATAL + f'failed to get metadata for stored sandbox \\"{OLD}\\": not found"'
DATABASE = "io.containerd.metadata.v1.bolt/meta.db"
CONSENT = "runtime.database_corrupted"
DUMP = """disabled_plugins = ['io.containerd.snapshotter.v1.zfs', 'aufs']
imports = ['/etc/containerd/config.toml']
required_plugins = ['io.containerd.grpc.v1.cri']
state = '/run/other'"""


class Containerd:
    """A node whose containerd has its records as files. It only starts if `is_cured`."""

    def __init__(self, home, shell):
        self.home, self.machine, self.is_cured = home, Machine(home, shell), True
        self.machine.places["/proc/[0-9]*/cgroup"] = home / "cgroup"
        for name in (f"root/{DATABASE}", "root/io.containerd.content.v1.content/blob", "tasks", "stored", "log"):
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            (home / name).touch()
        for name in ("sandbox", "container", "addresses"):
            (home / name).mkdir()
        self.machine.program("journalctl", f"cat {home}/log")
        self.machine.program("crictl", f"[ -e {home}/cured ]")
        self.machine.program(
            "systemctl",
            f"""echo "$*" >>{home}/asked
            [ "$1" != start ] || [ ! -e {home}/curable ] || touch {home}/cured
            case $* in *SubState*) echo SubState=failed ;; *ExecStart*) echo 'ExecStart=c --state /run/c ;' ;; esac""",
        )
        self.machine.program(
            "containerd",
            f"""case $* in *dump) echo "{DUMP}"; exit ;; esac
            cp "$2" {home}/config; echo "$$ $*" >{home}/daemon; exec sleep 60""",
        )
        self.machine.program(
            "ctr",
            f"""shift 4; cd {home}
            case $1:$2 in
              version:) [ -s daemon ] ;;
              tasks:ls) echo TASK PID STATUS; cat tasks ;;
              containers:ls) [ ! -e unlisted ] && ls "${{4##*=}}" ;;
              containers:info) cat ./*/"$3" ;;
              containers:rm) rm ./*/"$4" ;;
              sandboxes:ls) cat stored ;;
              sandboxes:rm) sed -i "/$4/d" stored ;;
            esac""",
        )

    def add(self, identifier, name, day, sandbox=""):
        kind = "container" if sandbox else "sandbox"
        metadata = {"ID": identifier, "Name": name, **({"SandboxID": sandbox} if sandbox else {}), "Config": {}}
        text = json.dumps({"Version": "v1", "Metadata": metadata}, separators=(",", ":"))
        extensions = {f"io.cri-containerd.{kind}.metadata": {"value": base64.b64encode(text.encode()).decode()}}
        info = {"ID": identifier, "CreatedAt": f"2026-01-0{day}T00:00:00Z", "Extensions": extensions}
        (self.home / kind / identifier).write_text(json.dumps(info, indent=4))

    def runs(self, *identifiers, status="RUNNING"):
        (self.home / "tasks").write_text("".join(f"{identifier} 7 {status}\n" for identifier in identifiers))

    def records(self):
        return {path.name for kind in ("sandbox", "container") for path in (self.home / kind).iterdir()}

    def asked(self):
        return (self.home / "asked").read_text().splitlines()

    def repair(self, **more):
        if self.is_cured:
            (self.home / "curable").touch()
        places = {"root": self.home / "root", "addresses": self.home / "addresses", "socket": "/none", "config": ""}
        args = {"unit": "containerd", "daemon": "containerd", "runtime": "containerd", "records": "true"}
        return self.machine.run("runtime_database.sh", **places, **args, **more)


@pytest.fixture
def node(shell, tmp_path):
    """Two sandboxes of one name, a container in the older one, and another pod."""
    made = Containerd(tmp_path, shell)
    made.add(OLD, "web_shop_4f_0", 1)
    made.add(NEW, "web_shop_4f_0", 2)
    made.add(APP, "app_web_shop_4f_0", 1, OLD)
    made.add(OTHER, "db_shop_5e_0", 1)
    return made


@pytest.mark.parametrize(
    ("running", "status"), [((OLD, NEW), "RUNNING"), ((APP, NEW), "RUNNING"), ((OLD, NEW), "PAUSED")]
)
def test_a_pod_that_runs_is_never_forgotten(node, running, status):
    node.runs(*running, status=status)
    answer = node.repair(shared="true")
    assert (answer.refused[0], answer.changed) == ("containers_run", False)
    assert node.records() == {OLD, NEW, APP, OTHER}
    assert node.asked()[-1] == "start --no-block containerd.service"
    assert "stop kubelet.service" not in node.asked()


def test_a_process_counts_although_containerd_has_lost_its_task(node):
    node.runs(NEW)
    (node.home / "cgroup").write_text(f"0::/kubepods.slice/cri-containerd-{APP}.scope\n")
    assert node.repair().refused[0] == "containers_run"


def test_nothing_is_removed_if_the_tasks_are_unknown(node):
    (node.home / "tasks").unlink()
    assert node.repair().refused[0] == "no_list"
    assert node.records() == {OLD, NEW, APP, OTHER}


def test_unread_records_are_not_taken_for_the_end_of_the_removal(node):
    (node.home / "unlisted").touch()
    (node.home / "log").write_text(f"{TWICE}\n")
    assert (node.repair(shared="true").refused or [""])[0] == "no_list"


def test_records_that_containerd_cannot_list_either_are_no_refusal(node):
    (node.home / "unlisted").touch()
    (node.home / "log").write_text(f'{FATAL}failed to list containers: failed to read container {OLD}"\n')
    assert not node.repair().refused


def test_a_containerd_that_has_loaded_its_records_is_not_stopped(node):
    (node.home / "cured").touch()
    assert (node.repair().refused or [""])[0] == "no_failure"
    assert not (node.home / "asked").exists()


@pytest.mark.parametrize(
    ("running", "left"), [((), {NEW}), ((NEW, OTHER), {NEW}), ((OLD,), {OLD, APP}), ((APP,), {OLD, APP})]
)
def test_the_running_sandbox_stays_or_else_the_newer_one(node, running, left):
    node.runs(*running)
    (node.home / "addresses/10.244.1.2").write_text(f"{OLD}\r\neth0")
    (node.home / "addresses/10.244.1.3").write_text(f"{NEW}\r\neth0")
    answer = node.repair()
    assert (answer.changed, answer.failure, answer.done) == (True, "", True)
    assert node.records() == {*left, OTHER}
    assert [path.read_text()[:64] in left for path in (node.home / "addresses").iterdir()] == [True]
    assert len(list((node.home / "root").iterdir())) == 2
    assert list((node.home / "vault").rglob("meta.db"))


def test_of_three_containers_with_one_name_one_stays(node):
    (node.home / "sandbox" / NEW).unlink()
    node.add("e" * 64, "app_web_shop_4f_0", 3, OLD)
    node.add("f" * 64, "app_web_shop_4f_0", 2, OLD)
    node.runs(APP, status="STOPPED")
    assert node.repair().done
    assert node.records() == {OLD, OTHER, "e" * 64}


def test_a_stored_sandbox_without_metadata_is_removed(shell, tmp_path):
    node = Containerd(tmp_path, shell)
    (tmp_path / "stored").write_text(f"{OLD} today\n{NEW} today\n")
    (tmp_path / "log").write_text(f"{STORED}\n")
    assert node.repair().done
    assert (tmp_path / "stored").read_text() == f"{NEW} today\n"


def test_the_private_daemon_has_the_settings_of_the_site_and_ends_with_the_step(node):
    node.repair()
    pid, flags = (node.home / "daemon").read_text().split(" ", 1)
    assert flags.endswith(f"/containerd/sock --root {node.home}/root --state /run/c\n")
    disabled, *others = (node.home / "config").read_text().splitlines()
    assert others == ["state = '/run/other'"]
    assert all(name in disabled for name in ("grpc.v1.cri", "v1.restart", "v1.zfs"))
    assert not (node.home / "/proc" / pid).exists()
    assert not (node.home / "run/containerd").exists()


def test_a_precheck_stops_nothing(node):
    assert node.repair(precheck="true").done
    assert not (node.home / "asked").exists()


@pytest.mark.slow
def test_a_further_crash_is_reported(node):
    node.is_cured = False
    (node.home / "log").write_text(f"{TWICE}\n")
    answer = node.repair()
    assert (answer.values["removed"], bool(answer.failure)) == ("yes", True)
    assert "failed to reserve" in answer.values["crash"]


def crashed(said, cluster=None):
    facts = {"active": "failed", "crashes": (Crash("containerd", said),), "roots": {"containerd": "/c"}}
    return changed(cluster or captured("current", "healthy"), "w1", "runtime", **facts)


@pytest.mark.parametrize(
    "said",
    [
        TWICE,
        TWICE.replace("sandbox", "container"),
        TWICE.replace("web", "timeout"),
        TWICE.replace("web", "cursor"),
        STORED,
        STORED.replace("not found", "failed to unmarshal extension"),
    ],
)
def test_the_only_worker_loses_no_image_and_needs_no_consent(said):
    cluster = crashed(said)
    (step,), refusals = plan(cluster, diagnose(cluster)[0])
    assert (step.kind, step.args["records"], refusals) == ("runtime_database", True, ())


@pytest.mark.parametrize("cause", ["input/output error", "cannot allocate memory", "permission denied"])
@pytest.mark.parametrize("said", [STORED, FATAL + "failed to list containers: failed to read container a: not found"])
def test_a_failure_of_the_machine_is_not_blamed_on_a_record(said, cause):
    findings = diagnose(crashed(said.replace("not found", cause)))[0]
    assert "runtime.database_corrupted" not in {finding.code for finding in findings}


def test_the_plan_says_that_new_databases_cost_the_containers_of_others():
    cluster = replace(crashed(TWICE), allow=frozenset([CONSENT]))
    (step,), __ = plan(cluster, diagnose(cluster)[0])
    assert "containers that are not those of Kubernetes are lost" in step.title


def test_the_question_about_an_unreadable_database_names_the_images_of_the_pods():
    site = Site().workload("Deployment", "shop/web", waiting("ContainerCreating", 60)).read()
    image = site.applications.workloads[-1].pods[0].containers[0].image
    cluster = crashed("panic: page 46 already freed", site)
    refusal = next(no for no in plan(cluster, diagnose(cluster)[0])[1] if no.kind == "runtime_database")
    assert refusal.choices[0].loses[0].endswith(f"its pods need {image}")
    allowed = replace(cluster, allow=frozenset([CONSENT]))
    step = next(step for step in plan(allowed, diagnose(allowed)[0])[0] if step.kind == "runtime_database")
    assert step.args["of_pods"] == [image]


def applied(answers, **more):
    """Return the results of the step, and the arguments of its scripts. The last of the answers repeats."""
    asked = []

    def answer(script, args, host):
        asked.append(args)
        return answers[min(len(asked), len(answers)) - 1] if args.get("records") else ""

    args = {"records": True, "shared": False, "supplied": True, "unit": "containerd", "part": "", "peers": ["m2"]}
    args |= {"runtime": "containerd", "socket": "", "also": [], **more}
    return list(runtime_database_apply.apply(Work(answer), planned("runtime_database", args))), asked


FURTHER = f"@changed\n@value removed yes\n@value crash {STORED}\n@failed it exits\n"
STUCK = f"@value removed \n@value crash {STORED}\n@failed it exits\n"


@pytest.mark.parametrize(
    ("answers", "failed"),
    [([FURTHER, "@done\n"], [False, False]), ([FURTHER], [False] * 9 + [True]), (["@failed no disk\n"], [True])],
)
def test_further_records_are_removed_in_ten_rounds_at_most(answers, failed):
    results, asked = applied(answers, shared=True)
    assert [bool(result.failed) for result in results] == failed
    assert all(args["records"] for args in asked)


def test_whole_images_are_only_given_up_with_consent_even_if_a_peer_has_some():
    with pytest.raises(StepRefused) as refused:
        applied([STUCK])
    assert refused.value.consent == CONSENT
    results, asked = applied([STUCK], shared=True, of_pods=["own:1"])
    assert [args["records"] for args in asked[:2]] == [True, False]
    assert (asked[-1]["do"], asked[-1]["image"]) == ("pack", "own:1")
    assert not any(result.failed for result in results)
