---
security_fixes:
  - check-reboot - a node no longer sends netplan's files, which may have the keys of WireGuard. Of the files of all network managers, udev
    and cloud-init, it sends only known settings with plain values. Replace a key that a question or a report of 1.3.0 shows.
removed_features:
  - check-reboot - ``--repair`` no longer edits a network file, a rule of udev or a route, and no longer writes ``kuberevive-routes.service``,
    because the right edit is a guess. The finding names the file, the line and the cause; correct it manually. An existing
    ``kuberevive-routes.service`` keeps working.
bugfixes:
  - check-reboot - netplan's generator, ``nmcli --offline``, ``ifquery`` and ``iptables-restore --test`` judge their own files. A network
    file that has changed since the boot and has a setting that is not evaluated gives "could not tell", and so do saved firewall rules that
    do not load.
  - check-reboot - no false alarm for routes with a netmask, another table or metric, routes from dhclient, NetworkManager's unused profiles
    and numbered keys, firewalld's ipsets, or its masquerading before 1.0. A wrong prefix, MAC address or mode of a profile is found.
  - check-reboot - finds that cloud-init rewrites ``/etc/hosts`` or the host name because of the vendor's data.
  - check-reboot - a disabled network manager is only enabled if it runs now, and its file has the node's address.
