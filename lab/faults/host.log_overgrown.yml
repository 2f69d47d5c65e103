---
says: |
  The log of a log shipper, which nothing rotates, has filled the disk. The kubelet reports DiskPressure and deletes
  images, after which the disk no longer looks full. The images that pods need come back, as from a registry.
nodes: [w1]
steps:
  - sh: |
      ctr -n k8s.io images export /run/needed.tar $(ctr -n k8s.io images ls -q | grep -E '/(pause|web):')
      # The usual five minutes would end before a slow machine has diagnosed the node.
      sed -i 's/^\(evictionPressureTransitionPeriod:\).*/\1 1h/' /var/lib/kubelet/config.yaml
      systemctl restart kubelet
      log=/var/log/fluentd.log
      seq -f '[warn]: could not flush the buffer, attempt %g' 2000 >$log
      # leave PERCENT: let the log take all but that share of the disk.
      leave() {
        set -- "$1" $(df -Pk / | awk 'NR == 2 { print $2, $4 }') $(du -k $log)
        size=$(($4 + $3 - $2 * $1 / 100))K
        truncate -s "<$size" $log && fallocate -l "$size" $log
      }
      leave 4
      kubectl --kubeconfig /etc/kubernetes/kubelet.conf wait "node/$(hostname)" --for condition=DiskPressure --timeout=120s
      sleep 30
      leave 20
      ctr -n k8s.io images import /run/needed.tar
      rm /run/needed.tar
