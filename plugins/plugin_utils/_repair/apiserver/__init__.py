"""Restarts kube-apiserver, corrects its probes and etcd servers, and ignores dead webhooks until they answer again."""
