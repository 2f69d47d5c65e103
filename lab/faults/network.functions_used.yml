---
says: |
  Nothing is wrong with the cluster. It has NodePorts: an ordinary one, one that only the node of its pods serves, and one without pods.
  CoreDNS runs on m1 and forwards to a resolver on w1. A team's Deployment that is called coredns crashes, and another one gets no node.
nodes: [m1]
steps:
  - nodes: [w1]
    sh: |
      cat >/usr/local/sbin/resolver.py <<'END'
      import socket, sys
      server = socket.socket(type=socket.SOCK_DGRAM)
      server.bind((sys.argv[1], 53))
      while True:  # no name exists
          question, client = server.recvfrom(4096)
          server.sendto(question[:2] + b"\x81\x83" + question[4:], client)
      END
      systemd-run --unit resolver python3 /usr/local/sbin/resolver.py "$2"
  - sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf" web=registry.k8s.io/kuberevive/web:1
      $api -n kube-system get configmap coredns -o yaml | sed "s|forward . /etc/resolv.conf|forward . $(getent hosts w1 | cut -d ' ' -f 1)|" |
        $api replace -f -
      $api create namespace team
      # service NAME APP PORT POLICY
      service() {
        printf -- '---\n{apiVersion: v1, kind: Service, metadata: {name: %s}, spec: {type: NodePort, selector: {app: %s},
          ports: [{port: 80, targetPort: 8080, nodePort: %s}], externalTrafficPolicy: %s}}\n' "$@"
      }
      # deployment NAME NODE CONTAINER
      deployment() {
        printf -- '---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {selector: {matchLabels: {app: %s}},
          template: {metadata: {labels: {app: %s}}, spec: {nodeSelector: {kubernetes.io/hostname: %s}, containers: [{name: app, %s}],
          volumes: [{name: usr, hostPath: {path: /usr}}]}}}}\n' "$1" "$1" "$@"
      }
      {
        service front front 30080 Cluster
        service near front 30081 Local
        service idle none 30082 Cluster
        deployment front w1 "image: '$web'"
        deployment homeless nowhere "image: '$web'"
        deployment coredns w1 "image: '$web', command: [/usr/bin/false], volumeMounts: [{name: usr, mountPath: /usr}]"
      } | $api -n team apply -f -
      $api -n team wait --for condition=Available deployment/front --timeout=120s
  - fault: addon.dns_on_one_node
