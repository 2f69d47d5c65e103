---
minor_changes:
  - >-
    Nodes - the pods and volumes that a dead node holds are reported (``node.pods_stranded``), and freed with the
    out-of-service taint once SSH, the new ``kuberevive_fence_command`` or your bound consent ``node.is_off=HOST`` proves
    that the node writes no more. A recovery removes that taint after the node's next boot.
breaking_changes:
  - >-
    Nodes - ``node.gone=HOST`` no longer deletes a Node that holds an attached volume or a pod of a StatefulSet on its
    silence alone, because a node that is only cut off would get a second writer. Set ``kuberevive_fence_command`` for the
    host, or add the ``bound_consent`` of the refusal. Such a node is reported as ``node.pods_stranded``, not as
    ``node.pods_terminating``.
