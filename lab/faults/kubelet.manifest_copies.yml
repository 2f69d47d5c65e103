says: |
  An administrator has changed flags of etcd and kube-scheduler with `sed -i.bak` and with Ansible's `backup: true`. The kubelet runs the
  backups, so the changes have no effect.
nodes: [m2]
steps:
  - sh: |
      cd /etc/kubernetes/manifests
      cp etcd.yaml etcd.yaml.bak
      cp kube-scheduler.yaml 'kube-scheduler.yaml.812.2026-12-24@03:00:00~'
      sed '/--data-dir=/a\    - --heartbeat-interval=150' etcd.yaml >../new && mv ../new etcd.yaml
      sed '/--leader-elect=/a\    - --profiling=false' kube-scheduler.yaml >../new && mv ../new kube-scheduler.yaml
      systemctl restart kubelet
      sleep 25 # it reads the directory every twenty seconds
      for _ in $(seq 120); do
        pgrep -x etcd && pgrep -x kube-scheduler && ! pgrep -ax 'etcd|kube-scheduler' | grep -E 'heartbeat|profiling' && exit 0
        sleep 1
      done
      exit 1
