---
says: >-
  The only API server is dead. The report still says that the required URL answers, that the containers of the web tier run, and that the
  ledger's does not. An init container and two Jobs that have ended are no outage.
profile: v1.31
topology: 1+1
breaks:
  - {fault: workload.ledger_sealed}
  - {fault: apiserver.file_unmounted}
settle: 60 # then the old kube-apiserver has ended, and the new one has failed
settings:
  kuberevive_required_urls: ["http://{{ ansible_host | regex_replace('[0-9]+$', '21') }}:30080/"] # at the address of w1
  kuberevive_settle_seconds: 20
finds:
  apiserver.down: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*"]
ends: refused
shows:
  - 'Applications: The required URL answers\. No pod runs for store/ledger\. The containers of shop/web, store/front'
  - ':30080/ answers'
  - 'store/ledger: 0 of 1 pods run; on w1, the container ledger (has exited with code 4|keeps restarting)'
  - 'ended, and taken for tasks: store/import, store/migrate'
