---
bugfixes:
  - waiting - a run that has repaired nothing waits only while something advances, such as a boot, a pull or etcd loading its data.
    An error that repeats is never called "still starting".
