---
minor_changes:
  - "**Stalled parts.** With the consent ``repair.apply=stalled_restart``, a run restarts the part that should have acted in a failed test, such as a
    scheduler that leads and schedules nothing, a controller manager that gives DNS no endpoints or a Node no pod range, or a kubelet with a dead connection.
    The step fails unless the test passes afterwards."
  - "**Slow parts.** The new finding ``host.too_slow`` names what a failing component waits for: a disk, a processor, memory or the network, with its figure
    and the limit of its cgroup. Nothing is restarted for the failures that it explains."
