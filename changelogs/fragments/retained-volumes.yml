---
minor_changes:
  - "**Volumes.** The warning ``etcd.volumes_retained`` names the volumes that still have the policy Retain from a salvage of etcd."
