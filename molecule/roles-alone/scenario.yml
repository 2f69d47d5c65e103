says: The role of each layer, applied alone as its README shows, repairs a fault of that layer, and changes nothing the second time.
profile: v1.31
topology: 1+1
breaks:
  - {fault: workload.bystanders}
allow: [addon.missing, pki.admin_conf_missing, rbac.join_access, repair.apply=ip_forward]
roles:
  - {role: host, fault: host.ip_forward_off, at: w1, works: "grep -qx 1 /proc/sys/net/ipv4/ip_forward"}
  - {role: runtime, fault: runtime.stopped, at: w1, works: "systemctl is-active containerd"}
  - {role: pki, fault: pki.admin_conf_missing, at: m1, works: "kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes"}
  - role: kubelet
    fault: kubelet.client_cert_empty
    at: w1
    works: kubectl --kubeconfig /etc/kubernetes/kubelet.conf get node w1 && systemctl is-active kubelet
  - {role: etcd, fault: etcd.alarm_left, at: m1, works: "kubectl -n default create configmap written"}
  - {role: rbac, fault: rbac.kubeadm_objects_deleted, at: m1, works: "kubectl -n kube-public get configmap cluster-info"}
  - {role: controllers, fault: addon.proxy_deleted, at: m1, works: "kubectl -n kube-system get daemonset kube-proxy"}
  - {role: apiserver, fault: apiserver.manifest_shadowed, at: m1, works: "kubectl --request-timeout=5s get --raw /readyz"}
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
everyday: true
