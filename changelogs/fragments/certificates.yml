---
minor_changes:
  - >-
    ``renew-certificates`` on a running cluster: one control plane node at a time, after an etcd snapshot, while all
    others are healthy. If the new certificates are not served, the old ones are restored. Two runs never renew on one
    node at the same time.
  - >-
    Certificates are renewed 60 days before they expire; ``kuberevive_renew_all`` renews all others, too.
  - >-
    Client certificates that a kubelet did not rotate, and self-signed serving certificates of kubelets, are renewed.
  - >-
    Serving CSRs of kubelets are approved if they contain only the names and addresses of the node, and reported
    otherwise (``kubelet.serving_csr_unexpected``, ``kubelet.serving_csr_unknown_node``).
  - >-
    ``certificate-report`` lists all certificates by expiry date, and who renews them: table, JSON and CSV. ``diagnose``
    and ``renew-certificates`` write the JSON file, too.
  - >-
    CAs and service account keys that differ between control plane nodes are reported.
  - >-
    Serving certificates that lack a name which clients use, or that another CA signed, are renewed if all nodes trust
    the CA that signs.
  - >-
    Intermediate CAs and CA bundles are supported. New certificates are valid from five minutes ago.
  - >-
    Kubeconfigs are read in any valid form (JSON, several clusters and users, paths, tokens, plugins). Only the current
    user is checked and renewed. A file that is not fully understood is not changed.
  - >-
    A controller whose Python package cryptography is older than 42 is refused before any node is inspected.
