# shellcheck shell=sh
# Records that this step has changed something, here or elsewhere in the cluster.
kr_journal changed
