"""Jobs that an outage has killed, CronJobs that have failed since, and those that are required."""

from __future__ import annotations

import pytest
from builders.applications import DAY, HOUR, NOW, Site, booted, ended, quiet_cluster, waiting
from builders.captured import changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.applications.required import workload_name
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications.schedules import longest_pause
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.applications_wait import ApplicationsWait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

BOOT = 2 * HOUR  # ago
MINUTELY = "* * * * *"
CUT_OFF = ended(BOOT - 20, began=BOOT + 600)


def read(site, *required, boot=BOOT):
    cluster = quiet_cluster()
    if boot:
        site.boots["w1"] = [booted(boot)]
        cluster = changed(cluster, "w1", "kubelet", active_for=boot)
    return site.read(cluster, required_workloads=list(map(workload_name, required)))


def found(site, *required, boot=BOOT):
    return [(finding.severity, finding.summary) for finding in diagnosed(read(site, *required, boot=boot)).findings]


def error(ago):
    return ended(ago, "Error", 1, began=ago + 5)


KILLED = {
    "cut off": ([CUT_OFF], BOOT - 30, "its pod was cut off on w1"),
    "its retries fail": ([CUT_OFF, error(BOOT - 300), error(BOOT - 900)], BOOT - 910, "app ends with exit code 1"),
    "it has lost its database": ([error(BOOT + 30) | {"node": "m1"}], BOOT + 25, "app ends with exit code 1"),
    "stopped in order": ([ended(BOOT + 50, "Error", 143, began=BOOT + 600)], BOOT + 45, "with exit code 143"),
    "its pod is deleted": ([], BOOT - 600, "BackoffLimitExceeded"),
}


@pytest.mark.parametrize(("pods", "failed", "why"), KILLED.values(), ids=KILLED)
def test_a_job_that_the_outage_has_killed_is_named(pods, failed, why):
    ((severity, summary),) = found(Site().job("erp/migrate", *pods, started=BOOT + 600, failed=failed))
    assert severity == "warning"
    assert summary.startswith("Job erp/migrate ran during the boot of w1, and has failed: ")
    assert summary.endswith(why)


UNHARMED = {
    "done": ([], {"started": BOOT + 600, "done": True}),
    "done at the second try": ([CUT_OFF], {"started": BOOT + 600, "done": True}),
    "at its second try": ([CUT_OFF, {"policy": "Never"}], {"started": BOOT + 600}),
    "suspended": ([], {"started": BOOT + 600, "suspend": True}),
    "failed before": ([error(BOOT + 500)], {"started": BOOT + 600, "failed": BOOT + 490}),
    "failing before": ([error(BOOT + 500), CUT_OFF], {"started": BOOT + 600, "failed": BOOT - 30}),
    "failed by itself later": ([error(BOOT - 900)], {"started": BOOT + 600, "failed": BOOT - 905}),
    "started later": ([], {"started": BOOT - 200, "failed": BOOT - 210}),
}


@pytest.mark.parametrize(("pods", "job"), UNHARMED.values(), ids=UNHARMED)
def test_another_job_is_no_finding(pods, job):
    assert found(Site().job("erp/migrate", *pods, **job)) == []


def test_a_job_that_fails_while_an_api_server_restarts_is_no_finding():
    site = Site().job("ci/test", error(590), started=900, failed=585)
    assert diagnosed(site.read(changed(quiet_cluster(), "m1", "apiserver", started=NOW - 600))).findings == ()


def dump(*pods, schedule=MINUTELY, started=40, failed=30, **cron_job):
    site = Site().cron_job("erp/dump", schedule, **{"scheduled": started, **cron_job})
    return site.job("erp/dump-9", *pods, started=started, failed=failed, owner="CronJob/dump")


def stuck(pod, **cron_job):
    return dump(pod | {"created": BOOT - 60}, started=BOOT - 60, failed=None, active=True, **cron_job)


FAILING = {
    "each minute": lambda: dump(error(35), succeeded=BOOT + 70),
    "while the next run is on its way": lambda: dump(error(35), succeeded=BOOT + 70, scheduled=3, active=True),
    "its nightly run was cut off": lambda: dump(
        CUT_OFF, schedule="0 3 * * *", started=BOOT + 600, failed=BOOT - 30, succeeded=BOOT + DAY
    ),
    "its image is out of reach": lambda: stuck(waiting("ImagePullBackOff", BOOT - 60, "refused"), succeeded=BOOT + 70),
    "it keeps no failed Job": lambda: Site().cron_job("erp/dump", MINUTELY, scheduled=20, succeeded=BOOT + 70),
    "it is not started any more": lambda: Site().cron_job(
        "erp/dump", MINUTELY, scheduled=BOOT + 80, succeeded=BOOT + 70
    ),
    "only its Jobs tell of a success": lambda: dump(error(35)).job(
        "erp/dump-1", started=BOOT + 70, done=True, owner="CronJob/dump"
    ),
}


@pytest.mark.parametrize("build", FAILING.values(), ids=FAILING)
def test_a_cron_job_that_has_failed_since_the_outage_is_named(build):
    ((severity, summary),) = found(build())
    assert (severity, summary.partition(":")[0]) == (
        "warning",
        "CronJob erp/dump has not succeeded since the boot of w1",
    )
    ((severity, summary),) = found(build(), "cronjob/erp/dump")
    assert (severity, summary.partition(":")[0]) == ("critical", "the required CronJob erp/dump fails")


WORKING = {
    "it has succeeded again": lambda: dump(
        error(BOOT - 50), started=BOOT - 40, failed=BOOT - 55, scheduled=20, succeeded=9
    ),
    "its long run is at work": lambda: stuck({"policy": "Never"}, succeeded=BOOT + 70),
    "its run has just begun": lambda: dump(
        waiting("ContainerCreating", 4), schedule="0 3 * * *", started=5, failed=None, active=True, succeeded=DAY
    ),
    "it was not due": lambda: Site().cron_job("erp/dump", scheduled=9 * HOUR, succeeded=8 * HOUR),
    "it has skipped a run": lambda: Site().cron_job("erp/dump", scheduled=DAY + BOOT + 30, succeeded=DAY + BOOT),
    "it is new": lambda: Site().cron_job("erp/dump", created=HOUR),
    "it only runs by hand": lambda: Site().cron_job("erp/dump", "0 0 31 2 *"),
    "its release notes no success": lambda: Site().cron_job("erp/dump", MINUTELY, scheduled=20),
    "only its Jobs tell of a success": lambda: dump(error(95), started=100, failed=90).job(
        "erp/dump-10", started=40, done=True, owner="CronJob/dump"
    ),
}


@pytest.mark.parametrize("build", WORKING.values(), ids=WORKING)
def test_a_cron_job_that_works_is_no_finding_even_if_required(build):
    assert found(build()) == found(build(), "cronjob/erp/dump") == []


ITS_OWN = {
    "it has failed for days": lambda: dump(error(35), succeeded=3 * DAY),
    "it has worked after the boot": lambda: dump(error(35), succeeded=HOUR),
    "it has never worked": lambda: dump(error(35)),
    "it was written after the boot": lambda: dump(error(35), created=BOOT - 60),
    "its last run failed before": lambda: dump(schedule="@weekly", started=DAY, failed=DAY - 9, succeeded=6 * DAY),
    "it is suspended": lambda: dump(error(35), succeeded=BOOT + 70, suspend=True),
}


@pytest.mark.parametrize("build", ITS_OWN.values(), ids=ITS_OWN)
@pytest.mark.parametrize("name", ["cronjob.batch/erp/dump", "cj/erp/dump", "erp/dump"])
def test_a_failure_without_an_outage_is_only_critical_if_required(build, name):
    expected = [] if build is ITS_OWN["it is suspended"] else [("warning", "CronJob erp/dump fails")]
    assert [(severity, summary.partition(":")[0]) for severity, summary in found(build())] == expected
    assert [severity for severity, __ in found(build(), name)] == ["critical"]


def test_the_finding_about_a_required_cron_job_quotes_its_log():
    site = dump(error(35) | {"log": ["pg_dump: error: connection refused"]}, succeeded=HOUR)
    assert found(site, "erp/dump") == [
        ("critical", "the required CronJob erp/dump fails: pg_dump: error: connection refused")
    ]


def test_a_name_without_a_kind_means_the_workload_rather_than_a_cron_job():
    assert found(dump(suspend=True).workload("Deployment", "erp/dump", {}), "erp/dump") == []


def test_a_namespace_may_be_called_like_a_kind_of_job():
    assert found(Site().workload("Deployment", "jobs/worker", {}), "jobs/worker") == []


@pytest.mark.parametrize(("job", "findings"), [({"done": True}, 0), ({}, 0), ({"failed": DAY - 9}, 1)])
def test_a_job_can_be_required(job, findings):
    assert len(found(Site().job("erp/migrate", started=DAY, **job), "job/erp/migrate")) == findings


def test_an_unread_cron_job_is_not_missing():
    site = dump(succeeded=9)
    assert found(site, "cronjob/erp/other") == [("critical", "the required workload cronjob/erp/other does not exist")]
    site.failing = "/cronjobs"
    diagnosis = diagnosed(read(site, "cronjob/erp/dump"))
    assert (diagnosis.findings, bool(diagnosis.unproven)) == ((), True)


def test_an_old_release_has_its_cron_jobs_in_another_version():
    site = dump(error(35), succeeded=BOOT + 70)
    site.failing, site.failure = "/batch/v1/cronjobs", 404
    assert len(found(site)) == 1


def test_a_pile_of_jobs_hides_no_killed_one_and_costs_little_without_an_outage():
    site = Site().job("erp/migrate", CUT_OFF, started=BOOT + 600, failed=BOOT - 30)
    for number in range(100):
        site.job(f"ci/bad-{number}", error(90), started=100, failed=80).job(f"ci/ok-{number}", started=99, done=True)
    assert found(site, boot=0) == []
    assert len(site.asked) == 14
    assert len(found(site)) == 1


@pytest.mark.parametrize(
    ("schedule", "boot", "waits"), [(MINUTELY, 100, True), (MINUTELY, 900, False), ("@hourly", 100, False)]
)
def test_a_recovery_waits_for_one_more_run_of_a_frequent_cron_job(schedule, boot, waits):
    cluster = read(dump(error(35), schedule=schedule, succeeded=boot + 70), boot=boot)
    assert len(diagnosed(cluster).findings) == 1
    assert bool(ApplicationsWait(NOW, 600, 0).reason(diagnosed(cluster), cluster)) is waits


@pytest.mark.parametrize(
    ("schedule", "minutes"),
    [
        ("* * * * *", 1),
        ("*/15 * * * *", 15),
        ("5,10 * * * ?", 60),
        ("0 */6 * * *", 7 * 60),
        ("CRON_TZ=Europe/Oslo 30 2 * * *", 25 * 60),
        ("*/5 8-17 * * MON-FRI", 7 * 25 * 60),
        ("0 0 31 * *", 62 * 25 * 60),
        ("@every 1h30m", 90),
        ("@hourly", 60),
        ("@yearly", 0),
        ("0 0 1 JAN *", 0),
        ("?", 0),
    ],
)
def test_the_longest_pause_of_a_schedule(schedule, minutes):
    assert longest_pause(schedule) == minutes * 60


@pytest.mark.parametrize("pod", [waiting("ImagePullBackOff", 20, "refused"), {"policy": "Never"}])
def test_a_cron_job_whose_runs_replace_each_other_without_a_success_fails(pod):
    def replaced(succeeded):
        return dump(pod | {"created": 20}, started=20, failed=None, active=True, succeeded=succeeded)

    assert [severity for severity, __ in found(replaced(BOOT + 70))] == ["warning"]
    assert [severity for severity, __ in found(replaced(DAY), "cronjob/erp/dump", boot=0)] == ["critical"]
    assert found(replaced(70), "cronjob/erp/dump") == []
    assert found(replaced(DAY), "cronjob/erp/dump", boot=100) == []  # its first run after a long outage


def test_a_required_job_whose_pod_cannot_start_fails():
    def migration(age, pod):
        return Site().job("erp/migrate", pod | {"created": age}, started=age)

    no_image = waiting("ImagePullBackOff", 20, "refused")
    assert found(migration(HOUR, no_image), "job/erp/migrate") == [
        ("critical", "the required Job erp/migrate fails: ImagePullBackOff: refused")
    ]
    assert found(migration(20, no_image), "job/erp/migrate") == []
    assert found(migration(HOUR, {"policy": "Never"}), "job/erp/migrate") == []
    assert found(migration(3 * HOUR, no_image)) == []
