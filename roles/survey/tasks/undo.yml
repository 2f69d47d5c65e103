---
- name: Undo what the run changed
  when: not ansible_check_mode
  block:
    - name: Undo it on this node
      kuberevive.cluster.run_undo:
        run: "{{ kuberevive_run }}"
        also: "{{ kuberevive_undo | kuberevive.cluster.typed('list') }}"
  rescue:
    - name: Record the failure
      kuberevive.cluster.step_failed:
