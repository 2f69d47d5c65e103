---
bugfixes:
  - "**etcd.** Findings and repairs give the ID of a member in the member list as ``etcdctl`` prints and accepts it: in hexadecimal."
