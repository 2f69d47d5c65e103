---
# A check of a log. Copy this file to group_vars/all/ beside your inventory.
kuberevive_checks_clients:
  - name: rejected_clients
    roles: [masters]
    log: kube-apiserver
    pattern: Unable to authenticate the request
    severity: info
    summary: the API server has rejected the credential of a client
    advice: find the client in the audit log, and give it a new token or certificate
