---
bugfixes:
  - "**Restore.** While the members of etcd work with different minor versions, a snapshot is only restored on one of the oldest.
    The older members could not join a newer one again."
  - "**Lost keys.** No new key is made while the search for copies of the lost one has run out of time in a directory. The search
    also no longer ends after 60 files."
  - "**Encryption.** ``encryption_flag`` no longer takes the flag away from an API server that answers and is not ready. That server may
    have encrypted Secrets."
