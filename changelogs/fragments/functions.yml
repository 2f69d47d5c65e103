---
major_changes:
  - report - a table says whether each function of the cluster works, fails or was not tested (``functions`` in report.json).
  - diagnose - tests the pod network, a Service, DNS and logs from running pods, with questions that only read. A failure is critical.
  - recover - always ends with canaries, which also prove volumes and garbage collection, and repairs what they reveal.
minor_changes:
  - report - what a run keeps on a node is called saved files. Only the encrypted archive is called a backup; keys and consents keep their names.
bugfixes:
  - canary - a network policy excuses a failure only if one applies to the pod. The name of the network plugin is no excuse.
  - canary - DNS is tested correctly on nodes with uutils.
  - diagnose - the pods of a node are also judged if the name of the API server has several addresses.
  - host - ``host.bridge_unfiltered`` is critical if the node's pods use a bridge and kube-proxy runs, because Services then fail.
