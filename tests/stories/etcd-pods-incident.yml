says: The same as etcd-units-incident, with kubeadm's static pods under kubelets that belong to no cluster.
like: etcd-units-incident
layout: etcd-pods
