says: >-
  Six renewals on a living cluster are ended at moments nobody chose, three by killing all of the run, three by killing its connections.
  Nothing is worse for it, no client sees it, and the next run leaves the cluster healthy.
profile: current
playbook: renew-certificates
kills: 6
also: [certs_renew, kubeconfig_refresh, component_restart, controller_restart, kubelet_credential, kubelet_start]
traceless: true
