---
minor_changes:
  - "consents - each refusal and step in report.json has a ``bound_consent``, which allows only that repair, on that host,
    as it was shown."
  - "consents - a question says how many pods will restart, and names Helm, Flux, Argo CD, the addon manager or an
    operator that will undo the edit. The end of the run names them again."
bugfixes:
  - "command - a yes in ``kuberevive recover`` only covers what was shown, on those hosts. If the run finds more, it asks
    again. A consent that is given by name in advance covers what it did before."
  - "consents - each value of ``consent`` in report.json can be passed back as it is, also if it has several names or
    none."
  - "addons - a revision or ConfigMap with which another pod is ready is not blamed or rolled back for the failure of one
    node, and the template of a storage driver with a ready pod is never edited."
