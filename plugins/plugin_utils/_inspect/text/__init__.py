"""Parse the text formats that all subjects read: flags, YAML, manifests, kubeconfigs and logs.

secrets.sh blanks the secrets in configuration files before the files leave the node.
"""
