"""What the roles have done, asked without Kuberevive."""

testinfra_hosts = ["m1"]
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"


def test_the_administrator_sees_both_nodes_ready(host):
    assert host.run(f"{KUBECTL} wait node m1 w1 --for condition=Ready --timeout 60s").succeeded


def test_the_kubelet_of_the_worker_answers(host):
    assert host.check_output(f"{KUBECTL} get --raw /api/v1/nodes/w1/proxy/healthz") == "ok"
