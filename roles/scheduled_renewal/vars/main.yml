---
# Where the collection is, and in it the command's own code.
__scheduled_renewal_collection: "{{ scheduled_renewal_home }}/collections/ansible_collections/kuberevive/cluster"
__scheduled_renewal_units: /etc/systemd/system
