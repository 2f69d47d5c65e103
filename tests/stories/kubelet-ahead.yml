says: >-
  An update has moved both kubelets from 1.31 to 1.34. That of the worker exits on a flag, and that of m1 still runs the old program. No
  flag is removed, and no kubelet is restarted. The commands of the report bring 1.31 back, and hold it.
profile: v1.31
topology: 1+1
breaks:
  - {fault: kubelet.version_too_new}
settle: 60
finds:
  kubelet.version_too_new: [m1, w1]
evidence:
  kubelet.version_too_new: "kubelet 1.34.3-1.1, which replaced 1.31.4-1.1"
follows: [kubelet.flag_rejected, kubelet.down, "node.*", "addon.*"]
ends: refused
refuses:
  kubelet.flag_rejected: the version that fits may need them
shows: ['apt-get install .* kubelet=1\.31\.4-1\.1 && .*apt-mark hold kubelet']
prove:
  - {at: m1, sh: '"/proc/$(pgrep -x kubelet)/exe" --version | grep -F v1.31.4'}
typed:
  kubelet.version_too_new: >-
    [ "$(apt-mark showhold)" = kubelet ] && apt-get -y upgrade && kubelet --version | grep -F v1.31.4 &&
    "/proc/$(pgrep -x kubelet)/exe" --version | grep -F v1.31.4 && pgrep -a -x kubelet | grep -e --register-schedulable
