---
# From the same inspection as the report, so that both describe the same moment. The report determines the exit code.
- name: Write certificates.json
  kuberevive.cluster.expiry_calendar:
    report_dir: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
    quiet: true
  run_once: true
