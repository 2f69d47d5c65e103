says: After a power loss, Docker has the records of its sandboxes, but the directories of their own layers are gone.
nodes: [w1]
steps:
  - sh: |
      docker ps -q --filter label=io.kubernetes.docker.type=podsandbox |
        xargs docker inspect --format '{{.GraphDriver.Data.UpperDir}}' >/root/layers
  - power: "off"
  - sh: while read -r layer; do rm -r "${layer%/diff}"; done </root/layers
  - power: "on"
