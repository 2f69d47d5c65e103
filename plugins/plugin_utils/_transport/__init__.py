"""Run scripts on nodes over the connections of Ansible. The transport knows no repair."""
