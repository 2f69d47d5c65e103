---
says: |
  firewalld was stopped when the node was installed, and never disabled. After a power cut it runs with its defaults, and with a policy
  of the site that keeps pods from port 9153. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      cat >/etc/firewalld/policies/site.xml <<'END'
      <policy target="CONTINUE" priority="100">
        <ingress-zone name="ANY"/>
        <egress-zone name="ANY"/>
        <rule family="ipv4"><source address="10.244.0.0/16"/><port port="9153" protocol="tcp"/><reject/></rule>
      </policy>
      END
      systemctl -q enable firewalld
      sync
  - power: cut
  - power: "on"
