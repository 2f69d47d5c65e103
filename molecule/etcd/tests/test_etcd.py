"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["m1"]
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"


def test_etcd_takes_writes(host):
    assert host.run(f"{KUBECTL} -n default create configmap written").succeeded
    assert host.run(f"{KUBECTL} -n default delete configmap written").succeeded
