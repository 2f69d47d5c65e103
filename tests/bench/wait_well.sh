#!/usr/bin/env bash
# The finish line, the same for everybody: every master ready by its own address, every node and both leaders heartbeat.
# With "dns", also: the Service of CoreDNS resolves a name, which our canary pods wait for.
# Usage: wait_well.sh SSH_CONFIG SECONDS [dns]
set -euo pipefail
until timeout 20 ssh -F "$1" m1 bash -s "${3:-}" <<'NODE'
set -e
export KUBECONFIG=/etc/kubernetes/admin.conf
now=$(date +%s)
masters='jsonpath={.items[*].status.addresses[0].address}'
for ip in $(kubectl get nodes -l node-role.kubernetes.io/control-plane -o "$masters"); do
  [ "$(kubectl --server "https://$ip:6443" get --raw /readyz)" = ok ]
done
renewed='jsonpath={range .items[*]}{.spec.renewTime}{"\n"}{end}'
kubectl get lease -n kube-node-lease -o "$renewed" >/tmp/leases
kubectl get lease -n kube-system kube-controller-manager kube-scheduler -o "$renewed" >>/tmp/leases
[ "$(wc -l </tmp/leases)" -eq 6 ]
while read -r time; do [ $((now - $(date -d "$time" +%s))) -lt 30 ]; done </tmp/leases
[ "${1:-}" = dns ] || exit 0
server=$(kubectl -n kube-system get service kube-dns --ignore-not-found -o 'jsonpath={.spec.clusterIP}')
[ -n "$server" ] || exit 0 # the profile legacy has no CoreDNS
exec 3<>"/dev/udp/$server/53"
printf 'kr\1\0\0\1\0\0\0\0\0\0\12kubernetes\7default\3svc\7cluster\5local\0\0\1\0\1' |
  dd iflag=fullblock status=none >&3
timeout 1 dd bs=4 count=1 status=none <&3 | od -An -tx1 | grep -q '6b 72 8. .0'
NODE
do
  SECONDS_LEFT=$(($2 - SECONDS))
  [ "$SECONDS_LEFT" -gt 0 ] || { echo "not well after $2 s" >&2; exit 1; }
  sleep 0.5
done
