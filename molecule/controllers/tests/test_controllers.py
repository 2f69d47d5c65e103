"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["m1"]
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"


def test_kube_proxy_runs_on_every_node(host):
    assert host.run(f"{KUBECTL} -n kube-system rollout status daemonset kube-proxy --timeout 60s").succeeded
