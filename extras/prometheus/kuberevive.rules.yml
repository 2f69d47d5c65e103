---
# Alerts on the problems that Kuberevive repairs. README.md in this directory: scrape configuration, and how to adapt the rules.
groups:
  - name: kuberevive-controllers
    rules:
      # A controller manager without permissions answers /metrics with 500. Its series disappear instead of becoming 0, so missing
      # series are a signal, too.
      - alert: KubereviveControllerNoLeader
        expr: |
          max by (name) (leader_election_master_status{name=~"kube-controller-manager|kube-scheduler"}) == 0
            or absent(leader_election_master_status{name="kube-controller-manager"})
            or absent(leader_election_master_status{name="kube-scheduler"})
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "No {{ $labels.name }} is the leader, or its metrics cannot be read"
          description: >-
            No {{ $labels.name }} holds the leader lease, or none exposes its metrics, which also happens if its permissions were deleted or
            its certificate has expired. Pods stay Running, but nothing is scheduled, scaled or approved. Run playbooks/diagnose.yml: it
            reports who held the lease and why it is not renewed. Deleted RBAC: playbooks/recreate-rbac.yml. Expired certificates:
            playbooks/renew-certificates.yml.

      # Only GET, because a POST is also answered with 403 when a quota is exceeded.
      - alert: KubereviveControllerRefused
        expr: |
          sum by (job, instance, code) (
            rate(rest_client_requests_total{job=~".*(controller-manager|scheduler).*", method="GET", code=~"401|403"}[5m])
          ) > 0.1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The API server refuses requests of {{ $labels.job }} on {{ $labels.instance }} ({{ $labels.code }})"
          description: >-
            It answers {{ $value | printf "%.1f" }} requests per second with {{ $labels.code }}. 403: a role or binding of the component was
            deleted or reduced; run playbooks/recreate-rbac.yml. 401: its credential has expired or is from another CA; run
            playbooks/diagnose.yml, then playbooks/renew-certificates.yml.

  - name: kuberevive-apiserver
    rules:
      - alert: KubereviveApiserverRestarts
        expr: changes(process_start_time_seconds{job=~".*apiserver.*"}[30m]) > 2
        labels: {severity: critical}
        annotations:
          summary: "The API server {{ $labels.instance }} keeps restarting"
          description: >-
            It started {{ $value }} times within 30 minutes. A rolling restart or an upgrade starts it only once or twice. Run
            playbooks/diagnose.yml. If its probes are refused (401), run playbooks/fix-apiserver-probes.yml.

      - alert: KubereviveApiserverDown
        expr: up{job=~".*apiserver.*", job!~".*blackbox.*"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The API server {{ $labels.instance }} does not respond"
          description: >-
            Its metrics could not be scraped for 5 minutes: it is down, or it refuses Prometheus, whose permissions may have been deleted
            with all others. Run playbooks/diagnose.yml, which does not need the API server.

      # Refused requests are not counted in apiserver_request_total. 401 is only counted by authentication. 403 is also counted by flow
      # control, which has a flow schema for probes without a credential. Some requests are always refused; the probes are affected only
      # if none of them succeeds any more. Controllers that wait for an API server poll /readyz or /healthz with a credential and get 500,
      # so only 200 counts there.
      - record: kuberevive:probes_answered:rate3m
        expr: |
          sum by (job, instance) (
            rate(apiserver_request_total{job=~".*apiserver.*", subresource="/livez"}[3m])
              or rate(apiserver_request_total{job=~".*apiserver.*", subresource=~"/(readyz|healthz)", code="200"}[3m])
          )

      - alert: KubereviveApiserverProbesUnauthorized
        expr: |
          sum without (result) (rate(authentication_attempts{job=~".*apiserver.*", result="failure"}[3m])) > 0.05
            unless on (job, instance) kuberevive:probes_answered:rate3m > 0.03
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The API server {{ $labels.instance }} answers health probes with 401"
          description: >-
            Requests without a credential are refused, and no probe of /livez, /readyz or /healthz succeeds. The kubelet will kill the
            healthy API server again and again, and load balancers remove it. The usual cause is --anonymous-auth=false. Run
            playbooks/fix-apiserver-probes.yml.

      - alert: KubereviveApiserverProbesForbidden
        expr: |
          sum without (flow_schema, priority_level) (
            rate(apiserver_flowcontrol_dispatched_requests_total{job=~".*apiserver.*", flow_schema="probes"}[3m])
          ) > 0.05
            unless on (job, instance) kuberevive:probes_answered:rate3m > 0.03
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The API server {{ $labels.instance }} answers health probes with 403"
          description: >-
            No probe of /livez, /readyz or /healthz succeeds, because system:public-info-viewer was deleted or reduced. The kubelets kill
            all API servers at the same time, again and again. Run playbooks/recreate-rbac.yml.

      # Counted by the kubelet, for any cause. During a start, only a few probes fail.
      - alert: KubereviveApiserverProbesFail
        expr: |
          sum without (probe_type, pod_uid, result) (
            rate(prober_probe_total{container="kube-apiserver", probe_type=~"Startup|Liveness", result="failed"}[5m])
          ) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Kubelet probes of {{ $labels.pod }} fail"
          description: >-
            The kubelet will kill it. Run playbooks/diagnose.yml: it distinguishes refused probes (playbooks/fix-apiserver-probes.yml,
            playbooks/recreate-rbac.yml) from an unhealthy API server.

  - name: kuberevive-rbac
    rules:
      # One name for three metrics: etcd_object_counts until 1.20, apiserver_storage_objects from 1.21, apiserver_resource_objects from
      # 1.34. The value is -1 if counting failed. Only cluster-wide objects, because others are deleted with their namespaces.
      - record: kuberevive:rbac_objects:max
        expr: |
          max by (resource) (
            apiserver_resource_objects{group="rbac.authorization.k8s.io", resource=~"clusterroles|clusterrolebindings"} >= 0
          )
          or
          max by (resource) (label_replace(
            apiserver_storage_objects{resource=~"(clusterroles|clusterrolebindings).rbac.authorization.k8s.io"} >= 0,
            "resource", "$1", "resource", "([a-z]+)[.].*"
          ))
          or
          max by (resource) (label_replace(
            etcd_object_counts{resource=~"(clusterroles|clusterrolebindings).rbac.authorization.k8s.io"} >= 0,
            "resource", "$1", "resource", "([a-z]+)[.].*"
          ))

      # Two, because a role has a binding. Kubernetes itself never deletes any, not even during an upgrade.
      - alert: KubereviveRbacObjectsDecreased
        expr: sum(max_over_time(kuberevive:rbac_objects:max[6h]) - kuberevive:rbac_objects:max) >= 2
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} ClusterRoles and ClusterRoleBindings were deleted"
          description: >-
            There were {{ $value }} more within the last 6 hours. If no application was uninstalled, run playbooks/diagnose.yml: it lists
            the missing objects that Kubernetes needs. playbooks/recreate-rbac.yml recreates them.

      # Kubernetes 1.20 creates 60 ClusterRoles and 41 bindings, newer versions create more, and kubeadm adds some.
      - alert: KubereviveRbacObjectsMissing
        expr: |
          sum(kuberevive:rbac_objects:max) < 0.75 * sum(max_over_time(kuberevive:rbac_objects:max[6h]) and kuberevive:rbac_objects:max)
            or sum(kuberevive:rbac_objects:max{resource="clusterroles"}) < 50
            or sum(kuberevive:rbac_objects:max{resource="clusterrolebindings"}) < 35
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value }} ClusterRoles or ClusterRoleBindings are left"
          description: >-
            That is a quarter fewer than within the last 6 hours, or fewer than Kubernetes creates by default. Running components continue
            until they send a request, which is then refused. Run playbooks/recreate-rbac.yml.

  - name: kuberevive-certificates
    rules:
      # A kubelet with an expired client certificate cannot authorize requests for its metrics, and one without a serving certificate
      # cannot answer: in both cases, its series disappear.
      - alert: KubereviveKubeletDown
        expr: max without (job, metrics_path) (up{job=~".*kubelet.*", job!~".*blackbox.*"}) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The kubelet {{ $labels.instance }} does not respond"
          description: >-
            It is down, its client certificate has expired, or its serving certificate was not approved. Run playbooks/diagnose.yml, then
            playbooks/repair-kubelet.yml.

      # The API server records the remaining validity of each client certificate, but not its owner. Expired ones are refused and counted
      # with le="0" (Prometheus 3: le="0.0").
      - alert: KubereviveClientCertificateExpired
        expr: |
          sum without (le) (
            increase(apiserver_client_certificate_expiration_seconds_bucket{job=~".*apiserver.*", le=~"0|0.0"}[10m])
          ) > 20
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A client of {{ $labels.instance }} uses an expired certificate"
          description: >-
            {{ $value | printf "%.0f" }} requests within 10 minutes were refused (401). The client is a kubelet, a controller manager or a
            scheduler that can no longer access the cluster. Run playbooks/diagnose.yml, then playbooks/renew-certificates.yml.

      - alert: KubereviveClientCertificateExpiring
        expr: |
          sum without (le) (
            increase(apiserver_client_certificate_expiration_seconds_bucket{job=~".*apiserver.*", le=~"604800|604800.0"}[30m])
          )
          -
          sum without (le) (
            increase(apiserver_client_certificate_expiration_seconds_bucket{job=~".*apiserver.*", le=~"0|0.0"}[30m])
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A client of {{ $labels.instance }} has a certificate that expires within 7 days"
          description: >-
            The API server does not report which client. Run playbooks/diagnose.yml: it names the certificate.
            playbooks/renew-certificates.yml renews the certificates that kubeadm created.

      # A kubelet renews its certificate when at most 30 percent of the validity are left. With one year, 30 days mean that this failed.
      - alert: KubereviveKubeletCertificateExpiring
        expr: |
          kubelet_certificate_manager_client_ttl_seconds < 30 * 86400
            or kubelet_certificate_manager_server_ttl_seconds < 30 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The kubelet {{ $labels.instance }} has not renewed its certificate"
          description: >-
            The certificate expires in {{ $value | humanizeDuration }}, and the kubelet should have renewed it by now. Run
            playbooks/diagnose.yml, then the playbook that it names: playbooks/renew-certificates.yml or playbooks/repair-kubelet.yml.

      - alert: KubereviveKubeletCannotRenew
        expr: |
          increase(kubelet_certificate_manager_client_expiration_renew_errors[1h]) > 0
            or increase(kubelet_server_expiration_renew_errors[1h]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The kubelet {{ $labels.instance }} cannot renew its certificate"
          description: >-
            Its requests are not signed: no controller manager is the leader, requests for serving certificates are not approved, or the
            permissions to request and approve were deleted. Run playbooks/diagnose.yml.

      # No component exports the expiry of its serving certificate; the blackbox exporter checks the one that is served. `up` of its jobs
      # only describes the exporter, so all rules that use `up` exclude them.
      - alert: KubereviveServingCertificateExpiring
        expr: probe_ssl_earliest_cert_expiry{job=~".*(kube|apiserver|etcd).*"} - time() < 30 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The serving certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Run playbooks/diagnose.yml, then playbooks/renew-certificates.yml."

  - name: kuberevive-etcd
    rules:
      - record: kuberevive:etcd_members:count
        expr: count(count by (server_id) (etcd_server_id))

      - alert: KubereviveEtcdMemberDown
        expr: up{job=~".*etcd.*", job!~".*blackbox.*"} == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "The etcd member {{ $labels.instance }} is down"
          description: >-
            It does not respond. If another member fails, the quorum may be lost. Run playbooks/diagnose.yml. If the member was removed,
            lost its data or is stuck, run playbooks/repair-etcd-member.yml.

      # For discovered targets: a missing pod is not a target, so KubereviveEtcdMemberDown does not fire.
      - alert: KubereviveEtcdMemberMissing
        expr: |
          kuberevive:etcd_members:count < max_over_time(kuberevive:etcd_members:count[1d])
            unless on () (count(up{job=~".*etcd.*", job!~".*blackbox.*"} == 0) > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} etcd members are visible"
          description: >-
            There were more within the last day. If no control plane node was removed, run playbooks/diagnose.yml, then
            playbooks/repair-etcd-member.yml.

      - alert: KubereviveEtcdNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "etcd on {{ $labels.instance }} has no leader"
          description: >-
            Without a quorum, nothing can be written, and the API servers fail within a minute. Run playbooks/diagnose.yml: it counts the
            remaining members. Members that can start again need no other repair. playbooks/repair-etcd-member.yml replaces a member only
            while the others have a quorum.

      # A sum, because the other members report 0 for a replaced member until they are restarted.
      - alert: KubereviveEtcdMemberIsolated
        expr: sum by (job, instance) (etcd_network_active_peers) < scalar(kuberevive:etcd_members:count) - 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "etcd on {{ $labels.instance }} is connected to only {{ $value }} of its peers"
          description: >-
            The members are running, but cannot reach each other: network, firewall, or an invalid peer certificate. Run
            playbooks/diagnose.yml.

      - alert: KubereviveEtcdLearnerStuck
        expr: etcd_server_is_learner == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "etcd on {{ $labels.instance }} is still a learner"
          description: >-
            A learner does not count for the quorum, and an API server that uses it cannot work. Run playbooks/repair-etcd-member.yml.

  # Metrics of kuberevive-run, exported by node_exporter on the machine that runs the jobs. Outcomes: docs/scheduled.md.
  - name: kuberevive-jobs
    rules:
      # No `for`, because an outcome does not change until the next run. What only breaks at the next boot has its own alert.
      - alert: KubereviveJobFailed
        expr: |
          kuberevive_job_outcome{outcome=~"failed|broken|timeout"} == 1
            unless (kuberevive_job_outcome{outcome="broken"} and on (job_name, cluster) kuberevive_reboot_answer)
        labels: {severity: critical}
        annotations:
          summary: "The job {{ $labels.job_name }} ended as {{ $labels.outcome }} on the cluster {{ $labels.cluster }}"
          description: >-
            broken: something critical is left. failed, timeout: the job did not finish, and the state of the cluster is unknown. The reason
            is in the journal of {{ $labels.instance }} (journalctl -u kuberevive-run@{{ $labels.job_name }}). Run playbooks/diagnose.yml:
            it reports what is wrong and which playbook repairs it.

      # For the team of the application. The renewal has succeeded, so KubereviveJobFailed is silent.
      - alert: KubereviveWorkloadDown
        expr: kuberevive_job_outcome{outcome="workload_down"} == 1
        labels: {severity: warning}
        annotations:
          summary: "An application of the cluster {{ $labels.cluster }} was down when the job {{ $labels.job_name }} ran"
          description: >-
            The job has succeeded: the workload or the required URL was down before it. playbooks/diagnose.yml reports what is down, since
            when, and its last error. This alert lasts until the job runs again.

      - alert: KubereviveWouldNotComeBack
        expr: kuberevive_reboot_answer{answer="would_not_come_back"} == 1
        labels: {severity: warning}
        annotations:
          summary: '{{ or $labels.node "The whole" }} of the cluster {{ $labels.cluster }} would not come back after a reboot'
          description: >-
            playbooks/check-reboot.yml says why, and how to repair it before the next boot.

      # Two daily runs, and their random delay.
      - alert: KubereviveBackupOld
        expr: time() - max by (cluster) (kuberevive_backup_last_proven_timestamp_seconds) > 50 * 3600
        labels: {severity: warning}
        annotations:
          summary: "The last proven backup of the cluster {{ $labels.cluster }} is {{ $value | humanizeDuration }} old"
          description: >-
            The job has not run, has failed, or its backups did not pass their trial. playbooks/list-backups.yml lists them, and
            playbooks/backup.yml makes one and says what is wrong.

      # No critical finding, but not everything could be checked: that does not mean healthy.
      - alert: KubereviveJobNotProven
        expr: kuberevive_job_outcome{outcome="unproven"} == 1
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.job_name }} could not determine whether the cluster {{ $labels.cluster }} is healthy"
          description: >-
            Nothing critical was found, but a vital check had no result. playbooks/diagnose.yml reports which one, why, and what to do.
            Usually a tool like curl or openssl is missing on some nodes. kuberevive_vital_could_not_tell counts these checks.

      - alert: KubereviveJobRefused
        expr: kuberevive_job_outcome{outcome="refused"} == 1
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.job_name }} was refused on the cluster {{ $labels.cluster }}"
          description: >-
            Its configuration is invalid. Nothing was changed, and no certificate is renewed until it is corrected. kuberevive-run
            --validate {{ $labels.job_name }} on {{ $labels.instance }} reports what to correct; see docs/scheduled.md.

      # If no cluster ended shortly before the job, none was processed, and the metrics of the clusters are from an earlier run.
      - alert: KubereviveJobCouldNotRun
        expr: |
          (kuberevive_run_exit_code == 2 or kuberevive_run_exit_code == 3)
            unless on (job, instance, job_name) (
              kuberevive_job_last_end_timestamp_seconds
                > on (job, instance, job_name) group_left () (kuberevive_run_timestamp_seconds - 60)
            )
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.job_name }} on {{ $labels.instance }} could not run on any cluster"
          description: >-
            It ended with exit code {{ $value }}. kuberevive-run --validate {{ $labels.job_name }} reports what to correct; see
            docs/scheduled.md. If the name of the job was mistyped, delete the file kuberevive-{{ $labels.job_name }}.prom.

      # For a job that is not weekly, copy this alert with job_name="..." and its interval, and exclude the job here with job_name!="...".
      # The limit is the interval plus one day, for the random delay and the duration. 0 means never; then it counts from the first sample.
      - alert: KubereviveJobNotSucceeded
        expr: |
          time() - (kuberevive_job_last_success_timestamp_seconds > 0) > 8 * 86400
            or (
              kuberevive_job_last_success_timestamp_seconds == 0
                and present_over_time(kuberevive_job_last_success_timestamp_seconds[1h] offset 8d)
            )
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.job_name }} has not succeeded on the cluster {{ $labels.cluster }} for more than 8 days"
          description: >-
            It does not run any more, another job locks the cluster each time, or every run fails. systemctl list-timers 'kuberevive-run@*'
            and journalctl -u kuberevive-run@{{ $labels.job_name }} on {{ $labels.instance }} show which.

      # If several jobs report a certificate, the latest expiry date is the newest information. Self-signed certificates of kubelets and
      # additional CAs in a bundle are excluded, because nothing relies on them.
      - alert: KubereviveCertificateExpiring
        expr: |
          0 < (
            max by (cluster, node, path, kind) (kuberevive_certificate_not_after_timestamp_seconds{relied_on!="false"})
              or max by (cluster, node, path, kind) (kuberevive_certificate_not_after_timestamp_seconds{kind="user_copy"})
          ) - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.node }} of {{ $labels.cluster }} expires in {{ $value | humanizeDuration }}"
          description: >-
            Kind: {{ or $labels.kind "unknown" }}. playbooks/certificate-report.yml reports who renews it. If that is
            playbooks/renew-certificates.yml, the certificate should have been renewed 30 days ago: run it, and it reports what prevents the
            renewal. A ca is never replaced automatically. A user_copy that is not a copy of admin.conf must be replaced by its owner.

      - alert: KubereviveCertificateExpired
        expr: |
          time() - max by (cluster, node, path, kind) (kuberevive_certificate_not_after_timestamp_seconds{relied_on!="false"}) >= 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.node }} of {{ $labels.cluster }} expired {{ $value | humanizeDuration }} ago"
          description: >-
            Kind: {{ or $labels.kind "unknown" }}. The cluster relies on this certificate. Run playbooks/diagnose.yml, then
            playbooks/renew-certificates.yml, or playbooks/repair-kubelet.yml for the certificate of a kubelet. A ca is never replaced
            automatically.

      # If a file is not read any more, the other alerts do not notice that its metrics are outdated.
      - alert: KubereviveJobMetricsLost
        expr: |
          (node_textfile_scrape_error == 1 and on (job, instance) kuberevive_run_timestamp_seconds)
            or (present_over_time(kuberevive_run_timestamp_seconds[14d]) unless kuberevive_run_timestamp_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The metrics of kuberevive-run on {{ $labels.instance }} are missing"
          description: >-
            node_exporter does not respond, its --collector.textfile.directory is another one, or it cannot read a file there; its journal
            names the file. Until this is repaired, the alerts for jobs and certificates cannot fire.

  - name: kuberevive-watching
    rules:
      - alert: KubereviveTargetMissing
        expr: |
          label_replace(absent(up{job=~".*apiserver.*", job!~".*blackbox.*"}), "component", "kube-apiserver", "", "")
            or label_replace(absent(up{job=~".*etcd.*", job!~".*blackbox.*"}), "component", "etcd", "", "")
            or label_replace(absent(up{job=~".*kubelet.*", job!~".*blackbox.*"}), "component", "kubelet", "", "")
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.component }} is not scraped"
          description: The rules that need its metrics cannot fire. extras/prometheus/README.md lists the expected jobs and labels.
