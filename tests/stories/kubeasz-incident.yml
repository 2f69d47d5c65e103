says: The power loss of compound-current on the layout of kubeasz, which has neither kubeadm nor admin.conf.
profile: v1.34
layout: kubeasz
breaks:
  - {fault: incident.power_loss}
finds:
  host.disk_full: [m2]
  host.swap_on: [m3]
  host.service_disabled: [w1]
  pki.cert_expired: [m1, m2, m3]
  pki.kubeconfig_expired: [m1, m2, m3]
  kubelet.client_cert_expired: [m1, m2, m3, w1]
  etcd.member_data_lost: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down, etcd.start_unsafe, etcd.member_unreachable]
steps:
  disk_space: [m2]
  service_start: [w1]
  swap_off: [m3]
  certs_renew: [m1, m2, m3]
  etcd_hold: [m2]
  kubelet_credential: [m1, m2, m3, w1]
  kubelet_start: [m1, m2, m3, w1]
  etcd_member_replace: [m2]
also:
  controller_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
# No consent is given, so swap is off, and its line stays in the site's fstab.
leaves:
  host.swap_on: [m3]
prove:
  - {at: m2, sh: "openssl x509 -noout -checkend $((9 * 365 * 86400)) -in $API_CERT && [ ! -e /etc/kubernetes/admin.conf ]"}
  - at: w1
    sh: sed -n 's/.*client-certificate-data. //p' $KUBELET_LOGIN | base64 -d | openssl x509 -noout -checkend $((9 * 365 * 86400))
