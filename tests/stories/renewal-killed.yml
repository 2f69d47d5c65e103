says: >-
  Six renewals on a living cluster are ended at moments nobody chose, three by killing all of the run, three by killing its connections.
  Nothing is worse for it, no client sees it, and the next run leaves the cluster healthy.
profile: current
playbook: renew-certificates
kills: 6
also:
  certs_renew: [m1, m2, m3]
  kubeconfig_refresh: [m1, m2, m3]
  component_restart: [m1, m2, m3]
  controller_restart: [m1, m2, m3]
  kubelet_credential: [m1, m2, m3, w1]
  kubelet_start: [m1, m2, m3, w1]
traceless: true
