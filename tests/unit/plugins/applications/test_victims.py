"""A workload that waits for another stands below it, and workloads that fail by themselves are separate problems."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path

import pytest
from builders.applications import DAY, HOUR, Site, booted, crash_loop, crashing, ended, quiet_cluster, waiting
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.pod_logs import (
    public_names,
    unread_pods,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.census import census
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.following import (
    with_workload_causes,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.logs import Line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import save
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.recovery_wait import stuck_on
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

WEEK = 7 * DAY
EMPTY_PID = 'FATAL:  lock file "postmaster.pid" is empty'
TORN_LOG = "# Bad file format reading the append only file appendonly.aof.1.incr.aof: make a backup of your AOF file"
REFUSED = 'connection to server at "sql" (10.96.7.7), port 5432 failed: Connection refused'
RUNBOOK = "docs/runbooks/a-database-does-not-start.md"
PG, FRONT = "statefulset/erp/pg", "deployment/erp/front"


def after_cut():
    site = Site()
    site.boots["w1"] = [booted(HOUR)]
    return site


def crashes(*log, **more):
    """A pod that ran until the cut."""
    return crashing([WEEK, *crash_loop(HOUR - 30)]) | {"log": log, **more}


def unready(*log, **more):
    """A pod that has run since the boot, and is not ready."""
    return {"unready": HOUR - 20, "starts": [WEEK, HOUR - 20], "log": log, **more}


def add_service(site, name, selector, address="10.96.7.7", *, ports="5432/TCP", external="<none>", owner=None):
    references = [{"apiVersion": "example.org/v1", "kind": "Cluster", "name": owner, "controller": True}]
    cells = ["ClusterIP", address, external, ports, "9d", selector]
    site.add("services", name, cells, metadata={"ownerReferences": references} if owner else {})
    return site


def told_to_use(site, pod, *services):
    site.words[f"pods-{pod.replace('/', '-')}/@services"] = tuple(Line(None, service) for service in services)
    return site


def on_volume(site, source, **mount):
    """Add a claim and its volume, and return the fields of a pod that mounts them."""
    site.add("persistentvolumeclaims", "erp/data", spec={"volumeName": "pv1"}, status={"phase": "Bound"})
    site.add("persistentvolumes", "pv1", spec={"capacity": {}, **source})
    return mounting({"persistentVolumeClaim": {"claimName": "data"}}, **mount)


def mounting(source, **mount):
    container = {"name": "app", "image": "own:1", "volumeMounts": [{"name": "data", "mountPath": "/data", **mount}]}
    return {"volumes": [{"name": "data", **source}], "spec": {"containers": [container]}}


def erp(front):
    """A database behind the Service sql and the headless Service pg, and a web tier with this pod."""
    site = after_cut()
    volume = on_volume(site, {"local": {"path": "/srv/pg"}})
    site.workload("StatefulSet", "erp/pg", crashes(EMPTY_PID, state={"podIP": "10.244.1.9"}, **volume))
    site.workload("Deployment", "erp/front", front)
    return add_service(add_service(site, "erp/sql", "app=pg"), "erp/pg", "app=pg", "None")


def causes(cluster):
    findings = (finding for finding in diagnosed(cluster).findings if finding.code.startswith("workload."))
    return {finding.object: finding.cause_object for finding in findings}


def finding_about(cluster, name):
    return next(finding for finding in diagnosed(cluster).findings if finding.object == name)


def screen(cluster):
    return " ".join(as_text(diagnosed(cluster), cluster, show="diagnosis", columns=500).split())


def test_the_database_is_problem_1_with_its_victim_below_it_and_the_cache_is_problem_2(tmp_path):
    cluster = erp(crashes(REFUSED)).workload("StatefulSet", "erp/cache", crashes(TORN_LOG)).read()
    text = screen(cluster)
    first, second = text.split("Problems, root causes first:")[1].split(" 2 workload.down on statefulset/erp/cache")
    assert first.startswith(f" 1 workload.down on {PG}")
    assert f"explains: workload.down on {FRONT}" in first
    assert "its volume at /data is /srv/pg on w1" in first
    step = text.split("Next step:")[1].split("Problems,")[0]
    assert "problem 1 by hand: StatefulSet erp/pg" in step
    assert "copy /srv/pg on w1" in step
    assert "kubectl -n erp logs pg-0" in step
    assert "Solve problem 2 by hand: StatefulSet erp/cache" in second
    assert "No cause was found" not in text
    assert "logs front-0" not in text

    report = json.loads(Path(save(tmp_path, diagnosed(cluster), cluster, would=0, done=(), run_id="r")).read_text())
    found = [(f["object"], f["cause"], f["cause_object"]) for f in report["findings"] if f["object"]]
    assert found == [(PG, "", ""), ("statefulset/erp/cache", "", ""), (FRONT, "workload.down@m1", PG)]
    rows = {row["name"]: row for row in report["workloads"]["not_ready"]}
    assert (rows["erp/front"]["cause_object"], rows["erp/front"]["fault"]) == (PG, "unknown")
    assert [(volume["node"], volume["path"]) for volume in rows["erp/pg"]["volumes"]] == [("w1", "/srv/pg")]


@pytest.mark.parametrize(
    "log",
    [
        [REFUSED],
        ["dial tcp 10.96.7.7:5432: connect: connection refused"],
        ["Error: connect ECONNREFUSED 10.244.1.9:5432"],
        ["Connection to sql.erp.svc.cluster.local:5432 refused."],
        ["failed to connect to `host=sql.erp user=blanked`: dial error"],
        ["ERROR 2002: Can't connect to server on 'sql' (115)"],
        ["lookup pg-0.pg.erp.svc on 10.96.0.10:53: no such host"],
        ['could not translate host name "pg" to address: Name or service not known'],
        ["waiting for sql"],
        ["main.go:41: cannot reach sql"],
        [REFUSED, "ERROR: Application startup failed. Exiting."],
    ],
)
@pytest.mark.parametrize("pod", [crashes, unready])
def test_an_error_that_names_a_service_its_address_or_a_pod_leads_to_the_database(pod, log):
    assert causes(erp(pod(*log)).read()) == {PG: "", FRONT: PG}


@pytest.mark.parametrize(
    "log",
    [
        ["connect to sql-proxy:5432: connection refused"],
        ["connect to sql.example.com:5432: connection refused"],
        ["connect to sql.other.svc:5432: connection refused"],
        ["could not connect to pg at 192.0.2.9:5432"],
        ["lookup sql on 10.96.0.10:53: no such host"],  # that name resolves without a pod
        ["error: the pg schema is too old"],
        [REFUSED, "open /etc/front.yml: no such file or directory"],
        [REFUSED, TORN_LOG],
    ],
)
def test_another_error_is_another_problem_whatever_the_settings_name(log):
    cluster = told_to_use(erp(crashes(*log)), "erp/front-0", "erp/sql").read()
    assert causes(cluster) == {PG: "", FRONT: ""}


PROBE = [("Unhealthy", "Readiness probe failed: dial tcp 10.244.1.4:80: connect: connection refused", 5)]


@pytest.mark.parametrize(
    "pod", [crashes(), crashes("starting"), crashes("connection refused to blanked:5432"), unready(events=PROBE)]
)
def test_a_pod_that_names_no_server_waits_for_the_service_in_its_settings(pod):
    assert causes(erp(pod).read())[FRONT] == ""
    cluster = told_to_use(erp(pod), "erp/front-0", "erp/sql").read()
    assert causes(cluster)[FRONT] == PG
    assert "its settings name the Service erp/sql" in " ".join(finding_about(cluster, FRONT).evidence)


def test_the_log_and_the_settings_of_a_pod_that_has_not_started_since_the_boot_say_nothing():
    pod = waiting("ContainerCreating", HOUR - 20, starts=[WEEK]) | {"log": [REFUSED]}
    pod["events"] = [("FailedMount", "unmounted volumes=[pg]: timed out waiting for the condition", 5)]
    assert causes(told_to_use(erp(pod), "erp/front-0", "erp/sql").read())[FRONT] == ""


def test_a_service_with_a_ready_pod_explains_nothing():
    site = after_cut().workload("StatefulSet", "erp/pg", {}, crashes(EMPTY_PID))
    add_service(site.workload("Deployment", "erp/front", crashes(REFUSED)), "erp/sql", "app=pg")
    assert causes(site.read()) == {PG: "", FRONT: ""}


def test_a_service_without_any_pod_is_named():
    site = add_service(after_cut().workload("Deployment", "erp/front", crashes(REFUSED)), "erp/sql", "app=gone")
    assert "the Service erp/sql, which has no ready pod" in finding_about(site.read(), FRONT).evidence[-1]


def test_unread_services_leave_the_name_of_the_workload():
    site = erp(crashes("connect to pg:5432: connection refused"))
    site.failing = "/services"
    assert causes(site.read())[FRONT] == PG


def test_a_database_in_another_namespace_is_found_and_its_namesake_is_not():
    site = erp({}).workload("Deployment", "shop/web", crashes("dial tcp sql.erp:5432: i/o timeout"))
    site.workload("Deployment", "shop/api", crashes("dial tcp sql:5432: i/o timeout"))
    assert causes(site.read()) == {PG: "", "deployment/shop/web": PG, "deployment/shop/api": ""}


@pytest.mark.parametrize(
    ("selector", "owner", "is_found"),
    [
        ("db/cluster=pg,db/role=primary", None, True),
        ("other=label", "pg", True),
        ("<none>", "pg", True),
        ("db/cluster=other,db/role=primary", "other", False),
        ("db/cluster=pg,tier=pooler", None, False),
    ],
)
def test_a_service_that_selects_no_pod_leads_to_the_database_of_an_operator(selector, owner, is_found):
    site = after_cut().workload("Deployment", "erp/front", crashes(REFUSED)).controller("clusters", "erp/pg")
    about = {"labels": {"db/cluster": "pg", "db/role": "replica"}}
    lacking = "FATAL: could not connect to the primary server: " + REFUSED
    site.pod("erp/pg-1", owner="Cluster/pg", about=about, **crashes(lacking))
    site.pod(
        "erp/pg-2", owner="Cluster/pg", about=about, **crashes("PANIC: could not locate a valid checkpoint record")
    )
    cluster = add_service(site, "erp/sql", selector, owner=owner).read()
    assert causes(cluster) == {"cluster/erp/pg": "", FRONT: "cluster/erp/pg" if is_found else ""}
    assert finding_about(cluster, "cluster/erp/pg").summary.endswith("valid checkpoint record")
    assert "sql" in public_names(cluster).split()


def test_a_chain_is_listed_from_its_root_and_ends_at_the_finding_that_explains_the_database():
    site = erp(crashes(REFUSED)).workload("Deployment", "erp/a-gate", crashes("dial tcp front:80: i/o timeout"))
    cluster = site.read()
    assert list(causes(cluster).items()) == [(PG, ""), (FRONT, PG), ("deployment/erp/a-gate", FRONT)]
    stuck = Finding("kubelet.volume_stuck", "w1", "critical", "", explains=("erp/pg-0",))
    roots = (finding.following(None) for finding in diagnosed(cluster).findings)
    linked = with_workload_causes((*roots, stuck), cluster)
    assert stuck_on(linked) == dict.fromkeys((PG, FRONT, "deployment/erp/a-gate", "w1"), stuck.id)


@pytest.mark.parametrize("count", [2, 3, 7])
def test_workloads_that_wait_for_each_other_are_one_problem(count):
    site = after_cut().workload("Deployment", "erp/a-gate", crashes("dial tcp s1:80: i/o timeout"))
    for number in range(count):
        site.workload("Deployment", f"erp/s{number}", crashes(f"dial tcp s{(number + 1) % count}:80: i/o timeout"))
    cluster = site.read()
    assert [name for name, cause in causes(cluster).items() if not cause] == ["deployment/erp/s0"]
    assert "wait for each other" in finding_about(cluster, "deployment/erp/s0").evidence[-1]


def test_an_error_counts_more_than_a_setting_that_points_the_other_way():
    site = (
        after_cut().workload("StatefulSet", "erp/pg", unready()).workload("Deployment", "erp/front", crashes(REFUSED))
    )
    add_service(add_service(site, "erp/sql", "app=pg"), "erp/front", "app=front", "10.96.7.8")
    assert causes(told_to_use(site, "erp/pg-0", "erp/front").read()) == {PG: "", FRONT: PG}


def without_outage():
    """Three workloads that fail since their templates were changed, so each is only a warning by itself."""
    site = Site()
    for kind, name, line in (
        ("StatefulSet", "pg", EMPTY_PID),
        ("Deployment", "front", REFUSED),
        ("Deployment", "toy", "error: x"),
    ):
        site.workload(kind, f"erp/{name}", crashing(crash_loop(HOUR - 2)) | {"log": [line]}, changed=HOUR)
    add_service(site, "erp/front", "app=front", "10.96.7.8", ports="80:30080/TCP", external="192.0.2.80")
    return add_service(site, "erp/sql", "app=pg")


def critical_causes(cluster):
    return {finding.object: finding.cause_object for finding in diagnosed(cluster).critical}


def test_the_database_of_a_required_workload_is_a_finding_and_its_log_is_read():
    assert critical_causes(without_outage().read()) == {}
    site = without_outage()
    del site.words["pods-erp-pg-0/app"]
    cluster = site.read(required_workloads=["erp/front"])
    assert critical_causes(cluster) == {PG: "", FRONT: PG}
    assert (finding_about(cluster, PG).code, finding_about(cluster, PG).severity) == (
        "workload.needed_down",
        "critical",
    )
    assert [pod.name for pod in unread_pods(cluster, diagnosed(cluster).findings)] == ["erp/pg-0"]


@pytest.mark.parametrize(
    ("place", "is_served"), [("192.0.2.80", True), ("node.example:30080", True), ("node.example:30081", False)]
)
def test_a_required_url_stands_below_the_workload_behind_its_service(place, is_served):
    cluster = replace(without_outage().read(), urls={f"http://{place}/": "Connection refused"})
    expected = {PG: "", FRONT: PG, f"url/{place}": FRONT} if is_served else {f"url/{place}": ""}
    assert critical_causes(cluster) == expected


def accepting(name):
    return [{"code": "workload.down", "hosts": ["all"], "workloads": [name], "reason": "known", "until": ""}]


def test_only_the_acceptance_of_its_own_cause_makes_a_victim_a_root_cause():
    site = erp(crashes(REFUSED)).workload("StatefulSet", "erp/cache", crashes(TORN_LOG))
    assert causes(site.read(accept=accepting("erp/cache"))) == {PG: "", FRONT: PG}
    front = finding_about(site.read(accept=accepting("erp/pg")), FRONT)
    assert (front.cause, front.cause_object) == ("", "")
    assert f"follows from workload.down on {PG}" in front.evidence[0]


@pytest.mark.parametrize("has_pod", [True, False])
def test_a_webhook_and_what_it_blocks_stand_below_its_crashing_backend(has_pod):
    refusal = (
        'failed calling webhook "pods.example.org": Post "https://hook.policy.svc:443/blanked": '
        'no endpoints available for service "hook"'
    )
    blocked = {"wanted": 1, "refused": refusal, "unavailable": HOUR - 10}
    site = after_cut().workload("Deployment", "erp/front", **blocked)
    if has_pod:
        site.workload("Deployment", "policy/engine", crashes("FATAL: the licence is gone"))
    else:
        site.workload("Deployment", "policy/engine", **blocked)
    add_service(site, "policy/hook", "app=engine")
    cluster = quiet_cluster()
    webhook = Webhook(
        "validatingwebhookconfigurations/e", 0, "pods.example.org", True, "policy/hook", ("pods",), False, False
    )
    for master in cluster.masters:
        cluster = changed(cluster, master.name, "rbac", webhooks=(webhook,))
    roots = [finding for finding in diagnosed(site.read(cluster)).critical if not finding.cause]
    assert [root.object or root.code for root in roots] == [
        "deployment/policy/engine" if has_pod else "apiserver.webhook_unavailable"
    ]


def test_workloads_without_an_error_or_without_their_images_are_one_problem_each():
    site = after_cut()
    for number in range(6):
        site.workload("Deployment", f"a/slow{number}", unready())
        pulling = waiting("ImagePullBackOff", HOUR - 20, f"Back-off pulling image {number}", starts=[WEEK])
        site.workload("Deployment", f"a/pull{number}", pulling)
    assert len({finding.fault for finding in diagnosed(site.read()).critical}) == 2


def test_many_victims_are_counted_as_workloads():
    site = erp(crashes(REFUSED))
    for number in range(4):
        site.workload("Deployment", f"erp/web{number}", crashes(REFUSED))
    assert "explains: workload.down on 5 workloads" in screen(site.read())


def test_a_failure_is_blamed_on_the_later_of_two_boots():
    site = Site()
    site.boots = {"m1": [booted(HOUR + 100, 600)], "w1": [booted(HOUR + 100, 600), booted(HOUR - 20, 20)]}
    cluster = site.workload("Deployment", "erp/front", {"node": "m1", "unready": HOUR - 10}).read()
    assert "since the boot of w1" in finding_about(cluster, FRONT).summary


@pytest.mark.parametrize("node", ["m1", "w1"])
def test_after_one_cut_of_all_nodes_a_failure_is_blamed_on_the_boot_of_its_own(node):
    site = Site()
    site.boots = {"m1": [booted(HOUR, 600)], "w1": [booted(HOUR - 5, 600)]}
    cluster = site.workload("Deployment", "erp/front", {"node": node, "unready": HOUR - 30}).read()
    assert f"since the boot of {node}" in finding_about(cluster, FRONT).summary


def test_a_victim_has_not_waited_for_longer_than_its_database_has_been_down():
    site = Site()
    site.boots = {"m1": [booted(HOUR + 150)], "w1": [booted(HOUR, 20)]}
    front = crashing([WEEK, *crash_loop(HOUR + 120)]) | {
        "node": "m1",
        "log": ["connect to pg:5432: connection refused"],
    }
    cluster = (
        site.workload("Deployment", "erp/front", front).workload("StatefulSet", "erp/pg", crashes(EMPTY_PID)).read()
    )
    assert "since the boot of w1" in finding_about(cluster, FRONT).summary
    assert len({row.since for row in census(diagnosed(cluster), cluster).not_ready}) == 1


PROVISIONED = "/opt/local-path-provisioner/pvc-0a1b2c3d-0000-4000-8000-0123456789ab_erp_data"
OF_POD = "/var/lib/kubelet/pods/pods-erp-pg-0/volumes/kubernetes.io~"


@pytest.mark.parametrize(
    ("source", "mount", "place"),
    [
        ({"local": {"path": "/srv/pg/"}}, {"subPath": "15"}, "/srv/pg/15 on w1"),
        ({"hostPath": {"path": PROVISIONED}}, {}, f"{PROVISIONED} on w1"),
        (
            {"csi": {"driver": "san", "volumeHandle": "7"}},
            {},
            f"{OF_POD}csi/pv1/mount on w1, as long as the pod exists",
        ),
        ({"nfs": {"server": "nas", "path": "/x"}}, {}, f"{OF_POD}nfs/pv1 on w1, as long as the pod exists"),
    ],
)
def test_the_path_of_a_claim_on_its_node_is_shown(source, mount, place):
    site = after_cut()
    site.workload("StatefulSet", "erp/pg", crashes(EMPTY_PID, **on_volume(site, source, **mount)))
    assert f"its volume at /data is {place} " in screen(site.read())


@pytest.mark.parametrize(
    ("source", "mount", "is_shown"),
    [
        ({"path": "/srv/pg"}, {}, True),
        ({"path": "/srv/pg"}, {"readOnly": True}, False),
        ({"path": "/run/x.sock", "type": "Socket"}, {}, False),
        ({"path": "/sys"}, {}, False),
    ],
)
def test_a_host_path_is_shown_if_it_may_have_data(source, mount, is_shown):
    pod = crashes(EMPTY_PID, **mounting({"hostPath": source}, **mount))
    assert ("its volume at /data" in screen(after_cut().workload("StatefulSet", "erp/pg", pod).read())) == is_shown


@pytest.mark.parametrize(
    "line",
    [
        REFUSED,
        'FATAL: password authentication failed for user "blanked"',
        "LOG:  invalid record length at blanked: wanted 24, got 0",
        "LOG:  database system was not properly shut down; automatic recovery in progress",
        "error: invalid config file",
    ],
)
def test_other_errors_do_not_lead_to_the_runbook_for_databases(line):
    cluster = after_cut().workload("StatefulSet", "erp/pg", crashes(line)).read()
    assert finding_about(cluster, PG).refs == ("docs/runbooks/an-application-does-not-start.md",)


def test_the_line_about_the_damage_is_quoted_instead_of_those_that_follow_from_it():
    log = ("[ERROR] Bad magic header in tc log", "[ERROR] Can't init tc log", "[ERROR] Aborting")
    finding = finding_about(after_cut().workload("StatefulSet", "erp/pg", crashes(*log)).read(), PG)
    assert (finding.reason, finding.refs[0]) == (log[0], RUNBOOK)


DUMP = "cronjob/erp/dump"


def with_dump(site, *log, **cron_job):
    """Add a CronJob that has worked until the cut, and whose last run has logged these lines."""
    site.cron_job("erp/dump", "* * * * *", **{"scheduled": 40, "succeeded": HOUR + 70, **cron_job})
    pod = ended(35, "Error", 1, began=39) | {"log": log}
    return site.job("erp/dump-9", pod, started=40, failed=30, owner="CronJob/dump")


def after_boot(site, *required):
    return site.read(changed(quiet_cluster(), "w1", "kubelet", active_for=HOUR), required_workloads=list(required))


@pytest.mark.parametrize("required", [(), (DUMP,)])
def test_a_cron_job_stands_below_the_database_that_its_error_names(required):
    cluster = after_boot(with_dump(erp({}), f"pg_dump: error: {REFUSED}"), *required)
    assert causes(cluster) == {PG: "", DUMP: PG}
    assert "its error names the Service erp/sql" in " ".join(finding_about(cluster, DUMP).evidence)
    assert "problem 2" not in screen(cluster)


def test_a_job_stands_below_the_end_of_its_chain():
    pod = ended(HOUR - 60, "Error", 1, began=HOUR - 50) | {"log": ["dial tcp front:80: connection refused"]}
    site = add_service(erp(crashes(REFUSED)), "erp/front", "app=front", "10.96.7.8")
    site.job("erp/migrate", pod, started=HOUR - 45, failed=HOUR - 65)
    assert causes(after_boot(site)) == {PG: "", FRONT: PG, "job/erp/migrate": FRONT}


def test_a_cron_job_with_a_fault_of_its_own_or_a_suspended_one_is_no_victim():
    own = told_to_use(with_dump(erp({}), "pg_dump: error: No space left on device"), "erp/dump-9-0", "erp/sql")
    suspended = with_dump(erp({}), REFUSED, suspend=True)
    assert causes(after_boot(own, DUMP)) == causes(after_boot(suspended, DUMP)) == {PG: "", DUMP: ""}


def test_the_database_of_a_required_cron_job_gets_a_finding():
    site = add_service(Site(), "erp/sql", "app=pg").workload(
        "StatefulSet", "erp/pg", crashing(crash_loop(DAY)), changed=DAY
    )
    cluster = with_dump(site, REFUSED).read(required_workloads=[DUMP])
    assert causes(cluster) == {PG: "", DUMP: PG}
    assert finding_about(cluster, PG).code == "workload.needed_down"


def test_the_log_of_a_failed_job_is_read():
    def to_read(site):
        site.words.clear()
        cluster = after_boot(site)
        return [pod.name for pod in unread_pods(cluster, diagnosed(cluster).findings)]

    assert to_read(with_dump(erp({}))) == ["erp/pg-0", "erp/dump-9-0"]
    assert to_read(with_dump(after_cut())) == ["erp/dump-9-0"]


@pytest.mark.parametrize("remark", ["error received after stop sequence was engaged", "unretryable", "child has ended"])
def test_the_error_of_a_server_comes_before_the_exit_status_that_its_supervisor_logs(remark):
    cause = 'FATAL: could not open directory "pg_tblspc": No such file or directory'
    cluster = after_cut().workload("Deployment", "erp/front", crashes(cause, f"ERROR: {remark}: exit status 1")).read()
    assert finding_about(cluster, FRONT).summary.endswith(cause)
