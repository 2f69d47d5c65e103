"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["m1"]
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"


def test_a_joining_node_finds_the_cluster(host):
    assert host.run(f"{KUBECTL} --as system:anonymous -n kube-public get configmap cluster-info").succeeded


def test_a_node_may_have_its_certificate_renewed(host):
    request = "create certificatesigningrequests --subresource selfnodeclient"
    assert host.check_output(f"{KUBECTL} auth can-i {request} --as system:node:w1 --as-group system:nodes") == "yes"
