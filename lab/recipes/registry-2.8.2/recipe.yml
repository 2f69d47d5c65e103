---
# No part of a cluster: the registry from which the layout "site" pulls its images.
kind: debian
debian: [docker-registry, libc6]
