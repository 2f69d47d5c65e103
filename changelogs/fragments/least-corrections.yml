---
bugfixes:
  - addons - a correction of the Corefile changes only the bad word or brace, and never drops a zone, a record, an acl or a working name server.
  - network - a correction of a CNI file keeps the plugins that were chained into it. A chained plugin that fails is named.
  - node - no taint or cordon is removed while an ordinary worker is down, and ``node.kubernetes.io/out-of-service`` is never removed.
  - report - a step whose unit does not start quotes why systemd could not start the program.
