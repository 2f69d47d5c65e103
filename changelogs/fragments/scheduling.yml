---
minor_changes:
  - nodes - cordons and taints that leave pods no node are critical, and are removed with consent for each node.
  - nodes - Pending and evicted pods are shown by their reason, as are denied pods and stuck namespaces.
  - apiserver - an APIService whose Service is gone is deleted with consent.
  - host - ``free-disk-space.yml`` and ``repair-host.yml`` also make the repairs of controllers, so that pods start again at once.
bugfixes:
  - report - "still starting" is only said while something makes progress; a young failure is "not proven yet".
  - report - a wrapped error is shown by its innermost cause, and no manifest is blamed for a runtime without runc.
  - host - a log that causes DiskPressure is found also after the kubelet has deleted images.
  - apiserver - a webhook whose pods could not be read is no longer said to have no ready pod.
