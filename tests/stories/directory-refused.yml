like: directory-deleted
says: /etc/kubernetes of the only master was deleted. Without a backup or a consent, nothing is changed, and the kubelet keeps running.
allow: []
steps: {}
also: {}
changes: []
refuses:
  host.directory_lost: the keys of the cluster are lost
  kubelet.kubeconfig_missing: keeps running
shows: ["/etc/kubernetes is gone", "still in /var/lib/etcd", "the key of the CA is on no node", "pki.new_keys"]
ends: refused
prove:
  - {at: m1, sh: "[ $(pidof kubelet) = $(cat /run/kubelet-before) ]"}
