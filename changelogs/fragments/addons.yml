---
minor_changes:
  - >-
    addons - if DNS, kube-proxy, the network plugin, a storage driver, a virtual IP or metrics fail, the finding names the line of a
    ConfigMap, the field of a workload or Service, or the last words of a pod. ``object_change`` corrects the object with the consent
    ``object.change=OBJECT``.
  - >-
    network - a CNI file that shadows the right one, has a wrong subnet or belongs to a removed plugin is named. ``network_revert``
    corrects it with the consent ``config.revert``.
  - nodes - any pod of a DaemonSet that stays down is a warning, and a CSI driver that is not registered is a finding.
bugfixes:
  - network - an error in an additional network of Multus counts as the pod's own.
  - network - if containerd looks for CNI programs in another directory than they are in, as Debian's does, the finding says so.
