says: >-
  One master has lost its etcd data, and its images of etcd and kube-apiserver are damaged. Once the member is held, no log shows that any
  more. The images are replaced all the same, although Docker has a container of each that pins it.
profile: legacy
breaks:
  - {fault: etcd.images_damaged}
finds:
  etcd.member_data_lost: [m2]
  runtime.image_damaged: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", etcd.start_unsafe]
steps:
  etcd_hold: [m2]
  etcd_member_replace: [m2]
# --check lists the copy as a step of its own; in the run, it is part of the replacement.
also:
  image_copy: [m2]
  kubelet_backoff_reset: [m2]
  controller_backoff_reset: [m2]
prove:
  - {at: m2, sh: '[ -z "$(docker ps -aq -f label=kuberevive.held)$(docker ps -aq -f name=kuberevive)" ]'}
