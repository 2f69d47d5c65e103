# shellcheck shell=sh disable=SC2034,SC1091
# Comes before the scripts of faults and tests: where kubeadm has these files, unless the layout says otherwise.
ADMIN=/etc/kubernetes/admin.conf API_CERT=/etc/kubernetes/pki/apiserver.crt ETCD_CA=/etc/kubernetes/pki/etcd/ca.crt
ETCD_CERT=${ETCD_CA%/*}/server.crt ETCD_KEY=${ETCD_CA%/*}/server.key
KUBELET_LOGIN=/var/lib/kubelet/pki/kubelet-client-current.pem
[ ! -e /etc/lab-layout ] || . /etc/lab-layout
