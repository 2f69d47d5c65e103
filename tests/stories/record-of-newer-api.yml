---
says: >-
  A list fails at a record that only a newer API server can read. Its key is named, and stays although the consent to delete keys is given.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: apiserver.list_fails}
settle: 30
allow: [etcd.key_delete]
finds:
  apiserver.list_fails: [m1]
follows: ['controllers.*']
evidence:
  apiserver.list_fails: the key /registry/podtemplates/default/newer cannot be read
leaves:
  apiserver.list_fails: [m1]
ends: refused
prove:
  - at: m1
    sh: kubectl --kubeconfig $ADMIN get podtemplate newer 2>&1 | grep 'is registered for version'
