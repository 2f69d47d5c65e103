"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["w1"]


def test_the_kubelet_runs(host):
    assert host.service("kubelet").is_running


def test_the_api_accepts_the_kubelet_as_its_node(host):
    user = "kubectl --kubeconfig /etc/kubernetes/kubelet.conf auth whoami -o jsonpath={.status.userInfo.username}"
    assert host.check_output(user) == "system:node:w1"
