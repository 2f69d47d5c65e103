---
says: >-
  Since a power cut, an operator's database and a cache crash at their own files. The web tier and a worker stand below the database, and
  the cache is a second problem. A required workload leads to the server that it has always lacked.
profile: v1.31
topology: 1+1
breaks:
  - {fault: workload.database_with_victims}
settings:
  kuberevive_required_workloads: [erp/mailer]
  kuberevive_settle_seconds: 20
finds:
  workload.down: [m1]
  workload.needed_down: [m1]
follows: [workload.required_down]
leaves:
  workload.down: [m1]
  workload.needed_down: [m1]
  workload.required_down: [m1]
ends: refused
shows:
  - 'Next step: Solve problem 1 by hand: ConfigMap erp/pg fails at its own files[^:]* copy /srv/volumes/pg on w1'
  - '1 workload\.down on configmap/erp/pg: [^:]* since the boot of w1: .{0,40}FATAL: lock file "postmaster\.pid" is empty'
  - 'its volume at /data is /srv/volumes/pg on w1 explains: workload\.down on deployment/erp/front, deployment/erp/worker see \S*a-database-does'
  - '[23] workload\.down on deployment/erp/cache: [^:]* since the boot of w1: .{0,40}Bad file format'
  - 'its volume at /data is /srv/volumes/cache on w1 see \S*a-database-does'
  - '[23] workload\.needed_down on deployment/erp/relay: .* explains: workload\.required_down on deployment/erp/mailer'
  - 'Verdict: 6 critical'
prove:
  - {at: w1, sh: "[ -e /srv/volumes/pg/postmaster.pid ] && [ ! -s /srv/volumes/pg/postmaster.pid ] && grep -q torn /srv/volumes/cache/log"}
