"""Read what shows a bad edit.

`ending` reads how a failed component's last runs ended. The follow-up read reads the configuration files with their
backups and dates (changes.sh), and the mirror pods that etcd has kept (stored.sh).
"""
