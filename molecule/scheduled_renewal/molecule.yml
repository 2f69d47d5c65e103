---
# The role installs the scheduled jobs on a machine beside a healthy cluster.
provisioner:
  inventory:
    group_vars:
      all:
        lab_has_control: true
