"""Reads roles, bindings, kubeadm's ConfigMaps, APIServices and webhooks from the API, or else names from etcd.

bootstrap/ holds the default objects of new clusters, recorded by version.
"""
