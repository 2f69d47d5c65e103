#!/bin/sh
# The yardstick of a total restore of one master: it knows what is lost, checks nothing, and waits for nothing.
# usage: oracle_restore.sh SSH-CONFIG ARCHIVE KEY
set -eu
config=$1 archive=$2 key=$3
age -d -i "$key" "$archive" | ssh -F "$config" m1 '
  set -eu
  mkdir /var/tmp/b /var/tmp/image && cd /var/tmp/b && tar -xf -
  image=$(sed -n "s/^ *image: //p" nodes/m1/etc/kubernetes/manifests/etcd.yaml)
  ctr -n k8s.io images mount "$image" /var/tmp/image >/dev/null
  peer=https://$(hostname -i):2380
  /var/tmp/image/usr/local/bin/etcdutl snapshot restore etcd/snapshot.db --data-dir /var/lib/etcd/new --name m1 \
    --initial-cluster "m1=$peer" --initial-advertise-peer-urls "$peer" \
    --bump-revision 1000000000 --mark-compacted 2>/dev/null
  mv /var/lib/etcd/new/member /var/lib/etcd/
  ctr -n k8s.io images unmount --rm /var/tmp/image >/dev/null
  cp -a nodes/m1/etc/kubernetes nodes/m1/etc/containerd nodes/m1/etc/cni /etc/
  cp -a nodes/m1/var/lib/kubelet /var/lib/ && cp -a nodes/m1/root/.kube /root/
  ln -s /var/lib/kubelet/pki/kubelet-client-2* /var/lib/kubelet/pki/kubelet-client-current.pem
  systemctl restart containerd
  systemctl -q enable --now kubelet
  cd / && rm -rf /var/tmp/b /var/tmp/image /var/lib/etcd/new'
