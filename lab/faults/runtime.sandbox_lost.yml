says: After a power loss, Docker's record of a sandbox is empty, and that of its container is whole.
nodes: [w1]
steps:
  - sh: docker ps -q --no-trunc --filter label=io.kubernetes.docker.type=podsandbox | head -n 1 >/root/sandbox
  - power: "off"
  - sh: |
      : >"/var/lib/docker/containers/$(cat /root/sandbox)/config.v2.json"
      rm "/var/lib/dockershim/sandbox/$(cat /root/sandbox)"
  - power: "on"
