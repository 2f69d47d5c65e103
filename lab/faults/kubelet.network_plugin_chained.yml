---
says: |
  A service mesh has chained its plugin into the CNI file of a worker, and the plugin's agent does not answer. The pods of the
  application are replaced, and get no sandbox.
nodes: [w1]
steps:
  - sh: |
      printf '%s\n' '#!/bin/sh' 'case $CNI_COMMAND in' '  VERSION) exec /opt/cni/bin/loopback ;;' \
        "  ADD) echo '{\"code\": 11, \"msg\": \"the agent does not answer\"}'; exit 1 ;;" 'esac' >/opt/cni/bin/mesh-cni
      chmod +x /opt/cni/bin/mesh-cni
      python3 - <<'PY'
      import json
      with open("/etc/cni/net.d/10-lab.conflist") as file:
          network = json.load(file)
      network["plugins"].append({"type": "mesh-cni"})
      with open("/etc/cni/net.d/10-lab.conflist", "w") as file:
          json.dump(network, file, indent=2)
      PY
  - at: peer
    sh: kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop delete pods --all --grace-period=1
