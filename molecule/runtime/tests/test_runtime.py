"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["w1"]


def test_the_runtime_runs_and_answers(host):
    assert host.service("containerd").is_running
    assert host.check_output("ctr -n k8s.io containers list -q")
