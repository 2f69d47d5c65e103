---
says: |
  From its next start on, the worker's own load balancer rejects every client. (Only with the layout kubespray.)
nodes: [w1]
steps:
  - sh: echo '  tcp-request content reject' >>/etc/nginx/nginx.conf && sync
