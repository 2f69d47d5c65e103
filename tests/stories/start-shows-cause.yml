---
says: >-
  containerd is stopped, and only its start shows that an ExecCondition fails. The same run goes on to make that line optional.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: runtime.start_condition_fails}
allow: [config.revert]
finds:
  runtime.down: [w1]
follows: [kubelet.down, "node.*", "addon.*"]
steps:
  runtime_start: [w1]
fails_first:
  runtime_start: [w1]
also:
  config_revert: [w1]
undo: false # the fault shows only at a start
prove:
  - at: w1
    sh: |
      [ "$(grep -e =- /etc/systemd/system/containerd.service.d/30-device.conf)" = "ExecCondition=-/usr/bin/test -e /dev/accelerator0" ]
