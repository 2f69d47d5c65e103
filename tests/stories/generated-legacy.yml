like: manifests-generated
says: The same with kubeadm 1.20 and Docker.
profile: legacy
