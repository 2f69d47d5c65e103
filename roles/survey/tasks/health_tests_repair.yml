---
- name: Run the due repairs
  ansible.builtin.import_tasks: steps.yml

- name: Wait for the nodes whose kubelet or runtime was started
  kuberevive.cluster.settle:
    seconds: "{{ kuberevive_settle_seconds | kuberevive.cluster.typed('seconds') | int }}"
    canary: true
    stuck_on: "{{ survey_diagnosis.stuck_on }}"
  when: survey_diagnosis.kinds | intersect(['kubelet_start', 'runtime_start']) | length > 0

- name: Test the functions again
  ansible.builtin.import_tasks: health_tests.yml
