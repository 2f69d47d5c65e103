---
- name: Evaluate the results and plan the repairs
  kuberevive.cluster.judge:
    show: "{{ survey_show }}"
    phases: "{{ survey_inspect_phases | default([]) }}"
    ask_pods: "{{ survey_inspect_asks | default(true) }}"
    wait: "{{ survey_inspect_wait | default(0) }}"
    await_boot: "{{ survey_show == 'plan' and survey_is_recovery | default(false) }}"
    is_renewal: "{{ survey_is_renewal | default(false) }}"
    report_dir: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"
    saves_evidence: "{{ kuberevive_evidence | kuberevive.cluster.typed('bool') }}"
  run_once: true
  register: survey_diagnosis
