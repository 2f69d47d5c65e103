"""What the role has done, asked without Kuberevive."""

testinfra_hosts = ["w1"]


def test_the_node_forwards_packets(host):
    assert host.sysctl("net.ipv4.ip_forward") == 1
