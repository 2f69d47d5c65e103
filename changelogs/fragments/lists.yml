---
bugfixes:
  - Nodes, leases, roles and signing requests are read in pages, and ``Retry-After`` is honoured. Thousands of pending requests for
    serving certificates no longer hide the state of the nodes, or prevent their own approval.
  - A list that is cut off or unread gives "could not tell" with its reason. Before, a cut list of nodes could restart healthy kubelets,
    and webhooks that were not read counted as working.
  - Before a repair for a missing Node, role, binding or ConfigMap changes anything, the API server must answer 404 for that name.
minor_changes:
  - More than three pending requests of users that are no nodes of the inventory are reported as one finding.
