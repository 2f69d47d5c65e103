says: >-
  On the layout of kubeasz, the roles of the controller manager were deleted, and the load balancer and kube-proxy of the worker are stopped.
profile: v1.34
layout: kubeasz
breaks:
  - {fault: rbac.controller_manager_role_deleted}
  - {fault: host.local_balancer_stopped}
settle: 60 # then the leases are old
allow: [repair.apply=service_start]
finds:
  rbac.bootstrap_object_missing: [one]
  host.balancer_stopped: [w1]
  host.service_disabled: [w1]
follows: ["controllers.*", "node.*", kubelet.endpoint_unreachable]
steps:
  service_start: [w1]
  rbac_bootstrap: [one]
prove:
  - {at: w1, sh: "pgrep -x kube-proxy && systemctl is-active kube-lb"}
