---
minor_changes:
  - >-
    Nodes - the pods and volumes that a dead node holds are reported (``node.pods_stranded``), and freed with the
    out-of-service taint once SSH, the new ``kuberevive_fence_command`` or your bound consent ``node.is_off=HOST`` proves
    that the node writes no more. A recovery removes that taint after the node's next boot.
  - >-
    etcd - the question before a restore from a file lists the pods and volumes of the nodes that the file lacks. Pods that
    have moved since are stopped first, so that their volumes get no second writer.
  - etcd - a restore also raises the revision where ``etcdutl`` cannot, so that all clients list their objects again.
breaking_changes:
  - >-
    etcd - a restore that would start a pod with an empty or earlier volume in place of its present one also needs the
    consent ``etcd.claims_emptied``, and one that would start a pod which may still run on an unreachable node
    ``etcd.pods_unseen``. Add these names to ``kuberevive_allow`` to restore unattended as before.
  - >-
    Nodes - ``node.gone=HOST`` no longer deletes a Node that holds an attached volume or a pod of a StatefulSet on its
    silence alone, because a node that is only cut off would get a second writer. Set ``kuberevive_fence_command`` for the
    host, or add the ``bound_consent`` of the refusal. Such a node is reported as ``node.pods_stranded``, not as
    ``node.pods_terminating``.
