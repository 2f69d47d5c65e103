---
minor_changes:
  - >-
    Diagnosis - a failure that no check explains is narrowed down by experiments on each API server, etcd member, step of admission, endpoint of a
    Service, range of a list and stage of a pod's start. They only read, or are dry runs.
  - >-
    Webhooks - one that delays the cluster's writes is named (``apiserver.admission_blocks``), also with ``failurePolicy`` ``Ignore`` or a server outside
    the cluster. If it does not answer, the consent ``apiserver.webhook_ignore`` sets it aside.
  - etcd - with the consent ``etcd.key_delete``, single keys that are proven to be undecodable or stale are saved and deleted, after a snapshot.
  - Network - one dead endpoint of DNS or of the Service ``kubernetes`` among good ones is a finding (``network.endpoint_fails``).
bugfixes:
  - Webhooks - one that fails for all resources no longer makes repairs refuse for lack of an administrator's rights.
