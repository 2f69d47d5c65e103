says: |
  An administrator misspelled a flag of kube-apiserver, and corrected it with `sed -i.bak`. The kubelet runs the backup, so the API server
  stays down although its manifest is right.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes/manifests
      sed 's/--allow-privileged/--allow-priviliged/' kube-apiserver.yaml >../copy
      mv ../copy kube-apiserver.yaml.bak
      for _ in $(seq 120); do
        grep -qs priviliged /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log && exit 0
        sleep 1
      done
      exit 1
