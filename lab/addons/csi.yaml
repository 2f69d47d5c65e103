# The driver of recipes/csi-1. Each volume is a directory of the storage that all nodes have at /run/san.
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: lab.csi.kuberevive.invalid}
spec: {attachRequired: true, volumeLifecycleModes: [Persistent]}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: san}
provisioner: lab.csi.kuberevive.invalid
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: csi-lab-controller, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: csi-lab-controller}
rules:
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
  - {apiGroups: [""], resources: [persistentvolumes], verbs: [get, list, create, delete]}
  - {apiGroups: [storage.k8s.io], resources: [volumeattachments, volumeattachments/status], verbs: [list, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: csi-lab-controller}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: csi-lab-controller}
subjects: [{kind: ServiceAccount, name: csi-lab-controller, namespace: kube-system}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: csi-lab-controller, namespace: kube-system}
spec:
  selector: {matchLabels: {app: csi-lab-controller}}
  template:
    metadata: {labels: {app: csi-lab-controller}}
    spec:
      priorityClassName: system-cluster-critical
      serviceAccountName: csi-lab-controller
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
        - {key: node-role.kubernetes.io/master, effect: NoSchedule}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      containers:
        - name: controller
          image: registry.k8s.io/kuberevive/csi:1
          args: [--controller, --data-dir=/data]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, hostPath: {path: /run/san, type: Directory}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: csi-lab-node, namespace: kube-system}
spec:
  selector: {matchLabels: {app: csi-lab-node}}
  updateStrategy: {rollingUpdate: {maxUnavailable: 100%}} # so that a bad edit reaches the node with the volume
  template:
    metadata: {labels: {app: csi-lab-node}}
    spec:
      priorityClassName: system-node-critical
      nodeSelector: {kubernetes.io/os: linux}
      tolerations: [{operator: Exists}]
      containers:
        - name: plugin
          image: registry.k8s.io/kuberevive/csi:1
          args: [--csi-address=/csi/csi.sock, --node-id=$(NODE_NAME), --data-dir=/data]
          env: [{name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
          securityContext: {privileged: true}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: pods, mountPath: /var/lib/kubelet/pods, mountPropagation: Bidirectional}
            - {name: staging, mountPath: /var/lib/kubelet/plugins, mountPropagation: Bidirectional}
            - {name: data, mountPath: /data}
        - name: registrar
          image: registry.k8s.io/kuberevive/csi:1
          args: [--csi-address=/csi/csi.sock, --kubelet-registration-path=/var/lib/kubelet/plugins/csi-lab/csi.sock]
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: registration, mountPath: /registration}
      volumes:
        - {name: socket, hostPath: {path: /var/lib/kubelet/plugins/csi-lab, type: DirectoryOrCreate}}
        - {name: registration, hostPath: {path: /var/lib/kubelet/plugins_registry, type: Directory}}
        - {name: pods, hostPath: {path: /var/lib/kubelet/pods, type: Directory}}
        - {name: staging, hostPath: {path: /var/lib/kubelet/plugins, type: Directory}}
        - {name: data, hostPath: {path: /run/san, type: Directory}}
