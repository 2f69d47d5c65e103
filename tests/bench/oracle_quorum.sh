#!/usr/bin/env bash
# The yardstick of `run.py quorum`: restores etcd from the database of one member that it was told, and adds the others.
# It looks at nothing, keeps no backup, proves nothing on the way and would destroy a cluster with other faults.
# Usage: oracle_quorum.sh SSH_CONFIG SOURCE OTHER…   (masters of the lab, profile current)
# Some builds of etcd put spaces into their JSON, so sed removes all spaces from the member list.
set -euo pipefail
CONFIG=$1 SOURCE=$2
shift 2
on() { ssh -F "$CONFIG" "$1" sh -s; }

for node in "$@"; do
  on "$node" <<'NODE' &
systemctl stop kubelet
mkdir -p /etc/kubernetes/aside
mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/aside/
while pkill -KILL -x "etcd|kube-apiserver"; do sleep 0.2; done
rm -rf /var/lib/etcd/member
NODE
done
on "$SOURCE" <<'NODE'
set -e
cd /etc/kubernetes
mkdir -p aside /run/image
systemctl stop kubelet
mv manifests/etcd.yaml aside/
while pkill -KILL -x "etcd|kube-apiserver"; do sleep 0.2; done
flag() { sed -n "s/^ *- --$1=//p" aside/etcd.yaml; }
ctr -n k8s.io images mount "$(sed -n 's/^ *image: //p' aside/etcd.yaml)" /run/image >/dev/null
url=$(flag initial-advertise-peer-urls)
/run/image/usr/local/bin/etcdutl snapshot restore /var/lib/etcd/member/snap/db --skip-hash-check \
  --data-dir /var/lib/etcd/new --name "$(flag name)" --initial-cluster "$(flag name)=$url" \
  --initial-advertise-peer-urls "$url" --bump-revision 1000000000 --mark-compacted >/dev/null 2>&1
umount /run/image
rm -rf /var/lib/etcd/member
mv /var/lib/etcd/new/member /var/lib/etcd/member
mv aside/etcd.yaml manifests/
systemctl restart kubelet
NODE
wait

# shellcheck disable=SC2016 # the node expands it
ask='cd /etc/kubernetes/pki/etcd
ask() { curl -sf -m 5 --cacert ca.crt --cert server.crt --key server.key "https://127.0.0.1:2379/v3/$1" -d "$2"; }
list() { ask cluster/member/list "{}" | sed "s/ //g; s/{\"ID\"/\n&/g"; }'
for node in "$@"; do
  url=$(on "$node" <<<"sed -n 's/^ *- --initial-advertise-peer-urls=//p' /etc/kubernetes/aside/etcd.yaml")
  members=$(on "$SOURCE" <<PEER
$ask
until ask cluster/member/add '{"peerURLs":["$url"],"isLearner":true}' >/dev/null; do sleep 0.5; done
list | sed -n -e 's/.*"name":"\([^"]*\)","peerURLs":\["\([^"]*\)".*/\1=\2/p' \
  -e '/"name"/!s/.*"ID".*"peerURLs":\["\([^"]*\)".*/$node=\1/p' | paste -sd,
PEER
  )
  on "$node" <<NODE
manifest=/etc/kubernetes/aside/etcd.yaml
sed -i -e 's#--initial-cluster=.*#--initial-cluster=$members#' -e '/--initial-cluster-state/d' \$manifest
sed -i 's#\( *\)- --initial-cluster=.*#&\n\1- --initial-cluster-state=existing#' \$manifest
mv /etc/kubernetes/aside/*.yaml /etc/kubernetes/manifests/
systemctl restart kubelet
NODE
  on "$SOURCE" <<PEER
$ask
while id=\$(list | sed -n 's/.*"ID":"\([0-9]*\)".*"isLearner":true.*/\1/p') && [ -n "\$id" ]; do
  ask cluster/member/promote "{\"ID\":\"\$id\"}" >/dev/null || sleep 0.5
done
PEER
done
