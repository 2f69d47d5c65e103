says: |
  Somebody removed unused images to free space while the control plane was down: the pause image and that of kube-apiserver are gone,
  and this node reaches no registry.
nodes: [m2]
steps:
  - sh: |
      systemctl stop kubelet
      pkill -x kube-apiserver || :
      if [ -e /etc/docker/daemon.json ]; then
          docker ps -aq --filter name=kube-apiserver | xargs -r docker rm -f >/dev/null
          docker images --format '{{.Repository}}:{{.Tag}}' | grep -E '/(pause|kube-apiserver):' | xargs docker rmi -f >/dev/null
      else
          sleep 1
          digests=$(ctr -n k8s.io images ls | awk '/\/(pause|kube-apiserver):/ { print $3 }' | sort -u | tr '\n' ' ')
          ctr -n k8s.io images ls | awk -v d="$digests" '
              BEGIN { n = split(d, list, " "); for (i = 1; i <= n; i++) gone[list[i]] }
              NR > 1 && ($3 in gone) { print $1 }' | xargs ctr -n k8s.io images rm --sync >/dev/null
      fi
      systemctl start kubelet
      timeout 240 sh -c "until journalctl -u kubelet -o cat --since=-1min | grep -qE 'ErrImagePull|ImagePullBackOff'; do sleep 3; done"
