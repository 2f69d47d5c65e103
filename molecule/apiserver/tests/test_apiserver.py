"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["m1"]
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"


def test_the_api_server_is_ready(host):
    assert host.check_output(f"{KUBECTL} --server https://m1:6443 get --raw /readyz") == "ok"


def test_the_backup_is_moved_and_not_deleted(host):
    assert not host.file("/etc/kubernetes/manifests/kube-apiserver.yaml.bak").exists
    assert host.check_output("find /var/lib/kuberevive -name kube-apiserver.yaml.bak")
