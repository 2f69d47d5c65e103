says: >-
  All resources are encrypted. A claim and a Deployment are destroyed in the only etcd database, and a ConfigMap has a page of garbage.
  The losses are named, the volume and the pod are not deleted, every resource can be listed, and no key shows in any output.
like: owner-lost
encryption: aescbc
debug: true
leaves: {etcd.volumes_retained: [m1]}
breaks:
  - {fault: apiserver.everything_encrypted}
  - {fault: etcd.value_garbled}
shows: ['Deployment\s+default/doomed', persistentvolumes/kept, configmaps/default/garbled]
prove:
  - {at: m1, sh: "! kubectl -n default get deployment doomed && kubectl -n default get pods -l app=doomed | grep -q Running"}
  - {at: m1, sh: "! kubectl -n default get pvc doomed && kubectl get pv kept | grep -q 'Retain *Released'"}
  - {at: m1, sh: "kubectl get pv -l kuberevive-reclaim-policy=Delete | grep -q '^spare .*Retain'"}
  - {at: m1, sh: "! grep -aq /tmp/kept /var/lib/etcd/member/snap/db"}
  - {at: m1, sh: "kubectl get -A -o json $(kubectl api-resources --verbs=list -o name | paste -sd,) >/dev/null"}
