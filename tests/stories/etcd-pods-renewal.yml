says: The same as etcd-units-renewal, with kubeadm's static pods.
like: etcd-units-renewal
layout: etcd-pods
