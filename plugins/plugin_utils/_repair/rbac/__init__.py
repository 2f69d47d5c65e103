"""Restores default roles by restarting kube-apiserver, recreates kubeadm's objects, and rebuilds kubeadm-config."""
