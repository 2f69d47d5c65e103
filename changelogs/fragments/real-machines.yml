---
minor_changes:
  - host - a wrong clock is set, together with the hardware clock, with the consent ``host.clock_set`` and if another node confirms the controller's time.
  - runtime - on a worker, containerd gets the kubelet's cgroup driver systemd, with the consent ``runtime.cgroup_driver``.
bugfixes:
  - addons - the warning with which calico-node ends is named as its error, and a rejected login is not blamed on its image.
  - host - a right clock is no longer blamed because half of the nodes have a wrong one, and a wrong clock explains a node that is not Ready.
  - runtime - ``SystemdCgroup = false`` beside a kubelet with the driver systemd is found on real machines, and is critical.
