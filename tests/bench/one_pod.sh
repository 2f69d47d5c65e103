#!/bin/sh
# The yardstick of a healthy recovery: start one pod on w1, resolve one name from it, and delete it.
# Usage: one_pod.sh SSH_CONFIG
set -eu
config=$1 pod=one-pod-$$
api() { ssh -F "$config" m1 kubectl --kubeconfig /etc/kubernetes/admin.conf "$@"; }

api run "$pod" --image registry.k8s.io/kuberevive/web:1 --restart Never --env "ONE_POD=$pod"
trap 'api delete pod "$pod" --grace-period 1 --wait=false' EXIT
api wait "pod/$pod" --for condition=Ready --timeout 120s
# The image has no tools, so the node's getent runs with the pod's network and resolver.
ssh -F "$config" w1 sh -es "$pod" <<'NODE'
pid=$(grep -lsF "ONE_POD=$1" /proc/[0-9]*/environ | cut -d/ -f3 | head -n 1)
cat "/proc/$pid/root/etc/resolv.conf" >/run/one-pod.conf
nsenter -t "$pid" -n unshare -m sh -c \
  'mount --bind /run/one-pod.conf /etc/resolv.conf && getent ahostsv4 kubernetes.default.svc.cluster.local.'
NODE
