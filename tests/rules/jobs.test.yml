---
# What kuberevive-run writes, as node_exporter hands it on; node_textfile_scrape_error is node_exporter's own.
rule_files: [../../extras/prometheus/kuberevive.rules.yml]
evaluation_interval: 15s

tests:
  # Ten clusters end at 5 minutes, each in another way, and the job with 2. What is wrong is said with the very scrape that brings it.
  - name: every way to end
    interval: 15s
    input_series:
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-failed", outcome="failed"}'
        values: "0x19 1x20 0x20"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-failed", outcome="healthy"}'
        values: "1x19 0x20 1x20"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-broken", outcome="broken"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-timeout", outcome="timeout"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-unproven", outcome="unproven"}'
        values: "0x19 1x20 0x20"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-refused", outcome="refused"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-cancelled", outcome="cancelled"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-locked", outcome="locked"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-changed", outcome="changed"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-healthy", outcome="healthy"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-app", outcome="workload_down"}'
        values: "0x19 1x40"
      - series: 'kuberevive_job_last_end_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="c-failed"}'
        values: "5x19 295x20 600x20"
      - {series: 'kuberevive_run_exit_code{job="node-exporter", instance="192.0.2.9:9100", job_name="renew"}', values: "0x19 2x40"}
      - {series: 'kuberevive_run_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="renew"}', values: "6x19 296x40"}
    promql_expr_test:
      - {expr: 'ALERTS{alertname=~"Kuberevive(Job|Certificate).*"}', eval_time: 4m45s, exp_samples: []}
      # c-failed and c-unproven have ended again, and well, and the job has not yet.
      - expr: 'ALERTS{alertname=~"Kuberevive(Job|Certificate).*", alertname!~".*(Failed|Refused|NotProven)"}'
        eval_time: 10m15s
        exp_samples: []
      - expr: 'ALERTS{alertname=~"Kuberevive(Job|Certificate).*", cluster=~"c-failed|c-unproven"}'
        eval_time: 10m15s
        exp_samples: []
    alert_rule_test:
      - alertname: KubereviveJobFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, cluster: c-broken, outcome: broken, severity: critical}
            exp_annotations:
              summary: The job renew ended as broken on the cluster c-broken
              description: &failed >-
                broken: something critical is left. failed, timeout: the job did not finish, and the state of the cluster is unknown. The
                reason is in the journal of 192.0.2.9:9100 (journalctl -u kuberevive-run@renew). Run playbooks/diagnose.yml: it reports what
                is wrong and which playbook repairs it.
          - exp_labels:
              {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, cluster: c-failed, outcome: failed, severity: critical}
            exp_annotations:
              summary: The job renew ended as failed on the cluster c-failed
              description: *failed
          - exp_labels:
              {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, cluster: c-timeout, outcome: timeout, severity: critical}
            exp_annotations:
              summary: The job renew ended as timeout on the cluster c-timeout
              description: *failed
      - alertname: KubereviveJobNotProven
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, cluster: c-unproven, outcome: unproven, severity: warning}
            exp_annotations:
              summary: The job renew could not determine whether the cluster c-unproven is healthy
              description: >-
                Nothing critical was found, but a vital check had no result. playbooks/diagnose.yml reports which one, why, and what to do.
                Usually a tool like curl or openssl is missing on some nodes. kuberevive_vital_could_not_tell counts these checks.
      - alertname: KubereviveJobRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, cluster: c-refused, outcome: refused, severity: warning}
            exp_annotations:
              summary: The job renew was refused on the cluster c-refused
              description: >-
                Its configuration is invalid. Nothing was changed, and no certificate is renewed until it is corrected. kuberevive-run
                --validate renew on 192.0.2.9:9100 reports what to correct; see docs/scheduled.md.
      - {alertname: KubereviveJobCouldNotRun, eval_time: 5m, exp_alerts: []}
      - {alertname: KubereviveWorkloadDown, eval_time: 4m45s, exp_alerts: []}
      - alertname: KubereviveWorkloadDown
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, cluster: c-app, outcome: workload_down, severity: warning}
            exp_annotations:
              summary: An application of the cluster c-app was down when the job renew ran
              description: >-
                The job has succeeded: the workload or the required URL was down before it. playbooks/diagnose.yml reports what is down,
                since when, and its last error. This alert lasts until the job runs again.

  # Of both jobs the files say that the clusters were well a day ago. Then jobs.yml of renew cannot be read; diagnose was locked out.
  # At 10 minutes renew runs again: its first cluster has ended, itself it has not.
  - name: a job that came to no cluster
    interval: 15s
    input_series:
      - series: 'kuberevive_job_last_end_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="prod"}'
        values: "-86400x39 600x20"
      - series: 'kuberevive_job_last_end_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="stage"}'
        values: "-86000x59"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="prod", outcome="healthy"}'
        values: "1x59"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="prod", outcome="unproven"}'
        values: "0x59"
      - series: 'kuberevive_job_outcome{job="node-exporter", instance="192.0.2.9:9100", job_name="renew", cluster="prod", outcome="workload_down"}'
        values: "0x59"
      - {series: 'kuberevive_run_exit_code{job="node-exporter", instance="192.0.2.9:9100", job_name="renew"}', values: "0x19 3x40"}
      - series: 'kuberevive_run_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="renew"}'
        values: "-85999x19 299x40"
      - series: 'kuberevive_job_last_end_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="diagnose", cluster="prod"}'
        values: "-86400x59"
      - {series: 'kuberevive_run_exit_code{job="node-exporter", instance="192.0.2.9:9100", job_name="diagnose"}', values: "75x59"}
      - {series: 'kuberevive_run_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="diagnose"}', values: "290x59"}
      # The only one of another machine, whose cluster's file could not be written.
      - {series: 'kuberevive_run_exit_code{job="node-exporter", instance="192.0.2.8:9100", job_name="renew"}', values: "2x59"}
      - {series: 'kuberevive_run_timestamp_seconds{job="node-exporter", instance="192.0.2.8:9100", job_name="renew"}', values: "0x59"}
    promql_expr_test:
      - {expr: 'ALERTS{alertname=~"Kuberevive(Job|Certificate).*", instance="192.0.2.9:9100"}', eval_time: 4m45s, exp_samples: []}
      - {expr: 'ALERTS{alertname=~"Kuberevive(Job|Certificate).*", instance="192.0.2.9:9100"}', eval_time: 10m, exp_samples: []}
    alert_rule_test:
      - {alertname: KubereviveWorkloadDown, eval_time: 10m, exp_alerts: []}
      - alertname: KubereviveJobCouldNotRun
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: node-exporter, instance: "192.0.2.9:9100", job_name: renew, severity: warning}
            exp_annotations:
              summary: The job renew on 192.0.2.9:9100 could not run on any cluster
              description: >-
                It ended with exit code 3. kuberevive-run --validate renew reports what to correct; see docs/scheduled.md. If the name of
                the job was mistyped, delete the file kuberevive-renew.prom.
          - exp_labels: {job: node-exporter, instance: "192.0.2.8:9100", job_name: renew, severity: warning}
            exp_annotations:
              summary: The job renew on 192.0.2.8:9100 could not run on any cluster
              description: >-
                It ended with exit code 2. kuberevive-run --validate renew reports what to correct; see docs/scheduled.md. If the name of
                the job was mistyped, delete the file kuberevive-renew.prom.

  # .9: a file that is not one. .8: node_exporter is restarted, then gone. .7: another file that is not one, on a machine without jobs.
  - name: files that are not read
    interval: 15s
    input_series:
      - {series: 'node_textfile_scrape_error{job="node-exporter", instance="192.0.2.9:9100"}', values: "0x19 1x180"}
      - {series: 'kuberevive_run_timestamp_seconds{job="node-exporter", instance="192.0.2.9:9100", job_name="renew"}', values: "6x199"}
      - {series: 'node_textfile_scrape_error{job="node-exporter", instance="192.0.2.8:9100"}', values: "0x6 stale _x6 0x6 stale"}
      - series: 'kuberevive_run_timestamp_seconds{job="node-exporter", instance="192.0.2.8:9100", job_name="renew"}'
        values: "6x6 stale _x6 6x6 stale"
      - {series: 'node_textfile_scrape_error{job="node-exporter", instance="192.0.2.7:9100"}', values: "1x199"}
    promql_expr_test:
      - {expr: 'ALERTS{alertname=~"Kuberevive(Job|Certificate).*", alertstate="firing"}', eval_time: 19m, exp_samples: []}
    alert_rule_test:
      - alertname: KubereviveJobMetricsLost
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: node-exporter, instance: "192.0.2.9:9100", severity: warning}
            exp_annotations:
              summary: The metrics of kuberevive-run on 192.0.2.9:9100 are missing
              description: &lost >-
                node_exporter does not respond, its --collector.textfile.directory is another one, or it cannot read a file there; its
                journal names the file. Until this is repaired, the alerts for jobs and certificates cannot fire.
          - exp_labels: {job: node-exporter, instance: "192.0.2.8:9100", job_name: renew, severity: warning}
            exp_annotations:
              summary: The metrics of kuberevive-run on 192.0.2.8:9100 are missing
              description: *lost

  - name: nodes that would come back, or are at risk
    interval: 1m
    input_series:
      - {series: 'kuberevive_reboot_answer{job_name="reboot", cluster="shop", node="m1", answer="would_come_back"}', values: "1x130"}
      - {series: 'kuberevive_reboot_answer{job_name="reboot", cluster="shop", node="w1", answer="at_risk"}', values: "1x130"}
      - {series: 'kuberevive_reboot_answer{job_name="reboot", cluster="shop", node="w1", answer="would_not_come_back"}', values: "0x130"}
    alert_rule_test:
      - {alertname: KubereviveWouldNotComeBack, eval_time: 2h, exp_alerts: []}

  - name: a node and a cluster that would not come back are a warning, and no failed job
    interval: 1m
    input_series:
      - {series: 'kuberevive_reboot_answer{job_name="reboot", cluster="shop", node="m1", answer="would_not_come_back"}', values: "1x9"}
      - {series: 'kuberevive_reboot_answer{job_name="reboot", cluster="shop", answer="would_not_come_back"}', values: "1x9"}
      - {series: 'kuberevive_job_outcome{job_name="reboot", cluster="shop", outcome="broken"}', values: "1x9"}
    alert_rule_test:
      - {alertname: KubereviveJobFailed, eval_time: 5m, exp_alerts: []}
      - alertname: KubereviveWouldNotComeBack
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job_name: reboot, cluster: shop, node: m1, answer: would_not_come_back, severity: warning}
            exp_annotations:
              summary: m1 of the cluster shop would not come back after a reboot
              description: &would_not >-
                playbooks/check-reboot.yml says why, and how to repair it before the next boot.
          - exp_labels: {job_name: reboot, cluster: shop, answer: would_not_come_back, severity: warning}
            exp_annotations:
              summary: The whole of the cluster shop would not come back after a reboot
              description: *would_not

  # The job "diagnose" only knows of an earlier backup.
  - name: a backup that is always recent
    interval: 1m
    input_series:
      - {series: 'kuberevive_backup_last_proven_timestamp_seconds{job_name="backup", cluster="shop"}', values: "0+60x130"}
    alert_rule_test:
      - {alertname: KubereviveBackupOld, eval_time: 2h, exp_alerts: []}

  - name: a backup that is not followed by another
    interval: 1m
    input_series:
      - {series: 'kuberevive_backup_last_proven_timestamp_seconds{job_name="backup", cluster="shop"}', values: "-176400x130"}
      - {series: 'kuberevive_backup_last_proven_timestamp_seconds{job_name="diagnose", cluster="shop"}', values: "-180000x130"}
      - {series: 'kuberevive_backup_last_proven_timestamp_seconds{job_name="backup", cluster="fresh"}', values: "0+60x130"}
    alert_rule_test:
      - {alertname: KubereviveBackupOld, eval_time: 30m, exp_alerts: []}
      - alertname: KubereviveBackupOld
        eval_time: 2h
        exp_alerts:
          - exp_labels: {cluster: shop, severity: warning}
            exp_annotations:
              summary: The last proven backup of the cluster shop is 2d 3h 0m 0s old
              description: >-
                The job has not run, has failed, or its backups did not pass their trial. playbooks/list-backups.yml lists them, and
                playbooks/backup.yml makes one and says what is wrong.
