---
minor_changes:
  - "**Taken ports, locks and paths.** ``host.resource_taken`` names what holds a resource that a failing component needs. With
    ``host.remove_leftover``, a recovery removes a leftover that nobody owns. With ``host.stop_unit=UNIT``, it stops another unit on a port of Kubernetes.
    ``rollback`` undoes that if you name ``holder_remove``, except for an ended process."
