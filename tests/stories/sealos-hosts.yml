says: On the layout of sealos, a control plane node gets its own address back in /etc/hosts, not the virtual one of the workers.
profile: v1.31
layout: sealos
breaks:
  - {fault: kubelet.endpoint_unresolved, at: [m2]}
  - {fault: host.image_shim_stopped}
settle: 45
allow: [repair.apply=hosts_entry]
finds:
  kubelet.endpoint_unresolved: [m2]
  host.service_disabled: [w1]
follows: ["controllers.*", "node.*", "kubelet.*"]
steps:
  hosts_entry: [m2]
  service_start: [w1]
also:
  kubelet_start: [m2, w1]
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
prove:
  - {at: m2, sh: "[ \"$(getent hosts api.lab.internal | cut -d' ' -f1)\" = $(hostname -i) ]"}
  - {at: w1, sh: systemctl is-active image-cri-shim}
