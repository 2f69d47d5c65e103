says: >-
  A site with CloudNativePG, MetalLB, local-path-provisioner, Jobs and a registry gives no finding, and a repair leaves it as it is.
  It takes orders afterwards, and has lost none.
profile: v1.31
layout: site
topology: 1+2
each_release: true
