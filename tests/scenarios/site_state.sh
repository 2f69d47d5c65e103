#!/bin/sh
# Prints what belongs to the site on a node, for site_state.py.
# A container counts once it has run for 15 seconds, because one that crashes ends by itself. So does a service.
# shellcheck disable=SC2012,SC2046 # the lab's names have no spaces
find /var/log/containers -type l -mmin +0.25 -printf 'container\t%f\n'
ls /var/log/pods | sed 's/^/pod\t/'
cat /proc/[0-9]*/cgroup | grep -oE '[0-9a-f]{64}' | sort -u | sed 's/^/running\t/'
find / /var/lib/kubelet/pods/*/volumes/kubernetes.io~empty-dir $(findmnt -rno TARGET | grep -E '^/(mnt|srv|data)') \
  -xdev \( -path /proc -o -path /var/lib/containerd -o -path /var/lib/docker -o -path /var/lib/kubelet \
  -o -path /var/log/journal -o -path /usr/share -o -path '/usr/lib/python*' -o -path /usr/lib/modules \) -prune \
  -o ! -type d -printf 'file\t%p\t%s\t%y %m %u:%g %l\n'
find /etc /root /home /boot /usr/local /usr/lib/systemd -xdev -type f -size -1024k -exec md5sum {} + |
  sed -E 's/^(\S+)  (.*)/content\t\2\t\1/'
now=$(awk '{ printf "%.0f", $1 * 1000000 }' /proc/uptime)
systemctl list-units --state=active --type=service,timer,socket --plain --no-legend | cut -d' ' -f1 |
  xargs systemctl show -p Id,InvocationID,ActiveEnterTimestampMonotonic -- | awk -F= -v now="$now" '
    function unit() { print "unit\t" is["Id"] "\t" is["InvocationID"] "\t" now - is["ActiveEnterTimestampMonotonic"] }
    NF { is[$1] = $2; next } { unit() } END { unit() }'
findmnt -rno TARGET,SOURCE,VFS-OPTIONS | sed 's/^/mount\t/; s/ /\t/'
awk 'NR > 1 { print "swap\t" $1 }' /proc/swaps
df --output=pcent,ipcent /var/log /var/lib /run | grep -E '\b(9[89]|100)%' | sed 's/.*/full/'
