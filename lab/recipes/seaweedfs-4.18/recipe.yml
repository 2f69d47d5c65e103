---
# No part of a cluster: a server with the API of S3, for the tests of backups.
kind: conda
conda:
  seaweedfs-4.18-hfc2019e_0.conda: 9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288
