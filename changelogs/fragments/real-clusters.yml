---
minor_changes:
  - >-
    pki - the new repair ``static_pod_restart`` restarts static pods that mount a renewed certificate, one node at a time, with the new
    consent ``pki.loaded_before_renewal``.
  - inspection - if sudo demands a terminal (``requiretty``), the report names the line for sudoers.
  - network - a VXLAN tunnel that sends from an earlier address of its node is found, and repaired with the consent ``network.open_path``.
bugfixes:
  - >-
    pki - a cluster with kube-vip no longer stays down after its expired certificates were renewed. The new finding ``pki.virtual_ip_lost``
    names the cause, and a kube-vip that holds no address is restarted without consent.
  - image_copy - on containerd, images are found if a pod names them with both a tag and a digest, or without a registry or a tag.
  - image_copy - an image that no other node has no longer keeps the other images from being copied.
  - host - a unit that systemd calls disabled although ``multi-user.target`` starts it, as on Flatcar, is neither reported nor enabled.
  - encryption - Kubespray's configuration file, with mode 0640 and the group ``kube-cert``, is no longer reported as exposed.
  - apiserver - an aggregated API that does not answer is a consequence of a broken pod network or add-on, not a second root cause.
