---
bugfixes:
  - >-
    **Lost keys.** A search for copies of a lost key that was stopped or cut off counted as finished, so a run with ``pki.new_keys`` made new keys.
    The run now refuses, and searches again.
  - >-
    **Unfinished reads.** An image whose comparison was cut off gives "could not tell". A sign of life of a silent node counts even if the search
    for more signs has not finished. If the data of etcd could not be searched for mirror pods, the refusal says so, and no longer advises a reset.
