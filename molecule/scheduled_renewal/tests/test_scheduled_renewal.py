"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["control"]


def test_the_renewal_has_a_timer(host):
    timer = host.service("kuberevive-run@renew.timer")
    assert timer.is_enabled
    assert timer.is_running


def test_the_user_of_the_jobs_can_run_the_command(host):
    assert "--validate" in host.check_output("runuser -u kuberevive -- /opt/kuberevive/bin/kuberevive-run --help")


def test_the_user_of_the_jobs_cannot_change_their_code(host):
    assert host.check_output("find /opt/kuberevive ! -type l -user kuberevive -o ! -type l -perm -o+w") == ""
