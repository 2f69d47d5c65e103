# Cilium with VXLAN and its replacement of kube-proxy. Left out: Envoy, Hubble, the health endpoint and init containers.
apiVersion: v1
kind: ServiceAccount
metadata: {name: cilium, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: cilium}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: cilium, namespace: kube-system}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: cilium-config, namespace: kube-system}
data:
  kube-proxy-replacement: "true"
  routing-mode: tunnel
  tunnel-protocol: vxlan
  identity-allocation-mode: crd
  ipam: cluster-pool
  cluster-pool-ipv4-cidr: 10.244.0.0/16
  cluster-pool-ipv4-mask-size: "24"
  enable-ipv6: "false"
  enable-l7-proxy: "false"
  enable-endpoint-health-checking: "false"
  cni-exclusive: "true"
  write-cni-conf-when-ready: /host/etc/cni/net.d/05-cilium.conflist
  cgroup-root: /run/cilium/cgroupv2
  # Only sys/net is mounted there: the other settings belong to the kernel that the nodes share with their host.
  procfs: /host/proc
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: cilium, namespace: kube-system}
spec:
  selector: {matchLabels: {k8s-app: cilium}}
  updateStrategy: {rollingUpdate: {maxUnavailable: 2}}
  template:
    metadata: {labels: {k8s-app: cilium}}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      serviceAccountName: cilium
      terminationGracePeriodSeconds: 1
      tolerations: [{operator: Exists}]
      containers:
        - name: cilium-agent
          image: registry.k8s.io/kuberevive/cilium:1.19.12
          command: [cilium-agent]
          args: [--config-dir=/tmp/cilium/config-map]
          env:
            - {name: K8S_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: CILIUM_K8S_NAMESPACE, value: kube-system}
            - {name: KUBERNETES_SERVICE_HOST, value: api.lab.internal}
            - {name: KUBERNETES_SERVICE_PORT, value: "6443"}
          securityContext: {privileged: true}
          terminationMessagePolicy: FallbackToLogsOnError
          readinessProbe: {httpGet: {host: 127.0.0.1, port: 9879, path: /healthz}, timeoutSeconds: 5}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /tmp/cilium/config-map}
            - {name: bpf, mountPath: /sys/fs/bpf, mountPropagation: Bidirectional}
            - {name: run, mountPath: /var/run/cilium}
            - {name: netns, mountPath: /var/run/cilium/netns, mountPropagation: HostToContainer}
            - {name: cni, mountPath: /host/etc/cni/net.d}
            - {name: sysctls, mountPath: /host/proc/sys/net}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: cilium-config}}
        - {name: bpf, hostPath: {path: /sys/fs/bpf}}
        - {name: run, hostPath: {path: /var/run/cilium, type: DirectoryOrCreate}}
        - {name: netns, hostPath: {path: /var/run/netns, type: DirectoryOrCreate}}
        - {name: cni, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
        - {name: sysctls, hostPath: {path: /proc/sys/net}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cilium-operator, namespace: kube-system}
spec:
  selector: {matchLabels: {name: cilium-operator}}
  template:
    metadata: {labels: {name: cilium-operator}}
    spec:
      hostNetwork: true
      priorityClassName: system-cluster-critical
      serviceAccountName: cilium
      tolerations: [{operator: Exists}]
      containers:
        - name: cilium-operator
          image: registry.k8s.io/kuberevive/cilium:1.19.12
          command: [cilium-operator]
          args: [--config-dir=/tmp/cilium/config-map]
          env:
            - {name: K8S_NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: CILIUM_K8S_NAMESPACE, value: kube-system}
            - {name: KUBERNETES_SERVICE_HOST, value: api.lab.internal}
            - {name: KUBERNETES_SERVICE_PORT, value: "6443"}
          volumeMounts: [{name: config, mountPath: /tmp/cilium/config-map}]
      volumes: [{name: config, configMap: {name: cilium-config}}]
