says: >-
  A control plane node has another address for good. With consent its member, its certificates and its manifests are moved there, although
  the first run is killed when the member list has the new address. The member keeps its data.
profile: current
breaks:
  - {fault: host.address_changed}
moved: [m3]
allow: ["host.address_move=m3:{m3}"]
interrupt:
  - {at: m1, when: "grep -qs '[.]113:2380' /var/log/pods/kube-system_etcd-*/etcd/*.log"}
finds:
  host.address_changed: [m3]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", etcd.member_unreachable, kubelet.endpoint_unreachable]
steps:
  address_move: [m3]
also:
  kubelet_backoff_reset: [m3]
  controller_backoff_reset: [m3]
  controller_restart: [m3]
  component_restart: [m3]
prove:
  - at: m3
    sh: |
      set -e
      cd /etc/kubernetes
      [ -z "$(grep -lE '10[.]77[.][0-9]+[.]13([^0-9]|$)' manifests/* *.conf /var/lib/kubelet/kubeadm-flags.env)" ]
      [ -z "$(find /var/lib/kuberevive -name member)" ]
      for each in apiserver etcd/server etcd/peer; do
        [ "$(openssl x509 -noout -text -in pki/$each.crt | grep -oE '10[.]77[.][0-9]+[.]1?13' | wc -l)" = 2 ]
      done
      kubectl --kubeconfig admin.conf get node m3 -o jsonpath='{.status.addresses}' | grep -q '[.]113"'
