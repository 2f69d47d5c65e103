---
bugfixes:
  - recover - on nodes with uutils, saving or restoring a link leaves the mode of its target alone, and saved files keep their mode.
  - etcd - on nodes with uutils, copies to other nodes and the data for a salvage are complete, and the revision of a large database is read in time.
