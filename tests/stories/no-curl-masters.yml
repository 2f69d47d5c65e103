says: >-
  The kubelets of all masters are stopped and disabled, and there is no curl to ask anybody with. They are started, no API server is
  ended for it, and the cluster is not called healthy: nobody could look.
profile: current
breaks:
  - {fault: incident.kubelets_off_without_curl}
finds:
  host.service_disabled: [m1, m2, m3]
follows: [kubelet.down, "node.*", "controllers.*"]
steps:
  service_start: [m1, m2, m3]
  kubelet_start: [m1, m2, m3]
prove:
  - {at: m1, sh: '[ "$(pgrep -x kube-apiserver)" = "$(cat /root/apiserver.pid)" ] && systemctl is-enabled kubelet'}
  - {at: m2, sh: '[ "$(pgrep -x kube-apiserver)" = "$(cat /root/apiserver.pid)" ] && systemctl is-enabled kubelet'}
  - {at: m3, sh: '[ "$(pgrep -x kube-apiserver)" = "$(cat /root/apiserver.pid)" ] && systemctl is-enabled kubelet'}
ends: partly
