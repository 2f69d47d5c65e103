---
minor_changes:
  - >-
    repairs - if a correction does not help alone, a second one for the same failure is tried together with it, also of another kind or on
    another node. Each needs its consent, and all are taken back unless they help together.
bugfixes:
  - >-
    repairs - a change on trial is also taken back if it fails half-way, loses its connection or cannot be tested. Each part is tried, and
    the step says "NOT taken back" with what is left.
  - >-
    webhooks - an ignored webhook only gets ``failurePolicy: Fail`` again after each API server has got an answer from it, and that is
    taken back if it breaks admission.
  - >-
    webhooks - the error of a webhook in the log of a controller or a kubelet no longer counts as a failed connection to the API server.
  - >-
    firewalls - ``firewall_open`` removes its rules again if none of the failed connections is made with them.
