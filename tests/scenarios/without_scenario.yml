---
# Findings that no scenario starts or ends with, and why. A unit test keeps this list complete.
- reason: A consequence of other findings, never the root cause that a scenario starts with.
  codes:
    - addon.not_ready
    - apiserver.canary_failed
    - apiserver.crash_loop_backoff
    - apiserver.encryption_mixed_keys
    - apiserver.not_ready
    - controllers.crash_loop_backoff
    - controllers.down
    - controllers.garbage_not_collected
    - controllers.kubeconfig_rewritten
    - controllers.lease_stale
    - etcd.member_unreachable
    - etcd.start_overdue
    - etcd.start_unsafe
    - kubelet.bootstrap_kubeconfig_missing
    - kubelet.endpoint_unreachable
    - node.canary_failed
    - node.logs_unavailable
    - pki.tokens_rejected
    - workload.node_at_fault
- reason: Needs a shutdown whose controller is killed, which tests/scenarios/test_shutdown_interrupted.py plays.
  codes:
    - host.shutdown_waiting
- reason: Needs a rollback by kubeadm after the new etcd has run, which no progress line leads to. Unit tests judge it from facts.
  codes:
    - etcd.older_than_data
- reason: Only arises during or after a repair, or because the operator asks for something.
  codes:
    - etcd.replacement_unfinished
    - host.run_in_progress
    - node.pressure_lingers
    - pki.ca_copy_outdated
    - pki.keys_not_loaded
    - pki.renewal_asked
    - pki.served_cert_stale
- reason: Needs hours of history, or a machine that the lab is not (another distribution, cgroup v2, its own kernel or a slow disk).
  codes:
    - controllers.leader_unstable
    - controllers.restarting
    - host.filesystem_corrupted
    - runtime.crictl_config_damaged
    - etcd.disk_slow
    - etcd.leader_unstable
    - host.distribution
    - runtime.cri_not_loaded
- reason: Nothing is changed because of it. Unit tests judge it from facts.
  codes:
    - apiserver.encryption_config_exposed
    - apiserver.encryption_records_unreadable
    - apiserver.flag_rejected
    - etcd.hosts_unlisted
    - host.named_twice
    - host.role_differs
    - kubelet.manifest_broken
    - kubelet.manifests_outdated
    - kubelet.network_differs
    - kubelet.serving_csr_unknown_node
    - node.missing
    - node.takes_no_pods
    - node.unlisted_not_ready
    - pki.account_key_lost
    - pki.other_cert_damaged
    - pki.signer_untrusted
    - runtime.version_unfit
- reason: A scenario plays its repair for another finding. Unit tests plan it for this one.
  codes:
    - apiserver.encryption_config_missing
    - apiserver.encryption_config_not_loaded
    - kubelet.client_cert_not_yet_valid
    - kubelet.client_cert_untrusted
    - kubelet.serving_cert_unusable
    - pki.ca_copy_differs
    - pki.loaded_before_renewal
    - pki.cert_not_yet_valid
    - pki.cert_untrusted
    - rbac.bootstrap_rules_missing
- reason: A torn power cut has left it, and it was repaired there (docs/development/testing.md). Unit tests judge the log of that member.
  codes:
    - etcd.data_inconsistent
- reason: Reported only, from one value that the probe reads; unit tests judge it.
  codes:
    - host.ipv6_forward_off
- reason: They appear between the steps of a run, so the scenarios of a rebuild, a move and new keys pass through them.
  codes:
    - etcd.address_outdated
    - host.rebuild_unfinished
    - kubelet.address_outdated
- reason: The lab's etcd host loses its unit too, so it is reported as having nothing of Kubernetes. Unit tests judge one that keeps it.
  codes:
    - etcd.host_reset
- reason: Only reported. Unit tests judge what the scheduler and the controllers say.
  codes:
    - controllers.cleanup_stuck
    - controllers.pods_denied
- reason: The lab has no device that needs fsck, and no multipathd. Unit tests judge their messages.
  codes:
    - node.volume_unusable
- reason: Only an interrupted run leaves it. Unit tests run the script that ends there, and the one that goes on.
  codes:
    - workload.pod_not_made
- reason: The first shares all code with the other add-ons. The other follows from the cause in storage-driver-dead.
  codes:
    - addon.failing
    - node.daemon_pod_down
- reason: Unit tests judge these. In wrong-dns-address, the pods become a finding once the kubelets are repaired.
  codes:
    - network.hosts_line_wrong
    - network.pod_resolver_outdated
- reason: This symptom follows from its cause in packets-lost and forward-dropped.
  codes:
    - node.pod_network_broken
- reason: These symptoms follow from their causes in large-packets.
  codes:
    - node.large_packets_lost
    - node.node_port_closed
- reason: The scenario vip-pod finds and repairs it as a consequence. Unit tests have it as the root cause.
  codes:
    - pki.virtual_ip_lost
- reason: Unit tests judge these from the lines and values of a kernel.
  codes:
    - host.disk_failing
    - host.module_missing
    - host.out_of_memory
    - host.run_full
    - host.table_full
- reason: Only the run that made the repair reports it. The scenario packets-lost checks that run's output.
  codes:
    - cold.repair_not_lasting
- reason: A consequence of a dead node in worker-freed, and what is left when that node returns at its end.
  codes: [node.pods_stranded, node.volume_stranded, node.out_of_service]
- reason: It has no repair. An outage of tests/scenarios/reported.py shows it on a lab.
  codes: [node.pod_address_shared]
- reason: It has no repair. An outage of tests/scenarios/reported_by_symptom.py shows it on a lab.
  codes: [workload.deletion_held]
- reason: It has no repair, and needs a load balancer, which only the layout site has.
  codes: [workload.load_balancer_down]
- reason: No scenario has been played yet. Unit tests judge the comparison and plan the restart, which other scenarios make.
  codes:
    - apiserver.cache_outdated
    - host.file_outdated
