---
galaxy_info:
  role_name: shutdown
  author: The Kuberevive engineers
  description: Stops a Kubernetes cluster in order, and switches its machines off
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  platforms:
    - name: GenericLinux
      versions: [all]
dependencies: []
