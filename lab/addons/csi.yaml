# The driver of recipes/csi-1. Each volume is a directory in /var/lib/csi-lab of its node.
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: lab.csi.kuberevive.invalid}
spec: {attachRequired: false, volumeLifecycleModes: [Persistent]}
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
        - {name: data, hostPath: {path: /var/lib/csi-lab, type: DirectoryOrCreate}}
