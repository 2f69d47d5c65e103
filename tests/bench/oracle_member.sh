#!/usr/bin/env bash
# The yardstick of `run.py bulk`: snapshot, remove, add, promote, for the member of m2, whose data is gone.
# It looks at nothing, verifies no checksum, and compares no data. Usage: oracle_member.sh SSH_CONFIG
set -euo pipefail
on() { ssh -F "$CONFIG" "$1" sh -es; }
CONFIG=$1
# shellcheck disable=SC2016 # the node expands it
ctl='cd /etc/kubernetes/pki/etcd
ctl() { /proc/$(pgrep -x etcd)/root/usr/local/bin/etcdctl --cacert ca.crt --cert server.crt --key server.key "$@"; }
row() { ctl member list | grep ", https://$(getent hosts m2 | cut -d" " -f1):2380,"; }'

on m2 <<'NODE'
mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/
while pkill -KILL -x etcd; do sleep 0.2; done
NODE
members=$(on m1 <<PEER
$ctl
ctl snapshot save /var/tmp/oracle.db >/dev/null 2>&1
url=\$(row | cut -d, -f4 | tr -d ' ')
ctl member remove "\$(row | cut -d, -f1)" >/dev/null
until added=\$(ctl member add m2 --learner --peer-urls "\$url" 2>/dev/null); do sleep 0.5; done
echo "\$added" | sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"/\1/p'
PEER
)
on m2 <<NODE
rm -rf /var/lib/etcd/member
sed -i -e 's#--initial-cluster=.*#--initial-cluster=$members#' /etc/kubernetes/etcd.yaml
mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests/
systemctl restart kubelet
NODE
on m1 <<PEER
$ctl
until ctl member promote "\$(row | cut -d, -f1)" >/dev/null 2>&1; do sleep 0.5; done
PEER
