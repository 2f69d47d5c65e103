"""Undoes an earlier run, by its journal and saved files on each node.

Restores files, settings of the host, API objects and etcd data. A repair is undone whole or not at all, and not if its
files were changed since.
"""
