says: |
  The FUSE daemon behind the volume of the shop's database has died, and its mount answers "Transport endpoint is not connected". The kubelet
  believes that the volume is mounted, so no container starts any more. Needs the layout shop.
nodes: [w1]
steps:
  - sh: |
      uid=$(ls -dt /var/log/pods/shop_db-0_* | head -n 1 | cut -d_ -f3)
      point=$(echo "/var/lib/kubelet/pods/$uid"/volumes/kubernetes.io~csi/*/mount)
      umount "$point"
      [ -e /dev/fuse ] || mknod /dev/fuse c 10 229
      mount -i -t fuse.store -o fd=7,rootmode=40000,user_id=0,group_id=0 store "$point" 7<>/dev/fuse
      ctr -n k8s.io containers ls -q 'labels."io.kubernetes.container.name"==db' | xargs -n 1 ctr -n k8s.io tasks kill || :
