---
minor_changes:
  - >-
    The new repair ``config_revert`` takes back a bad edit of a manifest, a unit, or the configuration of the kubelet or the container
    runtime, also on a single control plane node. Its consent ``config.revert`` shows the diff. If the component does not come up, the
    files are restored.
bugfixes:
  - >-
    A file that was edited by hand is no longer replaced with that of another node unless you allow ``config.revert``. Files that are
    missing, empty or cut off are still restored without asking. The same holds for an invalid encryption configuration that is not empty.
