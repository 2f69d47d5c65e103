# The address pool and the database of the layout "site". Their webhooks must answer before this is applied.
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: site, namespace: metallb-system}
spec: {addresses: [SHOP_ADDRESS/32]}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: site, namespace: metallb-system}
spec: {ipAddressPools: [site]}
---
apiVersion: v1
kind: Namespace
metadata: {name: orders}
---
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db, namespace: orders}
spec:
  instances: 2
  imageName: REGISTRY/lab/postgresql:15
  storage: {size: 1Gi, storageClass: local-path}
  affinity: {podAntiAffinityType: required}
  postgresql:
    # A commit waits for the replica while there is one. Otherwise each failover could lose orders by itself.
    synchronous: {method: any, number: 1, dataDurability: preferred}
    parameters: {jit: "off", wal_keep_size: 128MB, max_wal_size: 256MB} # a node's disk has 6 GiB
